// Which outdated replicas are reloaded instead of replaced. These are functions of the view.
#pragma once

#include "placement/model/view.h"
#include "placement/rules/rollout.h"

#include <cstdint>
#include <vector>

namespace shoal::placement {

// The hash of the job's template without the contents of its files. It is 0 if there are no files,
// or if the template is not the one that the job's hash names, as after the loss of a ledger.
[[nodiscard]] std::uint64_t reload_shape(const job::Spec& spec);

// The value of OnChange::min_generation for a write that gets `generation`.
[[nodiscard]] std::uint64_t min_reload_generation(const View& view, const job::Spec& written,
                                                  const job::Spec* stored,
                                                  std::uint64_t generation);

[[nodiscard]] bool is_reloading(const Claim& claim);

// Whether the replica has rejected the files of the job's template.
[[nodiscard]] bool has_failed_reload(const Claim& claim, const job::Spec& spec);

enum class ReloadDecision : std::uint8_t { Replace, Reload, Wait };

// How a replica gets the template of `spec`, the job in force.
[[nodiscard]] ReloadDecision decide_reload(const View& view, const job::Spec& spec,
                                           const Held& replica);

[[nodiscard]] bool has_reloads(const std::vector<Need>& needs);

// Sends a ReloadRequest for each need that is a reload.
void request_reloads(const job::Spec& spec, const std::vector<Need>& needs, Effects& out);

}  // namespace shoal::placement
