"""The first program in a playground's world: starts the nodes, then the shell, and does what it is told.

    inside.py COUNT DESCRIPTOR terminal|files load|offer ARCHIVE [COMMAND...]

DESCRIPTOR is what the shell reads from. ARCHIVE has images of real servers, or is empty.
"""
import os
import subprocess
import sys
from typing import NoReturn

import lab
import make_image
from cluster import Cluster, Failed, Member
from containerd_process import Containerd
from docker_process import ENGINE, Dockerd
from order import NAMES, SERVERS
from orders import Orders

HERE = os.path.dirname(os.path.abspath(__file__))
RFC2136 = os.path.join(HERE, "../../cmake/package/providers/rfc2136")
PROVIDERS = "/run/providers"  # The playground has a /run of its own.
DOCKER_CONFIG = "/run/play-docker.json"
COMPOSE = os.path.join(ENGINE, "../compose/bin/docker-compose")  # `./dev test deep compose` installs it.


def start(count: int, folder: str, run_id: str) -> list[Member]:
    containerd = Containerd()
    containerd.start()
    hosts = lab.make(run_id, [f"n{number}" for number in range(1, count + 1)])
    members = [Member(host, containerd, folder, run_id) for host in hosts]
    subprocess.run(["install", "-D", "-t", PROVIDERS, RFC2136], check=True)
    for member in members:
        # Earlier releases would refuse the flag.
        member.agent.inside += ["env", f"SHOAL_PROVIDER_DIR={PROVIDERS}"]
    if os.environ.get("PLAY_DOCKER"):
        members[0].agent.inside += ["env", f"SHOAL_DOCKER_CONFIG={DOCKER_CONFIG}"]
    Cluster(members).boot()
    # A playground never asks a public CA. This is where the ACME server pebble listens by default.
    members[0].shoal("gateway", "set", "acme-directory=https://localhost:14000/dir")
    archive = os.path.join(folder, "busybox.tar")
    make_image.save_oci(archive)
    members[0].load(archive)
    os.unlink(archive)
    return members


def start_docker(member: Member, folder: str, archives: list[str]) -> dict[str, str]:
    """Starts a dockerd on the member's host, and returns the variables that lead to it."""
    docker = Dockerd(member.containerd, member.host)
    docker.start()
    busybox = os.path.join(folder, "busybox.tar")
    make_image.save_oci(busybox)
    for archive in (busybox, *archives):
        docker.load(archive)
    os.symlink(docker.config, DOCKER_CONFIG)
    os.symlink(f"{ENGINE}/usr/bin/docker", os.path.join(folder, "bin/docker"))
    (docker.dir / "cli-plugins").mkdir()
    if os.path.exists(COMPOSE):
        os.symlink(COMPOSE, docker.dir / "cli-plugins/docker-compose")
    return {"DOCKER_HOST": docker.environment["DOCKER_HOST"], "DOCKER_CONFIG": str(docker.dir), "DOCKER_CONTEXT": ""}


def name_hosts(members: list[Member], folder: str) -> None:
    """`curl n1:8080` works. This world's mounts are its own, so the machine's file stays as it is."""
    path = os.path.join(folder, "hosts")
    with open("/etc/hosts", encoding="utf-8") as machine, open(path, "w", encoding="utf-8") as ours:
        ours.write(machine.read() + "\n" + "".join(f"{one.host.address} {one.name}\n" for one in members))
    subprocess.run(["mount", "--bind", path, "/etc/hosts"], check=True)


def environment(members: list[Member], folder: str, archive: str) -> dict[str, str]:
    """The shell's: commands in PATH, and all nodes in SHOAL_ADDR, so that any one may be down."""
    programs = os.path.join(folder, "bin")
    os.mkdir(programs)
    os.symlink(os.environ["SHOAL"], os.path.join(programs, "shoal"))
    for name in NAMES:
        os.symlink(os.path.join(HERE, "order.py"), os.path.join(programs, name))
    mine = {key: value for key, value in os.environ.items()
            if key not in ("PYTHONPATH", "PYTHONDONTWRITEBYTECODE", "SHOAL") and
            (key == "SHOAL_RUN" or not key.startswith("SHOAL_"))}
    return {**mine, "PATH": programs + ":" + os.environ["PATH"], "PLAY_SERVERS": archive,
            "PLAY_NODES": " ".join(one.name for one in members),
            "SHOAL_ADDR": ",".join("unix://" + one.agent.socket for one in members)}


def shell(terminal: bool, command: list[str]) -> list[str]:
    words = command or ["bash", "--noprofile", "--rcfile", os.path.join(HERE, "bashrc")] + ["-i"] * terminal
    # It needs the terminal as its own, or ^C and ^Z would reach nobody.
    return ["setsid", "--ctty", *words] if terminal else words


def main(arguments: list[str]) -> NoReturn:
    count, source, kind, wanted, archive, *command = arguments
    folder, terminal = os.environ["TMPDIR"], kind == "terminal"

    def say(text: str) -> None:
        if not command:
            print(f"play: {text}", file=sys.stderr, flush=True)

    say(f"starting {count} node{'s' * (count != '1')}")
    members = start(int(count), folder, os.environ["SHOAL_RUN"])
    if wanted == "load":
        say(f"loading {SERVERS}")
        members[0].load(archive)
    name_hosts(members, folder)
    variables = environment(members, folder, archive)
    variables["PLAY_IMAGES"] = " ".join([make_image.NAME, *([SERVERS] if wanted == "load" else [])])
    if os.environ.get("PLAY_DOCKER"):
        say("starting Docker on n1")
        variables.update(start_docker(members[0], folder, [archive] if wanted == "load" else []))
    Orders(members, folder).listen()
    reading = int(source)
    writing = reading if terminal else None
    try:
        running = subprocess.Popen(shell(terminal, command), stdin=reading, stdout=writing, stderr=writing,
                                   env=variables)
    except OSError as wrong:
        print(f"play: {command[0]}: {wrong.strerror}", file=sys.stderr)
        sys.exit(127)  # what shells say of a command they cannot run
    os.close(reading)
    code = running.wait()
    # The world ends with this process, and with it all the others.
    os._exit(code if code >= 0 else 128 - code)


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except (AssertionError, Failed, OSError, subprocess.CalledProcessError) as failure:
        sys.exit(f"play: {failure}")
