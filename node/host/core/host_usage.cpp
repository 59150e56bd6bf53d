#include "node/host/core/host_usage.h"

#include "node/host/core/node_names.h"
#include "node/host/core/space_watch.h"

#include <fstream>
#include <thread>

namespace shoal::host {

api::HostUsage host_usage(const Member& member) {
    api::HostUsage out{.node = display_name(member.cluster(), member.cluster().self()),
                       .cpus = std::thread::hardware_concurrency(),
                       .disks = member.space().usage()};
    std::ifstream{"/proc/loadavg"} >> out.load1 >> out.load5 >> out.load15;
    std::ifstream memory{"/proc/meminfo"};
    std::string name;
    std::string unit;
    for (std::uint64_t kib = 0; std::getline(memory >> name >> kib, unit);) {
        if (name == "MemTotal:") out.memory_bytes = kib * 1024;
        if (name == "MemAvailable:") out.memory_available_bytes = kib * 1024;
    }
    return out;
}

}  // namespace shoal::host
