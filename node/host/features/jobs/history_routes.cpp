#include "node/host/features/jobs/history_routes.h"

#include "node/host/core/member.h"
#include "node/host/features/jobs/history_views.h"
#include "node/host/features/jobs/rollback.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <variant>

namespace shoal::host {
namespace {

using nlohmann::json;

std::string name_of_caller(const Call& call) {
    if (!call.caller.grant.name.empty()) return "token " + call.caller.grant.name;
    const http::Peer& peer = call.caller.peer;
    if (const auto* user = std::get_if<http::UnixPeer>(&peer)) {
        return user->uid == 0 ? "root" : "uid " + std::to_string(user->uid);
    }
    if (const auto* relay = std::get_if<http::RelayPeer>(&peer)) {
        return "node " + to_short(relay->node);
    }
    return http::to_string(peer);
}

// Nothing if the query lacks the parameter.
Result<std::optional<job::ReleaseInfo>> release_parameter(const Call& call, const char* name,
                                                          const ReleaseHistory& history) {
    const auto given = call.request.query.find(name);
    if (given == call.request.query.end()) return std::optional<job::ReleaseInfo>{};
    auto release = placement::find_release(history.releases, given->second);
    if (!release) return fail(release.error());
    return std::optional<job::ReleaseInfo>{std::move(*release)};
}

}  // namespace

Result<job::ReleaseInfo> requested_release(const Call& call, const WriteOptions& options) {
    const auto& query = call.request.query;
    job::ReleaseInfo out{.id = options.submission, .user = name_of_caller(call)};
    if (const auto given = query.find("user"); given != query.end()) out.user = given->second;
    if (const auto given = query.find("release"); given != query.end()) {
        const auto id = parse_id<SubmissionTag>(given->second);
        if (!id) return fail(Errc::Malformed, "release: expected 32 hex digits");
        out.id = *id;
    }
    if (const auto given = query.find("message"); given != query.end()) out.message = given->second;
    if (const auto good = job::validate(out); !good) return fail(good.error());
    return out;
}

void list_releases(const Call& call) {
    const auto& cluster = call.member().cluster();
    const auto history = history_of(cluster, call.name);
    call.respond(history ? typed_answer(view_history(cluster, *history)) : error(history.error()));
}

void diff_releases(const Call& call) {
    const auto history = history_of(call.member().cluster(), call.name);
    if (!history) return call.respond(error(history.error()));
    const auto show_values = flag_of(call.request, "show_values");
    if (!show_values) return call.respond(error(show_values.error()));
    const auto from = release_parameter(call, "from", *history);
    if (!from) return call.respond(error(from.error()));
    const auto to = release_parameter(call, "to", *history);
    if (!to) return call.respond(error(to.error()));
    const auto& all = history->releases;
    const auto later = *to ? std::find(all.begin(), all.end(), **to) : all.begin();
    // A release with the same number is a concurrent one, not the previous one.
    const auto previous = std::find_if(later, all.end(), [&](const job::ReleaseInfo& release) {
        return release.number < later->number;
    });
    if (!*from && previous == all.end()) {
        return call.respond(error(Errc::Conflict, "the history has no release before release " +
                                                      placement::release_label(*later, all)));
    }
    const auto diff = view_release_diff(*history, *from ? **from : *previous, *later, *show_values);
    call.respond(diff ? typed_answer(*diff) : error(diff.error()));
}

void show_rollback(const Call& call) {
    const auto& cluster = call.member().cluster();
    const auto history = history_of(cluster, call.name);
    if (!history) return call.respond(error(history.error()));
    const auto show_values = flag_of(call.request, "show_values");
    if (!show_values) return call.respond(error(show_values.error()));
    const auto to = release_parameter(call, "to", *history);
    if (!to) return call.respond(error(to.error()));
    const auto secrets = flag_of(call.request, "secrets");
    if (!secrets) return call.respond(error(secrets.error()));
    const auto prepared = jobs::prepare_rollback(call.member(), *history, *to, *secrets);
    if (!prepared) return call.respond(error(prepared.error()));
    auto out = view_rollback(cluster, *history, prepared->plan, *show_values);
    for (const auto& [name, record] : prepared->secrets) {
        out.secrets.push_back(name);
    }
    call.respond(typed_answer(out));
}

void roll_back(const Call& call) {
    const auto history = history_of(call.member().cluster(), call.name);
    if (!history) return call.respond(error(history.error()));
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    if (options->if_absent) {
        return call.respond(error(Errc::Malformed, "if_absent: a rollback changes existing jobs"));
    }
    auto release = requested_release(call, *options);
    if (!release) return call.respond(error(release.error()));
    // The target is required, so that a repeated request does not go further back.
    const auto label = call.body.find("to");
    const json secrets = call.body.value("secrets", json(false));
    if (call.body.size() != 1 + call.body.count("secrets") || !secrets.is_boolean() ||
        label == call.body.end() || !label->is_string()) {
        return call.respond(error(Errc::Malformed, R"(expected a release, as in {"to": "7"})"));
    }
    const auto target = label->get<std::string>();
    const auto to = placement::find_release(history->releases, target);
    if (!to) return call.respond(error(to.error()));
    auto plan = jobs::prepare_rollback(call.member(), *history, *to, secrets.get<bool>());
    if (!plan) return call.respond(error(plan.error()));
    if (release->message.empty()) release->message = "rollback to release " + target;
    const auto done = [respond = call.respond](const OperationResult<jobs::RolledBackJobs>& all) {
        if (!all) return respond(error(all.error()));
        auto out = json::array();
        for (const jobs::RolledBackJob& one : *all) {
            out.push_back(receipt_json(one.receipt, "name", one.name));
            out.back()["action"] = std::string{to_string(one.action)};
        }
        respond(answer(out));
    };
    jobs::carry_out_rollback(call.member(), {call.caller, *options, *release}, std::move(*plan),
                             done);
}

}  // namespace shoal::host
