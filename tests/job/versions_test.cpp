// Jobs between nodes of two versions: what a newer one has written is in what an older one writes.
#include "node/base/level.h"
#include "node/base/wire.h"
#include "node/job/newer.h"
#include "node/job/spec.h"

#include <gmock/gmock.h>

#include <string>
#include <tuple>
#include <utility>

namespace shoal::job {

// A struct of a later version, which has two fields more.
template <class T>
struct Later {
    T known{};
    std::string more{};
    std::map<std::string, std::uint64_t> and_more{};
};

template <class Tuple, std::size_t... I>
auto without_rest(Tuple fields, std::index_sequence<I...> /*all but the last*/) {
    return std::tie(std::get<I>(fields)...);
}

template <class T>
auto fields_of_later(T& v) {
    const auto known = fields(v.known);
    constexpr auto kCount = std::tuple_size_v<decltype(fields(v.known))>;
    return std::tuple_cat(without_rest(known, std::make_index_sequence<kCount - 1>{}),
                          std::tie(v.more, v.and_more));
}

auto fields(Is<Later<Spec>> auto& v) {
    return fields_of_later(v);
}

auto fields(Is<Later<Mount>> auto& v) {
    return fields_of_later(v);
}

namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

Spec web() {
    Spec out;
    out.name = "web";
    out.container.image = "web:1";
    return out;
}

TEST(Versions, AnOlderNodeThatScalesAJobKeepsWhatItDoesNotKnow) {
    Later<Spec> later{.known = web(), .more = "text", .and_more = {{"a", 1ULL << 40U}}};
    auto read = decode(wire::encode(later));
    ASSERT_TRUE(read) << read.error().detail;
    EXPECT_EQ(read->name, "web");
    read->replicas = 7;
    const auto back = wire::decode<Later<Spec>>(encode(*read));
    ASSERT_TRUE(back) << back.error().detail;
    EXPECT_EQ(back->known.replicas, 7U);
    EXPECT_EQ(back->more, later.more);
    EXPECT_EQ(back->and_more, later.and_more);
}

TEST(Versions, TheSameIsTrueInsideAJob) {
    const Later<Mount> later{.known = {.source = "data", .target = "/data"}, .more = "sub"};
    const auto read = wire::decode<std::vector<Mount>>(wire::encode(std::vector{later}));
    ASSERT_TRUE(read) << read.error().detail;
    auto spec = web();
    spec.container.mounts = *read;
    const auto again = decode(encode(spec));
    ASSERT_TRUE(again);
    const auto back = wire::decode<Later<Mount>>(wire::encode(again->container.mounts.at(0)));
    ASSERT_TRUE(back);
    EXPECT_EQ(back->more, "sub");
}

TEST(Versions, ANewerNodeReadsWhatAnOlderOneWrote) {
    const auto read = wire::decode<Later<Spec>>(encode(web()));
    ASSERT_TRUE(read);
    EXPECT_EQ(read->known.name, "web");
    EXPECT_EQ(read->more, "");
}

TEST(Versions, WhatIsNotUnderstoodCountsAmongTheTextsOfAJob) {
    const Later<Spec> later{.known = web(), .more = std::string(kSpecTextMax + 1, 'x')};
    const auto read = decode(wire::encode(later));
    ASSERT_TRUE(read);
    EXPECT_EQ(validate(*read).error().code, Errc::TooLarge);
}

TEST(Versions, AJobThatEveryNodeUnderstandsHasTheHashItHad) {
    auto container = web().container;
    const auto before = template_hash(container);
    container.rest = Rest{1, Bytes{5}};
    EXPECT_NE(template_hash(container), before);
    container.rest = {};
    EXPECT_EQ(template_hash(container), before);
}

TEST(Versions, LaterFieldsAreWrittenAndHashedOnlyWhereTheyAreUsed) {
    const auto items = [](const Template& container) { return wire::encode(container).at(0); };
    auto container = web().container;
    const auto before = template_hash(container);
    EXPECT_EQ(items(container), 0x9e) << "an array of the 14 fields that release 0.2.0 has";
    container.reservation.memory_bytes = 1;
    EXPECT_EQ(items(container), 0x9f);
    EXPECT_NE(template_hash(container), before);
    container = web().container;
    container.templates = true;
    EXPECT_EQ(wire::decode<Template>(wire::encode(container)).value(), container);
}

TEST(Versions, OlderNodesAreNamedWhatTheyDoNotKnow) {
    auto spec = web();
    EXPECT_THAT(members_above(kSupportedLevel, spec), IsEmpty());
    spec.backup.disabled = true;
    EXPECT_THAT(members_above(kSupportedLevel, spec), ElementsAre("backup.disabled"));
    EXPECT_THAT(members_above(kLevel, spec), IsEmpty());
}

TEST(Versions, AnAppArmorProfileIsWrittenOnlyWhereItIsSet) {
    auto spec = web();
    auto& process = spec.container.process;
    EXPECT_EQ(wire::encode(process).at(2), 29) << "the fields that release 0.2.0 has";
    process.apparmor = "web";
    EXPECT_EQ(wire::decode<ProcessWish>(wire::encode(process)).value(), process);
}

}  // namespace
}  // namespace shoal::job
