#include "node/catalog/variables.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <string_view>

namespace shoal::catalog {
namespace {

// "my-db" -> "MY_DB"
std::string variable_of(std::string_view service) {
    std::string out{service};
    std::transform(out.begin(), out.end(), out.begin(), [](char c) {
        if (c >= 'a' && c <= 'z') return static_cast<char>(c - 32);
        const bool stays = (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
        return stays ? c : '_';
    });
    return out;
}

}  // namespace

std::map<std::string, std::string> variables_for(const placement::View& view,
                                                 const std::string& job) {
    std::map<std::string, std::string> out;
    const auto* own = view.spec(job);
    const std::string project{job::project_of(job)};
    if (own == nullptr || project.empty()) return out;
    const auto label = own->container.labels.find(kVariablesLabel);
    if (label == own->container.labels.end() || parse_bool(label->second) != true) return out;
    const auto prefix = project + "/";
    for (auto at = view.jobs.lower_bound(prefix);
         at != view.jobs.end() && at->first.starts_with(prefix); ++at) {
        if (!at->second.spec) continue;
        const auto name = variable_of(job::service_of(at->first)) + "_SERVICE_";
        out[name + "HOST"] = job::service_of(at->first);
        const auto& ports = at->second.spec->container.ports;
        if (!ports.empty()) out[name + "PORT"] = std::to_string(ports.front().container_port);
    }
    return out;
}

}  // namespace shoal::catalog
