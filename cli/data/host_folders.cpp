#include "cli/data/host_folders.h"

#include "cli/data/volume.h"
#include "node/base/trace.h"
#include "node/job/mounts.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>
#include <variant>

namespace shoal::cli {
namespace {

constexpr std::size_t kReadableMax = 80;

bool is_bind(const Json& mount) {
    return text_at(mount, "type") == "bind";
}

// "data" for "/srv/ann/shop/data" below "/srv/ann/shop", "." for that itself.
std::string below(const std::string& base, const std::string& path) {
    if (base.empty() || !path.starts_with(base)) return path;
    if (path.size() == base.size()) return ".";
    return path[base.size()] == '/' ? path.substr(base.size() + 1) : path;
}

// Whether some node lets every job have the folder.
bool is_allowed(const Json& nodes, const std::string& path, bool read_only) {
    const std::vector<job::Mount> wish{
        {.kind = job::MountKind::Bind, .source = path, .read_only = read_only}};
    return std::any_of(nodes.begin(), nodes.end(), [&](const Json& node) {
        return job::forbidden_bind(wish, texts_at(node, "binds")).empty();
    });
}

class Settler {
public:
    Settler(FolderOwner owner, const Json& nodes, const std::vector<Json>& volumes)
        : owner_(std::move(owner)), nodes_(nodes), volumes_(volumes) {}

    void settle(Json& job) {
        // One on each node ties nothing: it has the folder of whatever node it is on.
        if (!job.contains("mounts") || text_at(job, "mode") == "global") return;
        for (auto& mount : job["mounts"]) {
            if (is_bind(mount)) settle_mount(mount);
        }
    }

    std::vector<HostFolder> take() { return std::move(out_); }

private:
    void settle_mount(Json& mount) {
        const auto path = text_at(mount, "source");
        const auto volume = folder_volume(owner_, path);
        const auto holder = std::find_if(volumes_.begin(), volumes_.end(), [&](const Json& one) {
            return text_at(one, "volume") == volume && is_set(one, "holder");
        });
        const bool is_held = holder != volumes_.end();
        if (!is_held && is_allowed(nodes_, path, is_set(mount, "read_only"))) return;
        mount["type"] = "volume";
        mount["source"] = volume;
        mount["shared"] = true;
        mount["external"] = true;
        mount["copy"] = true;  // as a node shows it: else each 'up' would find a change
        const bool is_known = std::any_of(
            out_.begin(), out_.end(), [&](const HostFolder& one) { return one.volume == volume; });
        if (is_known) return;
        const auto there = is_held ? text_at(*holder, "path") : std::string{};
        out_.push_back({volume, there.empty() ? path : there,
                        is_held ? text_at(*holder, "node") : std::string{}});
    }

    FolderOwner owner_;
    const Json& nodes_;
    const std::vector<Json>& volumes_;
    std::vector<HostFolder> out_{};
};

}  // namespace

bool asks_this_machine(const Context& context) {
    const auto& settings = context.client.settings();
    return settings.node.empty() && !settings.addresses.empty() &&
           std::holds_alternative<UnixAddress>(settings.addresses.front());
}

std::string folder_volume(const FolderOwner& owner, const std::string& path) {
    const auto folder = below(owner.base, path);
    auto name = owner.project + ".";
    const auto begin = name.size();
    name += folder;
    // Two folders never get one name: where a sign is replaced, a number tells them apart.
    bool is_exact = name.size() <= kReadableMax && folder.find('-') == std::string::npos;
    name.resize(std::min(name.size(), std::max(begin, kReadableMax)));
    for (char& c : name) {
        if (c == '/') {
            c = '-';
        } else if (c != '-' && !job::is_volume_name(std::string{'a', c})) {
            is_exact = false;
            c = '_';
        }
    }
    if (is_exact) return name;
    TraceHash hash;
    hash.add(folder);
    return fmt::format("{}-{:08x}", name, hash.value() & 0xffffffffU);
}

Outcome<void> keep_written_files(Context& context, const std::vector<job::Mount>& travelling,
                                 const FolderOwner& owner, Json& job) {
    if (travelling.empty()) return {};
    const auto volumes = all_volumes(context, "look up the host directories");
    if (!volumes) return failed(volumes.error());
    for (const auto& file : travelling) {
        const auto volume = folder_volume(owner, file.source);
        const bool is_held = std::any_of(volumes->begin(), volumes->end(), [&](const Json& one) {
            return text_at(one, "volume") == volume && is_set(one, "holder");
        });
        if (!is_held) continue;
        auto kept = Json::array();
        for (const auto& one : items_at(job, "files")) {
            if (text_at(one, "target") != file.target) kept.push_back(one);
        }
        job["files"] = std::move(kept);
        job["mounts"].push_back({{"type", "bind"},
                                 {"source", file.source},
                                 {"target", file.target},
                                 {"read_only", false}});
    }
    return {};
}

Outcome<std::vector<HostFolder>> settle_folders(Context& context, std::vector<Json>& jobs,
                                                FolderOwner owner) {
    const bool has_any = std::any_of(jobs.begin(), jobs.end(), [](const Json& job) {
        const auto& mounts = items_at(job, "mounts");
        return std::any_of(mounts.begin(), mounts.end(), is_bind);
    });
    if (!has_any) return std::vector<HostFolder>{};
    const auto nodes = context.client.call({.wanted = "list the nodes", .path = "/v1/nodes"});
    if (!nodes) return failed(nodes.error());
    // An older agent says nothing of that, and knows no volumes that are folders.
    if (nodes->body.empty() || !nodes->body.front().contains("binds")) {
        return std::vector<HostFolder>{};
    }
    const auto volumes = all_volumes(context, "look up the host directories");
    if (!volumes) return failed(volumes.error());
    if (owner.project.empty()) owner.project = text_at(nodes->body.front(), "name") + ".";
    const auto base = owner.base;
    Settler settler{std::move(owner), nodes->body, *volumes};
    for (auto& job : jobs) {
        settler.settle(job);
    }
    auto folders = settler.take();
    for (const auto& folder : folders) {
        const bool is_of_project = !base.empty() && folder.path.starts_with(base);
        std::error_code ignored;
        if (!folder.node.empty() || !is_of_project || asks_this_machine(context)) continue;
        if (!std::filesystem::exists(folder.path, ignored)) continue;
        // An empty one would be made on that node instead.
        return failed({Exit::Failed, "mount " + folder.path,
                       "the directory is on this machine, but the request goes to another node",
                       "run this command on that node, use a named volume, or add ':ro' if the "
                       "directory is small and read-only"});
    }
    return folders;
}

Outcome<void> give_folders(Context& context, const std::vector<HostFolder>& folders) {
    for (const auto& folder : folders) {
        if (!folder.node.empty()) continue;
        const auto given = context.client.call({.wanted = "mount " + folder.path,
                                                .method = "PUT",
                                                .path = "/v1/volumes/" + folder.volume + ".0",
                                                .body = Json{{"path", folder.path}},
                                                .repeatable = true});
        if (!given) return failed(given.error());
    }
    return {};
}

}  // namespace shoal::cli
