#include "placement/failover/weakness.h"

#include "node/job/image_volumes.h"
#include "node/job/pod.h"
#include "node/job/shares.h"
#include "node/job/text.h"
#include "placement/model/share_permits.h"
#include "placement/rules/address_status.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/older_nodes.h"
#include "placement/rules/platforms.h"
#include "placement/rules/room/kept_copies.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

using CodeAndFix = std::pair<const char*, std::string>;

// The names of a job's settings in the place where a user has written the job.
struct SettingNames {
    const char* priority;
    const char* reservations;
    const char* before_priority;  // These two surround a number in the advice to set it.
    const char* after_priority;
};

// A job does not record its source, but the loaders of manifests and Compose files label it.
SettingNames setting_names_of(const job::Spec& spec) {
    const auto& labels = spec.container.labels;
    if (labels.contains(job::kImageVolumesLabel)) {
        return {"the PriorityClass (with 'shoal up --priority-classes')", "resources.requests",
                "set priorityClassName to a PriorityClass with the value ",
                ", and add --priority-classes to 'shoal up'"};
    }
    if (labels.contains("shoal.project")) {
        return {"x-shoal.priority", "deploy.resources.reservations", "x-shoal: {priority: ", "}"};
    }
    return {"--priority", "--reserve-cpu or --reserve-memory", "add --priority ",
            " to 'shoal run'"};
}

std::string lower_reservations(const SettingNames& names) {
    return std::string{"lower "} + names.reservations + "; 'shoal offers' shows what is free";
}

std::string way_to_get_room(const job::Spec& spec) {
    const auto names = setting_names_of(spec);
    return std::string{"raise "} + names.priority + " above that of less important services, or " +
           lower_reservations(names);
}

std::string agent_setting(const std::string& node, const std::string& line) {
    return "add '" + line + "' to /etc/shoal/agent.yaml on " + node + ", and restart its agent";
}

std::string way_to_meet(const Constraint& constraint, const std::string& node) {
    constexpr std::string_view kLabels = "node.labels.";
    if (!constraint.attribute.starts_with(kLabels))
        return "remove '" + to_string(constraint) + "' from deploy.placement.constraints";
    auto label = constraint.attribute.substr(kLabels.size());
    if (constraint.op == Constraint::Op::NotEquals) {
        label += '-';
    } else {
        label.append("=").append(constraint.op == Constraint::Op::Exists ? "true"
                                                                         : constraint.value);
    }
    // An administrator copies this command, and any team can write the constraint.
    const bool is_plain = job::is_volume_name(constraint.attribute + constraint.value);
    return is_plain ? "shoal node label " + node + " " + label : "label " + node + " accordingly";
}

// Filter::Constraint stands for several rules. They are in the order of unfit_by_facts().
CodeAndFix fix_mismatch(const View& view, const NodeId& node, const job::Spec& spec) {
    const NodeFacts& facts = view.facts.at(node);
    if (is_too_old(view, node, spec.name)) return {"older-node", "upgrade shoal on " + facts.name};
    if (!has_variant(spec, facts)) {
        return {"platform", std::string{"use an image with a variant for linux/"}.append(
                                job::architecture_name(facts.architecture))};
    }
    for (const Constraint& constraint : spec.constraints) {
        if (!holds(constraint, facts)) return {"constraint", way_to_meet(constraint, facts.name)};
    }
    for (const auto& secret : job::secret_names(spec.container.secrets)) {
        if (!view.secrets.obstacles(spec.name, {secret}, node).empty())
            return {"secret", ("shoal secret put --all-nodes " + secret).append(" FILE")};
    }
    return {"host-port", agent_setting(facts.name, "network: bridge")};
}

std::string setting_for_mount(const job::Spec& spec, const NodeFacts& facts) {
    const auto& mounts = spec.container.mounts;
    const std::string bind{forbidden_bind(mounts, facts.binds)};
    const auto share = std::ranges::find_if(
        mounts, [&](const Mount& mount) { return is_restricted_share(mount, facts); });
    if (!bind.empty() || share == mounts.end()) return "allow-bind: [" + bind + "]";
    return "allow-mount: [" + job::share_server(*share) + "]";
}

CodeAndFix fix_for(const View& view, const NodeId& node, const job::Spec& spec,
                   const Reason& reason) {
    const NodeFacts& facts = view.facts.at(node);
    switch (reason.filter) {
        case Filter::Constraint:
            return fix_mismatch(view, node, spec);
        case Filter::Draining:
            return {"cordon", "shoal node uncordon " + facts.name};
        case Filter::Privilege:
            if (facts.privileged || !needs_privilege(spec.container))
                return {"permit", "run 'shoal stop' and 'sudo shoal up' on " + facts.name};
            return {"permit", agent_setting(facts.name, "allow-privileged: true")};
        case Filter::Bind:
            return {"mount", agent_setting(facts.name, setting_for_mount(spec, facts))};
        case Filter::Port:
            return {"host-port", "publish another port in 'ports'"};
        case Filter::Image:
            return {"image", "shoal image load --node " + facts.name + " ARCHIVE"};
        case Filter::PerNodeMax:
            return {"no-room", "remove deploy.placement.max_replicas_per_node"};
        default:
            return {"no-room", way_to_get_room(spec)};
    }
}

// True if the absent member is revoked, or a present node has its name.
bool cannot_return(const View& view, const NodeId& absent) {
    const auto name = view.name_of(absent);
    return view.peers.at(absent).revoked || std::ranges::any_of(view.facts, [&](const auto& other) {
               return other.second.name == name && view.is_present(other.first);
           });
}

