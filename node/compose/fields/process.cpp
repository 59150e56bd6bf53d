#include "node/compose/fields/process.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/compose/fields/gpus.h"
#include "node/job/device.h"
#include "node/job/templates.h"
#include "node/job/words.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

constexpr std::int64_t kOomScoreMost = 1000;
constexpr std::string_view kNoLimit = "-1";

std::string comma_separated(auto words) {
    std::string out;
    for (const auto word : words) {
        out += (out.empty() ? "" : ", ") + std::string{word};
    }
    return out;
}

// "/dev/ttyUSB0:/dev/tty:rw", or the same as {source, target, permissions}.
std::vector<std::string> read_devices(const Value& list, Problems& problems) {
    std::vector<std::string> out;
    for (const auto& item : list.items) {
        std::string text = item.is_scalar() ? item.text : "";
        for (const auto* key : {"source", "target", "permissions"}) {
            if (const auto* part = item.find(key)) text += (text.empty() ? "" : ":") + part->text;
        }
        if (!job::parse_device(text) && !job::parse_vendor_device(text)) {
            problems.unfit(item, "devices", job::kDeviceForm);
        }
        out.push_back(std::move(text));
    }
    return out;
}

// The last profile in `security_opt` counts.
std::string read_apparmor(const Value& options, Problems& problems) {
    std::string out;
    for (const auto& item : options.items) {
        auto profile = apparmor_profile_in(item.text);
        if (!profile) continue;
        if (job::is_apparmor_profile(*profile)) {
            out = std::move(*profile);
        } else {
            problems.unfit(item, "security_opt", job::kAppArmorProfileRule);
        }
    }
    return out;
}

const Value& item_of(const Value& value, std::size_t index) {
    return index < value.items.size() ? value.items[index] : value;
}

class ProcessReader {
public:
    ProcessReader(const Member& service, std::uint64_t memory, std::vector<Problem>& privileges,
                  Problems& problems)
        : name_(service.key),
          from_(service.value),
          memory_(memory),
          privileges_(privileges),
          problems_(problems) {}

    job::ProcessWish read() {
        read_identity();
        read_switches();
        out_.devices = read_devices(said("devices"), problems_);
        if (!out_.devices.empty()) {
            needs_privilege(said("devices").mark, "devices: gives access to host devices");
        }
        if (auto gpus = read_gpus(from_, problems_); !gpus.empty()) {
            const auto& place = is_said(said("gpus")) ? said("gpus") : said("deploy");
            needs_privilege(place.mark, "gpus: gives access to host devices");
            std::move(gpus.begin(), gpus.end(), std::back_inserter(out_.devices));
        }
        read_capabilities();
        read_security_options();
        out_.apparmor = read_apparmor(said("security_opt"), problems_);
        read_sysctls();
        read_ulimits();
        read_bounds();
        read_tmpfs();
        read_network();
        return std::move(out_);
    }

private:
    const Value& said(std::string_view key) const { return at(from_, key); }

    void needs_privilege(Mark mark, const std::string& what) {
        privileges_.push_back({mark, "services." + name_ + "." + what});
    }

    // A text that has to fit.
    void text(const char* key, std::string& out, bool (*fits)(std::string_view),
              const char* allowed) {
        const auto& value = said(key);
        if (!is_said(value) || is_empty_text(value)) return;
        const auto text = read_text(value, key, problems_);
        if (!text) return;
        if (fits(*text)) {
            out = *text;
        } else {
            problems_.unfit(value, key, allowed);
        }
    }

    void texts(const char* key, std::vector<std::string>& out, bool (*fits)(std::string_view),
               const char* allowed) {
        const auto& value = said(key);
        out = read_texts(value, key, problems_);
        for (std::size_t i = 0; i < out.size(); ++i) {
            if (!out[i].empty() && !fits(out[i])) problems_.unfit(item_of(value, i), key, allowed);
        }
        std::erase(out, "");  // as `${DNS:-}` may be
    }

