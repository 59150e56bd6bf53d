#include "node/containerd/names/stale_names.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>

namespace shoal::host::ctrd {
namespace {

// The parts of the table that the names of every container depend on.
auto common_sources(const ServiceTable& table) {
    return std::tie(table.self, table.members, table.peers, table.internal);
}

bool has_same_addresses(const NameSources& a, const NameSources& b, const std::string& project) {
    const auto [a_begin, a_end] = a.addresses.equal_range(project);
    const auto [b_begin, b_end] = b.addresses.equal_range(project);
    return std::equal(a_begin, a_end, b_begin, b_end);
}

}  // namespace

std::optional<std::set<std::string>> jobs_with_stale_names(
    const NameSources& before, const NameSources& after, const std::set<std::string>& readdressed) {
    if (common_sources(before.table) != common_sources(after.table)) return std::nullopt;
    auto out = readdressed;
    const auto add_jobs = [&](const NamedProject& project) {
        for (const auto& id : project.containers) {
            out.insert(id.slot.job);
        }
    };
    const auto is_readdressed = [&](const auto& id) { return readdressed.contains(id.slot.job); };
    std::map<std::string_view, const NamedProject*> replaced;
    for (const NamedProject& project : before.table.projects) {
        replaced.emplace_hint(replaced.end(), project.name, &project);
    }
    for (const NamedProject& project : after.table.projects) {
        const auto old = replaced.find(project.name);
        if (old != replaced.end() && *old->second == project &&
            has_same_addresses(before, after, project.name) &&
            std::ranges::none_of(project.containers, is_readdressed)) {
            replaced.erase(old);
        } else {
            add_jobs(project);
        }
    }
    for (const auto& [name, project] : replaced) {
        add_jobs(*project);
    }
    return out;
}

}  // namespace shoal::host::ctrd
