#include "node/host/leases/leases.h"

#include "node/agent/all_logs.h"
#include "node/agent/facts.h"
#include "node/catalog/revocations.h"
#include "node/host/faces/known_services.h"
#include "node/host/identity/secret.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using catalog::Check;
using catalog::Health;
using std::chrono::milliseconds;

constexpr std::chrono::seconds kTendEvery{1};
constexpr std::chrono::seconds kShareEvery{3};  // looks at all that anybody has registered
constexpr std::string_view kNodes = "node/";
// So long after the last change nothing is left to take over: longer than another node waits.
constexpr std::chrono::seconds kQuiet{60};

// Not all at one moment, for thousands may have been registered at one.
milliseconds some_of(std::uint32_t every_ms) {
    return milliseconds{random_u64() % std::max<std::uint32_t>(every_ms, 1)};
}

std::string key_of(const std::string& id) {
    return std::string{agent::kServicePrefix} + id;
}

catalog::ServiceFacts service_facts(const agent::Agent& agent, const std::string& id = "") {
    return agent::facts_below(agent.store(), agent.self(), key_of(id));
}

// Replicas need their room in this node's log, however many services it has ended.
bool has_room_to_revoke(const agent::Agent& agent) {
    constexpr std::size_t kRevokedBytesMost = std::size_t{128} * 1024;
    const std::string prefix{agent::kServicePrefix};
    const auto& records = agent.store().own_log().records();
    std::size_t bytes = 0;
    for (auto at = records.lower_bound(prefix);
         at != records.end() && at->first.starts_with(prefix); ++at) {
        const bool revokes = at->first.find('/', prefix.size()) != std::string::npos;
        if (revokes) bytes += store::weight(at->first, at->second.record.value);
    }
    return bytes < kRevokedBytesMost;
}

}  // namespace

Leases::Leases(asio::io_context& loop, Node& node) : node_(node), checker_(loop), alarm_(loop) {
    tend();
}

Result<std::string> Leases::take(catalog::Registration wish) {
    resume();
    if (node_.member() == nullptr) return fail(Errc::Unavailable, "this node is in no cluster");
    if (wish.id.empty()) wish.id = wish.name;
    if (const auto good = validate(wish); !good) return fail(good.error());
    const auto& agent = node_.member()->agent();
    if (is_name_of_job(agent, wish.name)) {
        return fail(Errc::Conflict, "a job has the name '" + wish.name + "'; choose another");
    }
    const auto known = all_.find(wish.id);
    if (!has_room(wish)) {
        return fail(Errc::TooLarge, "this node looks after as many services as it can, " +
                                        std::to_string(kMost) + " or " +
                                        std::to_string(kBytesMost / 1024) +
                                        " KiB of them; register with another node");
    }
    // Clients register again whenever they are unsure: what is known of its health stays.
    if (known != all_.end()) wish.maintenance = known->second.what.maintenance;
    const bool same = known != all_.end() && known->second.what.checks() == wish.checks();
    if (same) {
        wish.health = known->second.what.health;
        wish.output = known->second.what.output;
        wish.since = known->second.what.since;
    } else {
        if (wish.check.kind == Check::Kind::None) wish.health = Health::Passing;
        wish.since = node_.clock().wall();
    }
    wish.moves = catalog::moves_of(agent.self(), leases_in(agent, wish.id), wish);
    if (known == all_.end() || known->second.what != wish) keep(wish);
    return wish.id;
}

bool Leases::has_room(const catalog::Registration& what) const {
    std::size_t count = 1;
    auto bytes = catalog::encode_registration(what).size();
    for (const auto& [id, lease] : all_) {
        if (id == what.id) continue;
        ++count;
        bytes += lease.bytes;
    }
    return count <= kMost && bytes <= kBytesMost;
}

void Leases::keep(catalog::Registration what) {
    const auto now = std::chrono::steady_clock::now();
    const auto id = what.id;
    Lease lease{.what = std::move(what), .ill_since = now};
    lease.probes = probes_of(lease.what);
    for (Probe& probe : lease.probes) {
        probe.next = probe.is_looked_at() ? now : now + probe.every();
    }
    lease.bytes = catalog::encode_registration(lease.what).size();
    publish(lease);
    all_.insert_or_assign(id, std::move(lease));
}

bool Leases::hear(const std::string& id, Health health, const std::string& output,
                  std::size_t check) {
    resume();
    const auto found = all_.find(id);
    if (found == all_.end() || check >= found->second.probes.size()) return false;
    Probe& probe = found->second.probes[check];
    probe.next = std::chrono::steady_clock::now() + probe.every();
    judge(found->second, check, {health, output});
    return true;
}

bool Leases::set_maintenance(const std::string& id, bool on) {
    resume();
    const auto found = all_.find(id);
    if (found == all_.end()) return false;
    auto& what = found->second.what;
    if (std::exchange(what.maintenance, on) == on) return true;
    publish(found->second);
    return true;
}

bool Leases::drop(const std::string& id) {
    resume();
    const auto gone = all_.extract(id);
    if (!gone) return false;
    auto* member = node_.member();
    if (member == nullptr) return true;
    const auto& agent = member->agent();
    agent::HostFacts told{{{key_of(id), std::nullopt}}};
    for (const auto& one : catalog::revocations_for(agent.placement().view(),
                                                    service_facts(agent, id), gone.mapped().what)) {
        if (!has_room_to_revoke(agent)) break;
        told.facts.push_back(
            {key_of(catalog::name_of(one)), Blob{catalog::encode_revocation(one)}});
    }
    member->publish(std::move(told));
    return true;
}

