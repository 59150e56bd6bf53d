#include "placement/rules/older_nodes.h"

#include "node/base/mutant.h"
#include "node/job/newer.h"
#include "node/job/sealed.h"
#include "placement/rules/publishing.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// The lowest level that knows every field that the job uses.
std::uint32_t level_of(const job::Spec& spec) {
    const auto& marks = spec.marks;
    if (marks &&
        (marks->reverts || marks->deferred || marks->ends_job() || !marks->rivals.empty())) {
        return kProjectReleaseLevel;
    }
    // The accepting node marks shared ports, so no member of the job names them.
    std::uint32_t level = any_shared(spec.container.ports) ? kOneNetworkLevel : kFirstLevel;
    while (level < kLevel && !job::members_above(level, spec).empty()) {
        ++level;
    }
    return level;
}

bool knows_all_levels(const View& view) {
    return std::ranges::all_of(view.peers, [&](const auto& peer) {
        return peer.second.standing == Standing::Left || view.facts.contains(peer.first);
    });
}

bool is_large_batch(const job::Spec& spec) {
    constexpr std::uint32_t kSmallBatchMax = 100;
    return job::is_batch(spec) && std::max(spec.replicas, spec.run.count) > kSmallBatchMax;
}

// The seal excludes no member when it is first made. It stays for as long as packs may exist.
bool needs_seal_for_packs(const View& view, const job::Spec& spec) {
    if (job::is_batch(spec) && packs_results(view, spec.name)) return true;
    return is_large_batch(spec) && view.own_level() >= kPackedResultsLevel &&
           !view.has_member_below(kPackedResultsLevel) && knows_all_levels(view);
}

// A job of a level that a release knows is sealed only if that excludes no member that can run it.
bool needs_seal(const View& view, std::uint32_t level) {
    if (view.own_level() < job::kSealLevel || SHOAL_MUTANT(NeverSeal)) return false;
    if (level >= job::kSealLevel) return true;
    bool any_below = false;
    for (const auto& [node, its_level] : view.older) {
        if (view.has_left(node) || its_level >= job::kSealLevel) continue;
        if (its_level >= level) return false;
        any_below = true;
    }
    return any_below && knows_all_levels(view);
}

}  // namespace

std::uint32_t level_needed(const View& view, const std::string& job) {
    if (view.older.empty() || view.own_level() == kFirstLevel) return 0;
    if (job.starts_with(kReleasePrefix)) return kProjectReleaseLevel;
    const auto found = view.jobs.find(job);
    if (found == view.jobs.end() || !found->second.spec) return 0;
    const JobView& known = found->second;
    if (known.level == 0) known.level = std::max(known.sealed_at, level_of(*known.spec));
    return known.level;
}

bool is_too_old(const View& view, const NodeId& node, const std::string& job) {
    return view.older.contains(node) && view.is_below(node, level_needed(view, job));
}

bool packs_results(const View& view, const std::string& job) {
    const job::Spec* spec = view.spec(job);
    return spec != nullptr && is_large_batch(*spec) &&
           view.jobs.at(job).sealed_at >= kPackedResultsLevel;
}

std::optional<job::Spec> stored_form(const View& view, const job::Spec& spec) {
    if (job::seal_level(spec) != 0) return spec;  // A newer node has sealed it.
    const auto least = needs_seal_for_packs(view, spec) ? kPackedResultsLevel : kFirstLevel;
    const auto level = std::max(level_of(spec), least);
    if (!needs_seal(view, level)) return spec;
    auto sealed = job::seal(spec, std::max(level, job::kSealLevel));
    if (!sealed && level < job::kSealLevel) return spec;
    return sealed;
}

std::optional<job::Spec> late_seal(const View& view, const std::string& job) {
    if (view.spec(job) == nullptr || SHOAL_MUTANT(NeverSealLate)) return std::nullopt;
    const JobView& known = view.jobs.at(job);
    const auto level = level_needed(view, job);
    if (level <= kFirstLevel) return std::nullopt;
    if (known.sealed_at != 0 || job::seal_level(*known.spec) != 0) return std::nullopt;
    if (!needs_seal(view, level)) return std::nullopt;
    return job::seal(*view.stored(job), std::max(level, job::kSealLevel));
}

}  // namespace shoal::placement
