// What `history`, `diff`, `rollback` and `up` share about earlier releases.
#pragma once

#include "cli/frame/context.h"

#include <string>

namespace shoal::cli {

// The job or the project that a word names, as the API takes it: "shop/web", or "shop/".
Outcome<std::string> release_subject(Context& context, const std::string& word,
                                     const std::string& verb);

// "shop" for "shop/".
[[nodiscard]] std::string subject_name(const std::string& subject);

// Sends a request about releases, and explains the answer of an agent that keeps no history.
Outcome<Answer> ask_history(Context& context, const Request& request);

// For each job of a diff or of a rollback plan: its action, and one line for each change.
[[nodiscard]] std::string job_change_lines(const std::vector<api::RollbackStep>& jobs);

// Adds the name of the user and the message, if there is one, to a write that makes a release.
void describe_release(const Context& context, const std::string& message, Request& request);

// Fails with a usage error if the value of -m cannot be recorded.
Outcome<void> check_release_message(const std::string& message);

}  // namespace shoal::cli
