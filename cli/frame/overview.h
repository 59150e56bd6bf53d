// What `shoal --help` says: all commands on one screen, by what people want to do.
#pragma once

#include <string_view>

namespace shoal::cli {

inline constexpr std::string_view kOverview =
    R"(A container scheduler with no master.

  shoal run -p 8080:80 nginx       run an image from a registry as a job
  shoal up                         deploy the Compose file in this directory
  shoal ps                         list the replicas and their nodes

Run and manage jobs
  run, run-service, job            run an image or a command; manage JSON jobs
  up, down, build, config          manage the services of a Compose file
  scale, stop, start, restart, rm  change or remove existing jobs
  pause, resume, promote, abort    hold, continue or end a release
  history, diff, rollback          list, compare or undo releases
  exec, cp                         run a command in a container; copy files
  route, cert, block, unblock      manage host names, HTTPS and blocked clients
Monitor
  ls, ps, logs, stats              show jobs, replicas, logs and resource usage
  ui, service                      open the web page; list service endpoints
  inspect, explain, offers         show details, placement decisions, free room
  status, events, audit, notify    show the status and activity; send alerts
Images and data
  pull, image, login, logout       manage images and registry credentials
  volume, backup, secret, kv       manage volumes, backups, secrets and values
Cluster
  init, token, join, leave, reset  create, join or leave a cluster
  node, cluster, rebalance, agent  manage nodes and members; run the agent
Also: doctor, context, access, isolation, gateway, address, version, completion
Run 'shoal help COMMAND' for one command, or 'man shoal' for the full reference.
Global flags: -o table|wide|json|yaml|name, -q (names only), -y (do not prompt),
--timeout 3s, --node NAME (query that node). Some commands take -w (watch) or
--acks N (required copies of a write). --context NAME selects a cluster, as does
SHOAL_ADDR: unix:///PATH, ssh://USER@HOST, http://HOST:PORT or https://HOST.
)";

}  // namespace shoal::cli
