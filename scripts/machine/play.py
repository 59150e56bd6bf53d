"""What happens on the virtual machine, act after act; an act that does not come true ends it.

    play.py FOLDER DEB [tunnel|shares|arm64 TARBALL]
"""
import json
import os
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable
from typing import Any

import apparmor
import arm64
import backups
import cgroups
import database
import drain
import make_image
import shares
import shutdown
import tunnel
from disk import Disk
from guest import ARM64, PATIENCE, Failed, Guest, wait

PAGES = {"front": 8080, "back": 8081}
SERVICES = len(PAGES) + 2
HERE = os.path.dirname(os.path.abspath(__file__))
BEGAN = time.monotonic()
INSTALL = "DEBIAN_FRONTEND=noninteractive apt-get -y --no-install-recommends install {} /root/shoal.deb"


def say(text: str) -> None:
    print(f"{time.monotonic() - BEGAN:6.1f} s  {text}", flush=True)


def fetch(port: int) -> str | None:
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/", timeout=5) as page:
            return str(page.read().decode()).strip()
    except OSError:
        return None


class Play:
    def __init__(self, guest: Guest, package: str) -> None:
        self.guest = guest
        self.package = package
        self.database = database.Database(guest, self.pids)

    def ask(self, words: str) -> Any:
        return json.loads(self.guest.run(f"shoal {words} -o json"))

    def pids(self) -> dict[str, int]:
        """container -> pid, as containerd has it."""
        def table() -> str:
            """containerd lists a task as UNKNOWN if a busy machine takes two seconds to report its state."""
            text = self.guest.run("ctr -n shoal tasks ls")
            return "" if "UNKNOWN" in text else text

        lines = wait("containerd knows the state of every task", table).splitlines()[1:]
        return {words[0]: int(words[1]) for words in map(str.split, lines) if words[2] == "RUNNING"}

    def agent(self) -> int:
        return int(self.guest.run("systemctl show -P MainPID shoal"))

    def pages(self, when: str) -> int:
        """How many services answer with their own page, asked for from outside."""
        def good() -> int:
            return sum(fetch(port) == name for name, port in PAGES.items())

        wait(f"a page of each service, {when}", lambda: good() == len(PAGES))
        say(f"{when}: pages fetched from outside: {good()}/{len(PAGES)}")
        return good()

    def boot(self) -> None:
        self.guest.booted()
        said = self.guest.run(". /etc/os-release; echo $PRETTY_NAME, Linux $(uname -r), systemd "
                              "$(systemctl --version | sed -n '1s/.*(\\(.*\\))/\\1/p'), $(stat -fc %T /sys/fs/cgroup)")
        say(f"a machine runs: {said}")
        if not said.endswith("cgroup2fs"):
            raise Failed("cgroups of version 1 are mounted")

    def install(self, package: str | None = None) -> None:
        self.guest.put(package or self.package, "/root/shoal.deb")
        self.guest.run(INSTALL.format("apparmor"), timeout=300)  # The package recommends it.
        state = self.ask("status")["state"]
        if state != "idle":
            raise Failed(f"a node that nobody told anything is {state}")
        mode = self.guest.run("stat -c '%a %U' /var/lib/shoal")
        say(f"installed by apt: {self.guest.run('systemctl is-active shoal')}, {state}, data directory {mode}")

    def found(self, *images: Callable[[str], object]) -> None:
        # On an emulated machine it may take longer than the client waits, and happens all the same.
        self.guest.run("shoal init", check=PATIENCE == 1)
        wait("a cluster is founded", lambda: bool(self.ask("status")["state"] == "member"))
        for save in images:
            archive = os.path.join(self.guest.folder, "image.tar")
            save(archive)
            self.guest.put(archive, "/root/image.tar")
            self.guest.run("shoal image load /root/image.tar && rm /root/image.tar")

    def up(self) -> None:
        self.found(make_image.save_oci, database.save_image)
        apparmor.check(self.guest)
        say("AppArmor: containers have the default profile, their own or none, as their jobs specify")
        self.guest.put(os.path.join(HERE, "compose.yaml"), "/root/compose.yaml")
        say(f"doctor: {self.guest.run('shoal doctor | tail -n 1; exit ${PIPESTATUS[0]}')}")
        # Given up by itself, so that it says what it waited for.
        print(self.guest.run(f"shoal up -y --timeout {2 * PATIENCE}m /root/compose.yaml", timeout=180))
        self.database.write("up")
        say(f"a project is up: {len(self.pids())} containers run")

    def limits(self) -> None:
        before = self.pids()
        cgroups.limits(self.guest, before)
        cgroups.shortage(self.guest, before)
        if self.pids() != before:
            raise Failed(f"short of memory: containers were {before}, are {self.pids()}")
        say(f"{len(before)} cgroups below {cgroups.UNIT}: limits of their own and of the unit; one short of memory")

    def untouched(self, what: str, act: Callable[[], object]) -> None:
        """Does it, after which another agent has the same containers."""
        before, agent = self.pids(), self.agent()
        act()
        wait(f"another agent runs, {what}", lambda: self.agent() not in (0, agent))
        self.running(what)
        if self.pids() != before:
            raise Failed(f"{what}: containers were {before}, are {self.pids()}")
        self.database.write(what)
        say(f"{what}: {len(before)} containers with the same pids under a new agent")

    def running(self, when: str) -> None:
        def all_run() -> bool:
            replicas = json.loads(self.guest.run("shoal ps -o json", check=False) or "[]")
            return len([r for r in replicas if r["state"] == "healthy"]) == SERVICES

        wait(f"{SERVICES} replicas run, {when}", all_run)

    def reboot(self) -> str:
        """How long it took."""
        before = set(self.pids().values())
        self.database.note_log()
        began = time.monotonic()
        down = shutdown.shut_down(self.guest)
        self.guest.booted()
        self.running("after a reboot")
        self.pages("after the reboot")
        took = f"down after {down.seconds:.0f} s, all running after {time.monotonic() - began:.0f} s"
        shutdown.judge(self.guest, down)
        if before == set(self.pids().values()):
            raise Failed("it did not reboot")
        self.database.ended_in_order("after the reboot")
        self.database.write("rebooted")
        ended = self.guest.run("journalctl -b -1 -u shoal-containers -o cat --no-pager")
        if "deaf.0 did not exit within 2 s" not in ended or "all containers stopped after" not in ended:
            raise Failed(f"the journal does not say how the containers ended: {ended}")
        print(ended)
        say(f"rebooted, {took}; the database was ended in order and has its rows")
        return took

    def table(self) -> list[int]:
        """The number the kernel gave our rules: another number, other rules."""
        told = json.loads(self.guest.run("nft -j list tables"))["nftables"]
        listed = [part["table"] for part in told if "table" in part]
        return [table["handle"] for table in listed if table["name"].startswith("shoal_")]

    def flush(self) -> None:
        before = self.table()
        self.guest.run("systemctl restart nftables")
        wait("rules of ours are made anew", lambda: self.table() not in ([], before))
        say("nftables restarted, which flushes all rules: the agent made its own anew")

    def gone(self) -> dict[str, object]:
        """What may be left of containers on the machine: nothing."""
        left: dict[str, object] = {
            "containers": self.pids(),
            "cgroups": self.guest.run(f"ls -d {cgroups.ROOT} {cgroups.PLACE} 2>/dev/null", check=False),
            "links": self.guest.run("ip -brief link | grep -e shoal- -e -wg", check=False),
            "routes": self.guest.run("ip route show proto 115"),
            "rules": self.guest.run("nft list ruleset | grep shoal_", check=False),
            "mounts": self.guest.run("grep /run/shoal/ /proc/mounts", check=False),
            "agents": self.guest.run("pgrep -x shoal", check=False),
        }
        return {kind: what for kind, what in left.items() if what}

    def remove(self) -> None:
        self.guest.run("DEBIAN_FRONTEND=noninteractive apt-get -y remove shoal", timeout=120)
        if self.gone():
            raise Failed(f"removing the package left {self.gone()}")
        say("removed: containers, their network and the agent ended, the data stays")

    def install_again(self) -> None:
        self.guest.run(INSTALL.format(""), timeout=300)
        self.running("after another installation")
        self.pages("installed again")
        self.database.write("installed again")

    def purge(self) -> None:
        self.guest.run("DEBIAN_FRONTEND=noninteractive apt-get -y purge shoal", timeout=120)
        left = self.guest.run("find / -xdev -path /proc -prune -o -name '*shoal*' -print | "
                              "grep -v -e ^/root/ -e ^/var/lib/containerd/ -e ^/sys/ -e ^/var/log/ "
                              "-e '^/var/lib/shoal$'", check=False)
        if left or self.gone():
            raise Failed(f"purging the package left {left} {self.gone()}")
        if self.guest.run("ls /var/lib/shoal; cat /var/lib/shoal/volumes/*/pages_rows*/0/PG_VERSION") != "volumes\n15":
            raise Failed("purging the package did not leave the volume of the database, and that alone")
        failed = self.guest.run("systemctl --failed --plain --no-legend")
        if failed:
            raise Failed(f"units failed: {failed}")
        say("purged: nothing is left of it on the machine but the volume of the database")

    def two_nodes(self) -> str:
        """From an installation to its removal; how fast the tunnel is."""
        self.install()
        tunnel.prepare(self.guest)
        self.found(make_image.save_oci)
        tunnel.join(self.guest)
        speed = tunnel.measure(self.guest)
        say(f"two agents in two network namespaces: {speed}")
        print(drain.reboot(self.guest))
        say("rebooted beside the second node: the replica moved there before the agent stopped")
        tunnel.end_second(self.guest)
        self.remove()
        return speed


