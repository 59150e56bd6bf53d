"""What a real host does to shoal, as steps that share one boot. A step that fails does not prevent the later ones.

    host.py FOLDER DEB STEP.. [--from EARLIER_DEB]
"""
import argparse
import os
import subprocess
import sys
import tempfile
from collections.abc import Collection
from pathlib import Path

import cgroups
import freeze
import make_image
import neighbours
import shutdown
from disk import Disk
from guest import Failed, Guest
from play import INSTALL, Play, say
from workload import DATA, LOG, SITE, STORE, TIMEOUT, WEB_PORT, Workload, expect, until

INSTALL_SCRIPT = Path(__file__).resolve().parents[2] / "cli/install/install.sh"
# Makes a release whose program differs from that of the package in its last bytes.
OTHER_BUILD = """dpkg-deb -R "$0" files; echo other >> files/usr/bin/shoal; dpkg-deb -Znone -b files .; rm -r files
cp "$1" .; sha256sum shoal_* install.sh > SHA256SUMS"""


def upgrade(work: Workload) -> str:
    guest, play = work.guest, work.play
    version = "dpkg-query -W -f '${Version}' shoal"
    earlier, state = guest.run(version), work.state()
    containerd = "systemctl show -P InvocationID containerd"
    invocation = guest.run(containerd)
    freeze.sync(work)
    with work.undisturbed():
        guest.put(play.package, "/root/shoal.deb")
        # As in an unattended upgrade, dpkg keeps the edited agent.yaml, and needrestart does not ask.
        guest.run("NEEDRESTART_MODE=a " + INSTALL.format("-o Dpkg::Options::=--force-confold"), timeout=300)
        current = guest.run(version)
        guest.run(f"dpkg --compare-versions {earlier} lt {current}")
        expect("the agent's program", guest.run(f"readlink /proc/{play.agent()}/exe"), "/usr/bin/shoal")
        expect("the invocation of containerd", guest.run(containerd), invocation)
        work.check()  # The second agent still runs the earlier release.
        guest.run("systemctl restart second")
        expect("the cluster state", work.state(), state)
        for project in (STORE, SITE):
            work.deploy(project)
        freeze.sync(work)
    return f"from {earlier} to {current} with the same containers and state, also after an unchanged `up`"


def cluster_upgrade(work: Workload) -> str:
    guest = work.guest
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["sh", "-ec", OTHER_BUILD, work.play.package, INSTALL_SCRIPT], cwd=folder, check=True)
        guest.run("mkdir /root/release")
        for file in Path(folder).iterdir():
            guest.put(str(file), f"/root/release/{file.name}")
    with work.undisturbed():
        guest.run(f"shoal cluster upgrade {TIMEOUT} --from /root/release one", timeout=600)
        expect("the end of the agent's program", guest.run(f"tail -c 6 /proc/{work.play.agent()}/exe"), "other")
    return "another build was installed through systemd, with the same containers"


def oom(work: Workload) -> str:
    guest = work.guest
    daemons = "systemctl show -P InvocationID shoal shoal-containers containerd docker"
    before = guest.run(daemons)
    # The kernel refuses a single allocation that is larger than its memory.
    kibibytes = int(guest.run("grep MemTotal /proc/meminfo").split()[1]) - 1024
    eater = f'trap exit INT; trap "exec dd if=/dev/zero of=/dev/null bs={kibibytes}k" USR1; sleep 1d & wait'
    with work.undisturbed():
        for name, flags, reason in (("limited", "--memory 32MiB", "its limit is 32 MiB"),
                                    ("greedy", "", "the node had no memory left")):
            guest.run(f"shoal run -d --name {name} --constraint node.name==one {flags} {make_image.NAME} "
                      f"sh -c '{eater}'")
            try:
                until(guest, f"{name} waits for its signal", "pgrep -fx 'sleep 1d'")
                _, pid = work.container(name)
                guest.run(f"kill -USR1 {pid}")
                until(guest, "the kill is reported", f"shoal events | grep '{name}.*out of memory.*{reason}'")
                until(guest, f"{name} runs again", f"shoal ps {name} | grep -w healthy")
                expect(f"the restarts of {name}", work.play.ask(f"ps {name}")[0]["restarts"], 1)
            finally:
                guest.run(f"shoal rm -y {TIMEOUT} {name}")
                until(guest, f"{name} has stopped", f"! ctr -n shoal tasks ls -q | grep {name}")
    expect("the invocations of the daemons", guest.run(daemons), before)
    return "at its own limit and at the node's, only the one container was killed, reported and restarted"


