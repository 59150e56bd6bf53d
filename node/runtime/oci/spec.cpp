#include "node/runtime/oci/spec.h"

#include "node/base/no_words.h"
#include "node/job/device_limits.h"
#include "node/job/words.h"
#include "node/runtime/oci/cgroup_parent.h"
#include "node/runtime/oci/exec.h"
#include "node/runtime/oci/health.h"
#include "node/runtime/oci/process.h"
#include "node/runtime/oci/seccomp.h"
#include "node/runtime/oci/spec_mounts.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string_view>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <utility>

namespace shoal::host::oci {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;

constexpr auto kMasked = std::to_array<std::string_view>(
    {"/proc/acpi", "/proc/asound", "/proc/interrupts", "/proc/kcore", "/proc/keys",
     "/proc/latency_stats", "/proc/sched_debug", "/proc/scsi", "/proc/timer_list",
     "/proc/timer_stats", "/sys/devices/virtual/powercap", "/sys/firmware"});

constexpr auto kReadonly = std::to_array<std::string_view>(
    {"/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"});

constexpr std::int64_t kCpuPeriod = 100'000;  // microseconds
constexpr std::int64_t kCpuQuotaMin = 1'000;  // the kernel's
constexpr std::uint64_t kSharedMemory = 64ULL << 20U;

Json mount(const char* to, const char* type, const char* source, std::vector<std::string> options) {
    return {
        {"destination", to}, {"type", type}, {"source", source}, {"options", std::move(options)}};
}

// A folder in memory is for scratch files. Programs in it cannot be run, unless the job asks for
// that.
Json memory_folder(const job::MemoryFolder& folder) {
    std::vector<std::string> options{"nosuid", "nodev"};
    const auto says = [&](std::string_view option) {
        return std::find(folder.options.begin(), folder.options.end(), option) !=
               folder.options.end();
    };
    if (!says("exec")) options.emplace_back("noexec");
    const bool moded = std::any_of(folder.options.begin(), folder.options.end(),
                                   [](const auto& one) { return one.starts_with("mode="); });
    if (!moded) options.emplace_back("mode=1777");
    options.insert(options.end(), folder.options.begin(), folder.options.end());
    return mount(folder.path.c_str(), "tmpfs", "tmpfs", std::move(options));
}

std::ptrdiff_t depth_of(const std::string& path) {
    const fs::path parts{path};
    return std::count_if(parts.begin(), parts.end(),
                         [](const auto& part) { return !part.empty(); });
}

Json mounts(const SpecWish& wish) {
    const auto& process = wish.container.process;
    const char* kernel_access = process.privileged ? "rw" : "ro";
    const auto shared = process.shm_size != 0 ? process.shm_size : kSharedMemory;
    auto out = Json::array();
    out.push_back(mount("/proc", "proc", "proc", {"nosuid", "noexec", "nodev"}));
    out.push_back(
        mount("/dev", "tmpfs", "tmpfs", {"nosuid", "strictatime", "mode=755", "size=65536k"}));
    out.push_back(
        mount("/dev/pts", "devpts", "devpts",
              {"nosuid", "noexec", "newinstance", "ptmxmode=0666", "mode=0620", "gid=5"}));
    out.push_back(mount(
        "/dev/shm", "tmpfs", "shm",
        {"nosuid", "noexec", "nodev", "mode=1777", "size=" + std::to_string(shared / 1024) + "k"}));
    out.push_back(mount("/dev/mqueue", "mqueue", "mqueue", {"nosuid", "noexec", "nodev"}));
    out.push_back(mount("/sys", "sysfs", "sysfs", {"nosuid", "noexec", "nodev", kernel_access}));
    // Read-only, so that a program can see its own limits.
    out.push_back(
        mount("/sys/fs/cgroup", "cgroup", "cgroup", {"nosuid", "noexec", "nodev", kernel_access}));
    for (const auto& one : process.tmpfs) {
        if (const auto folder = job::parse_memory_folder(one))
            out.push_back(memory_folder(*folder));
    }
    const char* access = wish.own_files && !process.read_only ? "rw" : "ro";
    const auto file = [&](const char* inside, const std::string& outside) {
        if (outside.empty()) return;
        out.push_back(
            mount(inside, "bind", outside.c_str(), {"rbind", access, "nosuid", "nodev", "noexec"}));
    };
    file("/etc/hosts", wish.hosts_file);
    file("/etc/resolv.conf", wish.resolver_file);
    file("/etc/hostname", wish.hostname_file);
    const auto of_init = [&](const char* inside, const std::string& outside) {
        if (outside.empty()) return;
        out.push_back(mount(inside, "bind", outside.c_str(), {"bind", "ro", "nosuid", "nodev"}));
    };
    of_init(kInitInside, wish.init_path);
    of_init(kInputInside, wish.input_pipe);
    for (const auto& one : wish.vendor_mounts) {
        out.push_back(mount(one.target.c_str(), "bind", one.source.c_str(), one.options));
    }
    add_mounts(out, wish);
    // What lies inside another comes after it, or the other would cover it.
    auto& list = out.get_ref<Json::array_t&>();
    std::stable_sort(list.begin(), list.end(), [](const Json& a, const Json& b) {
        return depth_of(a["destination"].get<std::string>()) <
               depth_of(b["destination"].get<std::string>());
    });
    return out;
}

Json device_cgroup(const SpecWish& wish) {
    const auto& wished = wish.container.process;
    auto out = Json::array();
    out.push_back({{"allow", wished.privileged}, {"access", "rwm"}});
    if (wished.privileged) return out;
    const auto allow = [&](const job::DeviceRule& rule) {
        out.push_back({{"allow", true}, {"type", std::string{rule.type}}, {"access", rule.access}});
        if (rule.major) out.back()["major"] = *rule.major;
        if (rule.minor) out.back()["minor"] = *rule.minor;
    };
    for (const auto& one : wish.devices) {
        allow({one.block ? 'b' : 'c', one.major, one.minor, one.access});
    }
    for (const auto& text : wished.device_cgroup_rules) {
        if (const auto rule = job::parse_device_rule(text)) allow(*rule);
    }
    return out;
}

Json block_io(const SpecWish& wish) {
    const auto& wished = wish.container.process;
    auto out = Json::object();
    if (wished.blkio_weight != 0) out["weight"] = wished.blkio_weight;
    for (const auto& setting : job::kDiskSettings) {
        for (const auto& text : wished.*setting.list) {
            const auto limit = job::parse_disk_limit(setting, text).value_or(job::DiskLimit{});
            const auto disk = std::ranges::find(wish.disks, limit.path, &Device::path);
            if (disk == wish.disks.end()) continue;
            out[setting.oci_name].push_back({{"major", disk->major},
                                             {"minor", disk->minor},
                                             {setting.number_name, limit.number}});
        }
    }
    return out;
}

Json resources(const SpecWish& wish) {
    const auto& wished = wish.container.process;
    const auto pids = wished.pids_limit != 0 ? wished.pids_limit : std::uint64_t{kPidsMax};
    Json out = {{"devices", device_cgroup(wish)}, {"pids", {{"limit", pids}}}};
    if (auto limits = block_io(wish); !limits.empty()) out["blockIO"] = std::move(limits);
    const auto& need = wish.container.need;
    if (need.memory_bytes != 0 && wish.host.memory_controller) {
        const auto limit = std::min<std::uint64_t>(need.memory_bytes, INT64_MAX);
        out["memory"] = {{"limit", limit}};
        // Memory and swap together: equal means no swap.
        if (wish.host.swap_accounting) {
            out["memory"]["swap"] = limit;
            if (wished.memswap_limit != 0) out["memory"]["swap"] = wished.memswap_limit;
        }
    }
    const auto& reservation = wish.container.reservation;
    // memory.low, or the soft limit of cgroups version 1
    if (reservation.memory_bytes != 0 && wish.host.memory_controller) {
        out["memory"]["reservation"] = std::min<std::uint64_t>(reservation.memory_bytes, INT64_MAX);
    }
    const auto reserved = reservation.cpu_milli != 0 ? reservation.cpu_milli : need.cpu_milli;
    const std::uint64_t milli = reserved != 0 ? reserved : job::kDefaultNeed.cpu_milli;
    const auto shares = wished.cpu_shares != 0 ? wished.cpu_shares : milli * 1024 / 1000;
    out["cpu"] = {{"shares", std::clamp(shares, job::kCpuSharesLeast, job::kCpuSharesMost)}};
    if (need.cpu_milli != 0) {
        const auto quota = std::int64_t{need.cpu_milli} * kCpuPeriod / 1000;
        out["cpu"]["quota"] = std::max(quota, kCpuQuotaMin);
        out["cpu"]["period"] = kCpuPeriod;
    }
    return out;
}

Json devices(const SpecWish& wish) {
    auto out = Json::array();
    for (const auto& one : wish.devices) {
        out.push_back({{"path", one.path},
                       {"type", one.block ? "b" : "c"},
                       {"major", one.major},
                       {"minor", one.minor},
                       {"fileMode", one.mode},
                       {"uid", one.uid},
                       {"gid", one.gid}});
    }
    return out;
}

// Unless the job says otherwise, with dots or with slashes.
void set_usual(Json& switches, const std::string& name, const char* value) {
    auto slashes = name;
    std::replace(slashes.begin(), slashes.end(), '.', '/');
    if (!switches.contains(name) && !switches.contains(slashes)) switches[name] = value;
}

// Images count on both: they drop root, listen at 80 and send a ping. In a network of its own a
// port is nobody else's.
void open_network(Json& switches) {
    set_usual(switches, "net.ipv4.ip_unprivileged_port_start", "0");
    set_usual(switches, "net.ipv4.ping_group_range", "0 2147483647");
}

bool has_own_network(const SpecWish& wish) {
    return wish.container.process.no_network || !wish.network_namespace.empty();
}

Json sysctls(const SpecWish& wish) {
    const auto& wished = wish.container.process;
    Json out = wished.sysctls;
    if (has_own_network(wish)) open_network(out);
    // The runtime has no member for it.
    if (!wished.domainname.empty()) out["kernel.domainname"] = wished.domainname;
    return out;
}

Json linux_section(const SpecWish& wish) {
    const auto& wished = wish.container.process;
    auto namespaces = Json::array();
    if (!wished.host_pid) namespaces.push_back({{"type", "pid"}});
    for (const char* type : {"ipc", "uts", "mount"}) {
        namespaces.push_back({{"type", type}});
    }
    if (wish.host.unified) namespaces.push_back({{"type", "cgroup"}});
    if (wished.no_network) {
        namespaces.push_back({{"type", "network"}});  // The runtime creates it with a loopback.
    } else if (!wish.network_namespace.empty()) {
        namespaces.push_back({{"type", "network"}, {"path", wish.network_namespace}});
    }
    Json out = {{"namespaces", std::move(namespaces)},
                {"cgroupsPath", wish.cgroups_path},
                {"resources", resources(wish)}};
    if (auto switches = sysctls(wish); !switches.empty()) out["sysctl"] = std::move(switches);
    if (!wish.devices.empty()) out["devices"] = devices(wish);
    if (wished.privileged) return out;
    out["maskedPaths"] = kMasked;
    for (const auto& path : wish.host.sensors) {
        out["maskedPaths"].push_back(path);
    }
    out["readonlyPaths"] = kReadonly;
    if (!wished.unfiltered) out["seccomp"] = seccomp_for(job::capabilities_of(wished));
    return out;
}

Json hooks(const std::vector<VendorHook>& wanted) {
    auto out = Json::object();
    for (const auto& one : wanted) {
        Json hook = {{"path", one.path}};
        if (!one.arguments.empty()) hook["args"] = one.arguments;
        if (!one.environment.empty()) hook["env"] = one.environment;
        out[one.when].push_back(std::move(hook));
    }
    return out;
}

// What is asked of a container later, of its image: kept as long as the container is.
Json annotations_of(const ImageConfig& image) {
    auto out = Json::object();
    if (const auto check = check_annotation(image.check); !check.empty()) {
        out[kCheckAnnotation] = check;
    }
    if (!image.shell.empty()) {
        out[kShellAnnotation] =
            Json(image.shell).dump(-1, ' ', false, Json::error_handler_t::replace);
    }
    return out;
}

// Refuses `net.*` switches for a container on the host's network: they would change the host.
Result<void> check_switches(const SpecWish& wish) {
    if (has_own_network(wish)) return {};
    for (const auto& [name, value] : wish.container.process.sysctls) {
        if (!name.starts_with("net.")) continue;
        return fail(Errc::Malformed, "sysctl " + name +
                                         ": containers share this node's network; it needs "
                                         "--network bridge");
    }
    return {};
}

std::vector<std::string> folders_in(const std::string& path) {
    std::vector<std::string> out;
    std::error_code error;
    for (fs::directory_iterator at{path, error}, end; !error && at != end; at.increment(error)) {
        if (at->is_directory(error)) out.push_back(at->path().string());
    }
    std::sort(out.begin(), out.end());
    return out;
}

// Version 2 has its limits in every group but the root: one that limits memory and not swap tells.
bool lacks_swap(const std::string& cgroups) {
    const auto groups = folders_in(cgroups);
    return std::any_of(groups.begin(), groups.end(), [](const std::string& group) {
        std::error_code ignored;
        return fs::exists(group + "/memory.max", ignored) &&
               !fs::exists(group + "/memory.swap.max", ignored);
    });
}

}  // namespace

