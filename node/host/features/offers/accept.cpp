// Accepting an offer: writes the job, waits for the node's claim, and removes the job without one.
#include "node/agent/facts.h"
#include "node/api/endpoints/jobs.h"
#include "node/api/job_json.h"
#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "node/host/features/jobs/job_ownership.h"
#include "node/host/features/jobs/operations.h"
#include "node/host/features/jobs/views.h"
#include "node/host/features/offers/offered_room.h"
#include "node/host/features/offers/offers.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/stored_files.h"

#include <chrono>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host::offers {
namespace {

constexpr std::chrono::seconds kClaimTimeout{5};
// By then the node has bid or declined, and there is time left to fetch its reasons.
constexpr std::chrono::seconds kExplainAfter{2};
// A claim of the job ends a wait at once. Claims of other jobs that fill the node do not.
constexpr std::chrono::milliseconds kRecheckInterval{200};

// An accept whose job is written.
struct PendingAccept {
    Node& node;
    Caller caller;
    Reply<api::AcceptedOffer> reply;
    Ask ask;
    http::Request credentials;
    std::string name;
    NodeId target;
    WriteReceipt receipt{};
    Instant written_at{};
    bool has_asked = false;
    std::string timeout_reason = "has not claimed the task within 5 seconds";
};

using Pending = std::shared_ptr<PendingAccept>;

Result<job::Spec> parse_task(nlohmann::json body) {
    if (!body.contains("restart")) body["restart"] = "never";
    auto spec = api::parse_job(body);
    if (!spec) return spec;
    if (spec->global) return fail(Errc::Malformed, "mode: a task cannot be global");
    if (spec->replicas != 1) return fail(Errc::Malformed, "replicas: a task has exactly one");
    if (job::has_trigger(*spec)) {
        return fail(Errc::Malformed, "a task starts at once, so it cannot be scheduled or manual");
    }
    return spec;
}

http::Response declined(const ClusterView& cluster, const NodeId& node, const std::string& why) {
    return http::json_error(409, "no-place", "node " + display_name(cluster, node) + " " + why,
                            "shoal offers");
}

// Only the coordinator of the job knows the bids.
void fetch_reasons(const ClusterView& cluster, const Pending& pending) {
    auto request = pending->credentials;
    request.path = api::kExplainJob.path_for(pending->name);
    if (!pending->caller.is_node()) {  // A relayed request is not relayed again.
        request.query["node"] = to_hex(coordinator_of(cluster.view(), pending->name));
    }
    const auto target = display_name(cluster, pending->target);
    pending->ask(request, [pending, target](const http::Response& response) {
        const auto body = nlohmann::ordered_json::parse(response.body, nullptr, false);
        for (const auto& bid : api::read_response<api::Explanation>(body).nodes) {
            if (bid.node != target || bid.bids) continue;
            pending->timeout_reason = "has declined the task: " + join(bid.reasons, "; ");
        }
    });
}

void withdraw(Member& member, const Pending& pending, const std::string& why) {
    const auto done = [pending, refusal = declined(member.cluster(), pending->target, why)](
                          const OperationResult<WriteReceipt>& removed) {
        if (removed) return pending->reply.respond(refusal);
        pending->reply.respond(error(
            removed.error().code,
            "the task was not claimed, and its job could not be removed: " + removed.error().detail,
            "shoal job rm " + pending->name));
    };
    jobs::remove(member, pending->caller, pending->name, {}, done);
}

void await_claim(const Pending& pending) {
    Member* member = pending->node.member();
    if (member == nullptr) {
        return pending->reply.respond(
            error(Errc::Unavailable, "this node is no longer in a cluster"));
    }
    const auto& cluster = member->cluster();
    const auto& name = pending->name;
    const auto* spec = cluster.view().spec(name);
    const auto* version = cluster.store().find(job::key_of(name));
    if (spec == nullptr || version == nullptr) {
        return pending->reply.respond(declined(
            cluster, pending->target, "does not run the task, whose job has been removed"));
    }
    if (version->submission != pending->receipt.submission) {
        return pending->reply.respond(
            error(Errc::Conflict, "job '" + name + "' has been changed meanwhile"));
    }
    for (const auto& [owner, claim] : cluster.view().claims_at({name, 0})) {
        if (!placement::is_of(claim, *spec)) continue;
        return pending->reply(
            {written_of(pending->receipt), name, display_name(cluster, owner.first)});
    }
    const auto now = member->clock().now();
    const auto waited = now - pending->written_at;
    auto why = obstacle(cluster, now, pending->target, placement::reserved(*spec));
    if (why.empty() && waited >= kClaimTimeout) why = pending->timeout_reason;
    if (!why.empty()) return withdraw(*member, pending, why);
    if (waited >= kExplainAfter && !std::exchange(pending->has_asked, true)) {
        fetch_reasons(cluster, pending);
    }
    auto& changes = pending->node.changes();
    changes.await({std::string{agent::kClaimPrefix} + name + "/"}, changes.now(), kRecheckInterval,
                  [pending] { await_claim(pending); });
}

void submit_task(const CallOf<api::kAcceptOffer>& call, job::Spec spec, const NodeId& target,
                 const SubmissionId& submission) {
    const http::Request credentials{.method = "GET",
                                    .peer = call.request.peer,
                                    .token = call.request.token,
                                    .has_api_token = call.request.has_api_token,
                                    .caller = call.request.caller};
    const auto pending = std::make_shared<PendingAccept>(PendingAccept{
        call.node, call.caller, call.reply, call.ask, credentials, spec.name, target});
    const auto done = [pending](const OperationResult<WriteReceipt>& written,
                                const std::vector<std::string>& /*unkept*/) {
        if (!written) return pending->reply.respond(error(written.error()));
        pending->receipt = *written;
        pending->written_at = pending->node.clock().now();
        await_claim(pending);
    };
    jobs::submit(call.member(), call.caller, std::move(spec),
                 {.submission = submission, .if_absent = true}, done);
}

}  // namespace

void accept(const CallOf<api::kAcceptOffer>& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    auto spec = parse_task(call.body);
    if (!spec) return call.respond(error(spec.error()));
    const auto& cluster = call.member().cluster();
    spec->from_offer = spec->restart == job::RestartPolicy::Never;
    jobs::adapt_to_token(cluster, call.caller, *spec);
    const auto allowed = jobs::allow_job(cluster, call.caller, *spec);
    if (!allowed) return call.respond(error(allowed.error()));
    const auto target = find_node(cluster, call.name);
    if (!target) return call.respond(error(target.error()));
    spec->constraints.push_back(
        {.attribute = "node.name", .value = cluster.view().name_of(*target)});
    const auto valid = job::validate_submitted(*spec);
    if (!valid) return call.respond(error(valid.error()));
    // A repeated request finds its own job, which may hold the last room of the node.
    if (!was_written(cluster, job::key_of(spec->name), options->submission)) {
        if (cluster.view().spec(spec->name) != nullptr) {
            return call.respond(error(Errc::Conflict, "job '" + spec->name + "' already exists",
                                      "give each task a name of its own"));
        }
        const auto why = obstacle(cluster, call.clock().now(), *target, placement::reserved(*spec));
        if (!why.empty()) return call.respond(declined(cluster, *target, why));
    }
    submit_task(call, std::move(*spec), *target, options->submission);
}

}  // namespace shoal::host::offers
