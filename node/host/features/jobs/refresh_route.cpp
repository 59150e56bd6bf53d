// Submits a stored job again without the digests of its tags. This has its own path, because a
// released agent would ignore a parameter of /restart.
#include "node/api/image_name.h"
#include "node/host/features/jobs/history_routes.h"
#include "node/host/features/jobs/job_routes.h"
#include "node/host/features/jobs/meant_job.h"
#include "node/host/features/jobs/operations.h"
#include "node/host/features/jobs/rollback.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"

namespace shoal::host {
namespace {

OperationResult<job::Spec> unpinned_job(const Member& member, const std::string& name) {
    const job::Spec* current = member.cluster().view().spec(name);
    if (current == nullptr) return reject(no_such_job(member.cluster(), name, Guess::Near));
    if (current->hooks.revision != 0) {
        return reject(Errc::Conflict,
                      "a new image of job '" + name + "' would bypass the hooks of its release",
                      "shoal up --pull");
    }
    job::Spec spec = *current;
    spec.container.image = api::unpinned(spec.container.image);
    for (auto& container : spec.container.containers) {
        container.image = api::unpinned(container.image);
    }
    job::request_restart(spec, *current);
    return jobs::inline_stored_files(member.sight(), spec).transform([&] { return spec; });
}

}  // namespace

void refresh_job(const CallOf<api::kRefreshJob>& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    const auto release = requested_release(call, *options);
    if (!release) return call.respond(error(release.error()));
    auto spec = unpinned_job(call.member(), call.name);
    if (!spec) return call.respond(error(spec.error()));
    const auto done = [answer = call.reply.after_write({.name = call.name})](
                          const OperationResult<WriteReceipt>& written,
                          const std::vector<std::string>& /*unkept*/) { answer(written); };
    jobs::submit(call.member(), call.caller, std::move(*spec), *options, done, *release);
}

}  // namespace shoal::host
