// The words of a job (node/job) that placement uses on every line.
#pragma once

#include "node/job/spec.h"

namespace shoal::placement {

using job::After;
using job::Constraint;
using job::File;
using job::Health;
using job::HealthCheck;
using job::Mount;
using job::MountKind;
using job::Naming;
using job::NewPrivileges;
using job::OnPartition;
using job::OnVolumeLoss;
using job::PlainPort;
using job::PortReach;
using job::PortWish;
using job::ProcessWish;
using job::Protocol;
using job::Reconcile;
using job::Resources;
using job::RestartPolicy;
using job::Template;
using job::VolumeId;

}  // namespace shoal::placement
