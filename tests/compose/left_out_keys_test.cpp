// Keys that an earlier release did not honour, named with --allow-ignored.

#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

// A file with the service `web`, which has these keys, and with these lines after it.
Project load_allowing(const std::string& keys, const std::vector<std::string>& paths,
                      const std::string& rest = "") {
    auto source = source_of("services:\n  web: {image: web, " + keys + "}\n" + rest);
    source.directory = "/srv/shop";
    for (const auto& path : paths) {
        source.ignored.push_back(parse_path(path).value());
    }
    return loaded(source);
}

job::Spec job_allowing(const std::string& keys, const std::vector<std::string>& paths,
                       const std::string& rest = "") {
    const auto project = load_allowing(keys, paths, rest);
    EXPECT_EQ(project.services.size(), 1U);
    EXPECT_THAT(project.services.at(0).privileges, testing::IsEmpty()) << keys;
    return project.services.at(0).job;
}

TEST(LeftOutKeys, ANamedAppArmorProfileIsLeftOutAndUnconfinedIsNot) {
    for (const auto* path : {"services.web.security_opt[0]", "services.web"}) {
        const auto project = load_allowing("security_opt: ['apparmor=web'], uts: host", {path});
        EXPECT_EQ(project.services.at(0).job.container.process.apparmor, "") << path;
        EXPECT_EQ(project.findings.size(), 2U) << path;
    }
    const auto kept = job_allowing("security_opt: ['apparmor=unconfined']", {"services.web"});
    EXPECT_EQ(kept.container.process.apparmor, "unconfined");
}

}  // namespace
}  // namespace shoal::compose
