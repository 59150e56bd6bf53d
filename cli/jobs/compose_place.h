// Which Compose files are meant: by what was typed, by COMPOSE_FILE, or by their usual names.
#pragma once

#include "cli/frame/context.h"
#include "cli/jobs/compose_file.h"

#include <string>
#include <vector>

namespace shoal::cli {

struct ComposePlace {
    std::vector<std::string> files{};   // each merged into those before; "-" is standard input
    std::string folder = ".";           // of the first, for all relative paths and `.env`
    std::vector<std::string> unread{};  // overrides of a second name beside the one that is read
    std::vector<std::string> names{};   // as shown; one name for a directory of manifests

    // "compose.yaml + compose.override.yaml"
    [[nodiscard]] std::string shown() const;
};

// "standard input" for "-".
[[nodiscard]] std::string shown_file(const std::string& file);

// Whether an argument is to be taken for the name of a service. It is a file if it looks like a
// path, if there is such a file, or if it is a folder with a Compose file.
[[nodiscard]] bool is_service_argument(const std::string& word);

Outcome<ComposePlace> find_compose_files(const Context& context, const ComposeWords& words);

}  // namespace shoal::cli
