// The check of Docker's containers, and a step of an import, as the API returns them.
#pragma once

#include "node/api/responses/codec.h"

namespace shoal::api {

// A container that writes to one of the paths, or to the namesake of one of the new volumes.
struct DockerWriter {
    std::string container{};
    std::string service{};
    bool running = false;  // otherwise it starts again with the daemon
    bool blocks = false;   // otherwise it deserves only a warning
    std::string source{};  // what the container mounts
    std::string path{};    // Exactly one of `path` and `volume` is set.
    std::string volume{};
};

struct DockerReport {
    bool found = false;     // There are signs of Docker on this machine.
    std::string problem{};  // why the lists may be incomplete
    std::vector<DockerWriter> writers{};
    // The paths of the namesakes of new volumes that have data and no writer.
    std::map<std::string, std::string> idle_volumes{};
    std::vector<std::string> importing{};  // the unfinished imports of that data
};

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
    std::vector<std::string> differences{};       // between the file and what Docker runs
};

struct ImportStep {
    std::vector<std::string> progress{};
    std::optional<ImportReport> result{};
};

}  // namespace shoal::api
