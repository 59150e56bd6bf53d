#include "node/host/features/jobs/meant_job.h"

#include "node/api/nearest.h"
#include "node/base/ascii.h"
#include "node/base/cause.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <vector>

namespace shoal::host {
namespace {

// The name of a service as its job has it.
std::string without_capitals(std::string name) {
    std::replace(name.begin(), name.end(), '.', '-');
    return lower(name);
}

std::optional<std::string> meant_job(const ClusterView& cluster, const std::string& name,
                                     Guess guess) {
    const auto plain = without_capitals(name);
    std::vector<std::string_view> all;
    std::vector<std::string_view> of_projects;
    for (const auto& [job, known] : cluster.view().jobs) {
        if (!known.spec) continue;
        if (job == plain) return job;
        all.push_back(job);
        if (job.ends_with("/" + plain)) of_projects.push_back(job);
    }
    if (of_projects.size() == 1) return std::string{of_projects.front()};
    const auto near = guess == Guess::Near ? api::nearest(plain, all) : std::nullopt;
    return near ? std::optional{std::string{*near}} : std::nullopt;
}

bool is_project(const ClusterView& cluster, const std::string& name) {
    const auto prefix = name + "/";
    const auto& jobs = cluster.view().jobs;
    return std::any_of(jobs.begin(), jobs.end(), [&](const auto& job) {
        return job.second.spec && job.first.starts_with(prefix);
    });
}

}  // namespace

OperationError no_such_job(const ClusterView& cluster, const std::string& name, Guess guess) {
    if (is_project(cluster, name)) {
        return {Errc::NotFound, "there is no job '" + name + "'; it is the name of a project",
                guess == Guess::Sure  // the guess of a removal
                    ? "shoal ls lists its jobs; to remove all of them: shoal down -p " + name
                    : "shoal ls lists its jobs; name one of them, as in " + name + "/SERVICE",
                Cause::NoSuchJob};
    }
    const auto meant = meant_job(cluster, name, guess);
    return {Errc::NotFound,
            "there is no job '" + name + "'" + (meant ? "; did you mean '" + *meant + "'?" : ""),
            "shoal ls", Cause::NoSuchJob};
}

}  // namespace shoal::host
