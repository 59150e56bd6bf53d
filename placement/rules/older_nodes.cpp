#include "placement/rules/older_nodes.h"

#include "node/base/level.h"
#include "node/base/mutant.h"
#include "node/job/newer.h"
#include "node/job/sealed.h"

#include <algorithm>

namespace shoal::placement {
namespace {

bool is_large_batch(const job::Spec& spec) {
    constexpr std::uint32_t kSmallBatchMax = 100;
    return job::is_batch(spec) && std::max(spec.replicas, spec.run.count) > kSmallBatchMax;
}

// A node that has left counts too, because a forgotten one can return.
bool knows_unsupported_node(const View& view) {
    return std::ranges::any_of(view.older,
                               [](const auto& node) { return node.second < kSupportedLevel; });
}

std::uint32_t stored_seal_level(const View& view, const std::string& job) {
    const auto found = view.jobs.find(job);
    return found == view.jobs.end() ? 0 : found->second.sealed_at;
}

}  // namespace

std::uint32_t level_needed(const View& view, const std::string& job) {
    return view.older.empty() ? 0 : std::max(kSupportedLevel, stored_seal_level(view, job));
}

bool is_too_old(const View& view, const NodeId& node, const std::string& job) {
    return view.older.contains(node) && view.is_below(node, level_needed(view, job));
}

bool cannot_read(const View& view, const NodeId& node, const std::string& job) {
    return view.older.contains(node) && view.is_below(node, stored_seal_level(view, job));
}

bool packs_results(const View& view, const std::string& job) {
    const job::Spec* spec = view.spec(job);
    return spec != nullptr && is_large_batch(*spec) &&
           view.jobs.at(job).sealed_at >= kPackedResultsLevel;
}

std::optional<job::Spec> stored_form(const View& view, const job::Spec& spec) {
    // A newer node may have sealed it.
    if (job::seal_level(spec) != 0 || SHOAL_MUTANT(NeverSeal)) return spec;
    if (!job::members_above(kSupportedLevel, spec).empty()) return job::seal(spec, kLevel);
    // The seal stays for as long as packs may exist.
    if (is_large_batch(spec) || (job::is_batch(spec) && packs_results(view, spec.name)))
        return job::seal(spec, kPackedResultsLevel);
    return knows_unsupported_node(view) ? job::seal(spec, kSupportedLevel).value_or(spec) : spec;
}

}  // namespace shoal::placement
