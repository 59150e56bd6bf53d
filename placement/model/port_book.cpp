#include "placement/model/port_book.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

// Ports that a replica needs from the pool.
struct PoolNeed {
    Protocol protocol = Protocol::Tcp;
    std::uint32_t size = 1;
    std::uint32_t times = 1;
};

// Free ports may be too scattered for a range.
std::vector<Reason> lacking_in_a_row(const std::vector<PoolNeed>& needs, FreePorts free) {
    const auto is_single = [](const PoolNeed& need) { return need.size == 1; };
    if (std::all_of(needs.begin(), needs.end(), is_single)) return {};
    for (const PoolNeed& need : needs) {
        for (std::uint32_t done = 0; done < need.times; ++done) {
            if (free.take(need.protocol, need.size) != 0) continue;
            return {{Filter::Port, need.size, 0,
                     "has no " + std::to_string(need.size) + " consecutive host ports free"}};
        }
    }
    return {};
}

}  // namespace

std::vector<Reason> PortBook::lacking(const std::vector<PortWish>& wishes, std::uint32_t count,
                                      const ContainerId& instead) const {
    std::vector<Reason> out;
    for (const PortWish& wish : wishes) {
        if (wish.host_port == 0) continue;
        if (auto reason = lacking_for(wish, count, instead)) out.push_back(std::move(*reason));
    }
    const auto more = lacking_in_pool(wishes, count, instead);
    out.insert(out.end(), more.begin(), more.end());
    return out;
}

// Returns what keeps `count` replicas from the host ports that the wish names or offers.
std::optional<Reason> PortBook::lacking_for(const PortWish& wish, std::uint32_t count,
                                            const ContainerId& instead) const {
    if (wish.host_port_last != 0) {
        const auto free = free_within(wish, instead).size();
        if (free >= count) return std::nullopt;
        return Reason{Filter::Port, count, free,
                      "host ports " + std::to_string(wish.host_port) + " to " +
                          std::to_string(wish.host_port_last) + " are taken"};
    }
    const Entry* other = obstacle(wish, instead);
    if (other == nullptr && (count <= 1 || wish.shared)) return std::nullopt;
    const auto port =
        other == nullptr ? wish.host_port : std::max(wish.host_port, other->span.first);
    auto detail = "host port " + std::to_string(port) + " is taken";
    if (other != nullptr && !ending_.contains(other->id)) {
        detail += " by " + to_string(other->id.slot);
    }
    return Reason{Filter::Port, port, 0, std::move(detail)};
}

std::vector<Reason> PortBook::lacking_in_pool(const std::vector<PortWish>& wishes,
                                              std::uint32_t count,
                                              const ContainerId& instead) const {
    std::vector<PoolNeed> needs;
    for (const PortWish& wish : wishes) {
        if (uses_port_pool(wish)) needs.push_back({wish.protocol, port_count(wish), count});
    }
    for (const Entry& entry : displaced_by(wishes, instead)) {
        needs.push_back({entry.span.protocol, entry.span.size()});
    }
    if (needs.empty()) return {};
    FreePorts free = free_beside(wishes);
    std::vector<Reason> out;
    for (const Protocol protocol : {Protocol::Tcp, Protocol::Udp}) {
        std::uint64_t wanted = 0;
        for (const PoolNeed& need : needs) {
            if (need.protocol == protocol) wanted += std::uint64_t{need.size} * need.times;
        }
        const auto has = free.count(protocol);
        if (wanted <= has) continue;
        out.push_back({Filter::Port, wanted, has,
                       "needs " + std::to_string(wanted) + " host ports, has " +
                           std::to_string(has) + " free of " +
                           std::to_string(pool_.last - pool_.first + 1)});
    }
    return out.empty() ? lacking_in_a_row(needs, std::move(free)) : out;
}

