// `shoal volume import`, and what it shares with `up --from-docker`.
#pragma once

#include "cli/frame/program.h"
#include "node/api/endpoints/imports.h"

namespace shoal::cli {

// Drops all addresses but the first, because no other node has the data. Fails unless that one
// leads to a UNIX socket without a token.
Outcome<void> keep_to_one_socket(Context& context, const std::string& wanted);

// Runs a step of an import, prints its progress, and returns its report. Ctrl+C cancels the
// import.
Outcome<api::ImportReport> run_import_step(Context& context, api::NewImportStep body,
                                           const std::string& step);

// Cancels the import after that failure, and adds the outcome to it.
[[nodiscard]] Failure undo_import(Context& context, const std::string& name, Failure failure);

void add_volume_import_command(Program& program, CLI::App& group);

}  // namespace shoal::cli
