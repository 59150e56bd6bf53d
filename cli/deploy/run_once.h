// `shoal run --rm IMAGE CMD`: a command that runs to its end somewhere in the cluster, seen as if
// it ran here: what it writes is shown while it runs, its exit status becomes ours, and its job is
// removed afterwards, also after SIGINT, SIGTERM and SIGHUP. SIGKILL leaves the job behind.
#pragma once

#include "cli/frame/context.h"

#include <string>

namespace shoal::cli {

// True if standard output is to get exactly the bytes that the command of `job` writes. A terminal,
// `-o json` and the output of several replicas get lines.
[[nodiscard]] bool wants_exact_output(const Context& context, const Json& job);

// Makes the command of `job` wait for this process's standard input. Fails if it would start more
// than once, or if a node is too old.
Outcome<void> attach_input(const std::string& wanted, Json& job);

// Makes SIGINT, SIGTERM and SIGHUP end the wait instead of the process. It is called before the job
// is created, so that there is no moment in which a signal leaves the job behind.
void catch_end_signals(const World& world);

// `name` is a job that was just accepted and never restarts. `attached` is the value of its label
// (node/api/attached.h), and empty if the output is shown as lines. `has_input`: attach_input() has
// changed the job.
Outcome<Exit> run_to_its_end(Context& context, const std::string& name, const std::string& attached,
                             bool has_input);

}  // namespace shoal::cli
