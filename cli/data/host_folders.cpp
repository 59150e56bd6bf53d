#include "cli/data/host_folders.h"

#include "cli/data/volume.h"
#include "cli/data/volume_text.h"
#include "node/base/trace.h"
#include "node/job/mounts.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string_view>
#include <system_error>
#include <utility>
#include <variant>

namespace shoal::cli {
namespace {

constexpr std::size_t kReadableMax = 80;

bool has_bind_mount(const Json& job) {
    const auto mounts = api::read_response<api::JobDefinition>(job).mounts;
    return std::ranges::any_of(mounts, [](const auto& mount) { return mount.type == "bind"; });
}

// "data" for "/srv/ann/shop/data" below "/srv/ann/shop", "." for that itself.
std::string below(const std::string& base, const std::string& path) {
    if (base.empty() || !path.starts_with(base)) return path;
    if (path.size() == base.size()) return ".";
    return path[base.size()] == '/' ? path.substr(base.size() + 1) : path;
}

// Whether some node lets every job have the folder.
bool is_allowed(const std::vector<ClusterNode>& nodes, const std::string& path, bool read_only) {
    const std::vector<job::Mount> wish{
        {.kind = job::MountKind::Bind, .source = path, .read_only = read_only}};
    return std::ranges::any_of(nodes, [&](const api::Node& node) {
        return job::forbidden_bind(wish, node.binds).empty();
    });
}

// The row of the volume's holder, or that of its copies if it has no holder; otherwise null.
const Volume* folder_row(const std::vector<Volume>& volumes, const std::string& name) {
    const auto found = std::ranges::find_if(volumes, [&](const Volume& one) {
        return one.volume == name && (one.holder || one.state == "copies-only");
    });
    return found == volumes.end() ? nullptr : &*found;
}

// `run` names a directory after the node that it asks. Returns the volumes that this path of any
// node has become by a move or a takeover.
std::vector<const Volume*> moved_run_folders(const std::vector<Volume>& volumes,
                                             const std::string& path) {
    std::vector<const Volume*> out;
    for (const auto& row : volumes) {
        const auto& name = row.volume;
        const auto dots = name.find("..");
        if (dots == std::string::npos || !row.path.empty()) continue;
        if (folder_volume({name.substr(0, dots + 1)}, path) != name) continue;
        if (folder_row(volumes, name) == &row) out.push_back(&row);
    }
    return out;
}

void rename_excluded_folder(Json& job, const std::string& path, const std::string& volume) {
    for (const char* key : {"standby", "backup"}) {
        if (!member(job, key).contains("exclude")) continue;
        auto names = texts_at(job[key], "exclude");
        std::replace(names.begin(), names.end(), path, volume);
        std::sort(names.begin(), names.end());  // The order of paths differs between machines.
        job[key]["exclude"] = names;
    }
}

void warn_of_moved_folders(Context& context, const std::vector<HostFolder>& folders) {
    for (const auto& folder : folders) {
        if (!folder.moved) continue;
        warn(context, fmt::format("{} is no longer used: its data is in volume {}.0{}", folder.path,
                                  folder.volume,
                                  folder.node.empty()
                                      ? ", of which only a copy is left; see 'shoal volume ls'"
                                      : " on " + folder.node));
    }
}

Outcome<void> refuse_local_folders(const Context& context, const std::vector<HostFolder>& folders,
                                   const std::string& base) {
    for (const auto& folder : folders) {
        const bool is_of_project = !base.empty() && folder.path.starts_with(base);
        std::error_code ignored;
        if (!folder.node.empty() || !is_of_project || asks_this_machine(context)) continue;
        if (folder.moved || !std::filesystem::exists(folder.path, ignored)) continue;
        // An empty one would be made on that node instead.
        return failed({Exit::Failed, "mount " + folder.path,
                       "the directory is on this machine, but the request goes to another node",
                       "run this command on that node, use a named volume, or add ':ro' if the "
                       "directory is small and read-only"});
    }
    return {};
}

bool is_idle_folder(const Volume& row) {
    return !row.path.empty() && row.slots.empty() && is_on_present_node(row) &&
           (row.condition == "sound" || row.condition == "lost" || row.condition == "changed");
}

// If the node refuses, the replica waits with the reason.
void accept_idle_folder(Context& context, const HostFolder& folder) {
    auto request = request_for(api::kAcceptVolume, {.name = folder.volume + ".0"});
    request.body.emplace(Json::object());
    const auto answer =
        response_of(api::kAcceptVolume, context.client.call_at(folder.node, request));
    if (!answer || !answer->replaced) return;
    warn(context,
         fmt::format(
             "{} on {} {} since its last use; any standbys and backups keep the earlier data",
             folder.path, folder.node, answer->empty ? "has become empty" : "was replaced"));
}

class Settler {
public:
    Settler(FolderOwner owner, const std::vector<ClusterNode>& nodes,
            const std::vector<Volume>& volumes)
        : owner_(std::move(owner)), nodes_(nodes), volumes_(volumes) {}

