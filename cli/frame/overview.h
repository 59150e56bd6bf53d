// What `shoal --help` says: all commands on one screen, by what people want to do.
#pragma once

#include <string_view>

namespace shoal::cli {

inline constexpr std::string_view kOverview =
    R"(A container scheduler with no master.

  shoal run -p 8080:80 nginx       an image of a registry, as a job
  shoal up                         the Compose file of this folder
  shoal ps                         what runs, and where

Start and end
  run                              an image as a new job, until it is healthy
  up, down, build, config          the services of a Compose file
  scale, stop, start, restart, rm  jobs that there are
  exec, cp                         a command in a container that runs; its files
  job                              jobs as JSON
See
  ls, ps, logs, stats              jobs, their replicas, what they write and use
  service                          who answers for a service, and where
  inspect, explain                 all of one; why it runs there, or not
  status, events                   the cluster, and what happened lately
Keep
  pull, image, login, logout       images, and logins at their registries
  volume, kv                       what containers keep; values on all nodes
Nodes
  init, token, join, leave, reset  found a cluster, enter and leave it
  node, doctor, agent              the others, this machine, the daemon
More: version, completion

shoal help COMMAND says what one does and takes, man shoal all of it.
All take -o table|wide|json|yaml|name, -q (names only), -y (do not ask),
--timeout 3s, --node NAME (ask that one); some -w (every 2 s again), --acks N.
SHOAL_ADDR: where nodes answer, unix:///PATH, http://HOST:PORT, ssh://USER@HOST.
)";

}  // namespace shoal::cli
