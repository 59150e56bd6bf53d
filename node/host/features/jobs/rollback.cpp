#include "node/host/features/jobs/rollback.h"

#include "node/agent/file_content.h"
#include "node/agent/secret_content.h"
#include "node/api/endpoints/secrets.h"
#include "node/api/image_name.h"
#include "node/host/features/images/pulls.h"
#include "node/host/features/jobs/newer_job.h"
#include "node/host/features/jobs/operations.h"
#include "node/host/features/jobs/preparation.h"
#include "node/host/features/jobs/release_operation.h"
#include "node/host/features/jobs/time_zones.h"
#include "node/images/records.h"
#include "node/job/pod.h"
#include "placement/rules/released_secret.h"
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
    std::string project{};
    std::map<std::string, placement::SecretRecord> secrets{};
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

void write_as_release(Member& member, const std::shared_ptr<RollbackRun>& run) {
    agent::ClientRelease release{.project = run->project,
                                 .info = run->release,
                                 .acks = run->options.acks,
                                 .secrets = run->secrets};
    for (const placement::RollbackStep& step : run->steps) {
        if (step.action == RollbackAction::Remove) release.removals.push_back(step.job);
        if (step.action == RollbackAction::Stop) release.stops.push_back(step.job);
        if (step.action != RollbackAction::Restore) continue;
        auto& restored = release.jobs.emplace_back(client_job(member, step.spec, run->options));
        restored.release.emplace(run->release).restores = step.spec.release.restores;
    }
    const auto done = [run,
                       cluster = member.cluster()](const OperationResult<ReleaseReceipt>& receipt) {
        if (!receipt) return run->done(reject(receipt.error()));
        for (const placement::RollbackStep& step : run->steps) {
            run->written.push_back({step.job, step.action, receipt->of_job(cluster, step.job)});
        }
        run->done(run->written);
    };
    release_project(member, {run->caller, std::move(release)}, done);
}

// The earlier values of the secrets that the project's last `up` has changed, if it changed no job.
std::map<std::string, placement::SecretRecord> secrets_changed_alone(
    const ClusterView& cluster, const ReleaseHistory& history) {
    std::map<std::string, placement::SecretRecord> out;
    for (const auto& [name, scope] : cluster.view().secrets.all()) {
        const auto record = agent::find_secret(cluster.store(), name);
        if (!record || !record->release.starts_with(placement::release_prefix(history.project)))
            continue;
        const auto* release = cluster.view().project_release(record->release);
        const auto earlier = placement::earlier_secret(*record);
        // Services have restarted for the secrets of a trial, and must do so again.
        if (release == nullptr || release->info.changes_secrets) continue;
        if (earlier && release->info.number > history.releases.front().number) out[name] = *earlier;
    }
    return out;
}

PreparedRollback rollback_of_secrets(const ClusterView& cluster, const ReleaseHistory& history) {
    const auto& current = history.releases.front();
    PreparedRollback out{
        {current, current}, history.project, secrets_changed_alone(cluster, history)};
    for (const auto& versions : history.jobs) {
        if (!versions.front().removed) out.plan.steps.push_back({versions.front().spec.name});
    }
    return out;
}

// Adds the earlier values of the stored secrets that releases after the target have changed.
OperationResult<void> add_earlier_secrets(const Member& member, const ReleaseHistory& history,
                                          PreparedRollback& out) {
    const auto& cluster = member.cluster();
    const auto& first = history.jobs.front().front().spec.name;
    const auto prefix = placement::release_prefix(job::project_of(first));
    for (const auto& [name, scope] : cluster.view().secrets.all()) {
        const auto record = agent::find_secret(cluster.store(), name);
        if (!record || !record->release.starts_with(prefix) || record->number <= out.plan.to.number)
            continue;
        if (out.project.empty() && !cluster.view().secrets.users(name).contains(first)) continue;
        auto earlier = placement::earlier_secret(*record);
        if (!earlier || earlier->number > out.plan.to.number) {
            return reject(Errc::Conflict, "the value that secret '" + name +
                                              "' had in that release is no longer kept");
        }
        out.secrets[name] = std::move(*earlier);
    }
    if (out.secrets.empty() || !out.project.empty()) return {};
    return reject(Errc::Conflict, "a stored secret is restored only with its whole project");
}

