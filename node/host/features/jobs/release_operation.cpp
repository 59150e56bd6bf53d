#include "node/host/features/jobs/release_operation.h"

#include "node/agent/secret_content.h"
#include "node/api/endpoints/job_writes.h"
#include "node/api/image_name.h"
#include "node/host/core/node_names.h"
#include "node/host/features/images/pulls.h"
#include "node/host/features/jobs/admission.h"
#include "node/host/features/jobs/job_ownership.h"
#include "node/host/features/jobs/preparation.h"
#include "node/host/features/jobs/room_remarks.h"
#include "node/images/records.h"
#include "placement/rules/released_secret.h"

#include <algorithm>

namespace shoal::host::jobs {
namespace {

struct ReleaseRun {
    ReleaseRequest request{};
    ReleaseCallback done{};
    std::size_t unpinned = 1;  // the jobs, and the loop that starts to pin them
    std::optional<OperationError> failure{};
};

OperationResult<void> allow_members(const ClusterView& cluster, const ReleaseRequest& request) {
    OperationResult<void> out;
    const auto ask = [&](const api::Operation& endpoint, const std::string& name) {
        if (out) out = allow(request.caller, endpoint, name, {.cluster = &cluster});
    };
    for (const agent::ClientJob& member : request.release.jobs) {
        ask(api::kPutJob, member.spec.name);
        if (out) out = check_image_owners(cluster, member.spec);
    }
    for (const auto& name : request.release.removals) {
        ask(api::kRemoveJob, name);
    }
    for (const auto& name : request.release.stops) {
        ask(api::kStopJob, name);
    }
    return out;
}

// A plan does not know what another release has changed or added since.
OperationResult<void> check_plan_is_current(const ClusterView& cluster,
                                            const ReleaseRequest& request) {
    const auto& release = request.release;
    const auto key = placement::release_name(release.project, release.info.id);
    if (!request.based_on || was_written(cluster, key, release.info.id)) return {};
    const auto& view = cluster.view();
    const auto is_newer = [&](const std::string& name) {
        const job::Spec* wish = view.wish(name);
        return wish != nullptr && wish->release.number > *request.based_on;
    };
    const auto has_changed = [&](const std::string& name) {
        return view.spec(name) == nullptr || view.release(name).retires || is_newer(name);
    };
    // The plan may not know the job that has taken over its volume.
    const auto is_handed_over = [&](const std::string& name) {
        return view.is_retired(name) && !view.marked(name)->marks->rivals.empty();
    };
    if (std::ranges::none_of(request.submitted, is_newer) &&
        std::ranges::none_of(release.kept, has_changed) &&
        std::ranges::none_of(release.removals, is_handed_over))
        return {};
    return reject(Errc::Conflict, "another release has changed the project since the plan was made",
                  "run the same command again");
}

// A dry run asks no registry. Of an unknown image, it assumes that it declares the routes' port.
void assume_image(const ClusterView& cluster, job::Spec& spec) {
    const auto image = api::parse_image_name(spec.container.image);
    const auto record = image ? images::named(cluster, image->name) : std::nullopt;
    if (record && image->digest.empty())
        spec.container.image = api::pinned(image->name, record->digest);
    for (job::Route& route : spec.routes) {
        if (!record && route.is_proxied() && route.port == 0 && spec.container.ports.empty())
            route.port = 1;
    }
}

OperationResult<ReleaseReceipt> complete_members(const Member& member, ReleaseRequest& request) {
    ReleaseReceipt out{{request.release.info.id}};
    for (agent::ClientJob& one : request.release.jobs) {
        const std::string name = one.spec.name;
        if (request.submitted.contains(name)) {
            if (request.dry_run) assume_image(member.cluster(), one.spec);
            auto unkept = apply_images(member, one);
            if (!unkept) return reject(about_job(name, unkept.error()));
            out.unkept[name] = std::move(*unkept);
        }
        if (const auto good = prepare_storage(member, one); !good)
            return reject(about_job(name, good.error()));
    }
    out.room = room_remarks(member, request);
    return out;
}

bool changes_nothing(const ClusterView& cluster, const agent::ClientRelease& release) {
    const auto is_stored = [&](const auto& item) {
        const auto known = agent::find_secret(cluster.store(), item.first);
        return known && known->value == item.second.value &&
               placement::secret_in_use(cluster.view(), item.first, *known).value == known->value;
    };
    return release.jobs.empty() && release.removals.empty() && release.stops.empty() &&
           std::ranges::all_of(release.secrets, is_stored);
}

void write_release(Member& member, const std::shared_ptr<ReleaseRun>& run) {
    ReleaseRequest& request = run->request;
    const auto current = check_plan_is_current(member.cluster(), request);
    if (!current) return run->done(reject(current.error()));
    auto receipt = complete_members(member, request);
    if (!receipt) return run->done(receipt);
    if (request.dry_run || changes_nothing(member.cluster(), request.release)) {
        const auto good = Admission::check(member.cluster(), request.caller.grant, request.release);
        return run->done(good.and_then([&] { return receipt; }));
    }
    const auto finish = [&member, run,
                         prepared = *receipt](const OperationResult<WriteReceipt>& written) {
        // A write that too few other nodes have confirmed in time is still in effect.
        const bool stands = written || written.error().code == Errc::TimedOut;
        for (const agent::ClientJob& one : run->request.release.jobs) {
            const bool is_restart = one.spec.template_hash != 0;
            if (stands && !is_restart && run->request.caller.is_trusted()) permit(member, one.spec);
        }
        run->done(written.transform([&](const WriteReceipt& all) {
            return ReleaseReceipt{all, prepared.unkept, prepared.room};
        }));
    };
    request.release.wall = member.clock().wall();
    Admission::write(member, request.caller, request.release, finish);
}

void count_pinned(Member& member, const std::shared_ptr<ReleaseRun>& run) {
    if (--run->unpinned != 0) return;
    if (run->failure) return run->done(reject(*run->failure));
    write_release(member, run);
}

}  // namespace

WriteReceipt ReleaseReceipt::of_job(const ClusterView& cluster, const std::string& name) const {
    WriteReceipt out = written;
    const auto* version = cluster.store().map().made_by(written.submission, job::key_of(name));
    out.generation = version == nullptr ? 0 : version->gen;
    return out;
}

void release_project(Member& member, ReleaseRequest request, const ReleaseCallback& done) {
    if (const auto good = allow_members(member.cluster(), request); !good)
        return done(reject(good.error()));
    const auto run = std::make_shared<ReleaseRun>(ReleaseRun{std::move(request), done});
    for (agent::ClientJob& one : run->request.release.jobs) {
        if (run->request.dry_run || !run->request.submitted.contains(one.spec.name)) continue;
        ++run->unpinned;
        pin_images(member, one.spec.container, [&member, run, &one](Result<job::Template> pinned) {
            if (pinned) {
                one.spec.container = std::move(*pinned);
            } else {
                run->failure = about_job(one.spec.name, reject(pinned.error()).error());
            }
            count_pinned(member, run);
        });
    }
    count_pinned(member, run);
}

}  // namespace shoal::host::jobs