    void settle(Json& job) {
        // One on each node ties nothing: it has the folder of whatever node it is on.
        if (!job.contains("mounts") || text_at(job, "mode") == "global") return;
        for (auto& mount : job["mounts"]) {
            const auto given = api::read_response<api::JobMount>(mount);
            if (given.type != "bind") continue;
            rename_excluded_folder(job, given.source, settle_mount(given, mount));
        }
    }

    Outcome<std::vector<HostFolder>> take() {
        if (failure_) return failed(*failure_);
        return std::move(out_);
    }

private:
    // The same path on another node may be unrelated, so its volume never gets a second writer.
    const Volume* moved_from_another_node(const std::string& path) {
        if (!owner_.project.ends_with('.')) return nullptr;
        const auto rows = moved_run_folders(volumes_, path);
        if (rows.empty()) return nullptr;
        const auto name = rows.front()->volume;
        if (rows.size() > 1 || !rows.front()->slots.empty()) {
            failure_ = Failure{
                Exit::Conflict, "mount " + path,
                "this directory of another node has become volume " + name +
                    (rows.size() > 1 ? ", and there are more such volumes" : ", which is in use"),
                "to mount that volume: -v " + name + ":TARGET; otherwise use another directory"};
        }
        return rows.front();
    }

    // Returns the source that the mount has afterwards.
    std::string settle_mount(const api::JobMount& given, Json& mount) {
        const auto& path = given.source;
        const Volume* holder = folder_row(volumes_, folder_volume(owner_, path));
        if (holder == nullptr && is_allowed(nodes_, path, given.read_only)) return path;
        if (holder == nullptr) holder = moved_from_another_node(path);
        const bool is_held = holder != nullptr;
        auto volume = is_held ? holder->volume : folder_volume(owner_, path);
        mount["type"] = "volume";
        mount["source"] = volume;
        mount["shared"] = true;
        mount["external"] = true;
        mount["copy"] = true;  // as a node shows it: else each 'up' would find a change
        const bool is_known =
            std::ranges::any_of(out_, [&](const HostFolder& one) { return one.volume == volume; });
        if (is_known) return volume;
        const auto there = is_held ? holder->path : std::string{};
        out_.push_back({volume, there.empty() ? path : there,
                        is_held ? holder->node : std::string{}, is_held && holder->path.empty(),
                        is_held && is_idle_folder(*holder)});
        return volume;
    }

    FolderOwner owner_;
    const std::vector<ClusterNode>& nodes_;
    const std::vector<Volume>& volumes_;
    std::vector<HostFolder> out_{};
    std::optional<Failure> failure_{};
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

Outcome<std::vector<std::string>> keep_written_files(Context& context,
                                                     const std::vector<job::Mount>& travelling,
                                                     const FolderOwner& owner, Json& job) {
    const auto volumes = std::ranges::all_of(travelling, &job::Mount::read_only)
                             ? std::vector<Volume>{}
                             : fetch_volumes(context.client, "look up the host directories");
    if (!volumes) return failed(volumes.error());
    std::vector<std::string> copied;
    for (const auto& file : travelling) {
        if (file.read_only || folder_row(*volumes, folder_volume(owner, file.source)) == nullptr) {
            copied.push_back(file.source);
            continue;
        }
        auto kept = Json::array();
        for (const auto& one : items_at(job, "files")) {
            if (text_at(one, "target") != file.target ||
                text_at(one, "container") != file.container)
                kept.push_back(one);
        }
        job["files"] = std::move(kept);
        job["mounts"].push_back({{"type", "bind"},
                                 {"source", file.source},
                                 {"target", file.target},
                                 {"read_only", false}});
        if (!file.container.empty()) job["mounts"].back()["container"] = file.container;
    }
    return copied;
}

Outcome<std::vector<HostFolder>> settle_folders(Context& context, std::vector<Json>& jobs,
                                                FolderOwner owner) {
    if (std::ranges::none_of(jobs, has_bind_mount)) return std::vector<HostFolder>{};
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return failed(nodes.error());
    if (nodes->empty()) return std::vector<HostFolder>{};
    const auto volumes = fetch_volumes(context.client, "look up the host directories");
    if (!volumes) return failed(volumes.error());
    if (owner.project.empty()) owner.project = nodes->front().name + ".";
    const auto base = owner.base;
    Settler settler{std::move(owner), *nodes, *volumes};
    for (auto& job : jobs) {
        settler.settle(job);
    }
    auto folders = settler.take();
    if (!folders) return folders;
    if (auto good = refuse_local_folders(context, *folders, base); !good)
        return failed(good.error());
    warn_of_moved_folders(context, *folders);
    return folders;
}

Outcome<void> give_folders(Context& context, const std::vector<HostFolder>& folders) {
    for (const auto& folder : folders) {
        if (folder.idle) accept_idle_folder(context, folder);
        if (!folder.is_new()) continue;
        const auto given = context.client.call(api::kLinkVolume, {.wanted = "mount " + folder.path,
                                                                  .name = folder.volume + ".0",
                                                                  .body = {folder.path},
                                                                  .repeatable = true});
        if (!given) return failed(given.error());
    }
    return {};
}

}  // namespace shoal::cli
