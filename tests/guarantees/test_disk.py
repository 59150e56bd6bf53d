"""The faults of a disk have their effect. Otherwise every seed would pass without testing anything."""
import errno
import os
import pathlib
import tempfile
import unittest

from disk import Disk


class Faults(unittest.TestCase):
    def setUp(self):
        self.disk = Disk(pathlib.Path(tempfile.mkdtemp()))
        self.disk.mount()
        self.addCleanup(self.disk.cut_power)
        self.file = self.disk.path / "file"

    def test_a_power_cut_keeps_only_what_was_synced(self):
        with self.file.open("wb", buffering=0) as file:
            file.write(b"synced")
            os.fsync(file.fileno())
            file.write(b", and not synced")
        self.file.rename(self.disk.path / "renamed")
        self.disk.cut_power()
        self.disk.mount()
        self.assertEqual(self.file.read_bytes(), b"synced")

    def test_a_full_disk_refuses_a_write(self):
        with self.disk.full(), self.assertRaises(OSError) as refusal:
            self.file.write_bytes(bytes(8192))
        self.assertEqual(refusal.exception.errno, errno.ENOSPC)
        self.file.write_bytes(bytes(8192))


if __name__ == "__main__":
    unittest.main()