    void read_identity() {
        // "${UID}:${GID}" where neither is set, which a remark says, is nobody's name.
        if (said("user").text != ":") {
            text("user", out_.user, job::is_user, "USER or USER:GROUP, names or numbers");
        }
        texts("group_add", out_.groups, job::is_group_name, "the name or number of a group");
        text("working_dir", out_.working_dir, job::is_absolute_path,
             "an absolute path, such as /srv");
        text("hostname", out_.hostname, job::is_host_name_template, job::kHostNameRule);
        text("domainname", out_.domainname, job::is_host_name, job::kHostNameRule);
        text(
            "stop_signal", out_.stop_signal,
            [](std::string_view signal) { return job::signal_number(signal) != 0; },
            "a signal, such as SIGINT or 2");
    }

    bool is_on(const char* key) {
        const auto& value = said(key);
        return is_said(value) && read_truth(value, key, problems_).value_or(false);
    }

    void read_switches() {
        out_.tty = is_on("tty");
        out_.stdin_open = is_on("stdin_open");
        out_.read_only = is_on("read_only");
        out_.privileged = is_on("privileged");
        if (out_.privileged) {
            needs_privilege(said("privileged").mark, "privileged: gives full access to the host");
        }
        out_.host_network = said("network_mode").text == "host";
        if (out_.host_network) {
            needs_privilege(said("network_mode").mark,
                            "network_mode: gives access to the host's network");
        }
    }

    std::vector<std::string> capabilities(const char* key) {
        const auto& value = said(key);
        std::vector<std::string> out;
        const auto list = read_texts(value, key, problems_);
        for (std::size_t i = 0; i < list.size(); ++i) {
            const auto& place = item_of(value, i);
            const auto name = job::capability_name(list[i]);
            if (!name) {
                problems_.unfit(place, key, "ALL or a Linux capability, such as NET_ADMIN");
                continue;
            }
            out.push_back(*name);
            if (std::string_view{key} == "cap_add" && !job::stays_inside(*name)) {
                needs_privilege(place.mark, std::string{key} + ": " + *name +
                                                " gives access beyond the container");
            }
        }
        std::sort(out.begin(), out.end());
        out.erase(std::unique(out.begin(), out.end()), out.end());
        return out;
    }

    void read_capabilities() {
        out_.cap_add = capabilities("cap_add");
        out_.cap_drop = capabilities("cap_drop");
    }

    // Others are refused by the table of keys, or ask for what is so anyway.
    void read_security_options() {
        for (const auto& option : read_texts(said("security_opt"), "security_opt", problems_)) {
            if (option == "seccomp:unconfined" || option == "seccomp=unconfined") {
                out_.unfiltered = true;
                needs_privilege(said("security_opt").mark,
                                "security_opt: disables the seccomp filter");
            }
            if (!option.starts_with("no-new-privileges")) continue;
            out_.no_new_privileges = !option.ends_with("false");
            out_.new_privileges =
                out_.no_new_privileges ? job::NewPrivileges::Never : job::NewPrivileges::Asked;
        }
    }

    void read_sysctls() {
        const auto& value = said("sysctls");
        for (auto& [name, setting] : read_settings(value, "sysctls", problems_)) {
            if (!job::is_own_sysctl(name)) {
                problems_.add(setting.mark,
                              "sysctls: " + shown(name) +
                                  " affects the whole node; a container can set only net.*, "
                                  "fs.mqueue.*, kernel.shm*, kernel.msg* and kernel.sem");
            } else if (!setting.value) {
                problems_.add(setting.mark, "sysctls: " + shown(name) + " has no value");
            } else {
                out_.sysctls[name] = *setting.value;
            }
        }
    }

    std::optional<std::int64_t> limit(const Value& value, std::string_view key) {
        if (value.is_scalar() && value.text == kNoLimit) return -1;
        const auto number = parse_number<std::int64_t>(value.text);
        if (value.is_scalar() && number && *number >= 0) return number;
        problems_.unfit(value, key, "a whole number, or -1 for no limit");
        return std::nullopt;
    }

