// Submits, changes and removes jobs, for any API.
#pragma once

#include "node/host/core/access.h"
#include "node/host/core/member.h"
#include "node/job/spec.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host::jobs {

// `unkept` lists the directories that the image declares as volumes, and that no volume keeps.
using SubmitCallback = std::function<void(const OperationResult<WriteReceipt>& written,
                                          const std::vector<std::string>& unkept)>;

// Creates or replaces a job. Pins its image to the digest that the image's name has now.
// `release` has the ID, user and message of the release that a change makes.
void submit(Member& member, const Caller& caller, job::Spec spec, const WriteOptions& options,
            const SubmitCallback& done, const job::ReleaseInfo& release = {});

struct RestoredJob {
    job::Spec spec{};
    job::ReleaseInfo release{};  // the release that restores it
    bool is_from_backup = false;
};

// Writes a job that was accepted before, with the image, ports and volumes that it got then.
void restore(Member& member, const Caller& caller, RestoredJob restored,
             const WriteOptions& options, const WriteCallback& done);

enum class Action : std::uint8_t {
    Scale,
    Stop,
    Start,
    Restart,
    Renew,
    Pause,
    Resume,
    Promote,
    Run,
    Weigh
};

// By the number of a slot, or "" for the job. A missing weight removes the override.
using RouteWeights = std::map<std::string, std::optional<std::uint32_t>>;

struct ChangeRequest {
    std::string name{};
    Action action = Action::Restart;
    std::optional<std::uint32_t> replicas{};  // required by Action::Scale
    std::optional<std::uint32_t> ttl_ms{};    // for Action::Renew; default: the job's
    job::RunRequest run{};                    // for Action::Run; its time is set here
    RouteWeights weights{};                   // for Action::Weigh
    bool moves_sticky = false;                // for Action::Weigh
    bool separate_volumes = false;            // for Action::Scale
};

// Writes the job that is in force again with one change. NotFound: there is no such job. Conflict:
// there is no release to pause, to resume or to promote, or the job cannot be run now.
void change(Member& member, const Caller& caller, const ChangeRequest& request,
            const WriteOptions& options, const WriteCallback& done);

// NotFound: there is no such job.
void remove(Member& member, const Caller& caller, const std::string& name,
            const WriteOptions& options, const WriteCallback& done);

}  // namespace shoal::host::jobs