// Returns what keeps a wish from the ports that it names, or null.
const PortBook::Entry* PortBook::obstacle(const PortWish& wish, const ContainerId& instead) const {
    const auto all = overlapping(span_at(wish.host_port, wish));
    // A replica that is ending may be of another job, which shared_by_others() does not see.
    const bool joins = wish.shared && std::any_of(all.begin(), all.end(), [&](const Entry* one) {
                           return one->kind == Kind::Shared && !ending_.contains(one->id);
                       });
    for (const Entry* one : all) {
        const bool allows = one->id == instead || one->kind == Kind::Reserved || can_move(*one) ||
                            (joins && one->kind == Kind::Shared);
        if (!allows) return one;
    }
    return nullptr;
}

// Returns the free ports among those that "8000-8010:80" offers, the lowest first. A port that
// would have to give way, or that another job shares, comes after all others.
std::vector<std::uint16_t> PortBook::free_within(const PortWish& wish,
                                                 const ContainerId& instead) const {
    std::vector<std::uint16_t> out;
    std::vector<std::uint16_t> last_resort;
    // Other nodes may ask for anything.
    const auto last =
        std::min<std::uint32_t>(wish.host_port_last, wish.host_port + job::kPortRangeMax);
    for (std::uint32_t port = wish.host_port; port <= last; ++port) {
        const PortWish one{.host_ip = wish.host_ip,
                           .host_port = static_cast<std::uint16_t>(port),
                           .protocol = wish.protocol};
        if (obstacle(one, instead) != nullptr || gateway_.named_by(one) != 0) continue;
        const auto all = overlapping(span_at(one.host_port, one));
        const bool is_unused = std::all_of(
            all.begin(), all.end(), [&](const Entry* other) { return other->id == instead; });
        const bool is_spare = std::ranges::count(gateway_.configured, one.host_port) == 0;
        (is_unused && is_spare ? out : last_resort).push_back(one.host_port);
    }
    out.insert(out.end(), last_resort.begin(), last_resort.end());
    return out;
}

std::set<PortBook::Entry> PortBook::displaced_by(const std::vector<PortWish>& wishes,
                                                 const ContainerId& instead) const {
    std::set<Entry> out;
    for (const PortWish& wish : wishes) {
        if (!names_host_port(wish)) continue;
        for (const Entry* one : overlapping(span_at(wish.host_port, wish))) {
            if (one->id != instead && can_move(*one)) out.insert(*one);
        }
    }
    return out;
}

// Returns the free ports of the pool, without those that these wishes name.
FreePorts PortBook::free_beside(const std::vector<PortWish>& wishes) const {
    std::vector<job::PortSpan> taken;
    taken.reserve(entries_.size() + wishes.size());
    for (const Entry& entry : entries_) {
        taken.push_back(entry.span);
    }
    for (const PortWish& wish : wishes) {
        if (wish.host_port != 0) taken.push_back(span_at(wish.host_port, wish));
    }
    for (const auto port : gateway_.ports) {
        taken.push_back(job::span_of(Protocol::Tcp, port));
    }
    return {pool_, std::move(taken), next_};
}

void PortBook::add(const ContainerId& id, const Template& container, HostPorts& ports,
                   const ContainerId& instead) {
    remove(id);
    const auto& wishes = container.ports;
    ports.resize(wishes.size());
    // Named ports come first, or the node might choose them for another wish of the job.
    for (std::size_t i = 0; i < wishes.size(); ++i) {
        const PortWish& wish = wishes[i];
        if (wish.shared) enter({span_at(wish.host_port, wish), id, Kind::Shared});
        if (ports[i] == 0 && names_host_port(wish) && !wish.shared) ports[i] = wish.host_port;
        enter_own(id, container, wish, ports[i]);
    }
    for (std::size_t i = 0; i < wishes.size(); ++i) {
        if (ports[i] != 0 || wishes[i].host_port_last == 0) continue;
        const auto free = free_within(wishes[i], instead);
        if (!free.empty()) ports[i] = free.front();
        enter_own(id, container, wishes[i], ports[i]);
    }
    if (std::find(ports.begin(), ports.end(), 0) != ports.end()) choose(id, container, ports);
}

