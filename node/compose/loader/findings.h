// Each key of a file held against the table of keys: what is left out, what is refused, what nobody
// knows.
#pragma once

#include "node/compose/loader/keys.h"
#include "node/compose/yaml/reading.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::compose {

// A key that is not honoured. Its path tells items of lists by number: "ports", "[0]", "mode".
struct Finding {
    Path path{};
    Mark mark{};
    Treatment treatment = Treatment::Harmless;
    std::string why{};
    std::string file{};  // as in Problem
};

[[nodiscard]] inline bool is_refused(const Finding& finding) {
    return finding.treatment == Treatment::Refused || finding.treatment == Treatment::NotYet;
}

// If so, the second key of its path is the name of the service or job.
[[nodiscard]] inline bool is_of_a_service(const Finding& finding) {
    const auto& path = finding.path;
    return path.size() > 1 && (path[0] == "services" || path[0] == "jobs");
}

// Keys nobody knows become problems.
std::vector<Finding> find_unhonoured(const Value& root, Problems& problems);

// The same for keys that are read before the rest, and for their sake alone. `path`: where `part`
// stands.
void check_keys(const Value& part, const Path& path, Problems& problems);

// "; did you mean 'web'?", or nothing. Not among thousands, each of which is compared.
[[nodiscard]] std::string suggestion(std::string_view word,
                                     const std::vector<std::string_view>& known);

// "services.web.volumes", "services.*.ports[0].mode" -> its parts. Nothing if it is none.
[[nodiscard]] std::optional<Path> parse_path(std::string_view text);

// Is the path there, or below it? "*" in `area` is any key.
[[nodiscard]] bool lies_within(const Path& path, const Path& area);

// A release did not honour the key at `path`, so scripts may name it with --allow-ignored. If one
// of these `areas` does, the key is still left out, and this is the finding that reports it.
[[nodiscard]] std::optional<Finding> left_out_on_request(const Path& path, Mark mark,
                                                         const std::vector<Path>& areas);

}  // namespace shoal::compose
