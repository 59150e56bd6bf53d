// What `config`, `up` and `down` have in common: what the Compose files or manifests come to.
#pragma once

#include "cli/frame/command.h"
#include "cli/frame/context.h"
#include "node/compose/project.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::cli {

struct ComposeWords {
    // Files, folders with one of the usual names in them, or "-"; each is merged into those before.
    std::vector<std::string> files{};
    bool has_file = false;  // otherwise they are what COMPOSE_FILE names, or this folder's
    std::string project{};
    std::vector<std::string> profiles{};
    std::vector<std::string> env_files{};
    std::vector<std::string> allowed{};   // paths of refused keys to go without
    bool strict = false;                  // refuse what is harmless too
    std::vector<std::string> services{};  // those that the command is about; none: all
    std::vector<std::string> env_kv{};    // prefixes in the key-value store
    bool routes_from_labels = false;
    bool priority_classes = false;
    bool is_offline = false;  // The result must not depend on what the cluster runs.
};

struct ComposeFile {
    std::string file{};    // as it is shown; of several files all names
    std::string folder{};  // absolute
    compose::Project project{};
    std::vector<compose::Finding> refused{};
    std::vector<compose::Finding> ignored{};

    [[nodiscard]] bool is_from_manifests() const { return !compose::is_said(project.root); }
};

// Which files, whose project. `names` are those of the files' option.
void add_file_options(Command& command, ComposeWords& words, const char* names = "-f,--file,FILE");
void add_key_options(Command& command, ComposeWords& words);  // what to do without

// What names the same files again in another command: "shop.yaml", "-f a.yaml -f b.yaml", "-" if
// standard input is among them, or nothing where nothing was typed.
[[nodiscard]] std::string typed_again(const ComposeWords& words);

// Reads it and judges its keys. What is wrong with it is one failure with a line each.
Outcome<ComposeFile> load_compose_file(Context& context, const ComposeWords& words);

// Fails for a service that a node would refuse as a job, so that nothing is written before that.
Outcome<void> validate_jobs(const ComposeFile& file);

struct ProjectName {
    std::string name{};
    std::string folder{};                     // absolute, if the name was made from it; else empty
    std::optional<compose::Source> source{};  // the files, if they were opened
};

// The name of the project. With -p the file is not even opened.
Outcome<ProjectName> project_name(Context& context, const ComposeWords& words);

}  // namespace shoal::cli
