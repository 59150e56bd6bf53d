#include "node/host/features/isolation/feature.h"

#include "node/host/core/node_names.h"
#include "node/host/features/isolation/legacy_keeper.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "placement/model/level.h"

#include <fmt/format.h>

#include <array>
#include <map>
#include <optional>
#include <utility>

namespace shoal::host {
namespace isolation {
namespace {

using nlohmann::json;

// Returns the jobs that have only legacy access, each with what it has reached, if anything.
std::map<std::string, std::string> legacy_jobs(const Policy& policy) {
    std::map<std::string, std::string> out;
    const std::string prefix{policy.is_upgrading() ? agent::kJobPrefix : kLegacyPrefix};
    for (const auto& job : policy.names_below(prefix)) {
        if (policy.subject_of(job) != job || policy.exemption_of(job) != Exemption::Legacy)
            continue;
        out[job] = policy.record_of(job).value_or(LegacyRecord{}).reached;
    }
    return out;
}

void list_exemptions(const Call& call) {
    const Policy policy{call.member().cluster()};
    auto legacy = json::array();
    for (const auto& [job, reached] : legacy_jobs(policy)) {
        legacy.push_back({{"job", job}});
        if (!reached.empty()) legacy.back()["reached"] = reached;
    }
    call.respond(answer({{"enforced", policy.has(kEnforcedKey)},
                         {"projects", policy.names_below(kAllowedProjectPrefix)},
                         {"jobs", policy.names_below(kAllowedJobPrefix)},
                         {"legacy", legacy}}));
}

// Sets the key, or deletes it for the method DELETE.
void write_setting(const Call& call, const std::string& key, const std::string& subject,
                   WriteCallback done) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    const auto& cluster = call.member().cluster();
    agent::ClientWrite write{.key = key,
                             .submission = options->submission,
                             .wall = call.clock().wall(),
                             .acks = options->acks};
    if (call.request.method != "DELETE") {
        write.body = to_blob("1");
    } else if (!Policy{cluster}.has(key) && !was_written(cluster, key, options->submission)) {
        return call.respond(not_found("there is no setting for " + subject, "shoal isolation ls"));
    }
    call.member().write(std::move(write),
                        completing(cluster, options->submission, subject, std::move(done)));
}

void change_project(const Call& call) {
    if (!job::is_name(call.name) || call.name.find('/') != std::string::npos) {
        return call.respond(error(Errc::Malformed,
                                  "name: expected the name of a project, such as monitoring",
                                  "for a single job, add --job"));
    }
    write_setting(call, kAllowedProjectPrefix + call.name, "project '" + call.name + "'",
                  answering(call, "name", call.name));
}

void change_job(const Call& call) {
    if (!job::is_name(call.name)) {
        return call.respond(error(
            Errc::Malformed, "name: expected the name of a job, such as monitoring/prometheus"));
    }
    write_setting(call, kAllowedJobPrefix + call.name, "job '" + call.name + "'",
                  answering(call, "name", call.name));
}

void enforce(const Call& call) {
    const auto& cluster = call.member().cluster();
    const Policy policy{cluster};
    for (const NodeId& node : policy.older_nodes()) {
        if (!placement::is_counted_on(cluster.view(), node, call.clock().now())) continue;
        const auto name = display_name(cluster, node);
        return call.respond(error(
            Errc::Conflict,
            fmt::format("node {} runs an older shoal, whose containers reach other projects", name),
            fmt::format("upgrade {} first", name)));
    }
    json details{{"cut_off", json::array()}};
    for (const auto& [job, reached] : legacy_jobs(policy)) {
        if (!reached.empty()) details["cut_off"].push_back(job);
    }
    write_setting(call, kEnforcedKey, "the isolation",
                  [respond = call.respond, details](const OperationResult<WriteReceipt>& written) {
                      respond(answer_write(written, "name", "enforced", details));
                  });
}

// clang-format off

constexpr auto kIsolationShapes = std::to_array<Shape>({
    {"LegacyAccess", "job:text reached?:text"},
    {"Isolation", "enforced:flag projects:[text] jobs:[text] legacy:[LegacyAccess]"},
});

constexpr auto kIsolationRoutes = std::to_array<Route>({
    {"GET", "/v1/isolation", Who::Member, "", "", "Isolation", "lists the projects and jobs that may reach other projects", list_exemptions},
    {"POST", "/v1/isolation/enforce", Who::Member, kOfWrite, "{}", "Written name:text cut_off:[text]", "permanently ends the legacy access of jobs to other projects", enforce},
    {"PUT", "/v1/isolation/projects/{name}", Who::Member, kOfWrite, "{}", "Written name:text", "lets a project reach all replicas", change_project},
    {"DELETE", "/v1/isolation/projects/{name}", Who::Member, kOfWrite, "", "Written name:text", "removes that setting of a project", change_project},
    {"PUT", "/v1/isolation/jobs/{name}", Who::Member, kOfWrite, "{}", "Written name:text", "lets a job reach all replicas", change_job},
    {"DELETE", "/v1/isolation/jobs/{name}", Who::Member, kOfWrite, "", "Written name:text", "removes that setting of a job", change_job},
});

// clang-format on

}  // namespace
}  // namespace isolation

IsolationFeature::IsolationFeature(asio::io_context& loop, Node& node)
    : Feature(isolation::kIsolationRoutes, isolation::kIsolationShapes), loop_(loop), node_(node) {}

void IsolationFeature::begin(Member& member) {
    keeper_ = std::make_shared<isolation::LegacyKeeper>(loop_, member, node_.changes());
    keeper_->update();
}

// The job's own team sees the warning too, so it does not name the job that was reached.
api::Warnings IsolationFeature::warnings(const Member& member) const {
    api::Warnings out;
    for (const auto& [job, reached] : isolation::legacy_jobs(isolation::Policy{member.cluster()})) {
        if (reached.empty()) continue;
        out.push_back(
            {.kind = "legacy-access",
             .text = fmt::format(
                 "job {0} has used its legacy access to another project's unpublished port; to "
                 "keep "
                 "that: shoal isolation allow --job {0}; to end all legacy access: shoal isolation "
                 "enforce",
                 job),
             .job = job});
    }
    return out;
}

}  // namespace shoal::host
