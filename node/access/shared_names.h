// Decides who may have the names that all projects share: hosts, service names, host ports, and
// the names that Compose derives from a project.
#pragma once

#include "node/access/ownership.h"
#include "placement/model/view.h"

#include <string>
#include <string_view>
#include <vector>

namespace shoal::access {

[[nodiscard]] std::unexpected<Error> deny_shared_name(const Grant& grant, const std::string& kind,
                                                      const std::string& name);

// Returns the longest project, of the caller's and those that exist, with which the name begins
// before one of the separators; or an empty string.
[[nodiscard]] std::string project_in_prefix(const Grant& grant, const placement::View& view,
                                            const std::string& name, std::string_view separators);

// Compose derives "blog_data" and "blog-api" from the project "blog", which may need them later.
[[nodiscard]] bool has_foreign_prefix(const Grant& grant, const placement::View& view,
                                      const std::string& name, std::string_view separators = "_.");

// Denies the hosts, service names and host ports of other projects that a write adds to a job.
[[nodiscard]] Result<void> check_served_names(const Grant& grant, const placement::View& view,
                                              const job::Spec& spec);

// These two judge a name that does not exist yet.
[[nodiscard]] Result<void> check_new_secret_name(const Grant& grant, const placement::View& view,
                                                 const std::string& name);
[[nodiscard]] Result<void> check_new_image_name(const Grant& grant, const placement::View& view,
                                                const std::string& name,
                                                const std::vector<ImageUse>& other_tags);

struct NameConflict {
    std::string job{};
    std::string subject{};  // such as "host 'shop.test'"
    std::string other{};    // a job of another project
};

// Returns at most one conflict for each job. A name that two jobs spell alike, or that lies below a
// wildcard, is no conflict, because an administrator has shared it.
[[nodiscard]] std::vector<NameConflict> name_conflicts(const placement::View& view);

}  // namespace shoal::access
