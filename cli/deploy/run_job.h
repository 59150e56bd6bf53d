// From the words of `shoal run` to the job they describe.
#pragma once

#include "cli/deploy/job_flags.h"
#include "cli/frame/world.h"
#include "cli/text/failure.h"
#include "cli/text/json.h"

#include <string>
#include <string_view>
#include <vector>

namespace shoal::cli {

struct RunWords {
    std::string image{};
    std::vector<std::string> command{};
    std::string name{};
    std::string submission{};
    std::string replicas{};  // empty: not said, so 1
    bool routes_from_labels = false;
    bool global = false;                     // one on each node instead
    std::vector<std::string> environment{};  // "K=V", or "K" as it is set here
    std::vector<std::string> environment_files{};
    JobFlags flags{};  // of all other members of a job
    std::string platform{};
    bool pull = false;  // ask the image's registry, although it is known
    bool detach = false;
    bool input = false;         // pass standard input on
    bool remove = false;        // run once, and remove the job afterwards
    std::string completions{};  // the replicas of a batch
    bool ignore_docker = false;
};

// What has a port, or is wanted more than once, is there to serve: it is started again whatever it
// ended of. All else may be a command, which has done its work when it ends with status 0.
[[nodiscard]] std::string_view default_restart(const RunWords& words);

// Everything but the name.
Outcome<Json> job_of(const RunWords& words, const World& world);

// "example/Web:1.2" and an id -> "web-" and 4 digits of the id: readable, and another one for every
// id.
[[nodiscard]] std::string derived_name(std::string_view image, std::string_view id);

}  // namespace shoal::cli
