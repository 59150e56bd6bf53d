#include "node/host/features/volumes/volume_routes.h"

#include "node/host/core/node_names.h"
#include "node/host/core/volume_trash.h"
#include "node/host/features/volumes/volume_views.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "placement/rules/copy_rules.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using http::Response;
using job::VolumeId;

Response no_such_volume(const std::string& name) {
    return not_found("this node holds no volume '" + name + "'",
                     "shoal volume ls shows its node; select that node with --node NAME");
}

// `has_removed`: this request has also removed an existing volume of that name.
void purge_deleted_volume(Member& member, const VolumeId& id, bool has_removed,
                          const Reply<api::RemovedVolume>& reply) {
    member.trash().purge(
        id, [&member, name = to_string(id), has_removed, reply](const Result<void>& purged) {
            member.volumes().empty();
            const bool had_none = !purged && purged.error().code == Errc::NotFound;
            if (purged || (had_none && has_removed)) return reply({.name = name, .removed = true});
            reply.respond(had_none ? no_such_volume(name) : error(purged.error()));
        });
}

// A repeated request gets the same answer, and so deletes nothing more.
void report_deleted_volume(Member& member, const VolumeId& id, bool has_removed,
                           const Reply<api::RemovedVolume>& reply) {
    member.trash().time_left(id, [name = to_string(id), has_removed, reply](std::uint64_t seconds) {
        if (seconds == 0 && !has_removed) return reply.respond(no_such_volume(name));
        reply({.name = name, .removed = true, .restorable_s = seconds});
    });
}

// Why a volume of this node stays.
std::optional<Response> refuse_to_remove(const ClusterView& cluster, const std::string& name,
                                         const std::optional<VolumeId>& id) {
    const auto* own = id ? cluster.volumes().find(*id) : nullptr;
    if (own == nullptr) return no_such_volume(name);
    if (is_volume_moving(cluster.view(), cluster.self(), *id)) {
        return error(Errc::Conflict, "volume " + name + " is being moved",
                     "wait for the move, or run: shoal volume mv " + name + " --cancel");
    }
    if (may_be_holders_directory(cluster, cluster.self(), *id)) {
        const auto holder = display_name(cluster, *cluster.view().holder(*id));
        return error(Errc::Conflict,
                     "this may be the only copy of volume " + name + ", because its holder " +
                         holder + " may be an earlier identity of this machine",
                     "if it is: shoal node forget " + holder + "; otherwise start that node first");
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

bool may_link_directory(const Call& call, const std::string& path) {
    const std::vector<job::Mount> wish{{.kind = job::MountKind::Bind, .source = path}};
    return call.caller.is_trusted() ||
           job::forbidden_bind(wish, call.node.options().allow_bind).empty();
}

}  // namespace

std::optional<VolumeId> parse_volume_name(const std::string& name) {
    const auto dot = name.rfind('.');
    if (dot == std::string::npos) return std::nullopt;
    return placement::parse_volume_key("volume/" + name.substr(0, dot) + "/" +
                                       name.substr(dot + 1));
}

void list_volumes(const CallOf<api::kListVolumes>& call) {
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    if (!query->sizes.value_or(true)) return call.reply(view_volumes(call.member(), {}));
    const auto& cluster = call.member().cluster();
    std::vector<VolumeId> own;
    for (const auto& [id, nodes] : cluster.view().volumes) {
        if (nodes.contains(cluster.self())) own.push_back(id);
    }
    call.member().volumes().measure(
        std::move(own), [&member = call.member(), reply = call.reply](const volumes::Sizes& sizes) {
            reply(view_volumes(member, sizes));
        });
}

// A folder of this node becomes a volume, so that its replicas run here alone. Whoever may use the
// UNIX socket is as good as root here; others need the folder to be among those the agent allows.
void link_volume(const CallOf<api::kLinkVolume>& call) {
    const auto& cluster = call.member().cluster();
    const auto id = parse_volume_name(call.name);
    const auto body = call.read_body({.is_exact = true, .ignores_unknown = true});
    if (!id || !body || !job::is_plain_path(body->path)) {
        return call.respond(error(Errc::Malformed,
                                  "expected a volume name such as shop_data.0, and \"path\" as an "
                                  "absolute path without '.' and '..'"));
    }
    const auto& folder = body->path;
    if (!may_link_directory(call, folder)) {
        return call.respond(http::json_error(
            403, "forbidden", "this node does not allow " + folder + " for remote callers",
            "run the command on that node, or start its agent with --allow-bind " + folder));
    }
    const auto holder = cluster.view().holder(*id);
    if (holder && *holder != cluster.self()) {
        return call.respond(error(
            Errc::Conflict, "volume " + call.name + " is on " + display_name(cluster, *holder)));
    }
    if (is_volume_moving(cluster.view(), cluster.self(), *id)) {
        return call.respond(error(Errc::Conflict, "volume " + call.name + " is being moved"));
    }
    if (!holder && placement::has_copy(cluster.view(), *id)) {
        return call.respond(error(Errc::Conflict, "a copy of volume " + call.name + " exists",
                                  "shoal volume ls shows it; use it with 'shoal volume use', or "
                                  "remove it with 'shoal volume rm --kept'"));
    }
    const auto finish = [name = call.name, folder, node = display_name(cluster, cluster.self()),
                         reply = call.reply](const Result<void>& held) {
        if (!held) return reply.respond(error(held.error()));
        reply({name, node, folder});
    };
    call.member().volumes().check_allowed(
        folder, call.node.options().allow_bind,
        [&member = call.member(), id = *id, folder, finish](const Result<void>& allowed) {
            if (!allowed) return finish(allowed);
            member.volumes().link(id, folder,
                                  [&member, id, folder, finish](const Result<void>& linked) {
                                      if (linked) member.set_volume({id, folder});
                                      finish(linked);
                                  });
        });
}

// Removes a volume of this node. Others are asked through the node that has them.
void delete_volume(const CallOf<api::kDeleteVolume>& call) {
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    if (query->purge && !call.caller.grant.is_admin()) {
        const auto denied = access::deny(
            call.caller.grant, "delete data at once; leave out --purge, or ask an administrator");
        return call.respond(error(denied.error()));
    }
    Member& member = call.member();
    const auto id = parse_volume_name(call.name);
    const auto finish = query->purge ? purge_deleted_volume : report_deleted_volume;
    const auto* record = id ? member.cluster().volumes().find(*id) : nullptr;
    if (id && record == nullptr) return finish(member, *id, false, call.reply);
    if (const auto refused = refuse_to_remove(member.cluster(), call.name, id)) {
        return call.respond(*refused);
    }
    const bool keeps_data = !query->purge && placement::goes_to_trash(*record);
    member.set_volume({.volume = *id, .recoverable = keeps_data});
    member.volumes().is_there(*id, [&member, id = *id, finish, reply = call.reply](bool there) {
        if (!there) return finish(member, id, true, reply);
        reply.respond(error(
            Errc::Io, "volume " + to_string(id) + " could not be removed; the events say why"));
    });
}

}  // namespace shoal::host
