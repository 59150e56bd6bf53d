# A Redis Cluster of three masters. It has no replicas, so a master's keys are unavailable while it is down.
#
#   shoal up redis-cluster.yaml
#   shoal exec redis-cluster/redis1 -- redis-cli --cluster create redis1:6379 redis2:6379 redis3:6379 --cluster-yes
name: redis-cluster

x-member: &member
  image: ${IMAGE:-redis:7}
  restart: always
  command: redis-server --cluster-enabled yes --cluster-node-timeout 5000 --appendonly yes
  healthcheck:
    test: redis-cli ping | grep PONG
    interval: 5s
    timeout: 10s
    start_period: 3m

services:
  redis1:
    <<: *member
    volumes: ["redis1:/data"]
  redis2:
    <<: *member
    volumes: ["redis2:/data"]
  redis3:
    <<: *member
    volumes: ["redis3:/data"]

volumes:
  redis1:
  redis2:
  redis3:
