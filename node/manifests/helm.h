// What Helm's annotations and labels mean for workloads. Which hooks run depends on the state of
// the cluster, so `up` decides that (cli/manifests/helm_hooks.h).
#pragma once

#include "node/compose/project.h"
#include "node/manifests/container.h"

namespace shoal::manifests {

// Sets Service::helm_hook if the workload is a hook of an install or an upgrade.
void read_helm_hook(Workload& workload);

// Adds the chart's tests to the project as manual jobs. A test that shoal cannot run is reported
// and left out, so that it never prevents a deployment.
void add_helm_tests(const Objects& objects, Inventory inventory, compose::Project& project);

// Records that the pod uses this value of the object `name`, if that is a Secret which Helm
// manages.
void note_helm_secret(const Pod& pod, DataKind kind, const Field& name, const Blob* value);

}  // namespace shoal::manifests
