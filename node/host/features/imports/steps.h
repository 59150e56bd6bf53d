// The steps of an import (README.md). Those of one name run in order, on a disk thread.
#pragma once

#include "node/api/endpoints/imports.h"
#include "node/host/features/backups/worker.h"
#include "node/host/features/imports/survey.h"

#include <atomic>

namespace shoal::host::imports {

struct Task {
    std::string id{};
    Request request{};
    std::atomic<bool> cancelled{false};
    std::vector<std::string> progress{};  // Only the loop uses this and the result.
    std::optional<Result<api::ImportReport>> result{};
};

Result<api::ImportReport> run_step(Task& task, backup::Worker& worker, Records& records);

}  // namespace shoal::host::imports
