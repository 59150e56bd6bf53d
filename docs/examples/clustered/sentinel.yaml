# Three Redis servers and three Sentinels. Clients ask any Sentinel, at port 26379, for the master "main".
#
# Both programs record a failover in their configuration files, so those are in volumes. Redis replicates
# asynchronously: follow a write with WAIT if it must survive a failover.
name: sentinel

x-redis: &redis
  image: ${IMAGE:-redis:7}
  restart: always
  command:
    - sh
    - -ec
    - |
      [ -s redis.conf ] || cat > redis.conf <<END
      appendonly yes
      replica-announce-ip $$HOSTNAME
      $${MASTER:+replicaof $$MASTER 6379}
      END
      exec docker-entrypoint.sh redis-server /data/redis.conf
  healthcheck:
    test: redis-cli info replication | grep -E 'role:master|master_link_status:up'
    interval: 5s
    timeout: 10s
    start_period: 3m

x-sentinel: &sentinel
  image: ${IMAGE:-redis:7}
  restart: always
  depends_on: [redis1]
  command:
    - sh
    - -ec
    - |
      [ -s sentinel.conf ] || cat > sentinel.conf <<END
      sentinel resolve-hostnames yes
      sentinel monitor main redis1 6379 2
      sentinel down-after-milliseconds main 5000
      sentinel failover-timeout main 15000
      END
      exec docker-entrypoint.sh redis-server /data/sentinel.conf --sentinel
  healthcheck:
    test: redis-cli -p 26379 ping | grep PONG
    interval: 5s
    timeout: 10s
    start_period: 3m

services:
  redis1:
    <<: *redis
    hostname: redis1
    volumes: ["redis1:/data"]
  redis2:
    <<: *redis
    hostname: redis2
    environment: {MASTER: redis1}
    depends_on: [redis1]
    volumes: ["redis2:/data"]
  redis3:
    <<: *redis
    hostname: redis3
    environment: {MASTER: redis1}
    depends_on: [redis1]
    volumes: ["redis3:/data"]
  sentinel1:
    <<: *sentinel
    volumes: ["sentinel1:/data"]
  sentinel2:
    <<: *sentinel
    volumes: ["sentinel2:/data"]
  sentinel3:
    <<: *sentinel
    volumes: ["sentinel3:/data"]

volumes:
  redis1:
  redis2:
  redis3:
  sentinel1:
  sentinel2:
  sentinel3:
