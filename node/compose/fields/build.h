// How a service's image is built, as its file says it. Who has a tool for it builds.
#pragma once

#include "node/compose/yaml/interpolate.h"
#include "node/compose/yaml/reading.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::compose {

struct BuildSecret {
    std::string id{};
    std::string file{};      // relative to the Compose file's folder
    std::string variable{};  // of the environment, instead
    std::string value{};     // of that variable
    friend bool operator==(const BuildSecret&, const BuildSecret&) = default;
};

struct Build {
    std::string context = ".";  // a folder, relative to the Compose file's, or a URL
    std::string dockerfile{};   // relative to the context; empty: the tool's usual
    std::string text{};         // what would stand in a Dockerfile; instead of one
    std::string target{};
    std::string network{};
    std::string platform{};                    // for the build tool; empty: its default
    std::vector<std::string> architectures{};  // of `platforms`, as in node/job/platform.h
    std::uint64_t shm_bytes = 0;
    bool no_cache = false;
    bool pull = false;
    std::vector<std::string> args{};         // NAME=VALUE
    std::vector<std::string> labels{};       // NAME=VALUE
    std::vector<std::string> extra_hosts{};  // NAME:ADDRESS
    std::vector<std::string> contexts{};     // NAME=PLACE, each a folder or a URL
    std::vector<std::string> tags{};
    std::vector<std::string> cache_from{};
    std::vector<std::string> ssh{};  // "default", ID=PATH
    std::vector<BuildSecret> secrets{};
    friend bool operator==(const Build&, const Build&) = default;
};

// `build` as a service says it; `root`: the whole file, which declares the secrets.
[[nodiscard]] Build read_build(const Value& build, const Value& root, const Variables& variables,
                               Problems& problems);

// What the image of a service is called whose file names none. Tools take no capitals.
[[nodiscard]] std::string image_of_build(const std::string& project, const std::string& service);

// https://..., git@host:...: what tools fetch themselves.
[[nodiscard]] bool is_remote_context(std::string_view context);

}  // namespace shoal::compose
