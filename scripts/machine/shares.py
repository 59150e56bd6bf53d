"""NFS and CIFS volumes, served by the kernel's NFS server and by Samba on the guest's own loopback."""
import json
from collections.abc import Callable

import make_image
from guest import PATIENCE, Failed, Guest, wait

SERVERS = r"""set -e
mkdir -m 777 /srv/empty /srv/full /srv/squashed /srv/smb
echo theirs > /srv/full/kept
exportfs -o rw,no_root_squash,no_subtree_check 127.0.0.1:/srv/empty 127.0.0.1:/srv/full
exportfs -o rw,root_squash,no_subtree_check 127.0.0.1:/srv/squashed
printf '[files]\npath = /srv/smb\nread only = no\n' >> /etc/samba/smb.conf
useradd ann
printf 'open,sesame\nopen,sesame\n' | smbpasswd -s -a ann
smbcontrol smbd reload-config
modprobe -a nfsv3 nfsv4 cifs
echo 'allow-mount: [localhost]' >> /etc/shoal/agent.yaml
systemctl restart shoal"""
SILENCE = ("nft 'add table inet silence; add chain inet silence in { type filter hook input priority 0; }; "
           "add rule inet silence in tcp dport 2049 drop'")
VOLUMES = {
    "empty": {"type": "nfs", "device": ":/srv/empty", "o": "addr=localhost,nfsvers=4.2"},
    "full": {"type": "nfs", "device": ":/srv/full", "o": "addr=127.0.0.1,nolock,soft,ro,noexec"},
    "squashed": {"type": "nfs4", "device": "localhost:/srv/squashed"},
    "smb": {"type": "cifs", "device": "//localhost/files", "o": "username=ann,password=open,,sesame,vers=3.0"},
}
COMMAND = ["sh", "-c", "trap exit INT TERM; sleep 9999 & wait"]
PROJECT = {
    "name": "nas",
    "services": {name: {"image": make_image.NAME, "command": COMMAND, "volumes": [f"{name}:/etc", "full:/full"]}
                 for name in ("empty", "squashed", "smb")},
    "volumes": {name: {"driver_opts": options} for name, options in VOLUMES.items()},
}


def _expect(guest: Guest, command: str, *texts: str) -> None:
    output = guest.run(f"({command}) 2>&1", check=False)
    if "sesame" in output or not all(text in output for text in texts):
        raise Failed(f"{command}\nshould print {texts} and no password, but printed: {output}")


def _start(guest: Guest, name: str, options: dict[str, str]) -> None:
    fields = ",".join(f'"volume-opt={key}={value}"' for key, value in options.items())
    guest.run(f"shoal run -d --name {name} --restart never --mount 'dst=/data,{fields}' {make_image.NAME} true")


def _await_error(guest: Guest, name: str, text: str) -> None:
    wait(f"{name} fails with '{text}'", lambda: text in guest.run(f"shoal inspect {name} -o json"), seconds=60)
    _expect(guest, f"shoal inspect {name}; shoal rm -y {name}")


def _read_and_write(guest: Guest) -> None:
    print(guest.run(f"shoal up -y --timeout {PATIENCE}m -", stdin=json.dumps(PROJECT).encode()))
    for name, kind in (("empty", "nfs4"), ("squashed", "nfs4"), ("smb", "cifs")):
        inside = f"echo from-{name} > /etc/written; cat /full/kept /proc/mounts; touch /full/no"
        _expect(guest, f"shoal exec nas/{name} sh -c '{inside}'; cat /srv/{name}/written /srv/{name}/passwd",
                f"/etc {kind} rw,nosuid,nodev", "/full nfs ro,nosuid,nodev,noexec", "theirs", "Read-only",
                f"from-{name}", "root:")
    _expect(guest, "journalctl -u shoal --no-pager", "/srv/squashed on /etc: setting the owner")


def _silent_server(guest: Guest) -> None:
    guest.run(SILENCE)
    _start(guest, "silent", VOLUMES["empty"])
    _expect(guest, f"shoal run --rm {make_image.NAME} echo unaffected", "unaffected")
    _await_error(guest, "silent", "the server did not answer within 30 s")
    guest.run("nft delete table inet silence")


def prepare(guest: Guest) -> None:
    guest.run(SERVERS)


def check(guest: Guest, say: Callable[[str], None]) -> str:
    _read_and_write(guest)
    say("NFS 3, NFS 4 and CIFS are mounted nosuid,nodev, and empty shares have the image's files")
    _start(guest, "denied", {**VOLUMES["smb"], "o": "username=ann,password=close-sesame"})
    _await_error(guest, "denied", "Permission denied")
    say("a wrong password fails the start with the kernel's error")
    _silent_server(guest)
    say("a silent server fails the start, and other containers still start")
    guest.run("shoal down -y -v -p nas")
    wait("no share is mounted on the host", lambda: "/pins/" not in guest.run("cat /proc/mounts"))
    _expect(guest, "cat /srv/*/written /srv/full/kept; journalctl -u shoal -u containerd --no-pager",
            "from-empty", "from-squashed", "from-smb", "theirs")
    return "NFS and CIFS shares mounted, filled and written; their files outlast 'down -v'"
