// Reads time zones from this node's tzdata, and compares them with the tables that jobs store.
//
// Abseil reads the file of a zone once and keeps it until the process exits. That one small read
// happens on the loop.
#pragma once

#include "node/api/warning.h"
#include "node/base/result.h"
#include "node/base/time.h"
#include "node/job/spec.h"
#include "placement/model/view.h"

#include <string>
#include <vector>

namespace shoal::host {

// Returns the zone's offsets from at least a year before `now` until at least 20 years after it.
// Malformed: the name has another form than that of a zone, or tzdata has no such zone.
[[nodiscard]] Result<job::ZoneTable> read_time_zone(const std::string& name, WallTime now);

// Stores the table of its zone in each schedule of the job.
[[nodiscard]] Result<void> store_time_zones(job::Spec& spec, WallTime now);

// Whether this node's tzdata differs from a table of the job within the next ten years. That is
// also so if the table ends within that time.
[[nodiscard]] bool has_outdated_time_zone(const job::Spec& spec, WallTime now);

// Returns one warning for each zone of which some job has such a table.
[[nodiscard]] api::Warnings time_zone_warnings(const placement::View& view, WallTime now);

}  // namespace shoal::host
