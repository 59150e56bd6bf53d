// The functions behind the paths of the Docker API, by the file that defines them.
#pragma once

#include "node/compat/docker/query.h"

#include <string>
#include <vector>

namespace shoal::host::docker {

// containers.cpp
void list_containers(const Query& query);
void inspect_container(const Query& query);
// Responds with an error, and returns null, unless the path names one.
[[nodiscard]] const Container* find_container(const Query& query);
// "NAME=VALUE" for each variable that the scope shows.
[[nodiscard]] std::vector<std::string> shown_environment(const Scope& scope,
                                                         const job::Template& container);

// networks.cpp
void list_networks(const Query& query);
void inspect_network(const Query& query);

// swarm.cpp
void list_services(const Query& query);
void inspect_service(const Query& query);
void list_tasks(const Query& query);
void inspect_task(const Query& query);
void list_nodes(const Query& query);
void inspect_node(const Query& query);
[[nodiscard]] const Workload* find_service(const Query& query);
[[nodiscard]] const Container* find_task(const Query& query);

// events.cpp
void stream_events(const Query& query);

// logs.cpp
void stream_container_logs(const Query& query);
void stream_service_logs(const Query& query);
void stream_task_logs(const Query& query);

// stats.cpp
void stream_stats(const Query& query);

}  // namespace shoal::host::docker
