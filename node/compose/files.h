// Configs and secrets: what the file declares of them, and how a service has them.
#pragma once

#include "node/base/result.h"
#include "node/compose/loader/findings.h"
#include "node/compose/yaml/interpolate.h"
#include "node/compose/yaml/reading.h"
#include "node/job/files.h"
#include "node/job/secrets.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace shoal::compose {

// Whether a mode is a decimal number, as JSON writes it: 288 is 0440. A number that would set
// unusual special bits, such as 644 or 1777, was meant to be octal.
[[nodiscard]] bool is_decimal_mode(const Value& value);

// 0444, 0o444, "444" or 292.
[[nodiscard]] std::optional<std::uint32_t> read_mode(const Value& value, Problems& problems);

struct ServiceFiles {
    std::vector<job::File> files{};
    std::vector<job::SecretMount> external{};
};

struct Surroundings;

// The files of a service: its `configs`, then its `secrets`.
[[nodiscard]] ServiceFiles read_files(const Value& service, const Surroundings& around,
                                      Problems& problems);

// The content of a secret or a config, or the name under which the cluster stores it.
struct DeclaredFile {
    std::optional<std::string> content{};
    std::string stored_as{};
};

// Reads the top-level secret, or else the config, that `name` refers to.
[[nodiscard]] DeclaredFile read_declared_file(const Value& name, const Surroundings& around,
                                              Problems& problems);

// Reports each `external` that is left out on request. The `name` of any other external secret or
// config takes effect, so its finding is removed.
void judge_external_files(const Value& root, const std::vector<Path>& ignored,
                          std::vector<Finding>& findings);

}  // namespace shoal::compose
