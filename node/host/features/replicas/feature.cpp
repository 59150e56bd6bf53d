#include "node/host/features/replicas/feature.h"

#include "node/host/features/replicas/exec_routes.h"
#include "node/host/features/replicas/log_routes.h"
#include "node/host/features/replicas/restart_routes.h"
#include "node/host/features/replicas/stats_route.h"

#include <array>

namespace shoal::host {
namespace {

// clang-format off

constexpr auto kReplicaShapes = std::to_array<Shape>({
    {"Usage", "job:job index:number epoch:number cpu_ns:number memory_bytes:number memory_limit_bytes:number processes:number received_bytes:number sent_bytes:number read_bytes:number written_bytes:number node?:text at_ns?:number"},
});

constexpr auto kReplicaRoutes = std::to_array<Route>({
    {"POST", "/v1/slots/{name}/exec", Who::Holder, "", "command:[text] epoch?:number container?:text user?:text directory?:text environment?:[text] input?:flag terminal?:flag rows?:number columns?:number", "shoal-exec", "runs a command in the container of a replica", run_command},
    {"POST", "/v1/slots/{name}/input", Who::Holder, "", "epoch?:number", "shoal-exec", "connects to the standard input of a replica that waits for it", attach_input},
    {"POST", "/v1/slots/{name}/restart", Who::Member, "", "epoch?:number", "name:text epoch:number", "stops a replica of this node, so that a new one takes its slot", restart_replica},
    {"POST", "/v1/slots/{name}/empty", Who::Member, "", "dry_run?:flag", "name:text epoch:number volumes:[text]", "restarts a replica of this node with empty volumes, and keeps their data as a copy", empty_replica},
    {"GET", "/v1/stats", Who::Member, "job:text container:text nodes:text hosts:flag", "", "node?:text at_ns?:number containers:[Usage] hosts?:[HostUsage] missing?:{text}", "returns the resource usage of the containers of this node, or of all nodes", show_stats},
    {"GET", "/v1/logs", Who::Member, "project:text tail:number per_replica:flag since:text cursor:text wait_ms:number|text", "", "lines:[LogLine] gaps:[LogGap] cursor:text more:flag missing:{text}", "returns the logs of a project on all nodes", show_project_logs},
    {"GET", "/v1/logs/{name}", Who::Member, "slot:number container:text epoch:number first_epoch:number last_epoch:number raw:flag tail:number per_replica:flag since:text cursor:text wait_ms:number|text nodes:text", "", "LogPage missing?:{text}", "returns the logs of a job's containers on this node, or on all nodes", show_logs},
});

// clang-format on

}  // namespace

ReplicasFeature::ReplicasFeature() : Feature(kReplicaRoutes, kReplicaShapes) {}

}  // namespace shoal::host
