#include "placement/rules/slots.h"

#include "node/base/ascii.h"
#include "node/base/mutant.h"
#include "node/job/text.h"
#include "placement/rules/cordon.h"
#include "placement/rules/older_nodes.h"
#include "placement/rules/platforms.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

// Whether another job waits for that one with this condition.
bool is_awaited(const View& view, const std::string& job, After::Condition condition) {
    const auto waits = [&](const std::string& name) {
        const job::Spec* other = view.spec(name);
        return other != nullptr &&
               std::any_of(other->after.begin(), other->after.end(), [&](const After& after) {
                   return after.job == job && after.condition == condition;
               });
    };
    const auto others = view.dependents.find(job);
    return others != view.dependents.end() &&
           std::any_of(others->second.begin(), others->second.end(), waits);
}

// A service of a project moves even if it looks as if it ran once: the consumer of a queue has
// neither port nor check, and a change of its image would replace it, too.
bool ends_where_it_began(const View& view, const job::Spec& spec) {
    if (!runs_once(view, spec)) return false;
    return job::is_batch(spec) || job::project_of(spec.name).empty() ||
           is_awaited(view, spec.name, After::Condition::Complete);
}

}  // namespace

std::optional<std::string> attribute_of(const std::string& name, const NodeFacts& facts) {
    constexpr std::string_view kLabels = "node.labels.";
    if (name == "node.name") return facts.name;
    if (name == "node.zone") return facts.zone;
    if (!name.starts_with(kLabels)) return std::nullopt;
    const auto found = facts.labels.find(name.substr(kLabels.size()));
    if (found == facts.labels.end()) return std::nullopt;
    return found->second;
}

bool holds(const Constraint& constraint, const NodeFacts& facts) {
    if (job::selects_architecture(constraint))
        return job::allows_architecture(constraint, facts.architecture);
    const auto value = attribute_of(constraint.attribute, facts);
    switch (constraint.op) {
        case Constraint::Op::Equals:
            return value == constraint.value;
        case Constraint::Op::NotEquals:
            return value != constraint.value;
        case Constraint::Op::In:
            return value && std::ranges::count(split(constraint.value, ','), *value) != 0;
        case Constraint::Op::Exists:
            return value.has_value();
    }
    return false;
}

bool holds_all(const std::vector<Constraint>& constraints, const NodeFacts& facts) {
    return std::all_of(constraints.begin(), constraints.end(),
                       [&](const Constraint& constraint) { return holds(constraint, facts); });
}

bool is_meant(const job::Spec& spec, const NodeFacts& facts) {
    return holds_all(spec.constraints, facts) && has_variant(spec, facts);
}

bool is_meant(const View& view, const job::Spec& spec, const NodeId& node, const NodeFacts& facts) {
    return is_meant(spec, facts) && !view.secrets.excludes(spec, node);
}

bool may_have(const job::Spec& spec, std::uint32_t index, const NodeId& node) {
    if (job::is_suspended(spec)) return false;
    if (spec.global && SHOAL_MUTANT(ForgetSlotOwner)) return true;
    return spec.global ? index == slot_of(node) : index < std::max(spec.replicas, spec.run.count);
}

std::vector<WantedSlot> wanted_slots(const View& view, const job::Spec& spec) {
    if (job::has_trigger(spec) && !spec.run.in_progress) return {};
    auto out = slots_when_running(view, spec);
    if (spec.run.resume == job::Resume::No) return out;
    const RunRecord* run = latest_started(view.notes.joined(spec.name).runs);
    if (run == nullptr || SHOAL_MUTANT(ResumeRepeatsIndexes)) return out;
    std::erase_if(out, [&](const WantedSlot& slot) { return run->completed.contains(slot.index); });
    return out;
}

std::vector<WantedSlot> slots_when_running(const View& view, const job::Spec& spec) {
    std::vector<WantedSlot> out;
    if (view.is_expired(spec) || job::is_suspended(spec)) return out;
    if (!spec.global) {
        out.resize(spec.run.in_progress ? spec.run.count : spec.replicas);
        for (std::uint32_t index = 0; index < out.size(); ++index) {
            out[index].index = index;
        }
        return out;
    }
    std::vector<std::pair<std::string, NodeId>> nodes;
    for (const auto& [node, facts] : view.facts) {
        const bool could = view.is_present(node) && facts.runtime && !facts.draining &&
                           !is_evicted(facts.availability, spec);
        if (!could || !is_meant(view, spec, node, facts) || cannot_read(view, node, spec.name))
            continue;
        nodes.emplace_back(facts.name, node);
    }
    std::sort(nodes.begin(), nodes.end());
    for (const auto& [name, node] : nodes) {
        out.push_back({slot_of(node), node});
    }
    return out;
}

std::string shown(const View& view, const job::Spec& spec, std::uint32_t index) {
    if (!spec.global) return to_string(SlotId{spec.name, index});
    for (const auto& [node, facts] : view.facts) {
        if (slot_of(node) == index) return spec.name + " on " + view.name_of(node);
    }
    return spec.name + " on a node that is not known any more";
}

bool is_movable(const View& view, const job::Spec& spec) {
    return !spec.global && !ends_where_it_began(view, spec);
}

std::string out_of_place_at(const View& view, const job::Spec& spec, const NodeId& node,
                            std::uint32_t beside) {
    const auto facts = view.facts.find(node);
    // Replicas of global jobs are stopped by their executors. Of a node that is away nothing is
    // known.
    const bool is_asked =
        is_movable(view, spec) && facts != view.facts.end() && view.is_present(node);
    if (!is_asked || SHOAL_MUTANT(StayAnywhere)) return {};
    if (cannot_read(view, node, spec.name)) return std::string{kNeedsUpgrade};
    for (const Constraint& constraint : spec.constraints) {
        if (!holds(constraint, facts->second)) return "does not match " + to_string(constraint);
    }
    if (view.secrets.excludes(spec, node)) return "cannot read one of its secrets";
    if (facts->second.availability.is_drained()) return closed_reason(facts->second);
    if (spec.per_node_max == 0 || beside < spec.per_node_max) return {};
    return "already has " + std::to_string(beside) + " of at most " +
           std::to_string(spec.per_node_max) + " replicas";
}

bool says_it_serves(const job::Spec& spec) {
    const auto& ports = spec.container.ports;
    return spec.replicas > 1 || asks(spec.container.health) || !spec.routes.empty() ||
           std::any_of(ports.begin(), ports.end(),
                       [](const PortWish& port) { return port.reach != PortReach::Implied; });
}

bool runs_once(const View& view, const job::Spec& spec) {
    if (spec.restart != RestartPolicy::Never) return false;
    if (job::is_batch(spec) || job::runs_at_most_once(spec)) return true;
    if (is_awaited(view, spec.name, After::Condition::Complete)) return true;
    return !says_it_serves(spec) && !is_awaited(view, spec.name, After::Condition::Healthy);
}

bool may_run_unseen(const View& view, Standing standing, const job::Spec& spec) {
    if (standing != Standing::AgentDown || SHOAL_MUTANT(RunOnceTwice)) return false;
    return spec.on_partition == OnPartition::Keep || runs_once(view, spec);
}

}  // namespace shoal::placement
