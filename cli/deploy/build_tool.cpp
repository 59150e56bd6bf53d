#include "cli/deploy/build_tool.h"

#include "cli/text/text.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>
#include <unistd.h>
#include <utility>

namespace shoal::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::array kKnownTools = {"docker", "buildah", "podman"};

bool is_program(const fs::path& path) {
    std::error_code ignored;
    return fs::is_regular_file(path, ignored) && ::access(path.c_str(), X_OK) == 0;
}

std::string find_program(const World& world, const std::string& name) {
    if (name.find('/') != std::string::npos) return is_program(name) ? name : std::string{};
    const auto folders = world.variable("PATH");
    for (const auto folder : split(folders, ':')) {
        const auto path = fs::path{folder.empty() ? "." : folder} / name;
        if (is_program(path)) return path.string();
    }
    return {};
}

// A path of the Compose file, where the tool finds it from any folder.
std::string placed(const fs::path& folder, const std::string& place) {
    if (compose::is_remote_context(place)) return place;
    auto path = (folder / place).lexically_normal();
    if (!path.has_filename() && path.has_relative_path()) path = path.parent_path();
    return path.string();
}

class Writer {
public:
    Writer(const std::string& tool, const compose::Build& build, const std::string& folder)
        : name_(fs::path{tool}.filename().string()), build_(build), folder_(folder) {
        out_.build = {tool};
    }

    BuildCommands write(const std::string& image) {
        const bool buildah = name_ == "buildah";
        const bool podman = name_ == "podman";
        // Only in Docker's format do they keep a HEALTHCHECK, and buildah only with --layers builds
        // the same image out of the same files.
        if (buildah) add({"bud", "--layers", "--format", "docker"});
        if (podman) add({"build", "--format", "docker"});
        if (!buildah && !podman) {
            add({"build"});
            // The attestation has the time of the build, and would give an unchanged image a new
            // digest. Older versions of Docker refuse the equivalent flag, --provenance=false.
            out_.variables["BUILDX_NO_DEFAULT_ATTESTATIONS"] = "1";
        }
        each("-t", {image});
        each("-t", build_.tags);
        write_dockerfile();
        one("--target", build_.target);
        one("--network", build_.network == "default" ? "" : build_.network);
        one("--platform", build_.platform);
        one("--shm-size", build_.shm_bytes == 0 ? "" : std::to_string(build_.shm_bytes));
        if (build_.no_cache) add({"--no-cache"});
        if (build_.pull) add({buildah || podman ? "--pull=always" : "--pull"});
        each("--build-arg", build_.args);
        each("--label", build_.labels);
        each("--add-host", build_.extra_hosts);
        each("--ssh", build_.ssh);
        write_contexts();
        write_secrets();
        if (!buildah && !podman) {
            each("--cache-from", build_.cache_from);
        } else if (!build_.cache_from.empty()) {
            out_.left_out.push_back("without cache_from, which " + name_ +
                                    " interprets differently");
        }
        add({placed(folder_, build_.context)});
        const auto& tool = out_.build.front();
        out_.save = buildah ? std::vector<std::string>{tool, "push", "--quiet", image,
                                                       "docker-archive:/dev/stdout:" + image}
                            : std::vector<std::string>{tool, "save", image};
        return std::move(out_);
    }

private:
    void add(const std::vector<std::string>& words) {
        out_.build.insert(out_.build.end(), words.begin(), words.end());
    }

    void one(const char* flag, const std::string& value) {
        if (!value.empty()) add({flag, value});
    }

    void each(const char* flag, const std::vector<std::string>& values) {
        for (const auto& value : values) {
            add({flag, value});
        }
    }

    void write_dockerfile() {
        if (!build_.text.empty()) {
            add({"-f", "-"});
            out_.input = build_.text;
        } else if (compose::is_remote_context(build_.context)) {
            one("-f", build_.dockerfile);
        } else if (!build_.dockerfile.empty()) {
            add({"-f", placed(fs::path{folder_} / build_.context, build_.dockerfile)});
        }
    }

    void write_contexts() {
        for (const auto& context : build_.contexts) {
            const auto value = context.find('=') + 1;
            add({"--build-context",
                 context.substr(0, value) + placed(folder_, context.substr(value))});
        }
    }

    void write_secrets() {
        for (const auto& secret : build_.secrets) {
            const bool of_file = !secret.file.empty();
            add({"--secret", "id=" + secret.id +
                                 (of_file ? ",src=" + placed(folder_, secret.file)
                                          : ",env=" + secret.variable)});
            if (!of_file) out_.variables[secret.variable] = secret.value;
        }
    }

    std::string name_;
    const compose::Build& build_;
    std::string folder_;
    BuildCommands out_{};
};

}  // namespace

BuildTool find_build_tool(const World& world) {
    if (const auto chosen = world.variable("SHOAL_BUILDER"); !chosen.empty()) {
        return {chosen, find_program(world, chosen)};
    }
    for (const auto* name : kKnownTools) {
        if (auto path = find_program(world, name); !path.empty()) return {name, std::move(path)};
    }
    return {join({kKnownTools.begin(), kKnownTools.end()}, ", "), {}};
}

BuildCommands build_commands(const std::string& tool, const std::string& image,
                             const compose::Build& build, const std::string& folder) {
    return Writer{tool, build, folder}.write(image);
}

}  // namespace shoal::cli
