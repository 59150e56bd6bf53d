# Redis on three nodes. Three Sentinels choose another master when its node is lost.
#
#   shoal up redis-sentinel.yaml
#
# Clients of this project ask sentinel:26379 for the master "main". Replicas know one another by their host names,
# cache-redis-0 and so on. Each keeps its role in its volume, and waits for its node: a master that came back
# empty on another node would empty the others.
name: cache
services:
  redis:
    image: redis:7
    command:
      - sh
      - -ec
      - |
        if [ ! -s redis.conf ]; then
          {
            echo "appendonly yes"
            echo "replica-announce-ip $$HOSTNAME"
            [ "$$HOSTNAME" = cache-redis-0 ] || echo "replicaof cache-redis-0 6379"
          } > redis.conf
        fi
        exec docker-entrypoint.sh redis-server /data/redis.conf
    volumes: ["data:/data"]
    healthcheck: {test: redis-cli ping, start_period: 1m, start_interval: 1s}
    restart: always
    deploy: {replicas: 3, placement: {max_replicas_per_node: 1}}
  sentinel:
    image: redis:7
    command:
      - sh
      - -ec
      - |
        [ -s sentinel.conf ] || cat > sentinel.conf <<END
        sentinel resolve-hostnames yes
        sentinel announce-hostnames yes
        sentinel announce-ip $$HOSTNAME
        sentinel monitor main cache-redis-0 6379 2
        sentinel down-after-milliseconds main 5000
        sentinel failover-timeout main 15000
        END
        exec docker-entrypoint.sh redis-server /data/sentinel.conf --sentinel
    volumes: ["votes:/data"]
    depends_on: {redis: {condition: service_healthy}}
    restart: always
    deploy: {replicas: 3, placement: {max_replicas_per_node: 1}}
volumes: {data: {}, votes: {}}
