#include "node/job/process.h"

#include "node/job/device.h"
#include "node/job/device_limits.h"
#include "node/job/words.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace shoal::job {
namespace {

constexpr std::string_view kAllOfThem = "ALL";
constexpr std::int32_t kOomScoreMost = 1000;

bool has(const std::vector<std::string>& list, std::string_view word) {
    return std::find(list.begin(), list.end(), word) != list.end();
}

Result<void> bad(std::string_view member, const std::string& value, std::string_view allowed) {
    return fail(Errc::Malformed, "process." + std::string{member} + ": '" + value.substr(0, 64) +
                                     "' is not valid; expected " + std::string{allowed});
}

auto process_lists(const ProcessWish& wish) {
    return std::to_array({&wish.groups, &wish.cap_add, &wish.cap_drop, &wish.tmpfs,
                          &wish.extra_hosts, &wish.dns, &wish.dns_search, &wish.dns_opt,
                          &wish.devices, &wish.device_cgroup_rules, &wish.blkio_weight_device,
                          &wish.device_read_bps, &wish.device_write_bps, &wish.device_read_iops,
                          &wish.device_write_iops});
}

bool is_extra_host(std::string_view text) {
    const auto equals = text.find('=');
    if (equals == std::string_view::npos || !is_host_name(text.substr(0, equals))) return false;
    const auto address = text.substr(equals + 1);
    return address == "host-gateway" || is_ip_address(address);
}

bool is_ulimit(const std::string& name, const Ulimit& limit) {
    const auto names = ulimit_names();
    const auto order = [](std::int64_t value) { return static_cast<std::uint64_t>(value); };
    return std::find(names.begin(), names.end(), name) != names.end() && limit.soft >= -1 &&
           limit.hard >= -1 && order(limit.soft) <= order(limit.hard);
}

Result<void> validate_capabilities(const ProcessWish& wish) {
    for (const auto* list : {&wish.cap_add, &wish.cap_drop}) {
        for (const auto& one : *list) {
            if (capability_name(one) == one) continue;
            return bad(list == &wish.cap_add ? "cap_add" : "cap_drop", one,
                       "ALL or a Linux capability, such as NET_ADMIN");
        }
    }
    return {};
}

Result<void> validate_identity(const ProcessWish& wish) {
    if (!wish.user.empty() && !is_user(wish.user)) {
        return bad("user", wish.user, "USER or USER:GROUP, names or numbers");
    }
    for (const auto& group : wish.groups) {
        if (!is_group_name(group)) return bad("group_add", group, "the name or number of a group");
    }
    if (!wish.working_dir.empty() && !is_absolute_path(wish.working_dir)) {
        return bad("working_dir", wish.working_dir, "an absolute path, such as /srv");
    }
    for (const auto& [member, name] :
         {std::pair{"hostname", &wish.hostname}, std::pair{"domainname", &wish.domainname}}) {
        if (!name->empty() && !is_host_name(*name)) {
            return bad(member, *name, kHostNameRule);
        }
    }
    if (!wish.stop_signal.empty() && signal_number(wish.stop_signal) == 0) {
        return bad("stop_signal", wish.stop_signal, "a signal, such as SIGINT or 2");
    }
    return {};
}

Result<void> validate_kernel(const ProcessWish& wish) {
    if (!wish.apparmor.empty() && !is_apparmor_profile(wish.apparmor)) {
        return bad("apparmor", wish.apparmor, kAppArmorProfileRule);
    }
    for (const auto& [name, value] : wish.sysctls) {
        if (!is_own_sysctl(name)) {
            return bad(
                "sysctls", name,
                "a namespaced sysctl: net.*, fs.mqueue.*, kernel.shm*, kernel.msg*, kernel.sem");
        }
    }
    for (const auto& [name, limit] : wish.ulimits) {
        if (!is_ulimit(name, limit)) {
            return bad("ulimits", name,
                       "the name of a limit, such as nofile, with a soft limit no higher than the "
                       "hard limit");
        }
    }
    for (const auto& one : wish.devices) {
        if (!parse_device(one) && !parse_vendor_device(one)) {
            return bad("devices", one, std::string{kDeviceForm});
        }
    }
    for (const auto& one : wish.tmpfs) {
        if (!parse_memory_folder(one)) {
            return bad(
                "tmpfs", one,
                "PATH or PATH:size=64m,mode=1777, at a path that the runtime does not reserve");
        }
    }
    return {};
}

Result<void> validate_device_limits(const ProcessWish& wish) {
    for (const auto& rule : wish.device_cgroup_rules) {
        if (!parse_device_rule(rule)) return bad("device_cgroup_rules", rule, kDeviceRuleForm);
    }
    const auto weight = wish.blkio_weight;
    if (weight != 0 && (weight < kIoWeightMin || weight > kIoWeightMax)) {
        return bad("blkio_weight", std::to_string(weight), "10 to 1000");
    }
    for (const DiskSetting& setting : kDiskSettings) {
        for (const auto& text : wish.*setting.list) {
            if (parse_disk_limit(setting, text)) continue;
            return bad(setting.name, text,
                       "/dev/DISK:N, with N from " + std::to_string(setting.min) + " to " +
                           std::to_string(setting.max));
        }
    }
    return {};
}

Result<void> validate_network(const ProcessWish& wish) {
    for (const auto& one : wish.extra_hosts) {
        if (!is_extra_host(one))
            return bad("extra_hosts", one, "NAME=ADDRESS or NAME=host-gateway");
    }
    for (const auto& one : wish.dns) {
        if (!is_ip_address(one)) return bad("dns", one, "an IP address");
    }
    for (const auto* list : {&wish.dns_search, &wish.dns_opt}) {
        for (const auto& one : *list) {
            if (is_word(one)) continue;
            return bad(list == &wish.dns_search ? "dns_search" : "dns_opt", one,
                       "a word without spaces");
        }
    }
    return {};
}

Result<void> validate_sizes(const ProcessWish& wish, std::uint64_t memory) {
    if (wish.pids_limit > kPidsLimitMax) {
        return bad("pids_limit", std::to_string(wish.pids_limit), "1 to 4194304");
    }
    const bool shares_fit = wish.cpu_shares >= kCpuSharesLeast && wish.cpu_shares <= kCpuSharesMost;
    if (wish.cpu_shares != 0 && !shares_fit) {
        return bad("cpu_shares", std::to_string(wish.cpu_shares), "2 to 262144");
    }
    const bool swap_fits =
        wish.memswap_limit == -1 ||
        (wish.memswap_limit > 0 && static_cast<std::uint64_t>(wish.memswap_limit) >= memory);
    if (wish.memswap_limit != 0 && (memory == 0 || !swap_fits)) {
        return bad("memswap_limit", std::to_string(wish.memswap_limit),
                   "-1 or at least the memory limit, which must be set");
    }
    if (wish.fs_group == UINT32_MAX) {  // To the kernel, this ID means "no group".
        return bad("fs_group", std::to_string(wish.fs_group), "a group ID below 4294967295");
    }
    if (wish.shm_size > 1ULL << 50U) {
        return bad("shm_size", std::to_string(wish.shm_size), "up to 1 PiB");
    }
    if (wish.oom_score_adj < -kOomScoreMost || wish.oom_score_adj > kOomScoreMost) {
        return bad("oom_score_adj", std::to_string(wish.oom_score_adj), "-1000 to 1000");
    }
    return {};
}

}  // namespace

