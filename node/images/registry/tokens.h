// What registries accept as proof of who asks, kept as long as it lasts. For several threads.
#pragma once

#include "node/images/registry/challenge.h"
#include "node/images/registry/visit.h"

#include <chrono>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace shoal::host::registry {

class Tokens {
public:
    // The value of the header Authorization, or empty: nothing was asked for until now.
    [[nodiscard]] std::string known(const Visit& visit);

    // A token that answers the challenge and differs from `refused`. If several threads need the
    // same one, only one asks for it.
    [[nodiscard]] Outcome<std::string> get(Transfer& transfer, const Visit& visit,
                                           const Challenge& challenge, const std::string& refused);

private:
    using Clock = std::chrono::steady_clock;

    struct Slot {
        std::string value{};
        Clock::time_point until{};
        bool busy = false;  // somebody asks for it

        [[nodiscard]] bool is_good() const { return !value.empty() && Clock::now() < until; }
    };

    std::shared_ptr<Slot> slot_of(const Visit& visit);

    std::mutex mutex_{};
    std::condition_variable changed_{};
    std::map<std::string, std::shared_ptr<Slot>> slots_{};
};

}  // namespace shoal::host::registry
