#include "cli/nodes/programs.h"

#include <fmt/format.h>

#include <array>

namespace shoal::cli {
namespace {

struct Dependency {
    std::string_view name{};  // as in MachineFacts::missing
    std::string_view package{};
    std::string_view purpose{};
};

constexpr auto kDependencies = std::to_array<Dependency>({
    {"runc", "runc", "containerd starts containers with it"},
    {"wg", "wireguard-tools", "the tunnel between nodes needs it"},
    {"ip", "iproute2", "uninstalling needs it to remove the container network"},
    {"haproxy", "haproxy", "routes need it"},
    {"restic", "restic", "backups need it"},
    {"tzdata", "tzdata", "schedules with a time zone need it"},
});

}  // namespace

std::string install_advice(const MachineFacts& facts, std::string_view package) {
    const auto& manager = facts.package_manager;
    if (manager.empty()) return fmt::format("install the package {}", package);
    if (manager == "dnf" && package == "iproute2") package = "iproute";
    if (manager == "zypper" && package == "tzdata") package = "timezone";
    return fmt::format("sudo {} {} {}", manager, manager == "pacman" ? "-S" : "install", package);
}

std::vector<Check> program_checks(const Patient& patient) {
    const auto& facts = patient.facts;
    std::vector<Check> out;
    for (const auto& [name, package, purpose] : kDependencies) {
        if (!facts.missing.contains(std::string{name})) continue;
        const bool needed = name == "runc" && patient.status.runtime == "containerd";
        out.push_back({std::string{name}, needed ? Check::State::Failed : Check::State::Warning,
                       fmt::format("it is not installed; {}", purpose),
                       install_advice(facts, package)});
    }
    if (facts.selinux_enforcing) {
        out.push_back({"selinux", Check::State::Warning,
                       "it is enforcing; shoal gives containers no SELinux label of their own",
                       "if a container is denied access, run: sudo ausearch -m avc -ts recent"});
    }
    return out;
}

}  // namespace shoal::cli
