// Threads for work that may have to wait for a disk. The loop must never wait: it answers the pings
// of other nodes.
//
// Work on one place is done in order. Places do not wait for each other, so a dead disk blocks only
// the threads of its own places.
#pragma once

#include "node/base/result.h"
#include "node/platform/sys/contained.h"

#include <asio/any_io_executor.hpp>
#include <asio/steady_timer.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

namespace shoal::host {

class Disks {
public:
    struct Errand {
        std::string place{};  // a path, or whatever else has to be in order
        std::string what{};   // "making a volume"
        // Then `done` hears TimedOut; the work may be carried out all the same. 0: no end.
        std::chrono::milliseconds patience{0};
    };

    // `done` is called on this executor, from whose thread everything here is to be called.
    explicit Disks(asio::any_io_executor loop);
    ~Disks();
    Disks(const Disks&) = delete;
    Disks& operator=(const Disks&) = delete;

    // Calls `work` on a thread, and `done` with the Result it returned. `work` owns all it uses: it
    // may outlive everything else. `done` is destroyed without a call if this is closed before.
    template <class Work, class Done>
    void run(Errand errand, Work work, Done done) {
        using Out = std::invoke_result_t<Work&>;
        const auto out = std::make_shared<std::optional<Out>>();
        auto task = [out, what = errand.what, work = std::move(work)]() mutable {
            *out = contained(what, work);
        };
        auto answer = [out, done = std::move(done)](const Error* unfinished) mutable {
            done(unfinished != nullptr ? Out{fail(*unfinished)} : std::move(**out));
        };
        ask(std::move(errand), std::move(task), std::move(answer));
    }

    // Waits a moment for work under way and leaves alone what hangs. Work that has not begun, and
    // all further work, is dropped.
    void close();

    // Threads of this process that a disk still holds.
    [[nodiscard]] static std::size_t busy();

private:
    using Task = std::function<void()>;
    using Answer = std::function<void(const Error* unfinished)>;
    struct Threads;

    struct Waiting {
        Answer answer{};
        asio::any_io_executor loop{};  // has work as long as somebody waits
        std::unique_ptr<asio::steady_timer> end{};
    };

    void ask(Errand errand, Task task, Answer answer);
    void finish(std::uint64_t ticket, const Error* unfinished);

    asio::any_io_executor loop_;
    std::shared_ptr<Threads> threads_;
    std::uint64_t last_ = 0;
    std::map<std::uint64_t, Waiting> waiting_;
    std::shared_ptr<Disks*> alive_;  // held weakly by what comes back
};

}  // namespace shoal::host
