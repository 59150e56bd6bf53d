#include "node/host/features/volumes/volume_routes.h"

#include "node/host/core/node_names.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/host/sys/clock.h"
#include "placement/slots.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using http::Response;
using job::VolumeId;
using nlohmann::json;
using placement::VolumeRecord;

void add_slots_mounting(const placement::View& view, const job::Spec& spec, const job::Mount& mount,
                        const VolumeId& id, std::vector<std::string>& out) {
    for (const auto& wanted : placement::slots_when_running(view, spec)) {
        if ((mount.shared ? 0 : wanted.index) != id.index) continue;
        auto slot = to_string(placement::SlotId{spec.name, wanted.index});
        if (out.empty() || out.back() != slot) out.push_back(std::move(slot));
    }
}

// Slots of jobs that are wanted and need the volume.
std::vector<std::string> slots_using(const ClusterView& cluster, const VolumeId& id) {
    std::vector<std::string> out;
    const auto& view = cluster.view();
    for (const auto& [name, job] : view.jobs) {
        if (!job.spec) continue;
        for (const auto& mount : job.spec->container.mounts) {
            if (mount.kind != job::MountKind::Volume || mount.source != id.name) continue;
            add_slots_mounting(view, *job.spec, mount, id, out);
        }
    }
    return out;
}

json view_volume(const ClusterView& cluster, const VolumeId& id, const NodeId& node,
                 const VolumeRecord& record) {
    const auto& view = cluster.view();
    const auto peer = view.peers.find(node);
    const auto standing = peer == view.peers.end() ? Standing::Alive : peer->second.standing;
    json out = {{"name", to_string(id)},
                {"volume", id.name},
                {"index", id.index},
                {"node", display_name(cluster, node)},
                {"standing", std::string{to_string(standing)}},
                {"holder", view.holder(id) == node},
                {"used", record.used},
                {"since", show_time(record.since)},
                {"job", record.job},
                {"slots", slots_using(cluster, id)}};
    if (!record.path.empty()) out["path"] = record.path;
    if (record.expires != WallTime{}) out["expires"] = show_time(record.expires);
    return out;
}

json view_volumes(const ClusterView& cluster, const volumes::Sizes& sizes) {
    json out = json::array();
    for (const auto& [id, nodes] : cluster.view().volumes) {
        for (const auto& [node, record] : nodes) {
            out.push_back(view_volume(cluster, id, node, record));
            // How large it is only who has it can say: ask that one.
            const auto size = sizes.find(id);
            if (node != cluster.self() || size == sizes.end()) continue;
            out.back()["size"] = size->second.bytes;
            out.back()["size_is_whole"] = size->second.whole;
        }
    }
    return out;
}

// "shop_data.0"
std::optional<VolumeId> parse_name(const std::string& name) {
    const auto dot = name.rfind('.');
    if (dot == std::string::npos) return std::nullopt;
    return placement::parse_volume_key("volume/" + name.substr(0, dot) + "/" +
                                       name.substr(dot + 1));
}

// Why a volume of this node stays.
std::optional<Response> refuse_to_remove(const ClusterView& cluster, const std::string& name,
                                         const std::optional<VolumeId>& id) {
    const auto* own = id ? cluster.volumes().find(*id) : nullptr;
    if (own == nullptr) {
        return not_found("this node holds no volume '" + name + "'",
                         "shoal volume ls shows its node; select that node with --node NAME");
    }
    for (const auto& [container, promise] : cluster.ledger().all()) {
        const auto used = job::volumes_of(promise.spec.container.mounts, container.slot.index);
        if (std::find(used.begin(), used.end(), *id) == used.end()) continue;
        return error(Errc::Conflict,
                     "volume " + name + " is in use by " + to_string(container.slot));
    }
    const auto wanted = slots_using(cluster, *id);
    if (!wanted.empty() && cluster.view().holder(*id) == cluster.self()) {
        return error(Errc::Conflict, "volume " + name + " is wanted by " + wanted.front() +
                                         "; remove the job first, or scale it down");
    }
    return std::nullopt;
}

}  // namespace

void list_volumes(const Call& call) {
    const auto& cluster = call.member().cluster();
    std::vector<VolumeId> own;
    for (const auto& [id, nodes] : cluster.view().volumes) {
        if (nodes.contains(cluster.self())) own.push_back(id);
    }
    call.member().volumes().measure(
        std::move(own), [&cluster, respond = call.respond](const volumes::Sizes& sizes) {
            respond(answer(view_volumes(cluster, sizes)));
        });
}

// A folder of this node becomes a volume, so that its replicas run here alone. Whoever may use the
// UNIX socket is as good as root here; others need the folder to be among those the agent allows.
void link_volume(const Call& call) {
    const auto& cluster = call.member().cluster();
    const auto id = parse_name(call.name);
    const auto path = call.body.find("path");
    const bool has_path = path != call.body.end() && path->is_string();
    if (!id || !has_path || !job::is_plain_path(path->get<std::string>())) {
        return call.respond(error(Errc::Malformed,
                                  "expected a volume name such as shop_data.0, and \"path\" as an "
                                  "absolute path without '.' and '..'"));
    }
    const auto folder = path->get<std::string>();
    const std::vector<job::Mount> wish{{.kind = job::MountKind::Bind, .source = folder}};
    if (!call.caller.is_trusted() &&
        !job::forbidden_bind(wish, call.node.options().allow_bind).empty()) {
        return call.respond(http::json_error(
            403, "forbidden", "this node does not allow " + folder + " for remote callers",
            "run the command on that node, or start its agent with --allow-bind " + folder));
    }
    const auto holder = cluster.view().holder(*id);
    if (holder && *holder != cluster.self()) {
        return call.respond(error(
            Errc::Conflict, "volume " + call.name + " is on " + display_name(cluster, *holder)));
    }
    const auto reply = [name = call.name, folder, node = display_name(cluster, cluster.self()),
                        respond = call.respond](const Result<void>& held) {
        respond(held ? answer({{"name", name}, {"node", node}, {"path", folder}})
                     : error(held.error()));
    };
    call.member().volumes().check_allowed(
        folder, call.node.options().allow_bind,
        [&member = call.member(), id = *id, folder, reply](const Result<void>& allowed) {
            if (!allowed) return reply(allowed);
            member.volumes().link(id, folder,
                                  [&member, id, folder, reply](const Result<void>& linked) {
                                      if (linked) member.set_volume({id, folder});
                                      reply(linked);
                                  });
        });
}

// Removes a volume of this node. Others are asked through the node that has them.
void delete_volume(const Call& call) {
    const auto id = parse_name(call.name);
    if (const auto refused = refuse_to_remove(call.member().cluster(), call.name, id)) {
        return call.respond(*refused);
    }
    call.member().set_volume({.volume = *id});
    call.member().volumes().is_there(*id, [name = call.name, respond = call.respond](bool there) {
        respond(
            there ? error(Errc::Io, "volume " + name + " could not be removed; the events say why")
                  : answer({{"name", name}, {"removed", true}}));
    });
}

}  // namespace shoal::host
