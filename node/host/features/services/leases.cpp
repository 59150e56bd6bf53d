#include "node/host/features/services/leases.h"

#include "node/agent/all_logs.h"
#include "node/agent/facts.h"
#include "node/catalog/revocations.h"
#include "node/host/features/services/check_targets.h"
#include "node/host/features/services/known_services.h"
#include "node/platform/sys/lowered_limit.h"
#include "node/platform/sys/secret.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using catalog::Check;
using std::chrono::milliseconds;

constexpr std::string_view kNodes = "node/";

// Not all at one moment, for thousands may have been registered at one.
milliseconds some_of(std::uint32_t every_ms) {
    return milliseconds{random_u64() % std::max<std::uint32_t>(every_ms, 1)};
}

std::string key_of(const std::string& id) {
    return std::string{agent::kServicePrefix} + id;
}

catalog::ServiceFacts service_facts(const ClusterView& agent, const std::string& id) {
    return agent::facts_below(agent.store(), agent.self(), key_of(id));
}

// Replicas need their room in this node's log, however many services it has ended.
bool has_room_to_revoke(const ClusterView& agent) {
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

// The newest record of a Eureka instance whose client comes from another node. Null: there is none.
const catalog::Registration* last_word_on(const catalog::Registration& what,
                                          const std::vector<catalog::Lease>& all) {
    const catalog::Registration* out = nullptr;
    for (const auto& lease : all) {
        if (lease.what.eureka.empty() || !catalog::is_same_instance(lease.what, what)) continue;
        if (out == nullptr || out->moves < lease.what.moves) out = &lease.what;
    }
    return out;
}

void keep_maintenance(catalog::Registration& wish, const catalog::Registration* last) {
    if (last == nullptr || !wish.reason.empty()) return;
    wish.maintenance = last->maintenance;
    wish.reason = last->reason;
}

Result<void> validate_wish(const placement::View& view, const catalog::Registration& wish) {
    if (auto good = validate(wish); !good) return good;
    if (auto good = validate_targets(wish); !good) return good;
    auto jobs = jobs_named(view, wish.name);
    jobs.merge(jobs_named(view, wish.client_name()));
    if (jobs.empty() || jobs.contains(wish.job)) return {};
    return fail(Errc::Conflict, "a job has the name '" + wish.client_name() + "'; choose another");
}

// The IDs of the services that a takeover plan would change.
std::set<std::string> ids_to_share(Instant now, bool settled, const placement::View& view,
                                   const catalog::ServiceFacts& all) {
    std::map<std::string, catalog::Registration> own;
    for (const auto& [node, value] : all) {
        if (node != view.self) continue;
        if (const auto what = catalog::decode_registration(value.view())) own[what->id] = *what;
    }
    const auto find = [&](const std::string& id) {
        return own.contains(id) ? &own.at(id) : nullptr;
    };
    const auto plan = catalog::plan_takeover(
        now, view, all, {.settled = settled, .find = find, .is_host_bound = checks_loopback});
    std::set<std::string> out{plan.release.begin(), plan.release.end()};
    const auto add = [&](const auto& steps) {
        for (const auto& step : steps) {
            out.insert(step.id);
        }
    };
    add(plan.reclaim);
    add(plan.withdraw);
    add(plan.adopt);
    return out;
}

}  // namespace

Leases::Leases(asio::io_context& loop, Node& node)
    : node_(node), checker_(loop), alarm_(loop), reader_(loop, "planning a takeover") {}

