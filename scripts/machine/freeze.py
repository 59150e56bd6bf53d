"""A standby's rounds with the freezer of cgroup v2, also when the agent or its sender dies during the pause."""
import cgroups
from guest import PATIENCE, Failed
from workload import DATA, TIMEOUT, Workload, expect, until

SYNC = f"shoal volume sync {TIMEOUT} store_data"
COPY = "/root/second/volumes/*/.copies/*/volumes"
# Starts rounds until it has stopped a sender while the container is frozen.
CATCH = f"""
frozen() {{ local events; read -rd '' events < $cgroup/cgroup.events; [[ $events = *'frozen 1'* ]]; }}
agent=$(systemctl show -P MainPID shoal)
while :; do
    [ $SECONDS -lt {30 * PATIENCE} ] || {{ echo no round has frozen the container; exit 1; }}
    {SYNC} &>/dev/null &
    until frozen || [ ! -e /proc/$! ]; do sleep 0.02; done
    sender=
    while read -r pid; do
        read -r name < /proc/$pid/comm && [ "$name" = shoal-copier ] && kill -STOP $pid && sender=$pid
    done < /sys/fs/cgroup/system.slice/shoal.service/cgroup.procs
    [ -n "$sender" ] || continue
    while grep -q '^State:.[RSD]' /proc/$sender/task/*/status; do :; done
    frozen && break
    kill -CONT $sender
done
kill $!
"""
ACCIDENTS = {
    "the sender is killed": "kill -KILL $sender",
    # Without the stop, the next agent would thaw the container in place of the sender.
    "the agent is killed": "kill -KILL $agent; systemctl stop shoal; kill -CONT $sender; true",
    "the agent is stopped": "systemctl stop shoal",
    "both are killed": "kill -STOP $agent; until grep -q '^State:.T' /proc/$agent/status; do :; done; "
                       "kill -KILL $sender $agent; frozen",
}


def sync(work: Workload) -> int:
    """Makes a round, checks that the copy is current and of one instant, and returns its number of rows."""
    written = int(work.guest.run(f"wc -l < {DATA}/rows"))
    until(work.guest, "a round succeeds", SYNC)
    data, log = map(int, work.guest.run(f"for name in data log; do wc -l < {COPY}/store_$name.0/rows; done").split())
    if data < written or log - data not in (0, 1):
        raise Failed(f"after {written} rows, the standby has {data} rows of data and {log} of the log")
    return data


def check(work: Workload) -> str:
    cgroup = f"{cgroups.PLACE}/shoal/{work.container('writer')[0]}"
    with work.undisturbed():
        work.guest.run(f"yes | head -c {160 // PATIENCE}M >> {DATA}/large")
        sync(work)
        expect("cgroup.freeze after a round", work.guest.run(f"cat {cgroup}/cgroup.freeze"), "0")
        for accident, command in ACCIDENTS.items():
            try:
                work.guest.run(f"cgroup={cgroup}{CATCH}{command}")
                until(work.guest, f"the container thaws after {accident}", f"grep 'frozen 0' {cgroup}/cgroup.events")
            finally:
                work.guest.run("systemctl start shoal")
        rows = sync(work)
    return f"the container thaws after {', after '.join(ACCIDENTS)}; the copy is of one instant, with {rows} rows"
