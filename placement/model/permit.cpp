#include "placement/model/permit.h"

#include "node/base/mutant.h"
#include "node/base/wire.h"
#include "node/job/pod.h"
#include "node/job/process.h"
#include "placement/model/share_permits.h"
#include "placement/model/view.h"

#include <algorithm>

namespace shoal::placement {
namespace {

bool is_restricted_directory(const View& view, const job::Mount& mount, const NodeId& node) {
    if (mount.kind != job::MountKind::Volume) return false;
    for (auto at = view.volumes.lower_bound(job::VolumeId{mount.source, 0});
         at != view.volumes.end() && at->first.name == mount.source; ++at) {
        const auto record = at->second.find(node);
        if (record == at->second.end() || record->second.path.empty()) continue;
        const std::vector<job::Mount> bind{
            {.kind = job::MountKind::Bind, .source = record->second.path}};
        if (!job::forbidden_bind(bind, view.facts.at(node).binds).empty()) return true;
    }
    return false;
}

// The command of `on_change.check` runs in the container, but is not part of the template. A permit
// lists it as a template without an image.
std::optional<job::Template> reload_check_of(const job::Spec* spec) {
    if (spec == nullptr || spec->on_change.check.test.empty()) return std::nullopt;
    return job::Template{.health = spec->on_change.check};
}

}  // namespace

Bytes encode_permit(const Permit& permit) {
    return wire::encode(permit);
}

Result<Permit> decode_permit(ByteView bytes) {
    return wire::decode<Permit>(bytes);
}

void Permits::see(const PermitSeen& seen) {
    if (seen.permit) {
        of_jobs_[seen.job][seen.node] = *seen.permit;
        return;
    }
    const auto found = of_jobs_.find(seen.job);
    if (found == of_jobs_.end()) return;
    found->second.erase(seen.node);
    if (found->second.empty()) of_jobs_.erase(found);
}

const Permit* Permits::find(const std::string& job, const NodeId& node) const {
    const auto of_job = of_jobs_.find(job);
    if (of_job == of_jobs_.end()) return nullptr;
    const auto found = of_job->second.find(node);
    return found == of_job->second.end() ? nullptr : &found->second;
}

bool Permits::cover(const job::Spec& spec, const NodeId& node) const {
    const Permit* permit = find(spec.name, node);
    if (permit == nullptr) return false;
    if (SHOAL_MUTANT(PermitAnything)) return true;
    const auto reach = job::reach_of(spec.container);
    return std::all_of(reach.begin(), reach.end(), [permit](const std::string& one) {
        return std::find(permit->reach.begin(), permit->reach.end(), one) != permit->reach.end();
    });
}

std::optional<Digest> Permits::digest_of(const job::Template& container) const {
    if (signer_ == nullptr) return std::nullopt;
    job::Spec spec{.container = container};
    spec.container.architectures.clear();  // They follow from the image.
    return signer_->digest(job::encode(spec));
}

bool Permits::lists(const std::string& job, const job::Template& container,
                    const NodeId& node) const {
    const Permit* permit = find(job, node);
    if (permit == nullptr || permit->templates.empty()) return false;
    const auto digest = digest_of(container);
    const auto& listed = permit->templates;
    return digest && std::find(listed.begin(), listed.end(), *digest) != listed.end();
}

bool needs_strict_permit(const View& view, const job::Spec& spec, const NodeId& node) {
    const auto facts = view.facts.find(node);
    if (facts == view.facts.end() || !facts->second.strict_permits) return false;
    if (job::needs_privilege(spec.container) && !facts->second.privileged) return true;
    const auto& mounts = spec.container.mounts;
    return std::any_of(mounts.begin(), mounts.end(), [&](const job::Mount& mount) {
        return is_restricted_directory(view, mount, node) ||
               is_restricted_share(mount, facts->second);
    });
}

bool lacks_strict_permit(const View& view, const job::Spec& spec, const NodeId& node) {
    if (!needs_strict_permit(view, spec, node)) return false;
    // A reload runs the check of the job in force, not the one with which the replica has started.
    const auto check = reload_check_of(view.spec(spec.name));
    return !view.permits.lists(spec.name, spec.container, node) ||
           (check && !view.permits.lists(spec.name, *check, node));
}

void pin_templates(const View& view, const job::Spec& spec, Permit& permit) {
    const auto pin = [&](const job::Template& container) {
        if (const auto digest = view.permits.digest_of(container)) {
            permit.templates.push_back(*digest);
        }
    };
    if (needs_strict_permit(view, spec, view.self)) pin(spec.container);
    const job::Spec* written = view.wish(spec.name);
    if (written != nullptr && written->before &&
        view.permits.lists(spec.name, written->before->container, view.self)) {
        pin(written->before->container);
        for (const auto& one : job::reach_of(written->before->container)) {
            auto& reach = permit.reach;
            if (std::find(reach.begin(), reach.end(), one) == reach.end()) reach.push_back(one);
        }
    }
    const auto check = reload_check_of(&spec);
    if (check && !permit.templates.empty()) pin(*check);
}

}  // namespace shoal::placement
