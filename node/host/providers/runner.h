// Calls providers from the loop. An unused runner has no thread and no timer.
#pragma once

#include "node/host/providers/provider.h"
#include "node/job/provider_name.h"

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host {
class Member;
}  // namespace shoal::host

namespace shoal::host::providers {

// Returns the provider with its credentials, which are empty if it has no secret.
[[nodiscard]] Result<Provider> load_provider(const Member& member, const std::string& name);

class Runner {
public:
    using Done = std::function<void(const Result<std::string>&)>;

    // The member must outlive the runner.
    explicit Runner(const Member& member) : member_(member) {}

    // Kills the programs that still run. No callback follows.
    ~Runner() { *is_alive_ = false; }

    Runner(const Runner&) = delete;
    Runner& operator=(const Runner&) = delete;

    // `done` is called later, on the loop.
    // Calls run in order if they have the same provider and the same argument after the verb.
    void call(const std::string& name, std::vector<std::string> arguments, Done done);

private:
    const Member& member_;
    std::shared_ptr<std::atomic<bool>> is_alive_ = std::make_shared<std::atomic<bool>>(true);
};

}  // namespace shoal::host::providers
