# PostgreSQL on two nodes: 0.db.shop is the primary, and 1.db.shop a standby that streams from it.
#
#   DB_PASSWORD=... shoal up postgres-standby.yaml
#
# Clients of this project name both, the standby first, and get the first that takes writes:
#
#   host=1.db.shop,0.db.shop target_session_attrs=read-write connect_timeout=5
#
# When the primary's node is lost, promote the standby. It lacks what had not been streamed yet.
#
#   shoal exec shop/db.1 psql -U postgres -c 'select pg_promote()'
#
# The old primary does not learn of that, and takes writes again when its node returns. So take it out of
# the clients' list.
name: shop
services:
  db:
    image: postgres:15
    environment:
      POSTGRES_PASSWORD: ${DB_PASSWORD:?the password of the user postgres}
    command:
      - sh
      - -ec
      - |
        echo 'echo "host replication all all scram-sha-256" >> "$$PGDATA/pg_hba.conf"' \
          > /docker-entrypoint-initdb.d/replication.sh
        if [ "$$HOSTNAME" != shop-db-0 ] && [ ! -s "$$PGDATA/global/pg_control" ]; then
          # That file is copied last. Without it, what is here is of a copy that was cut short.
          find "$$PGDATA" -mindepth 1 -delete
          until PGPASSWORD=$$POSTGRES_PASSWORD pg_basebackup --host 0.db.shop --username postgres \
            --pgdata "$$PGDATA" --write-recovery-conf --checkpoint fast; do sleep 1; done
        fi
        exec docker-entrypoint.sh postgres -c wal_keep_size=1GB
    volumes: ["rows:/var/lib/postgresql/data"]
    healthcheck: {test: pg_isready -h 127.0.0.1 -U postgres, start_period: 10m, start_interval: 1s}
    restart: always
    deploy: {replicas: 2, placement: {max_replicas_per_node: 1}}
volumes: {rows: {}}
