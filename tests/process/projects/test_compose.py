"""Compose files on real agents with the fake runtime: up, again, changed, down."""
import json
import os
import subprocess

import releases
from harness import AGENT, SHOAL, ProcessTest, main, until

SHOP = b"""
name: shop
services:
  Web:
    image: example/web
    command: serve --port 80 'two words'
    environment: {MODE: 0755, PRICE: 1.50}
    labels: [tier=front]
    ports: ["80", "127.0.0.1:18080:8080/tcp", "5353:53/udp"]
    expose: [9000]
    links: ["db:database"]
    restart: always
    stop_grace_period: 1m30s
    deploy:
      replicas: 2
      resources: {limits: {cpus: "0.25", memory: 32M}}
      placement: {constraints: ["node.hostname!=nobody"], max_replicas_per_node: 1}
  db:
    image: example/db
    restart: on-failure
    x-shoal: {on_partition: keep}
"""
LESS = SHOP[:SHOP.index(b"  db:")].replace(b"replicas: 2", b"replicas: 1").replace(b'    links: ["db:database"]\n', b"")


# Every key that shapes a process, for a node that allows all of them.
MUCH = b"""
name: much
services:
  all:
    image: example/all
    restart: always
    init: true
    user: 1000:1000
    group_add: [audio, "44"]
    working_dir: /srv
    hostname: db
    domainname: fish.example
    stop_signal: SIGUSR1
    tty: true
    stdin_open: true
    read_only: true
    privileged: true
    cap_add: [cap_net_admin, CHOWN]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:false"]
    sysctls: {net.core.somaxconn: 1024}
    ulimits: {nofile: {soft: 10, hard: 20}, memlock: -1}
    pids_limit: 100
    cpu_shares: 512
    mem_limit: 64m
    memswap_limit: 128m
    shm_size: 1m
    oom_score_adj: -5
    tmpfs: ["/run:size=1m"]
    extra_hosts: ["here:host-gateway"]
    dns: 10.0.0.53
    dns_search: [a.example]
    dns_opt: [ndots:2]
    deploy: {placement: {preferences: [{spread: node.labels.rack}]}}
"""


