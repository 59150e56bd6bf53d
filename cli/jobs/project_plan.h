// What has to happen so that a project runs as its file says: a comparison, nothing is done here.
#pragma once

#include "cli/frame/context.h"
#include "node/api/job_diff.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace shoal::cli {

struct Step {
    enum class Kind : std::uint8_t { Create, Change, Keep, Remove, Start };

    Kind kind = Kind::Create;
    std::string name{};                           // of the job
    Job job{};                                    // as it shall be; as it is for one that goes
    std::uint64_t generation = 0;                 // of the job that is there
    Job there{};                                  // that job; nothing for a new one
    std::vector<api::FieldChange> differences{};  // for a change
};

// "create", "change", "keep", "remove", "start"
[[nodiscard]] std::string_view to_string(Step::Kind kind);

// The jobs of a project as the nodes have them, whole. One of another project or of nobody in
// particular may stand among them: its name alone made it one.
Outcome<std::vector<Job>> jobs_of_project(Context& context, const std::string& project);

// What the names of images mean now, by name. Jobs have theirs pinned to what it meant when they
// were written.
using Digests = std::map<std::string, std::string>;

// Asks only if one of the jobs is pinned.
Outcome<Digests> digests_for(Context& context, const std::vector<Job>& jobs);

[[nodiscard]] bool belongs_to(const Job& job, const std::string& project);

// Fails if the project is named after its folder, and was brought up from another folder of that
// name.
Outcome<void> check_folder(const std::vector<Job>& existing, const std::string& project,
                           const std::string& folder);

// A service whose file says no number has as many replicas as `scale` gave it, also after `stop`;
// one scaled to 0 runs again.
[[nodiscard]] Json as_scaled(Json wanted, const std::vector<Job>& existing,
                             const std::string& project);

// Where the existing job mounts the host's Docker socket and `wanted` has the read-only one, keeps
// the former with a warning. Files have one notation for both, which meant the host's in 0.2.0.
void keep_host_docker_socket(Context& context, Json& wanted, const std::vector<Job>& existing);

// `wanted`: jobs with every member said (compose::job_of). Refuses to change what is not the
// project's.
Outcome<std::vector<Step>> plan_project(const std::vector<Json>& wanted,
                                        const std::vector<Job>& existing, const Digests& digests,
                                        const std::string& project);

// Turns the steps that keep a server whose replicas have all exited, or a job whose replicas have
// all failed, into steps that start it. `existing` are all jobs of the project.
void start_exited_servers(std::vector<Step>& steps, std::vector<Job> existing);

// Whether one of the step's differences is part of what shapes a container.
[[nodiscard]] bool replaces_containers(const Step& step);

// Whether the containers keep running, and get new file contents and a signal.
[[nodiscard]] bool reloads_containers(const Step& step);

// Whether the containers are replaced or reloaded.
[[nodiscard]] bool changes_containers(const Step& step);

// How many unchanged services are shown. More would hide the changed ones.
inline constexpr std::size_t kKeptShownMax = 10;
[[nodiscard]] std::size_t count_kept(const std::vector<Step>& steps);

[[nodiscard]] bool changes_anything(const std::vector<Step>& steps);

}  // namespace shoal::cli