HostFacts detect_host(const std::string& cgroups, const std::string& processors) {
    std::error_code ignored;
    HostFacts out{.unified = fs::exists(cgroups + "/cgroup.controllers", ignored)};
    out.swap_accounting =
        out.unified ? !lacks_swap(cgroups)
                    : fs::exists(cgroups + "/memory/memory.memsw.limit_in_bytes", ignored);
    out.memory_controller = !lacks_memory_controller(cgroups);
    out.io_weights = out.unified || fs::exists(cgroups + "/blkio/blkio.bfq.io_serviced", ignored);
    for (const auto& folder : folders_in(processors)) {
        auto sensor = folder + "/thermal_throttle";
        if (fs::exists(sensor, ignored)) out.sensors.push_back(std::move(sensor));
    }
    out.recursive_read_only =
        ::syscall(SYS_mount_setattr, -1, "", 0, nullptr, 0) == 0 || errno != ENOSYS;
    rlimit files{};
    if (getrlimit(RLIMIT_NOFILE, &files) == 0) out.open_files_max = files.rlim_max;
    for (std::size_t i = 0; i < job::all_capabilities().size(); ++i) {
        const auto number = job::capability_number(job::all_capabilities()[i]).value_or(0);
        if (prctl(PR_CAPBSET_READ, number, 0, 0, 0) == 0) {
            out.capabilities &= ~(std::uint64_t{1} << number);
        }
    }
    return out;
}

