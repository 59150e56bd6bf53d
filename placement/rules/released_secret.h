// A stored secret that the release of a project has changed keeps its earlier value. These rules
// say which of the two a job gets.
#pragma once

#include "placement/model/view.h"

namespace shoal::placement {

// The record that this one has replaced, if it is kept.
[[nodiscard]] std::optional<SecretRecord> earlier_secret(const SecretRecord& record);

// The secret for that version of a job, without the earlier value. Without a version, it is the
// secret for jobs outside the release.
[[nodiscard]] SecretRecord secret_for(const View& view, SecretRecord record,
                                      const job::Spec* version);

// The version that answers the job's requests: the last good one while a replica of it is healthy.
[[nodiscard]] const job::Spec* serving_version(const View& view, const std::string& name);

// The secret in use: the earlier one while any job serves with it.
[[nodiscard]] SecretRecord secret_in_use(const View& view, const std::string& name,
                                         const SecretRecord& record);

}  // namespace shoal::placement
