// The inputs and effects of the placement machine, and its summaries for users.
#pragma once

#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/time.h"
#include "placement/model/effects.h"
#include "placement/model/inputs.h"
#include "placement/model/job_words.h"
#include "placement/model/messages.h"

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::placement {

// How a job stands, for people.
struct JobSummary {
    std::string name{};
    job::Spec spec{};
    std::uint32_t wanted = 0;   // slots that should run
    std::uint32_t healthy = 0;  // slots with a healthy claim on a node that is present
    std::string sentence{};     // what is missing and why; empty if nothing is known to be
};

// What one node answered when bids were asked for last, or why it was not asked.
struct Verdict {
    NodeId node{};
    bool bids = false;
    std::uint32_t price = 0;
    std::vector<Reason> reasons{};
    Instant at{};
};

auto fields(Is<Verdict> auto& v) {
    return std::tie(v.node, v.bids, v.price, v.reasons, v.at);
}

}  // namespace shoal::placement
