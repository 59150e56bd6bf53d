// This list names each bug of node/base/mutant.h, and says where and by what it must be caught.
// Only programs that define SHOAL_MUTANTS can use it.
#pragma once

#include "chaos/scenarios/scenarios.h"
#include "node/base/mutant.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace shoal::chaos {

struct PlantedBug {
    Mutant mutant = Mutant::None;
    const char* name = "";
    std::vector<std::string> caught_by{};  // any of these
    std::uint32_t nodes = 3;
    bool everyday = false;  // whether the run goes on with everyday use, where alone the bug shows
    const NamedScenario* scenario = nullptr;  // replaces the general run
    // `./dev sim operator --cases` checks the bug instead, with this file of chaos/operator/cases.
    const char* operator_case = nullptr;

    [[nodiscard]] bool expects(const std::string& invariant) const {
        return std::find(caught_by.begin(), caught_by.end(), invariant) != caught_by.end();
    }
};

[[nodiscard]] const std::vector<PlantedBug>& planted_bugs();

}  // namespace shoal::chaos
