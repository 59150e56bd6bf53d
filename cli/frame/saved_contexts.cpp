#include "cli/frame/saved_contexts.h"

#include "cli/text/files.h"
#include "cli/text/output.h"
#include "node/api/shell_word.h"
#include "node/os/descriptor.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>
#include <utility>
#include <yaml-cpp/yaml.h>

namespace shoal::cli {
namespace {

constexpr const char* kContextsFile = "/contexts.yaml";

using ContextField = std::pair<const char*, std::string SavedContext::*>;
constexpr std::array<ContextField, 4> kContextFields{{{"address", &SavedContext::address},
                                                      {"cluster", &SavedContext::cluster},
                                                      {"token", &SavedContext::token},
                                                      {"ca", &SavedContext::ca}}};

// Empty if the user has no home directory.
std::string contexts_directory(const World& world) {
    const auto config = world.variable("XDG_CONFIG_HOME");
    if (config.starts_with('/')) return config + "/shoal";
    const auto home = world.variable("HOME");
    return home.empty() ? home : home + "/.config/shoal";
}

// The errors name a line and never quote it, because it may contain a token.
std::unexpected<Error> bad_context_line(const YAML::Node& node, std::string_view expected) {
    return fail(Errc::Malformed,
                fmt::format("line {}: expected {}", node.Mark().line + 1, expected));
}

Result<SavedContext> parse_saved_context(const YAML::Node& node) {
    if (!node.IsMap()) return bad_context_line(node, "the fields of a context");
    SavedContext out;
    for (const auto& item : node) {
        const auto key = item.first.Scalar();
        const auto* field = std::find_if(kContextFields.begin(), kContextFields.end(),
                                         [&](const ContextField& one) { return key == one.first; });
        if (field == kContextFields.end() || !item.second.IsScalar()) {
            return bad_context_line(item.first, "address, cluster, token or ca, with a string");
        }
        out.*(field->second) = item.second.Scalar();
    }
    if (out.address.empty() || out.cluster.empty()) {
        return bad_context_line(node, "a context with an address and a cluster");
    }
    if (!out.token.empty() && !is_bearer_token(out.token)) {
        return bad_context_line(node, "a context whose token is one word");
    }
    return out;
}

Result<SavedContexts> parse_saved_contexts(const YAML::Node& root) {
    SavedContexts out;
    if (root.IsNull()) return out;
    if (!root.IsMap()) return bad_context_line(root, "'current' and 'contexts'");
    for (const auto& item : root) {
        if (item.first.Scalar() == "current" && item.second.IsScalar()) {
            out.current = item.second.Scalar();
            continue;
        }
        if (item.first.Scalar() != "contexts" || !item.second.IsMap()) {
            return bad_context_line(item.first, "'current' with a name, or 'contexts' with a map");
        }
        for (const auto& named : item.second) {
            auto one = parse_saved_context(named.second);
            if (!one) return fail(one.error());
            out.contexts[named.first.Scalar()] = std::move(*one);
        }
    }
    return out;
}

std::string saved_contexts_text(const SavedContexts& saved) {
    auto root = Json::object();
    if (!saved.current.empty()) root["current"] = saved.current;
    root["contexts"] = Json::object();
    for (const auto& [name, one] : saved.contexts) {
        for (const auto& [key, field] : kContextFields) {
            if (!(one.*field).empty()) root["contexts"][name][key] = one.*field;
        }
    }
    return to_yaml(root) + "\n";
}

// Returns false and leaves the cause in errno on failure.
bool replace_contexts_file(const std::string& path, std::string_view text) {
    const auto temporary = path + ".tmp";
    (void)::unlink(temporary.c_str());
    const os::Descriptor file{
        ::open(temporary.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600)};
    if (!file.open()) return false;
    while (!text.empty()) {
        const auto written = ::write(file.get(), text.data(), text.size());
        if (written < 0) return false;
        text.remove_prefix(static_cast<std::size_t>(written));
    }
    return ::fsync(file.get()) == 0 && ::rename(temporary.c_str(), path.c_str()) == 0;
}

}  // namespace

bool is_bearer_token(std::string_view text) {
    constexpr std::size_t kBearerMax = 4096;
    return !text.empty() && text.size() <= kBearerMax &&
           std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c <= '~'; });
}

Outcome<SavedContexts> load_contexts(const World& world) {
    const auto directory = contexts_directory(world);
    const auto path = directory + kContextsFile;

    struct stat facts {};

    if (directory.empty()) return SavedContexts{};
    // After su or sudo, HOME may be the directory of another user.
    if (::stat(path.c_str(), &facts) != 0 &&
        (errno == ENOENT || errno == ENOTDIR || errno == EACCES)) {
        return SavedContexts{};
    }
    const auto wanted = "read the contexts in " + path;
    if ((facts.st_mode & 0077U) != 0) {
        return failed({Exit::Failed, wanted, "other users can access the tokens in this file",
                       "chmod 600 " + api::shell_word(path)});
    }
    const auto text = read_file(path);
    if (!text) return failed({Exit::Failed, wanted, text.error().detail, {}});
    const std::string hint = "fix the file, or delete it and add the contexts again";
    try {
        auto saved = parse_saved_contexts(YAML::Load(*text));
        if (!saved) return failed({Exit::Failed, wanted, saved.error().detail, hint});
        return std::move(*saved);
    } catch (const YAML::Exception& invalid) {
        return failed({Exit::Failed, wanted,
                       fmt::format("line {}: this is not valid YAML", invalid.mark.line + 1),
                       hint});
    }
}

Outcome<void> change_contexts(const World& world,
                              const std::function<Outcome<void>(SavedContexts&)>& change) {
    const auto directory = contexts_directory(world);
    if (directory.empty()) {
        return failed(
            {Exit::Failed, "save the contexts", "HOME is not set", "set HOME or XDG_CONFIG_HOME"});
    }
    const auto path = directory + kContextsFile;
    const auto system_failure = [&path] {
        const std::string reason = std::strerror(errno);
        return failed({Exit::Failed, "save the contexts in " + path, reason, {}});
    };
    std::error_code ignored;  // The next call reports it.
    std::filesystem::create_directories(std::filesystem::path{directory}.parent_path(), ignored);
    if (::mkdir(directory.c_str(), 0700) != 0 && errno != EEXIST) return system_failure();
    const os::Descriptor lock{::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
    if (!lock.open() || ::flock(lock.get(), LOCK_EX) != 0) return system_failure();
    auto saved = load_contexts(world);
    if (!saved) return failed(saved.error());
    if (auto changed = change(*saved); !changed) return changed;
    if (!replace_contexts_file(path, saved_contexts_text(*saved))) return system_failure();
    return {};
}

Failure no_such_context(const std::string& name) {
    return {Exit::Failed, "use context '" + name + "'", "there is no such context",
            "shoal context ls"};
}

}  // namespace shoal::cli
