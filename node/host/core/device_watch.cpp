#include "node/host/core/device_watch.h"

#include "node/platform/sys/period.h"
#include "node/runtime/oci/devices.h"
#include "node/runtime/oci/vendor.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::chrono::seconds kEvery{10};

Result<placement::HostDevices> devices_here() {
    placement::HostDevices out{oci::device_names()};
    auto described = oci::vendor_names();
    std::move(described.begin(), described.end(), std::back_inserter(out.names));
    std::sort(out.names.begin(), out.names.end());
    return out;
}

}  // namespace

DeviceWatch::DeviceWatch(asio::io_context& loop, std::shared_ptr<Disks> disks, Tell tell)
    : disks_(std::move(disks)),
      tell_(std::move(tell)),
      alarm_(loop),
      alive_(std::make_shared<DeviceWatch*>(this)) {}

void DeviceWatch::look() {
    // What vendors describe is on a disk.
    disks_->run({"devices", "looking for devices"}, devices_here,
                [weak = std::weak_ptr{alive_}](const Result<placement::HostDevices>& found) {
                    const auto self = weak.lock();
                    if (!self) return;
                    auto& watch = **self;
                    watch.alarm_.set_at(period_end(kEvery), [&watch] { watch.look(); });
                    if (!found || watch.told_ == *found) return;
                    watch.told_ = *found;
                    watch.tell_(*found);
                });
}

}  // namespace shoal::host
