// Tells systemd when the agent is ready and, if asked to, that it still runs (sd_notify(3)).
#pragma once

#include "node/platform/sys/alarm.h"

#include <asio/io_context.hpp>

#include <chrono>
#include <optional>
#include <string>

namespace shoal::host {

class Starter {
public:
    // systemd sets the environment; what this process starts does not get it.
    explicit Starter(asio::io_context& loop);

    // The agent is ready. From now on the loop reports three times per watchdog period that it
    // runs. If it does not, systemd restarts the agent.
    void tell_ready();

private:
    void feed();

    std::string path_;  // empty: nobody asked
    std::optional<std::chrono::microseconds> patience_;
    Alarm alarm_;
};

}  // namespace shoal::host
