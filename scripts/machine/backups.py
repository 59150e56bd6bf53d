"""A backup and a restore by the packaged agent, whose pause uses the freezer of cgroup v2."""
import make_image
from guest import PATIENCE, Failed, Guest, wait

WRITER = "trap exit TERM; while :; do echo row >> /log/rows; echo row >> /data/rows; done"


def _saved_rows(guest: Guest, volume: str) -> int:
    guest.run(f"restic -r /srv/backup/*/{volume}.0 -p /root/password restore latest --target /root/{volume}")
    return len(guest.run(f"cat /root/{volume}/*/rows").split())


def check(guest: Guest) -> str:
    guest.run("apt-get -y --no-install-recommends install restic", timeout=300)
    guest.run("mkdir /srv/backup && echo long-enough > /root/password")
    guest.run("shoal backup init /srv/backup --password-file /root/password")
    guest.run(f"shoal run --name writer --backup --timeout {PATIENCE}m -v data:/data -v log:/log {make_image.NAME} "
              f"sh -c '{WRITER}'")
    wait("the writer has begun", lambda: guest.run("shoal exec writer head -n 1 /data/rows", check=False) == "row")
    guest.run("shoal backup now data")
    data, log = _saved_rows(guest, "data"), _saved_rows(guest, "log")
    if data == 0 or log - data not in (0, 1):
        raise Failed(f"the backup is not of one instant: it has {data} rows of data and {log} of the log")
    guest.run("shoal exec writer touch /data/later && shoal backup restore -y data")
    if guest.run("shoal exec writer ls /data") != "rows":
        raise Failed("the restored volume has a file from after the backup")
    guest.run("shoal rm -y writer")
    return f"two volumes under writes were saved at one instant, after {data} rows, and restored"
