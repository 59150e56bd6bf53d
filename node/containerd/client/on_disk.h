// For coroutines: work that may wait for a disk, which their thread must not.
#pragma once

#include "node/containerd/client/await.h"
#include "node/platform/sys/disks.h"

#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

namespace shoal::host::ctrd {

// What `work` returns, as Disks::run has it. Unavailable: nobody waits for disks any more.
template <class Work>
Awaitable<std::invoke_result_t<Work&>> on_disk(std::shared_ptr<Disks> disks, Disks::Errand errand,
                                               Work work) {
    // Wakes the coroutine that waits, also when the answer will never come.
    struct Sleeper {
        explicit Sleeper(Wake up) : wake(std::move(up)) {}

        ~Sleeper() { wake(); }

        Sleeper(const Sleeper&) = delete;
        Sleeper& operator=(const Sleeper&) = delete;

        Wake wake;
    };

    using Out = std::invoke_result_t<Work&>;
    const auto answer = std::make_shared<std::optional<Out>>();
    co_await suspend([&](Wake wake) {
        disks->run(std::move(errand), std::move(work),
                   [answer, sleeper = std::make_shared<Sleeper>(std::move(wake))](Out out) {
                       *answer = std::move(out);
                   });
    });
    if (!*answer) co_return fail(Errc::Unavailable, "the agent is stopping");
    co_return std::move(**answer);
}

}  // namespace shoal::host::ctrd
