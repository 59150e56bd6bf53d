#include "placement/ledger.h"

#include "node/base/mutant.h"
#include "placement/publishing.h"

#include <algorithm>
#include <limits>
#include <string>

namespace shoal::placement {
namespace {

std::string promise_key(const ContainerId& id) {
    return "promise/" + claim_key(id.slot, id.epoch);
}

std::string ended_key(const SlotId& slot) {
    return "ended/" + claim_key(slot, 0);
}

// For how many of these the node has to choose a port of the host.
std::uint64_t to_choose(const std::vector<PortWish>& ports, Protocol protocol) {
    return static_cast<std::uint64_t>(
        std::count_if(ports.begin(), ports.end(), [&](const PortWish& wish) {
            return (wish.host_port == 0 || wish.shared) && wish.protocol == protocol;
        }));
}

// In GiB with one decimal from there on, in MiB below.
std::string size_text(std::uint64_t bytes) {
    const std::uint64_t mebi = bytes >> 20U;
    if (mebi < 1024) return std::to_string(mebi) + " MiB";
    return std::to_string(mebi / 1024) + "." + std::to_string(mebi % 1024 * 10 / 1024) + " GiB";
}

bool holds_port(const Promise& promise, std::uint16_t port, Protocol protocol) {
    const auto& wishes = promise.spec.container.ports;
    for (std::size_t i = 0; i < promise.host_ports.size() && i < wishes.size(); ++i) {
        if (promise.host_ports[i] == port && wishes[i].protocol == protocol) return true;
    }
    return shares_port(promise, port, protocol);
}

bool any_shares(const std::vector<const Promise*>& promises, PlainPort port) {
    return std::any_of(promises.begin(), promises.end(), [&](const Promise* promise) {
        return shares_port(*promise, port.number, port.protocol);
    });
}

// The ports of the host that a promise has been given so far, and those that it shares.
std::set<PlainPort> ports_of(const Promise& promise) {
    std::set<PlainPort> out;
    const auto& wishes = promise.spec.container.ports;
    for (std::size_t i = 0; i < wishes.size(); ++i) {
        if (promise.host_ports[i] != 0) out.insert({promise.host_ports[i], wishes[i].protocol});
        if (wishes[i].shared) out.insert({wishes[i].host_port, wishes[i].protocol});
    }
    return out;
}

std::set<VolumeId> mounted_by(const Promise& promise) {
    const auto all = volumes_of(promise.spec.container.mounts, promise.slot.index);
    return {all.begin(), all.end()};
}

// What a replica takes on top of what its partner (see Ledger::partner) holds already.
Resources beyond(Resources need, const Promise* partner) {
    if (partner == nullptr) return need;
    const auto held = reserved(partner->spec);
    return {need.cpu_milli - std::min(need.cpu_milli, held.cpu_milli),
            need.memory_bytes - std::min(need.memory_bytes, held.memory_bytes)};
}

}  // namespace

Resources reserved(const job::Spec& spec) {
    Resources need = spec.container.reservation;
    if (need.cpu_milli == 0) need.cpu_milli = spec.container.need.cpu_milli;
    if (need.memory_bytes == 0) need.memory_bytes = spec.container.need.memory_bytes;
    if (need.cpu_milli == 0) need.cpu_milli = job::kDefaultNeed.cpu_milli;
    if (need.memory_bytes == 0) need.memory_bytes = job::kDefaultNeed.memory_bytes;
    // A damaged disk, or a job that was never validated, may name any number: sums must not wrap.
    need.cpu_milli = std::min(need.cpu_milli, job::kNeedMax.cpu_milli);
    need.memory_bytes = std::min(need.memory_bytes, job::kNeedMax.memory_bytes);
    return need;
}

std::vector<std::uint16_t> published_ports(const Promise& promise) {
    std::vector<std::uint16_t> out;
    const auto& wishes = promise.spec.container.ports;
    for (std::size_t i = 0; i < std::min(wishes.size(), promise.host_ports.size()); ++i) {
        if (wishes[i].reach != PortReach::Published) continue;
        out.push_back(wishes[i].shared ? wishes[i].host_port : promise.host_ports[i]);
    }
    return out;
}

std::vector<ServedPort> served_ports(const Promise& promise) {
    std::vector<ServedPort> out;
    const bool has_siblings = !job::project_of(promise.slot.job).empty();
    const auto& wishes = promise.spec.container.ports;
    for (std::size_t i = 0; i < std::min(wishes.size(), promise.host_ports.size()); ++i) {
        if (!has_siblings && !wishes[i].shared) continue;
        const auto host = promise.host_ports[i];
        if (host == 0 || !job::is_any_address(wishes[i].host_ip)) continue;
        out.push_back({{wishes[i].container_port, wishes[i].protocol}, host});
    }
    return out;
}

void Ledger::restore(const Snapshot& rows) {
    if (SHOAL_MUTANT(ForgetLedgerOnBoot)) return;
    std::map<ContainerId, Promise> found;  // by number: what is waited for comes first
    for (const Row& row : rows) {
        if (row.table != Table::Ledger || !row.value) continue;
        if (row.key.starts_with("promise/")) {
            auto promise = decode_promise(row.value->view());
            const bool fits = promise && promise->epoch < kEpochMax &&
                              promise->spec.container.ports.size() <= job::kPortsMax &&
                              row.key == promise_key({promise->slot, promise->epoch});
            if (fits) found[{promise->slot, promise->epoch}] = std::move(*promise);
        } else if (row.key.starts_with("ended/")) {
            const auto key = parse_claim_key(std::string_view{row.key}.substr(6));
            Epoch epoch = 0;
            for (const std::uint8_t byte : row.value->view()) {
                epoch = (epoch << 8U) | byte;
            }
            if (key && epoch < kEpochMax) ended_[key->slot] = epoch;
        }
    }
    for (auto& [id, promise] : found) {
        (void)add(std::move(promise));
    }
}

std::vector<Reason> Ledger::lacking(Resources need, const std::vector<PortWish>& ports,
                                    std::uint32_t count, const Promise* instead) const {
    std::vector<Reason> out;
    if (SHOAL_MUTANT(OverCommit)) return out;
    const auto spared = instead == nullptr ? Resources{} : reserved(instead->spec);
    const std::uint64_t cpu_used = cpu_used_ - std::min<std::uint64_t>(cpu_used_, spared.cpu_milli);
    const std::uint64_t memory_used = memory_used_ - std::min(memory_used_, spared.memory_bytes);
    const std::uint64_t cpu_free =
        capacity_.cpu_milli > cpu_used ? capacity_.cpu_milli - cpu_used : 0;
    const std::uint64_t memory_free =
        capacity_.memory_bytes > memory_used ? capacity_.memory_bytes - memory_used : 0;
    const std::uint64_t cpu = std::uint64_t{need.cpu_milli} * count;
    if (cpu > cpu_free) {
        out.push_back({Filter::Cpu, cpu, cpu_free,
                       "needs " + std::to_string(cpu) + " mCPU, has " + std::to_string(cpu_free) +
                           " free of " + std::to_string(capacity_.cpu_milli)});
    }
    // Divided instead of multiplied: a hostile need must not wrap around.
    if (count > 0 && need.memory_bytes > memory_free / count) {
        out.push_back({Filter::Memory, need.memory_bytes, memory_free,
                       "needs " + size_text(need.memory_bytes) + ", has " + size_text(memory_free) +
                           " free of " + size_text(capacity_.memory_bytes)});
    }
    for (const PortWish& wish : ports) {
        if (wish.host_port == 0) continue;
        if (wish.host_port_last != 0) {
            const auto free = free_within(wish, instead);
            if (free >= count) continue;
            out.push_back({Filter::Port, count, free,
                           "host ports " + std::to_string(wish.host_port) + " to " +
                               std::to_string(wish.host_port_last) + " are taken"});
            continue;
        }
        const bool free = port_free(wish.host_port, wish.protocol) || may_have_too(wish, instead);
        if (!free || (count > 1 && !wish.shared)) {
            out.push_back({Filter::Port, wish.host_port, 0,
                           "host port " + std::to_string(wish.host_port) + " is taken" +
                               by_whom(wish.host_port, wish.protocol)});
        }
    }
    for (const Protocol protocol : {Protocol::Tcp, Protocol::Udp}) {
        const std::uint64_t wanted = std::uint64_t{count} * to_choose(ports, protocol);
        const std::uint64_t free = wanted == 0 ? 0 : ports_to_choose_from(ports, protocol);
        if (wanted <= free) continue;
        out.push_back({Filter::Port, wanted, free,
                       "needs " + std::to_string(wanted) + " host ports, has " +
                           std::to_string(free) + " free of " + std::to_string(width())});
    }
    return out;
}

// Whether a wish may have its port although that is in use: the replica that it replaces has it, or
// it is shared. Nobody else may have it in the other way.
bool Ledger::may_have_too(const PortWish& wish, const Promise* instead) const {
    const PlainPort port{wish.host_port, wish.protocol};
    const auto in_the_way = [&](const Promise* other) {
        return other != instead && shares_port(*other, port.number, port.protocol) != wish.shared;
    };
    const bool offered = (instead != nullptr && holds_port(*instead, port.number, port.protocol)) ||
                         (wish.shared && any_shares(at_port(port), port));
    const auto all = holders(port);
    return offered && std::none_of(all.begin(), all.end(), in_the_way);
}

// How many ports of a range are free, with those of the replica that is replaced.
std::uint64_t Ledger::free_within(const PortWish& wish, const Promise* instead) const {
    std::uint64_t out = 0;
    // Other nodes may ask for anything.
    const auto last =
        std::min<std::uint32_t>(wish.host_port_last, wish.host_port + job::kPortRangeMax);
    for (std::uint32_t port = wish.host_port; port <= last; ++port) {
        const auto one = static_cast<std::uint16_t>(port);
        const bool spared = instead != nullptr && holds_port(*instead, one, wish.protocol);
        if (spared || port_free(one, wish.protocol)) ++out;
    }
    return out;
}

// " by web.0"; empty if it is free, and only one can have it.
std::string Ledger::by_whom(std::uint16_t port, Protocol protocol) const {
    const auto all = at_port({port, protocol});
    return all.empty() ? "" : " by " + to_string(all.front()->slot);
}

std::uint64_t Ledger::ports_to_choose_from(const std::vector<PortWish>& ports,
                                           Protocol protocol) const {
    std::set<std::uint16_t> named;
    for (const PortWish& wish : ports) {
        const auto port = wish.host_port;
        if (wish.protocol == protocol && is_in_range(port) && port_free(port, protocol)) {
            named.insert(port);
        }
    }
    const auto taken = taken_in_range_.find(protocol);
    return width() - named.size() - (taken == taken_in_range_.end() ? 0 : taken->second);
}

void Ledger::set_taken(PlainPort port, bool taken) {
    const bool changes = taken ? ports_.insert(port).second : ports_.erase(port) > 0;
    if (!changes || !is_in_range(port.number)) return;
    auto& count = taken_in_range_[port.protocol];
    count = taken ? count + 1 : count - 1;
}

Resources Ledger::used() const {
    constexpr std::uint64_t kMost = std::numeric_limits<std::uint32_t>::max();
    return {static_cast<std::uint32_t>(std::min(cpu_used_, kMost)), memory_used_};
}

Promise& Ledger::add(Promise promise) {
    // The promise was ending, and then its container turned out to run: its capacity counts once.
    ended({promise.slot, promise.epoch});
    const auto need = beyond(reserved(promise.spec), partner(promise));
    cpu_used_ += need.cpu_milli;
    memory_used_ += need.memory_bytes;
    const auto& wishes = promise.spec.container.ports;
    promise.host_ports.resize(wishes.size());
    // Ports asked for by number come first, or the node might choose them for another wish of the
    // job.
    for (std::size_t i = 0; i < wishes.size(); ++i) {
        auto& port = promise.host_ports[i];
        if (port == 0 && wishes[i].host_port_last == 0 && !wishes[i].shared) {
            port = wishes[i].host_port;
        }
    }
    for (const PlainPort& port : ports_of(promise)) {
        set_taken(port, true);
    }
    for (std::size_t i = 0; i < wishes.size(); ++i) {
        auto& port = promise.host_ports[i];
        for (std::uint32_t next = wishes[i].host_port;
             port == 0 && next <= wishes[i].host_port_last; ++next) {
            const auto candidate = static_cast<std::uint16_t>(next);
            if (port_free(candidate, wishes[i].protocol)) port = candidate;
        }
        if (port != 0) set_taken({port, wishes[i].protocol}, true);
    }
    for (std::size_t i = 0; i < wishes.size(); ++i) {
        auto& port = promise.host_ports[i];
        for (std::uint32_t tried = 0; port == 0 && tried < width(); ++tried) {
            const auto candidate =
                static_cast<std::uint16_t>(range_.first + (next_port_++ % width()));
            if (port_free(candidate, wishes[i].protocol)) port = candidate;
        }
        if (port != 0) set_taken({port, wishes[i].protocol}, true);
    }
    const ContainerId id{promise.slot, promise.epoch};
    if (const Promise* before = find(id)) unlist(*before);
    by_port_.move(id, {}, ports_of(promise));
    by_volume_.move(id, {}, mounted_by(promise));
    changed_jobs_.note(id.slot.job);
    return promises_.insert_or_assign(id, std::move(promise)).first->second;
}

Batch Ledger::end(const ContainerId& id) {
    Batch rows{{Table::Ledger, promise_key(id), std::nullopt}};
    auto& ended = ended_[id.slot];
    if (id.epoch >= ended) {
        ended = id.epoch;
        Bytes value;
        for (unsigned shift = 64; shift > 0; shift -= 8) {
            value.push_back(static_cast<std::uint8_t>(ended >> (shift - 8)));
        }
        rows.push_back({Table::Ledger, ended_key(id.slot), Blob{std::move(value)}});
    }
    changed_jobs_.note(id.slot.job);
    if (auto promise = promises_.extract(id)) ending_.insert(std::move(promise));
    return rows;
}

void Ledger::ended(const ContainerId& id) {
    if (const auto promise = ending_.extract(id)) give_back(promise.mapped());
}

Batch Ledger::forget(const std::string& job) {
    const auto is_of_job = [&](const auto& item) { return item.first.slot.job == job; };
    const auto first = promises_.lower_bound({{job, 0}, 0});
    const bool promised = (first != promises_.end() && first->first.slot.job == job) ||
                          std::any_of(ending_.begin(), ending_.end(), is_of_job);
    Batch rows;
    auto at = ended_.lower_bound({job, 0});
    while (!promised && at != ended_.end() && at->first.job == job) {
        rows.push_back({Table::Ledger, ended_key(at->first), std::nullopt});
        at = ended_.erase(at);
    }
    return rows;
}

std::set<std::string> Ledger::ended_jobs() const {
    std::set<std::string> out;
    for (const auto& [slot, epoch] : ended_) {
        out.insert(out.end(), slot.job);
    }
    return out;
}

void Ledger::forget(const ContainerId& id) {
    changed_jobs_.note(id.slot.job);
    if (const auto promise = promises_.extract(id)) give_back(promise.mapped());
}

const Promise* Ledger::partner(const Promise& promise) const {
    for (const auto* table : {&promises_, &ending_}) {
        for (auto at = table->lower_bound({promise.slot, 0});
             at != table->end() && at->first.slot == promise.slot; ++at) {
            const Promise& other = at->second;
            const bool earlier = promise.after != 0 && other.epoch == promise.after;
            const bool later = other.after != 0 && other.after == promise.epoch;
            if (other.epoch != promise.epoch && (earlier || later)) return &other;
        }
    }
    return nullptr;
}

const Promise* Ledger::successor(const ContainerId& id) const {
    for (auto at = promises_.lower_bound({id.slot, 0});
         at != promises_.end() && at->first.slot == id.slot; ++at) {
        if (at->second.after != 0 && at->second.after == id.epoch) return &at->second;
    }
    return nullptr;
}

bool Ledger::has_waiting(const SlotId& slot) const {
    for (auto at = promises_.lower_bound({slot, 0});
         at != promises_.end() && at->first.slot == slot; ++at) {
        if (at->second.after != 0 && promises_.contains({slot, at->second.after})) return true;
    }
    return false;
}

// What the promise holds together with its partner stays held, by the partner.
void Ledger::give_back(const Promise& promise) {
    const Promise* other = partner(promise);
    const auto need = beyond(reserved(promise.spec), other);
    // A damaged disk may hold whole chains of partners: sums must not wrap.
    cpu_used_ -= std::min<std::uint64_t>(cpu_used_, need.cpu_milli);
    memory_used_ -= std::min(memory_used_, need.memory_bytes);
    unlist(promise);
    for (const PlainPort& port : ports_of(promise)) {
        const auto& [number, protocol] = port;
        const bool shared_on =
            shares_port(promise, number, protocol) && any_shares(holders(port), port);
        const bool kept = shared_on || (other != nullptr && holds_port(*other, number, protocol));
        if (!kept) set_taken(port, false);
    }
}

void Ledger::unlist(const Promise& promise) {
    const ContainerId id{promise.slot, promise.epoch};
    by_port_.move(id, ports_of(promise), {});
    by_volume_.move(id, mounted_by(promise), {});
}

std::vector<const Promise*> Ledger::among(const std::set<ContainerId>& ids) const {
    std::vector<const Promise*> out;
    for (const ContainerId& id : ids) {
        if (const Promise* promise = find(id)) out.push_back(promise);
    }
    return out;
}

std::vector<const Promise*> Ledger::holders(PlainPort port) const {
    std::vector<const Promise*> out;
    for (const ContainerId& id : by_port_.at(port)) {
        const Promise* promise = find(id);
        out.push_back(promise != nullptr ? promise : &ending_.at(id));
    }
    return out;
}

std::vector<const Promise*> Ledger::of_job(const std::string& job) const {
    std::vector<const Promise*> out;
    for (auto at = promises_.lower_bound({{job, 0}, 0});
         at != promises_.end() && at->first.slot.job == job; ++at) {
        out.push_back(&at->second);
    }
    return out;
}

std::vector<const Promise*> Ledger::at_port(PlainPort port) const {
    return among(by_port_.at(port));
}

std::vector<const Promise*> Ledger::with_volume(const VolumeId& volume) const {
    return among(by_volume_.at(volume));
}

Row Ledger::row(const Promise& promise) const {
    return {Table::Ledger, promise_key({promise.slot, promise.epoch}),
            Blob{encode_promise(promise)}};
}

Promise* Ledger::find(const ContainerId& id) {
    const auto found = promises_.find(id);
    return found == promises_.end() ? nullptr : &found->second;
}

const Promise* Ledger::find(const ContainerId& id) const {
    const auto found = promises_.find(id);
    return found == promises_.end() ? nullptr : &found->second;
}

Epoch Ledger::highest_epoch(const SlotId& slot) const {
    Epoch top = 0;
    const auto ended = ended_.find(slot);
    if (ended != ended_.end()) top = ended->second;
    for (auto at = promises_.lower_bound({slot, 0});
         at != promises_.end() && at->first.slot == slot; ++at) {
        top = std::max(top, at->first.epoch);
    }
    return top;
}

std::uint32_t Ledger::replicas_of(const std::string& job) const {
    std::uint32_t count = 0;
    for (auto at = promises_.lower_bound({{job, 0}, 0});
         at != promises_.end() && at->first.slot.job == job; ++at) {
        if (!at->second.draining) ++count;
    }
    return count;
}

}  // namespace shoal::placement
