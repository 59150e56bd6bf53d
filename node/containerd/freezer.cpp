#include "node/containerd/freezer.h"

#include "node/containerd/client/tasks.h"
#include "node/containerd/common/labels.h"
#include "node/containerd/launch.h"
#include "node/platform/sys/files.h"
#include "node/volumes/copier/copier.h"

#include <spdlog/spdlog.h>

namespace shoal::host::ctrd {
namespace {

// Longer than the default timeout of a health check, and shorter than that of a round.
constexpr std::chrono::seconds kHoldPatience{45};

// Returns an empty path if the container has no freezer.
std::string freezer_of(const Settings& settings, const std::string& name) {
    for (const auto& path : cgroups_paths_of(settings, name)) {
        for (const char* mount : {"/sys/fs/cgroup/freezer", "/sys/fs/cgroup"}) {
            if (exists(mount + path)) return mount + path;
        }
    }
    return {};
}

// Unavailable: a later attempt may succeed.
Result<std::vector<std::string>> freezers_for(const Site& site, const Lanes* lanes,
                                              const Runtime::Selector& selects) {
    if (lanes == nullptr)
        return fail(Errc::Unavailable, "containerd has not listed its containers");
    std::vector<std::string> out;
    for (const auto& [id, lane] : *lanes) {
        if (!selects(id)) continue;
        if (site.holds.is_taken(id)) {
            return fail(Errc::Unavailable,
                        to_string(id.slot) + " is busy with a start, a stop, a hook or a check");
        }
        auto cgroup = freezer_of(site.settings, containerd_id({site.settings.node, id}));
        if (!cgroup.empty()) {
            out.push_back(std::move(cgroup));
        } else if (lane->is_running()) {
            return fail(Errc::NotFound, to_string(id.slot) + " has no freezer cgroup");
        }
    }
    return out;
}

}  // namespace

Awaitable<void> grant_hold(std::shared_ptr<Site> site, std::weak_ptr<Holds::Hold> hold,
                           std::function<const Lanes*()> lanes, Runtime::Held held) {
    const auto end = std::chrono::steady_clock::now() + kHoldPatience;
    while (!hold.expired() && !site->closed) {
        auto cgroups = freezers_for(*site, lanes(), hold.lock()->selects);
        if (cgroups || !may_pass(cgroups.error()) || std::chrono::steady_clock::now() >= end) {
            hold.lock()->granted = cgroups.has_value();
            held(std::move(cgroups));
            co_return;
        }
        co_await site->holds.changed().wait_until(end);
    }
}

void thaw_containers(const Settings& settings) {
    for (const auto& name : known_to_runc(settings.runc_root, settings.name_space)) {
        const auto cgroup = freezer_of(settings, name);
        if (cgroup.empty()) continue;
        if (const auto thawed = copier::thaw(cgroup); !thawed) {
            spdlog::error("{}", thawed.error().detail);
        }
    }
}

}  // namespace shoal::host::ctrd
