#include "node/compose/namespaces.h"

#include "node/compose/loader/findings.h"

#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

void remove_network(const Value& keys, Service& out, Problems& problems) {
    auto& container = out.job.container;
    container.process.no_network = true;
    container.ports.clear();
    if (const Value& ports = at(keys, "ports"); !ports.items.empty()) {
        out.findings.push_back({{"services", out.name, "ports"},
                                ports.mark,
                                Treatment::Warned,
                                "a container with 'network_mode: none' has no ports"});
    }
    const Value& networks = at(keys, "networks");
    if (!networks.items.empty() || !networks.members.empty()) {
        problems.add(
            networks.mark,
            "'networks' and 'network_mode: none' are mutually exclusive; remove one of them");
    }
}

}  // namespace

void read_namespaces(const Value& keys, const std::vector<Path>& ignored, Service& out,
                     Problems& problems) {
    const auto applies = [&](const char* key, std::string_view word) {
        const Value& value = at(keys, key);
        if (value.text != word) return false;
        const auto left_out = left_out_on_request({"services", out.name, key}, value.mark, ignored);
        if (left_out) out.findings.push_back(*left_out);
        return !left_out;
    };
    if (applies("network_mode", "none")) remove_network(keys, out, problems);
    if (applies("pid", "host")) {
        out.job.container.process.host_pid = true;
        out.privileges.push_back(
            {at(keys, "pid").mark,
             path_in_file(out) + ".pid: gives access to the host's processes"});
    }
}

}  // namespace shoal::compose