class Compose(ProcessTest):
    def up(self, node, text, *more):
        ran = node.cli("up", "-y", "-", *more, stdin=text)
        self.assertEqual(ran.code, 0, ran)
        return ran

    def test_a_project_comes_up_stays_changes_and_goes(self):
        a, b = self.cluster("a", "b")
        ran = self.up(a, SHOP)
        self.assertIn("shop/web.1", ran.out)
        self.assertEqual(set(self.healthy_on(b, "shop%2Fweb")), {"a", "b"})
        job = self.job(b, "shop%2Fweb")
        self.assertEqual(job["command"], ["serve", "--port", "80", "two words"])
        self.assertEqual(job["environment"], {"MODE": "0755", "PRICE": "1.50"})
        self.assertEqual(job["memory"], 32 << 20)
        self.assertEqual((job["aliases"], job["links"]), (["Web"], {"database": "shop/db"}))
        # Those for siblings on other nodes are nobody else's affair.
        self.assertEqual([len(slot["ports"]) for slot in job["slots"]], [3, 3])

        # At another node, and nothing to do: what a node answers is what a file becomes.
        again = self.up(b, SHOP, "-d")
        self.assertEqual(again.out, "project shop is up to date with standard input: 3 of 3 replicas healthy\n")
        self.assertEqual(again.err, "")

        self.up(b, LESS)
        until(lambda: self.job(a, "shop%2Fdb") is None, "the db left the file and the cluster", a)
        self.assertEqual(self.job(a, "shop%2Fweb")["replicas"], 1)

        gone = a.cli("down", "-y", "-p", "shop")
        self.assertEqual(gone.code, 0, gone)
        until(lambda: self.job(b, "shop%2Fweb") is None, "the project is gone", b)
        self.assertEqual(b.cli("down", "-p", "shop").out, "nothing of project 'shop' runs\n")

    def test_after_an_upgrade_only_corrected_values_replace_containers_and_the_plan_names_them(self):
        released = releases.unpack("0.2.0", self.root)
        a = self.node("a", program=released).start()
        self.assertEqual(a.cli("init").code, 0)
        for name, mode in (("public", 0o644), ("private", 0o600)):
            with open(os.path.join(self.root, name), "w", encoding="utf-8") as file:
                file.write(name)
            os.chmod(file.name, mode)
        text = """
name: old
services:
  same: {image: example/web, restart: always, volumes: ["./public:/public:ro"], command: sh -c "a && b"}
  private: {image: example/web, restart: always, volumes: ["./private:/private:ro"]}
  restarts: {image: example/web, links: [same], deploy: {replicas: 1}}
  labelled: {image: example/web, restart: always, deploy: {labels: [traefik.enable=true]}}
"""
        path = os.path.join(self.root, "compose.yaml")
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        subprocess.run([released, "up", "-y", path], env={"SHOAL_ADDR": "unix://" + a.socket}, check=True,
                       capture_output=True)

        def containers():
            slots = {name: self.job(a, "old%2F" + name)["slots"][0]
                     for name in ("same", "private", "restarts", "labelled")}
            return {name: (slot["epoch"], slot["restarts"]) for name, slot in slots.items()}

        before = containers()
        a.kill()
        a.program = AGENT
        a.start()
        plan = a.cli("up", "-y", path).err
        self.assertIn("    changes  files./private; its containers are replaced\n", plan)
        self.assertIn("  keep same: ", plan)
        self.assertIn("    changes  restart, after\n", plan)
        self.assertIn("    changes  labels.traefik.enable; its containers are replaced\n", plan)
        self.assertEqual([name for name, now in containers().items() if now != before[name]], ["private", "labelled"])
        self.assertIn("project old is up to date with ", a.cli("up", "-y", path).out)

    def test_down_ends_when_all_has_stopped(self):
        a, b = self.cluster("a", "b")
        text = (b"name: slow\nservices:\n  web: {image: fake/stubborn, restart: always, stop_grace_period: 8s,"
                b" ports: ['18081:80'], deploy: {replicas: 2}}\n")
        self.up(a, text)
        detached = a.cli("down", "-y", "-d", "-p", "slow")
        self.assertEqual(detached.code, 0, detached)
        status, ending = b.api("GET", "/v1/slots?ending=1")
        self.assertEqual(status, 200)
        self.assertEqual({slot["job"] for slot in ending}, {"slow/web"}, "its port is not free yet")
        again = a.cli("down", "-p", "slow")
        self.assertEqual((again.code, again.out), (0, "nothing of project 'slow' runs\n"), again)
        self.assertIn("slow/web.0 stops on ", again.err)
        self.assertEqual(a.api("GET", "/v1/slots?ending=1")[1], [])

        # Another project takes the port at once.
        self.up(a, text)
        # On one terminal, what is done comes before what is waited for.
        down = subprocess.run([SHOAL, "down", "-y", "-p", "slow"], env={"SHOAL_ADDR": "unix://" + a.socket}, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(down.returncode, 0, down.stdout)
        self.assertRegex(down.stdout, "(?s)job 'slow/web' removed.*slow/web.0 stops on .*all replicas have stopped")
        self.up(a, text.replace(b"name: slow", b"name: next").replace(b"stubborn", b"talk"))

    def test_no_entrypoint_is_not_the_images(self):
        a = self.node("a").start()
        self.assertEqual(a.cli("init").code, 0)
        text = b"name: bare\nservices: {web: {image: example/web, restart: always, entrypoint: [], command: [serve]}}\n"
        self.up(a, text)
        job = self.job(a, "bare%2Fweb")
        self.assertEqual((job["entrypoint"], job["command"]), ("", ["serve"]))
        again = self.up(a, text)
        self.assertEqual(again.out, "project bare is up to date with standard input: 1 of 1 replica healthy\n")
        status, refused = a.api("PUT", "/v1/jobs/x", {"name": "x", "image": "x", "command": ["a\0b"]})
        self.assertEqual(status, 400, refused)
        self.assertIn("command: expected arguments without NUL bytes", refused["error"]["message"])

    def test_what_reaches_beyond_a_container_runs_where_somebody_asks_for_it(self):
        a, b = self.cluster("a", "b")
        ran = a.cli("--node", "b", "up", "-y", "-", stdin=MUCH)
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("services.all.privileged: gives full access to the host", ran.err)
        self.assertIn("--allow-privileged", ran.err)
        self.assertIsNone(self.job(a, "much%2Fall"), "nothing was written")
        run = ("run", "-d", "--name", "much", "--privileged")
        self.assertEqual(a.cli("--node", "b", *run, "example/all").code, 0)
        until(lambda: "allows no privileges" in a.cli("explain", "much").out, "explain says it", a)

        self.assertEqual(b.cli("rm", "-y", "much").code, 0)
        self.assertEqual(b.cli(*run, "example/all").code, 0)
        until(lambda: self.healthy_on(a, "much") == ["b"], "it runs on the node that was asked", a, b)
        b.kill()
        b.start()
        until(lambda: self.healthy_on(a, "much") == ["b"], "and after a restart", a, b)
        # A job that needs nothing any more is permitted nothing any more.
        self.assertEqual(b.api("PUT", "/v1/jobs/much", {"name": "much", "image": "example/all"})[0], 200)
        # Before the update has ended, the next write would return to the replica that still runs.
        for node in b, a:
            until(lambda: self.job(node, "much")["generation"] == self.job(b, "much")["generation"] and
                  self.job(node, "much")["release"]["state"] == "current", "the update has ended", a, b)
        status, answer = a.api("PUT", "/v1/jobs/much", {"name": "much", "image": "example/all",
                                                        "process": {"privileged": True}})
        self.assertEqual(status, 200, answer)
        until(lambda: "allows no privileges" in a.cli("explain", "much").out, "explain says it of both", a, b)
        # Whoever makes the job anew from elsewhere is not permitted what the old one was.
        self.assertEqual(b.cli("rm", "-y", "much").code, 0)
        self.assertEqual(a.cli("--node", "b", *run, "example/all").code, 0)
        until(lambda: "1 of 1 not placed" in a.cli("explain", "much").out, "nobody may", a, b)

        a.kill()
        a.start("--allow-privileged")
        until(lambda: self.healthy_on(b, "much") == ["a"], "what waited runs", a, b)

    def test_all_that_shapes_a_process_comes_back_as_it_went(self):
        a = self.node("a").start()
        self.assertEqual(a.cli("init").code, 0)
        self.up(a, MUCH)
        again = self.up(a, MUCH, "-d")
        self.assertEqual(again.out, "project much is up to date with standard input: 1 of 1 replica healthy\n")
        process = self.job(a, "much%2Fall")["process"]
        self.assertEqual((process["cap_add"], process["memswap_limit"]), (["CHOWN", "NET_ADMIN"], 128 << 20))

    def test_up_shows_what_will_be_what_is_in_the_way_and_where_it_is(self):
        a, b = self.cluster("a", "b")
        up = self.up(a, SHOP)
        self.assertRegex(up.out, r"shop/web\.[01]  http://127\.\S+:\d+\n")
        self.assertIn("http://127.0.0.1:18080\n", up.out)
        self.assertIn(":5353/udp\n", up.out)
        self.assertIn("next: shoal ps · shoal logs -f shop · shoal down -p shop\n", up.out)
        text = b"""
name: other
services:
  web: {image: example/web, restart: always, ports: ["5353:53/udp", "18080:80", "81"], deploy: {replicas: 1}}
"""
        ran = a.cli("up", "-y", "-d", "-", stdin=text)
        self.assertEqual(ran.code, 6, ran)
        self.assertIn("  create web: 1 replica of example/web\n    ports    5353:53/udp, 18080:80, 81\n", ran.err)
        for port in ("5353/udp", "18080"):
            self.assertIn(
                f"warning: other/web: port {port} is taken on every node that could run it, by shop/web on a, b",
                ran.err)
        self.assertIn("belongs to project shop", " ".join(ran.err.split()))

        more = self.up(a, SHOP.replace(b"example/db", b"example/db:2"), "-d")
        self.assertIn("  keep Web: 2 replicas of example/web\n", more.err)
        self.assertIn("    now on   a, b\n", more.err)

    def test_several_files_are_one_project(self):
        a = self.node("a").start()
        self.assertEqual(a.cli("init").code, 0)
        folder = os.path.join(self.root, "shop")
        os.mkdir(folder)

        def write(name, text):
            with open(os.path.join(folder, name), "w", encoding="utf-8") as file:
                file.write(text)
            return file.name

        base = write("compose.yaml", "services: {web: {image: example/web, restart: always}}\n")
        write("compose.override.yaml", "services: {web: {environment: {FROM: override}}}\n")
        more = write("more.yaml", "include: [db/db.yaml]\nservices: {web: {environment: {FROM: more}}}\n")
        os.mkdir(os.path.join(folder, "db"))
        write("db/db.yaml", "services: {db: {image: example/db, restart: always, env_file: v}}\n")
        write("db/v", "OF=db\n")

        # Found by itself in the folder, named one after another, or by a variable: the same project.
        self.assertEqual(a.cli("up", "-y", folder).code, 0)
        self.assertEqual(self.job(a, "shop%2Fweb")["environment"], {"FROM": "override"})
        ran = a.cli("up", "-y", "-f", base, "-f", more)
        self.assertEqual(ran.code, 0, ran)
        self.assertIn(f"shoal down -f {base} -f {more}\n", ran.out)
        self.assertEqual(self.job(a, "shop%2Fweb")["environment"], {"FROM": "more"})
        self.assertEqual(self.job(a, "shop%2Fdb")["environment"], {"OF": "db"})
        both = {"COMPOSE_FILE": f"{base}:{more}"}
        self.assertIn("2 of 2 replicas healthy", a.cli("up", "-y", env=both).out)

        ps = a.cli("ps", "shop").out
        self.assertIn("shop/web.0", ps)
        self.assertIn("shop/db.0", ps)
        self.assertEqual(a.cli("logs", "shop").code, 0)
        ran = a.cli("down", "-y", env=both)
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual(a.cli("down", "-y", "-f", base, "-f", more).out, "nothing of project 'shop' runs\n")

    def test_rm_of_a_project_name_removes_nothing_and_suggests_down(self):
        a = self.node("a").start()
        self.assertEqual(a.cli("init").code, 0)
        text = b"name: shop\nservices: {web: {image: example/web}, db: {image: example/db}}\n"
        self.assertEqual(a.cli("up", "-y", "-d", "-", stdin=text).code, 0)
        ran = a.cli("rm", "-y", "shop")
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("there is no job 'shop'; it is the name of a project", ran.err)
        self.assertIn("shoal down -p shop", ran.err)
        self.assertEqual(sorted(a.cli("ls", "-q").out.split()), ["shop/db", "shop/web"])

    def test_a_new_version_that_fails_is_no_success_because_the_old_one_runs(self):
        a = self.node("a").start()
        self.assertEqual(a.cli("init").code, 0)
        text = b"name: shop\nservices: {web: {image: example/web, restart: always}}\n"
        self.up(a, text)
        ran = a.cli("up", "-y", "--no-rollback", "-", stdin=text.replace(b"example/web", b"fake/exit:3"))
        self.assertEqual(ran.code, 4, ran)
        self.assertIn("release 2 failed: shop/web.0 on a", ran.err)
        slot = self.job(a, "shop%2Fweb")["slots"][0]
        self.assertEqual((slot["state"], slot["outdated"]), ("healthy", True), "the old one serves on")
        self.assertIn("runs the previous version of the job", a.cli("ps", "shop/web").out)

        self.up(a, text.replace(b"example/web", b"example/web:2"))
        slot = self.job(a, "shop%2Fweb")["slots"][0]
        self.assertEqual((slot["state"], "outdated" in slot), ("healthy", False))

    def test_a_change_that_cannot_take_effect_is_explained(self):
        a, _ = self.cluster("a", "b")
        text = b"""
name: shop
volumes: {d: }
services:
  db: {image: example/db, restart: always, volumes: ["d:/d"], deploy: {placement: {constraints: [node.hostname==a]}}}
  web: {image: example/web, restart: always, deploy: {resources: {reservations: {memory: 100M}}}}
"""
        self.up(a, text)
        text = text.replace(b"==a", b"==b")
        for _ in range(2):
            self.assertIn("shop/db.0 stays on a because its volume shop_d.0 is there", self.up(a, text, "-d").err)
        until(lambda: "stays on a, which does not match node.name == b" in a.cli("explain", "shop/db").out,
              "a remark", a)
        self.assertNotIn("== a", a.cli("explain", "shop/db").out)

        text = text.replace(b"100M", b"3G")
        self.up(a, text, "-d")
        until(lambda: "update: its replica on" in a.cli("explain", "shop/web").out, "an update in place", a)
        ran = a.cli("up", "-y", "-", "--timeout", "3s", stdin=text)
        self.assertEqual(ran.code, 5, ran)
        self.assertRegex(ran.err, "shop/web.0 outdated on .: 1 of 1 not changed yet: .*needs 3")

    def test_up_ends_when_a_one_shot_service_in_another_network_has_failed(self):
        (a,) = self.cluster("a")
        seed = {"image": "fake/exit:3", "network_mode": "service:db"}
        app = {"image": "app", "depends_on": {"seed": {"condition": "service_completed_successfully"}}}
        file = {"name": "shop", "services": {"db": {"image": "db", "restart": "always"}, "seed": seed, "app": app}}
        ran = a.cli("up", "-y", "-", stdin=json.dumps(file).encode())
        self.assertEqual(ran.code, 4, ran)
        self.assertIn("a container of shop/db.0 has failed", ran.err)
        self.assertIn("container seed: exited with status 3", ran.err)

        seed["image"] = "fake/exit:0"
        self.up(a, json.dumps(file).encode())
        seed["image"] = "fake/exit:4"
        ran = a.cli("up", "-y", "--rollback", "-", stdin=json.dumps(file).encode())
        self.assertEqual(ran.code, 4, ran)
        self.assertRegex(ran.err, "(?s)container seed: exited with status 4.*was rolled back")


if __name__ == "__main__":
    main()
