#include "cli/deploy/project_release.h"

#include "cli/deploy/history.h"
#include "cli/frame/write.h"
#include "cli/text/text.h"
#include "node/api/content.h"
#include "node/api/limits.h"

#include <algorithm>

namespace shoal::cli {
namespace {

constexpr const char* kOversizedRelease = "oversized-release";

api::NewRelease release_body(const WholeRelease& release, bool dry_run) {
    api::NewRelease out{.start_here = release.starts_here,
                        .rollback = release.rollback,
                        .deadline_ms = release.deadline_ms,
                        .dry_run = dry_run};
    std::uint64_t newest = 0;
    for (const Step& step : release.steps) {
        newest = std::max(newest, or_empty(step.there.release).number);
        if (step.kind == Step::Kind::Start) {
            out.restart.push_back(step.name);
        } else if (step.kind == Step::Kind::Remove) {
            out.remove.push_back(step.name);
        } else if (step.kind == Step::Kind::Keep) {
            out.keep.push_back(step.name);
        } else {
            out.jobs.push_back(submitted_job(step));
        }
    }
    out.based_on = static_cast<std::uint32_t>(newest);
    std::set<std::string> named;
    for (const auto& service : release.project.services) {
        for (const auto& [name, content] : service.route_secrets) {
            if (!named.insert(name).second) continue;
            out.secrets.push_back({.name = name,
                                   .value_base64 = api::to_base64(content),
                                   .project = release.project.name});
        }
    }
    return out;
}

Outcome<Received<api::WrittenRelease>> post_whole_release(Context& context,
                                                          const WholeRelease& release,
                                                          bool dry_run) {
    api::NewReleaseQuery query{.user = releasing_user(context), .message = release.options.message};
    if (!dry_run) query.write.submission = release.options.id;
    auto request = request_for(api::kReleaseProject,
                               {.wanted = "bring up project '" + release.project.name + "'",
                                .name = release.project.name + "/",
                                .query = query,
                                .body = release_body(release, dry_run)});
    if (release.steps.size() > job::kReleaseMembersMax ||
        dump(or_empty(request.body)).size() > api::kJobBodyMax) {
        return failed({.exit = Exit::Conflict,
                       .wanted = request.wanted,
                       .happened = "the project has more than 500 jobs or 12 MiB",
                       .code = kOversizedRelease});
    }
    return response_of(api::kReleaseProject,
                       context.client.call(write_request(context, std::move(request))));
}

void warn_of_room(Context& context, const std::vector<api::RoomRemark>& remarks) {
    for (const auto& remark : remarks) {
        warn(context, remark.job + ": " + remark.detail);
    }
}

Outcome<std::vector<api::RoomRemark>> try_release(Context& context, const WholeRelease& release) {
    const auto answer = post_whole_release(context, release, true);
    if (!answer && !needs_single_writes(answer.error())) return failed(answer.error());
    return answer ? answer->room : std::vector<api::RoomRemark>{};
}

}  // namespace

Outcome<void> check_release(Context& context, const WholeRelease& release) {
    if (const auto tried = try_release(context, release); !tried) return failed(tried.error());
    return {};
}

Outcome<std::vector<api::RoomRemark>> preview_release(Context& context,
                                                      const WholeRelease& release) {
    auto room = try_release(context, release);
    if (room) warn_of_room(context, *room);
    return room;
}

Outcome<Done> send_release(Context& context, const WholeRelease& release) {
    const auto answer = post_whole_release(context, release, false);
    if (!answer) return failed(answer.error());
    warn_of_room(context, answer->room);
    for (const auto& name : answer->secrets) {
        if (context.talkative()) context.world.err << "secret '" << printable(name) << "' saved\n";
    }
    std::map<std::string, JobWrite> written;
    for (const auto& one : read_list<JobWrite>(items_at(answer->json, "jobs"))) {
        written[one.name] = one;
    }
    auto done = collect_answers(context, release.steps, [&](const Step& step) {
        return Outcome<JobWrite>{written[step.name]};
    });
    if (done && changes_anything(release.steps))
        done->rollout = {release.project.name, release.options.id};
    return done;
}

bool needs_single_writes(const Failure& failure) {
    return failure.code == kOversizedRelease;
}

}  // namespace shoal::cli
