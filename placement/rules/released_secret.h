// A stored secret that the release of a project has changed keeps its earlier value. These rules
// say which of the two a job gets.
#pragma once

#include "placement/model/view.h"

namespace shoal::placement {

// A trial is a release whose secrets count only if it succeeds: `secret put --release`, or a
// release that continues one. Its record has `info.changes_secrets`.
enum class SecretTrial : std::uint8_t {
    None,  // The release is no trial, or has succeeded.
    Open,
    Failed,
    Abandoned,  // Another write has replaced one of its jobs. The outcome may not be noted yet.
};

[[nodiscard]] SecretTrial secret_trial(const View& view, const std::string& release);

// Whether the service has been restarted with a secret of an open trial.
[[nodiscard]] bool tries_secret(const View& view, const std::string& name);

// Whether the release is an abandoned trial whose remaining jobs go back with its secrets. They do
// unless that would change their settings, on which the later command relies.
[[nodiscard]] bool undoes_restarts(const View& view, const std::string& release);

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
