#include "placement/coordinator/gathering.h"

#include "node/base/mutant.h"
#include "node/base/rendezvous.h"
#include "node/job/one_off.h"
#include "placement/coordinator/coordinator.h"
#include "placement/model/ledger.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace shoal::placement {
namespace {

// The obstacles to running the members together on a node.
struct Separation {
    std::size_t volumes = 0;    // that other nodes hold
    std::size_t obstacles = 0;  // to running the other members
    std::string reason{};

    [[nodiscard]] std::pair<std::size_t, std::size_t> size() const { return {volumes, obstacles}; }
};

Separation separation_on(const View& view, const ConnectedJobs& group, const NodeId& node) {
    Separation out;
    for (const auto& [volume, holder, user] : group.anchors) {
        if (holder == node || SHOAL_MUTANT(ScatterVolumes)) continue;
        if (out.volumes++ != 0) continue;
        out.reason = "lacks volume " + to_string(volume) + ", which is on " + view.name_of(holder) +
                     " and which " + user + " needs on the same node";
    }
    for (std::size_t i = 1; i < group.members.size() && !SHOAL_MUTANT(IgnoreBoundMembers); ++i) {
        const job::Spec& member = *group.members[i].spec;
        const auto obstacles = unfit_by_facts(view, node, member).size();
        out.obstacles += obstacles;
        if (obstacles != 0 && out.reason.empty())
            out.reason = "cannot run " + member.name + ", which volumes tie to the same node";
    }
    return out;
}

bool is_open_node(const View& view, const NodeId& node) {
    return view.is_present(node) && view.facts.at(node).availability.is_open();
}

// A first volume waits for the right node if that is absent or cordoned. A failover does not.
std::map<NodeId, Separation> separations_of(const View& view, const ConnectedJobs& group) {
    std::map<NodeId, Separation> out;
    for (const auto& [node, facts] : view.facts) {
        if (view.has_left(node) || (group.replaces_volume && !is_open_node(view, node))) continue;
        if (unfit_by_facts(view, node, *group.members.front().spec).empty())
            out.emplace(node, separation_on(view, group, node));
    }
    return out;
}

// The record of a release arrives after its jobs. Without a release, `up` writes them one by one.
bool may_lack_jobs(const View& view, const job::Spec& spec) {
    if (const job::Spec* marked = view.marked(spec.name))
        return view.project_release(release_name(*marked)) == nullptr;
    return spec.container.labels.contains(kComposeJobLabel) && !job::is_one_off(spec.name);
}

// Several coordinators do not see each other's awards, so they all draw the same lot.
std::optional<std::string> common_lot(const View& view, const ConnectedJobs& group) {
    std::set<std::string> keys;
    for (const auto& member : group.members) {
        if (mounts_shared_volume(*member.spec)) keys.insert(view.order_key(member.spec->name));
    }
    return keys.size() > 1 ? std::optional{*keys.begin()} : std::nullopt;
}

// The slots that run their job's template, or have completed it.
std::uint32_t filled_slots(const View& view, const job::Spec& spec) {
    std::uint32_t out = 0;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        const bool is_filled = std::any_of(claims.begin(), claims.end(), [&](const auto& item) {
            const Claim& claim = item.second;
            return (is_live(claim.state) || claim.state == ClaimState::Complete) &&
                   !view.is_outdated(claim);
        });
        if (is_filled) ++out;
    }
    return out;
}

// A hook needs no room of its own, because its service starts after it.
bool needs_more_room(const View& view, const job::Spec& spec) {
    return !borrows_volumes(spec) && filled_slots(view, spec) < spec.replicas;
}

bool lacks_its_port(const Occupancy& used, const NodeId& node, const job::Spec& spec) {
    if (used.replicas(node, spec.name) != 0) return false;
    const auto objection = used.objection(node, spec, Headroom::Eventual);
    return objection && objection->filter == Filter::Port;
}

}  // namespace

