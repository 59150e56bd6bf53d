#include "node/host/features/gateway/directory.h"

#include "node/base/ascii.h"
#include "node/os/descriptor.h"
#include "node/platform/sys/files.h"

#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <sys/stat.h>
#include <unistd.h>

namespace shoal::host::gateway {
namespace {

// The files are derived from the cluster state at every start, so they are not synced.
Result<void> replace_file(const std::string& path, std::string_view content) {
    const auto temporary = path + ".new";
    const os::Descriptor file{
        ::open(temporary.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600)};
    if (!file.open()) return fail(io_error("creating", temporary));
    while (!content.empty()) {
        const auto size = ::write(file.get(), content.data(), content.size());
        if (size < 0) return fail(io_error("writing", temporary));
        content.remove_prefix(static_cast<std::size_t>(size));
    }
    if (::rename(temporary.c_str(), path.c_str()) != 0) return fail(io_error("replacing", path));
    return {};
}

void delete_other_files(const std::string& directory, const shoal::gateway::Files& files) {
    std::error_code error;
    for (std::filesystem::directory_iterator at{directory, error}, end; !error && at != end;
         at.increment(error)) {
        const std::string name = at->path().filename();
        if (!files.contains(name) && name != "pid" && at->is_regular_file(error))
            ::unlink(at->path().c_str());
    }
}

}  // namespace

Directory::Directory(const std::string& agent_socket) {
    std::error_code ignored;
    path_ = std::filesystem::absolute(agent_socket, ignored).parent_path() / "gateway";
}

bool Directory::exists() const {
    return host::exists(path_);
}

pid_t Directory::master_pid() const {
    return parse_number<pid_t>(trim(read("pid"), " \n")).value_or(0);
}

bool Directory::has_master() const {
    const pid_t pid = master_pid();
    return pid > 1 && ::kill(pid, 0) == 0;
}

std::string Directory::read(const std::string& name) const {
    std::ifstream file{path_of(name)};
    std::string out;
    std::getline(file, out, '\0');
    return out;
}

Result<void> Directory::create(const std::optional<shoal::gateway::WorkerUser>& user) const {
    for (const auto& path : {path_, path_of("open")}) {
        if (::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST)
            return fail(io_error("creating", path));

        struct stat facts {};

        if (::lstat(path.c_str(), &facts) != 0 || !S_ISDIR(facts.st_mode) ||
            facts.st_uid != ::geteuid()) {
            return fail(Errc::Denied, path + " is not a directory of the agent's user; remove it");
        }
        if (user &&
            (::chown(path.c_str(), 0, user->gid) != 0 || ::chmod(path.c_str(), 0710) != 0)) {
            return fail(io_error("sharing", path));
        }
    }
    return {};
}

Result<void> Directory::share(const std::string& name,
                              const std::optional<shoal::gateway::WorkerUser>& user) const {
    const auto path = path_of(name);
    if (::chmod(path.c_str(), 0600) != 0 ||
        (user && ::chown(path.c_str(), user->uid, user->gid) != 0)) {
        return fail(io_error("sharing", path));
    }
    return {};
}

Result<void> Directory::write(const shoal::gateway::Files& files,
                              shoal::gateway::Files& written) const {
    for (const bool is_last : {false, true}) {
        for (const auto& [name, content] : files) {
            const auto known = written.find(name);
            if (is_last != (name == shoal::gateway::kConfigFile)) continue;
            if (known != written.end() && known->second == content) continue;
            if (auto done = replace_file(path_of(name), content); !done) return done;
            written[name] = content;
        }
    }
    std::erase_if(written, [&](const auto& file) { return !files.contains(file.first); });
    delete_other_files(path_, files);
    return {};
}

os::Descriptor Directory::open_log_pipe() const {
    constexpr int kCapacity = 1024 * 1024;
    const auto path = path_of("log.pipe");
    (void)::mkfifo(path.c_str(), 0600);
    os::Descriptor pipe{::open(path.c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC)};
    if (pipe.open()) (void)::fcntl(pipe.get(), F_SETPIPE_SZ, kCapacity);
    return pipe;
}

void Directory::remove_socket(const std::string& name) const {
    ::unlink(path_of(name).c_str());
}

void Directory::remove() const {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
}

}  // namespace shoal::host::gateway