// Fills in the missing ports from the pool.
void PortBook::choose(const ContainerId& id, const Template& container, HostPorts& ports) {
    const auto& wishes = container.ports;
    FreePorts free = free_beside(wishes);
    for (std::size_t i = 0; i < wishes.size(); ++i) {
        if (ports[i] != 0 || !needs_host_port(wishes[i])) continue;
        ports[i] = free.take(wishes[i].protocol, port_count(wishes[i]));
        enter_own(id, container, wishes[i], ports[i]);
    }
    next_ = free.next();
}

void PortBook::end(const ContainerId& id) {
    if (by_replica_.contains(id)) ending_.insert(id);
    displaced_.erase(id);
}

void PortBook::remove(const ContainerId& id) {
    const auto own = by_replica_.extract(id);
    if (!own) return;
    for (const Entry& entry : own.mapped()) {
        entries_.erase(entry);
    }
    ending_.erase(id);
    displaced_.erase(id);
}

void PortBook::reserve(const std::string& job, const std::vector<PortWish>& wishes) {
    const ContainerId id{{job, UINT32_MAX}, kEpochMax};  // No replica has that epoch.
    remove(id);
    for (const PortWish& wish : wishes) {
        if (wish.shared) enter({span_at(wish.host_port, wish), id, Kind::Reserved});
    }
}

std::set<ContainerId> PortBook::displaced() const {
    return moves_ ? displaced_ : std::set<ContainerId>{};
}

bool PortBook::move(const ContainerId& id, const Template& container, HostPorts& ports) {
    const HostPorts before = ports;
    FreePorts free = free_beside(container.ports);
    for (std::size_t i = 0; i < ports.size(); ++i) {
        const Entry own{span_at(ports[i], container.ports[i]), id, Kind::Chosen};
        if (!entries_.contains(own) || overlapping(own.span).size() == 1) continue;
        const auto first = free.take(own.span.protocol, own.span.size());
        if (first != 0) ports[i] = first;
    }
    next_ = free.next();
    add(id, container, ports, {});  // It stays displaced if a port could not move.
    return ports != before;
}

std::set<ContainerId> PortBook::holders(const job::PortSpan& span) const {
    std::set<ContainerId> out;
    for (const Entry* one : overlapping(span)) {
        if (one->kind != Kind::Reserved) out.insert(one->id);
    }
    return out;
}

void PortBook::enter(const Entry& entry) {
    for (const Entry* other : overlapping(entry.span)) {
        if (entry.kind == Kind::Chosen) {
            displaced_.insert(entry.id);
        } else if (other->kind == Kind::Chosen && !ending_.contains(other->id)) {
            displaced_.insert(other->id);
        }
    }
    entries_.insert(entry);
    longest_ = std::max(longest_, entry.span.size());
    by_replica_[entry.id].push_back(entry);
}

// A program on the host's network was told its port when it started, so that port cannot move.
void PortBook::enter_own(const ContainerId& id, const Template& container, const PortWish& wish,
                         std::uint16_t first) {
    if (first == 0) return;
    const bool chosen = uses_port_pool(wish) && !container.process.host_network;
    enter({span_at(first, wish), id, chosen ? Kind::Chosen : Kind::Fixed});
}

std::vector<const PortBook::Entry*> PortBook::overlapping(const job::PortSpan& span) const {
    const auto from = span.first - std::min<std::uint32_t>(span.first, longest_ - 1);
    std::vector<const Entry*> out;
    for (auto at = entries_.lower_bound({{span.protocol, static_cast<std::uint16_t>(from), 0}});
         at != entries_.end() && at->span.protocol == span.protocol && at->span.first <= span.last;
         ++at) {
        if (at->span.overlaps(span)) out.push_back(&*at);
    }
    return out;
}

bool PortBook::can_move(const Entry& entry) const {
    return moves_ && entry.kind == Kind::Chosen && !ending_.contains(entry.id);
}

}  // namespace shoal::placement
