#include "node/runtime/oci/cgroup_parent.h"

#include "node/platform/sys/files.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string_view>

namespace shoal::host::oci {
namespace {

constexpr std::size_t kFileMax = 64 * 1024;
constexpr std::string_view kUnified = "0::";  // how the line of cgroup v2 begins
constexpr std::string_view kAgent = "/shoal.service";
constexpr std::string_view kContainers = "/shoal-containers.service";

// "/system.slice/shoal.service"; empty without cgroup v2.
std::string own_cgroup(const std::string& file) {
    const auto content = read_small_file(file, kFileMax);
    if (!content) return {};
    std::string_view rest = content->text;
    while (!rest.empty()) {
        const auto line = rest.substr(0, rest.find('\n'));
        if (line.starts_with(kUnified)) return std::string{line.substr(kUnified.size())};
        rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    }
    return {};
}

}  // namespace

std::string find_cgroup_parent(const std::string& own, const std::string& cgroups) {
    auto path = own_cgroup(own);
    // An agent that its unit did not start may be one of several on this host, or in a test.
    if (!path.ends_with(kAgent)) return kCgroupAtRoot;
    path.replace(path.size() - kAgent.size(), kAgent.size(), kContainers);
    std::error_code error;
    return std::filesystem::is_directory(cgroups + path, error) ? path : kCgroupAtRoot;
}

bool lacks_memory_controller(const std::string& cgroups) {
    if (std::ifstream controllers{cgroups + "/cgroup.controllers"}) {
        return std::count(std::istream_iterator<std::string>{controllers}, {}, "memory") == 0;
    }
    std::error_code error;
    return std::filesystem::exists(cgroups + "/cpu/cgroup.procs", error) &&
           !std::filesystem::exists(cgroups + "/memory/cgroup.procs", error);
}

}  // namespace shoal::host::oci
