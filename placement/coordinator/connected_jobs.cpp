#include "placement/coordinator/connected_jobs.h"

#include "node/job/one_off.h"

#include <algorithm>
#include <set>

namespace shoal::placement {
namespace {

// These bound the cost of a search. Real projects are far smaller.
constexpr std::size_t kConnectedJobsMax = 256;
constexpr std::uint32_t kConnectedSlotsMax = 64;

bool is_shared_volume(const Mount& mount) {
    return mount.kind == MountKind::Volume && mount.shared;
}

// A stopped job counts too, because it needs its volumes when it is started.
bool has_slot_with(const job::Spec& spec, const VolumeId& id) {
    return !spec.global && id.index < std::max(spec.replicas, 1U) &&
           std::ranges::count(volumes_of(spec.container.mounts, id.index), id) != 0;
}

class ConnectionSearch {
public:
    ConnectionSearch(const View& view, const Pins& pins, Instant now)
        : view_(view), pins_(pins), now_(now) {}

    ConnectedJobs from(const job::Spec& spec, std::uint32_t index) {
        add(spec, index);
        for (std::size_t next = 0; next < out_.members.size(); ++next) {
            const auto [member, slots] = out_.members[next];
            const std::uint32_t first = first_slots_[next];
            for (std::uint32_t i = 0; i < std::min(slots, kConnectedSlotsMax); ++i) {
                for (const Mount& mount : member->container.mounts) {
                    if (mount.kind == MountKind::Volume) follow(*member, mount, first + i);
                }
            }
        }
        return std::move(out_);
    }

private:
    void add(const job::Spec& spec, std::uint32_t index) {
        const bool is_whole = mounts_shared_volume(spec);
        const std::uint32_t first = is_whole ? 0 : index;
        if (slots_.size() == kConnectedJobsMax || !slots_.insert({spec.name, first}).second) return;
        out_.members.push_back({&spec, is_whole ? std::max(spec.replicas, 1U) : 1});
        first_slots_.push_back(first);
    }

    void follow(const job::Spec& spec, const Mount& mount, std::uint32_t index) {
        const VolumeId id{mount.source, mount.shared ? 0 : index};
        if (!volumes_.insert(id).second) return;
        if (const auto node = pins_.node_of(now_, spec, id)) {
            out_.anchors.push_back({id, *node, spec.name});
            return;
        }
        out_.replaces_volume |= view_.volumes.contains(id);
        out_.lacks_external |= mount.external;
        out_.has_unseen_user |= has_unseen_user(view_, mount);
        const auto users = view_.users.find(id.name);
        if (users == view_.users.end()) return;
        for (const auto& name : users->second) {
            const job::Spec& user = *view_.spec(name);
            if (has_slot_with(user, id)) add(user, id.index);
        }
    }

    const View& view_;
    const Pins& pins_;
    Instant now_;
    ConnectedJobs out_{};
    std::vector<std::uint32_t> first_slots_{};  // of each member
    std::set<SlotId> slots_{};
    std::set<VolumeId> volumes_{};
};

}  // namespace

ConnectedJobs connected_jobs(const View& view, const Pins& pins, Instant now, const job::Spec& spec,
                             std::uint32_t index) {
    return ConnectionSearch{view, pins, now}.from(spec, index);
}

bool mounts_shared_volume(const job::Spec& spec) {
    return std::ranges::any_of(spec.container.mounts, is_shared_volume);
}

bool borrows_volumes(const job::Spec& spec) {
    return job::is_hook(spec) || job::is_one_off(spec.name);
}

bool has_unseen_user(const View& view, const Mount& mount) {
    const auto users = view.users.find(mount.source);
    if (!is_shared_volume(mount) || mount.external || users == view.users.end()) return false;
    return std::ranges::count_if(users->second, [&](const std::string& name) {
               return !borrows_volumes(*view.spec(name));
           }) == 1;
}

}  // namespace shoal::placement
