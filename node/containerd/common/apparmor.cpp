#include "node/containerd/common/apparmor.h"

#include "node/base/ascii.h"
#include "node/network/netlink/files.h"
#include "node/network/netlink/program.h"

#include <spdlog/spdlog.h>

#include <algorithm>

namespace shoal::host::ctrd {
namespace {

constexpr const char* kAppArmorEnabled = "/sys/module/apparmor/parameters/enabled";
constexpr const char* kAppArmorProfiles = "/sys/kernel/security/apparmor/profiles";

// The ABI is fixed, so that a newer parser does not start to deny what has no rule here. `file`
// makes programs inherit the profile. The PID namespace limits signals and tracing. The pattern of
// the peer includes the stacked labels that result where runc has a profile of its own.
constexpr std::string_view kAppArmorPolicy = R"(abi <abi/3.0>,
profile shoal-default flags=(attach_disconnected,mediate_deleted) {
  file,
  capability,
  network,
  unix,
  dbus,
  signal,
  umount,
  ptrace (read,readby,tracedby),
  ptrace (trace) peer=shoal-default**,

  deny mount,
  deny network alg,
  deny network vsock,
  deny /proc/{kcore,sysrq-trigger} rw,
  deny /proc/{acpi,bus,fs,irq,scsi,sys}/** w,
  deny /sys/** w,
  deny /sys/{firmware,kernel/security,devices/virtual/powercap}/** r,
}
)";

Result<void> load_default_profile() {
    const auto ran =
        network::run_program({"apparmor_parser", "--replace", "--skip-cache"}, kAppArmorPolicy);
    if (!ran) return fail(ran.error());
    if (ran->status == 0) return {};
    return fail(Errc::Io, "apparmor_parser failed: " + std::string{trim(ran->err, " \n")});
}

// Whether the job was granted something that the default profile would deny.
bool conflicts_with_default_profile(const job::Template& container) {
    const auto capabilities = job::capabilities_of(container.process);
    const auto is_kernel_path = [](const job::Mount& mount) {
        const auto target = mount.target + "/";
        return mount.kind == job::MountKind::Bind &&
               (target.starts_with("/sys/") || target.starts_with("/proc/"));
    };
    return container.process.unfiltered ||
           std::find(capabilities.begin(), capabilities.end(), "SYS_ADMIN") != capabilities.end() ||
           std::any_of(container.mounts.begin(), container.mounts.end(), is_kernel_path);
}

}  // namespace

AppArmorHost set_up_apparmor() {
    if (!network::read_file(kAppArmorEnabled).value_or("").starts_with('Y')) return {};
    AppArmorHost out;
    out.list = [] { return network::read_file(kAppArmorProfiles); };
    // The agent may itself run in a container that hides AppArmor.
    if (!out.list()) return {};
    if (const auto loaded = load_default_profile(); !loaded) {
        spdlog::warn(
            "containers run without an AppArmor profile: {}; install the package apparmor and "
            "restart the agent",
            loaded.error().detail);
        return out;
    }
    out.load_default = load_default_profile;
    return out;
}

Result<std::string> prepare_apparmor_profile(const AppArmorHost& host,
                                             const job::Template& container) {
    std::string name = container.process.apparmor;
    if (name.empty() && host.load_default && !conflicts_with_default_profile(container)) {
        name = kDefaultAppArmorProfile;
    }
    if (name.empty() || name == job::kUnconfined) return std::string{};
    if (!host.list) {
        return fail(Errc::Malformed, "the job sets the AppArmor profile '" + name +
                                         "', but AppArmor is not enabled on this node");
    }
    const auto listed = host.list();
    if (!listed) return fail(listed.error());
    if (("\n" + *listed).find("\n" + name + " (") != std::string::npos) return name;
    if (name != kDefaultAppArmorProfile || !host.load_default) {
        return fail(Errc::Malformed, "the AppArmor profile '" + name +
                                         "' is not loaded on this node; load it with "
                                         "apparmor_parser --replace FILE");
    }
    if (const auto loaded = host.load_default(); !loaded) return fail(loaded.error());
    return name;
}

}  // namespace shoal::host::ctrd
