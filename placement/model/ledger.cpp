#include "placement/model/ledger.h"

#include "node/base/mutant.h"
#include "placement/model/room.h"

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

// In GiB with one decimal from there on, in MiB below.
std::string size_text(std::uint64_t bytes) {
    const std::uint64_t mebi = bytes >> 20U;
    if (mebi < 1024) return std::to_string(mebi) + " MiB";
    return std::to_string(mebi / 1024) + "." + std::to_string(mebi % 1024 * 10 / 1024) + " GiB";
}

std::set<VolumeId> mounted_by(const Promise& promise) {
    const auto all = volumes_of(promise.spec.container.mounts, promise.slot.index);
    return {all.begin(), all.end()};
}

// What a replica takes on top of what its partner (see Ledger::partner) holds already.
Resources beyond(Resources need, const Promise* partner) {
    return partner == nullptr ? need : reduced_by(need, reserved(partner->spec));
}

Resources reserved_for(const auto& container) {
    Resources need = container.reservation;
    if (need.cpu_milli == 0) need.cpu_milli = container.need.cpu_milli;
    if (need.memory_bytes == 0) need.memory_bytes = container.need.memory_bytes;
    if (need.cpu_milli == 0) need.cpu_milli = job::kDefaultNeed.cpu_milli;
    if (need.memory_bytes == 0) need.memory_bytes = job::kDefaultNeed.memory_bytes;
    // A damaged disk, or a job that was never validated, may name any number: sums must not wrap.
    need.cpu_milli = std::min(need.cpu_milli, job::kNeedMax.cpu_milli);
    need.memory_bytes = std::min(need.memory_bytes, job::kNeedMax.memory_bytes);
    return need;
}

Resources bounded_sum(Resources a, Resources b) {
    return smaller_of(sum_of(a, b), job::kNeedMax);
}

}  // namespace

// An init container of a pod runs beside the sidecars before it, and beside nothing else.
Resources reserved(const job::Spec& spec) {
    Resources all = reserved_for(spec.container);
    Resources sidecars;
    Resources during_init;
    for (const job::PodContainer& container : spec.container.containers) {
        const Resources own = reserved_for(container);
        if (container.role == job::ContainerRole::Init) {
            during_init = larger_of(during_init, bounded_sum(sidecars, own));
            continue;
        }
        all = bounded_sum(all, own);
        if (container.role == job::ContainerRole::Sidecar) sidecars = bounded_sum(sidecars, own);
    }
    return larger_of(all, during_init);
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
    const auto replaced =
        instead == nullptr ? ContainerId{} : ContainerId{instead->slot, instead->epoch};
    const auto of_ports = ports_.lacking(ports, count, replaced);
    out.insert(out.end(), of_ports.begin(), of_ports.end());
    return out;
}

Resources Ledger::used() const {
    constexpr std::uint64_t kMost = std::numeric_limits<std::uint32_t>::max();
    return {static_cast<std::uint32_t>(std::min(cpu_used_, kMost)), memory_used_};
}

Resources Ledger::free() const {
    return reduced_by(capacity_, used());
}

Resources Ledger::preempted() const {
    std::map<ContainerId, std::uint64_t> victims;
    for (const auto* table : {&promises_, &ending_}) {
        for (const auto& [id, promise] : *table) {
            for (const Victim& victim : promise.victims) {
                victims[victim.id] = victim.token;
            }
        }
    }
    Resources out;
    for (const auto& [id, token] : victims) {
        const auto& table = promises_.contains(id) ? promises_ : ending_;
        const auto found = table.find(id);
        if (found != table.end() && found->second.token == token)
            out = sum_of(out, reserved(found->second.spec));
    }
    return out;
}

std::vector<const Promise*> Ledger::victims_of(const Promise& promise) const {
    std::vector<const Promise*> out;
    for (const Victim& victim : promise.victims) {
        const Promise* found = find(victim.id);
        if (found != nullptr && found->token == victim.token) out.push_back(found);
    }
    return out;
}

const Promise* Ledger::preemptor_of(const ContainerId& id) const {
    const Promise* own = find(id);
    if (own == nullptr) return nullptr;
    const Victim victim{id, own->token};
    const auto found = std::ranges::find_if(promises_, [&](const auto& item) {
        return std::ranges::count(item.second.victims, victim) != 0;
    });
    return found == promises_.end() ? nullptr : &found->second;
}

Promise& Ledger::add(Promise promise) {
    // The promise was ending, and then its container turned out to run: its capacity counts once.
    ended({promise.slot, promise.epoch});
    const auto need = beyond(reserved(promise.spec), partner(promise));
    cpu_used_ += need.cpu_milli;
    memory_used_ += need.memory_bytes;
    const ContainerId id{promise.slot, promise.epoch};
    if (const Promise* before = find(id)) unlist(*before);
    ports_.add(id, promise.spec.container, promise.host_ports, {promise.slot, promise.after});
    by_volume_.move(id, {}, mounted_by(promise));
    changed_jobs_.note(id.slot.job);
    return promises_.insert_or_assign(id, std::move(promise)).first->second;
}

bool Ledger::move_ports(const ContainerId& id) {
    Promise* promise = find(id);
    if (promise == nullptr || !ports_.move(id, promise->spec.container, promise->host_ports)) {
        return false;
    }
    changed_jobs_.note(id.slot.job);
    return true;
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
    ports_.end(id);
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
}

void Ledger::unlist(const Promise& promise) {
    const ContainerId id{promise.slot, promise.epoch};
    ports_.remove(id);
    by_volume_.move(id, mounted_by(promise), {});
}

std::vector<const Promise*> Ledger::among(const std::set<ContainerId>& ids) const {
    std::vector<const Promise*> out;
    for (const ContainerId& id : ids) {
        if (const Promise* promise = find(id)) out.push_back(promise);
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

std::vector<const Promise*> Ledger::at_ports(const job::PortSpan& span) const {
    return among(ports_.holders(span));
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
