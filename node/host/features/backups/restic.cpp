#include "node/host/features/backups/restic.h"

#include "node/base/ascii.h"
#include "node/os/process.h"
#include "node/platform/sys/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>

namespace shoal::host::backup {
namespace {

constexpr std::size_t kShortId = 8;
constexpr const char* kCannotOpen = "restic cannot open the target";

struct ResticFiles {
    os::MemoryFile input, output, errors, key, hosts, ssh_log, pid;
};

struct KnownFailure {
    const char* output;
    Errc code;
    const char* meaning;
};

// restic 0.14 exits with 1 for all of these. The first that matches counts.
constexpr auto kKnownFailures = std::to_array<KnownFailure>({
    {"wrong password", Errc::Malformed, "the password does not open the target"},
    {"already locked", Errc::Conflict,
     "another restic has locked the repository; if its machine is lost, that lock expires after 30 "
     "minutes"},
    {"Host key verification failed", Errc::Io, "the server's host key is not the known one"},
    {"Permission denied (", Errc::Io, "the server refuses the SSH key"},
    {"no space left", Errc::Full, "a disk is full"},
    {"/config: no such file", Errc::NotFound, "the target has no repository; is it mounted?"},
    {"config file: Lstat: file does not exist", Errc::NotFound, "the target has no repository"},
    {"config file: Stat: The specified", Errc::NotFound, "the target has no repository"},
    {"Stat: The specified bucket does not exist", Errc::NotFound, "the target has no repository"},
    {"repository does not exist", Errc::NotFound, "the target has no repository"},
});

// What restic prints if it cannot read stored data, or if the data is not what it has written.
constexpr std::array kDamageSigns{"ciphertext verification failed",
                                  "not found in repository",
                                  "invalid data returned",
                                  "wrong data returned",
                                  "Load(<data/",
                                  "repository contains errors"};

std::string cure_by_moving(const Repository& repository) {
    return fmt::format("move {}/{} away, and run {}'shoal backup now'", repository.target.url,
                       repository.name,
                       repository.name == "cluster" ? "'shoal backup init --replace' and " : "");
}

Error lost_config(const Repository& repository) {
    return {Errc::Io,
            "the repository is damaged\nits config file was lost or changed; write the original to "
            "that place again, or " +
                cure_by_moving(repository)};
}

// restic prints its final error last.
std::string without_middle(const std::string& text) {
    constexpr std::size_t kPart = 500;
    if (text.size() <= 2 * kPart) return text;
    return text.substr(0, kPart) + "\n...\n" + text.substr(text.size() - kPart);
}

Error restic_error(const Repository& repository, const std::string& summary,
                   const os::ExitStatus& status, const std::string& text) {
    constexpr int kSourceUnreadable = 3;
    if (status.code == os::kNotExecuted) {
        return {Errc::Io, "restic cannot be started on the node; install the package restic"};
    }
    const auto shown = without_middle(redact(text, repository.target));
    const auto failure = fmt::format("{}\n{}", summary, trim(shown, " \n"));
    // The text names files of the volume then, and one of them may be called config.
    if (status.code == kSourceUnreadable) return {Errc::Io, failure};
    const auto says = [&](const char* sign) { return text.find(sign) != std::string::npos; };
    if (says("config or key") || says("repository already contains")) {
        return lost_config(repository);
    }
    for (const auto& known : kKnownFailures) {
        if (says(known.output)) return {known.code, known.meaning};
    }
    if (std::none_of(kDamageSigns.begin(), kDamageSigns.end(), says)) return {Errc::Io, failure};
    Words cures;
    const bool is_shared = repository.name == "cluster";
    if (!is_shared) cures.emplace_back("try an older backup with --id");
    if (is_shared || repository.name.starts_with(repository.worker.cluster)) {
        cures.push_back("new backups would reuse the damaged data, so " +
                        cure_by_moving(repository));
    }
    return {Errc::Io,
            fmt::format("data in the target is damaged or unreadable\n{}\nif that repeats, {}",
                        failure, shoal::join(cures, "; "))};
}

// ssh closes the descriptors that it inherits, so it opens those of the agent. It logs to a file
// of its own, because restic may exit before it has passed on what ssh has printed.
std::string sftp_option(const SshServer& server, const ResticFiles& files) {
    return fmt::format(
        "--option=sftp.command=ssh -F /dev/null -oBatchMode=yes -oIdentitiesOnly=yes "
        "-oStrictHostKeyChecking=yes -oUpdateHostKeys=no -oGlobalKnownHostsFile=/dev/null "
        "-oUserKnownHostsFile=/proc/{0}/fd/{1} -i /proc/{0}/fd/{2} -oConnectTimeout=30 "
        "-oServerAliveInterval=30 -E /proc/{0}/fd/{3} -p {4} -s -- {5} sftp",
        ::getpid(), files.hosts.get(), files.key.get(), files.ssh_log.get(), server.port,
        server.login);
}

Words restic_environment(const Repository& repository, const Scratch& scratch) {
    const char* path = std::getenv("PATH");
    Words out{"RESTIC_REPOSITORY=" + repository.target.url + "/" + repository.name,
              "RESTIC_PASSWORD=" + repository.target.password,
              "RESTIC_CACHE_DIR=" + repository.worker.directory + "/cache",
              "TMPDIR=" + scratch.path,
              "TZ=UTC",
              fmt::format("PATH={}", path == nullptr ? "/usr/bin:/bin" : path)};
    for (const auto& [name, value] : repository.target.environment) {
        out.push_back(fmt::format("{}={}", name, value));
    }
    return out;
}

// A child inherits the agent's protection, with which the kernel would kill containers to make room
// for restic. This runs between fork and exec.
void volunteer_for_oom_kill() {
    const os::Descriptor score{::open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC)};
    [[maybe_unused]] const auto written = ::write(score.get(), "500", 3);
}

os::Process::Started start_restic(const Words& command, Words environment, const ResticFiles& files,
                                  const std::string& directory) {
    std::vector<char*> variables;
    for (auto& variable : environment) {
        variables.push_back(variable.data());
    }
    variables.push_back(nullptr);
    const auto prepare = [&, parent = ::getpid()] {
        const pid_t self = ::setsid();
        environ = variables.data();
        (void)::setpriority(PRIO_PROCESS, 0, 5);
        volunteer_for_oom_kill();
        const bool is_ready = ::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && ::getppid() == parent &&
                              ::write(files.pid.get(), &self, sizeof self) > 0 &&
                              ::chdir(directory.c_str()) == 0 &&
                              ::dup2(files.input.get(), STDIN_FILENO) >= 0 &&
                              ::dup2(files.output.get(), STDOUT_FILENO) >= 0 &&
                              ::dup2(files.errors.get(), STDERR_FILENO) >= 0;
        ::closefrom(STDERR_FILENO + 1);
        return is_ready;
    };
    return os::Process::start_after(prepare, command);
}

// The MiB that restic has read and written, or nothing if the kernel does not count them.
std::optional<std::uint64_t> restic_progress(const ResticFiles& files) {
    pid_t pid = 0;
    if (::pread(files.pid.get(), &pid, sizeof pid, 0) <= 0) return 0;
    std::ifstream counters{fmt::format("/proc/{}/io", pid)};
    std::string label;
    std::uint64_t read = 0;
    std::uint64_t written = 0;
    if (!(counters >> label >> read >> label >> written)) return std::nullopt;
    return (read + written) >> 20U;
}

std::string restic_messages(const ResticFiles& files) {
    auto out = files.ssh_log.content() + files.errors.content();
    std::erase(out, '\0');
    return out;
}

// restic 0.18 retries its first request for 15 minutes, even if the server refuses the key. A
// target that is only slow causes no such message, and so gets its time.
bool cannot_open_target(const ResticFiles& files, std::chrono::nanoseconds elapsed) {
    const auto messages = restic_messages(files);
    int retries = 0;
    for (const auto line : split(messages, '\n')) {
        if (!line.starts_with("Stat(<config/")) continue;
        retries = line.find("retrying") == std::string_view::npos ? 0 : retries + 1;
    }
    return retries >= (elapsed < std::chrono::seconds{20} ? 5 : 1);
}

// Returns why restic has to be killed, or an empty string once it has exited.
std::string supervise(Worker& worker, const os::Process& process, const ResticFiles& files) {
    constexpr off_t kOutputMax = off_t{512} << 20U;
    constexpr off_t kSshLogMax = off_t{1} << 20U;
    std::optional<std::uint64_t> progress;
    const auto started = std::chrono::steady_clock::now();
    auto progressed = started;
    while (!process.exits_within(std::chrono::milliseconds{200})) {
        const auto now = std::chrono::steady_clock::now();
        if (cannot_open_target(files, now - started)) return kCannotOpen;
        const auto current = restic_progress(files);
        if (std::exchange(progress, current) != current) progressed = now;
        if (now - progressed > std::chrono::minutes{current ? 15 : 1440}) {
            return "restic was stopped, because it made no progress";
        }
        if (::lseek(files.output.get(), 0, SEEK_CUR) > kOutputMax) return "restic prints too much";
        if (::lseek(files.ssh_log.get(), 0, SEEK_END) > kSshLogMax) return "ssh prints too much";
        if (!worker.sleep({})) return "the agent is stopping";
    }
    return {};
}

// restic takes a repository without its config file for a missing one.
Result<void> check_target_directory(const Repository& repository) {
    namespace fs = std::filesystem;
    const fs::path target{repository.target.url};
    if (!target.is_absolute()) return {};
    std::error_code ignored;
    if (fs::is_regular_file(target, ignored))
        return fail(Errc::Io, "the target is not a directory");
    if (fs::is_regular_file(target.parent_path(), ignored))
        return fail(Errc::Io, target.parent_path().string() + " is not a directory");
    const auto root = target / repository.name;
    if (fs::exists(root / "config", ignored) ||
        fs::directory_iterator{root / "snapshots", ignored} == fs::directory_iterator{}) {
        return {};
    }
    return fail(lost_config(repository));
}

Result<std::string> run_restic(const Repository& repository, const Words& arguments,
                               const std::string& input, const std::string& directory) {
    const Target& target = repository.target;
    if (const auto good = check_target_directory(repository); !good) return fail(good.error());
    const Scratch scratch{repository.worker};
    const ResticFiles files{};
    if (!files.input.fill(input) || !files.key.fill(target.ssh_key + "\n") ||
        !files.hosts.fill(target.known_hosts) || !files.errors.fix_size(65536) ||
        ::fchmod(files.key.get(), 0600) != 0) {
        return fail(io_error("preparing", "restic"));
    }
    Words command{"restic", "--quiet", "--cleanup-cache"};
    if (const auto server = ssh_server_of(target.url))
        command.push_back(sftp_option(*server, files));
    command.insert(command.end(), arguments.begin(), arguments.end());
    auto process = start_restic(command, restic_environment(repository, scratch), files, directory);
    if (!process) return fail(io_error("starting", "restic"));
    if (auto why = supervise(repository.worker, *process, files); !why.empty()) {
        process->send_signal(SIGKILL);
        if (why != kCannotOpen) return fail(Errc::Io, std::move(why));
        return fail(restic_error(repository, why, {}, restic_messages(files)));
    }
    const auto status = process->wait();
    if (!status.failed() && status.wait_error == 0) return files.output.content();
    const auto summary = fmt::format("restic {} {}", arguments.front(), os::describe(status));
    return fail(restic_error(repository, summary, status, restic_messages(files)));
}

Result<void> check_empty_repository(const Repository& fresh) {
    for (const auto& [kind, expected] : {std::pair{"keys", 1}, {"snapshots", 0}}) {
        const auto listed = fresh.run({"list", kind, "--no-lock"});
        if (!listed) return fail(listed.error());
        if (std::ranges::count(*listed, '\n') != expected) return fail(lost_config(fresh));
    }
    return {};
}

// The last line of restic's output that is JSON.
json last_json_line(const std::string& output) {
    json out = json::object();
    for (const auto line : split(output, '\n')) {
        auto parsed = json::parse(line, nullptr, false);
        if (parsed.is_structured()) out = std::move(parsed);
    }
    return out;
}

}  // namespace