const catalog::Registration* Leases::find(const std::string& id) const {
    const auto found = all_.find(id);
    return found == all_.end() ? nullptr : &found->second.what;
}

std::optional<Leases::CheckOf> Leases::with_check(const std::string& name) const {
    if (name.empty()) return std::nullopt;
    for (const auto& [id, lease] : all_) {
        for (std::size_t i = 0; i < lease.probes.size(); ++i) {
            const auto& check = lease.probes[i].check;
            if (check.kind == Check::Kind::Ttl && check.target == name) return CheckOf{id, i};
        }
    }
    return std::nullopt;
}

// What stands in this node's log since an earlier start is its own still.
void Leases::resume() {
    const auto* member = node_.member();
    if (member == std::exchange(resumed_, member)) return;
    all_.clear();
    const auto* log =
        member == nullptr ? nullptr : member->agent().store().log(member->agent().self());
    if (log == nullptr) return;
    const auto now = std::chrono::steady_clock::now();
    const std::string prefix{agent::kServicePrefix};
    const auto& records = log->records();
    for (auto at = records.lower_bound(prefix);
         at != records.end() && at->first.starts_with(prefix); ++at) {
        if (at->second.record.tombstone) continue;
        auto what = catalog::decode_registration(at->second.record.value.view());
        if (!what) continue;
        Lease lease{.what = std::move(*what), .ill_since = now};
        lease.probes = probes_of(lease.what);
        for (Probe& probe : lease.probes) {
            // Whoever has to say that he lives could not while this agent was away.
            probe.next =
                now + (probe.is_looked_at() ? some_of(probe.check.every_ms) : 2 * probe.every());
        }
        lease.bytes = at->second.record.value.size();
        const auto id = lease.what.id;
        all_.emplace(id, std::move(lease));
    }
}

// Takes over what lost nodes had, and gives up what others went on with while this one was away.
void Leases::share() {
    const auto* member = node_.member();
    if (member == nullptr) return;
    // Whoever has just started may have heard of nobody yet.
    const bool settled = member->agent().placement().settled();
    const auto now = std::chrono::steady_clock::now();
    const auto number =
        node_.changes().last({std::string{agent::kServicePrefix}, std::string{kNodes}});
    if (std::exchange(number_, number) != number || !settled) changed_ = now;
    if (now - changed_ > kQuiet) return;
    const auto& view = member->agent().placement().view();
    const auto facts = service_facts(member->agent());
    const auto all = catalog::leases_in_force(view, facts);
    for (const auto& id : catalog::taken_over(view, all)) {
        drop(id);
    }
    if (!settled) return;
    for (const auto& one : catalog::spent_revocations(node_.clock().now(), view, facts)) {
        node_.member()->publish({{{key_of(catalog::name_of(one)), std::nullopt}}});
    }
    for (auto& what : catalog::orphans(node_.clock().now(), view, all)) {
        if (!all_.contains(what.id) && has_room(what)) keep(std::move(what));
    }
}

void Leases::tend() {
    resume();
    const auto now = std::chrono::steady_clock::now();
    if (now >= next_share_) {
        share();
        next_share_ = now + kShareEvery;
    }
    std::vector<std::string> gone;
    for (auto& [id, lease] : all_) {
        for (std::size_t check = 0; check < lease.probes.size(); ++check) {
            tend(lease, check, now);
        }
        const bool is_ill = lease.what.health == Health::Critical;
        if (is_ill && now - lease.ill_since > patience_of(lease.probes)) gone.push_back(id);
    }
    for (const auto& id : gone) {
        drop(id);
    }
    alarm_.set_in(kTendEvery, [this] { tend(); });
}

void Leases::tend(Lease& lease, std::size_t check, Time now) {
    Probe& probe = lease.probes[check];
    if (probe.check.kind == Check::Kind::None || probe.next > now || probe.asking) return;
    if (!probe.is_looked_at()) {
        if (probe.found.health != Health::Critical) {
            judge(lease, check, {Health::Critical, "it has not said for too long that it is well"});
        }
        return;
    }
    probe.asking = checker_.look(
        probe.check, [this, id = lease.what.id, check, asked = probe.check](Finding finding) {
            const auto found = all_.find(id);
            if (found == all_.end()) return;
            // It may have been registered anew meanwhile.
            auto& probes = found->second.probes;
            if (check >= probes.size() || probes[check].check != asked) return;
            probes[check].asking = false;
            judge(found->second, check, std::move(finding));
        });
    if (probe.asking) probe.next = now + probe.every();
}

// Others hear of changes alone, and once why it is ill from the beginning.
void Leases::judge(Lease& lease, std::size_t check, Finding finding) {
    lease.probes[check].found = std::move(finding);
    const auto& [health, output] = worst_of(lease.probes);
    auto& what = lease.what;
    const bool is_first_word = what.output.empty() && !output.empty();
    if (what.health == health && !is_first_word) return;
    if (what.health != health && health == Health::Critical) {
        lease.ill_since = std::chrono::steady_clock::now();
    }
    what.health = health;
    what.output = output.substr(0, catalog::kOutputMax);
    what.since = node_.clock().wall();
    publish(lease);
}

void Leases::publish(const Lease& lease) {
    auto* member = node_.member();
    if (member == nullptr) return;
    member->publish({{{key_of(lease.what.id), Blob{catalog::encode_registration(lease.what)}}}});
}

}  // namespace shoal::host
