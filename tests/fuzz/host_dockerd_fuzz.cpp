// The responses and the configuration file of a Docker daemon. Nothing connects to a socket.
#include "node/base/check.h"
#include "node/host/features/imports/docker_client.h"
#include "node/host/features/imports/docker_daemon.h"

#include <string>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    namespace host = shoal::host;
    const std::string text{data, data + size};
    (void)host::parse_docker_platform(text);
    (void)host::parse_docker_details(text);
    if (const auto containers = host::parse_docker_containers(text)) {
        for (const auto& container : *containers) {
            SHOAL_CHECK(!container.id.empty());
        }
    }
    if (const auto volumes = host::parse_docker_volumes(text)) SHOAL_CHECK(!volumes->contains(""));
    if (const auto daemon = host::parse_docker_config(text))
        SHOAL_CHECK(!daemon->pid_file.empty() && !daemon->data_root.empty());
    return 0;
}
