// Runs the work on copies, one piece at a time for each directory.
#pragma once

#include "node/host/copies/fetcher.h"
#include "node/host/copies/senders.h"

#include <functional>
#include <map>
#include <memory>
#include <string>

namespace shoal::host::copies {

class Tasks {
public:
    using Step = std::function<void(const std::shared_ptr<Worker>&)>;

    Tasks(const Dependencies& dependencies, Senders& senders)
        : dependencies_(dependencies), senders_(senders), fetcher_(dependencies) {}

    void carry_out(const placement::CopyTask& task);
    // `step` starts or ends the worker. Earlier work on the directory is killed, and never reports.
    void run(const std::string& directory, const Step& step, Worker::Done done);

    [[nodiscard]] bool is_busy(const std::string& directory) const {
        return workers_.contains(directory);
    }

    // Registers the complete copies that have no record: all of them, or `only` that one.
    void register_found(CopyId only = 0);

private:
    void start(const placement::CopyTask& task, const std::shared_ptr<Worker>& worker);
    void swap(const placement::CopyTask& task, std::size_t released,
              const std::weak_ptr<Worker>& weak);
    void register_copy(const FoundCopy& copy);

    const Dependencies& dependencies_;
    Senders& senders_;
    Fetcher fetcher_;
    std::map<std::string, std::shared_ptr<Worker>> workers_;
};

}  // namespace shoal::host::copies
