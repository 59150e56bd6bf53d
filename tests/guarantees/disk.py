"""An ext4 file system on a loop device, which can lose its power, be replaced, be copied and be filled."""
import contextlib
import fcntl
import os
import struct
import subprocess
import tempfile

import kernel

SIZE = 1 << 30
LOOP_MAJOR = 7
# From linux/fs.h and linux/ext4.h.
FIFREEZE, FITHAW = 0xC0045877, 0xC0045878
EXT4_IOC_SHUTDOWN, EXT4_GOING_FLAGS_NOLOGFLUSH = 0x8004587D, 2


def new_file(size=None):
    with tempfile.NamedTemporaryFile(suffix=".img", delete=False) as file:
        file.truncate(size or SIZE)
        return file.name


def empty_image(size=None, files=8192):
    image = new_file(size)
    subprocess.run(["mkfs.ext4", "-q", "-m", "0", "-N", str(files), "-J", "size=4", image], check=True)
    return image


class Disk:
    def __init__(self, path, **capacity):
        self.path, self.image = path, empty_image(**capacity)

    def mount(self):
        self.path.mkdir(mode=0o700, parents=True, exist_ok=True)
        # With these options, ext4 does not make up for a missing fsync.
        subprocess.run(["mount", "-o", "loop,noinit_itable,noauto_da_alloc,commit=300", self.image, self.path],
                       check=True)
        self.path.chmod(0o700)

    def replace(self, image):
        os.unlink(self.image)
        self.image = image

    def cut_power(self):
        """Unmounts the disk, and drops everything that has not been synced."""
        if not self.path.is_mount():
            return
        self._control(EXT4_IOC_SHUTDOWN, EXT4_GOING_FLAGS_NOLOGFLUSH)
        # A dying process may still hold the old file system, so the next mount needs another device.
        self.replace(self._copy())
        kernel.unmount(str(self.path))

    def sync(self):
        subprocess.run(["sync", "--file-system", self.path], check=True)

    def snapshot(self):
        self._control(FIFREEZE)
        try:
            return self._copy()
        finally:
            self._control(FITHAW)

    @contextlib.contextmanager
    def full(self, but=0):
        """Leaves `but` bytes free."""
        with tempfile.TemporaryFile(dir=self.path) as filler:
            size, step = 0, SIZE
            while step >= 4096:
                try:
                    os.posix_fallocate(filler.fileno(), size, step)
                    size += step
                except OSError:
                    step //= 2
            if but:
                filler.truncate(max(0, size - but))
            yield

    def _copy(self):
        copy = new_file()
        subprocess.run(["cp", "--sparse=always", self.image, copy], check=True)
        return copy

    def _control(self, request, argument=0):
        descriptor = os.open(self.path, os.O_RDONLY | os.O_DIRECTORY)
        try:
            # On a plain directory, the request would stop the file system that contains it.
            if not self.path.is_mount() or os.major(os.fstat(descriptor).st_dev) != LOOP_MAJOR:
                raise RuntimeError(f"{self.path} is not a disk of this test")
            fcntl.ioctl(descriptor, request, struct.pack("I", argument))
        finally:
            os.close(descriptor)
