"""The Compose file of a site, and the files of its secrets."""
import json
import pathlib
import ssl
import subprocess
import tempfile

import make_image
from project_releases.site import CERTIFICATE, LASTING_TOKEN

# The server has no handler for its stop signal, so that signal cuts all requests in progress.
SERVER = """[ "$FLAW" = crash ] && exit 3; [ "$FLAW" = never-ready ] && exec sleep 1000000
grep -qs crash /run/secrets/password && exit 3; [ "$FLAW" = late ] && sleep 10
mkdir -p cgi-bin api; touch ready; echo $PAGE > $FOLDER/index.html
[ -e /run/secrets/password ] && cat /run/secrets/password > $FOLDER/password
if [ -d /data ]; then
  [ -s /data/mark ] || dd if=/proc/sys/kernel/random/uuid of=/data/mark conv=fsync; cat /data/mark > mark
fi
echo '#!/bin/sh
sleep $QUERY_STRING; echo Content-Type: text/plain; echo; cat /tmp/index.html' > cgi-bin/slow; chmod +x cgi-bin/slow
exec httpd -f -p 9000"""

# It lasts for as long as the test holds it, and three more seconds.
MIGRATION = """mark=$(head -c8 /proc/sys/kernel/random/uuid); log() { echo $1 $mark $PAGE >> /records/migrations; }
trap 'log interrupted; exit 1' INT TERM
[ -e /records/hold ] && rest=3; log began
while [ -e /records/hold ]; do sleep 1; done
sleep ${rest:-0}; log ended; [ "$FLAW" != failing-migration ]"""


def shell(script):
    return ["sh", "-c", script.replace("$", "$$")]


def route(host, **keys):
    return {"host": host, "port": 9000, "tls": "off", **keys}


class Files:
    def __init__(self, records):
        self.records, self.directory = records, pathlib.Path(tempfile.mkdtemp())
        self.certificates = {}  # the version of each, by its DER bytes

    def secrets(self, version):
        paths = {name: self.directory / f"{version}.{name}" for name in ("tokens", "cert", "key")}
        if not paths["tokens"].exists():
            paths["tokens"].write_text(f"{LASTING_TOKEN}\ntoken-{version}\n")
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                            "-days", "365", "-subj", f"/CN={version}", "-out", paths["cert"], "-keyout", paths["key"],
                            "-addext", f"subjectAltName=DNS:{CERTIFICATE.host}"], check=True, capture_output=True)
            self.certificates[ssl.PEM_cert_to_DER_cert(paths["cert"].read_text())] = version
        return {name: {"file": str(path)} for name, path in paths.items()}

    def service(self, role, service):
        out = {"image": make_image.NAME, "restart": "always", "init": True, "command": shell(SERVER),
               "environment": {"PAGE": f"{service.name} {service.version}", "FLAW": service.flaw, "FOLDER": "."},
               "volumes": ["data:/data"] if role == "store" else [], "stop_grace_period": "60s",
               "deploy": {"update_config": {"parallelism": 0, "delay": "0s", "monitor": "1s"}},
               "x-shoal": {"routes": [route(f"{role}.test")],
                           "probes": {"readiness": {"http": "9000/ready", "interval": "1s", "timeout": "30s"}}}}
        if service.flaw == "late":
            del out["x-shoal"]["probes"]
        if service.migrates:
            out["volumes"].append(f"{self.records}:/records")
            out["pre_start"] = [{"command": shell(MIGRATION)}]
        return out

    def document(self, site):
        services = {service.name: self.service(role, service) for role, service in site.services().items()}
        web, api = services[site.web.name], services[site.api.name]
        web["deploy"]["update_config"]["failure_action"] = site.failure_action
        web["x-shoal"]["routes"] += [route(f"{site.alias}.test"),
                                     route(CERTIFICATE.host, tls={"cert": "cert", "key": "key"})]
        api["x-shoal"]["routes"][0].update(path="/api", strip_path=site.strips_path, auth={"bearer": "tokens"})
        api["environment"]["FOLDER"] = "." if site.strips_path else "api"
        api["secrets"] = ["password"]
        return {"name": "shop", "services": services, "volumes": {"data": {}} if site.store else {},
                "secrets": {**self.secrets(site.route_secrets), "password": {"external": True}},
                "jobs": {"report": {"image": make_image.NAME, "command": ["echo", site.job],
                                    "depends_on": [site.web.name], "triggers": {"schedule": ["0 0 29 2 *"]}}}}

    def write(self, name, document):
        path = self.directory / f"{name}.yaml"
        path.write_text(json.dumps(document))
        return str(path)
