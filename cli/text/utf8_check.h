// JSON carries only UTF-8, so other bytes are refused before they are sent in a changed form.
#pragma once

#include "cli/text/failure.h"
#include "cli/text/json.h"

#include <string>

namespace shoal::cli {

// Fails with the place of the first name or value that is not UTF-8: "command[2]", "labels.a".
Outcome<void> check_utf8(const Json& body, const std::string& wanted);

}  // namespace shoal::cli
