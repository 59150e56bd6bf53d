#include "cli/deploy/project_writes.h"

#include "cli/client/access_denial.h"
#include "cli/deploy/history.h"
#include "cli/frame/write.h"
#include "cli/jobs/job.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <cstddef>
#include <string_view>
#include <utility>

namespace shoal::cli {
namespace {

Request request_of_step(const Context& context, const Step& step, const ReleaseOptions& release) {
    if (step.kind == Step::Kind::Remove) return removal_request(step.name);
    const auto wanted = fmt::format("{} job '{}'", to_string(step.kind), step.name);
    if (step.kind == Step::Kind::Start) return request_for(api::kRestartJob, {wanted, step.name});
    const api::PutJobQuery query{
        .release = release.id, .user = releasing_user(context), .message = release.message};
    return request_for(api::kPutJob, {wanted, step.name, query, {.job = submitted_job(step)}});
}

std::string_view past_of(Step::Kind kind) {
    return kind == Step::Kind::Create   ? "created"
           : kind == Step::Kind::Change ? "changed"
           : kind == Step::Kind::Remove ? "removed"
           : kind == Step::Kind::Start  ? "started"
                                        : "unchanged";
}

bool is_listed(const Step& step, std::size_t kept) {
    return step.kind != Step::Kind::Keep || kept <= kKeptShownMax;
}

Failure with_retry_hint(Failure failure) {
    if (failure.hint.empty() && !is_access_denial(failure)) {
        failure.hint = "run the same command again to continue";
    }
    return failure;
}

}  // namespace

std::string consequence(const std::vector<Step>& steps) {
    std::vector<std::string> parts;
    for (const auto kind :
         {Step::Kind::Create, Step::Kind::Change, Step::Kind::Start, Step::Kind::Remove}) {
        std::vector<std::string> names;
        for (const auto& step : steps) {
            if (step.kind == kind) names.push_back(step.name);
        }
        if (!names.empty()) parts.push_back(std::string{to_string(kind)} + " " + join(names, ", "));
    }
    return join(parts, "; ");
}

Json submitted_job(const Step& step) {
    Json job = Json::object();
    for (const auto& member : step.job.json.items()) {
        if (member.value() != usual(member.key().c_str())) job[member.key()] = member.value();
    }
    return job;
}

Outcome<Done> carry_out(Context& context, const std::vector<Step>& steps,
                        const ReleaseOptions& release) {
    return collect_answers(context, steps, [&](const Step& step) {
        return send_job_write(context, request_of_step(context, step, release));
    });
}

Outcome<Done> collect_answers(Context& context, const std::vector<Step>& steps,
                              const std::function<Outcome<JobWrite>(const Step&)>& answer_of) {
    Done done;
    const auto kept = count_kept(steps);
    for (const auto& step : steps) {
        auto generation = step.generation;
        auto sentence = fmt::format("job '{}' {}", printable(step.name), past_of(step.kind));
        if (step.kind != Step::Kind::Keep) {
            auto answer = answer_of(step);
            if (!answer) {
                if (context.talkative()) context.world.err << done.text;
                warn_of(context, column(done.answers, &JobWrite::written));
                return failed(with_retry_hint(answer.error()));
            }
            warn_of_unkept(context, answer->name, or_empty(answer->unkept),
                           "add a volume under volumes:");
            generation = answer->written.generation;
            sentence += ": " + written(answer->written);
            done.answers.push_back(std::move(*answer));
        }
        if (is_listed(step, kept)) done.text += sentence + "\n";
        if (step.kind == Step::Kind::Remove) continue;
        done.names.push_back(step.name);
        done.awaited.push_back({step.name, generation});
    }
    if (kept > kKeptShownMax) done.text += fmt::format("{} others unchanged\n", kept);
    warn_of(context, column(done.answers, &JobWrite::written));
    return done;
}

}  // namespace shoal::cli
