// What a service publishes: short and long forms, ranges, addresses.
#pragma once

#include "node/compose/loader/findings.h"
#include "node/compose/yaml/reading.h"
#include "node/job/spec.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::compose {

struct Ports {
    std::vector<job::PortWish> wishes{};
    std::map<std::string, std::string> protocols{};  // what is spoken there, by `to_string(wish)`
    std::vector<Finding> refused{};                  // by what they say, not by their key
    bool on_host = false;                            // one of them says `mode: host`
};

// The ports that a service publishes. `path` leads to the list.
[[nodiscard]] Ports read_ports(const Value& value, Path path, Problems& problems);

// Reads `expose`: ports that are not published.
void read_exposed(const Value& value, std::vector<job::PortWish>& out, Problems& problems);

}  // namespace shoal::compose