bool needs_init(const job::Template& container) {
    const auto& process = container.process;
    return container.init || process.attach_stdin || (process.stdin_open && !process.tty);
}

std::vector<std::string> arguments(const job::Template& container, const ImageConfig& image) {
    // A job that wants none has its command, else the image's, as the program.
    const bool bare = are_none(container.entrypoint);
    auto out = container.entrypoint.empty() ? image.entrypoint : container.entrypoint;
    if (bare) out.clear();
    if (are_none(container.command)) return out;
    const bool own = (!container.entrypoint.empty() && !bare) || !container.command.empty();
    const auto& rest = own ? container.command : image.command;
    out.insert(out.end(), rest.begin(), rest.end());
    return out;
}

Result<std::string> make_spec(const SpecWish& wish) {
    auto words = arguments(wish.container, wish.image);
    if (words.empty()) {
        return fail(Errc::Malformed, "neither the job nor the image names a program to run");
    }
    if (const auto fit = check_switches(wish); !fit) return fail(fit.error());
    const auto& wished = wish.container.process;
    if (wished.attach_stdin && wish.init_path.empty()) {
        return fail(Errc::Malformed, "attach_stdin: this node has no init to pass the input on");
    }
    if (!wish.host.io_weights &&
        (wished.blkio_weight != 0 || !wished.blkio_weight_device.empty())) {
        return fail(Errc::Malformed,
                    "block I/O weights need the BFQ scheduler, which this node has not loaded");
    }
    Json spec = {{"ociVersion", "1.0.2"},
                 {"process", process_section(wish, std::move(words))},
                 {"root", {{"path", "rootfs"}, {"readonly", wish.container.process.read_only}}},
                 {"mounts", mounts(wish)},
                 {"linux", linux_section(wish)}};
    if (!wish.hostname.empty()) spec["hostname"] = wish.hostname;
    if (!wish.vendor_hooks.empty()) spec["hooks"] = hooks(wish.vendor_hooks);
    if (auto notes = annotations_of(wish.image); !notes.empty())
        spec["annotations"] = std::move(notes);
    if (!wish.container.pre_stop.empty()) {
        spec["annotations"][kPreStopAnnotation] = pre_stop_annotation(wish.container.pre_stop);
    }
    // What is not UTF-8 in a job becomes a replacement character instead of an exception.
    return spec.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace shoal::host::oci
