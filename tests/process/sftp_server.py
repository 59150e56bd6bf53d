"""OpenSSH's server on loopback, as `./dev setup ci` unpacks it. It never runs as root."""
import os
import shutil
import socket
import subprocess
import tempfile
from pathlib import Path

from harness import free_port, until

UNPACKED = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "shoal/sshd"


class SftpServer:
    def __init__(self, test):
        root = Path(tempfile.mkdtemp(prefix="shoal-sftp-"))
        test.addCleanup(shutil.rmtree, root)
        port = free_port()
        # The only account exists in these files, and not on the machine.
        uid, gid = os.geteuid() or 54321, os.getegid() or 54321
        (root / "passwd").write_text(f"shoal-test:x:{uid}:{gid}::{root}:/bin/sh\n")
        (root / "group").write_text(f"shoal-test:x:{gid}:\n")
        # That user may be unable to read the cache.
        shutil.copy(UNPACKED / "usr/sbin/sshd", root)
        shutil.copytree(UNPACKED / "usr/lib/x86_64-linux-gnu", root / "lib")
        for name in ("host", "client"):
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", root / name], check=True)
            (root / f"{name}.known").write_text(f"[127.0.0.1]:{port} " + (root / f"{name}.pub").read_text())
        (root / "config").write_text(
            f"ListenAddress 127.0.0.1:{port}\nHostKey {root}/host\nAuthorizedKeysFile {root}/client.pub\n"
            "StrictModes no\nPidFile none\nPasswordAuthentication no\nLogLevel ERROR\nSubsystem sftp internal-sftp\n")
        for path in (root, *root.iterdir()):
            os.chown(path, uid, gid)
        server = subprocess.Popen([root / "sshd", "-D", "-e", "-f", root / "config"], user=uid, group=gid,
                                  env={"LD_LIBRARY_PATH": root / "lib", "LD_PRELOAD": "libnss_wrapper.so",
                                       "NSS_WRAPPER_PASSWD": root / "passwd", "NSS_WRAPPER_GROUP": root / "group"})
        test.addCleanup(server.wait)
        test.addCleanup(server.kill)
        until(lambda: socket.create_connection(("127.0.0.1", port)).close() is None, "sshd listens")
        self.url = f"sftp://shoal-test@127.0.0.1:{port}/{root}/target"
        self.directory = root / "target"
        self.key = root / "client"
        self.known_hosts = root / "host.known"
        self.wrong_known_hosts = root / "client.known"
