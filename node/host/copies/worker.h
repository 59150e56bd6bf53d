// Supervises one child process of the copier from the loop, including the pause that it asks for.
#pragma once

#include "node/host/copies/dependencies.h"
#include "node/platform/sys/alarm.h"
#include "node/volumes/copier/copier.h"

#include <asio/posix/stream_descriptor.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host::copies {

// Its owner has the only lasting reference. Dropping it kills the child, and reports nothing.
class Worker : public std::enable_shared_from_this<Worker> {
public:
    using Done = std::function<void(const copier::Event&)>;

    // `done` is called once, from the loop, when the child is gone and nothing is frozen. A sender
    // needs `writers`, the containers that it pauses.
    Worker(const Dependencies& dependencies, Done done, Runtime::Selector writers = {});
    ~Worker();
    Worker(const Worker&) = delete;
    Worker& operator=(const Worker&) = delete;

    // Does nothing after end().
    void start(const copier::Task& task, int stream = os::kDiscard);

    // Kills the child, if there is one. It begins no further read or write after this call.
    void end(const std::string& error) { finish({.error = error}); }

    [[nodiscard]] bool has_ended() const { return ended_; }

private:
    void await_events();
    void read_events();
    void hold_writers();
    void freeze(Result<std::vector<std::string>> cgroups);
    void fail_pause(const std::string& error);
    void thaw() const;
    void finish(const copier::Event& result);

    const Dependencies& dependencies_;
    Done done_;
    Runtime::Selector writers_;
    std::shared_ptr<copier::Child> child_;
    asio::posix::stream_descriptor control_;
    std::chrono::milliseconds max_pause_{};
    std::shared_ptr<void> hold_;
    std::vector<std::string> frozen_;
    Alarm late_;
    bool ended_ = false;
};

[[nodiscard]] Result<std::pair<os::Descriptor, os::Descriptor>> make_socket_pair();
[[nodiscard]] std::shared_ptr<Pipe> as_pipe(asio::io_context& loop, os::Descriptor socket);

}  // namespace shoal::host::copies