Result<std::string> Leases::take(catalog::Registration wish) {
    if (node_.member() == nullptr) return fail(Errc::Unavailable, "this node is in no cluster");
    const auto& agent = node_.member()->cluster();
    if (const auto good = validate_wish(agent.view(), wish); !good) return fail(good.error());
    const auto known = all_.find(wish.id);
    if (!has_room(wish)) {
        return fail(Errc::TooLarge, "this node has reached its limit of registered services, " +
                                        std::to_string(kMost) + " or " +
                                        std::to_string(kBytesMost / 1024) +
                                        " KiB of them; register with another node");
    }
    const auto others = leases_in(agent, wish.id);
    if (const auto good = check_binding(wish, others); !good) return fail(good.error());
    const auto* before = known == all_.end() ? nullptr : &known->second.what;
    if (wish.check.kind == Check::Kind::None) wish.set_checks({}, {});
    // Clients register again whenever they are unsure: what is known of its health stays.
    if (before != nullptr) keep_results(wish, *before);
    const bool same = before != nullptr && before->health == wish.health;
    wish.since = same ? before->since : node_.clock().wall();
    keep_maintenance(wish, before != nullptr ? before : last_word_on(wish, others));
    wish.moves = catalog::moves_of(agent.self(), others, wish);
    wish.moves = catalog::moves_beyond(
        catalog::final_revocations_of(agent.self(), service_facts(agent, wish.id + "/")), wish);
    wish.is_complete = true;
    // Otherwise the lost node's lease on the former address would count again.
    if (before != nullptr && !catalog::is_same_instance(*before, wish)) revoke_finally(*before);
    if (before == nullptr || *before != wish) keep(wish);
    all_.at(wish.id).registered = node_.clock().wall();
    if (wish.binding) begin_binding(wish);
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
    return count <= lowered_in_tests(kMost) && bytes <= kBytesMost;
}

void Leases::keep(catalog::Registration what) {
    const auto now = std::chrono::steady_clock::now();
    const auto id = what.id;
    Lease lease{.what = std::move(what), .ill_since = now};
    lease.state = state_of(lease.what);
    lease.probes = probes_of(lease.what);
    for (Probe& probe : lease.probes) {
        probe.next = probe.is_looked_at() ? now : now + probe.every();
    }
    publish(lease);
    all_.insert_or_assign(id, std::move(lease));
}

bool Leases::set_maintenance(const std::string& id, bool on, const std::string& reason) {
    const auto found = all_.find(id);
    if (found == all_.end()) return false;
    auto& what = found->second.what;
    if (what.maintenance == on && what.reason == reason) return true;
    what.maintenance = on;
    what.reason = reason;
    publish(found->second);
    return true;
}

bool Leases::drop(const std::string& id) {
    const auto* known = find(id);
    if (known == nullptr) return false;
    if (node_.member() != nullptr) revoke_finally(*known);
    erase(id);
    return true;
}

void Leases::erase(const std::string& id) {
    const auto gone = all_.extract(id);  // `id` may be a part of it.
    if (node_.member() != nullptr) node_.member()->publish({{{key_of(id), std::nullopt}}});
}

void Leases::revoke_finally(const catalog::Registration& ended) {
    const auto& agent = node_.member()->cluster();
    publish_revocations(catalog::final_revocations_for(agent.view(), service_facts(agent, ended.id),
                                                       ended, node_.clock().wall()));
}

bool Leases::revoke(const catalog::Registration& ended) {
    const auto& agent = node_.member()->cluster();
    return publish_revocations(
        catalog::revocations_for(agent.view(), service_facts(agent, ended.id), ended));
}

bool Leases::publish_revocations(const std::vector<catalog::Revocation>& revocations) {
    auto& member = *node_.member();
    for (const auto& one : revocations) {
        if (!has_room_to_revoke(member.cluster())) return false;
        member.publish({{{key_of(catalog::name_of(one)), Blob{catalog::encode_revocation(one)}}}});
    }
    return true;
}

const catalog::Registration* Leases::find(const std::string& id) const {
    const auto found = all_.find(id);
    return found == all_.end() ? nullptr : &found->second.what;
}

std::vector<const catalog::Registration*> Leases::with_client_id(const std::string& id) const {
    const auto prefix = catalog::portable_prefix(id);
    std::vector<const catalog::Registration*> out;
    for (auto at = all_.lower_bound(prefix); at != all_.end() && at->first.starts_with(prefix);
         ++at) {
        if (at->first == id || at->second.what.client_id() == id) out.push_back(&at->second.what);
    }
    return out;
}

const catalog::Registration* Leases::find_for(
    const catalog::Requester& requester, const std::string& id,
    const std::function<bool(const catalog::Registration&)>& is_eligible) const {
    auto candidates = with_client_id(id);
    std::erase_if(candidates, [&](const catalog::Registration* one) {
        const bool is_withdrawn = all_.at(one->id).state == catalog::BoundState::Withdrawn;
        return !is_eligible(*one) || (is_withdrawn && !is_bound_to(requester, *one));
    });
    return meant_by(requester, candidates);
}

