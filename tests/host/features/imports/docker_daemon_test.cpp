#include "node/host/features/imports/docker_daemon.h"

#include <gtest/gtest.h>

namespace shoal::host {
namespace {

TEST(DockerConfig, IsReadByDefaultOnlyWhereContainersRun) {
    EXPECT_EQ(docker_config_path(nullptr, true), "/etc/docker/daemon.json");
    EXPECT_EQ(docker_config_path("", true), "/etc/docker/daemon.json");
    EXPECT_EQ(docker_config_path(nullptr, false), "");
    EXPECT_EQ(docker_config_path("none", true), "");
    EXPECT_EQ(docker_config_path("/srv/daemon.json", false), "/srv/daemon.json");
}

TEST(DockerConfig, HasTheDefaultsOfDocker) {
    for (const char* text : {"\n", "{}", R"({"hosts": ["fd://"], "data-root": ""})"}) {
        const auto daemon = parse_docker_config(text).value();
        EXPECT_EQ(daemon.socket, "/var/run/docker.sock");
        EXPECT_EQ(daemon.pid_file, "/var/run/docker.pid");
        EXPECT_EQ(daemon.data_root, "/var/lib/docker");
    }
}

TEST(DockerConfig, YieldsOnlyAUnixSocket) {
    EXPECT_EQ(parse_docker_config(R"({"hosts": ["tcp://:1", "unix:///s"]})").value().socket, "/s");
    EXPECT_EQ(parse_docker_config(R"({"hosts": ["tcp://:1"]})").value().socket, "");
}

TEST(DockerConfig, IsNotReplacedByDefaultsIfMalformed) {
    for (const char* text : {"{", "[]", R"({"hosts": "unix:///s"})", R"({"data-root": 1})"}) {
        EXPECT_FALSE(parse_docker_config(text)) << text;
    }
}

}  // namespace
}  // namespace shoal::host
