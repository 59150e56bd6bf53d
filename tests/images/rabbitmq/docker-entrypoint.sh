#!/bin/sh
# As in the official image: root hands the data directory to the server's user, and becomes that user.
set -e
if [ "${1#rabbitmq}" != "$1" ] && [ "$(id -u)" = 0 ]; then
    find /var/lib/rabbitmq ! -user rabbitmq -exec chown rabbitmq {} +
    exec setpriv --reuid=rabbitmq --regid=rabbitmq --clear-groups "$@"
fi
exec "$@"
