// Finds out, for each container of some jobs, whether its tag now has another image. It changes
// nothing, and sends one request at a time, so that it neither floods a registry nor delays pulls.
#pragma once

#include "node/api/endpoints/images.h"
#include "node/host/core/member.h"

#include <functional>
#include <string>
#include <vector>

namespace shoal::host {

struct SurveyScope {
    std::function<bool(const std::string& job)> covers{};
    std::string image{};  // if set, another node asks about this pinned image alone
};

using SurveyDone = std::function<void(std::vector<api::ImageStatus>)>;

// Calls `done` once, at once or later, unless the member is destroyed first.
void survey_images(Member& member, SurveyScope scope, SurveyDone done);

}  // namespace shoal::host
