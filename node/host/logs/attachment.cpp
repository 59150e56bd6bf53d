#include "node/host/logs/attachment.h"

#include "node/host/logs/layout.h"
#include "node/host/logs/log_stream.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>

namespace shoal::host::logs {
namespace {

std::string marker_path(const std::string& folder, const std::string& state) {
    return folder + kStreams[0] + "." + state;
}

bool has_output(const std::string& folder) {
    return std::any_of(kStreams.begin(), kStreams.end(),
                       [&](const char* stream) { return LogStream{folder + stream}.end() > 0; });
}

}  // namespace

std::optional<Attachment> attachment_of(const std::string& folder) {
    // The order is that of the renames, so a concurrent rename cannot hide the marker.
    for (const auto* state : {"open", "complete", "damaged"}) {
        std::ifstream marker{marker_path(folder, state)};
        std::string run;
        if (std::getline(marker, run)) return Attachment{std::move(run), state};
    }
    return std::nullopt;
}

Result<void> attach(const std::string& folder, const std::string& run) {
    const auto before = attachment_of(folder);
    std::error_code error;
    if (before && before->run == run && has_output(folder)) {
        std::filesystem::rename(marker_path(folder, before->state), marker_path(folder, "damaged"),
                                error);
        if (!error) return {};
        return fail(Errc::Io, "log folder " + folder + ": " + error.message());
    }
    remove_log_files(folder);
    std::filesystem::create_directories(folder, error);
    if (std::ofstream{marker_path(folder, "open")} << run << std::endl) return {};
    const int why = errno;
    return fail(why == ENOSPC ? Errc::Full : Errc::Io,
                "log folder " + folder + ": " + std::strerror(why));
}

}  // namespace shoal::host::logs
