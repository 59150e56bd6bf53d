// The `driver_opts` of a declared volume, which make it a folder of the host or a network share.
#pragma once

#include "node/compose/loader/findings.h"
#include "node/compose/yaml/value.h"
#include "node/job/mounts.h"

#include <string>
#include <vector>

namespace shoal::compose {

// The folder of the host that a declared volume stands for: `driver_opts: {type: none, o: bind,
// device: /srv/data}`. Empty: it is a volume.
[[nodiscard]] std::string bound_folder(const Value& declared);

// Says why a declared volume is not a share. Empty: it is one.
[[nodiscard]] std::string share_refusal(const Value& declared);

[[nodiscard]] job::Mount as_share(job::Mount mount, const Value& declared);

// The declared volumes of the file that need an unsupported driver.
[[nodiscard]] std::vector<Finding> judge_volumes(const Value& root,
                                                 const std::vector<Path>& ignored);

}  // namespace shoal::compose
