// What `up` and `down` share: carrying out the plan of a project.
#pragma once

#include "cli/jobs/job.h"
#include "cli/jobs/project_plan.h"
#include "cli/jobs/rollout.h"
#include "cli/jobs/settling.h"

#include <functional>
#include <string>
#include <vector>

namespace shoal::cli {

// Says what the steps change, for the question before them: "create a, b; remove c".
[[nodiscard]] std::string consequence(const std::vector<Step>& steps);

struct Done {
    std::vector<JobWrite> answers{};
    std::vector<std::string> names{};
    std::string text{};
    std::vector<Awaited> awaited{};
    std::optional<RolloutId> rollout{};  // if the cluster has taken all steps as one release
};

// All jobs that one command writes belong to one release.
struct ReleaseOptions {
    std::string id{};
    std::string message{};
};

// Writes one job after another. What was written before a failure stays, and the same command goes
// on from there.
Outcome<Done> carry_out(Context& context, const std::vector<Step>& steps,
                        const ReleaseOptions& release = {});

// Asks for the agent's answer to each step that writes something, and describes the result.
Outcome<Done> collect_answers(Context& context, const std::vector<Step>& steps,
                              const std::function<Outcome<JobWrite>(const Step&)>& answer_of);

// The job of a step as a request has it.
[[nodiscard]] Json submitted_job(const Step& step);

}  // namespace shoal::cli
