// The place of a mistake in a file: "job.json:3:7".
#pragma once

#include <string>

namespace shoal::cli {

// For text that is not JSON: the place of the first mistake, and what it is.
[[nodiscard]] std::string json_syntax_error(const std::string& file, const std::string& json);

// A complaint about a job that begins with one of its members, as "process.user: expected text",
// with the place of that member in front. As it is where there is none.
[[nodiscard]] std::string with_place(const std::string& file, const std::string& json,
                                     const std::string& complaint);

}  // namespace shoal::cli
