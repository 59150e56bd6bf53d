#include "node/host/features/jobs/admission.h"

#include "node/access/shared_names.h"
#include "node/gateway/admission.h"
#include "node/host/features/gateway/stored.h"

#include <fmt/format.h>

#include <utility>

namespace shoal::host::jobs {
namespace {

OperationResult<void> admit_write(const ClusterView& cluster, const access::Grant& grant,
                                  const job::Spec& written, WriteKind kind) {
    const auto& view = cluster.view();
    const auto spec = kind == WriteKind::Renewal
                          ? placement::in_force(written, view.notes.joined(written.name)).spec
                          : written;
    if (const auto owned = access::check_job(grant, inventory_of(cluster), spec); !owned) {
        return reject(owned.error());
    }
    const auto settings = gateway::read_settings(cluster);
    const bool is_change = kind == WriteKind::Change || kind == WriteKind::Renewal;
    const auto served = shoal::gateway::admit_job({view, settings}, spec, is_change);
    if (served) return {};
    return reject(served.error().code, served.error().detail, "shoal route ls");
}

}  // namespace

void Admission::write(Member& member, const access::Grant& grant, agent::ClientJob job,
                      WriteKind kind, const WriteCallback& done) {
    const auto& cluster = member.cluster();
    // The store answers a repeated request like the first one, and writes nothing.
    if (!was_written(cluster, job::key_of(job.spec.name), job.submission)) {
        const auto admitted = admit_write(cluster, grant, job.spec, kind);
        if (!admitted) return done(reject(admitted.error()));
        // A host can also lose its last route by an edit, an expiry or an automatic rollback.
        if (kind != WriteKind::Backup) gateway::end_orphaned_maintenance(member, job.spec);
    }
    auto completion = completing(cluster, job.submission, "name '" + job.spec.name + "'", done);
    member.submit(AdmissionPass{}, std::move(job), std::move(completion));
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
