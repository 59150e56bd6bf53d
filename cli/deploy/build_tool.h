// The programs that build images, and the command line each of them wants. Nothing runs here.
#pragma once

#include "cli/frame/world.h"
#include "node/compose/fields/build.h"

#include <string>
#include <vector>

namespace shoal::cli {

struct BuildTool {
    std::string name{};  // as a person types it
    std::string path{};
};

// The one that $SHOAL_BUILDER names, else the first of docker, buildah and podman in $PATH. Without
// a path: there is none, and `name` is what was looked for.
[[nodiscard]] BuildTool find_build_tool(const World& world);

struct BuildCommands {
    std::vector<std::string> build{};
    std::string input{};                  // of `build`: a Dockerfile
    Environment variables{};              // of `build`, unless they are set already
    std::vector<std::string> save{};      // writes an archive of the image to standard output
    std::vector<std::string> left_out{};  // sentences on what this tool cannot be told
};

// `image`: with its tag. `folder`: the Compose file's, absolute.
[[nodiscard]] BuildCommands build_commands(const std::string& tool, const std::string& image,
                                           const compose::Build& build, const std::string& folder);

}  // namespace shoal::cli
