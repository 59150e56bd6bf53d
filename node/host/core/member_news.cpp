#include "node/host/core/member_news.h"

#include "node/base/standing.h"

#include <utility>

namespace shoal::host {
namespace {

std::string arrival(const std::string& name, const Endpoint& endpoint, bool joins_us) {
    return name + (joins_us ? " has joined, at " : " is a member, at ") + to_string(endpoint);
}

std::string with(const std::string& text, const std::string& detail) {
    return detail.empty() ? text : text + ": " + detail;
}

}  // namespace

void MemberNews::remembers(const membership::MemberChanged& change) {
    last_[change.node] = {change.boot, change.endpoint};
}

std::string MemberNews::named(const NodeId& node, const std::string& name) {
    const auto newcomer = unnamed_.extract(node);
    return newcomer ? arrival(name, newcomer.mapped().endpoint, newcomer.mapped().joins_us) : "";
}

std::string MemberNews::changed(const membership::MemberChanged& change, const Known& known) {
    const auto before = std::exchange(last_[change.node], {change.boot, change.endpoint});
    const auto unnamed = unnamed_.find(change.node);
    const bool joins_us = unnamed == unnamed_.end() ? known.joins_us : unnamed->second.joins_us;
    if (!known.named && present(change.after)) {
        unnamed_[change.node] = {change.endpoint, joins_us};
        return {};
    }
    if (!change.before || unnamed != unnamed_.end()) {
        unnamed_.erase(change.node);
        if (change.after == Standing::Left) return {};
        if (present(change.after)) return arrival(known.name, change.endpoint, joins_us);
    }
    if (change.before == change.after) {
        if (!present(change.after)) return {};
        if (before.endpoint != change.endpoint) {
            return known.name + " is at " + to_string(change.endpoint) + " now, no longer at " +
                   to_string(before.endpoint);
        }
        return before.boot == change.boot ? "" : known.name + " was restarted";
    }
    switch (change.after) {
        case Standing::Alive:
            return known.name +
                   (change.before == Standing::Left ? " has joined again" : " is alive again");
        case Standing::Left:
            return known.name + " has left the cluster";
        case Standing::Suspect:
        case Standing::AgentDown:
        case Standing::Unreachable:
            if (!change.announced) break;
            return change.before == Standing::Alive ? known.name + " is restarting, as it announced"
                                                    : "";
        case Standing::Dead:
            break;
    }
    return with(known.name + " is " + std::string{to_string(change.after)}, known.detail);
}

std::vector<std::string> MemberNews::new_clashes(std::vector<std::string> now) {
    for (const auto& told : std::exchange(clashes_, now)) {
        std::erase(now, told);
    }
    return now;
}

}  // namespace shoal::host
