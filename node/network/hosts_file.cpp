#include "node/network/hosts_file.h"

#include "node/network/netlink/files.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <sstream>
#include <string_view>

namespace shoal::network {
namespace {

// Files of containers that run may have been written by an older version: the first is as it was,
// and there the list went on to the end.
constexpr std::string_view kServices =
    "# the services of this project, kept up to date from here on\n";
constexpr std::string_view kCallers = "# where connections come from, kept up to date likewise\n";
constexpr std::string_view kEnd = "# up to here\n";

// Leaves out the names that stand in `before`: `hostname -i` would print two addresses.
std::string lines_of(const std::vector<HostName>& names, const std::string& before = {}) {
    std::istringstream words{before};
    const std::set<std::string> taken{std::istream_iterator<std::string>{words}, {}};
    std::string out;
    for (const HostName& entry : names) {
        if (!taken.contains(entry.name)) out += to_string(entry.address) + "\t" + entry.name + "\n";
    }
    return out;
}

}  // namespace

std::string with_services(const std::string& text, const std::vector<HostName>& services,
                          const std::vector<HostName>& callers) {
    const auto begin = std::min(text.find(kServices), text.find(kCallers));
    const auto end = begin == std::string::npos ? begin : text.find(kEnd, begin);
    std::string out = text.substr(0, begin);
    const std::string behind =
        end == std::string::npos ? std::string{} : text.substr(end + kEnd.size());
    if (services.empty() && callers.empty()) return out + behind;
    if (!out.empty() && out.back() != '\n') out += '\n';
    if (!services.empty()) out += std::string{kServices} + lines_of(services, out);
    if (!callers.empty()) out.append(kCallers).append(lines_of(callers));
    return out.append(kEnd).append(behind);
}

Result<std::string> refresh_hosts(const std::string& path, const std::vector<HostName>& services,
                                  const std::vector<HostName>& callers) {
    auto old = read_file(path);
    if (!old) return fail(old.error());
    std::string fresh = with_services(*old, services, callers);
    if (fresh == *old) return old;
    if (const auto written = write_over(path, fresh); !written) return fail(written.error());
    return fresh;
}

}  // namespace shoal::network
