#include "node/host/providers/provider.h"

#include "node/base/ascii.h"
#include "node/job/provider_name.h"
#include "node/os/process.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

namespace shoal::host::providers {
namespace {

constexpr std::size_t kOutputBytesMax = 1024;
constexpr std::size_t kErrorBytesMax = 300;
// Shorter values are settings such as a port or a TTL, which also occur in addresses.
constexpr std::size_t kHiddenBytesMin = 6;

// Resolves the links in the path, and checks every part of the result.
Result<std::string> protected_path(const std::string& path) {
    std::error_code error;
    const auto resolved = std::filesystem::canonical(path, error);
    if (error) return fail(Errc::Io, path + ": " + error.message());
    const mode_t executable = ::geteuid() == 0 ? S_IXOTH : S_IXUSR;
    for (auto part = resolved; part.has_relative_path(); part = part.parent_path()) {
        struct stat facts {};

        const bool is_owned = ::lstat(part.c_str(), &facts) == 0 &&
                              (facts.st_uid == 0 || facts.st_uid == ::geteuid());
        const bool is_sticky_parent = part != resolved && (facts.st_mode & S_ISVTX) != 0;
        if (!is_owned || ((facts.st_mode & (S_IWGRP | S_IWOTH)) != 0 && !is_sticky_parent)) {
            return fail(Errc::Refused, "users other than root can write to " + part.string());
        }
        if ((facts.st_mode & executable) == 0) {
            return fail(Errc::Refused, part.string() + " is not executable for all users");
        }
    }
    return resolved.string();
}

// `timeout` makes a process group, and kills the program even if the agent has died meanwhile.
std::vector<std::string> confined_command(const Provider& provider, const std::string& program) {
    std::vector<std::string> out{"timeout", "-sKILL", std::to_string(provider.timeout.count())};
    out.insert(out.end(), {"prlimit", "--core=0", "--fsize=8388608", "setpriv", "--no-new-privs"});
    // Debian gives this ID to no account. Other processes of `nobody` could read the credentials.
    if (::geteuid() == 0)
        out.insert(out.end(), {"--reuid=65533", "--regid=65533", "--clear-groups"});
    out.insert(out.end(), {"env", "--chdir=/", program});
    return out;
}

// Returns one printable line. Values may overlap, so they are all looked for in the original text.
std::string without_credentials(std::string_view text, std::string_view credentials) {
    std::string out{text};
    for (const auto line : split(credentials, '\n')) {
        auto value = trim(line.substr(line.find('=') + 1), " \t\r\"'=");
        if (value.empty()) value = trim(line, " \t\r=");  // It may be bare base64 with padding.
        if (value.size() < kHiddenBytesMin) continue;
        for (auto at = text.find(value); at != std::string::npos; at = text.find(value, at + 1)) {
            out.replace(at, value.size(), value.size(), '*');
        }
    }
    const auto is_unprintable = [](char c) { return c < ' ' || c > '~'; };
    std::ranges::replace_if(out, is_unprintable, ' ');
    return std::string{trim(out)};
}

Result<std::string> result_of_exit(const Provider& provider, const os::ExitStatus& status,
                                   const os::MemoryFile& output, const os::MemoryFile& errors) {
    const auto subject = "the provider '" + provider.name + "' ";
    if (status.failed() || status.wait_error != 0) {
        auto text = without_credentials(errors.content(), provider.credentials);
        if (text.size() > kErrorBytesMax) text.replace(0, text.size() - kErrorBytesMax, "...");
        return fail(Errc::Unavailable,
                    subject + os::describe(status) + (text.empty() ? "" : ": ") + text);
    }
    const auto text = output.content();
    if (text.size() > kOutputBytesMax) return fail(Errc::TooLarge, subject + "printed over 1 KiB");
    // A target can equal a value of the credentials, such as the address of the name server.
    const bool is_address = text.find_first_not_of("0123456789., \n") == std::string::npos;
    return without_credentials(text, is_address ? "" : provider.credentials);
}

}  // namespace

Result<std::string> find_program(const Provider& provider) {
    if (const auto valid = job::check_provider_name(provider.name); !valid) {
        return fail(valid.error());
    }
    const auto subject = "the provider '" + provider.name + "' ";
    const std::vector<std::string> directories{
        provider.directory.empty() ? "/etc/shoal/providers" : provider.directory,
        "/usr/lib/shoal/providers"};
    for (const auto& directory : directories) {
        const auto path = directory + "/" + provider.name;
        std::error_code ignored;
        if (!std::filesystem::is_regular_file(path, ignored)) continue;
        auto program = protected_path(directory);
        if (program) program = protected_path(path);
        if (program) return program;
        return fail(Errc::Refused, subject + "cannot be used: " + program.error().detail);
    }
    return fail(Errc::NotFound, subject + "is not installed in " + directories.front());
}

Result<std::string> run_program(const Provider& provider, const std::vector<std::string>& arguments,
                                const std::function<bool()>& is_wanted) {
    auto program = find_program(provider);
    if (!program) return program;
    const auto subject = "the provider '" + provider.name + "' ";
    if (!is_wanted()) return fail(Errc::Unavailable, subject + "is no longer needed");
    const auto not_started = [&](int error) {
        return fail(Errc::Io, subject + "cannot start: " + std::generic_category().message(error));
    };
    const os::MemoryFile input;
    const os::MemoryFile output;
    const os::MemoryFile errors;
    if (!output.open() || !errors.open() || !input.fill(provider.credentials + "\n")) {
        return not_started(errno);
    }
    auto command = confined_command(provider, *program);
    command.insert(command.end(), arguments.begin(), arguments.end());
    const auto deadline = std::chrono::steady_clock::now() + provider.timeout;
    auto process = os::Process::start(
        {.arguments = std::move(command),
         .environment = os::Environment{{"PATH", "/usr/local/bin:/usr/bin:/bin"}},
         .input = input.get(),
         .output = output.get(),
         .errors = errors.get(),
         .isolated = true});
    if (!process) return not_started(process.error());
    while (!process->exits_within(std::chrono::milliseconds{100})) {
        if (!is_wanted()) process->kill_group();
    }
    const bool is_late = std::chrono::steady_clock::now() >= deadline;
    // The `timeout` of uutils, as in Ubuntu 26.04, does not kill the children of the program.
    if (is_late) process->kill_group();
    const auto status = process->wait();
    if (status.failed() && is_late) {
        return fail(Errc::TimedOut, subject + "did not finish within " +
                                        std::to_string(provider.timeout.count()) + " seconds");
    }
    return result_of_exit(provider, status, output, errors);
}

}  // namespace shoal::host::providers