Gathering::Gathering(const View& view, const Pins& pins, Instant now, const job::Spec& spec,
                     bool may_wait)
    : view_(view), pins_(pins), now_(now), spec_(spec), may_wait_(may_wait) {}

void Gathering::add_award(const NodeId& node, const job::Spec& spec) {
    uncounted_awards_.emplace_back(node, &spec);
    choices_.clear();
}

bool Gathering::waits(const std::vector<Need>& missing) {
    if (!may_wait_ || SHOAL_MUTANT(GatherTooEarly) || !mounts_shared_volume(spec_)) return false;
    return std::ranges::any_of(missing, [&](const Need& need) {
        return !pins_.of(now_, spec_, need.index).only && choice_for(need.index).is_uncertain;
    });
}

bool Gathering::has_other_members(std::uint32_t index) {
    return choice_for(index).has_other_members;
}

const Gathering::Rating& Gathering::rating(std::uint32_t index, const NodeId& node) {
    static const Rating kNeutral{};
    const auto& ratings = choice_for(index).ratings;
    const auto found = ratings.find(node);
    return found == ratings.end() ? kNeutral : found->second;
}

std::string Gathering::exclusion(const NodeId& node, const std::vector<Need>& missing) {
    std::string out;
    for (const Need& need : missing) {
        if (need.only && need.only != node) continue;
        out = need.only ? "" : rating(need.index, node).exclusion;
        if (out.empty()) break;
    }
    return out;
}

std::optional<NodeId> Gathering::favourite(std::uint32_t index) {
    std::optional<std::tuple<Fit, bool, std::uint64_t, NodeId>> best;
    for (const auto& [node, rated] : choice_for(index).ratings) {
        if (!rated.exclusion.empty() || !is_open_node(view_, node)) continue;
        const std::tuple offer{rated.fit, rated.is_apart, rendezvous_score(spec_.name, node), node};
        if (!best || offer < *best) best = offer;
    }
    return best ? std::optional{std::get<NodeId>(*best)} : std::nullopt;
}

const Gathering::Choice& Gathering::choice_for(std::uint32_t index) {
    static const Choice kFree{};
    const bool has_volumes =
        std::ranges::count(spec_.container.mounts, MountKind::Volume, &Mount::kind) != 0;
    if (view_.members() == 1 || spec_.global || (!has_volumes && awaited().empty())) return kFree;
    const std::uint32_t key = has_volumes && !mounts_shared_volume(spec_) ? index : 0;
    if (const auto known = choices_.find(key); known != choices_.end()) return known->second;
    return choices_[key] = choose(connected_jobs(view_, pins_, now_, spec_, key));
}

Gathering::Choice Gathering::choose(const ConnectedJobs& group) {
    Choice out{.has_other_members = group.members.size() > 1};
    if (!out.has_other_members && !mounts_shared_volume(spec_) && awaited().empty()) return out;
    const auto separations = separations_of(view_, group);
    if (separations.empty()) return out;
    const auto size_of = [](const auto& item) { return item.second.size(); };
    const auto least = size_of(*std::ranges::min_element(separations, {}, size_of));
    const bool may_grow = group.lacks_external || may_lack_jobs(view_, spec_);
    out.is_uncertain = !group.replaces_volume &&
                       (least != Separation{}.size() || (may_grow && group.anchors.empty()));
    const auto lot = common_lot(view_, group);
    const auto beside = group.has_unseen_user ? nodes_with_unseen_users() : std::set<NodeId>{};
    for (const auto& [node, separation] : separations) {
        Rating& rated = out.ratings[node];
        if (separation.size() != least) rated.exclusion = separation.reason;
        rated.fit = fit_of(group, node);
        if (lot) rated.fit.lot = rendezvous_score(*lot, node);
        rated.is_apart = !beside.empty() && !beside.contains(node);
    }
    return out;
}

