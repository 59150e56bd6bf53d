#include "node/host/features/replicas/restart_routes.h"

#include "node/access/volume_data.h"
#include "node/base/ascii.h"
#include "node/host/copies/copies.h"
#include "node/host/copies/copy_files.h"
#include "node/host/router/answers.h"
#include "placement/model/copy_index.h"
#include "placement/rules/copy_groups.h"
#include "placement/rules/drain_status.h"
#include "placement/rules/slots.h"

#include <algorithm>

namespace shoal::host {
namespace {

struct RestartTarget {
    const job::Spec* spec = nullptr;
    placement::SlotId slot{};
};

// Why no node would take the replica again. A lack of room is not foreseen, as it frees its own.
std::string restart_obstacle(const Member& member, const RestartTarget& target) {
    const auto& view = member.cluster().view();
    const job::Spec& spec = *target.spec;
    if (!member.cluster().settled()) return "its node has just started";
    const bool is_pinned = spec.global || !job::volumes_of(spec.container.mounts, 0).empty();
    std::string obstacle = is_pinned ? "its node no longer suits the job"
                                     : "no node that suits the job accepts new replicas";
    for (const auto& [node, facts] : view.facts) {
        const bool is_open = is_pinned ? node == view.self && !facts.draining
                                       : placement::accepts_replicas(view, node);
        if (!is_open || !placement::is_meant(spec, facts)) continue;
        if (node != view.self) return {};
        const auto warnings = member.warnings();
        if (std::ranges::count(warnings, "disk", &api::Warning::kind) == 0) return {};
        obstacle = "a disk of its node is full or does not answer";
    }
    return obstacle;
}

Result<RestartTarget> find_restart_target(const Member& member, const std::string& name) {
    const auto& view = member.cluster().view();
    const auto dot = name.rfind('.');
    const auto index = parse_number<std::uint32_t>(name.substr(dot + 1));
    const job::Spec* spec = dot == std::string::npos ? nullptr : view.spec(name.substr(0, dot));
    if (spec == nullptr || !index || !placement::may_have(*spec, *index, view.self))
        return fail(Errc::NotFound, "there is no replica '" + name + "'");
    if (job::is_batch(*spec) || job::is_hook(*spec) || spec->remove_after_ms != 0) {
        return fail(Errc::Conflict,
                    "its job runs to completion, and can only run again as a whole");
    }
    RestartTarget target{spec, {spec->name, *index}};
    for (const auto& [owner, claim] : view.claims_at(target.slot)) {
        if (!placement::is_over(claim, *spec)) continue;
        return fail(Errc::Conflict, "it has exited for good; restart its job, " + spec->name);
    }
    if (const auto why = restart_obstacle(member, target); !why.empty())
        return fail(Errc::Conflict, "it could not start again, because " + why);
    return target;
}

bool is_replicas_own_volume(const placement::View& view, const job::Spec& spec,
                            const job::Mount& mount) {
    if (mount.read_only || mount.external) return false;
    if (mount.shared && (spec.global || spec.replicas > 1)) return false;
    return std::ranges::all_of(
        placement::jobs_mounting(view, {{mount.source, 0}}),
        [&](const job::Spec* user) { return user->name == spec.name || job::is_hook(*user); });
}

Result<void> check_emptying(const Call& call, const job::VolumeId& id) {
    const auto& cluster = call.member().cluster();
    const auto& view = cluster.view();
    const auto name = "volume " + to_string(id);
    if (!access::check_restore(call.caller.grant, inventory_of(cluster), id.name, id.name))
        return access::deny(call.caller.grant, "empty " + name + "; an administrator is needed");
    const auto* record = cluster.volumes().find(id);
    if (record == nullptr || view.holder(id) != view.self)
        return fail(Errc::Conflict, "this node does not hold " + name);
    if (!record->path.empty()) return fail(Errc::Conflict, name + " is a host directory");
    const auto* group = placement::copy_index(view).group_at(view.self, id);
    if (view.locked_volumes.contains(id) || (group != nullptr && group->move.active))
        return fail(Errc::Conflict, name + " is being moved or replaced");
    return {};
}

Result<copies::Volumes> replica_volumes_to_empty(const Call& call, const RestartTarget& target) {
    auto mounts = target.spec->container.mounts;
    std::erase_if(mounts, [&](const job::Mount& mount) {
        return !is_replicas_own_volume(call.member().cluster().view(), *target.spec, mount);
    });
    auto volumes = job::volumes_of(mounts, target.slot.index);
    if (volumes.empty()) {
        return fail(Errc::Conflict,
                    "it has no volume of its own; host directories and shared, read-only or "
                    "external volumes are never emptied");
    }
    for (const auto& id : volumes) {
        if (const auto may = check_emptying(call, id); !may) return fail(may.error());
    }
    return volumes;
}

void use_empty_copy(Member& member, const placement::CopyRequest& use,
                    const api::EmptiedReplica& success, const Reply<api::EmptiedReplica>& reply) {
    const auto finish = [&member, use, success, reply](const placement::CopyResponse& result) {
        if (result.status == placement::CopyStatus::Accepted) return reply(success);
        member.copies().request({.action = placement::CopyAction::Remove, .copy = use.copy},
                                [](const placement::CopyResponse& /*removed*/) {});
        reply.respond(error(Errc::Conflict, result.message));
    };
    member.copies().adopt(use.copy, use.volumes, [&member, use, finish](const auto& adopted) {
        if (adopted.status != placement::CopyStatus::Accepted) return finish(adopted);
        member.copies().request(use, finish);
    });
}

}  // namespace

void restart_replica(const CallOf<api::kRestartReplica>& call) {
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    Member& member = call.member();
    const auto target = find_restart_target(member, call.name);
    if (!target) return call.respond(error(target.error()));
    auto claims = member.cluster().view().claims_of(target->slot);
    std::erase_if(claims, [&](const placement::Held& held) {
        return !is_live(held.claim.state) || !member.cluster().view().is_present(held.node);
    });
    if (claims.size() > 1) {
        return call.respond(error(Errc::Conflict, "it has a replacement or a canary beside it",
                                  "shoal ps " + target->slot.job));
    }
    const placement::ContainerId id{target->slot, claims.empty() ? 0 : claims.front().claim.epoch};
    if (body->epoch == 0 || body->epoch == id.epoch) member.restart_replica(id);
    const auto* promise = member.cluster().ledger().find(id);
    if (promise == nullptr || !promise->draining) {
        return call.respond(http::json_error(409, "not-running",
                                             call.name + ": it does not run on this node now",
                                             "shoal ps " + id.slot.job));
    }
    call.reply({.name = call.name, .epoch = id.epoch});
}

void empty_replica(const CallOf<api::kEmptyReplica>& call) {
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    Member& member = call.member();
    const auto target = find_restart_target(member, call.name);
    if (!target) return call.respond(error(target.error()));
    const auto volumes = replica_volumes_to_empty(call, *target);
    if (!volumes) return call.respond(error(volumes.error()));
    api::EmptiedReplica result{{call.name, member.cluster().view().highest_epoch(target->slot)}};
    for (const auto& id : *volumes) {
        result.volumes.push_back(to_string(id));
    }
    if (body->dry_run) return call.reply(result);
    const placement::CopyRequest use{.action = placement::CopyAction::Use,
                                     .volumes = *volumes,
                                     .copy = copies::Copies::new_id(),
                                     .force = true};
    const auto root = member.birth().volume_path;
    member.birth().disks->run(
        {copies::copy_path(root, use.copy), "creating empty volumes"},
        [root, use] { return copies::make_empty_copy(root, use.copy, use.volumes); },
        [&member, use, result, reply = call.reply](const Result<void>& made) {
            if (!made) return reply.respond(error(made.error()));
            use_empty_copy(member, use, result, reply);
        });
}

}  // namespace shoal::host
