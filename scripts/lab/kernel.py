"""System calls for namespaces and mounts."""
import contextlib
import ctypes
import os
import socket
import sys
from collections.abc import Iterator

MNT_DETACH = 2
SO_NETNS_COOKIE = 71
_libc = ctypes.CDLL(None, use_errno=True)


def _checked(done: int, what: str) -> None:
    if done != 0:
        number = ctypes.get_errno()
        raise OSError(number, f"{what}: {os.strerror(number)}")


@contextlib.contextmanager
def network(path: str) -> Iterator[None]:
    """Meanwhile this thread is in that network namespace. Sockets that it makes stay there."""
    with open("/proc/thread-self/ns/net", "rb") as home, open(path, "rb") as there:
        os.setns(there, os.CLONE_NEWNET)
        try:
            yield
        finally:
            os.setns(home, os.CLONE_NEWNET)


def network_cookie(path: str) -> int:
    """A number that no other network namespace has until the next boot. Its inode goes to the very next one."""
    with network(path), socket.socket(socket.AF_UNIX) as door:
        return int.from_bytes(door.getsockopt(socket.SOL_SOCKET, SO_NETNS_COOKIE, 8), sys.byteorder)


def unmount(path: str) -> None:
    _checked(_libc.umount2(path.encode(), MNT_DETACH), f"unmounting {path}")


def mount_tmpfs(path: str, options: str = "mode=755") -> None:
    _checked(_libc.mount(b"tmpfs", path.encode(), b"tmpfs", 0, options.encode()), f"mounting {path}")