    void read_ulimit(const Member& member) {
        const auto names = job::ulimit_names();
        if (std::find(names.begin(), names.end(), member.key) == names.end()) {
            problems_.add(member.mark, "ulimits: " + shown(member.key) +
                                           " is not a known limit; valid names are " +
                                           comma_separated(names));
            return;
        }
        const bool both = member.value.kind == Value::Kind::Map;
        const auto key = "ulimits: " + member.key;
        if (both && !(is_said(at(member.value, "soft")) && is_said(at(member.value, "hard")))) {
            problems_.add(member.mark, key + ": expected one number, or both 'soft' and 'hard'");
            return;
        }
        const auto soft = both ? limit(at(member.value, "soft"), key) : limit(member.value, key);
        const auto hard = both ? limit(at(member.value, "hard"), key) : soft;
        if (!soft || !hard) return;
        // -1, none, is the greatest.
        if (static_cast<std::uint64_t>(*soft) > static_cast<std::uint64_t>(*hard)) {
            problems_.add(member.value.mark, key + ": the soft limit exceeds the hard limit");
        }
        if (job::jumps_queues(member.key) && *hard != 0) {
            needs_privilege(member.mark, key + " can take CPU time from other containers");
        }
        out_.ulimits[member.key] = {*soft, *hard};
    }

    void read_ulimits() {
        const auto& value = said("ulimits");
        if (is_said(value) && value.kind != Value::Kind::Map) {
            problems_.unfit(value, "ulimits", "a map, such as {nofile: 4096}");
        }
        for (const auto& member : value.members) {
            read_ulimit(member);
        }
    }

    // Nothing, 0 and -1 are different: the node's bound, none and none.
    std::optional<std::uint64_t> pids(const Value& value, const char* key) {
        if (!is_said(value)) return std::nullopt;
        const bool unlimited = value.is_scalar() && (value.text == kNoLimit || value.text == "0");
        return unlimited ? job::kPidsLimitMax
                         : read_number(value, key, job::kPidsLimitMax, problems_);
    }

    void read_pids() {
        const auto& limits = at(at(said("deploy"), "resources"), "limits");
        const auto newer = pids(at(limits, "pids"), "limits.pids");
        const auto older = pids(said("pids_limit"), "pids_limit");
        if (newer && older && *newer != *older) {
            problems_.add(said("pids_limit").mark,
                          "pids_limit: conflicts with 'deploy.resources'; remove one of them");
        }
        out_.pids_limit = newer ? *newer : older.value_or(0);
    }

    std::optional<std::uint64_t> size(const char* key) {
        const auto& value = said(key);
        if (!is_said(value)) return std::nullopt;
        auto bytes = value.is_scalar() ? api::parse_memory(value.text) : std::nullopt;
        if (!bytes) problems_.unfit(value, key, "a size, such as 512m or 1.5g");
        return bytes;
    }

    void read_swap() {
        const auto& value = said("memswap_limit");
        if (!is_said(value) || (value.is_scalar() && value.text == "0")) return;
        const bool unlimited = value.is_scalar() && value.text == kNoLimit;
        const auto bytes = unlimited ? std::nullopt : size("memswap_limit");
        if (unlimited ? memory_ == 0 : !bytes) return;  // Without a memory limit, swap has none.
        if (memory_ == 0 || (bytes && (*bytes < memory_ || *bytes > INT64_MAX))) {
            problems_.unfit(value, "memswap_limit",
                            "-1 or the total of memory and swap, together with a memory limit");
            return;
        }
        out_.memswap_limit = bytes ? static_cast<std::int64_t>(*bytes) : -1;
    }

    void read_bounds() {
        read_pids();
        read_swap();
        out_.shm_size = size("shm_size").value_or(0);
        if (const auto& value = said("cpu_shares"); is_said(value) && value.text != "0") {
            const auto shares = read_number(value, "cpu_shares", job::kCpuSharesMost, problems_);
            if (shares && *shares < job::kCpuSharesLeast) {
                problems_.unfit(value, "cpu_shares", "0, or 2 to 262144");
            }
            out_.cpu_shares = shares.value_or(0);
        }
        read_oom_score();
    }

