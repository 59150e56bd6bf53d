# Configuration of `shoal agent`. The keys are the names of its flags; see `shoal agent --help`.
# `shoal agent --print-config` prints the effective configuration, including the environment.
# After a change, run `systemctl restart shoal`. Containers keep running during the restart.

runtime: containerd

# name: node-1                      # default: the hostname
# zone: rack-1                      # failure domain of this node
# label:
#   - disk=ssd
# capacity: cpus=2,memory=4GiB      # default: the host's resources minus 10%
# port: 7373                        # UDP and TCP port for traffic between nodes
# tunnel-port: 7374                 # UDP port for container traffic between nodes; 0 disables the tunnel
# advertise: 192.0.2.1              # address at which other nodes reach this node, if it cannot be detected
# bind: 192.0.2.1                   # default: all addresses
# http: 127.0.0.1:7380              # also serve the API on TCP, with the token in /var/lib/shoal/api-token
# disk-key: /etc/shoal/disk.key     # key that encrypts the data directory; default: /var/lib/shoal/disk.key
# network: bridge                   # or host: all containers use the host's network
# bridge-subnet: 10.210.4.0/24      # default: a subnet that no route uses
# allow-forwarding: true            # let the host also forward traffic that is not from or to containers
# tunnel-only: true                 # never send or accept container traffic outside the encrypted tunnel
# block-metadata: true              # keep containers from reaching cloud metadata services
# allow-privileged: true            # accept jobs that request host privileges, such as capabilities or devices
# strict-permits: true              # run privileged jobs only in the version that this node's socket received
# drain-on-shutdown: 30s            # maximum time to move replicas away at shutdown; 0 moves none
# stall-grace: 10s                  # time to wait for a stalled agent on another node
# log-level: info
