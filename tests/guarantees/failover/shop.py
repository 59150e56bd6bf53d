"""The Compose project: a database with a standby, a web service with a migration, and a nightly job."""
import contextlib
import json
import pathlib
import tempfile

import make_image
from project_releases.files import shell
from scarcity.load import DATABASE_MIB

DATABASE_JOB, VOLUME = "shop/db", "shop_data"
AFTER_SECONDS = 3
# No copy gets as old as the first in an ordinary action. An action that ages a copy sets the second.
LONG_MAX_LOSS, SHORT_MAX_LOSS = 300, 15

SERVE = """trap exit TERM; mkdir -p cgi-bin; touch ready; echo "$HANDLER" > cgi-bin/do; chmod +x cgi-bin/do
httpd -f -p 9000 & wait"""
HANDLER = """#!/bin/sh
echo Content-Type: text/plain; echo
"""
# It answers only after the fsync. A row needs the column of the version that writes it.
DATABASE = """export SESSION=$(head -c8 /proc/sys/kernel/random/uuid); touch /data/rows
echo $SESSION $NODE >> /records/databases
""" + SERVE
QUERIES = HANDLER + """IFS=,; set -- $QUERY_STRING
case $1 in
  insert) [ -e /data/column-$3 ] || { echo column $3 does not exist; exit; }
    echo $2 >> /data/rows && busybox sync /data/rows /data && echo stored $2 $3 ;;
  select) cat /data/rows && echo end ;;
  migrate) touch /data/column-$2 && busybox sync /data && echo migrated ;;
  session) echo $SESSION ;;
esac"""
PAGES = HANDLER + 'exec timeout 10 wget -qO- "http://db:9000/cgi-bin/do?$QUERY_STRING,$VERSION"'

# A run lasts for as long as the test holds it. Like a transaction, it fails if its database has restarted meanwhile.
RUN = """ask() { until timeout 10 wget -qO- "http://db:9000/cgi-bin/do?$1" | grep .; do sleep 1; done; }
session=$(ask session); log() { echo $1 $session >> /records/$KIND; }
trap 'log interrupted; exit 1' INT TERM
log began
while [ -e /records/hold-$KIND ]; do sleep 1; done
[ $(ask session) = $session ] || { log disconnected; exit 1; }
[ $KIND = nightly ] || ask migrate,$VERSION
log ended"""


class Shop:
    def __init__(self, records):
        self.records, self.path = records, pathlib.Path(tempfile.mkdtemp(), "compose.yaml")
        self.version, self.database_revision, self.max_loss = 1, 1, LONG_MAX_LOSS
        self.priority = 0

    @contextlib.contextmanager
    def holding(self, kind):
        """A run of this kind, "migration" or "nightly", does not end during the block."""
        flag = self.records / f"hold-{kind}"
        flag.touch()
        yield
        flag.unlink()

    def container(self, script, *volumes, **environment):
        return {"image": make_image.NAME, "command": shell(script), "volumes": [f"{self.records}:/records", *volumes],
                "environment": {name: str(value).replace("$", "$$") for name, value in environment.items()}}

    def compose_file(self):
        server = {"restart": "always", "stop_signal": "SIGTERM",
                  "healthcheck": {"test": "wget -qO- 127.0.0.1:9000/ready", "interval": "10s", "timeout": "30s",
                                  "start_period": "60s", "start_interval": "500ms"}}
        update = {"update_config": {"parallelism": 0, "delay": "0s", "monitor": "1s"}}
        needs_database = {"depends_on": {"db": {"condition": "service_healthy"}}}
        standby = {"every": "5s", "after": f"{AFTER_SECONDS}s", "max_loss": f"{self.max_loss}s", "unwitnessed": True}
        database = {**self.container(DATABASE, "data:/data", HANDLER=QUERIES, NODE="{{.Node.Hostname}}",
                                     REVISION=self.database_revision),
                    **server, "deploy": update, "mem_reservation": f"{DATABASE_MIB}m",
                    "x-shoal": {"on_volume_node_loss": "standby", "standby": standby}}
        web = {**self.container(SERVE, HANDLER=PAGES, VERSION=self.version), **server, **needs_database,
               "deploy": {"replicas": 2, **update},
               "pre_start": [{"command": shell(RUN), "environment": {"KIND": "migration"}}],
               "x-shoal": {"routes": [{"host": "*", "port": 9000, "tls": "off"}]}}
        nightly = {**self.container(RUN, KIND="nightly"), **needs_database, "triggers": {"schedule": ["0 0 29 2 *"]}}
        self.path.write_text(json.dumps({"name": "shop", "services": {"db": database, "web": web},
                                         "jobs": {"nightly": nightly}, "volumes": {"data": {}},
                                         **({"x-shoal": {"priority": self.priority}} if self.priority else {})}))
        return str(self.path)