Words Snapshot::values(const std::string& name) const {
    const auto prefix = name + "=";
    Words out;
    for (const auto& tag : tags) {
        if (tag.starts_with(prefix)) out.push_back(tag.substr(prefix.size()));
    }
    return out;
}

std::string Snapshot::value(const std::string& name) const {
    const auto all = values(name);
    return all.empty() ? "" : all.front();
}

WallTime Snapshot::run() const {
    return {parse_number<std::int64_t>(value("run")).value_or(0)};
}

std::int64_t Snapshot::order() const {
    return std::min(parse_number<std::int64_t>(value("order")).value_or(run().ms), INT64_MAX - 1);
}

std::string public_part(const std::string& failure) {
    return failure.substr(0, std::min<std::size_t>(failure.find('\n'), 300));
}

Result<std::string> Repository::run(const Words& arguments, const std::string& input,
                                    const std::string& directory) const {
    for (int attempt = 0;; ++attempt) {
        auto output = run_restic(*this, arguments, input, directory);
        if (output || output.error().code != Errc::Conflict || attempt == 8) return output;
        if (!worker.sleep(std::chrono::milliseconds{random_u64() % 5000} * attempt)) return output;
        (void)run_restic(*this, {"unlock"}, {},
                         "/");  // It removes only the locks of dead processes.
    }
}

