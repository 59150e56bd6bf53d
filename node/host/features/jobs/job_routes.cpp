#include "node/host/features/jobs/job_routes.h"

#include "node/api/job_json.h"
#include "node/base/cause.h"
#include "node/host/features/jobs/batch_views.h"
#include "node/host/features/jobs/ending_view.h"
#include "node/host/features/jobs/history_routes.h"
#include "node/host/features/jobs/meant_job.h"
#include "node/host/features/jobs/operations.h"
#include "node/host/features/jobs/room_advice.h"
#include "node/host/features/jobs/run_routes.h"
#include "node/host/features/jobs/time_zones.h"
#include "node/host/features/jobs/views.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/route_rules.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

static_assert(api::kJobWeightMax == job::kRouteWeightMax);

constexpr std::chrono::milliseconds kPortReleasePoll{20};
constexpr int kPortReleasePollsMax = 200;

// After `down`, another program may bind the ports at once, but the network releases them on a
// thread of its own.
void answer_once_ports_are_free(Node& node, const Respond& respond, int polls_left) {
    const Member* member = node.member();
    if (member == nullptr)
        return respond(error(Error{Errc::Unavailable, "this node has left its cluster"}));
    if (polls_left == 0 || !is_releasing_ports(member->sight()))
        return respond(answer(api::write_json(view_ending(member->cluster()))));
    node.changes().await({}, node.changes().now(), kPortReleasePoll, [&node, respond, polls_left] {
        answer_once_ports_are_free(node, respond, polls_left - 1);
    });
}

const job::Spec* known_job(const Call& call) {
    return call.member().cluster().view().spec(call.name);
}

std::vector<std::string> mounted_volume_names(const job::Spec& spec) {
    std::vector<std::string> out;
    for (const auto& id : job::volumes_of(spec.container.mounts, 0)) {
        out.push_back(id.name);
    }
    return out;
}

}  // namespace

http::Response no_job(const Call& call) {
    const auto& grant = call.caller.grant;
    if (!grant.covers_job(call.name) && !grant.covers_project(call.name)) {
        return not_found("there is no job '" + call.name + "' in the projects of this access token",
                         "shoal ls", Cause::NoSuchJob);
    }
    return error(no_such_job(call.member().cluster(), call.name, Guess::Near));
}

void list_jobs(const CallOf<api::kListJobs>& call) {
    call.reply(view_jobs(call.member().cluster(), call.clock().now(), call.clock().wall()));
}

void show_time_zone(const CallOf<api::kShowTimeZone>& call) {
    const WallTime now = call.clock().wall();
    const auto table = read_time_zone(call.name, now);
    if (!table) return call.respond(error(table.error()));
    call.reply({.name = call.name, .now = job::format_time(now.ms / 1000, *table)});
}

void list_slots(const CallOf<api::kListSlots>& call) {
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    if (query->ending)
        return answer_once_ports_are_free(call.node, call.respond, kPortReleasePollsMax);
    call.respond(answer(api::write_json(view_slots(call.member().cluster(), call.clock().now()))));
}

void explain_job(const CallOf<api::kExplainJob>& call) {
    const auto& cluster = call.member().cluster();
    // A service of a Compose file may be called "explain", too.
    auto whole = call;
    whole.name += "/explain";
    if (known_job(whole) != nullptr) return show_job(whole);
    auto found = view_explain(cluster, call.clock().now(), call.clock().wall(), call.name);
    if (!found) return call.respond(no_job(call));
    add_room_advice(cluster, call.caller.grant, *found);
    call.reply(*found);
}

void show_job(const Call& call) {
    const auto found =
        view_job(call.member().cluster(), call.name, call.clock().now(), call.clock().wall());
    call.respond(found ? answer(*found) : no_job(call));
}

api::JobWrite describe_submission(const ClusterView& cluster, const std::string& name,
                                  const WriteReceipt& receipt, const SubmissionId& release,
                                  const std::vector<std::string>& unkept) {
    api::JobWrite out{.written = written_of(receipt), .name = name, .unkept = unkept};
    const job::Spec* stored = cluster.view().stored(name);
    if (stored != nullptr && stored->release.id == release) out.release = stored->release.number;
    if (stored != nullptr) out.volumes = mounted_volume_names(*stored);
    return out;
}

void put_job(const CallOf<api::kPutJob>& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    auto spec = api::parse_job(call.body);
    if (!spec) return call.respond(error(spec.error()));
    if (spec->name != call.name) {
        return call.respond(error(Errc::Malformed, "name: the body names '" + spec->name +
                                                       "', the path '" + call.name + "'"));
    }
    const auto release = requested_release(call, *options);
    if (!release) return call.respond(error(release.error()));
    const auto done =
        [name = call.name, reply = call.reply, id = release->id, cluster = call.member().cluster()](
            const OperationResult<WriteReceipt>& written, const std::vector<std::string>& unkept) {
            if (!written) return reply.respond(error(written.error()));
            reply({describe_submission(cluster, name, *written, id, unkept)});
        };
    jobs::submit(call.member(), call.caller, std::move(*spec), *options, done, *release);
}

void scale_job(const CallOf<api::kScaleJob>& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    // The operation refuses a missing number after it has found the job.
    const auto body = call.read_body({.is_exact = true});
    const jobs::ChangeRequest request{.name = call.name,
                                      .action = jobs::Action::Scale,
                                      .replicas = body ? body->replicas : std::nullopt,
                                      .separate_volumes = body && body->separate_volumes};
    jobs::change(call.member(), call.caller, request, *options,
                 call.reply.after_write({.name = call.name}));
}

void weigh_job(const CallOf<api::kWeighJob>& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    const auto body = call.read_body({.is_exact = true});
    if (!body && field_and_problem(body.error()).first == "move_sticky") {
        return call.respond(error(body.error()));
    }
    if (!body || !body->weights) {
        return call.respond(error(
            Errc::Malformed,
            R"(expected {"weights": {"job": N, "SLOT": N}}, with N from 0 to 10000, or null)"));
    }
    jobs::ChangeRequest request{
        .name = call.name, .action = jobs::Action::Weigh, .moves_sticky = body->move_sticky};
    for (const auto& [slot, weight] : *body->weights) {
        auto& wanted = request.weights[slot == "job" ? "" : slot];
        if (weight) wanted = weight;
    }
    jobs::change(call.member(), call.caller, request, *options,
                 call.reply.after_write({.name = call.name}));
}

void act_on_job(const TypedCall<api::JobAction>& call, jobs::Action action) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    jobs::change(call.member(), call.caller, {call.name, action}, *options,
                 call.reply.after_write({.name = call.name}));
}

void renew_job(const CallOf<api::kRenewJob>& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    const auto body = call.read_body({.is_exact = true});
    if (!body || body->ttl_ms == 0U) {
        return call.respond(
            error(Errc::Malformed, R"(expected {} or {"ttl_ms": N} with N from 1 to 4294967295)"));
    }
    const jobs::ChangeRequest request{
        .name = call.name, .action = jobs::Action::Renew, .ttl_ms = body->ttl_ms};
    jobs::change(call.member(), call.caller, request, *options,
                 call.reply.after_write({.name = call.name}));
}

void delete_job(const CallOf<api::kRemoveJob>& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    jobs::remove(call.member(), call.caller, call.name, *options,
                 call.reply.after_write({.name = call.name}));
}

}  // namespace shoal::host
