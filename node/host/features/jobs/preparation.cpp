#include "node/host/features/jobs/preparation.h"

#include "node/agent/facts.h"
#include "node/api/image_name.h"
#include "node/base/level.h"
#include "node/host/features/jobs/job_platforms.h"
#include "node/host/features/jobs/newer_job.h"
#include "node/host/features/jobs/time_zones.h"
#include "node/images/records.h"
#include "node/images/unkept.h"
#include "node/job/pod.h"
#include "node/job/port_range.h"
#include "node/job/route_rules.h"
#include "placement/model/level.h"
#include "placement/model/share_permits.h"
#include "placement/rules/implied.h"
#include "placement/rules/older_nodes.h"
#include "placement/rules/publishing.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <utility>

namespace shoal::host::jobs {
namespace {

// The job fits with its files, but its sealed form does not.
void make_room_for_seal(agent::ClientJob& job, const Signer& signer) {
    for (job::File& file : job.spec.container.files) {
        const auto pieces = job::store_file(file, signer);
        job.pieces.insert(job.pieces.end(), pieces.begin(), pieces.end());
    }
}

// Call it once the job has its implied volumes and its shared ports.
std::optional<OperationError> refuse_canary(const placement::View& view, const job::Spec& spec) {
    if (spec.hold.canary == 0) return std::nullopt;
    auto why = job::canary_obstacle(spec);
    const auto& ports = spec.container.ports;
    const bool has_own_port = std::any_of(ports.begin(), ports.end(), [](const auto& port) {
        return job::names_host_port(port) && !port.shared;
    });
    if (why.empty() && has_own_port) {
        why = "a canary runs beside the old replica, but the nodes cannot share its host port";
    }
    if (why.empty() && placement::runs_once(view, spec)) {
        why = "a job that runs once cannot have canaries; a server needs a restart policy";
    }
    if (why.empty()) return std::nullopt;
    return OperationError{Errc::Malformed, "hold.canary: " + why,
                          "release this job without canaries"};
}

// What the node has permitted stays so for a version that the project's release may restore.
void keep_permit_for_rollback(const placement::View& view, const std::string& name,
                              placement::Permit& wanted) {
    const auto* granted = view.permits.find(name, view.self);
    if (granted == nullptr || !view.release(name).alternative) return;
    const auto previous = job::previous_version(*view.marked(name));
    if (!previous) return;
    placement::Permit needed{job::reach_of(previous->container)};
    placement::permit_shares(view, *previous, needed);
    placement::pin_templates(view, *previous, needed);
    const auto keep = [](const auto& items, const auto& had, auto& kept) {
        for (const auto& item : items) {
            if (std::ranges::count(had, item) > std::ranges::count(kept, item))
                kept.push_back(item);
        }
    };
    keep(needed.reach, granted->reach, wanted.reach);
    keep(needed.templates, granted->templates, wanted.templates);
}

}  // namespace

// A time to live deletes data, so only a job that was created with one can have one.
OperationError no_ttl_error(const std::string& name) {
    return {Errc::Conflict, "ttl_ms: job '" + name + "' exists without a time to live",
            "use another name, or remove the job first"};
}

agent::ClientJob client_job(const Member& member, job::Spec spec, const WriteOptions& options) {
    return {.spec = std::move(spec),
            .submission = options.submission,
            .wall = member.clock().wall(),
            .acks = options.acks,
            .only_if_absent = options.if_absent};
}

OperationResult<agent::ClientJob> prepare_submission(const Member& member, job::Spec spec,
                                                     const WriteOptions& options,
                                                     const job::ReleaseInfo& release) {
    const auto& view = member.cluster().view();
    if (placement::common_level(view, member.sight().now).level < kLevel)
        spec.separate_volumes = false;  // Nothing asks for it.
    if (auto refused = refuse_newer(member.sight(), spec)) {
        return reject(std::move(*refused));
    }
    if (const auto zoned = store_time_zones(spec, member.clock().wall()); !zoned) {
        return reject(zoned.error());
    }
    spec.safe_defaults = true;
    auto request = client_job(member, std::move(spec), options);
    // A hook job, or a job that is removed after it has run, is no release of its project.
    if (request.spec.remove_after_ms == 0 && !job::is_hook(request.spec)) request.release = release;
    return request;
}

// While the image is known: the node that runs a replica chooses ports of its host for it before it
// has the image, and who submits the job can still be told what it would lose.
OperationResult<std::vector<std::string>> apply_images(const Member& member,
                                                       agent::ClientJob& job) {
    auto& spec = job.spec;
    // From here on the job is compared with the stored one, so it must have the same form.
    job.pieces = job::store_files(spec, member.sight().signer);
    const auto image = images::told_of(member.cluster(), api::digest_in(spec.container.image));
    const auto& view = member.cluster().view();
    const auto* before = view.spec(spec.name);
    if (before != nullptr && before->ttl_ms == 0 && spec.ttl_ms != 0) {
        return reject(no_ttl_error(spec.name));
    }
    if (auto refused = store_platforms(member.sight(), spec)) return reject(std::move(*refused));
    // Only a stored job that is restarted with new images comes with its expiry.
    if (spec.expires == WallTime{}) job::set_ttl(spec, spec.ttl_ms, member.clock().wall());
    spec.route_state = {};
    if (before != nullptr) job::keep_port_notation(spec, *before);
    if (image) job::imply_ports(spec, image->exposed);
    const bool names_ports = !spec.routes.empty() || !spec.naming.services.empty();
    if (!image && names_ports) job::imply_ports(spec, {});
    placement::imply(spec, {.before = before,
                            .folders = images::folders_to_keep(image, before, spec.container),
                            .submission = job.submission});
    images::choose_implied_kinds(spec, before);
    placement::share_ports(spec, before, placement::can_share_ports(view, member.sight().now));
    if (auto refused = refuse_canary(view, spec)) return reject(std::move(*refused));
    return image ? images::unkept(image->volumes, spec.container) : std::vector<std::string>{};
}

OperationResult<void> prepare_storage(const Member& member, agent::ClientJob& job) {
    auto& spec = job.spec;
    const auto& view = member.cluster().view();
    // A job from the backup of another cluster brings its own weights.
    const auto* before = view.spec(spec.name);
    job::carry_route_state(spec, before != nullptr ? before : &spec, job.wall);
    // The digest of its image or an implied volume may have made the job too large.
    if (job.pieces.empty()) job.pieces = job::store_files(spec, member.sight().signer);
    if (!placement::stored_form(view, spec)) make_room_for_seal(job, member.sight().signer);
    return {};
}

// Who may use this node's socket is as good as root here: what the job reaches beyond its
// containers it may reach on this node, unless agents take such jobs from everybody.
void permit(Member& member, const job::Spec& spec) {
    const auto reach = job::reach_of(spec.container);
    const auto& nodes = member.cluster().view().facts;
    const bool is_allowed = std::any_of(nodes.begin(), nodes.end(),
                                        [](const auto& node) { return node.second.privileged; });
    const auto key = std::string{agent::kPermitPrefix} + spec.name;
    placement::Permit wanted;
    if (!is_allowed) wanted.reach = reach;
    placement::permit_shares(member.cluster().view(), spec, wanted);
    placement::pin_templates(member.cluster().view(), spec, wanted);
    keep_permit_for_rollback(member.cluster().view(), spec.name, wanted);
    if (wanted != placement::Permit{}) {
        member.publish({{{key, Blob{placement::encode_permit(wanted)}}}});
        return;
    }
    const auto& permits = member.cluster().view().permits;
    if (reach.empty() && permits.find(spec.name, member.cluster().self()) != nullptr) {
        member.publish({{{key, std::nullopt}}});  // It needs none any more.
    }
}

}  // namespace shoal::host::jobs
