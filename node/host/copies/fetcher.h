// The standby's side of a round: asks the holder, and connects it with a receiver.
#pragma once

#include "node/host/copies/copy_files.h"
#include "node/host/copies/worker.h"

#include <memory>
#include <set>
#include <string>
#include <vector>

namespace shoal::host::copies {

[[nodiscard]] std::vector<std::string> names_of(const Volumes& ids);

class Fetcher {
public:
    explicit Fetcher(const Dependencies& dependencies) : dependencies_(dependencies) {}

    // Starts or ends the worker, which must not outlive this object. It also fetches the images of
    // the volumes' jobs. The target of a move does that first, while the replicas still run.
    void fetch(const placement::CopyTask& task, const std::weak_ptr<Worker>& worker);

private:
    void prefetch(const std::string& image);
    void connect_after(std::set<std::string> images, const placement::CopyTask& task,
                       const std::weak_ptr<Worker>& worker);
    void receive(const placement::CopyTask& task, const Result<http::Response>& response,
                 Worker& worker) const;

    const Dependencies& dependencies_;
    std::shared_ptr<std::set<std::string>> prefetching_ = std::make_shared<std::set<std::string>>();
};

}  // namespace shoal::host::copies
