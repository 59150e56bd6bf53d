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
Result<std::optional<job::ReleaseInfo>> release_parameter(const std::optional<std::string>& label,
                                                          const ReleaseHistory& history) {
    if (!label) return std::optional<job::ReleaseInfo>{};
    auto release = placement::find_release(history.releases, *label);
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

void list_releases(const CallOf<api::kListReleases>& call) {
    const auto& cluster = call.member().cluster();
    const auto history = history_of(cluster, call.name);
    if (!history) return call.respond(error(history.error()));
    call.reply(view_history(cluster, *history));
}

void diff_releases(const CallOf<api::kDiffReleases>& call) {
    const auto history = history_of(call.member().cluster(), call.name);
    if (!history) return call.respond(error(history.error()));
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    const auto from = release_parameter(query->from, *history);
    if (!from) return call.respond(error(from.error()));
    const auto to = release_parameter(query->to, *history);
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
    const auto diff =
        view_release_diff(*history, *from ? **from : *previous, *later, query->show_values);
    if (!diff) return call.respond(error(diff.error()));
    call.reply(*diff);
}

void show_rollback(const CallOf<api::kShowRollback>& call) {
    const auto& cluster = call.member().cluster();
    const auto history = history_of(cluster, call.name);
    if (!history) return call.respond(error(history.error()));
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    const auto to = release_parameter(query->to, *history);
    if (!to) return call.respond(error(to.error()));
    const auto prepared = jobs::prepare_rollback(call.member(), *history, *to, query->secrets);
    if (!prepared) return call.respond(error(prepared.error()));
    auto out = view_rollback(cluster, *history, prepared->plan, query->show_values);
    for (const auto& [name, record] : prepared->secrets) {
        out.secrets.push_back(name);
    }
    call.reply(std::move(out));
}

void roll_back(const CallOf<api::kRollBack>& call) {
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
    const auto body = call.read_body({.is_exact = true});
    if (!body || !body->to) {
        return call.respond(error(Errc::Malformed, R"(expected a release, as in {"to": "7"})"));
    }
    const auto to = placement::find_release(history->releases, *body->to);
    if (!to) return call.respond(error(to.error()));
    auto plan = jobs::prepare_rollback(call.member(), *history, *to, body->secrets);
    if (!plan) return call.respond(error(plan.error()));
    if (release->message.empty()) release->message = "rollback to release " + *body->to;
    const auto done = [reply = call.reply](const OperationResult<jobs::RolledBackJobs>& all) {
        if (!all) return reply.respond(error(all.error()));
        std::vector<api::RollbackWrite> out;
        for (const jobs::RolledBackJob& one : *all) {
            out.push_back({written_of(one.receipt), one.name, std::string{to_string(one.action)}});
        }
        reply(std::move(out));
    };
    jobs::carry_out_rollback(call.member(), {call.caller, *options, *release}, std::move(*plan),
                             done);
}

}  // namespace shoal::host
