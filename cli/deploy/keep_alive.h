// Repeats a request while this process is blocked, so that a node can tell a slow client from one
// that is gone.
#pragma once

#include "cli/client/client.h"

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <string>
#include <thread>

namespace shoal::cli {

class KeepAlive {
public:
    KeepAlive(Client::Settings settings, std::chrono::milliseconds interval);
    ~KeepAlive();
    KeepAlive(const KeepAlive&) = delete;
    KeepAlive& operator=(const KeepAlive&) = delete;

    // Sends `request` to `node` after each interval in which this is not called again. The answers
    // are dropped.
    void repeat(std::string node, Request request);

private:
    void run();

    Client::Settings settings_;
    std::chrono::milliseconds interval_;
    std::mutex mutex_;
    std::condition_variable ended_;
    bool is_ending_ = false;
    std::string node_{};
    Request request_{};
    std::chrono::steady_clock::time_point due_{};
    std::thread thread_{};
};

}  // namespace shoal::cli
