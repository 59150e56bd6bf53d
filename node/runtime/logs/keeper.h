// All work on the logs of containers, on a thread of its own: notes about once a second how long
// the files are, keeps them small, removes old ones and reads pages.
//
// So a slow or full disk delays logs and nothing else of the node.
#pragma once

#include "node/platform/sys/alarm.h"
#include "node/runtime/logs/live.h"
#include "node/runtime/logs/page.h"
#include "node/runtime/logs/sweep.h"

#include <asio/io_context.hpp>
#include <asio/thread_pool.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace shoal::host::logs {

class Keeper {
public:
    struct Birth {
        std::string root{};
        // Asked on the loop: what is new of the containers that may still write, and ms since 1970.
        std::function<LiveNews()> live{};
        std::function<std::int64_t()> wall_ms{};
        std::chrono::milliseconds note_every{1'000};
        std::chrono::milliseconds sweep_every{60'000};
        std::uint64_t generation_max = 16U << 20U;
        Keeping keeping{};
        // How long unread output of an attached container is kept after its reader's last request.
        // A reader that is only slow keeps asking.
        std::chrono::milliseconds reader_timeout{60'000};
    };

    // Works as long as it lives; nothing of it happens on the loop afterwards.
    Keeper(asio::io_context& loop, Birth birth);
    ~Keeper();
    Keeper(const Keeper&) = delete;
    Keeper& operator=(const Keeper&) = delete;

    // `done` is called on the loop, unless the keeper ends first.
    void read(Question question, std::function<void(Page)> done);

private:
    class Work;

    void arm();
    void pass_news();
    void look_after();

    asio::io_context& loop_;
    Birth birth_;
    Alarm alarm_;
    std::shared_ptr<Work> work_;
    std::chrono::steady_clock::time_point next_sweep_{};
    asio::thread_pool thread_{1};
};

}  // namespace shoal::host::logs
