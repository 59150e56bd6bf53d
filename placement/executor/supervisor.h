// The executor's side of pods and probes, for one replica during one input: it steps the replica's
// pod, and decides whether the replica is ready.
#pragma once

#include "placement/executor/executor.h"
#include "placement/executor/pod.h"

#include <functional>
#include <string>
#include <vector>

namespace shoal::placement {

class Executor::Supervisor {
public:
    // The executor must have a promise for `id`.
    Supervisor(Executor& executor, Instant now, const ContainerId& id, Effects& out);

    // Gives each pod its running containers. The others become orphans.
    static void adopt_pods(Executor& executor, Instant now,
                           const std::vector<ContainerReport>& containers, Effects& out);

    // Takes the pod's running containers from the orphans. The next tick starts the missing ones.
    void adopt_pod(bool main_runs);

    // The replica may have ended when this returns.
    void step_pod(const std::function<void(Pod&, PodStep&)>& event = {});

    // A promise keeps its capacity, ports and volumes until all its containers are gone. Returns
    // false if that is so already.
    bool winds_down_pod();

    // The promise remains, and so do the other containers of a pod.
    void stop_main(StopReason reason);

    [[nodiscard]] HookRunner pre_stop_hooks(Instant at) const;

    void begin_probes(bool adopted);

    // Returns true, and publishes the reason, if a probe or another container keeps the replica
    // from being healthy.
    bool is_held_back();

    // Returns false if the report belongs to the main container's health check or to its hooks.
    bool probed(const CheckReport& report);

private:
    [[nodiscard]] Health health_before_adoption() const;
    void review_readiness();
    void show_state(ClaimState state, StatusText detail);

    Executor& executor_;
    Instant now_;
    ContainerId id_;
    Effects& out_;
};

}  // namespace shoal::placement
