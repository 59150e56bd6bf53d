#include "node/compose/placement.h"

#include "node/base/ascii.h"
#include "node/job/text.h"

#include <optional>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

constexpr std::uint64_t kPerNodeMax = 10'000;

}  // namespace

std::optional<std::string> node_attribute(const std::string& text) {
    const auto name = lower(text);
    if (name == "node.hostname" || name == "node.name" || name == "node.id") return "node.name";
    if (name == "node.zone") return "node.zone";
    for (const std::string_view prefix : {"node.labels.", "engine.labels."}) {
        if (name.starts_with(prefix) && name.size() > prefix.size()) {
            return "node.labels." + text.substr(prefix.size());
        }
    }
    return std::nullopt;
}

std::optional<ConstraintVerdict> judge_constraint(const job::Constraint& constraint) {
    if (constraint.op == job::Constraint::Op::Exists) return std::nullopt;
    const auto name = lower(constraint.attribute);
    const auto value = lower(constraint.value);
    if (name == "node.role") {
        return ConstraintVerdict{
            Treatment::Warned, "nodes have no roles, so any node may run it; use node.labels.KEY"};
    }
    if (name == "node.ip") {
        return ConstraintVerdict{Treatment::NotYet,
                                 "nodes cannot be selected by address; use node.hostname"};
    }
    if (name != "node.platform.os" && name != "node.platform.arch") return std::nullopt;
    const bool is_ours =
        name == "node.platform.os" ? value == "linux" : value == "x86_64" || value == "amd64";
    if (is_ours == (constraint.op == job::Constraint::Op::Equals)) {
        return ConstraintVerdict{Treatment::Harmless,
                                 "every node matches: all nodes are Linux on x86_64"};
    }
    return ConstraintVerdict{Treatment::Refused, "no node matches: all nodes are Linux on x86_64"};
}

namespace {

void read_constraint(const Value& item, std::size_t index, Service& out, Problems& problems,
                     std::vector<Problem>& remarks) {
    const auto text = read_text(item, "constraints", problems);
    if (!text) return;
    auto constraint = job::parse_constraint(*text);
    // Releases accepted a single '=' after this attribute.
    if (!constraint && text->starts_with("node.role")) {
        constraint = job::parse_constraint(std::string{*text}.insert(text->find('='), "="));
    }
    if (const auto verdict = constraint ? judge_constraint(*constraint) : std::nullopt) {
        const Path path{"services",  out.name,      "deploy",
                        "placement", "constraints", "[" + std::to_string(index) + "]"};
        out.findings.push_back({path, item.mark, verdict->treatment, verdict->why});
        return;
    }
    const bool is_word =
        constraint && constraint->attribute.find_first_of(" =!") == std::string::npos;
    const auto attribute = is_word ? node_attribute(constraint->attribute) : std::nullopt;
    if (!attribute) {
        problems.unfit(item, "constraints",
                       "node.hostname, node.name, node.id, node.zone or node.labels.KEY, alone or "
                       "with '== VALUE' or '!= VALUE'");
        return;
    }
    const auto name = lower(constraint->attribute);
    if (name == "node.id") {
        out.constraints_by_id.push_back(out.job.constraints.size());
        remarks.push_back({item.mark,
                           "constraints: node.id is the ID or the name of a node of this cluster "
                           "('shoal node ls'), not a Swarm node ID"});
    } else if (name.starts_with("engine.")) {
        remarks.push_back({item.mark,
                           "constraints: there are no engine labels; this one is read "
                           "as " +
                               shown(*attribute)});
    }
    constraint->attribute = *attribute;
    out.job.constraints.push_back(std::move(*constraint));
}

void read_preference(const Value& item, job::Spec& out, Problems& problems) {
    const auto& spread = at(item, "spread");
    const auto& place = is_said(spread) ? spread : item;
    const auto attribute = spread.is_scalar() ? node_attribute(spread.text) : std::nullopt;
    if (attribute) {
        out.spread.push_back(*attribute);
    } else {
        problems.unfit(
            place, "preferences",
            "{spread: node.labels.KEY}, or node.zone, node.name, node.hostname, node.id");
    }
}

}  // namespace

void read_placement(const Value& placement, Service& out, Problems& problems,
                    std::vector<Problem>& remarks) {
    const auto& most = at(placement, "max_replicas_per_node");
    if (is_said(most)) {
        const auto number = read_number(most, "max_replicas_per_node", kPerNodeMax, problems);
        out.job.per_node_max = static_cast<std::uint32_t>(number.value_or(0));
    }
    const auto& constraints = at(placement, "constraints");
    const auto& preferences = at(placement, "preferences");
    for (const auto* list : {&constraints, &preferences}) {
        if (!is_said(*list) || list->kind == Value::Kind::List) continue;
        problems.unfit(*list, list == &constraints ? "constraints" : "preferences", "a list");
    }
    for (std::size_t i = 0; i < constraints.items.size(); ++i) {
        read_constraint(constraints.items[i], i, out, problems, remarks);
    }
    for (const auto& item : preferences.items) {
        read_preference(item, out.job, problems);
    }
}

}  // namespace shoal::compose
