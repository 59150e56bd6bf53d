#include "node/network/rules/flows.h"

#include <algorithm>
#include <sstream>
#include <utility>

namespace shoal::network {
namespace {

// Found by so many looks, a connection has waited longer than an answer takes on its way. The
// caller's kernel sends again after a second: by then it must be known.
constexpr int kLooksToWait = 2;
// Then it is tried again; if its node is gone, membership has found out.
constexpr int kLooksSilent = 13;
constexpr int kSkippedLooksMax = 25;

std::set<Answerer> answerers_of(const Translation& one) {
    std::set<Answerer> out;
    for (const auto& [port, targets] : one.ports) {
        for (const Target& target : targets)
            out.insert({port.first, target});
    }
    for (const Target& target : one.any) {
        for (const Protocol protocol : {Protocol::Tcp, Protocol::Udp})
            out.insert({protocol, target});
    }
    return out;
}

bool has(const std::set<Answerer>& all, Answerer one) {
    if (all.contains(one)) return true;
    one.at.port = 0;
    return all.contains(one);
}

// The first line names the counters of IP, and the second has their values. Empty: it is missing.
std::string forwarded_packets(const std::string& statistics) {
    std::istringstream names{statistics.substr(0, statistics.find('\n'))};
    std::istringstream values{statistics.substr(statistics.find('\n') + 1)};
    for (std::string name, value; names >> name && values >> value;) {
        if (name == "ForwDatagrams") return value;
    }
    return {};
}

}  // namespace

Change::Change(const std::vector<Translation>& before, const std::vector<Translation>& after) {
    for (const Translation& old : before) {
        const auto fresh = std::ranges::find(after, old.address, &Translation::address);
        const bool gone = fresh == after.end();
        if (!gone && *fresh == old) continue;
        const auto serving = gone ? std::set<Answerer>{} : answerers_of(*fresh);
        Lost lost;
        const auto sort = [&](const Answerer& one, bool served) {
            if (has(serving, one)) return;
            if (!gone && has(fresh->staying, one)) {
                if (served) lost.staying.insert(one);
            } else if (!gone || one.protocol == Protocol::Udp) {
                // The replicas of a service that is no more end in order, and say so themselves.
                lost.ended.insert(one);
            }
        };
        for (const Answerer& one : answerers_of(old))
            sort(one, true);
        for (const Answerer& one : old.staying)
            sort(one, false);
        if (!lost.ended.empty() || !lost.staying.empty()) lost_[old.address] = std::move(lost);
    }
    find_gone(after);
}

void Change::find_gone(const std::vector<Translation>& after) {
    for (const auto& [address, lost] : lost_) {
        gone_.insert(lost.ended.begin(), lost.ended.end());
    }
    std::erase_if(gone_, [](const Answerer& one) { return one.protocol != Protocol::Tcp; });
    for (const Translation& fresh : after) {
        if (gone_.empty()) return;
        const auto serving = answerers_of(fresh);
        std::erase_if(gone_, [&](const Answerer& one) {
            return has(serving, one) || has(fresh.staying, one);
        });
    }
}

bool Change::ends_direct(const Flow& flow) const {
    return flow.to == flow.answerer.at && has(gone_, flow.answerer);
}

bool Change::ends_any() const {
    return !lost_.empty();
}

bool Change::ends(const Flow& flow) const {
    const auto lost = lost_.find(flow.entered ? Ipv4{} : flow.to.address);
    if (lost == lost_.end()) return false;
    return has(lost->second.ended, flow.answerer) ||
           (!flow.answered && has(lost->second.staying, flow.answerer));
}

bool Silence::may_skip_look(std::optional<std::uint64_t> flow_count) {
    const bool skips = flow_count && flow_count == flow_count_ && asked_.empty() &&
                       silent_.empty() && skipped_looks_ < kSkippedLooksMax;
    flow_count_ = flow_count;
    skipped_looks_ = skips ? skipped_looks_ + 1 : 0;
    return skips;
}

bool Silence::is_host_idle(const std::string& statistics) {
    const auto before = std::exchange(forwarded_, forwarded_packets(statistics));
    return !before.empty() && before == forwarded_ && asked_.empty() && silent_.empty();
}

bool Silence::look(const std::vector<Flow>& unanswered) {
    for (auto& one : silent_)
        --one.second;
    std::erase_if(silent_, [](const auto& one) { return one.second == 0; });
    std::map<std::uint32_t, int> asked;
    for (const Flow& flow : unanswered) {
        if (flow.answerer.protocol != Protocol::Tcp) continue;
        const auto before = asked_.find(flow.id);
        const int looks = before == asked_.end() ? 1 : before->second + 1;
        asked[flow.id] = looks;
        // Later it may be one that its caller has given up long ago.
        if (looks == kLooksToWait) silent_[flow.answerer.at] = kLooksSilent;
    }
    asked_ = std::move(asked);
    std::set<Target> targets;
    for (const auto& one : silent_)
        targets.insert(one.first);
    const bool changed = targets != targets_;
    targets_ = std::move(targets);
    return changed;
}

}  // namespace shoal::network
