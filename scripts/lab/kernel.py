"""The calls Python 3.11 does not have."""
import contextlib
import ctypes
import os
import socket
import sys
from collections.abc import Iterator

CLONE_NEWPID = 0x20000000
CLONE_NEWNET = 0x40000000
MNT_DETACH = 2
SO_NETNS_COOKIE = 71
_libc = ctypes.CDLL(None, use_errno=True)


def _checked(done: int, what: str) -> None:
    if done != 0:
        number = ctypes.get_errno()
        raise OSError(number, f"{what}: {os.strerror(number)}")


def unshare_pids() -> None:
    """The next child of this process is the first of a new world of pids, and the last: it takes all
    others with it, however it ends."""
    _checked(_libc.unshare(CLONE_NEWPID), "a PID namespace")


@contextlib.contextmanager
def network(path: str) -> Iterator[None]:
    """Meanwhile this thread is in that network namespace. Sockets that it makes stay there."""
    with open("/proc/thread-self/ns/net", "rb") as home, open(path, "rb") as there:
        _checked(_libc.setns(there.fileno(), CLONE_NEWNET), f"entering {path}")
        try:
            yield
        finally:
            _checked(_libc.setns(home.fileno(), CLONE_NEWNET), f"leaving {path}")


def network_cookie(path: str) -> int:
    """A number that no other network namespace has until the next boot. Its inode goes to the very next one."""
    with network(path), socket.socket(socket.AF_UNIX) as door:
        return int.from_bytes(door.getsockopt(socket.SOL_SOCKET, SO_NETNS_COOKIE, 8), sys.byteorder)


def unmount(path: str) -> None:
    _checked(_libc.umount2(path.encode(), MNT_DETACH), f"unmounting {path}")


def mount_tmpfs(path: str, options: str = "mode=755") -> None:
    _checked(_libc.mount(b"tmpfs", path.encode(), b"tmpfs", 0, options.encode()), f"mounting {path}")
