"""How a machine went down: how long it took, and what had to be waited for or killed."""
import os
import re
import time
from typing import NamedTuple

from guest import Failed, Guest, wait

DOWN = "reboot: Restarting system"
# The last stage, in which systemd alone is left: whoever still runs then belongs to no unit. It is asked, waited
# for up to 90 s, and killed.
STAGE = "systemd-shutdown"
LEFT_OVER = re.compile(r"(Waiting for process: .*|Sending SIGKILL to PID .*)")


class Shutdown(NamedTuple):
    seconds: float
    words: str  # its last ones, which no journal has


def shut_down(guest: Guest) -> Shutdown:
    """Asks for a reboot, and returns when the machine is down."""
    # Shown at all, and all of it: the kernel drops what a program says fast, and hides what is not an error.
    guest.run("echo on > /proc/sys/kernel/printk_devkmsg; echo 7 > /proc/sys/kernel/printk")
    heard = os.path.getsize(guest.console)

    def words() -> str:
        with open(guest.console, "rb") as file:
            file.seek(heard)
            return file.read().decode(errors="replace")

    began = time.monotonic()
    guest.run("systemctl reboot", check=False)
    guest.disconnect()
    wait("the machine is down", lambda: DOWN in words(), seconds=300)
    return Shutdown(time.monotonic() - began, words().partition(DOWN)[0])


def judge(guest: Guest, down: Shutdown) -> None:
    """Once it is up again: nobody was waited for in vain, neither by a unit nor after the last of them."""
    if STAGE not in down.words:
        raise Failed(f"nothing tells of the end of the machine: {down.words}")
    left = LEFT_OVER.findall(down.words)
    if left:
        raise Failed("the machine waited for what no unit had ended:\n" + "\n".join(left))
    late = guest.run("journalctl -b -1 -o cat --no-pager _PID=1 | grep -F 'timed out'", check=False)
    if late:
        raise Failed(f"units did not end in time:\n{late}")
