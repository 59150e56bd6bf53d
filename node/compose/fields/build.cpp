#include "node/compose/fields/build.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/compose/loader/paths.h"
#include "node/job/platform.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

namespace shoal::compose {
namespace {

class BuildReader {
public:
    BuildReader(const Value& from, const Value& root, const Variables& variables,
                Problems& problems)
        : from_(from), root_(root), variables_(variables), problems_(problems) {}

    Build read() {
        if (from_.is_scalar()) {
            take_text(from_, "build", out_.context);
            return std::move(out_);
        }
        if (from_.kind != Value::Kind::Map) {
            problems_.unfit(from_, "build", "a directory, a URL, or a map with a 'context'");
            return std::move(out_);
        }
        take_text(at(from_, "context"), "context", out_.context);
        take_text(at(from_, "dockerfile"), "dockerfile", out_.dockerfile);
        take_text(at(from_, "dockerfile_inline"), "dockerfile_inline", out_.text);
        take_text(at(from_, "target"), "target", out_.target);
        take_text(at(from_, "network"), "network", out_.network);
        if (!out_.dockerfile.empty() && !out_.text.empty()) {
            problems_.add(at(from_, "dockerfile_inline").mark,
                          "dockerfile_inline: conflicts with 'dockerfile'; remove one of them");
        }
        out_.no_cache = truth("no_cache");
        out_.pull = truth("pull");
        read_shared_memory();
        out_.args = settings("args", true);
        out_.labels = settings("labels", false);
        read_contexts();
        out_.ssh = settings("ssh", false);
        out_.tags = read_texts(at(from_, "tags"), "tags", problems_);
        out_.cache_from = read_texts(at(from_, "cache_from"), "cache_from", problems_);
        for (const auto& platform : read_texts(at(from_, "platforms"), "platforms", problems_)) {
            const auto architecture = job::architecture_of_platform(platform);
            if (!architecture.empty()) job::add_architecture(out_.architectures, architecture);
        }
        read_hosts();
        read_secrets();
        return std::move(out_);
    }

private:
    void take_text(const Value& value, std::string_view key, std::string& into) {
        if (!is_said(value) || is_empty_text(value)) return;
        if (auto text = read_text(value, key, problems_)) into = std::move(*text);
    }

    bool truth(const char* key) {
        const auto& value = at(from_, key);
        if (!is_said(value) || is_empty_text(value)) return false;
        return read_truth(value, key, problems_).value_or(false);
    }

    void read_shared_memory() {
        const auto& value = at(from_, "shm_size");
        if (!is_said(value) || is_empty_text(value)) return;
        const auto bytes = value.is_scalar() ? api::parse_memory(value.text) : std::nullopt;
        if (!bytes) problems_.unfit(value, "shm_size", "a size, such as 128m");
        out_.shm_bytes = bytes.value_or(0);
    }

    // NAME=VALUE each. One that is only named has the value that the variable has here, if
    // `looked_up`; an argument that nobody set keeps its default.
    std::vector<std::string> settings(const char* key, bool looked_up) {
        std::vector<std::string> out;
        for (const auto& [name, setting] : read_settings(at(from_, key), key, problems_)) {
            const auto variable = looked_up ? variables_.find(name) : variables_.end();
            if (setting.value) {
                out.push_back(name + "=" + *setting.value);
            } else if (variable != variables_.end()) {
                out.push_back(name + "=" + variable->second);
            } else if (!looked_up) {
                out.push_back(name);
            }
        }
        return out;
    }

    void read_contexts() {
        const auto& contexts = at(from_, "additional_contexts");
        out_.contexts = settings("additional_contexts", false);
        for (const auto& one : out_.contexts) {
            if (one.find("=service:") == std::string::npos) continue;
            problems_.add(contexts.mark, "additional_contexts: " + shown(one) +
                                             " is not a directory or a URL; refer to that "
                                             "service's image in the Dockerfile instead");
        }
    }

    void read_hosts() {
        const auto& hosts = at(from_, "extra_hosts");
        for (const auto& member : hosts.members) {
            for (const auto& address : read_texts(member.value, "extra_hosts", problems_)) {
                out_.extra_hosts.push_back(member.key + ":" + address);
            }
        }
        for (const auto& item : hosts.items) {
            auto text = read_text(item, "extra_hosts", problems_);
            if (!text) continue;
            const auto equals = text->find('=');
            if (equals != std::string::npos) (*text)[equals] = ':';
            out_.extra_hosts.push_back(std::move(*text));
        }
    }

    void read_secrets() {
        for (const auto& item : at(from_, "secrets").items) {
            const auto& named = item.kind == Value::Kind::Map ? at(item, "source") : item;
            const auto name = read_text(named, "secrets", problems_);
            if (!name) continue;
            const auto& declared = at(at(root_, "secrets"), *name);
            if (!is_said(declared)) {
                problems_.add(
                    named.mark,
                    shown(*name) + " is not defined; declare it under the top-level 'secrets'");
                continue;
            }
            BuildSecret secret{.id = *name};
            take_text(at(item, "target"), "target", secret.id);
            take_text(at(declared, "file"), "file", secret.file);
            take_text(at(declared, "environment"), "environment", secret.variable);
            const auto variable = variables_.find(secret.variable);
            if (variable != variables_.end()) {
                secret.value = variable->second;
            } else if (secret.file.empty()) {
                problems_.add(
                    named.mark,
                    "secret " + shown(*name) +
                        ": a build secret must come from a file or from a variable that is set");
            }
            out_.secrets.push_back(std::move(secret));
        }
    }

    const Value& from_;
    const Value& root_;
    const Variables& variables_;
    Problems& problems_;
    Build out_{};
};

}  // namespace

Build read_build(const Value& build, const Value& root, const Variables& variables,
                 Problems& problems) {
    auto out = BuildReader{build, root, variables, problems}.read();
    const auto home = variables.find("HOME");
    if (home == variables.end()) return out;
    out.context = expand_home(out.context, home->second);
    for (auto& secret : out.secrets) {
        secret.file = expand_home(secret.file, home->second);
    }
    return out;
}

std::string image_of_build(const std::string& project, const std::string& service) {
    return lower(project + "-" + service);
}

bool is_remote_context(std::string_view context) {
    constexpr std::array<std::string_view, 2> kWithoutScheme = {"git@", "github.com/"};
    return context.find("://") != std::string_view::npos ||
           std::any_of(kWithoutScheme.begin(), kWithoutScheme.end(),
                       [&](std::string_view begin) { return context.starts_with(begin); });
}

}  // namespace shoal::compose