// The room that the members need comes on top of the room that is awaited on the node.
Gathering::Fit Gathering::fit_of(const ConnectedJobs& group, const NodeId& node) {
    const Occupancy& used = occupancy();
    Fit out;
    Resources more;
    std::set<std::string> counted;
    const auto count = [&](const ConnectedJobs::Member& member) {
        const job::Spec& spec = *member.spec;
        if (!counted.insert(spec.name).second) return;
        const auto there = mounts_shared_volume(spec) ? used.replicas(node, spec.name) : 0;
        const std::uint64_t slots = member.slots - std::min(member.slots, there);
        const Resources each = reserved(spec);
        more.cpu_milli = static_cast<std::uint32_t>(std::min<std::uint64_t>(
            more.cpu_milli + slots * each.cpu_milli, job::kNeedMax.cpu_milli));
        more.memory_bytes =
            std::min(more.memory_bytes + slots * each.memory_bytes, job::kNeedMax.memory_bytes);
    };
    for (const auto& member : group.members) {
        if (member.spec == &spec_ || needs_more_room(view_, *member.spec)) count(member);
        if (member.spec != &spec_ && lacks_its_port(used, node, *member.spec)) ++out.taken_ports;
    }
    for (const auto& [member, at] : awaited()) {
        if (at == node) count(member);
    }
    out.overload = std::max(used.lasting_load(node, more), kFullLoad) - kFullLoad;
    out.overload_now = std::max(used.load(node, more), kFullLoad) - kFullLoad;
    return out;
}

const std::vector<Gathering::Awaited>& Gathering::awaited() {
    if (awaited_) return *awaited_;
    auto& out = awaited_.emplace();
    std::set<std::string> seen;
    for (const auto& name : view_.jobs_of(job::project_of(spec_.name))) {
        const job::Spec* other = view_.spec(name);
        if (other == nullptr || seen.contains(name) || !mounts_shared_volume(*other)) continue;
        if (!needs_more_room(view_, *other)) continue;
        const auto group = connected_jobs(view_, pins_, now_, *other, 0);
        for (const auto& member : group.members) {
            seen.insert(member.spec->name);
            if (!group.anchors.empty() && needs_more_room(view_, *member.spec))
                out.push_back({member, group.anchors.front().node});
        }
    }
    return out;
}

const Occupancy& Gathering::occupancy() {
    if (!occupancy_) occupancy_.emplace(view_);
    for (const auto& [node, spec] : std::exchange(uncounted_awards_, {})) {
        occupancy_->add(node, spec->name, reserved(*spec));
    }
    return *occupancy_;
}

std::set<NodeId> Gathering::nodes_with_unseen_users() const {
    std::set<NodeId> out;
    for (const auto& name : view_.jobs_of(job::project_of(spec_.name))) {
        const job::Spec* other = view_.spec(name);
        if (other == nullptr) continue;
        for (const Mount& mount : other->container.mounts) {
            // An external volume, such as a host directory, does not tell how many services name
            // it.
            if (!mount.external && !has_unseen_user(view_, mount)) continue;
            if (const auto node = pins_.node_of(now_, *other, {mount.source, 0})) out.insert(*node);
        }
    }
    return out;
}

// The time to wait begins again with each job that the project gains.
Gathering Coordinator::gathering_of(Instant now, const job::Spec& spec, Job& job) const {
    const auto names = view_.jobs_of(job::project_of(spec.name));
    if (std::exchange(job.project_size, names.size()) < names.size() || job.gathers_until == kNever)
        job.gathers_until = now + config_.claim_wait;
    Gathering out{view_, pins_, now, spec, now < job.gathers_until};
    for (const auto& name : names) {
        const Job* other = jobs_.find(name);
        if (other == nullptr || view_.spec(name) == nullptr) continue;
        for (const NodeId& node : other->unclaimed(now, view_, name)) {
            out.add_award(node, *view_.spec(name));
        }
    }
    return out;
}

}  // namespace shoal::placement
