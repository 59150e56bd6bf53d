// What a node remembers of each import, so that it can continue or undo it after a crash.
#pragma once

#include "node/platform/view/cluster_view.h"

#include <map>
#include <mutex>
#include <optional>

namespace shoal::host::imports {

// Each phase is on disk before its first action.
enum class Phase : std::uint8_t { Copying = 0, Stopping = 1, Installing = 2, Done = 3 };

[[nodiscard]] constexpr bool valid(Phase phase) {
    return phase <= Phase::Done;
}

struct Container {
    std::string id{};
    std::string name{};
    std::string service{};
    // The name of its image in the job. It is empty for a digest, which is exact already.
    std::string tag{};
    std::string image_id{};
    std::string image_name{};
    std::string started{};
    bool running = false;  // A record has this and the policy as they were before the import.
    std::string policy{};
    std::uint32_t retries = 0;
    std::uint32_t depth = 0;  // It is higher than that of the services that it depends on.
};

auto fields(Is<Container> auto& v) {
    return std::tie(v.id, v.name, v.service, v.tag, v.image_id, v.image_name, v.started, v.running,
                    v.policy, v.retries, v.depth);
}

struct Record {
    Phase phase = Phase::Copying;
    SubmissionId release{};
    std::string path{};  // of `volume import`
    std::vector<Container> containers{};
    std::map<std::string, std::string> images{};  // "NAME DOCKER-ID" -> the pinned image
    std::uint64_t copy = 0;                       // which becomes the volumes
};

auto fields(Is<Record> auto& v) {
    return std::tie(v.phase, v.release, v.path, v.containers, v.images, v.copy);
}

// Whether the jobs of the import were ever written.
[[nodiscard]] bool is_released(const ClusterView& cluster, const std::string& name,
                               const Record& record);

// One file for each project or volume. Any thread may use it; only the constructor and put() block.
class Records {
public:
    explicit Records(std::string directory);

    [[nodiscard]] std::optional<Record> find(const std::string& name) const;
    [[nodiscard]] std::map<std::string, Record> unfinished(const ClusterView& cluster) const;
    // Without a record, it removes the file.
    Result<void> put(const std::string& name, const std::optional<Record>& record);

private:
    std::string directory_;
    mutable std::mutex mutex_;
    std::map<std::string, Record> all_;
};

}  // namespace shoal::host::imports
