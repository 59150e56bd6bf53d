// What `doctor` says about the programs that the Debian package depends on, and that a host which
// was installed from the tarball may lack.
#pragma once

#include "cli/nodes/checks.h"

#include <string>
#include <string_view>
#include <vector>

namespace shoal::cli {

// The command that installs a package on this machine. `package` is Debian's name for it.
[[nodiscard]] std::string install_advice(const MachineFacts& facts, std::string_view package);

// One check for each program that is missing, and one if SELinux is enforcing.
[[nodiscard]] std::vector<Check> program_checks(const Patient& patient);

}  // namespace shoal::cli
