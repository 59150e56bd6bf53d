// The files that `./dev release` writes, in a directory or at an HTTPS URL.
#pragma once

#include "cli/frame/command.h"
#include "cli/install/host_shell.h"

#include <map>
#include <string>
#include <utility>

namespace shoal::cli {

struct UploadedPackage {
    std::string version{};
    bool is_running = false;  // The machine's agent is this very program.
};

class PackageSource {
public:
    // Fails if the location has no SHA256SUMS.
    [[nodiscard]] static Outcome<PackageSource> open(const std::string& location);

    // Copies the file that the machine needs, and verifies it there. It installs nothing.
    Outcome<UploadedPackage> upload(HostShell& shell);

private:
    explicit PackageSource(std::string location) : location_(std::move(location)) {}

    Outcome<void> load(const std::string& name);

    std::string location_;
    std::map<std::string, std::string> files_;
};

void add_package_source_option(Command& command, std::string& location);

}  // namespace shoal::cli
