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

// The flags that go without all that is refused: "--allow-ignored 'services.*.networks'".
[[nodiscard]] std::string flags_without_refused(const ComposeFile& file);

}  // namespace shoal::cli
