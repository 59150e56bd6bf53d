// A backup target as a client sends it, and the export of a cluster as a target returns it.
#include "node/base/check.h"
#include "node/host/features/backups/cluster_export.h"

#include <string>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    namespace backup = shoal::host::backup;
    const std::string text{data, data + size};
    if (const auto server = backup::ssh_server_of(text)) {
        // Both become words of the ssh command.
        SHOAL_CHECK(!server->login.starts_with('-'));
        SHOAL_CHECK((server->login + server->port).find_first_of(" \t\n\"'\\") ==
                    std::string::npos);
    }
    if (const auto target = backup::parse_target(nlohmann::json::parse(text, nullptr, false))) {
        SHOAL_CHECK(!backup::redact(text, *target).empty());
    }
    if (const auto state = backup::parse_export(text)) {
        const auto again = backup::parse_export(backup::encode_export(*state));
        SHOAL_CHECK(again && again->volumes == state->volumes &&
                    again->jobs.size() == state->jobs.size() &&
                    again->entries.size() == state->entries.size());
    }
    return 0;
}
