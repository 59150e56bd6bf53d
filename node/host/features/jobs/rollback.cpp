#include "node/host/features/jobs/rollback.h"

#include "node/agent/file_content.h"
#include "node/api/image_name.h"
#include "node/host/features/images/pulls.h"
#include "node/host/features/jobs/newer_job.h"
#include "node/host/features/jobs/operations.h"
#include "node/host/features/jobs/time_zones.h"
#include "node/host/images/records.h"
#include "node/job/pod.h"
#include "placement/rules/waiting.h"

#include <cstddef>
#include <memory>
#include <utility>

namespace shoal::host::jobs {
namespace {

using placement::RollbackAction;

// An image that was built or loaded exists only on the nodes that hold it.
bool is_image_lost(const ClusterView& cluster, const std::string& image) {
    const std::string digest{api::digest_in(image)};
    const bool has_name = images::named(cluster, image.substr(0, image.find('@'))).has_value();
    return !digest.empty() && has_name && !images::is_from_registry(cluster, image) &&
           images::holders_of(cluster, digest).empty();
}

// Puts the content of stored files back into the job, as a client would have sent it.
OperationResult<void> inline_stored_files(const Sight& sight, job::Spec& spec) {
    for (job::File& file : spec.container.files) {
        if (!file.is_stored()) continue;
        auto content = agent::stored_content(file.stored, sight.cluster.store());
        if (!content || sight.signer.digest(content->view()) != file.stored.digest) {
            return reject(Errc::Conflict,
                          spec.name + ": this node lacks the content of the file " + file.target,
                          "use another node, or deploy the earlier file");
        }
        file.content = std::move(*content);
        file.stored = {};
    }
    return {};
}

OperationResult<void> prepare_restored_job(const Member& member, job::Spec& spec) {
    const Sight sight = member.sight();
    for (const auto& image : job::pod_images(spec.container)) {
        if (!is_image_lost(sight.cluster, image)) continue;
        return reject(Errc::Conflict,
                      spec.name + ": no node has the image " + image +
                          " any more, and it did not come from a registry",
                      "load the image again: shoal image load FILE");
    }
    for (const job::SecretMount& mount : spec.container.secrets) {
        if (sight.cluster.view().secrets.all().contains(mount.source)) continue;
        return reject(Errc::Conflict,
                      spec.name + ": the secret '" + mount.source + "' no longer exists",
                      "store it again: shoal secret put " + mount.source);
    }
    if (auto refused = refuse_newer(sight, spec)) return reject(std::move(*refused));
    if (const auto ordered = placement::check_order(sight.cluster.view(), spec); !ordered) {
        return reject(ordered.error());
    }
    if (const auto zoned = store_time_zones(spec, member.clock().wall()); !zoned) {
        return reject(zoned.error());
    }
    return inline_stored_files(sight, spec);
}

struct RollbackRun {
    Caller caller{};
    std::vector<placement::RollbackStep> steps{};  // without the jobs that are kept
    WriteOptions options{};
    job::ReleaseInfo release{};
    RollbackCallback done{};
    RolledBackJobs written{};
};

void write_next_step(Member& member, const std::shared_ptr<RollbackRun>& run) {
    if (run->written.size() == run->steps.size()) return run->done(run->written);
    const placement::RollbackStep& step = run->steps[run->written.size()];
    const WriteCallback next = [&member, run, name = step.job, action = step.action](
                                   const OperationResult<WriteReceipt>& receipt) {
        if (!receipt) {
            return run->done(reject(receipt.error().code, name + ": " + receipt.error().detail,
                                    "to continue, repeat the rollback with the same --to"));
        }
        run->written.push_back({name, action, *receipt});
        write_next_step(member, run);
    };
    if (step.action == RollbackAction::Remove) {
        return remove(member, run->caller, step.job, run->options, next);
    }
    if (step.action == RollbackAction::Stop) {
        return change(member, run->caller, {.name = step.job, .action = Action::Stop}, run->options,
                      next);
    }
    job::ReleaseInfo release = run->release;
    release.restores = step.spec.release.restores;
    restore(member, run->caller, {step.spec, release}, run->options, next);
}

// The steps that restore a job come first.
void find_next_image(Member& member, const std::shared_ptr<RollbackRun>& run, std::size_t index) {
    if (index == run->steps.size() || run->steps[index].action != RollbackAction::Restore) {
        return write_next_step(member, run);
    }
    pin_images(member, run->steps[index].spec.container,
               [&member, run, index](const Result<job::Template>& found) {
                   if (found) return find_next_image(member, run, index + 1);
                   run->done(reject(found.error().code,
                                    run->steps[index].job + ": " + found.error().detail));
               });
}

}  // namespace

OperationResult<placement::RollbackPlan> prepare_rollback(const Member& member,
                                                          placement::RollbackPlan plan) {
    for (placement::RollbackStep& step : plan.steps) {
        if (step.action != RollbackAction::Restore) continue;
        const auto prepared = prepare_restored_job(member, step.spec);
        if (!prepared) return reject(prepared.error());
    }
    return plan;
}

void carry_out_rollback(Member& member, const RollbackRequest& request,
                        placement::RollbackPlan plan, const RollbackCallback& done) {
    std::erase_if(plan.steps, [](const auto& step) { return step.action == RollbackAction::Keep; });
    // A rollback that the caller may not finish does not begin.
    for (const placement::RollbackStep& step : plan.steps) {
        if (step.action != RollbackAction::Restore) continue;
        const auto allowed =
            access::check_job(request.caller.grant, inventory_of(member.cluster()), step.spec);
        if (!allowed) return done(reject(allowed.error()));
    }
    const auto run = std::make_shared<RollbackRun>(
        RollbackRun{request.caller, std::move(plan.steps), request.options, request.release, done});
    find_next_image(member, run, 0);
}

}  // namespace shoal::host::jobs
