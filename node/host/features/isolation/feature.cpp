#include "node/host/features/isolation/feature.h"

#include "node/agent/subnets.h"
#include "node/api/endpoints/isolation.h"
#include "node/host/core/isolation_policy.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"

#include <array>
#include <utility>

namespace shoal::host {
namespace isolation {
namespace {

void list_exemptions(const CallOf<api::kListExemptions>& call) {
    const auto& cluster = call.member().cluster();
    call.reply({.projects = names_below(cluster, kAllowedProjectPrefix),
                .jobs = names_below(cluster, kAllowedJobPrefix),
                .metadata = names_below(cluster, kMetadataJobPrefix)});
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
    } else if (!has_setting(cluster, key) && !was_written(cluster, key, options->submission)) {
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

template <const auto& kEndpoint, const auto& kKeyPrefix>
void change_job(const CallOf<kEndpoint>& call) {
    if (!job::is_name(call.name)) {
        return call.respond(error(
            Errc::Malformed, "name: expected the name of a job, such as monitoring/prometheus"));
    }
    write_setting(call, kKeyPrefix + call.name, "job '" + call.name + "'",
                  call.reply.after_write({.name = call.name}));
}

constexpr std::array kIsolationRoutes{
    route<api::kListExemptions, list_exemptions>(),
    route<api::kExemptProject, change_project<api::kExemptProject>>(),
    route<api::kIsolateProject, change_project<api::kIsolateProject>>(),
    route<api::kExemptJob, change_job<api::kExemptJob, kAllowedJobPrefix>>(),
    route<api::kIsolateJob, change_job<api::kIsolateJob, kAllowedJobPrefix>>(),
    route<api::kAllowMetadata, change_job<api::kAllowMetadata, kMetadataJobPrefix>>(),
    route<api::kBlockMetadata, change_job<api::kBlockMetadata, kMetadataJobPrefix>>(),
};

}  // namespace
}  // namespace isolation

IsolationFeature::IsolationFeature() : Feature(isolation::kIsolationRoutes) {}

void IsolationFeature::begin(Member& member) {
    if (member.cluster().store().own_log().records().contains(agent::kIsolatingFact)) return;
    member.publish({{{agent::kIsolatingFact, to_blob("1")}}});
}

}  // namespace shoal::host