    void read_oom_score() {
        const auto& value = said("oom_score_adj");
        if (!is_said(value)) return;
        const auto score =
            value.is_scalar() ? parse_number<std::int64_t>(value.text) : std::nullopt;
        if (!score || *score < -kOomScoreMost || *score > kOomScoreMost) {
            problems_.unfit(value, "oom_score_adj", "-1000 to 1000");
            return;
        }
        out_.oom_score_adj = static_cast<std::int32_t>(*score);
        if (*score < 0) {
            needs_privilege(value.mark,
                            "oom_score_adj: makes the kernel kill other processes first");
        }
    }

    void read_tmpfs() {
        texts(
            "tmpfs", out_.tmpfs,
            [](std::string_view one) { return job::parse_memory_folder(one).has_value(); },
            "PATH or PATH:OPTIONS, such as /scratch:size=64m,mode=1777; options are rw, ro, exec, "
            "noexec, nosuid, nodev, noatime, size, nr_inodes, mode, uid and gid; /, /dev, /proc "
            "and /sys are reserved");
    }

    void add_host(const std::string& name, std::string address, Mark mark) {
        if (address.starts_with('[') && address.ends_with(']')) {
            address = address.substr(1, address.size() - 2);
        }
        if (job::is_host_name(name) && (address == "host-gateway" || job::is_ip_address(address))) {
            out_.extra_hosts.push_back(name + "=" + address);
            return;
        }
        problems_.add(mark, "extra_hosts: " + shown(name + "=" + address) +
                                " is not valid; expected NAME=ADDRESS or NAME:ADDRESS, where "
                                "ADDRESS may be host-gateway");
    }

    void add_hosts(const std::string& name, const std::string& addresses, Mark mark) {
        for (const auto address : split(addresses, ',')) {
            add_host(name, std::string{address}, mark);
        }
    }

    void read_extra_hosts() {
        const auto& value = said("extra_hosts");
        for (const auto& member : value.members) {
            for (const auto& one : read_texts(member.value, "extra_hosts", problems_)) {
                add_hosts(member.key, one, member.value.mark);
            }
        }
        for (const auto& item : value.items) {
            const auto text = read_text(item, "extra_hosts", problems_);
            if (!text) continue;
            auto sign = text->find('=');
            if (sign == std::string::npos) sign = text->find(':');
            const bool split = sign != std::string::npos;
            add_hosts(text->substr(0, sign), split ? text->substr(sign + 1) : std::string{},
                      item.mark);
        }
        if (value.is_scalar() && is_said(value)) {
            problems_.unfit(value, "extra_hosts", "a map NAME: ADDRESS or a list of NAME=ADDRESS");
        }
    }

    void read_network() {
        read_extra_hosts();
        texts("dns", out_.dns, job::is_ip_address, "the IP address of a DNS server");
        texts("dns_search", out_.dns_search, job::is_word, "a domain, or '.' for none");
        texts("dns_opt", out_.dns_opt, job::is_word, "a resolv.conf option, such as ndots:2");
    }

    const std::string& name_;
    const Value& from_;
    std::uint64_t memory_;
    std::vector<Problem>& privileges_;
    Problems& problems_;
    job::ProcessWish out_{};
};

}  // namespace

std::optional<std::string> apparmor_profile_in(std::string_view option) {
    for (const std::string_view prefix : {"apparmor:", "apparmor="}) {
        if (option.starts_with(prefix)) return std::string{option.substr(prefix.size())};
    }
    return std::nullopt;
}

job::ProcessWish read_process(const Member& service, std::uint64_t memory,
                              std::vector<Problem>& privileges, Problems& problems) {
    return ProcessReader{service, memory, privileges, problems}.read();
}

}  // namespace shoal::compose