// The steps that restore a job come first.
void find_next_image(Member& member, const std::shared_ptr<RollbackRun>& run, std::size_t index) {
    if (index == run->steps.size() || run->steps[index].action != RollbackAction::Restore) {
        // With an ID of its own, the client adds the rollback to a release that it writes itself.
        const bool is_whole = !run->project.empty() &&
                              (run->release.id == run->options.submission || !run->secrets.empty());
        return is_whole ? write_as_release(member, run) : write_next_step(member, run);
    }
    pin_images(member, run->steps[index].spec.container,
               [&member, run, index](const Result<job::Template>& found) {
                   if (found) return find_next_image(member, run, index + 1);
                   run->done(reject(found.error().code,
                                    run->steps[index].job + ": " + found.error().detail));
               });
}

}  // namespace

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

OperationResult<PreparedRollback> prepare_rollback(const Member& member,
                                                   const ReleaseHistory& history,
                                                   const std::optional<job::ReleaseInfo>& to,
                                                   bool with_secrets) {
    const auto& cluster = member.cluster();
    if (with_secrets && (!to || *to == history.releases.front())) {
        auto out = rollback_of_secrets(cluster, history);
        if (!out.secrets.empty()) return out;
    }
    const char* hint = "'shoal history' lists the releases for --to; or deploy the earlier file";
    placement::RollbackOptions options{with_secrets};
    // The other options depend on the target, which the first plan finds.
    auto plan = placement::plan_rollback(cluster.view(), history.jobs, to, options);
    if (!plan) return reject(plan.error().code, plan.error().detail, hint);
    PreparedRollback out{std::move(*plan), history.project};
    const auto found =
        with_secrets ? add_earlier_secrets(member, history, out) : OperationResult<void>{};
    if (!found) return reject(found.error());
    for (const auto& [name, record] : out.secrets) {
        options.stored_secrets.insert(name);
    }
    options.lacks_removed_jobs = !jobs_removed_since(cluster, out.project, out.plan.to).empty();
    plan = placement::plan_rollback(cluster.view(), history.jobs, out.plan.to, options);
    if (!plan) return reject(plan.error().code, plan.error().detail, hint);
    out.plan = std::move(*plan);
    for (placement::RollbackStep& step : out.plan.steps) {
        if (step.action != RollbackAction::Restore) continue;
        const auto prepared = prepare_restored_job(member, step.spec);
        if (!prepared) return reject(prepared.error());
    }
    return out;
}

void carry_out_rollback(Member& member, const RollbackRequest& request, PreparedRollback prepared,
                        const RollbackCallback& done) {
    auto& plan = prepared.plan;
    std::erase_if(plan.steps, [](const auto& step) { return step.action == RollbackAction::Keep; });
    // A rollback that the caller may not finish does not begin.
    for (const placement::RollbackStep& step : plan.steps) {
        if (step.action != RollbackAction::Restore) continue;
        const auto allowed =
            access::check_job(request.caller.grant, inventory_of(member.cluster()), step.spec);
        if (!allowed) return done(reject(allowed.error()));
    }
    for (const auto& [name, secret] : prepared.secrets) {
        const auto allowed =
            allow(request.caller, api::kPutSecret, name, {.project = secret.project});
        if (!allowed) return done(reject(allowed.error()));
    }
    job::ReleaseInfo release = request.release;
    release.restores = plan.to.number;
    const auto run = std::make_shared<RollbackRun>(
        RollbackRun{request.caller, std::move(plan.steps), request.options, release, done,
                    prepared.project, std::move(prepared.secrets)});
    find_next_image(member, run, 0);
}

}  // namespace shoal::host::jobs
