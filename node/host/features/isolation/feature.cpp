#include "node/host/features/isolation/feature.h"

#include "node/api/endpoints/isolation.h"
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

void list_exemptions(const CallOf<api::kListExemptions>& call) {
    const Policy policy{call.member().cluster()};
    api::Isolation out{.enforced = policy.has(kEnforcedKey),
                       .projects = policy.names_below(kAllowedProjectPrefix),
                       .jobs = policy.names_below(kAllowedJobPrefix)};
    for (const auto& [job, reached] : legacy_jobs(policy)) {
        out.legacy.push_back({job, reached});
    }
    call.reply(std::move(out));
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

template <const auto& kEndpoint>
void change_project(const CallOf<kEndpoint>& call) {
    if (!job::is_name(call.name) || call.name.find('/') != std::string::npos) {
        return call.respond(error(Errc::Malformed,
                                  "name: expected the name of a project, such as monitoring",
                                  "for a single job, add --job"));
    }
    write_setting(call, kAllowedProjectPrefix + call.name, "project '" + call.name + "'",
                  call.reply.after_write({.name = call.name}));
}

template <const auto& kEndpoint>
void change_job(const CallOf<kEndpoint>& call) {
    if (!job::is_name(call.name)) {
        return call.respond(error(
            Errc::Malformed, "name: expected the name of a job, such as monitoring/prometheus"));
    }
    write_setting(call, kAllowedJobPrefix + call.name, "job '" + call.name + "'",
                  call.reply.after_write({.name = call.name}));
}

void enforce(const CallOf<api::kEnforceIsolation>& call) {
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
    api::EnforcedIsolation out{.name = "enforced"};
    for (const auto& [job, reached] : legacy_jobs(policy)) {
        if (!reached.empty()) out.cut_off.push_back(job);
    }
    write_setting(call, kEnforcedKey, "the isolation", call.reply.after_write(std::move(out)));
}

constexpr std::array kIsolationRoutes{
    route<api::kListExemptions, list_exemptions>(),
    route<api::kEnforceIsolation, enforce>(),
    route<api::kExemptProject, change_project<api::kExemptProject>>(),
    route<api::kIsolateProject, change_project<api::kIsolateProject>>(),
    route<api::kExemptJob, change_job<api::kExemptJob>>(),
    route<api::kIsolateJob, change_job<api::kIsolateJob>>(),
};

}  // namespace
}  // namespace isolation

IsolationFeature::IsolationFeature(asio::io_context& loop, Node& node)
    : Feature(isolation::kIsolationRoutes), loop_(loop), node_(node) {}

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
