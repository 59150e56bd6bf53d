#include "node/host/features/jobs/admission.h"

#include "node/access/shared_names.h"
#include "node/base/ascii.h"
#include "node/gateway/admission.h"
#include "node/gateway/table.h"
#include "node/host/features/gateway/secret_checks.h"
#include "node/host/features/gateway/stored.h"
#include "node/host/features/jobs/job_ownership.h"
#include "node/job/route_rules.h"
#include "placement/rules/defaults/port_owners.h"
#include "placement/rules/defaults/split_volumes.h"
#include "placement/rules/member_marks.h"
#include "placement/rules/waiting.h"

#include <fmt/format.h>

#include <utility>

namespace shoal::host::jobs {
namespace {

OperationResult<void> admit_volumes(const placement::View& view, const job::Spec& spec) {
    const auto split = placement::unasked_splits(view, spec);
    if (split.empty()) return {};
    const bool is_from_file = spec.container.labels.contains(placement::kComposeJobLabel);
    return reject(
        Errc::Conflict,
        fmt::format("its {} replicas would not see the same files in {}: each would get a volume "
                    "of its own, which is empty when new",
                    spec.replicas, shoal::join(split, ", ")),
        is_from_file
            ? "add 'x-shoal: {shared: true}' to the volume in the file, so that all replicas use "
              "it on its node, or 'x-shoal: {shared: false}' for one each; then run 'shoal up'"
            : "for one volume that all replicas use on its node: shoal run --mount "
              "src=NAME,dst=PATH,shared; for one each, add --separate-volumes");
}

std::string owner_of(const std::string& name) {
    const auto project = job::project_of(name);
    return project.empty() ? "job " + name : fmt::format("project {} (job {})", project, name);
}

OperationResult<void> admit_ports(const placement::View& view, const job::Spec& spec) {
    const auto rival = placement::new_port_rival(view, spec);
    if (!rival) return {};
    return reject(Errc::Conflict,
                  fmt::format("host port {} belongs to {}", rival->port, owner_of(rival->job)),
                  "publish another port, or stop that job: shoal stop " + rival->job);
}

OperationResult<void> admit_write(const ClusterView& cluster, const placement::View& view,
                                  const access::Grant& grant, const job::Spec& written,
                                  WriteKind kind) {
    const auto spec = kind == WriteKind::Renewal
                          ? placement::in_force(written, view.notes.joined(written.name)).spec
                          : written;
    if (const auto owned = access::check_job(grant, inventory_of(cluster, &view), spec); !owned) {
        return reject(owned.error());
    }
    if (kind != WriteKind::Backup && kind != WriteKind::Renewal) {
        if (auto good = admit_volumes(view, spec); !good) return good;
        if (auto good = admit_ports(view, spec); !good) return good;
    }
    const auto settings = gateway::read_settings(cluster);
    const bool is_change = kind == WriteKind::Change || kind == WriteKind::Renewal;
    const auto served = shoal::gateway::admit_job({view, settings}, spec, is_change);
    if (served) return {};
    return reject(served.error().code, served.error().detail, "shoal route ls");
}

// A new job may wait for the secret of its route, but one that serves must not lose its routes.
OperationResult<void> admit_route_secrets(const placement::View& view, const job::Spec& spec,
                                          bool rolls_back) {
    const job::Spec* current = view.spec(spec.name);
    if (current == nullptr && !rolls_back) return {};
    for (const auto& name : job::route_secrets(spec)) {
        if (view.secrets.all().contains(name) || view.secrets.users(name).contains(spec.name))
            continue;
        return reject(Errc::NotFound, "the secret '" + name + "' is missing",
                      "shoal secret put " + name);
    }
    return {};
}

// A release that rolls back adopts the jobs of an unfinished one, and so decides about them.
OperationResult<void> admit_adoptions(const placement::View& view, const access::Grant& grant,
                                      const agent::ClientRelease& release) {
    for (const auto& name : view.jobs_of(release.project)) {
        const job::Spec& stored = *view.stored(name);
        const bool may_adopt = release.rollback || release.rolls_back_by_default;
        if (!may_adopt || !placement::may_roll_back(view, placement::release_name(stored)))
            continue;
        if (const auto good = access::check_host_access(grant, view, stored); !good)
            return reject(good.error());
    }
    return {};
}

}  // namespace

OperationError about_job(const std::string& name, OperationError error) {
    if (error.code != Errc::Denied) error.detail = "job '" + name + "': " + error.detail;
    return error;
}

OperationResult<void> Admission::check(const ClusterView& cluster, const access::Grant& grant,
                                       const agent::ClientRelease& release) {
    placement::View view = cluster.view();
    for (const auto& [name, secret] : release.secrets) {
        (void)view.secrets.see({name, placement::scope_of(secret)});
    }
    for (const agent::ClientJob& member : release.jobs) {
        const job::Spec& spec = member.spec;
        if (const auto valid = job::validate(spec); !valid) {
            return reject(about_job(spec.name, {valid.error().code, valid.error().detail}));
        }
        auto admitted = admit_write(cluster, view, grant, spec, WriteKind::Whole);
        if (admitted) admitted = admit_route_secrets(view, spec, release.rollback);
        if (!admitted) return reject(about_job(spec.name, admitted.error()));
        view.see(placement::JobChanged{.job = spec.name, .spec = spec});
    }
    for (const auto& name : release.removals) {
        view.see(placement::JobChanged{name});
    }
    for (const agent::ClientJob& member : release.jobs) {
        if (const auto good = placement::check_order(view, member.spec); !good)
            return reject(good.error());
    }
    if (const auto good = gateway::check_route_secrets(cluster, view, release.secrets); !good) {
        return reject(good.error());
    }
    return admit_adoptions(cluster.view(), grant, release);
}

void Admission::write(Member& member, const Caller& caller, agent::ClientRelease release,
                      const WriteCallback& done) {
    const auto& cluster = member.cluster();
    if (!was_written(cluster, placement::release_name(release.project, release.info.id),
                     release.info.id)) {
        const auto admitted = check(cluster, caller.grant, release);
        if (!admitted) return done(reject(admitted.error()));
        for (const auto& name : release.removals) {
            if (const auto* spec = cluster.view().spec(name))
                record_volume_owners(member, caller, *spec);
        }
        for (const agent::ClientJob& one : release.jobs) {
            record_volume_owners(member, caller, one.spec);
            gateway::end_orphaned_maintenance(member, one.spec);
        }
    }
    auto completion = completing(cluster, release.info.id, "the release", done);
    member.submit(AdmissionPass{}, std::move(release), std::move(completion));
}

void Admission::write(Member& member, const access::Grant& grant, agent::ClientJob job,
                      WriteKind kind, const WriteCallback& done) {
    const auto& cluster = member.cluster();
    // The store answers a repeated request like the first one, and writes nothing.
    if (!was_written(cluster, job::key_of(job.spec.name), job.submission)) {
        const auto admitted = admit_write(cluster, cluster.view(), grant, job.spec, kind);
        if (!admitted) return done(reject(admitted.error()));
        // A host can also lose its last route by an edit, an expiry or an automatic rollback.
        if (kind != WriteKind::Backup) gateway::end_orphaned_maintenance(member, job.spec);
    }
    auto completion = completing(cluster, job.submission, "name '" + job.spec.name + "'", done);
    member.submit(AdmissionPass{}, std::move(job), std::move(completion));
}

OperationResult<void> admit_removal(const ClusterView& cluster, const job::Spec& spec) {
    const auto is_guarded = [](const job::Route& route) {
        return job::has_auth(route) || !route.allow.empty();
    };
    if (std::ranges::none_of(spec.routes, is_guarded)) return {};
    const auto project = job::project_of(spec.name);
    const auto table =
        shoal::gateway::make_table({cluster.view(), gateway::read_settings(cluster)});
    for (const auto& [key, entry] : table.entries) {
        const bool is_own =
            entry.job == spec.name || (!project.empty() && job::project_of(entry.job) == project);
        if (is_own || entry.targets.empty() || !entry.safe_defaults) continue;
        for (const auto& [guard, source] :
             {std::pair{"auth", &entry.auth}, std::pair{"allow", &entry.allow}}) {
            if (!source->is_inherited || source->job != spec.name) continue;
            return reject(Errc::Conflict,
                          fmt::format("the route {} of {} inherits '{}' from {}, and would be open",
                                      job::route_label(entry.route), entry.job, guard, spec.name),
                          fmt::format("remove {0} first, or give that route its own '{1}', or "
                                      "'{1}: off'",
                                      entry.job, guard));
        }
    }
    return {};
}

api::Warnings conflict_warnings(const ClusterView& cluster) {
    api::Warnings out;
    const auto settings = gateway::read_settings(cluster);
    const shoal::gateway::Cluster routes{cluster.view(), settings};
    if (is_in_use(routes)) {
        for (const auto& [name, port] : port_rivals(routes)) {
            out.push_back({.kind = "conflict",
                           .text = fmt::format("a conflict of {}: it publishes port {}, which the "
                                               "gateway needs; give it a route "
                                               "or another port",
                                               name, port),
                           .job = name});
        }
    }
    for (const auto& [name, known] : cluster.view().jobs) {
        const auto rival =
            known.spec ? placement::port_rival(cluster.view(), *known.spec) : std::nullopt;
        if (!rival) continue;
        out.push_back(
            {.kind = "conflict",
             .text = fmt::format("a conflict of {}: {} publishes port {} too, so which of "
                                 "them answers depends on the node; change one of them",
                                 name, rival->job, rival->port),
             .job = name});
    }
    for (const auto& conflict : access::name_conflicts(cluster.view())) {
        out.push_back(
            {.kind = "conflict",
             .text = fmt::format("a conflict of {}: its {} overlaps one of {}; change one of them",
                                 conflict.job, conflict.subject, conflict.other),
             .job = conflict.job});
    }
    return out;
}

}  // namespace shoal::host::jobs
