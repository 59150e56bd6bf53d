#include "cli/deploy/project_release.h"

#include "cli/deploy/history.h"
#include "cli/frame/write.h"
#include "cli/text/text.h"
#include "node/api/content.h"
#include "node/api/limits.h"
#include "node/base/level.h"

#include <algorithm>

namespace shoal::cli {
namespace {

constexpr const char* kOversizedRelease = "oversized-release";

Json release_body(const WholeRelease& release) {
    Json out{{"rollback", release.rollback}, {"deadline_ms", release.deadline_ms}};
    if (release.starts_here) out["start_here"] = true;
    std::uint64_t newest = 0;
    for (const Step& step : release.steps) {
        newest = std::max(newest, or_empty(step.there.release).number);
        if (step.kind == Step::Kind::Create || step.kind == Step::Kind::Change) {
            out["jobs"].push_back(submitted_job(step));
        } else {
            out[std::string{step.kind == Step::Kind::Start ? "restart" : to_string(step.kind)}]
                .push_back(step.name);
        }
    }
    out["based_on"] = newest;
    std::set<std::string> named;
    for (const auto& service : release.project.services) {
        for (const auto& [name, content] : service.route_secrets) {
            if (!named.insert(name).second) continue;
            out["secrets"].push_back({{"name", name},
                                      {"project", release.project.name},
                                      {"value_base64", api::to_base64(content)}});
        }
    }
    return out;
}

Outcome<Json> post_whole_release(Context& context, const WholeRelease& release, bool dry_run) {
    Request request{.wanted = "bring up project '" + release.project.name + "'",
                    .method = "POST",
                    .path = "/v1/releases/" + url_escaped(release.project.name + "/")};
    Json& body = request.body.emplace(release_body(release));
    body["dry_run"] = dry_run;
    if (release.steps.size() > job::kReleaseMembersMax || dump(body).size() > api::kJobBodyMax) {
        return failed({.exit = Exit::Conflict,
                       .wanted = request.wanted,
                       .happened = "the project has more than 500 jobs or 12 MiB",
                       .code = kOversizedRelease});
    }
    if (!dry_run) request.query.emplace_back("submission", release.options.id);
    describe_release(context, release.options.message, request);
    const Failure older{Exit::Conflict, request.wanted, "the agent runs an older shoal",
                        "upgrade it", Cause::OlderNode};
    // An older agent would refuse a large body, or deny the unknown route to an access token.
    const auto nodes = fetch_nodes(context.client, request.wanted);
    if (!nodes) return failed(nodes.error().code == "not-found" ? older : nodes.error());
    const auto is_new = [](const auto& node) {
        return node.self && node.level >= kProjectReleaseLevel;
    };
    if (std::ranges::none_of(*nodes, is_new)) return failed(older);
    return send(context, std::move(request));
}

}  // namespace

Outcome<void> check_release(Context& context, const WholeRelease& release) {
    const auto answer = post_whole_release(context, release, true);
    if (!answer && !needs_single_writes(answer.error())) return failed(answer.error());
    return {};
}

Outcome<Done> send_release(Context& context, const WholeRelease& release) {
    const auto answer = post_whole_release(context, release, false);
    if (!answer) return failed(answer.error());
    for (const auto& name : texts_at(*answer, "secrets")) {
        if (context.talkative()) context.world.err << "secret '" << printable(name) << "' saved\n";
    }
    std::map<std::string, Json> written;
    for (const Json& one : items_at(*answer, "jobs")) {
        written[text_at(one, "name")] = one;
    }
    auto done = collect_answers(context, release.steps, [&](const Step& step) {
        return Outcome<Json>{written[step.name]};
    });
    if (done && changes_anything(release.steps))
        done->rollout = {release.project.name, release.options.id};
    return done;
}

bool needs_single_writes(const Failure& failure) {
    return failure.cause == Cause::OlderNode || failure.code == kOversizedRelease;
}

}  // namespace shoal::cli
