#include "node/runtime/oci/usage.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/platform/sys/files.h"

#include <algorithm>
#include <sstream>
#include <string_view>
#include <unistd.h>

namespace shoal::host::oci {
namespace {

constexpr std::size_t kUsageFileMax = std::size_t{1024} * 1024;  // /proc/stat names each interrupt
constexpr std::uint64_t kNoLimit = 1ULL << 60U;  // version 1 says "none" with a number near 2^63

std::string_view first_line(std::string_view text) {
    return text.substr(0, text.find('\n'));
}

// Nothing where there is no such file, or "max" in it.
std::optional<std::uint64_t> number_in(const std::string& file) {
    const auto content = read_small_file(file, kUsageFileMax);
    if (!content) return std::nullopt;
    return parse_number<std::uint64_t>(std::string{first_line(content->text)});
}

// The number after `name` in a file of "name number" lines.
std::uint64_t number_of(const std::string& file, std::string_view name) {
    const auto content = read_small_file(file, kUsageFileMax);
    if (!content) return 0;
    std::string_view rest = content->text;
    while (!rest.empty()) {
        const auto line = first_line(rest);
        rest.remove_prefix(std::min(rest.size(), line.size() + 1));
        const auto space = line.find(' ');
        if (line.substr(0, space) != name || space == std::string_view::npos) continue;
        return parse_number<std::uint64_t>(std::string{line.substr(space + 1)}).value_or(0);
    }
    return 0;
}

std::uint64_t without_cache(std::uint64_t all, std::uint64_t cache) {
    return all > cache ? all - cache : 0;
}

std::istringstream words_of(const std::string& file) {
    const auto content = read_small_file(file, kUsageFileMax);
    return std::istringstream{content ? content->text : std::string{}};
}

// Lines as "8:0 rbytes=90 wbytes=0 rios=1".
void add_disks_of_version_2(const std::string& file, Usage& out) {
    auto words = words_of(file);
    for (std::string word; words >> word;) {
        const auto equals = word.find('=');
        if (equals == std::string::npos) continue;
        const auto bytes = parse_number<std::uint64_t>(word.substr(equals + 1)).value_or(0);
        if (word.starts_with("rbytes=")) out.read_bytes += bytes;
        if (word.starts_with("wbytes=")) out.written_bytes += bytes;
    }
}

// Lines as "8:0 Read 90".
void add_disks_of_version_1(const std::string& file, Usage& out) {
    auto words = words_of(file);
    for (std::string word; words >> word;) {
        std::uint64_t bytes = 0;
        if (word == "Read" && words >> bytes) out.read_bytes += bytes;
        if (word == "Write" && words >> bytes) out.written_bytes += bytes;
    }
}

// Two lines of heads, then "eth0: received 7 more sent 7 more".
void add_network(const std::string& file, Usage& out) {
    constexpr int kSent = 8;
    auto lines = words_of(file);
    for (std::string line; std::getline(lines, line);) {
        const auto colon = line.find(':');
        if (colon == std::string::npos || line.substr(0, colon).ends_with(" lo")) continue;
        std::istringstream numbers{line.substr(colon + 1)};
        std::uint64_t number = 0;
        for (int at = 0; at <= kSent && numbers >> number; ++at) {
            if (at == 0) out.received_bytes += number;
            if (at == kSent) out.sent_bytes += number;
        }
    }
}

// In the 22nd word of its line, counted in ticks since the boot. The second word is a name in
// brackets, which may hold anything.
std::uint64_t beginning_of(const std::string& process, const std::string& proc) {
    constexpr int kBegan = 22;
    const auto booted = number_of(proc + "/stat", "btime");
    const auto content = read_small_file(process + "/stat", kUsageFileMax);
    const auto name = content ? content->text.rfind(')') : std::string::npos;
    if (booted == 0 || name == std::string::npos) return 0;
    std::istringstream words{content->text.substr(name + 1)};
    std::string word;
    for (int at = 3; at <= kBegan; ++at)
        words >> word;
    const auto ticks = parse_number<std::uint64_t>(word).value_or(0);
    return booted + ticks / static_cast<std::uint64_t>(std::max(1L, ::sysconf(_SC_CLK_TCK)));
}

// Its first process tells what the group does not count.
void add_process(const std::string& group, const std::string& proc, Usage& out) {
    const auto first = number_in(group + "/cgroup.procs");
    if (!first) return;
    const auto process = proc + "/" + std::to_string(*first);
    add_network(process + "/net/dev", out);
    out.began_s = beginning_of(process, proc);
}

std::optional<Usage> of_version_2(const std::string& group, const std::string& proc) {
    const auto memory = number_in(group + "/memory.current");
    // Every group has cpu.stat, even without the memory controller.
    if (!memory && !read_small_file(group + "/cpu.stat", kUsageFileMax)) return std::nullopt;
    const auto cache = number_of(group + "/memory.stat", "inactive_file");
    Usage out{.cpu_ns = number_of(group + "/cpu.stat", "usage_usec") * 1000,
              .memory_bytes = without_cache(memory.value_or(0), cache),
              .memory_limit_bytes = number_in(group + "/memory.max").value_or(0),
              .processes = number_in(group + "/pids.current").value_or(0),
              .cache_bytes = cache,
              .memory_kills = number_of(group + "/memory.events", "oom_kill"),
              .periods = number_of(group + "/cpu.stat", "nr_periods"),
              .throttled_periods = number_of(group + "/cpu.stat", "nr_throttled")};
    add_disks_of_version_2(group + "/io.stat", out);
    add_process(group, proc, out);
    return out;
}

std::optional<Usage> of_version_1(const KernelFiles& files, const std::string& path) {
    const auto& cgroups = files.cgroups;
    const auto in_memory = cgroups + "/memory" + path;
    const auto memory = number_in(in_memory + "/memory.usage_in_bytes");
    const auto in_cpuacct = cgroups + "/cpuacct" + path;
    const auto cpu = number_in(in_cpuacct + "/cpuacct.usage");
    if (!memory && !cpu) return std::nullopt;
    const auto limit = number_in(in_memory + "/memory.limit_in_bytes").value_or(0);
    const auto cache = number_of(in_memory + "/memory.stat", "total_inactive_file");
    const auto shares = cgroups + "/cpu" + path + "/cpu.stat";
    Usage out{.cpu_ns = cpu.value_or(0),
              .memory_bytes = without_cache(memory.value_or(0), cache),
              .memory_limit_bytes = limit < kNoLimit ? limit : 0,
              .processes = number_in(cgroups + "/pids" + path + "/pids.current").value_or(0),
              .cache_bytes = cache,
              .memory_kills = number_of(in_memory + "/memory.oom_control", "oom_kill"),
              .periods = number_of(shares, "nr_periods"),
              .throttled_periods = number_of(shares, "nr_throttled")};
    add_disks_of_version_1(cgroups + "/blkio" + path + "/blkio.throttle.io_service_bytes_recursive",
                           out);
    add_process(memory ? in_memory : in_cpuacct, files.proc, out);
    return out;
}

}  // namespace

std::optional<Usage> read_usage(const std::string& cgroups_path, const HostFacts& host,
                                const KernelFiles& files) {
    return host.unified ? of_version_2(files.cgroups + cgroups_path, files.proc)
                        : of_version_1(files, cgroups_path);
}

Memory read_host_memory(const std::string& meminfo) {
    Memory out;
    auto lines = words_of(meminfo);
    std::string name;
    std::string unit;
    for (std::uint64_t kib = 0; std::getline(lines >> name >> kib, unit);) {
        if (name == "MemTotal:") out.total_bytes = kib * 1024;
        if (name == "MemAvailable:") out.available_bytes = kib * 1024;
    }
    return out;
}

Memory read_group_memory(std::string cgroups_path, const HostFacts& host,
                         const KernelFiles& files) {
    Memory out = read_host_memory(files.proc + "/meminfo");
    const auto root = files.cgroups + (host.unified ? "" : "/memory");
    const std::string scope = host.unified ? "" : "total_";
    for (; cgroups_path.starts_with('/'); cgroups_path.erase(cgroups_path.rfind('/'))) {
        const auto group = root + cgroups_path + "/memory.";
        const auto limit = number_in(group + (host.unified ? "max" : "limit_in_bytes"));
        if (!limit || *limit >= kNoLimit) continue;
        const auto all = number_in(group + (host.unified ? "current" : "usage_in_bytes"));
        const auto cache = number_of(group + "stat", scope + "active_file") +
                           number_of(group + "stat", scope + "inactive_file");
        const auto used = std::min(*limit, without_cache(all.value_or(0), cache));
        out = {std::min(out.total_bytes, *limit), std::min(out.available_bytes, *limit - used)};
    }
    return out;
}

}  // namespace shoal::host::oci
