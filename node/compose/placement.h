// Where the replicas of a service may run and would best: "deploy.placement".
#pragma once

#include "node/compose/loader/keys.h"
#include "node/compose/service.h"
#include "node/compose/yaml/reading.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::compose {

// An attribute of nodes as the API writes it; nothing if nodes have no such attribute. As in Swarm,
// case matters only in the key of a label.
[[nodiscard]] std::optional<std::string> node_attribute(const std::string& text);

struct ConstraintVerdict {
    Treatment treatment = Treatment::Harmless;
    const char* why = "";
};

// Judges a comparison with an attribute that Swarm has and jobs do not. Others have no verdict.
[[nodiscard]] std::optional<ConstraintVerdict> judge_constraint(const job::Constraint& constraint);

// The constraint that `platform` stands for.
[[nodiscard]] job::Constraint platform_constraint(const std::string& architecture);
void read_platform(const Value& platform, const Surroundings& around, Service& out);

// The findings of `out` get the constraints that cannot be applied.
void read_placement(const Value& placement, const Surroundings& around, Service& out,
                    Problems& problems, std::vector<Problem>& remarks);

}  // namespace shoal::compose
