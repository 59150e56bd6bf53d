// A port range is one item of a job, and the same as the single ports that releases store.
#include "node/job/port_range.h"

#include "node/job/text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::job {
namespace {

Spec publishing(const std::vector<std::string>& texts) {
    Spec spec{.name = "shop/pbx", .container = {.image = "pbx"}};
    for (const auto& text : texts) {
        spec.container.ports.push_back(parse_port(text).value());
    }
    return spec;
}

std::string fault_in(const Spec& spec) {
    const auto good = validate(spec);
    return good ? "" : good.error().detail;
}

TEST(PortRanges, AreReadAndWrittenAsOneText) {
    for (const auto* text : {"10000-20000:10000-20000/udp", "9000-9009:80-89", "80-89", "1-65535",
                             "127.0.0.1::80-89", "127.0.0.1:90-99:80-89", "8000-8010:80"}) {
        const auto spec = publishing({text});
        EXPECT_EQ(to_string(spec.container.ports.at(0)), text);
        EXPECT_EQ(fault_in(spec), "");
        EXPECT_EQ(decode(encode(spec)).value(), spec);
    }
    for (const auto* text :
         {"90-98:80-89", "90:80-89", "89-80", "0-9", "80-", "-80", "1-65536", "1-2-3"}) {
        EXPECT_FALSE(parse_port(text)) << text;
    }
}

TEST(PortRanges, AreRefusedWithTheReason) {
    using testing::HasSubstr;
    EXPECT_THAT(fault_in(publishing({"90-99:80-89", "99:1"})), HasSubstr("in common with '99:1'"));
    EXPECT_EQ(fault_in(publishing({"90-99:80-89", "99:1/udp", "100:1"})), "");
    auto spec = publishing({"1000-1256:1000-1256"});
    spec.container.publish = Publish::Ingress;
    EXPECT_THAT(fault_in(spec), HasSubstr("cannot be published on every node"));
    spec = publishing({"90-99:80-89"});
    spec.container.ports[0].host_port = 65'530;
    EXPECT_THAT(fault_in(spec), HasSubstr("not a range of equal length"));
    EXPECT_THAT(fault_in(publishing(std::vector<std::string>(17, "1-256"))),
                HasSubstr("more than 4096"));
}

TEST(PortRanges, ExpandToWhatReleasesStore) {
    auto spec = publishing({"1:1", "127.0.0.1:90-91:80-81/udp", "7-8"});
    EXPECT_TRUE(expand_port_ranges(spec));
    EXPECT_EQ(spec, publishing({"1:1", "127.0.0.1:90:80/udp", "127.0.0.1:91:81/udp", "7", "8"}));
    spec = publishing({"1-256"});
    EXPECT_TRUE(expand_port_ranges(spec));
    spec = publishing({"1-256", "300"});
    EXPECT_FALSE(expand_port_ranges(spec));
    EXPECT_EQ(spec, publishing({"1-256", "300"}));
}

TEST(PortRanges, KeepTheNotationOfTheStoredJob) {
    auto before = publishing({"90:80", "91:81"});
    before.container.ports[0].shared = true;
    imply_ports(before, {{9000}});
    auto spec = publishing({"90-91:80-81"});
    keep_port_notation(spec, before);
    EXPECT_EQ(spec, publishing({"90:80", "91:81"}));
    spec = publishing({"90-92:80-82"});
    keep_port_notation(spec, before);
    EXPECT_EQ(spec, publishing({"90-92:80-82"}));
}

TEST(PortRanges, AtOneAddressAreImpliedAsOneRange) {
    auto spec = publishing({"127.0.0.1:90-99:80-89", "70-79", "127.0.0.1:1000-2000:1000-2000"});
    imply_ports(spec, {{75}});
    ASSERT_EQ(spec.container.ports.size(), 4U);
    EXPECT_EQ(to_string(spec.container.ports[3]), "80-89");
}

}  // namespace
}  // namespace shoal::job
