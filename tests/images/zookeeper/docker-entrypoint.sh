#!/bin/sh
# As in the official image: the configuration comes from ZOO_* variables, and the server does not run as root.
set -e
if [ "$(id -u)" = 0 ]; then
    chown -R zookeeper /data /datalog
    exec setpriv --reuid=zookeeper --regid=zookeeper --clear-groups "$0" "$@"
fi
# shellcheck disable=SC2086  # ZOO_SERVERS is a list
[ -f /conf/zoo.cfg ] || printf '%s\n' dataDir=/data dataLogDir=/datalog tickTime=2000 initLimit=5 syncLimit=2 \
    admin.enableServer=false ${ZOO_SERVERS:-'server.1=localhost:2888:3888;2181'} >/conf/zoo.cfg
[ -f /data/myid ] || echo "${ZOO_MY_ID:-1}" >/data/myid
exec "$@"