def needrestart(work: Workload) -> str:
    guest = work.guest
    daemons = "systemctl show -P InvocationID shoal containerd"
    before = set(guest.run(daemons).split())
    # needrestart 3.9 and later skip other PID namespaces. This stands for a process of a container with `pid: host`.
    cgroup = f"{cgroups.PLACE}/shoal/{work.container('web')[0]}"
    pid = guest.run(f"sleep 2d </dev/null &>/dev/null & echo $! | tee {cgroup}/cgroup.procs")
    with work.undisturbed():
        try:
            guest.run("cd /usr/lib/x86_64-linux-gnu && cp -p libc.so.6 libc.new && mv libc.new libc.so.6")
            listed = guest.run("echo '1;' > /root/empty.conf && needrestart -c /root/empty.conf -b -l -r l")
            if cgroups.UNIT not in listed:
                raise Failed(f"even without shoal's configuration, needrestart leaves the containers alone: {listed}")
            guest.run("needrestart -l -r a")
        finally:
            guest.run(f"kill {pid}", check=False)
        expect("the daemons that were not restarted", before & set(guest.run(daemons).split()), set())
    return "after libc was replaced, it restarted the agent and containerd, and no container"


def reboot(work: Workload) -> str:
    guest = work.guest
    state, rows = work.state(), int(guest.run(f"rm -f {LOG}/stops; wc -l < {DATA}/rows"))
    guest.run(f"cd {DATA} && echo kept > marker")  # The writer would soon make up for lost rows.
    down = shutdown.shut_down(guest)
    guest.booted()
    work.check()
    shutdown.judge(guest, down)
    expect("the writer's record of its stop signal", guest.run(f"cat {LOG}/stops"), "stopped")
    expect("the cluster state", work.state(), state)
    guest.run(f"test -d {cgroups.PLACE}/shoal/{work.container('writer')[0]}")
    expect("the file from before the reboot", guest.run(f"cat {DATA}/marker"), "kept")
    if freeze.sync(work) <= rows:
        raise Failed(f"the volume has lost some of its {rows} rows")
    beside = "beside" if neighbours.DOCKER_PORT in work.pages else "without"
    return f"down after {down.seconds:.0f} s; containers, data, tunnel and ports are back, {beside} Docker and ufw"


# The steps run in this order. scripts/dev/machine.sh lists them too.
STEPS = {"upgrade": upgrade, "cluster-upgrade": cluster_upgrade, "neighbours": neighbours.check, "oom": oom,
         "freeze": freeze.check, "needrestart": needrestart, "reboot": reboot}


def run_steps(work: Workload, names: Collection[str]) -> list[str]:
    """Returns the steps that failed."""
    failed = []
    for name in (name for name in STEPS if name in names):
        try:
            say(f"{name}: {STEPS[name](work)}")
        except (Failed, subprocess.TimeoutExpired) as wrong:
            say(f"{name} FAILED: {wrong}\n{work.guest.logs()}")
            failed.append(name)
    return failed


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("folder")
    parser.add_argument("package")
    parser.add_argument("steps", nargs="+", choices=STEPS)
    parser.add_argument("--from", dest="earlier")
    options = parser.parse_args()
    if ("upgrade" in options.steps) != bool(options.earlier):
        parser.error("the step 'upgrade' and --from need each other")
    disk = Disk(options.folder)
    disk.make()
    guest = Guest(disk, os.environ["TMPDIR"], (WEB_PORT, neighbours.DOCKER_PORT, neighbours.HOST_PORT))
    try:
        work = Workload(Play(guest, options.package))
        work.play.boot()
        work.start(options.earlier)
        say("two nodes run three containers")
        failed = run_steps(work, options.steps)
    except (Failed, subprocess.TimeoutExpired) as wrong:
        sys.exit(f"{guest.logs()}\nvm: {wrong}")
    finally:
        guest.end()
    if failed:
        sys.exit(f"vm: FAILED: {', '.join(failed)}")
    print(f"vm: passed: {', '.join(options.steps)}")


if __name__ == "__main__":
    main()