def one_node(play: Play) -> str:
    play.install()
    play.up()
    running = play.pages("up")
    play.limits()
    play.untouched("agent restarted", lambda: play.guest.run("systemctl restart shoal"))
    play.untouched("agent killed", lambda: play.guest.run("systemctl kill -s KILL --kill-whom=main shoal"))
    took = play.reboot()
    play.flush()
    running = min(running, play.pages("after nftables"))
    play.untouched("upgraded over itself", lambda: play.guest.run(INSTALL.format("--reinstall"), timeout=300))
    running = min(running, play.pages("after the upgrade"))
    play.remove()
    play.install_again()
    play.purge()
    return (f"installed, rebooted ({took}), {running}/{len(PAGES)} running, {play.database.rows} rows kept, "
            "nftables restarted, upgraded untouched, purged")


def on_arm64(play: Play, tarball: str) -> str:
    guest = play.guest
    image = arm64.image_writer(guest)
    play.install()
    play.found(image)
    say(arm64.check_filter(guest))
    play.remove()
    arm64.install_tarball(guest, tarball)
    say("installed from the tarball: the node has its data, and the container serves again")
    wait("both containers run", lambda: len(play.pids()) == 2)
    before, agent = play.pids(), play.agent()
    guest.run("/root/tarball/install")
    say(arm64.check_filter(guest))
    if play.agent() in (0, agent) or play.pids() != before:
        raise Failed(f"upgraded: the agent {agent} is {play.agent()}, and containers {before} are {play.pids()}")
    say("upgraded from the tarball: a new agent has the same containers")
    guest.run("/usr/lib/shoal/uninstall --purge")
    if play.gone():
        raise Failed(f"uninstalling left {play.gone()}")
    return "on arm64, the package and the tarball ran containers under the seccomp filter, and left nothing running"


def main() -> None:
    if PATIENCE != 1:
        say("no KVM that this processor carries: the machine is emulated, which takes many minutes")
    disk = Disk(sys.argv[1])
    disk.make()
    guest = Guest(disk, os.environ["TMPDIR"], PAGES.values())
    try:
        play = Play(guest, sys.argv[2])
        play.boot()
        if ARM64:
            print(f"vm: {on_arm64(play, sys.argv[4])}")
            return
        if sys.argv[3:] == ["shares"]:
            play.install()
            shares.prepare(guest)
            play.found(make_image.save_oci)
            say(backups.check(guest))
            print(f"vm: {shares.check(guest, say)}")
            return
        before = "" if sys.argv[3:] else one_node(play) + "; "
        print(f"vm: {before}{play.two_nodes()}")
    except (Failed, subprocess.TimeoutExpired) as wrong:
        print(guest.logs())
        sys.exit(f"vm: {wrong}")
    finally:
        guest.end()


if __name__ == "__main__":
    main()
