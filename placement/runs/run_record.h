// What a job's note records about one run of the job. See README.md in this directory.
#pragma once

#include "node/base/fields.h"
#include "node/base/id.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>

namespace shoal::placement {

inline constexpr std::size_t kRunsKept = 20;
inline constexpr std::size_t kRunReasonMax = 200;

enum class RunState : std::uint8_t { Running, Complete, Failed, Skipped, Missed, Lost, Twice };

struct RunRecord {
    std::int64_t time_ms = 0;  // the scheduled time since 1970, which identifies the run
    RunState state = RunState::Running;
    std::string why{};  // for a run that did not complete
    friend bool operator==(const RunRecord&, const RunRecord&) = default;
};

auto fields(Is<RunRecord> auto& v) {
    return std::tie(v.time_ms, v.state, v.why);
}

}  // namespace shoal::placement
