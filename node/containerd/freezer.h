// The freezer cgroups of containers. containerd's own Pause is not used, because its Resume hangs
// if a health check starts at the same time.
#pragma once

#include "node/containerd/lane.h"

#include <functional>
#include <map>
#include <memory>

namespace shoal::host::ctrd {

using Lanes = std::map<placement::ContainerId, std::shared_ptr<Lane>>;

// Waits until the selected containers are idle, grants the hold, and passes their cgroups to
// `held`. `lanes` returns null while it is not known what runs.
Awaitable<void> grant_hold(std::shared_ptr<Site> site, std::weak_ptr<Holds::Hold> hold,
                           std::function<const Lanes*()> lanes, Runtime::Held held);

// Thaws what an agent and its copier have left frozen. It does not need containerd.
void thaw_containers(const Settings& settings);

}  // namespace shoal::host::ctrd