// restic before 0.17 also initialises a repository that has only lost its config file, and a second
// key for the same password makes its backups unreadable. shoal cannot look into a server first, so
// the new key gets another password until the repository has proved to be empty.
Result<void> Repository::create() const {
    const auto existing = id();
    if (existing) return {};
    const bool is_missing = existing.error().code == Errc::NotFound;
    // A wrong password may mean that an earlier call was interrupted.
    if (!is_missing && existing.error().code != Errc::Malformed) return fail(existing.error());
    const bool is_directory = target.url.starts_with('/');  // See check_target_directory().
    // Backups must not go to the local disk because the intended one is not mounted.
    const auto parent = std::filesystem::path{target.url}.parent_path().string();
    if (is_directory && !exists(parent)) {
        return fail(Errc::Io, parent + " does not exist; mount its disk, or create it");
    }
    Target interim = target;
    if (!is_directory) interim.password += " (new)";
    const Repository fresh{worker, interim, name};
    if (is_missing) {
        if (const auto made = fresh.run({"init"}); !made) return fail(made.error());
        if (is_directory) return {};
    }
    if (auto empty = check_empty_repository(fresh); !empty) return empty;
    return fresh.run({"key", "passwd"}, target.password + "\n").transform([](const auto&) {});
}

Result<std::string> Repository::id() const {
    const auto output = run({"cat", "config", "--no-lock"});
    if (!output) return fail(output.error());
    const auto config = json::parse(*output, nullptr, false);
    auto found = config.is_object() ? config.value("id", "").substr(0, 32) : "";
    if (!job::is_name(found)) return fail(Errc::Io, "restic has not reported the repository's ID");
    return found;
}

