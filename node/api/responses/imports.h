// A step of an import from Docker or from a directory, as the API returns it.
#pragma once

#include "node/api/responses/codec.h"

namespace shoal::api {

struct ImportContainer {
    std::string name{};
    std::string service{};
    std::string image{};
    std::string restart{};  // This and `running` are as they were before the import.
    bool running = false;
};

struct ImportVolume {
    std::string name{};
    std::string source{};
    std::uint64_t size = 0;
};

struct ImportReport {
    std::string release{};
    bool deployed = false;
    std::vector<ImportContainer> containers{};
    std::vector<ImportVolume> volumes{};
    std::map<std::string, std::string> images{};  // pinned, by service
};

}  // namespace shoal::api
