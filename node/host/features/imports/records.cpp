#include "node/host/features/imports/records.h"

#include "node/base/wire.h"
#include "node/host/core/operation.h"
#include "node/platform/sys/files.h"
#include "placement/model/project_release.h"

#include <spdlog/spdlog.h>

#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace shoal::host::imports {

bool is_released(const ClusterView& cluster, const std::string& name, const Record& record) {
    return record.phase == Phase::Done ||
           was_written(cluster, placement::release_name(name, record.release), record.release);
}

Records::Records(std::string directory) : directory_(std::move(directory)) {
    std::error_code absent;
    for (const auto& file : std::filesystem::directory_iterator{directory_, absent}) {
        if (file.path().extension() != ".record") continue;
        const auto record =
            read_private_file(file.path(), 8U << 20U).and_then([](const auto& text) {
                return wire::decode<Record>(to_blob(text).view());
            });
        if (record) all_[file.path().stem()] = *record;
        if (!record) spdlog::warn("{} is ignored: {}", file.path().string(), record.error().detail);
    }
}

std::optional<Record> Records::find(const std::string& name) const {
    const std::lock_guard lock{mutex_};
    return all_.contains(name) ? std::optional{all_.at(name)} : std::nullopt;
}

std::map<std::string, Record> Records::unfinished(const ClusterView& cluster) const {
    const std::lock_guard lock{mutex_};
    std::map<std::string, Record> out;
    for (const auto& [name, record] : all_) {
        if (!is_released(cluster, name, record) && cluster.view().jobs_of(name).empty())
            out[name] = record;
    }
    return out;
}

Result<void> Records::put(const std::string& name, const std::optional<Record>& record) {
    const auto path = directory_ + "/" + name + ".record";
    if (::mkdir(directory_.c_str(), 0700) == 0) (void)sync_directory(directory_ + "/..");
    if (!record && ::unlink(path.c_str()) != 0 && errno != ENOENT)
        return fail(io_error("removing", path));
    auto done =
        record ? write_private_file(path, wire::encode(*record)) : sync_directory(directory_);
    if (!done) return done;
    const std::lock_guard lock{mutex_};
    all_.erase(name);
    if (record) all_[name] = *record;
    return {};
}

}  // namespace shoal::host::imports
