// Calls providers from the loop. An unused runner has no thread and no timer.
#pragma once

#include "node/base/time.h"
#include "node/host/providers/provider.h"
#include "node/job/provider_name.h"

#include <atomic>
#include <functional>
#include <map>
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

    // Says whether this node can use the provider. It is meant to be polled: it returns the last
    // result of looking for the program, and looks again in the background at most every 2 seconds.
    // Until the first result, and only then, the error has the code Errc::Unavailable.
    [[nodiscard]] Result<void> check(const std::string& name);

    // Makes the same checks afresh, and runs the program. `done` is called later, on the loop.
    // Calls run in order if they have the same provider and the same argument after the verb.
    void call(const std::string& name, std::vector<std::string> arguments, Done done);

private:
    struct Lookup {
        Result<std::string> program = fail(Errc::Unavailable, "the provider is being checked");
        Instant next{};
        bool is_running = false;
    };

    void run(const std::string& place, std::function<Result<std::string>()> work, Done done);

    const Member& member_;
    std::map<std::string, Lookup> lookups_;  // by name
    std::shared_ptr<std::atomic<bool>> is_alive_ = std::make_shared<std::atomic<bool>>(true);
};

}  // namespace shoal::host::providers
