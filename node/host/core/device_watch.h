// Tells the agent which devices this host has, at the start and whenever one comes or goes.
#pragma once

#include "node/platform/sys/alarm.h"
#include "node/platform/sys/disks.h"
#include "placement/model/devices.h"

#include <asio/io_context.hpp>

#include <functional>
#include <memory>
#include <optional>

namespace shoal::host {

class DeviceWatch {
public:
    using Tell = std::function<void(const placement::HostDevices&)>;

    DeviceWatch(asio::io_context& loop, std::shared_ptr<Disks> disks, Tell tell);

    // Looks now, and again every few seconds.
    void look();

private:
    std::shared_ptr<Disks> disks_;
    Tell tell_;
    Alarm alarm_;
    std::optional<placement::HostDevices> told_;
    std::shared_ptr<DeviceWatch*> alive_;
};

}  // namespace shoal::host
