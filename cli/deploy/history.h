// What `history`, `diff`, `rollback` and `up` share about earlier releases.
#pragma once

#include "cli/frame/context.h"

#include <string>
#include <utility>

namespace shoal::cli {

// The job or the project that a word names, as the API takes it: "shop/web", or "shop/".
Outcome<std::string> release_subject(Context& context, const std::string& word,
                                     const std::string& verb);

// "shop" for "shop/".
[[nodiscard]] std::string subject_name(const std::string& subject);

// For each job of a diff or of a rollback plan: its action, and one line for each change.
[[nodiscard]] std::string job_change_lines(const std::vector<api::RollbackStep>& jobs);

// Returns the name of the user for the history, or an empty string if it cannot be recorded.
[[nodiscard]] std::string releasing_user(const Context& context);

// Fails with a usage error if the value of -m cannot be recorded.
Outcome<void> check_release_message(const std::string& message);

}  // namespace shoal::cli
