// Keeps pauses apart from the work on the paused containers, and from each other: Runtime::hold().
#pragma once

#include "node/containerd/client/gate.h"
#include "node/runtime/runtime.h"

#include <cstdint>
#include <memory>
#include <vector>

namespace shoal::host::ctrd {

class Holds {
public:
    struct Hold {
        Runtime::Selector selects{};
        bool granted = false;
    };

    // Health checks also wait for a hold that is not granted yet, because they could starve it.
    enum class Work : std::uint8_t { HealthCheck, Other };

    explicit Holds(const asio::any_io_executor& executor)
        : changed_(std::make_shared<Gate>(executor)) {}

    // Waits until the container is not held. It is not held again until the result is dropped.
    Awaitable<std::shared_ptr<void>> enter(placement::ContainerId id, Work work = Work::Other);

    // The hold lasts until the result is dropped.
    [[nodiscard]] std::shared_ptr<Hold> add(const Runtime::Selector& selects);
    // True if the container is worked on, or if a granted hold selects it.
    [[nodiscard]] bool is_taken(const placement::ContainerId& id) const;

    [[nodiscard]] Gate& changed() const { return *changed_; }

private:
    [[nodiscard]] bool is_held(const placement::ContainerId& id, Work work) const;

    std::shared_ptr<Gate> changed_;
    std::vector<std::weak_ptr<Hold>> holds_;
    std::vector<std::weak_ptr<placement::ContainerId>> entered_;
};

}  // namespace shoal::host::ctrd
