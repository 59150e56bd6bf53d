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
    return any_below && std::all_of(view.peers.begin(), view.peers.end(), [&](const auto& peer) {
               return peer.second.standing == Standing::Left || view.facts.contains(peer.first);
           });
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

std::optional<job::Spec> stored_form(const View& view, const job::Spec& spec) {
    if (job::seal_level(spec) != 0) return spec;  // A newer node has sealed it.
    const auto level = level_of(spec);
    if (!needs_seal(view, level)) return spec;
    auto sealed = job::seal(spec, std::max(level, job::kSealLevel));
    if (!sealed && level < job::kSealLevel) return spec;
    return sealed;
}

std::optional<job::Spec> late_seal(const View& view, const std::string& job) {
    const auto level = level_needed(view, job);
    if (level <= kFirstLevel || SHOAL_MUTANT(NeverSealLate)) return std::nullopt;
    const JobView& known = view.jobs.at(job);
    if (known.sealed_at != 0 || job::seal_level(*known.spec) != 0) return std::nullopt;
    if (!needs_seal(view, level)) return std::nullopt;
    return job::seal(*view.stored(job), std::max(level, job::kSealLevel));
}

}  // namespace shoal::placement
