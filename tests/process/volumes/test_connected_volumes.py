"""A project whose services are connected by volumes comes up on three nodes."""
from pathlib import Path

from harness import ProcessTest, main

# Each group of services is one shape. The groups have nothing in common.
PROJECT = """
name: shop
x-server: &server {restart: always}
services:
  db: {<<: *server, image: db, volumes: ["db:/x"]}
  web: {<<: *server, image: web, volumes: ["files:/x"]}
  backup: {<<: *server, image: tar, volumes: ["db:/db:ro", "files:/files:ro"], depends_on: [db, web]}

  fill-a: {image: "fake/exit:0", volumes: ["a:/x"]}
  fill-b: {image: "fake/exit:0", volumes: ["b:/x"]}
  reader:
    <<: *server
    image: reader
    volumes: ["a:/a", "b:/b"]
    depends_on:
      fill-a: {condition: service_completed_successfully}
      fill-b: {condition: service_completed_successfully}

  store: {<<: *server, image: store, volumes: ["store:/x"]}
  app: {<<: *server, image: app, volumes: ["store:/x", "./uploads:/uploads"], depends_on: [store]}

  keys: {<<: *server, image: keys, volumes: ["keys:/x"]}
  vpn: {<<: *server, image: vpn, volumes: ["keys:/x"], cap_add: [NET_ADMIN], depends_on: [keys]}

  cache: {<<: *server, image: cache, volumes: ["cache:/x"], deploy: {replicas: 3}}
volumes: {db: , files: , a: {name: first}, b: {name: second}, store: , keys: , cache: {x-shoal: {shared: false}}}
"""
WITH_PROFILE = """
name: shop
services:
  web: {image: web, restart: always, volumes: ["./site:/x"]}
  db: {image: db, restart: always, volumes: ["db:/x"], depends_on: [web]}
  backup: {image: "fake/exit:0", profiles: [tools], volumes: ["db:/db", "./site:/site"]}
volumes: {db: }
"""


class ConnectedVolumes(ProcessTest):
    def test_every_shape_comes_up(self):
        a, _, _ = self.cluster("a", "b", "c")
        file = Path(a.dir, "compose.yaml")
        file.write_text(PROJECT)
        ran = a.cli("up", "-y", "-f", str(file))
        self.assertEqual(ran.code, 0, ran)
        for bound in ("store", "app", "keys", "vpn"):
            self.assertEqual(self.healthy_on(a, f"shop%2F{bound}"), ["a"], bound)
        self.assertEqual(self.healthy_on(a, "shop%2Fcache"), ["a", "b", "c"])

    def test_a_service_of_an_inactive_profile_finds_its_volume_beside_its_host_directory(self):
        a, _, _ = self.cluster("a", "b", "c")
        file = Path(a.dir, "compose.yaml")
        file.write_text(WITH_PROFILE)
        for words in (("up", "-y", "-f", str(file)), ("run-service", "-f", str(file), "backup")):
            ran = a.cli(*words)
            self.assertEqual(ran.code, 0, ran)
        for words in (("stop", "shop"), ("volume", "mv", "shop_db", "b")):
            self.assertEqual(a.cli(*words).code, 0)
        self.assertIn("shoal volume mv shop_db.0 a", a.cli("run-service", "-f", str(file), "backup").err)


if __name__ == "__main__":
    main()
