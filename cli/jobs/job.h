// One job, for every command that shows or changes one.
#pragma once

#include "cli/frame/context.h"
#include "node/api/endpoints/job_writes.h"

#include <cstdint>
#include <optional>
#include <string>

namespace shoal::cli {

// A service goes by the name it has in its file: "shop/Tide.Chart" is the job "shop/tide-chart". No
// job has capitals or dots.
[[nodiscard]] std::string job_word(std::string word);

// All about one job, and where its replicas run.
Outcome<View> job_view(Context& context, const std::string& name);

struct ReplicaWord {
    std::string job{};
    std::optional<std::uint64_t> slot{};
    std::string node{};   // instead of `slot`: whose replica of a global job
    bool canary = false;  // the canary that runs beside the replica `slot`

    [[nodiscard]] bool is_one() const { return slot || !node.empty(); }
};

// "web", "web.2", "web.2-canary" or "logs@b"; no job has an @ in its name.
[[nodiscard]] ReplicaWord replica_word(const std::string& word);

// The one replica a word means, as the job has it now. `wanted`: what for.
[[nodiscard]] Outcome<Replica> find_replica(Context& context, const ReplicaWord& word,
                                            const std::string& wanted);

// What a job is where it does not say so, member by member; null for one that has to be said.
[[nodiscard]] const Json& usual(const char* member);

// "expires in 1h59m" or "expired"; empty for a job without a time to live.
[[nodiscard]] std::string expiry_note(const api::JobSummary& job, WallTime now);

struct ScaleWord {
    std::string name{};
    std::uint64_t replicas = 0;
    bool separate_volumes = false;
};

// "web=4"
Outcome<ScaleWord> parse_scale(const std::string& word);

[[nodiscard]] Request scale_request(const ScaleWord& word);
[[nodiscard]] Request removal_request(const std::string& name);

// The response to any write of one job. Only a submission has all of its fields.
using JobWrite = Received<api::JobWrite>;

Outcome<JobWrite> send_job_write(Context& context, Request request);

// Submits a job unless its name is taken, and warns of nodes that do not have it yet.
Outcome<JobWrite> create_job(Context& context, const std::string& wanted, Json job,
                             const std::string& submission);

}  // namespace shoal::cli
