"""The Docker API of real agents, with the fake runtime."""
import glob
import json
import os
import re
import select
import signal
import socket

from clients import node_program
from docker_api import Docker, DockerTest, WEB, filters, read_frame, read_frames
from harness import main, until

BOTH = ["/shop-web-0", "/shop-web-1"]


def append(path, data):
    with open(path, "ab") as file:
        file.write(data)


def next_event(response):
    event = json.loads(response.readline())
    return event["Actor"]["Attributes"]["name"], event["Action"]


def sockets_open(node):
    count = 0
    for path in glob.glob(f"/proc/{node.process.pid}/fd/*"):
        count += os.path.realpath(path).rpartition("/")[2].startswith("socket:")
    return count


class DockerApi(DockerTest):
    def test_lists_and_details_of_the_cluster(self):
        a, b = self.with_sockets("a", "b")
        self.start(**WEB)
        self.apply(a, name="once", image="fake/exit:3", restart="never",
                   process={"user": "1000", "working_dir": "/tmp", "read_only": True, "cap_drop": ["ALL"]})
        docker = b.docker
        until(lambda: docker.names(filters(status=["exited"])) == ["/once-0"], "it has exited", b)
        self.check_containers(docker)
        self.check_swarm(docker)
        self.check_refusals(docker)
        self.assertEqual(node_program("docker.js", docker.path, self.replica_on(a, "shop/web")[0]), (0, ""))
        self.apply(a, name="broken", image="fake/missing", restart="never")
        until(lambda: "/broken-0" in docker.names(filters(status=["exited"])), "it has failed to start", b)
        # The other node tries it too, and the replica has no exit code meanwhile.
        until(lambda: docker.get("/containers/broken-0/json")["State"]["ExitCode"] == 128, "it has Docker's code", b)

    def test_a_name_that_two_jobs_give_is_refused(self):
        a, = self.with_sockets("a")
        for name, aliases in (("x/a-b", ["db"]), ("x-a/b", []), ("y/a_b", ["db", "x-a-b-0"]), ("y_a/b", ["y-a_b-0"])):
            self.start(name=name, image="example/web", aliases=aliases)
        for kind, name, suffix, jobs in (("containers", "x-a-b-0", "/json", ["x-a/b", "x/a-b"]),
                                         ("containers", "db", "/json", ["x/a-b", "y/a_b"]),
                                         ("services", "y_a_b", "", ["y/a_b", "y_a/b"])):
            owners = re.findall(r"(\w{12}) \((\S+)\)", a.docker.get(f"/{kind}/{name}{suffix}", 400)["message"])
            self.assertCountEqual([job for _, job in owners], jobs)
            a.docker.get(f"/{kind}/{owners[0][0]}{suffix}")
        self.assertEqual(a.docker.get("/containers/y-a_b-0/json")["Name"], "/y-a_b-0")

    def check_containers(self, docker):
        with docker.open("/_ping", "HEAD") as ping:
            self.assertEqual((ping.status, ping.headers["Api-Version"], ping.headers["Swarm"]),
                             (200, "1.44", "active/manager"))
        self.assertEqual(docker.get("/v1.24/version")["ApiVersion"], "1.44")
        info = docker.get("/info")
        self.assertEqual((info["Name"], info["Containers"], info["ContainersRunning"]), ("b", 3, 2))
        first = docker.get("/containers/shop-web-0/json")
        for query, names in (("", BOTH), ("all=False&limit=-1", BOTH), ("all=1", ["/once-0", *BOTH]),
                             (filters(label={"tier=front": True}), BOTH),
                             (filters(label=["tier", "com.docker.compose.container-number=2"]), BOTH[1:]),
                             (filters(label=["tier=back"]), []), (filters(name=["^/front$"]), BOTH[:1]),
                             (filters(name=["web-1", "none"]), BOTH[1:]), (filters(id=[first["Id"][:5]]), BOTH[:1]),
                             (filters(health=["none"]), BOTH), (filters(health=["healthy"]), []),
                             ("all=1&" + filters(network=["bridge"]), ["/once-0"])):
            self.assertEqual(docker.names(query), names, query)
        # The nodes' clocks decide which container is the newest. A limit includes those that have exited.
        newest_first = [one["Id"] for one in docker.get("/containers/json?all=1")]
        for limit in (1, 3):
            self.assertEqual([one["Id"] for one in docker.get(f"/containers/json?limit={limit}")], newest_first[:limit])
        for name in (first["Id"], first["Id"][:12], "front"):
            self.assertEqual(docker.get(f"/containers/{name}/json"), first)
        self.assertRegex(first["Id"], "^[0-9a-f]{64}$")
        self.assertEqual(first["Config"]["Env"], ["PASSWORD=hunter2", "VIRTUAL_HOST=shop.test"])
        self.assertEqual((first["Path"], first["State"]["Running"]), ("serve", True))
        slot = next(one for one in self.job(self.nodes[0], "shop/web")["slots"] if one["index"] == 0)
        self.assertEqual(first["NetworkSettings"]["Ports"],
                         {"80/tcp": [{"HostIp": "0.0.0.0", "HostPort": str(slot["ports"][0])}]})
        network = docker.get("/networks/shop_default")
        self.assertEqual(first["NetworkSettings"]["Networks"],
                         {"shop_default": {"NetworkID": network["Id"], "IPAddress": "127.0.0.1"}})
        self.assertEqual(len(network["Containers"]), 2)
        self.assertEqual([one["Id"] for one in docker.get("/networks?" + filters(name=["shop"]))], [network["Id"]])
        self.assertEqual(first["HostConfig"]["PortBindings"], first["NetworkSettings"]["Ports"])
        once = docker.get("/containers/once-0/json")
        self.assertEqual([once["Config"][name] for name in ("User", "WorkingDir")], ["1000", "/tmp"])
        self.assertEqual([once["HostConfig"][name] for name in ("RestartPolicy", "Privileged", "ReadonlyRootfs")],
                         [{"Name": "no"}, False, True])
        self.assertEqual(once["HostConfig"]["CapDrop"], ["ALL"])
        exited, = docker.get("/containers/json?" + filters(status=["exited"]))
        self.assertRegex(exited["Status"], r"^Exited \(3\) \d+ seconds? ago$")

    def check_swarm(self, docker):
        nodes = {one["Description"]["Hostname"]: one["ID"] for one in docker.get("/nodes")}
        self.assertEqual(nodes.keys(), {"a", "b"})
        self.assertEqual(docker.get("/nodes/a")["Status"]["State"], "ready")
        service, = docker.get("/services?" + filters(label=["com.docker.stack.namespace=shop"]))
        self.assertEqual(docker.get("/services/shop_web"), service)
        self.assertEqual(service["ServiceStatus"], {"RunningTasks": 2, "DesiredTasks": 2, "CompletedTasks": 0})
        tasks = docker.get("/tasks?" + filters(service=[service["ID"]], desired_state=["running"]))
        self.assertEqual(sorted((one["Slot"], one["Status"]["State"]) for one in tasks),
                         [(1, "running"), (2, "running")])
        task, = docker.get("/tasks?" + filters(service=["shop_web"], node=["a"]))
        for length, expected in ((2, []), (12, [task["ID"]])):
            found = docker.get("/tasks?" + filters(service=["shop_web"], node=[nodes["a"][:length]]))
            self.assertEqual([one["ID"] for one in found], expected)
        self.assertEqual(docker.get("/tasks/" + task["ID"])["NodeID"], nodes["a"])
        slot = next(one for one in self.job(self.nodes[0], "shop/web")["slots"] if one["node"] == "a")
        self.assertEqual([one["PublishedPort"] for one in task["Status"]["PortStatus"]["Ports"]], slot["ports"])
        self.assertEqual(task["NetworksAttachments"][0]["Addresses"], ["127.0.0.1/32"])
        lines = docker.logs("/services/shop_web/logs?stderr=1&details=1")
        self.assertEqual(len(lines), 2)
        self.assertIn((2, f"com.docker.swarm.node.id={nodes['a']},com.docker.swarm.service.id={service['ID']},"
                          f"com.docker.swarm.task.id={task['ID']} shop/web.{task['Slot'] - 1} "
                          "has something to complain about\n".encode()), lines)

    def check_refusals(self, docker):
        for request, status, text in (
                ("POST /v1.44/containers/shop-web-0/restart", 403, "only reads; use shoal restart"),
                ("DELETE /containers/shop-web-0", 403, "shoal rm"), ("POST /services/x/update", 403, "shoal scale"),
                ("POST /containers/front/wait", 403, "event=die"), ("POST /containers/front/pause", 403, "shoal stop"),
                ("GET /containers/nosuch/json", 404, "No such container: nosuch"), ("GET /secrets", 404, "/secrets"),
                ("GET /configs", 404, "/configs"), ("GET /containers/front/archive?path=/", 404, "only reads"),
                ("GET /containers/json?filters=[", 400, "JSON"), ("GET /containers/json?limit=x", 400, "limit"),
                ("GET /containers/json?" + filters(volume=["a"]), 400, "invalid filter 'volume'"),
                ("GET /containers/json?" + filters(status=["well"]), 400, "status=well"),
                ("GET /containers/json?" + filters(name=["a|b"]), 400, "regular expressions"),
                ("GET /tasks?" + filters(node=[1]), 400, "strings"), ("GET /events?since=now", 400, "since"),
                ("GET /containers/front/logs", 400, "stream"), ("GET /containers/json?since=a", 400, "leave them out"),
                ("GET /containers/front/logs?stdout=1&tail=many", 400, "tail")):
            method, target = request.split()
            self.assertIn(text, docker.get(target, status, method)["message"])
        with docker.open("/containers/json?size=1") as response:
            self.assertEqual(response.headers["X-Shoal-Ignored"], "size")

    def test_the_start_time_stays_and_lines_have_distinct_times(self):
        a, = self.with_sockets("a")
        ready = os.path.join(self.root, "ready")
        self.apply(a, name="web", image="fake/checked:" + ready, health={"start_period_ms": 600_000})

        def started_at(health):
            until(lambda: a.docker.names(filters(health=[health], status=["running"])), f"it is {health}", a)
            return a.docker.get("/containers/web-0/json")["State"]["StartedAt"]
        started = started_at("starting")
        append(ready, b"")
        self.assertEqual(started_at("healthy"), started)

        self.start(name="talk", image="fake/talk")
        append(self.replica_on(a, "talk")[1], b"same\n" * 12)
        lines = [line for _, line in a.docker.logs("/containers/talk-0/logs?stdout=1&timestamps=1&tail=12")]
        self.assertEqual((len(lines), lines), (12, sorted(set(lines))))

    def test_logs_and_stats_come_from_the_node_of_the_replica(self):
        a, b = self.with_sockets("a", "b")
        self.start(**WEB)
        name, path = self.replica_on(b, "shop/web")
        logs = f"/containers/{name}/logs?"
        hello = f"shop/web.{name[-1]} says hello\n".encode()
        self.assertEqual(sorted(stream for stream, _ in a.docker.logs(logs + "stdout=1&stderr=1")), [1, 1, 2])
        stamp, text = a.docker.logs(logs + "stdout=1&timestamps=1&since=1.5")[0][1].split(b" ", 1)
        self.assertRegex(stamp, rb"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z$")
        self.assertEqual(text, hello)
        for query in ("since=4000000000", "until=1&follow=1", "tail=0"):
            self.assertEqual(a.docker.logs(logs + "stdout=1&" + query), [], query)
        with a.docker.open(logs + "stdout=1&tail=99999&other=1") as everything:
            self.assertEqual((everything.headers["X-Shoal-Ignored"], len(read_frames(everything))), ("other, tail", 2))

        with a.docker.open(f"/containers/{name}/stats") as stats:
            samples = [json.loads(stats.readline()) for _ in range(2)]
        self.assertEqual((samples[1]["name"], samples[1]["preread"]), ("/" + name, samples[0]["read"]))

        with a.docker.open(logs + "stdout=1&follow=1") as one, \
                a.docker.open("/services/shop_web/logs?stdout=1&follow=1") as service:
            self.assertEqual(read_frame(one), (1, hello))
            read_frame(one)
            append(path, b"no UTF-8: \xff\n")
            self.assertEqual(read_frame(one), (1, b"no UTF-8: \xff\n"))
            self.apply(a, **{**WEB, "replicas": 3, "max_replicas_per_node": 0})
            self.assertIn((1, b"shop/web.2 is up\n"), iter(lambda: read_frame(service), None))
            self.assertEqual(a.api("DELETE", "/v1/jobs/shop%2Fweb")[0], 200)
            self.assertEqual(read_frames(one), [(1, b"says goodbye\n")])
            self.assertEqual(read_frames(service).count((1, b"says goodbye\n")), 3)

    def test_events_tell_the_life_of_a_container(self):
        a, = self.with_sockets("a")
        ready = os.path.join(self.root, "ready")
        health = {"test": ["CMD", "test", "-e", ready], "start_interval_ms": 100, "start_period_ms": 3_600_000}
        with a.docker.open("/events?" + filters(container=["web-0"], type=["container"])) as events, \
                a.docker.open("/events?" + filters(event=["die"], label=["tier"])) as deaths:
            self.apply(a, name="other", image="fake/exit:0", restart="never")
            self.apply(a, name="once", image="fake/exit:3", restart="never", labels={"tier": "a"})
            self.assertEqual(json.loads(deaths.readline())["Actor"]["Attributes"]["exitCode"], "3")
            self.apply(a, name="web", image="example/web", health=health)
            self.assertEqual([next_event(events) for _ in range(2)], [("web-0", "create"), ("web-0", "start")])
            self.assertEqual(a.docker.get("/containers/web-0/json")["State"]["Health"]["Status"], "starting")
            self.assertEqual(a.docker.get("/tasks?" + filters(service=["web"]))[0]["Status"]["State"], "starting")
            append(ready, b"")
            self.assertEqual(next_event(events), ("web-0", "health_status: healthy"))
            self.assertEqual(a.docker.names(filters(health=["healthy"])), ["/web-0"])
            self.assertEqual(a.api("DELETE", "/v1/jobs/web")[0], 200)
            self.assertEqual([next_event(events) for _ in range(2)], [("web-0", "die"), ("web-0", "destroy")])
        with a.docker.open("/events?since=1&until=2") as events:
            self.assertEqual(events.read(), b"")

    def test_events_that_a_node_learns_of_at_once_are_in_order(self):
        a, b = self.with_sockets("a", "b")
        alive = os.path.join(self.root, "alive")
        append(alive, b"")
        on_a = {"constraints": ["node.name == a"], "restart": "never"}
        check = {"type": "liveness", "test": ["CMD", "test", "-e", alive], "interval_ms": 100, "retries": 1}
        self.start(name="dying", image="example/web", probes=[check], **on_a)
        self.start(name="removed", image="example/web", **on_a)
        with b.docker.open("/events?" + filters(event=["start", "die", "destroy"])) as events:
            b.signal(signal.SIGSTOP)
            os.remove(alive)
            until(lambda: a.docker.names() == ["/removed-0"], "the first has died", a)
            # Only the claims of a node arrive in order, so the job itself has to stay.
            self.assertEqual(a.api("POST", "/v1/jobs/removed/scale", {"replicas": 0})[0], 200)
            until(lambda: a.docker.names("all=1") == ["/dying-0"], "the second is gone", a)
            for name, image in (("broken", "fake/missing"), ("last", "example/web")):
                self.apply(a, name=name, image=image, **on_a)
                until(lambda: f"/{name}-0" in a.docker.names(filters(status=["running", "exited"])), name, a)
            b.signal(signal.SIGCONT)
            # The broken replica is replaced if the last job has to wait for b, which may be its coordinator.
            others = (one for one in iter(lambda: next_event(events), None) if one != ("broken-0", "destroy"))
            self.assertEqual([next(others) for _ in range(4)], [
                ("dying-0", "die"), ("removed-0", "die"), ("removed-0", "destroy"), ("last-0", "start")])

    def request(self, node, line):
        """A connection that has sent the request, and has read nothing."""
        out = socket.socket(socket.AF_UNIX)
        self.addCleanup(out.close)
        out.settimeout(60)
        out.connect(node.docker.path)
        out.sendall(f"{line} HTTP/1.1\r\nHost: docker\r\n\r\n".encode())
        return out

    def test_clients_that_hang_up_or_never_read(self):
        a, = self.with_sockets("a")
        self.start(name="web", image="fake/talk")
        with self.request(a, "HEAD /events").makefile("rb") as head:
            self.assertRegex(head.read(), rb"(?s)^HTTP/1.1 200 .*Transfer-Encoding: chunked\r\n.*close\r\n\r\n\Z")
        before = sockets_open(a)
        for target in ("/events", "/containers/web-0/stats", "/containers/web-0/logs?stdout=1&follow=1") * 5:
            with a.docker.open(target) as response:
                self.assertEqual(response.status, 200)
        until(lambda: sockets_open(a) <= before, "the node has closed the connections", a)

        # A log waits for its reader, and loses nothing.
        lines = [b"%04d" % number + b"." * 1000 + b"\n" for number in range(3000)]
        append(self.replica_on(a, "web")[1], b"".join(lines))
        with a.docker.open("/containers/web-0/logs?stdout=1") as waiting:
            self.assertEqual(len(a.docker.logs("/containers/web-0/logs?stdout=1")), 3002)
            self.assertEqual([text for _, text in read_frames(waiting)[2:]], lines)

        # Events cannot wait. The start of this job causes 1.6 MB of them.
        hang_up = select.poll()
        hang_up.register(self.request(a, "GET /events"), select.POLLRDHUP)
        labels = {f"label{number}": "x" * 400 for number in range(100)}
        with a.docker.open("/events?" + filters(event=["start"])) as reading:
            self.start(name="big", image="example/web", replicas=20, labels=labels)
            self.assertEqual(len({next_event(reading) for _ in range(20)}), 20)
            self.assertEqual(a.api("DELETE", "/v1/jobs/big")[0], 200)
            until(lambda: hang_up.poll(0), "the client that never reads is disconnected", a)

    def mounting(self, node, name, words, projects="", logs="all"):
        """The socket of a new job on that node."""
        pattern = os.path.join(node.dir, "docker.d", "*")
        before = set(glob.glob(pattern))
        self.start(name=name, image="example/proxy", constraints=[f"node.name == {node.name}"],
                   labels={"shoal.docker-socket": words, **({"shoal.docker-logs": logs} if logs else {})},
                   mounts=[{"type": "docker-socket", "source": projects, "target": "/var/run/docker.sock"}])
        path, = set(glob.glob(pattern)) - before
        return Docker(path)

    def everything_at(self, docker):
        out = [docker.get(target) for target in ("/info", "/containers/json?all=1", "/networks", "/services", "/tasks")]
        return json.dumps(out + [docker.get(f"/containers/{one['Id']}/json") for one in out[1]])

    def test_by_default_a_socket_shows_only_the_logs_of_its_project(self):
        a, = self.with_sockets("a")
        for name in ("shop/web", "bank/vault"):
            self.start(name=name, image="fake/talk")
        docker = self.mounting(a, "shop/proxy", "", logs="")
        self.assertTrue(docker.logs("/containers/shop-web-0/logs?stdout=1"))
        task, = docker.get("/tasks?" + filters(service=["bank_vault"]))
        for target in ("containers/bank-vault-0", "services/bank_vault", "tasks/" + task["ID"]):
            self.assertIn("shoal.docker-logs: all", docker.get(f"/{target}/logs?stdout=1", 403)["message"])
        self.assertEqual(a.api("PUT", "/v1/jobs/x", {"image": "x", "labels": {"shoal.docker-logs": "yes"}, "mounts": [
            {"type": "docker-socket", "target": "/var/run/docker.sock"}]})[0], 400)

    def test_a_socket_shows_nothing_outside_its_scope(self):
        a, b = self.with_sockets("a", "b")
        self.start(**WEB, files=[{"target": "/etc/classified", "content": "classified"}])
        of_shop = self.mounting(a, "shop/proxy", "no-logs", "shop")
        of_node = self.mounting(a, "shipper", "node,env")
        with of_shop.open("/events") as shop_events, of_node.open("/events") as node_events:
            self.start(name="bank/vault", image="fake/talk", constraints=["node.name == b"])
            self.start(name="shop/last", image="example/web", constraints=["node.name == a"])
            self.assertEqual([next_event(shop_events), next_event(node_events)], [("shop-last-0", "create")] * 2)

        self.assertEqual(of_shop.names(), ["/shop-last-0", "/shop-proxy-0", *BOTH])
        self.assertEqual(of_shop.get("/info")["Containers"], 4)
        self.assertNotRegex(self.everything_at(of_shop), "bank|shipper|hunter2|classified")
        self.assertEqual(of_shop.get("/containers/front/json")["Config"]["Env"], ["VIRTUAL_HOST=shop.test"])
        task = of_shop.get("/tasks")[0]["ID"]
        for target in ("containers/front", "services/shop_web", "tasks/" + task):
            self.assertIn("no-logs", of_shop.get(f"/{target}/logs?stdout=1", 403)["message"])

        here, there = (self.replica_on(node, "shop/web")[0] for node in (a, b))
        self.assertEqual(of_node.names(), ["/shipper-0", "/shop-last-0", "/shop-proxy-0", "/" + here])
        shown = self.everything_at(of_node)
        self.assertIn("PASSWORD=hunter2", shown)
        self.assertNotRegex(shown, f"bank|classified|{there}|{a.docker.get('/nodes/b')['ID']}")
        self.assertEqual([one["Description"]["Hostname"] for one in of_node.get("/nodes")], ["a"])
        self.assertEqual(of_node.get("/services/shop_web")["ServiceStatus"]["DesiredTasks"], 1)
        self.assertEqual(len(of_node.logs("/services/shop_web/logs?stdout=1")), 2)

        vault = a.docker.get("/containers/bank-vault-0/json")["Id"]
        task, = a.docker.get("/tasks?" + filters(service=["bank_vault"]))
        for docker in (of_shop, of_node):
            for target in (f"containers/{vault}/json", "containers/bank-vault-0/logs?stdout=1", "services/bank_vault",
                           f"containers/{vault[:12]}/stats", "services/bank_vault/logs?stdout=1",
                           "tasks/" + task["ID"], "networks/bank_default"):
                self.assertIn("No such", docker.get("/" + target, 404)["message"])

    def test_the_containers_of_a_killed_node_get_no_connections_and_its_logs_go_on(self):
        a, b = self.with_sockets("a", "b")
        self.start(**WEB)
        name, path = self.replica_on(b, "shop/web")
        with a.docker.open("/events?" + filters(container=[name])) as events, \
                a.docker.open(f"/containers/{name}/logs?stdout=1&follow=1") as log:
            self.assertEqual(len([read_frame(log), read_frame(log)]), 2)
            b.kill()
            self.assertEqual(next_event(events), (name, "health_status: unhealthy"))
            until(lambda: a.docker.get("/nodes/b")["Status"]["State"] == "down", "b is down", a)
            self.assertEqual(a.docker.get("/services/shop_web")["ServiceStatus"]["RunningTasks"], 1)
            self.assertIn("node b", a.docker.get(f"/containers/{name}/logs?stdout=1", 503)["message"])
            self.assertIn("node b", a.docker.get(f"/containers/{name}/stats?stream=false", 503)["message"])
            append(path, b"meanwhile\n")
            b.start()
            self.assertEqual(read_frame(log), (1, b"meanwhile\n"))
            until(lambda: a.docker.names(filters(health=["none"])) == BOTH, "both get connections", a)

    def test_a_followed_log_goes_on_when_a_dead_node_returns(self):
        self.without_stall_grace()
        a, b, _ = self.with_sockets("a", "b", "c")
        self.start(name="web", image="fake/talk", constraints=["node.name == b"])
        path = self.replica_on(b, "web")[1]
        with a.docker.open("/containers/web-0/logs?stdout=1&follow=1") as log, \
                a.docker.open("/services/web/logs?stdout=1&follow=1") as service:
            self.assertNotIn(None, [read_frame(one) for one in [log, service] * 2])
            b.signal(signal.SIGSTOP)
            until(lambda: a.docker.names() == [], "b is dead", a)
            with a.docker.open("/events?" + filters(event=["create"])) as events:
                self.apply(a, name="other", image="example/web")
                next_event(events)  # The logs have seen the list without the container, too.
            b.kill()
            b.start()
            until(lambda: "/web-0" in a.docker.names(), "b is back", a, b)
            append(path, b"back\n")
            self.assertEqual([read_frame(log), read_frame(service)], [(1, b"back\n")] * 2)


if __name__ == "__main__":
    main()
