#include "node/host/features/volumes/recovery.h"

#include "node/access/volume_data.h"
#include "node/host/copies/copies.h"
#include "node/host/core/node_names.h"
#include "node/host/core/volume_guard.h"
#include "node/host/core/volume_monitor.h"
#include "node/host/core/volume_trash.h"
#include "node/host/features/volumes/job_restart.h"
#include "node/host/features/volumes/volume_views.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/slots.h"

#include <fmt/format.h>

namespace shoal::host {
namespace {

using job::VolumeId;

void finish_acceptance(Member& member, const VolumeId& id, WallTime since,
                       const JobRestart& restart, const Respond& respond) {
    member.volume_monitor().accept(id, [&member, id, since, restart, respond] {
        const auto& cluster = member.cluster();
        const auto* record = cluster.volumes().find(id);
        if (record == nullptr ||
            !volume_decision(cluster.view(), cluster.self(), id, *record).empty())
            return respond(error(Errc::Conflict, "the volume was moved or removed meanwhile"));
        const auto due = record->since != since ? restart : JobRestart{};
        const api::AcceptedVolume accepted{.name = to_string(id),
                                           .replaced = record->since != since,
                                           .empty = !record->directory.has_content,
                                           .restarted = due.jobs};
        restart_jobs(due, answer(api::write_json(accepted)), respond);
    });
}

// Why the existing volume cannot give its data to another one; empty if it can.
std::string restore_source_conflict(const ClusterView& cluster, const VolumeId& source,
                                    const VolumeId& target) {
    const auto* record = cluster.volumes().find(source);
    const auto name = "volume " + to_string(source);
    if (source == target && (record != nullptr || cluster.view().holder(target)))
        return name + " exists; name another volume with --as";
    if (record == nullptr) return {};
    if (!record->path.empty()) return name + " is a host directory";
    if (!cluster.ledger().with_volume(source).empty() || !slots_using(cluster, source).empty())
        return name + " is in use";
    if (record->condition == placement::VolumeCondition::Lost) return name + " is lost";
    return is_volume_moving(cluster.view(), cluster.self(), source) ? name + " is being moved" : "";
}

// Why data of this node cannot become that volume; empty if it can.
std::string restore_target_conflict(const Member& member, const VolumeId& target) {
    const auto& view = member.cluster().view();
    const auto node = view.name_of(view.self);
    const auto name = to_string(target);
    if (!member.cluster().settled()) return node + " has not reached another node yet";
    const auto holder = view.holder(target);
    if (holder && !view.volumes.at(target).at(*holder).path.empty())
        return "volume " + name + " is a host directory";
    if (holder == view.self) return {};
    if (holder && placement::group_around(view, *holder, target).size() > 1) {
        return fmt::format(
            "the replica has further volumes on {}; first run: shoal volume mv {} {}",
            view.name_of(*holder), name, node);
    }
    const auto unfit = placement::unfit_for_group(view, view.self, {target});
    return unfit.empty() ? "" : node + " " + unfit;
}

void install_restored(Member& member, placement::CopyId copy, const VolumeId& target,
                      const Reply<api::RestoredVolume>& reply) {
    const auto finish = [copy, target, reply](const placement::CopyResponse& result) {
        const auto id = placement::show_copy_id(copy);
        if (result.status == placement::CopyStatus::Accepted) return reply({to_string(target), id});
        reply.respond(error(Errc::Conflict,
                            result.message + "; the data is now in the kept copy " + id,
                            "shoal volume inspect " + to_string(target)));
    };
    member.copies().adopt(copy, {target}, [&member, copy, target, finish](const auto& adopted) {
        if (adopted.status != placement::CopyStatus::Accepted) return finish(adopted);
        member.copies().request({.action = placement::CopyAction::Use,
                                 .volumes = {target},
                                 .copy = copy,
                                 .force = true},
                                finish);
    });
}

// True if a job has started with another volume in place of this one: it has stopped mounting an
// anonymous volume, or it is global and its node has a new identity.
bool is_left_behind(const placement::View& view, const NodeId& node, const VolumeId& id,
                    const placement::VolumeRecord& record) {
    if (!record.directory.has_content) return false;
    if (!view.users.contains(id.name)) return view.spec(record.job) != nullptr;
    return id.index >= job::kReplicasMax && id.index != placement::slot_of(node);
}

}  // namespace

void accept_volume(const CallOf<api::kAcceptVolume>& call) {
    Member& member = call.member();
    const auto& cluster = member.cluster();
    const auto id = parse_volume_name(call.name);
    const auto* record = id ? cluster.volumes().find(*id) : nullptr;
    if (record == nullptr || cluster.view().holder(*id) != cluster.self()) {
        return call.respond(
            not_found("this node holds no volume '" + call.name + "'", "shoal volume ls"));
    }
    if (is_volume_moving(cluster.view(), cluster.self(), *id))
        return call.respond(error(Errc::Conflict, "volume " + call.name + " is being moved"));
    const auto finish = [&member, id = *id, since = record->since,
                         restart = plan_job_restart(call, *id),
                         respond = call.respond](const Result<void>& ready) {
        if (!ready) return respond(error(ready.error()));
        finish_acceptance(member, id, since, restart, respond);
    };
    if (record->path.empty()) return finish({});
    // No runtime creates a host directory.
    member.volumes().check_allowed(
        record->path, call.node.options().allow_bind,
        [&member, id = *id, path = record->path, finish](const Result<void>& allowed) {
            if (!allowed) return finish(allowed);
            member.volumes().link(id, path, finish);
        });
}

void restore_volume(const CallOf<api::kRestoreVolume>& call) {
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    const auto source = parse_volume_name(call.name);
    const auto target = body->as.empty() ? source : parse_volume_name(body->as);
    if (!source || !target)
        return call.respond(error(Errc::Malformed, "expected a volume name such as shop_data.0"));
    Member& member = call.member();
    const auto inventory = inventory_of(member.cluster());
    const auto may =
        access::check_restore(call.caller.grant, inventory, source->name, target->name);
    if (!may) return call.respond(error(may.error()));
    auto conflict =
        body->deleted ? "" : restore_source_conflict(member.cluster(), *source, *target);
    if (conflict.empty()) conflict = restore_target_conflict(member, *target);
    if (!conflict.empty()) return call.respond(error(Errc::Conflict, conflict));
    const auto owner = access::owner_of_restored(inventory, source->name, target->name);
    if (!owner.empty()) {
        member.write({.key = volume_owner_key(target->name),
                      .body = to_blob(owner),
                      .submission = WriteOptions{}.submission,
                      .wall = member.clock().wall()},
                     [](const store::WriteDone& /*written*/) {});
    }
    const auto copy = copies::Copies::new_id();
    const bool is_live = !body->deleted && member.cluster().volumes().find(*source) != nullptr;
    member.trash().move_into_copy(
        *source, is_live, copy, *target,
        [&member, source, is_live, target, copy, reply = call.reply](const Result<void>& moved) {
            if (!moved) return reply.respond(error(moved.error()));
            if (is_live) member.set_volume({.volume = *source});
            install_restored(member, copy, *target, reply);
        });
}

void list_deleted_volumes(const CallOf<api::kListDeletedVolumes>& call) {
    const auto& cluster = call.member().cluster();
    std::vector<api::DeletedVolume> rows;
    for (const auto& [node, facts] : cluster.view().facts) {
        if (cluster.view().has_left(node)) continue;
        for (const auto& [name, size] : published_trash(cluster, node)) {
            const auto entry = volumes::TrashEntry::parse(name);
            if (!entry) continue;
            rows.push_back(
                {.name = to_string(entry->volume),
                 .volume = entry->volume.name,
                 .node = display_name(cluster, node),
                 .node_id = to_hex(node),
                 .size = size,
                 .deleted = show_time(entry->deleted),
                 .expires = show_time(WallTime{entry->deleted.ms + volumes::kTrashKeptMs})});
        }
    }
    call.reply(std::move(rows));
}

api::Warnings volume_recovery_warnings(const Member& member) {
    const auto& view = member.cluster().view();
    api::Warnings out;
    for (const auto& [id, records] : view.volumes) {
        const NodeId holder = *view.holder(id);
        if (view.has_left(holder)) continue;
        const auto& record = records.at(holder);
        if (const auto decision = volume_decision(view, holder, id, record); !decision.empty()) {
            out.push_back({.kind = "volume-decision",
                           .text = fmt::format("volume {}: {}", to_string(id), decision),
                           .volume = id.name});
        } else if (is_left_behind(view, holder, id, record)) {
            out.push_back({.kind = "volume-left-behind",
                           .text = fmt::format(
                               "volume {0}: its job no longer mounts this data; run 'shoal volume "
                               "restore {0} --as VOLUME' or 'shoal volume rm {0}'",
                               to_string(id)),
                           .volume = id.name});
        }
    }
    for (const auto& root : member.volume_monitor().other_clusters()) {
        out.push_back(
            {"earlier-cluster",
             fmt::format("this node has the volumes of an earlier cluster in {}; copy what you "
                         "need, and delete that directory",
                         root)});
    }
    return out;
}

}  // namespace shoal::host
