// A name whose records differ for the containers of one project has a second entry in the zone.
#pragma once

#include <string>

namespace shoal::host::dns {

// The key of that entry. It is not a valid name, so it cannot collide with one.
[[nodiscard]] inline std::string project_key(const std::string& project, const std::string& name) {
    return project + " " + name;
}

}  // namespace shoal::host::dns
