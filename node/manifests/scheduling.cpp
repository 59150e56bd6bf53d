#include "node/manifests/scheduling.h"

#include "node/base/ascii.h"
#include "node/job/platform.h"
#include "node/manifests/selector.h"

#include <algorithm>
#include <string>

namespace shoal::manifests {
namespace {

using Op = job::Constraint::Op;

constexpr std::string_view kRequired = "requiredDuringSchedulingIgnoredDuringExecution";
constexpr std::string_view kPreferred = "preferredDuringSchedulingIgnoredDuringExecution";

std::string attribute_of(const std::string& label) {
    if (is_listed(label, "kubernetes.io/hostname metadata.name")) return "node.name";
    if (is_listed(label, "*kubernetes.io/zone")) return "node.zone";
    if (is_listed(label, "*kubernetes.io/arch")) return std::string{job::kArchitectureAttribute};
    return "node.labels." + label;
}

// Whether the requirement holds for all nodes, and needs no constraint.
bool allows_every_node(Requirement& requirement, const Field& origin) {
    if (is_listed(requirement.key, "node-role.kubernetes.io/* kubernetes.io/role")) {
        origin.ignore("all nodes have the same role");
        return true;
    }
    if (is_listed(requirement.key, "*kubernetes.io/os")) {
        if (!selects({requirement}, {{requirement.key, "linux"}})) {
            origin.refuse("all nodes run Linux; remove it");
        }
        return true;
    }
    if (attribute_of(requirement.key) != job::kArchitectureAttribute) return false;
    std::set<std::string> allowed;
    for (const auto architecture : job::kArchitectures) {
        const std::string name{architecture};
        if (selects({requirement}, {{requirement.key, name}})) allowed.insert(name);
    }
    if (allowed.empty()) origin.refuse("shoal runs on amd64 and arm64; allow one of them");
    requirement = {.key = requirement.key, .values = allowed};
    return allowed.size() != 1;
}

void add_constraints(Requirement requirement, const Field& origin,
                     std::vector<job::Constraint>& out) {
    if (allows_every_node(requirement, origin)) return;
    const auto attribute = attribute_of(requirement.key.substr(0, job::kConstraintBytesMax));
    if (requirement.op == "Exists") {
        out.push_back({attribute, Op::Exists});
    } else if (requirement.op == "NotIn" ||
               (requirement.op == "In" && requirement.values.size() == 1)) {
        for (const auto& value : requirement.values) {
            if (!origin.report().charge(attribute.size() + value.size(), origin.mark())) return;
            out.push_back({attribute, requirement.op == "In" ? Op::Equals : Op::NotEquals, value});
        }
    } else if (requirement.op != "In" || requirement.values.empty()) {
        origin.refuse(
            "only Exists, NotIn, and In with values are supported; give the nodes a common "
            "label, and select that");
    } else if (!origin.is_left_out()) {
        const auto& values = requirement.values;
        out.push_back({attribute, Op::In, join({values.begin(), values.end()}, ",")});
    }
}

void add_spread(const Field& topology_key, job::Spec& out) {
    const auto attribute = attribute_of(topology_key.required_text());
    if (attribute == job::kArchitectureAttribute) {
        topology_key.ignore("shoal does not spread replicas over architectures");
    } else if (out.spread.size() <= job::kSpreadMax &&
               std::ranges::count(out.spread, attribute) == 0) {
        out.spread.push_back(attribute);
    }
}

// Terms that select other workloads are reported once all workloads are known.
void read_anti_affinity(const Field& term, const TextMap& labels, job::Spec& out) {
    term.ignore_keys("namespaces namespaceSelector matchLabelKeys mismatchLabelKeys",
                     "the rule applies to the replicas of this workload");
    const Field key = term["topologyKey"];
    const Field selector = term["labelSelector"];
    if (!selector || !selects(read_selector(selector), labels)) {
        term.warn("shoal keeps only the replicas of one workload apart");
    } else if (attribute_of(key.required_text()) == "node.name") {
        out.per_node_max = 1;
    } else {
        add_spread(key, out);
        term.warn("the replicas are spread, but may share a value of this key");
    }
}

}  // namespace

std::vector<job::Constraint> read_node_terms(const Field& required) {
    std::vector<job::Constraint> out;
    const auto terms = required["nodeSelectorTerms"].items();
    if (terms.size() > 1) {
        required.refuse(
            "alternative terms are not supported; give the nodes a common label, and select that");
    }
    if (terms.size() != 1) return out;
    for (const char* key : {"matchExpressions", "matchFields"}) {
        for (const Field& expression : terms.front()[key].items()) {
            add_constraints(read_requirement(expression), expression, out);
        }
    }
    const auto valid = job::validate_constraints(out);
    if (valid) return out;
    required.error(valid.error().detail);
    return {};
}

std::vector<Field> anti_affinity_terms(const Field& pod) {
    return pod["affinity"]["podAntiAffinity"][kRequired].items();
}

void read_scheduling(const Field& pod, const TextMap& labels, job::Spec& out) {
    const Field affinity = pod["affinity"];
    out.constraints = read_node_terms(affinity["nodeAffinity"][kRequired]);
    for (const Field& label : pod["nodeSelector"].members()) {
        add_constraints({.key = label.key(), .values = {label.text()}}, label, out.constraints);
    }
    if (const auto node = pod["nodeName"].text(); !node.empty()) {
        out.constraints.push_back({"node.name", Op::Equals, node});
    }
    for (const char* key : {"nodeAffinity", "podAffinity", "podAntiAffinity"}) {
        affinity[key].ignore_keys(kPreferred, "shoal has no placement preferences");
    }
    affinity["podAffinity"].refuse_keys(
        kRequired,
        "shoal does not place a workload beside another; use one pod, or the same 'nodeSelector'");
    for (const Field& term : anti_affinity_terms(pod)) {
        read_anti_affinity(term, labels, out);
    }
    for (const Field& spread : pod["topologySpreadConstraints"].items()) {
        add_spread(spread["topologyKey"], out);
        spread.ignore_keys(
            "maxSkew=1 whenUnsatisfiable=ScheduleAnyway labelSelector minDomains "
            "nodeAffinityPolicy nodeTaintsPolicy matchLabelKeys",
            "the replicas of this workload are spread as evenly as the nodes allow");
    }
    pod.ignore_keys("tolerations", "nodes have no taints");
    pod.ignore_keys("schedulerName=default-scheduler overhead", "shoal has one scheduler");
    pod.refuse_keys("schedulingGates schedulingGroup workloadRef",
                    "nothing would hold the pod back; remove it");
}

}  // namespace shoal::manifests
