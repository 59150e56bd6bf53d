#include "node/host/core/host_usage.h"

#include "node/host/core/node_names.h"
#include "node/host/core/space_watch.h"
#include "node/runtime/oci/usage.h"

#include <fstream>
#include <thread>

namespace shoal::host {

api::HostUsage host_usage(const Member& member) {
    api::HostUsage out{.node = display_name(member.cluster(), member.cluster().self()),
                       .cpus = std::thread::hardware_concurrency(),
                       .disks = member.space().usage()};
    std::ifstream{"/proc/loadavg"} >> out.load1 >> out.load5 >> out.load15;
    const auto memory = oci::read_host_memory();
    out.memory_bytes = memory.total_bytes;
    out.memory_available_bytes = memory.available_bytes;
    return out;
}

}  // namespace shoal::host