Result<std::vector<Snapshot>> Repository::snapshots() const {
    const auto output = run({"snapshots", "--json", "--no-lock", "--host=shoal"});
    if (!output) return fail(output.error());
    std::vector<Snapshot> out;
    for (const auto& one : last_json_line(*output)) {
        Snapshot snapshot{one.value("id", "").substr(0, kShortId), one.value("tags", Words{})};
        if (snapshot.run().ms > 0) out.push_back(std::move(snapshot));
    }
    std::sort(out.begin(), out.end(),
              [](const Snapshot& a, const Snapshot& b) { return a.order() > b.order(); });
    return out;
}

Result<std::string> Repository::save(const std::string& path, WallTime time,
                                     const Words& tags) const {
    std::error_code failure;
    const auto real = std::filesystem::canonical(path, failure);
    if (failure) return fail(Errc::Io, "the data cannot be read: " + failure.message());
    Words command{"backup", "--json", "--host=shoal",
                  "--time=" + show_time(time).substr(0, 19).replace(10, 1, " "),
                  fmt::format("--tag=run={}", time.ms)};
    // One argument can have only 128 KiB.
    for (const auto& tag : tags) {
        command.push_back("--tag=" + tag);
    }
    command.insert(command.end(), {"--", real.filename().string()});
    const auto output = run(command, {}, real.parent_path());
    if (!output) return fail(output.error());
    auto id = last_json_line(*output).value("snapshot_id", "").substr(0, kShortId);
    if (id.empty()) return fail(Errc::Io, "restic has not reported a snapshot");
    return id;
}

// The lock would keep other nodes out, so it is only taken to rule out a concurrent change.
Result<void> Repository::check() const {
    if (run({"check", "--with-cache", "--no-lock"})) return {};
    return run({"check"}).transform([](const auto&) {});
}

Result<void> Repository::restore(const std::string& id, const std::string& path) const {
    namespace fs = std::filesystem;
    const Scratch scratch{worker};
    const auto stats = run({"stats", "--json", "--no-lock", id});
    if (!stats) return fail(stats.error());
    const auto size = last_json_line(*stats).value("total_size", std::uint64_t{0});
    if (auto room = check_room(scratch.path, size); !room) return room;
    // The cache would hide damage in the target, and a lost machine may have left a lock.
    Words command{"restore", id, "--no-cache", "--no-lock", "--verify", "--target=" + scratch.path};
    if (run({"restore", "--help"}).value_or("").find("--sparse") != std::string::npos) {
        command.emplace_back("--sparse");
    }
    if (const auto done = run(command); !done) return fail(done.error());
    std::error_code ignored;
    const std::vector<fs::directory_entry> roots{fs::directory_iterator{scratch.path, ignored}, {}};
    const auto type =
        roots.size() == 1 ? roots[0].symlink_status(ignored).type() : fs::file_type::none;
    if (type != fs::file_type::directory && type != fs::file_type::regular) {
        return fail(Errc::Io, "the snapshot does not hold exactly one directory or file");
    }
    if (::rename(roots[0].path().c_str(), path.c_str()) != 0)
        return fail(io_error("creating", path));
    return {};
}

}  // namespace shoal::host::backup
