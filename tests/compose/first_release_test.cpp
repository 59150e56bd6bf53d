// Keys that release 0.1.0 did not honour, named with --allow-ignored.
#include "node/compose/first_release.h"

#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

// A file with the service `web`, which has these keys, and with these lines after it.
Project load_allowing(const std::string& keys, const std::vector<std::string>& paths,
                      const std::string& rest = "") {
    auto source = source_of("services:\n  web: {image: web, " + keys + "}\n" + rest,
                            {{"./file", "text"}, {"base.yaml", "services: {b: {user: '7'}}"}});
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

TEST(FirstRelease, AKeyIsLeftOutByItsOwnPathAndByWiderOnes) {
    const std::vector<std::pair<std::string, std::string>> cases{
        {"devices: [/dev/null]", "devices"},
        {"gpus: all", "gpus"},
        {"network_mode: host", "network_mode"},
        {"extends: {file: base.yaml, service: b}", "extends"},
        {"security_opt: ['seccomp:unconfined']", "security_opt[0]"},
        {"volumes: ['./data:/d']", "volumes[0]"},
        {"volumes: ['./file:/d']", "volumes"},
        {"deploy: {resources: {reservations: {devices: [{capabilities: [gpu]}]}}}",
         "deploy.resources.reservations.devices"}};
    const auto plain = job_allowing("", {});
    for (const auto& [keys, path] : cases) {
        EXPECT_NE(load_allowing(keys, {}).services.at(0).job, plain) << keys;
        EXPECT_EQ(job_allowing(keys, {"services.web." + path}), plain) << keys;
        EXPECT_EQ(job_allowing(keys, {"services.*." + path}), plain) << keys;
        EXPECT_EQ(job_allowing(keys, {"services.web"}), plain) << keys;
        const auto findings = load_allowing(keys, {"services"}).findings;
        ASSERT_EQ(findings.size(), 1U) << keys;
        EXPECT_EQ(findings[0].treatment, Treatment::Warned);
    }
    EXPECT_FALSE(load_allowing("build: .", {"services.web"}).services.at(0).build);
}

TEST(FirstRelease, WhatItNeverReadMayBeWrong) {
    EXPECT_EQ(job_allowing("volumes: ['./data:/d']", {"include", "services.web.volumes"},
                           "include: [missing.yaml]"),
              job_allowing("", {}));
}

TEST(FirstRelease, AVolumeWithoutItsOptionsIsAPlainOne) {
    const std::string keys = "volumes: ['v:/d']";
    EXPECT_EQ(job_allowing(keys, {"volumes.v.driver_opts"},
                           "volumes: {v: {driver_opts: {type: none, o: bind, device: /srv}}}"),
              job_allowing(keys, {}, "volumes: {v: {}}"));
}

TEST(FirstRelease, WhatEitherReleaseMountedIsStillMounted) {
    const std::vector<std::string> volumes{"services.web.volumes"};
    EXPECT_EQ(job_allowing("volumes: ['./data:/d', './file:/f:ro']", volumes),
              job_allowing("volumes: ['./file:/f:ro']", {}));
    // Release 0.2.0 needed the path for the socket alone.
    EXPECT_EQ(job_allowing("volumes: ['./data:/d', '/var/run/docker.sock:/s']", volumes),
              job_allowing("volumes: ['./data:/d']", {}));
}

TEST(FirstRelease, ANamedAppArmorProfileIsLeftOutAndUnconfinedIsNot) {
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
