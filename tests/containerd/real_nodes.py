"""Nodes on hosts of their own which share one real containerd that has the images of real servers."""
import os
import tempfile
import unittest

import kernel
import lab
import real_images
from cluster import Cluster, Member
from containerd_process import Containerd


class RealNodes(unittest.TestCase):
    """What is derived from it names its HOSTS."""

    HOSTS = ()
    ARCHIVE = real_images.COMMON

    @classmethod
    def setUpClass(cls):
        # In memory: what is unpacked here is a gigabyte, written, synced and deleted for this test alone.
        tempfile.tempdir = os.path.join(os.environ["TMPDIR"], "m")
        os.mkdir(tempfile.tempdir)
        kernel.mount_tmpfs(tempfile.tempdir)
        cls.containerd = Containerd()
        cls.addClassCleanup(cls.containerd.remove)
        cls.containerd.start()
        cls.folder = tempfile.mkdtemp(prefix="s-")
        hosts = lab.make(os.environ["SHOAL_RUN"], cls.HOSTS)
        cls.members = [Member(host, cls.containerd, cls.folder, os.environ["SHOAL_RUN"]) for host in hosts]
        for member in cls.members:
            cls.addClassCleanup(member.agent.kill)
        cls.cluster = Cluster(cls.members)
        cls.cluster.boot()
        cls.members[-1].load(real_images.place(cls.ARCHIVE))
