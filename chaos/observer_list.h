// An ObserverList passes every event on to its observers, in the order in which they were added.
#pragma once

#include "chaos/cluster.h"

#include <vector>

namespace shoal::chaos {

class ObserverList final : public Observer {
public:
    void add(Observer& observer) { all_.push_back(&observer); }

    void stepped(Instant now, const Machine& machine, const agent::Input& input,
                 const agent::Effects& effects) override {
        for (Observer* observer : all_) {
            observer->stepped(now, machine, input, effects);
        }
    }

    void container_runs(Instant now, const Machine& machine,
                        const placement::ContainerId& id) override {
        for (Observer* observer : all_) {
            observer->container_runs(now, machine, id);
        }
    }

    void check_passed(Instant now, const Machine& machine,
                      const placement::ContainerId& id) override {
        for (Observer* observer : all_) {
            observer->check_passed(now, machine, id);
        }
    }

private:
    std::vector<Observer*> all_;
};

}  // namespace shoal::chaos