bool is_apparmor_profile(std::string_view name) {
    constexpr std::size_t kNameMax = 255;
    return is_word(name) && name.size() <= kNameMax;
}

Result<void> validate(const ProcessWish& wish, std::uint64_t memory) {
    for (const auto* list : process_lists(wish)) {
        if (list->size() > kProcessListMax) {
            return fail(Errc::TooLarge, "process: a list has more than 128 entries");
        }
    }
    if (wish.sysctls.size() > kProcessListMax) {
        return fail(Errc::TooLarge, "process.sysctls: more than 128 entries");
    }
    if (wish.attach_stdin && wish.tty) {
        return fail(Errc::Malformed, "process.attach_stdin: not supported together with 'tty'");
    }
    for (const auto check : {validate_identity, validate_capabilities, validate_kernel,
                             validate_device_limits, validate_network}) {
        if (auto good = check(wish); !good) return good;
    }
    return validate_sizes(wish, memory);
}

std::size_t text_of(const ProcessWish& wish) {
    std::size_t out = wish.user.size() + wish.working_dir.size() + wish.apparmor.size();
    for (const auto* list : process_lists(wish)) {
        for (const auto& item : *list) {
            out += item.size();
        }
    }
    for (const auto& [name, value] : wish.sysctls) {
        out += name.size() + value.size();
    }
    return out;
}

std::vector<std::string> capabilities_of(const ProcessWish& wish) {
    std::vector<std::string> out;
    const bool all = wish.privileged || has(wish.cap_add, kAllOfThem);
    const bool none = has(wish.cap_drop, kAllOfThem);
    for (const auto one : all_capabilities()) {
        const auto defaults = default_capabilities();
        const bool usual = std::find(defaults.begin(), defaults.end(), one) != defaults.end();
        const bool dropped = none || has(wish.cap_drop, one);
        const bool added = has(wish.cap_add, one);
        const bool kept = all ? !has(wish.cap_drop, one) : (usual && !dropped) || added;
        if (wish.privileged || kept) out.emplace_back(one);
    }
    return out;
}

bool gains_privileges(const ProcessWish& wish) {
    if (wish.privileged) return true;
    if (wish.new_privileges == NewPrivileges::AsBefore) return !wish.no_new_privileges;
    return wish.new_privileges != NewPrivileges::Never;
}

// Set-user-id programs are not among it: the bounding set limits root, too.
std::vector<std::string> reach_of(const ProcessWish& wish) {
    std::vector<std::string> out;
    if (wish.privileged) out.emplace_back("privileged");
    if (wish.unfiltered) out.emplace_back("all system calls");
    if (wish.host_network) out.emplace_back("the host's network");
    if (wish.host_pid) out.emplace_back("the host's processes");
    if (wish.oom_score_adj < 0) out.emplace_back("others are killed first");
    for (const auto& device : wish.devices) {
        out.push_back("device " + device);
    }
    for (const auto& rule : wish.device_cgroup_rules) {
        out.push_back("devices " + rule);
    }
    for (const auto& one : capabilities_of(wish)) {
        if (!wish.privileged && !stays_inside(one)) out.push_back("capability " + one);
    }
    for (const auto& [name, limit] : wish.ulimits) {
        if (jumps_queues(name) && limit.hard != 0) out.push_back("ulimit " + name);
    }
    return out;
}

bool needs_privilege(const ProcessWish& wish) {
    return !reach_of(wish).empty();
}

}  // namespace shoal::job
