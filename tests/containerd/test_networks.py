"""Names of single replicas, and the networks of Compose files.

In a world of its own (scripts/lab), on two of the demo's hosts.
"""
import socket
import subprocess
import threading

import lab
from harness import main
from wired import HIDDEN, Wired, call, server, socket_at


class OtherNameServer:
    """Outside. It knows no name, and remembers the questions."""

    def __init__(self):
        self.asked = b""
        self.door = socket.socket(type=socket.SOCK_DGRAM)
        self.door.bind((lab.OUTSIDE, 53))
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while True:
            question, asker = self.door.recvfrom(512)
            self.asked += question
            self.door.sendto(question[:2] + b"\x81\x83" + question[4:], asker)


def dig(replica, name):
    return subprocess.run(["nsenter", f"--net={replica.place}", "dig", "@127.0.0.11", "+tries=1", name],
                          stdout=subprocess.PIPE, text=True, check=False).stdout


class Networks(Wired):
    HOSTS = 2

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.boot()
        cls.first, cls.second = cls.members

    def test_the_address_of_a_slot_leads_to_it_wherever_it_runs(self):
        self.up("shop", web=server(self.first), db=server(self.first, 2))
        web, old = self.replica("shop/web"), [self.replica("shop/db", index) for index in range(2)]
        names = [(name, index) for index in range(2) for name in (f"{index}.db.shop", f"shop-db-{index}")]
        once = {name: web.finds(name) for name, _ in names}
        for name, index in names:
            self.reaches(web, old[index], name)
        self.reaches(old[0], old[1], "1.db.shop")
        self.hears(old[0].place, old[0].finds("0.db.shop"), HIDDEN, old[0].name)
        self.up("shop", web=server(self.first), db=server(self.second, 2))
        self.until(lambda: not any("shop-db" in name for name in self.first.containers()), "both have moved")
        for name, index in names:
            self.hears(web.place, once[name], HIDDEN, f"shop-db-{index} saw {web.address}")
            self.assertEqual(web.finds(name), once[name])
        self.assertEqual({call(web.place, once["0.db.shop"], HIDDEN, patience=60) for _ in range(20)},
                         {f"shop-db-0 saw {web.address}"})

    def test_replicas_find_one_another_before_they_are_healthy(self):
        self.up("early", db=server(healthcheck={"test": "false", "start_period": "1h"},
                                   deploy={"replicas": 2, "placement": {"max_replicas_per_node": 1}}))
        one, other = self.replica("early/db", 0), self.replica("early/db", 1)
        self.reaches(one, other, "1.db.early")
        self.reaches(other, one, "early-db-0")
        self.assertNotIn("healthy", [replica["state"] for replica in self.first.ask("ps", "early/db")])

    def test_networks_of_one_project_are_kept_apart(self):
        self.up("tiers", {"front": {}, "back": {}}, proxy=server(self.first, networks=["front"]),
                app=server(self.second, networks=["front", "back"]),
                db=server(self.first, networks=["back"]), cache=server(self.second, networks=["back"]))
        proxy, app, db, cache = (self.replica(f"tiers/{name}") for name in ("proxy", "app", "db", "cache"))
        for caller, called, name in ((proxy, app, "app"), (app, proxy, "proxy"), (app, db, "db"), (db, cache, "cache")):
            self.reaches(caller, called, name)
            self.reaches(caller, called)
        for called, name in ((db, "db"), (cache, "cache")):
            self.is_kept_from(proxy, called)
            self.assertIsNone(proxy.knows(name))
            for known in (name, f"0.{name}.tiers"):
                self.assertNotIn(" saw ", call(proxy.place, db.finds(known), HIDDEN, patience=1), known)
        self.is_kept_from(db, proxy)

    def test_an_internal_network_has_no_way_out(self):
        self.up("inner", {"back": {"internal": True}}, app=server(self.first, networks=["default", "back"]),
                db=server(self.second, networks=["back"]))
        app, db = self.replica("inner/app"), self.replica("inner/db")
        self.reaches(app, db, "db")
        self.reaches(db, app, "app")
        with socket.create_server((lab.OUTSIDE, 0)) as outside:
            with socket_at(app.place) as door:
                door.connect(outside.getsockname())
            with socket_at(db.place) as door, self.assertRaises(OSError):
                door.settimeout(1)
                door.connect(outside.getsockname())

    def test_names_are_passed_on_to_the_servers_of_a_job_unless_it_is_internal(self):
        other = OtherNameServer()
        self.up("ask", {"back": {"internal": True}},
                app=server(self.second, networks=["default", "back"], dns=[lab.OUTSIDE]),
                db=server(self.second, networks=["back"], dns=[lab.OUTSIDE]))
        app, db = self.replica("ask/app"), self.replica("ask/db")
        for moment in ("before", "after"):
            self.until(lambda: db.finds("app") in dig(db, "app"), "it finds its sibling")
            self.assertIn("SERVFAIL", dig(db, "secret.example"))
            self.until(lambda moment=moment: "NXDOMAIN" in dig(app, f"{moment}.example"), "the other one answers")
            self.assertIn(moment.encode(), other.asked)
            self.assertNotIn(b"secret", other.asked)
            if moment == "before":
                self.second.agent.kill()
                self.second.agent.start()
        self.all_go_by("tunnel")

    def test_an_external_network_joins_those_services_of_two_projects_that_name_it(self):
        self.up("edge", {"web": {"name": "proxy"}}, entry=server(self.first, networks=["web"]))
        self.up("wiki", {"proxy": {"external": True}}, app=server(self.second, networks=["proxy", "default"]),
                db=server(self.first))
        entry, app, db = map(self.replica, ("edge/entry", "wiki/app", "wiki/db"))
        for caller, called, name in ((entry, app, "app"), (app, entry, "entry"), (app, db, "db")):
            self.reaches(caller, called, name)
            self.reaches(caller, called)
        self.is_kept_from(entry, db)
        self.is_kept_from(db, entry)

    def test_a_fixed_address_is_a_remark(self):
        ran = self.up("fixed", {"net": {"ipam": {"config": [{"subnet": "172.20.0.0/24"}]}}},
                      dns=server(networks={"net": {"ipv4_address": "172.20.0.2"}}), app=server(networks=["net"]))
        self.assertIn("ipv4_address", ran.out + ran.err)
        self.reaches(self.replica("fixed/app"), self.replica("fixed/dns"), "dns")


if __name__ == "__main__":
    main()