std::vector<catalog::Lease> Leases::elsewhere(const std::string& client_id) const {
    const auto& agent = node_.member()->cluster();
    const auto& view = agent.view();
    const auto all =
        catalog::leases_in_force(view, service_facts(agent, catalog::portable_prefix(client_id)));
    std::vector<catalog::Lease> out;
    for (const auto* lease : catalog::current(view, all)) {
        const auto& what = lease->what;
        const bool has_id = what.client_id() == client_id || (what.binding && what.id == client_id);
        if (lease->node != view.self && has_id) out.push_back(*lease);
    }
    return out;
}

std::vector<Leases::CheckOf> Leases::with_check(const std::string& check_id) const {
    std::vector<CheckOf> out;
    for (const auto& [id, lease] : all_) {
        for (std::size_t i = 0; i < lease.probes.size(); ++i) {
            if (lease.what.check_id(i) == check_id) out.push_back({id, i});
        }
    }
    return out;
}

// What stands in this node's log since an earlier start is its own still.
void Leases::resume() {
    const auto* member = node_.member();
    all_.clear();
    const auto* log =
        member == nullptr ? nullptr : member->cluster().store().log(member->cluster().self());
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
        if (lease.what.has_unhealthy_replica()) lease.state = catalog::BoundState::Unhealthy;
        lease.bytes = at->second.record.value.size();
        const auto id = lease.what.id;
        all_.emplace(id, std::move(lease));
    }
}

// Takes over what lost nodes had, and gives up what others went on with while this one was away.
void Leases::share() {
    auto* member = node_.member();
    if (member == nullptr || is_planning_) return;
    const bool settled = member->cluster().settled();
    const auto now = node_.clock().now();
    const auto number =
        node_.changes().last({std::string{agent::kServicePrefix}, std::string{kNodes}});
    if (!takeover_.is_due(now, settled, number)) return;
    is_planning_ = true;
    reader_.read(
        member->cluster(), candidates_.select(member->cluster(), node_.changes()),
        [now, settled](const placement::View& view, const catalog::ServiceFacts& all) {
            return ids_to_share(now, settled, view, all);
        },
        [this](const Result<std::set<std::string>>& ids) {
            is_planning_ = false;
            if (!ids || node_.member() == nullptr) return;
            const std::string* last = nullptr;
            for (const auto& id : *ids) {
                // No ID is planned twice: the log shows the first plan only when it is on disk.
                if (last != nullptr && id.starts_with(*last)) continue;
                share(id);
                last = &id;
            }
        });
}

// Plans again for the IDs with this prefix, because the state may have changed since it was read.
void Leases::share(const std::string& prefix) {
    auto* member = node_.member();
    const auto& cluster = member->cluster();
    auto plan = catalog::plan_takeover(
        node_.clock().now(), cluster.view(), service_facts(cluster, prefix),
        {.settled = cluster.settled(),
         .find = [this](const std::string& id) { return find(id); },
         .is_host_bound = checks_loopback,
         .registered_at = [this](const std::string& id) { return all_.at(id).registered; }});
    for (auto& what : plan.reclaim) {
        keep(std::move(what));
    }
    publish_revocations(plan.revoke);
    for (const auto& id : plan.release) {
        erase(id);
    }
    for (const auto& one : plan.withdraw) {
        member->publish({{{key_of(catalog::name_of(one)), std::nullopt}}});
    }
    for (auto& what : plan.adopt) {
        if (!has_room(what)) continue;
        forbid_loopback(what);
        keep(std::move(what));
    }
}

void Leases::publish(Lease& lease) {
    auto& binding = lease.what.binding;
    if (binding) binding->is_unhealthy = lease.state == catalog::BoundState::Unhealthy;
    std::optional<Blob> record;
    if (lease.state != catalog::BoundState::Withdrawn)
        record = Blob{catalog::encode_registration(lease.what)};
    lease.bytes = record ? record->size() : 0;
    auto* member = node_.member();
    if (member != nullptr) member->publish({{{key_of(lease.what.id), std::move(record)}}});
}

}  // namespace shoal::host
