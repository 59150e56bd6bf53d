#include "node/host/features/jobs/job_routes.h"

#include "node/api/job_json.h"
#include "node/host/features/jobs/batch_views.h"
#include "node/host/features/jobs/ending_view.h"
#include "node/host/features/jobs/history_routes.h"
#include "node/host/features/jobs/meant_job.h"
#include "node/host/features/jobs/operations.h"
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

using nlohmann::json;

constexpr std::chrono::milliseconds kPortReleasePoll{20};
constexpr int kPortReleasePollsMax = 200;

// After `down`, another program may bind the ports at once, but the network releases them on a
// thread of its own.
void answer_once_ports_are_free(Node& node, const Respond& respond, int polls_left) {
    const Member* member = node.member();
    if (member == nullptr)
        return respond(error(Error{Errc::Unavailable, "this node has left its cluster"}));
    if (polls_left == 0 || !is_releasing_ports(member->sight()))
        return respond(typed_answer(view_ending(member->cluster())));
    node.changes().await({}, node.changes().now(), kPortReleasePoll, [&node, respond, polls_left] {
        answer_once_ports_are_free(node, respond, polls_left - 1);
    });
}

const job::Spec* known_job(const Call& call) {
    return call.member().cluster().view().spec(call.name);
}

http::Response no_job(const Call& call) {
    const auto& grant = call.caller.grant;
    if (!grant.covers_job(call.name) && !grant.covers_project(call.name)) {
        return not_found("there is no job '" + call.name + "' in the projects of this access token",
                         "shoal ls", Cause::NoSuchJob);
    }
    return error(no_such_job(call.member().cluster(), call.name, Guess::Near));
}

// Nothing: the body does not say how many.
std::optional<std::uint32_t> replicas_in(const json& body) {
    const auto said = body.find("replicas");
    if (body.size() != 1 || said == body.end() || !said->is_number_unsigned()) return std::nullopt;
    if (said->get<std::uint64_t>() > job::kReplicasMax) return std::nullopt;
    return said->get<std::uint32_t>();
}

void change_job(const Call& call, jobs::Action action, std::optional<std::uint32_t> replicas = {}) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    jobs::change(call.member(), call.caller, {call.name, action, replicas}, *options,
                 answering(call, "name", call.name));
}

std::vector<std::string> mounted_volume_names(const job::Spec& spec) {
    std::vector<std::string> out;
    for (const auto& id : job::volumes_of(spec.container.mounts, 0)) {
        out.push_back(id.name);
    }
    return out;
}

}  // namespace

void list_jobs(const Call& call) {
    call.respond(typed_answer(view_jobs(call.member().cluster(), call.clock().wall())));
}

void show_time_zone(const Call& call) {
    const WallTime now = call.clock().wall();
    const auto table = read_time_zone(call.name, now);
    if (!table) return call.respond(error(table.error()));
    const json body{{"name", call.name}, {"now", job::format_time(now.ms / 1000, *table)}};
    call.respond(answer(body));
}

void list_slots(const Call& call) {
    const auto ending = flag_of(call.request, "ending");
    if (!ending) return call.respond(error(ending.error()));
    if (*ending) return answer_once_ports_are_free(call.node, call.respond, kPortReleasePollsMax);
    call.respond(typed_answer(view_slots(call.member().cluster())));
}

void explain_job(const Call& call) {
    const auto& cluster = call.member().cluster();
    // A service of a Compose file may be called "explain", too.
    Call whole = call;
    whole.name += "/explain";
    if (known_job(whole) != nullptr) return show_job(whole);
    const auto found = view_explain(cluster, call.clock().now(), call.name);
    call.respond(found ? typed_answer(*found) : no_job(call));
}

void show_job(const Call& call) {
    const auto found = view_job(call.member().cluster(), call.name, call.clock().wall());
    call.respond(found ? answer(*found) : no_job(call));
}

json submission_json(const ClusterView& cluster, const std::string& name,
                     const SubmissionId& release, const std::vector<std::string>& unkept) {
    json out{{"unkept", unkept}};
    const job::Spec* stored = cluster.view().stored(name);
    if (stored != nullptr && stored->release.id == release) out["release"] = stored->release.number;
    if (stored != nullptr) out["volumes"] = mounted_volume_names(*stored);
    return out;
}

void put_job(const Call& call) {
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
    const auto done = [name = call.name, respond = call.respond, id = release->id,
                       cluster = call.member().cluster()](
                          const OperationResult<WriteReceipt>& written,
                          const std::vector<std::string>& unkept) {
        respond(answer_write(written, "name", name, submission_json(cluster, name, id, unkept)));
    };
    jobs::submit(call.member(), call.caller, std::move(*spec), *options, done, *release);
}

void scale_job(const Call& call) {
    change_job(call, jobs::Action::Scale, replicas_in(call.body));
}

void weigh_job(const Call& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    jobs::ChangeRequest request{.name = call.name, .action = jobs::Action::Weigh};
    const auto weights = call.body.value("weights", json{});
    const auto moves_sticky = call.body.value("move_sticky", json(false));
    if (!moves_sticky.is_boolean()) {
        return call.respond(error(Errc::Malformed, "move_sticky: expected true or false"));
    }
    request.moves_sticky = moves_sticky.get<bool>();
    bool is_valid = call.body.size() == 1 + call.body.count("move_sticky") && weights.is_object();
    for (const auto& [slot, weight] : weights.items()) {
        const bool is_weight = weight.is_number_unsigned() && weight <= job::kRouteWeightMax;
        is_valid = is_valid && (is_weight || weight.is_null());
        auto& wanted = request.weights[slot == "job" ? "" : slot];
        if (is_weight) wanted = weight.get<std::uint32_t>();
    }
    if (!is_valid) {
        return call.respond(error(
            Errc::Malformed,
            R"(expected {"weights": {"job": N, "SLOT": N}}, with N from 0 to 10000, or null)"));
    }
    jobs::change(call.member(), call.caller, request, *options, answering(call, "name", call.name));
}

void stop_job(const Call& call) {
    change_job(call, jobs::Action::Stop);
}

void start_job(const Call& call) {
    change_job(call, jobs::Action::Start);
}

void restart_job(const Call& call) {
    change_job(call, jobs::Action::Restart);
}

void renew_job(const Call& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    jobs::ChangeRequest request{.name = call.name, .action = jobs::Action::Renew};
    if (!call.body.empty()) {
        const auto ttl = call.body.find("ttl_ms");
        const bool is_number = ttl != call.body.end() && ttl->is_number_unsigned();
        const std::uint64_t ms = is_number ? ttl->get<std::uint64_t>() : 0;
        if (call.body.size() != 1 || ms == 0 || !std::in_range<std::uint32_t>(ms)) {
            return call.respond(error(
                Errc::Malformed, R"(expected {} or {"ttl_ms": N} with N from 1 to 4294967295)"));
        }
        request.ttl_ms = static_cast<std::uint32_t>(ms);
    }
    jobs::change(call.member(), call.caller, request, *options, answering(call, "name", call.name));
}

void pause_job(const Call& call) {
    change_job(call, jobs::Action::Pause);
}

void resume_job(const Call& call) {
    change_job(call, jobs::Action::Resume);
}

void promote_job(const Call& call) {
    change_job(call, jobs::Action::Promote);
}

void delete_job(const Call& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    jobs::remove(call.member(), call.caller, call.name, *options,
                 answering(call, "name", call.name));
}

}  // namespace shoal::host
