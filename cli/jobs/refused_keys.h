// What is said of the keys of a Compose file that are not honoured, and how to go without them.
#pragma once

#include "cli/frame/context.h"
#include "cli/jobs/compose_file.h"

#include <string>

namespace shoal::cli {

// Sorts what was found in the file into what is refused and what is left out.
Outcome<void> judge_keys(ComposeFile& file, const ComposeWords& words);

// "compose.yaml:4:5: ignored: services.web.expose: why", for harmless keys, and the remarks.
void tell_what_is_ignored(Context& context, const ComposeFile& file);

// The same line as a warning, for each ignored key that is not harmless.
void warn_of_ignored_keys(Context& context, const ComposeFile& file);

// A line each, as above with "refused: " or "refused: not yet: ".
[[nodiscard]] std::string lines_of_refused(const ComposeFile& file);

// `lead` and the flags that go without what is refused: "--allow-ignored 'services.*.networks'".
// For the options that locate a volume's data, the advice is to correct them.
[[nodiscard]] std::string advice_for_refused(const ComposeFile& file, const std::string& lead = {});

}  // namespace shoal::cli
