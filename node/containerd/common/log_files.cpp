#include "node/containerd/common/log_files.h"

#include "node/api/attached.h"
#include "node/base/ascii.h"
#include "node/runtime/logs/attachment.h"
#include "node/runtime/logs/layout.h"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <string_view>
#include <sys/stat.h>
#include <unistd.h>

namespace shoal::host::ctrd {
namespace {

Error log_failed(const std::string& path, int error) {
    return {error == ENOSPC ? Errc::Full : Errc::Io,
            "log file " + path + ": " + std::strerror(error)};
}

// A path as a URI has it.
std::string escaped(const std::string& path) {
    return url_escaped(path, "/-._");
}

}  // namespace

LogFiles log_files(const std::string& root, const placement::ContainerId& id) {
    const auto folder = logs::folder_of(root, id);
    return {folder + logs::kStreams[0], folder + logs::kStreams[1]};
}

LogFiles output_of(const LogFiles& files, const std::string& writer) {
    if (writer.empty()) return files;
    const auto uri =
        "binary://" + escaped(writer) + "?out=" + escaped(files.out) + "&err=" + escaped(files.err);
    return {uri, uri};
}

std::string attached_run(const placement::StartContainer& request, const std::string& writer) {
    if (!request.id.name.empty()) return {};  // The client reads only the main container.
    const auto& labels = request.container.labels;
    const auto label = labels.find(api::kAttachedLabel);
    return label == labels.end() || writer.empty() ? std::string{} : label->second;
}

Result<void> make_log_files(const LogFiles& files, const std::string& run) {
    if (!run.empty()) {
        const auto folder = files.out.substr(0, files.out.rfind('/') + 1);
        if (auto attached = logs::attach(folder, run); !attached) return attached;
    }
    for (const auto& path : {files.out, files.err}) {
        std::error_code error;
        std::filesystem::create_directories(std::filesystem::path{path}.parent_path(), error);
        if (error) return fail(log_failed(path, error.value()));
        const int file =
            ::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0600);
        if (file < 0) return fail(log_failed(path, errno));
        ::close(file);
    }
    return {};
}

}  // namespace shoal::host::ctrd
