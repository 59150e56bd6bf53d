"""A cluster with PostgreSQL is restored from S3 onto new nodes: `./dev test deep s3`.

It runs in a network namespace of its own (scripts/lab/world.py), with `rclone serve s3` on loopback.
"""
import os
import shutil
import socket
import subprocess
from pathlib import Path

import real_images
from backup_case import BackupTest
from containerd_process import Containerd
from harness import free_port, main, until

SHOP = b"""
name: shop
x-shoal: {backup: true}
services:
  db:
    image: postgres:15
    restart: always
    environment: {POSTGRES_PASSWORD: secret}
    volumes: ["data:/var/lib/postgresql/data"]
volumes:
  data:
"""
ROWS = "select count(*), md5(string_agg(item, '' order by n)) from orders"


class RestoreFromS3(BackupTest):
    def serve_s3(self):
        """Returns the target, followed by the flags for its credentials."""
        self.assertEqual([name for _, name in socket.if_nameindex()], ["lo"], "nothing else may be reachable")
        root, self.port = Path(self.root), free_port()
        (root / "s3/bucket").mkdir(parents=True)
        (root / "keys").write_text("AWS_ACCESS_KEY_ID=test-key\nAWS_SECRET_ACCESS_KEY=test-secret\n")
        (root / "password").write_text("a-password-of-the-test\n")
        self.start_server()
        self.addCleanup(self.stop_server)
        return [f"s3:http://127.0.0.1:{self.port}/bucket",
                "--env-file", root / "keys", "--password-file", root / "password"]

    def start_server(self):
        self.server = subprocess.Popen([os.environ["SHOAL_TEST_PROGRAMS"] + "/rclone", "serve", "s3", self.root + "/s3",
                                        "-q", "--config=", f"--addr=127.0.0.1:{self.port}",
                                        "--auth-key=test-key,test-secret"])
        until(lambda: socket.create_connection(("127.0.0.1", self.port)).close() is None, "rclone listens")

    def stop_server(self):
        self.server.kill()
        self.server.wait()

    def backup(self, node, *words, **more):
        """rclone caches the directories that the test changes, and loops for ever if that cache is turned off."""
        self.stop_server()
        self.start_server()
        return super().backup(node, *words, **more)

    def real_cluster(self, containerd, *names):
        containerd.start()
        return self.joined(*(self.node(name, flags=[*containerd.flags(containerd.name_space + name), "--network=host"])
                             for name in names))

    def shoal(self, node, *words, **more):
        ran = node.cli(*words, timeout=400, **more)
        self.assertEqual(ran.code, 0, ran)
        return ran.out

    def sql(self, node, statement):
        psql = ["exec", "-q", "shop/db", "psql", "host=127.0.0.1 user=postgres password=secret", "-Atc"]
        until(lambda: node.cli(*psql, "select 1").code == 0, "PostgreSQL answers", node, deadline=240)
        return self.shoal(node, *psql, statement)

    def test_a_repository_without_its_config_keeps_its_backups(self):
        self.check_lost_config(Path(self.root, "s3/bucket"), self.serve_s3())

    def test_it_serves_the_same_rows(self):
        target = self.serve_s3()
        lost = Containerd()
        try:
            old, = self.real_cluster(lost, "old")
            self.shoal(old, "image", "load", real_images.place())
            self.shoal(old, "backup", "init", *target)
            self.shoal(old, "up", "-y", "-d", "-", stdin=SHOP)
            self.sql(old, "create table orders as select n, random()::text item from generate_series(1, 100000) n")
            rows = self.sql(old, ROWS)
            self.assertRegex(rows, r"^100000\|")
            self.shoal(old, "backup", "now")
            old.kill()
        finally:
            lost.remove()
        shutil.rmtree(old.data)

        fresh = Containerd()
        self.addCleanup(fresh.remove)
        a, b = self.real_cluster(fresh, "a", "b")
        self.shoal(a, "backup", "restore", "--all", "--from", *target)
        self.assertEqual(self.sql(b, ROWS), rows)


if __name__ == "__main__":
    main()