// Prefers a member that cannot return.
std::optional<NodeId> absent_member(const View& view) {
    std::optional<NodeId> out;
    for (const auto& [node, peer] : view.peers) {
        if (view.is_present(node) || view.has_left(node)) continue;
        if (cannot_return(view, node)) return node;
        out = out.value_or(node);
    }
    return out;
}

std::string forget_command(const NodeId& node) {
    return "shoal node forget " + to_short(node);
}

}  // namespace

Weakness declined_by(const View& view, const NodeId& node, const job::Spec& spec,
                     const Reason& reason) {
    auto [code, fix] = fix_for(view, node, spec, reason);
    return {code, view.name_of(node) + " " + reason.detail, std::move(fix)};
}

Weakness behind_batches(const View& view, const NodeId& node, const job::Spec& spec,
                        const std::set<std::string>& batches) {
    // The advice is the smallest useful step. A priority above another project's scheduled job
    // would also let this job preempt that project's services.
    const std::int32_t own = effective_priority(view, spec);
    std::optional<std::int64_t> next;
    for (const auto& name : batches) {
        const std::int64_t its = effective_priority(view, *view.spec(name));
        if (its >= own) next = std::min(its, next.value_or(its));
    }
    const auto names = setting_names_of(spec);
    // If its priority is higher already, then something else rules out preemption.
    return {"behind-batch", view.name_of(node) + " has room only when batch tasks have ended",
            next ? names.before_priority + std::to_string(*next + 1) + names.after_priority
                 : lower_reservations(names)};
}

Weakness too_few_nodes(std::string code, std::string detail, const View& view) {
    const auto absent = absent_member(view);
    std::string fix = "add a node; 'shoal token' prints the command";
    if (absent) {
        fix = cannot_return(view, *absent) ? forget_command(*absent)
                                           : "bring " + view.name_of(*absent) + " back";
    }
    return {std::move(code), std::move(detail), std::move(fix)};
}

std::optional<Weakness> crowded_standby(const View& view, const GroupRecord& group) {
    for (const NodeId& node : group.standbys) {
        if (auto obstacle = kept_copy_obstacle_to_standby(view, group, node))
            return Weakness{"kept-copies", std::move(obstacle->detail), std::move(obstacle->fix)};
    }
    return std::nullopt;
}

std::optional<Weakness> stale_standby(const View& view, const GroupRecord& group,
                                      const Published<CopyRecord>& copy, WallTime now) {
    const bool is_late = standby_health(group, copy.record, now) == StandbyHealth::Late;
    if (copy->error.empty() && !is_late) return std::nullopt;
    const auto standby = "the standby on " + view.name_of(copy.node);
    return Weakness{"standby-not-ready",
                    copy->error.empty() ? standby + " is late"
                                        : standby + " has failed its last round: " + copy->error,
                    "shoal volume sync " + to_string(group.volumes.front().id)};
}

Weakness without_standby(const job::Spec& spec) {
    const bool is_named = std::ranges::any_of(spec.container.mounts, [](const Mount& mount) {
        return mount.kind == MountKind::Volume && !mount.implied;
    });
    if (is_named) return {"no-standby", "its volumes have no standby", kAutomaticTakeover};
    return {"no-standby", "its anonymous volumes have no standby",
            std::string{kAutomaticTakeover} + ", or 'recreate' for a cache that may start empty"};
}

Weakness never_copied(const View& view, const std::string& job, const VolumeId& volume) {
    const auto holder = view.holder(volume);
    const auto path = holder ? view.volumes.at(volume).at(*holder).path : "";
    return {"no-standby", "standbys leave out " + (path.empty() ? volume.name : path),
            path.empty()
                ? "x-shoal: {on_volume_node_loss: recreate}"
                : agent_setting("each node", "allow-bind: [" + path + "]") + "; then 'shoal rm " +
                      job + "', 'shoal volume rm " + to_string(volume) + "' and 'shoal up'"};
}

Weakness without_witness(const View& view) {
    if (view.members() != 2) {
        auto out = too_few_nodes("no-witness", "too few nodes remain to confirm the failure", view);
        // A machine may also have been replaced by one with another name.
        if (const auto absent = absent_member(view); absent && !cannot_return(view, *absent))
            out.fix += ", or if it is gone for good: " + forget_command(*absent);
        return out;
    }
    return {"no-witness",
            "a takeover needs a third node, or your consent that both may write if a cable breaks",
            "x-shoal: {standby: {unwitnessed: true}}"};
}

std::vector<Weakness> lost_addresses(const View& view, const NodeId& node) {
    std::vector<Weakness> out;
    for (const auto& [name, address] : view.addresses) {
        if (!address.spec) continue;
        auto status = address_status(view, address);
        if (status.holders.size() > 1 && std::ranges::count(status.holders, node) != 0) {
            out.push_back({"address-split", name + ": " + address_conflict(view, status),
                           "check the network between these nodes"});
        }
        if (survives_loss_of(view, address, node)) continue;
        auto weakness =
            too_few_nodes("address-lost", "no other node is ready to take " + name, view);
        std::erase(status.fit, node);
        if (!status.fit.empty() && status.foreign.empty()) {
            weakness.detail += " without a majority";
            weakness.fix += "; or add the address again with --unwitnessed";
        } else if (!view.is_alone()) {
            weakness.fix = "'shoal address ls' shows what the other nodes lack";
        }
        out.push_back(std::move(weakness));
    }
    return out;
}

}  // namespace shoal::placement
