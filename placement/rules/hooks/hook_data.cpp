#include "placement/rules/hooks/hook_data.h"

#include "node/base/mutant.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/hooks/dependencies.h"
#include "placement/rules/implied.h"
#include "placement/rules/slots.h"
#include "placement/rules/waiting.h"

#include <algorithm>

namespace shoal::placement {
namespace {

constexpr std::size_t kDataStampsMax = 64;
// The time of a claim may lag by half a second, and the standby's clock may be slightly ahead.
constexpr std::int64_t kCompletionMarginMs = 1'000;

const VolumeRecord* current_record(const View& view, const VolumeId& id) {
    const auto holder = view.holder(id);
    return holder ? &view.volumes.at(id).at(*holder) : nullptr;
}

WallTime completion_of(const Claim& claim) {
    return {std::min(claim.since.ms, INT64_MAX - kCompletionMarginMs) + kCompletionMarginMs};
}

bool is_pre_start_in_force(const View& view, const job::Spec& hook) {
    if (hook.hooks.kind != job::HookKind::PreStart) return false;
    const job::Spec* service = view.spec(job::service_of_hook(hook));
    return service != nullptr && service->hooks.revision == hook.hooks.revision;
}

std::vector<Held> completions_of(const View& view, const job::Spec& hook) {
    if (!is_pre_start_in_force(view, hook)) return {};
    auto out = view.claims_of({hook.name, 0});
    std::erase_if(out, [&](const Held& held) {
        return held.claim.state != ClaimState::Complete || !is_of(held.claim, hook);
    });
    return out;
}

HookData judge_standbys(const View& view, const VolumeId& id, WallTime completed) {
    const NodeId holder = *view.holder(id);
    const GroupRecord* group = copy_index(view).group_at(holder, id);
    HookData worst = HookData::Current;
    if (group == nullptr || group->options.copies == 0) return worst;
    for (const NodeId& node : group->standbys) {
        const CopyRecord* copy = copy_index(view).standby_at(node, *group);
        if (copy == nullptr || copy->round == 0 || completed <= copy->as_of) continue;
        const bool can_fetch = view.is_present(node) && view.is_present(holder);
        worst = std::max(worst, can_fetch ? HookData::Uncopied : HookData::StandbyAbsent);
    }
    return worst;
}

HookData judge_stamp(const View& view, const DataStamp& stamp, WallTime completed) {
    const VolumeRecord* record = current_record(view, stamp.volume);
    if (record == nullptr) return HookData::Current;
    if (record->since == stamp.since) return judge_standbys(view, stamp.volume, completed);
    const auto& ancestors = record->ancestors;
    const auto own = std::ranges::find(ancestors, stamp.since, &Ancestor::since);
    if (own == ancestors.end()) {
        const bool has_aged_out =
            ancestors.size() >= kAncestorsMax && stamp.since < ancestors.front().since;
        return has_aged_out ? HookData::Current : HookData::Outdated;
    }
    if (completed <= own->copied) return HookData::Current;
    return own->automatic ? HookData::Lost : HookData::Outdated;
}

HookResult judge_completion(const View& view, const Claim& claim) {
    HookResult worst;
    for (const DataStamp& stamp : claim.data) {
        const HookData data = judge_stamp(view, stamp, completion_of(claim));
        if (data > worst.data) worst = {data, stamp.volume};
    }
    return worst;
}

void stamp_volumes(const View& view, const job::Spec& user, std::vector<DataStamp>& stamps) {
    for (const job::Spec* spec : with_dependencies(view, user)) {
        for (const WantedSlot& slot : wanted_slots(view, *spec)) {
            for (const VolumeId& id : volumes_of(spec->container.mounts, slot.index)) {
                const VolumeRecord* record = current_record(view, id);
                const bool counts = record != nullptr && record->used && record->job.empty() &&
                                    record->since != WallTime{} && !may_recreate(view, *spec, id);
                const bool is_new = std::ranges::count(stamps, id, &DataStamp::volume) == 0;
                if (counts && is_new && stamps.size() < kDataStampsMax)
                    stamps.push_back({id, record->since});
            }
        }
    }
}

// The `since` of the data that the volume had at that time; zero if the record does not know it.
WallTime data_at(const VolumeRecord& record, WallTime time) {
    if (record.since <= time) return record.since;
    WallTime out{};
    for (const Ancestor& ancestor : record.ancestors) {
        if (ancestor.since <= time) out = ancestor.since;
    }
    return out;
}

}  // namespace

void stamp_data(const View& view, const job::Spec& hook, std::vector<DataStamp>& stamps) {
    if (hook.hooks.kind == job::HookKind::PreStart) stamp_volumes(view, hook, stamps);
}

bool is_cut_off_by_takeover(const View& view, const job::Spec& hook,
                            const std::vector<DataStamp>& stamps, WallTime now) {
    if (SHOAL_MUTANT(FailCutOffHooks)) return false;
    if (!is_pre_start_in_force(view, hook)) return false;
    return std::ranges::any_of(stamps, [&](const DataStamp& stamp) {
        if (judge_stamp(view, stamp, now) == HookData::Lost) return true;
        const auto holder = view.holder(stamp.volume);
        // A hook that has nothing to wait for would fail again and again until the takeover.
        return holder && !view.is_present(*holder) && is_volume_arriving(view, stamp.volume) &&
               waits_for(view, hook).has_value();
    });
}

std::optional<VolumeId> replaced_since_rollback(const View& view, const job::Spec& service) {
    const job::Spec* wish = view.wish(service.name);
    if (service.hooks.revision != 0 || wish == nullptr) return std::nullopt;
    // An automatic rollback leaves the failed release stored, with its hooks.
    if (!wish->release.drops_hooks && !job::has_pre_start(*wish)) return std::nullopt;
    std::vector<DataStamp> stamps;
    stamp_volumes(view, service, stamps);
    for (DataStamp& stamp : stamps) {
        stamp.since = data_at(*current_record(view, stamp.volume), wish->release.at);
        // A replica that was added later has a volume on which no hook has run.
        if (stamp.volume.index == 0 && judge_stamp(view, stamp, wish->release.at) >= HookData::Lost)
            return stamp.volume;
    }
    return std::nullopt;
}

HookResult judge_hook(const View& view, const job::Spec& hook) {
    std::optional<HookResult> best;
    for (const Held& held : completions_of(view, hook)) {
        const HookResult result = judge_completion(view, held.claim);
        if (!best || result.data < best->data) best = result;
    }
    return best.value_or(HookResult{});
}

bool forget_lost_results(View& view, const std::string& hook) {
    const job::Spec* spec = view.spec(hook);
    if (spec == nullptr || SHOAL_MUTANT(KeepLostHooks)) return false;
    bool has_forgotten = false;
    for (const auto& [node, claim] : completions_of(view, *spec)) {
        if (judge_completion(view, claim).data != HookData::Lost) continue;
        view.see(ClaimSeen{node, claim.slot, claim.epoch, std::nullopt});
        has_forgotten = true;
    }
    return has_forgotten;
}

WallTime last_hook_on(const View& view, const std::vector<VolumeId>& volumes) {
    const auto is_among_them = [&](const DataStamp& stamp) {
        return std::ranges::count(volumes, stamp.volume) != 0;
    };
    WallTime out{};
    for (const job::Spec* spec : with_dependents(view, jobs_mounting(view, volumes))) {
        for (const Held& held : completions_of(view, *spec)) {
            if (std::ranges::any_of(held.claim.data, is_among_them))
                out = std::max(out, completion_of(held.claim));
        }
    }
    return out;
}

}  // namespace shoal::placement
