"""Containers under the kernel's AppArmor: the default profile, a job's own, and none."""
import json

import make_image
from guest import PATIENCE, Failed, Guest, wait

DEFAULT = "shoal-default (enforce)"
# A profile for a job, and a profile of the host that attaches by path, as Ubuntu has for unix_chkpwd.
PROFILES = b"""
profile own flags=(attach_disconnected) { file, capability, network, signal, deny /tmp/denied w, }
profile of-the-host /tmp/cat flags=(attach_disconnected) { file, signal, }
"""
OPTIONS = {"plain": [], "own": ["apparmor=own"], "free": ["apparmor=unconfined"]}
PROJECT = {"name": "armor", "services": {
    name: {"image": make_image.NAME, "command": ["sh", "-c", "trap exit INT TERM; sleep 100000 & wait"],
           "security_opt": options} for name, options in OPTIONS.items()}}


def _expect(guest: Guest, service: str, script: str, expected: str) -> None:
    found = guest.run(f"shoal exec -q armor/{service} sh -c '{script}'", check=False)
    if found != expected:
        raise Failed(f"AppArmor: in {service}, {script} printed {found!r} instead of {expected!r}")


def check(guest: Guest) -> None:
    """Needs a cluster with the test image and without containers, and leaves it so."""
    if DEFAULT not in guest.run("cat /sys/kernel/security/apparmor/profiles"):
        raise Failed("the agent did not load its AppArmor profile")
    guest.run("apparmor_parser --replace --skip-cache", stdin=PROFILES)
    # The agent has to load its profile again.
    guest.run("printf shoal-default > /sys/kernel/security/apparmor/.remove")
    guest.run(f"shoal up -y --timeout {2 * PATIENCE}m -", stdin=json.dumps(PROJECT).encode(), timeout=180)
    # Debian 13 has a profile that only gives runc a name, and an unconfined container inherits it.
    free = guest.run("grep -x 'runc (unconfined)' /sys/kernel/security/apparmor/profiles || echo unconfined")
    for service, label in (("plain", DEFAULT), ("own", "own (enforce)"), ("free", free)):
        _expect(guest, service, "cat /proc/1/attr/current /proc/self/attr/current", f"{label}\n{label}")
    by_path = "busybox cp /bin/busybox /tmp/cat && /tmp/cat /proc/self/attr/current"
    _expect(guest, "plain", by_path, DEFAULT)
    _expect(guest, "free", by_path, "of-the-host (enforce)")
    write = "busybox touch /tmp/denied && echo written || echo denied"
    _expect(guest, "plain", write, "written")
    _expect(guest, "own", write, "denied")
    guest.run("shoal down -y -p armor")
    wait("the containers of armor are gone", lambda: "RUNNING" not in guest.run("ctr -n shoal tasks ls"))
