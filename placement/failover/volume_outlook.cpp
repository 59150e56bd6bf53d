#include "placement/failover/volume_outlook.h"

#include "placement/model/ledger.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/implied.h"
#include "placement/rules/pins.h"
#include "placement/rules/room/group_room.h"
#include "placement/rules/takeover.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

class VolumeOutlook {
public:
    explicit VolumeOutlook(const LossScene& scene)
        : before_(scene.before),
          after_(scene.after),
          loss_(scene.loss),
          survivors_(scene.survivors),
          occupancy_(scene.occupancy) {}

    Instant await_volumes(const job::Spec& spec, std::uint32_t index, std::optional<NodeId>& only,
                          JobForecast& job) const {
        const auto volumes = volumes_of(spec.container.mounts, index);
        if (volumes.empty()) return loss_.now;
        if (const GroupRecord* group = copy_index(after_).group_at(loss_.node, volumes.front())) {
            if (const auto takeover = first_takeover(*group, job); takeover.at != kNever) {
                only = takeover.standby;
                job.fate = std::max(job.fate, Fate::TakesOver);
                job.data_loss = std::max(job.data_loss, takeover.data_loss);
                job.needs_gateway = takeover.needs_gateway;
                if (takeover.staleness) job.stale_standby = takeover.staleness;
                return takeover.at;
            }
        }
        const Pins pins{after_, config_};
        Instant at = lost_at(after_, config_.delays, loss_.node, spec);
        while (at != kNever && !pins.of(at, spec, index).waits.empty()) {
            at = pins.until(at, spec, index);
        }
        if (at != kNever) job.fate = std::max(job.fate, Fate::StartsEmpty);
        if (at == kNever || !may_recreate(after_, spec, volumes.front()))
            explain_volumes(spec, volumes, job);
        return at;
    }

private:
    struct Takeover {
        Instant at = kNever;
        NodeId standby{};
        Duration data_loss{};
        bool needs_gateway = false;
        std::optional<Weakness> staleness{};
    };

    Takeover first_takeover(const GroupRecord& group, JobForecast& job) const {
        using std::chrono::milliseconds;
        if (auto crowded = crowded_standby(before_, group))
            job.crowded_standby = std::move(crowded);
        Takeover first;
        for (const NodeId& node : survivors_) {
            const CopyRecord* copy = copy_index(after_).standby_at(node, group);
            if (copy == nullptr) continue;
            const Duration age = time_until(loss_.wall, copy->as_of, UINT32_MAX);
            const auto verdict = judge_takeover(
                after_, node, *copy, StandbyObservations{loss_.now, loss_.wall, loss_.now - age});
            if (!verdict.obstacle.empty()) explain_refusal(node, group, verdict, job);
            if (!verdict.is_expected()) continue;
            const Instant at = verdict.delay_begins() + takeover_delay(after_, *copy, verdict);
            if (at >= first.at) continue;
            const auto round =
                round_interval(group.options, copy->pause_ms) + milliseconds{copy->took_ms};
            first = {at, node, std::max(age, round), verdict.needs_gateway,
                     stale_standby(before_, group, {node, copy}, loss_.wall)};
        }
        return first;
    }

    void explain_refusal(const NodeId& standby, const GroupRecord& group,
                         const TakeoverVerdict& verdict, JobForecast& job) const {
        if (verdict.lacks_witnesses) return add_weakness(job, without_witness(before_));
        const auto volumes = ids_of(group.volumes);
        if (obstacle_for_group(after_, standby, volumes).empty()) {
            return add_weakness(job, {"standby-not-ready", verdict.obstacle,
                                      "shoal volume sync " + to_string(volumes.front())});
        }
        Occupancy occupancy = occupancy_;
        for (const auto& [spec, index] : replicas_needing_room(before_, volumes)) {
            if (const auto reason = occupancy.objection(standby, *spec, Headroom::Eventual))
                return add_weakness(job, declined_by(before_, standby, *spec, *reason));
            occupancy.add(standby, spec->name, reserved(*spec));
        }
        add_weakness(job, {"mount", verdict.obstacle, "mount directories that do not overlap"});
    }

    // A round helps only if some node is eligible for a standby, and none has a complete copy.
    [[nodiscard]] Weakness missing_standby(const VolumeId& volume, bool has_absent_copy) const {
        const auto name = to_string(volume);
        auto out = too_few_nodes("standby-not-ready",
                                 "no other running node has a complete copy of " + name, before_);
        const GroupRecord* group = copy_index(before_).group_at(loss_.node, volume);
        if (group != nullptr && group->standbys.empty() && !group->shortage.empty()) {
            out.detail += ": " + group->shortage;
        } else if (!has_absent_copy) {
            out.fix = "shoal volume sync " + name;
        }
        return out;
    }

    // Names the settings and the copy that an automatic takeover still lacks.
    void explain_volumes(const job::Spec& spec, const std::vector<VolumeId>& volumes,
                         JobForecast& job) const {
        const auto is_excluded = [&](const VolumeId& id) {
            return std::ranges::count(spec.standby.exclude, id.name) != 0;
        };
        if (std::ranges::all_of(volumes, is_excluded))
            return add_weakness(job, never_copied(before_, spec.name, volumes.front()));
        const auto group = group_around(before_, loss_.node, volumes.front());
        const auto options = standby_options(before_, group);
        auto standbys = usable_copies(after_, volumes.front());
        std::erase_if(standbys, [](const auto& copy) { return copy->state != CopyState::Standby; });
        const bool is_copied = std::ranges::any_of(
            standbys, [&](const auto& copy) { return after_.is_present(copy.node); });
        if (options.copies == 0) {
            add_weakness(job, without_standby(spec));
        } else if (!wants_takeover(before_, group)) {
            add_weakness(job, {"manual-takeover", "its standby waits for 'shoal volume use'",
                               kAutomaticTakeover});
        } else if (!is_copied) {
            add_weakness(job, missing_standby(volumes.front(), !standbys.empty()));
        }
        const bool needs_no_witness = options.unwitnessed && after_.members() == 2;
        if (loss_.verdict != Standing::Dead && !needs_no_witness)
            add_weakness(job, without_witness(before_));
    }

    const View& before_;
    const View& after_;
    const NodeLoss& loss_;
    const std::vector<NodeId>& survivors_;
    const Occupancy& occupancy_;
    CoordinatorConfig config_{};
};

}  // namespace

void add_weakness(JobForecast& job, Weakness weakness) {
    if (std::ranges::count(job.weaknesses, weakness.fix, &Weakness::fix) == 0)
        job.weaknesses.push_back(std::move(weakness));
}

Instant await_volumes(const LossScene& scene, const job::Spec& spec, std::uint32_t index,
                      std::optional<NodeId>& only, JobForecast& job) {
    return VolumeOutlook{scene}.await_volumes(spec, index, only, job);
}

}  // namespace shoal::placement
