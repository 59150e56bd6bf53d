# Settings of `shoal agent`, in the words of its flags: shoal agent --help. What they come to, together
# with the environment, shows: shoal agent --print-config. After a change: systemctl restart shoal
# (containers run on).

runtime: containerd

# name: node-1                      # default: the host's name
# zone: rack-1                      # failure domain this node stands in
# label:
#   - disk=ssd
# capacity: cpus=2,memory=4GiB      # default: the host, less 10 %
# port: 7373                        # UDP and TCP, between nodes
# tunnel-port: 7374                 # UDP, between nodes, for what containers send; 0: no tunnel
# advertise: 192.0.2.1              # where other nodes reach this one, if it cannot be found out
# bind: 192.0.2.1                   # default: all addresses
# http: 127.0.0.1:7380              # the API on TCP too, with the token in /var/lib/shoal/api-token
# network: bridge                   # or host: no network of their own for containers
# bridge-subnet: 10.210.4.0/24      # default: one that no route uses
# allow-forwarding: true            # the host may route for others than containers, too
# allow-privileged: true           # take jobs that ask for more than a container gets
# log-level: info
