"""Programs that look for services, as Debian has them: Prometheus, vmagent, and a client of Consul."""
import json
import os
import subprocess
import sys
import urllib.request

from harness import free_port

FOLDER = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "shoal/clients")
LIBRARIES = os.path.join(FOLDER, "usr/lib/python3/dist-packages")
SCRIPTS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "npm")
NPM = os.path.join(os.path.dirname(FOLDER), "npm/node_modules")


def node_program(name, *arguments):
    """(exit status, what it says) of a script in npm/, which has the packages of the npm registry."""
    script = os.path.join(SCRIPTS, name)
    ran = subprocess.run(["node", script, *arguments], env={**os.environ, "NODE_PATH": NPM}, check=False, timeout=60,
                         stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return ran.returncode, ran.stdout.decode()


class NodeProgram:
    """Such a script that runs on."""

    def __init__(self, folder, name, *arguments):
        self.name = name
        self.log_path = os.path.join(folder, name + ".log")
        with open(self.log_path, "wb") as log:
            self.process = subprocess.Popen(["node", os.path.join(SCRIPTS, name), *arguments],
                                            env={**os.environ, "NODE_PATH": NPM}, stdout=log, stderr=log)

    def read_log(self):
        with open(self.log_path, encoding="utf-8") as log:
            return log.read()

    def close(self):
        self.process.kill()
        self.process.wait()


def promtool(*arguments, stdin=None):
    """What it says is wrong; empty: nothing."""
    ran = subprocess.run([os.path.join(FOLDER, "usr/bin/promtool"), *arguments], input=stdin, check=False,
                         stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return ran.stdout.decode() if ran.returncode else ""


def consul():
    """The module python-consul."""
    if LIBRARIES not in sys.path:
        sys.path.append(LIBRARIES)
    import consul as module
    return module


class Scraper:
    """Prometheus or vmagent with these scrape_configs."""

    def __init__(self, program, folder, jobs):
        configuration = os.path.join(folder, program + ".yml")
        with open(configuration, "w", encoding="utf-8") as file:
            # YAML takes JSON.
            json.dump({"global": {"scrape_interval": "1s", "scrape_timeout": "1s"}, "scrape_configs": jobs}, file)
        self.port = free_port()
        data = os.path.join(folder, program)
        flags = {"prometheus": [f"--config.file={configuration}", f"--web.listen-address=127.0.0.1:{self.port}",
                                f"--storage.tsdb.path={data}"],
                 "vmagent": [f"-promscrape.config={configuration}", f"-httpListenAddr=127.0.0.1:{self.port}",
                             f"-remoteWrite.tmpDataPath={data}", "-remoteWrite.url=http://127.0.0.1:9/",
                             "-promscrape.consulSDCheckInterval=1s"]}
        with open(os.path.join(folder, program + ".log"), "wb") as log:
            self.process = subprocess.Popen([os.path.join(FOLDER, "usr/bin", program), *flags[program]],
                                            stdout=log, stderr=log)

    def targets(self):
        """{(job, node): health} of all that it has found; `node` is a label that the targets have."""
        with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/api/v1/targets", timeout=5) as answer:
            found = json.load(answer)["data"]["activeTargets"]
        return {(one["labels"]["job"], one["labels"]["node"]): one["health"] for one in found}

    def close(self):
        self.process.kill()
        self.process.wait()
