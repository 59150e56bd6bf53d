// Compose files and all around them in, a project out. Nothing is read but through what is handed
// in.
#pragma once

#include "node/compose/loader/findings.h"
#include "node/compose/service.h"
#include "node/compose/yaml/json.h"

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace shoal::compose {

struct Source {
    std::string text{};
    std::string folder{};     // the name of the folder the file is in, for a project without one
    std::string project{};    // wanted by -p; empty: not said
    Variables environment{};  // of where the command runs; wins over files
    std::vector<std::string> env_files{};  // must be there; none: `.env`, if it is
    std::set<std::string> profiles{};      // with those of COMPOSE_PROFILES
    FileReader read{};
    StatusReader status{};                // none: every file is root's and has mode 0444
    FolderReader list{};                  // none: there are no folders
    std::string directory{};              // that the file is in, absolute
    std::string name{};                   // of the file, as people see it
    std::string beside{};                 // and its folder, for the names of files that it names
    std::vector<NamedText> overrides{};   // merged into it, one after another
    std::vector<std::string> services{};  // named on the command line: their profiles are enabled
    std::vector<Path> ignored{};          // the paths of --allow-ignored
    bool routes_from_labels = false;      // as `x-shoal: {routes: labels}` at the top level
    // Whether COMPOSE_PROJECT_NAME holds the name of the project. Releases up to 0.4.0 left it
    // alone.
    bool sets_name_variable = true;
    bool priority_classes = false;  // It applies only to Kubernetes manifests.
};

// What named the project: a person (-p or COMPOSE_PROJECT_NAME), the file's `name`, or its folder.
// The first that says a name wins.
enum class NamedBy : std::uint8_t { Person, File, Folder };

struct Project {
    std::string name{};
    NamedBy named_by = NamedBy::Folder;
    std::vector<Service> services{};      // those that run, in the order of the file
    std::vector<std::string> inactive{};  // left out since their profiles are not asked for
    std::vector<Finding> findings{};      // of the services that run, and of the file
    std::vector<Problem> remarks{};
    Value root{};                      // all files, with variables and aliases resolved
    std::vector<std::string> files{};  // their names, by the numbers in marks
    std::uint32_t deadline_ms = 0;     // a release fails after this long without progress; 0: none
};

[[nodiscard]] std::expected<Project, std::vector<Problem>> load(const Source& source);

struct Named {
    std::string name{};
    NamedBy named_by = NamedBy::Folder;
};

// The name alone, for a file whose services do not matter.
[[nodiscard]] std::expected<Named, std::vector<Problem>> load_name(const Source& source);

// The name of the job of a service: "shop/web". Jobs are named in lower case without dots.
[[nodiscard]] std::string job_name(const std::string& project, const std::string& service);

}  // namespace shoal::compose
