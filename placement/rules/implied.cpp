#include "placement/rules/implied.h"

#include "node/base/mutant.h"
#include "node/base/trace.h"
#include "node/job/one_off.h"
#include "placement/rules/copy_groups.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace shoal::placement {
namespace {

constexpr std::size_t kJobPartMax = 80;
constexpr std::size_t kFolderPartMax = 24;

bool is_implied(const Mount& mount) {
    return mount.implied;
}

void resolve_new_privileges(ProcessWish& process) {
    if (process.new_privileges != NewPrivileges::AsBefore) return;
    process.new_privileges =
        process.no_new_privileges ? NewPrivileges::Usual : NewPrivileges::Asked;
}

// The container as the job's author wrote it, without implied volumes and marks on its ports.
Template as_said(Template container) {
    std::erase_if(container.mounts, is_implied);
    for (PortWish& wish : container.ports) {
        wish.shared = false;
    }
    resolve_new_privileges(container.process);
    for (job::PodContainer& other : container.containers) {
        resolve_new_privileges(other.process);
    }
    return container;
}

// "shop/db" and "/var/lib/data" -> "shop_db-data-1f0c9a37": for people to recognise. A job that is
// made anew under its old name gets new volumes, whatever is left on nodes that are away.
std::string name_for(const std::string& job, const std::string& folder, const SubmissionId& of) {
    std::string out = job.substr(0, kJobPartMax) + "-";
    const auto last = folder.find_last_not_of('/');
    const std::string_view path{folder.data(), last == std::string::npos ? 0 : last + 1};
    out += path.substr(path.rfind('/') + 1, kFolderPartMax);
    std::replace_if(
        out.begin(), out.end(),
        [](char c) {
            return c != '-' && !job::is_volume_name({&c, 1});
        },
        '_');
    if (!job::is_volume_name(out)) out.insert(0, 1, 'v');
    TraceHash hash;
    hash.add(job);
    hash.add(folder);
    hash.add(of);
    return out + "-" + to_short(NodeId{hash.value(), 0});
}

}  // namespace

void imply(job::Spec& spec, const Writing& writing) {
    auto& container = spec.container;
    const auto* before = writing.before == nullptr ? nullptr : &writing.before->container;
    container = as_said(std::move(container));
    if (before != nullptr && as_said(*before) == container) {
        container = *before;
        return;
    }
    for (const auto& folder : writing.folders) {
        if (container.mounts.size() >= job::kMountsMax) return;
        Mount mount{.target = folder, .implied = true};
        if (before != nullptr) {
            const auto same =
                std::find_if(before->mounts.begin(), before->mounts.end(),
                             [&](const Mount& one) { return one.implied && one.target == folder; });
            if (same != before->mounts.end()) mount = *same;
        }
        if (mount.source.empty()) mount.source = name_for(spec.name, folder, writing.submission);
        container.mounts.push_back(std::move(mount));
    }
}

bool may_recreate(const View& view, const job::Spec& spec, const VolumeId& id) {
    if (spec.on_volume_loss != OnVolumeLoss::Recreate) return false;
    return std::ranges::all_of(jobs_mounting(view, {id}), [&](const job::Spec* other) {
        return other->name == spec.name || job::is_hook(*other) || job::is_one_off(other->name) ||
               other->on_volume_loss == OnVolumeLoss::Recreate;
    });
}

bool may_leave_behind(const View& view, const job::Spec& spec, const NodeId& node,
                      const VolumeId& id, bool implied) {
    const auto peer = view.peers.find(node);
    if (node != view.self && (peer == view.peers.end() || peer->second.left_out)) return false;
    const bool recreates = may_recreate(view, spec, id);
    if (!view.is_present(node)) {
        const bool is_gone = view.has_left(node) || view.reaches_half();
        return recreates ||
               (implied && is_gone && (starts_afresh(spec) || SHOAL_MUTANT(AbandonAnonymous)));
    }
    const auto facts = view.facts.find(node);
    // An image that lacks a variant for the node is no reason to start without the data.
    return implied && recreates && facts != view.facts.end() &&
           !holds_all(spec.constraints, facts->second);
}

}  // namespace shoal::placement
