"""The demo itself, act after act, inside its world. Every figure is asked of the shoal program; an act
that does not come true in a minute fails the demo. Tells its figures to whoever holds descriptor argv[1].
"""
import json
import os
import sys
import time
from collections.abc import Callable

import lab
import left
import make_image
from callers import Caller, Request
from cluster import BEHIND, ENTRANCE, PROJECT, Cluster, Failed, Member
from containerd_process import Containerd
from harness import until
from takeover import survive_power_cut

REPLICAS = 6
APIS = 2
PATIENCE = 2.0  # seconds that a caller waits for an answer
DRAIN_PATIENCE = 10.0  # the same where no request may be lost, however busy the machine is
# The shells end when told to, which a server as a first process would not.
COMPOSE = f"""
name: {PROJECT}
services:
  web:  # a page that says who made it and what the api, asked by its name, told it
    image: {make_image.NAME}
    command:
      - sh
      - -c
      - |
        trap exit INT TERM
        mkdir /tmp/cgi-bin
        echo '#!/bin/sh
        echo; hostname; timeout 2 wget -q -O - http://api:9000/' > /tmp/cgi-bin/page
        chmod +x /tmp/cgi-bin/page
        httpd -f -p 8000 -h /tmp & wait
    ports: ["8000", "{ENTRANCE}:8000"]  # one for each replica, and one that every node has
    restart: always
    healthcheck: {{test: "busybox netstat -ltn | grep -q :8000", start_period: 1m, start_interval: 250ms}}
    deploy: {{replicas: {REPLICAS}}}
  api:
    image: {make_image.NAME}
    command: [sh, -c, "trap exit INT TERM; echo {PROJECT}-api > /tmp/index.html; httpd -f -p 9000 -h /tmp & wait"]
    restart: always
    deploy: {{replicas: {APIS}, update_config: {{failure_action: rollback}}}}
"""
BEGAN = time.monotonic()


def say(text: str) -> None:
    print(f"{time.monotonic() - BEGAN:6.1f} s  {text}", flush=True)


class Play:
    def __init__(self) -> None:
        run_id, folder = os.environ["SHOAL_RUN"], os.environ["TMPDIR"]
        self.archive = os.path.join(folder, "web.tar")
        self.containerd = Containerd()
        self.containerd.start()
        say("a private containerd is running")
        hosts = lab.make(run_id, ("n1", "n2", "n3"))
        self.members = [Member(host, self.containerd, folder, run_id) for host in hosts]
        self.cluster = Cluster(self.members)
        self.first, self.second, self.third = self.members
        self.begun = 0  # requests, while a node was lost
        self.failed: list[float] = []  # how many seconds after the loss each of these began
        self.visits: list[Request] = []  # from outside, likewise

    def boot(self) -> None:
        self.cluster.boot()
        self.cluster.all_go_by("tunnel")
        say(f"three nodes formed a cluster: n2 and n3 joined through {self.first.host.address}")

    def load(self) -> None:
        make_image.save_oci(self.archive)
        self.second.load(self.archive)
        say(f"{make_image.NAME}, built from this machine's busybox, is loaded into n2; the others fetch it")

    def submit(self) -> int:
        """Waits, as `up` does, until all are healthy and stay so."""
        self.third.shoal("up", "-y", "-", stdin=COMPOSE.encode())
        blind = set(left.of_jobs(self.first)) - left.seen(self.members)
        if blind:
            raise Failed(f"cannot count leftover resources: no {', '.join(blind)} are seen while the job runs")
        running = len(self.cluster.healthy(self.third))
        say(f"{running}/{REPLICAS} replicas run, plus {APIS} of the api that they call; deployed through n3")
        print(self.third.shoal("ps").out.rstrip(), flush=True)
        return running

    def pages(self) -> int:
        """All of them, or the demo fails: a server may need a moment to listen."""
        found = 0

        def all_answer() -> bool:
            nonlocal found
            found = self.cluster.pages(self.third)
            return found == REPLICAS

        self.cluster.wait("a page from each replica", all_answer)
        say(f"pages fetched from outside, each with a response from http://api:9000: {found}/{REPLICAS}")
        return found

    def bad_release(self) -> None:
        """A version of the api that exits at once is rolled back, and the good replicas are left alone."""
        before = [member.containers() for member in self.members]
        bad = COMPOSE.replace(f"echo {PROJECT}-api >", f"exit 1; echo {PROJECT}-api >")
        ran = self.third.agent.cli("up", "-y", "-m", "a bad api", "-", stdin=bad.encode(), timeout=180)
        if ran.code != 4 or f"project {PROJECT} was rolled back" not in ran.err:
            raise Failed(f"the bad release was not rolled back: {ran}")
        self.cluster.wait("only the containers of release 1 run",
                          lambda: [member.containers() for member in self.members] == before)
        say("a bad release of the api failed and was rolled back; no good container was replaced")
        print(self.third.shoal("history", PROJECT).out.rstrip(), flush=True)

    def entrances(self) -> None:
        self.cluster.wait(f"a page at port {ENTRANCE} of each node",
                          lambda: self.cluster.entrances() == len(self.members))
        say(f"a page is served at port {ENTRANCE} of every node")

    def kill_agent(self) -> None:
        before = self.first.containers()
        self.first.agent.kill()
        if self.first.containers() != before:
            raise Failed(f"the containers of n1 did not outlive its agent: {before}, {self.first.containers()}")
        self.first.agent.start()
        self.all_run()
        if self.first.containers() != before:
            raise Failed(f"n1 did not adopt its containers: {before}, {self.first.containers()}")
        say(f"n1: agent killed and restarted; its {len(before)} containers kept running, pids unchanged")

    def all_run(self) -> None:
        """On every node's word three are alive and all replicas run; and nothing else does."""
        def settled() -> bool:
            return (self.cluster.all_alive() and
                    all(len(self.cluster.healthy(member)) == REPLICAS and
                        len(self.cluster.healthy(member, job=BEHIND)) == APIS for member in self.members) and
                    sum(len(member.containers()) for member in self.members) == REPLICAS + APIS)

        self.cluster.wait(f"three nodes alive, {REPLICAS}/{REPLICAS} run", settled)
        self.cluster.all_go_by("tunnel")

    def replaced(self, lost: Member, lose: Callable[[], None]) -> float:
        """Seconds until n3 lists all replicas healthy without the lost node. The containers of the others ask for
        pages by name meanwhile, and visitors from outside at the published port of the others."""
        self.entrances()
        others = [member for member in self.members if member is not lost]
        asking = [Caller.from_container(pid, "web", 8000, PATIENCE)
                  for member in others for pid in member.containers().values()]
        visitors = [Caller.from_outside(member.host.address, ENTRANCE, PATIENCE) for member in others]
        since = time.monotonic()
        lose()
        self.cluster.wait(f"all replicas run without {lost.name}",
                          lambda: len(self.cluster.healthy(self.third, without=lost)) == REPLICAS)
        took = time.monotonic() - since
        self.count([one for caller in asking for one in caller.requests() if one.began > since or one.failure], since)
        visits = [one for caller in visitors for one in caller.requests() if one.began > since or one.failure]
        self.visits += visits
        say(f"requests from outside at port {ENTRANCE} of {' and '.join(member.name for member in others)}: "
            f"{len(visits)} sent, {sum(bool(one.failure) for one in visits)} lost")
        return took

    def count(self, requests: list[Request], since: float) -> None:
        failed = [one.began - since for one in requests if one.failure]
        self.begun += len(requests)
        self.failed += failed
        last = f", the last one started {max(failed):.1f} s after the loss" if failed else ""
        say(f"page requests to the other replicas meanwhile: {len(requests)} sent, {len(failed)} failed{last}")

    def kill_tree(self) -> float:
        count = 0

        def kill() -> None:
            nonlocal count
            count = self.second.kill_tree()

        took = self.replaced(self.second, kill)
        say(f"n2: its whole process tree killed, {count} processes; all replicas run elsewhere after {took:.1f} s")
        self.pages()
        self.second.agent.start()
        self.all_run()
        say(f"n2 restarted: all three nodes are alive, {REPLICAS}/{REPLICAS} run")
        return took

    def cut_host(self) -> float:
        took = self.replaced(self.first, self.first.host.cut)
        say(f"n1: network partition, host unreachable; all replicas run elsewhere after {took:.1f} s")
        self.pages()
        self.first.host.heal()
        self.all_run()
        say(f"partition healed: all three nodes are alive, exactly {REPLICAS}/{REPLICAS} run")
        return took

    def drain(self) -> None:
        """Drains the fullest node, then rebalances. The demo fails if a request is lost meanwhile."""
        self.entrances()
        node = max(self.members, key=lambda member: len(member.containers()))
        visitors = [Caller.from_outside(member.host.address, ENTRANCE, DRAIN_PATIENCE) for member in self.members]
        print(self.third.shoal("node", "drain", node.name).out.rstrip(), flush=True)
        if node.containers():
            raise Failed(f"{node.name} is drained, but runs {node.containers()}")
        self.third.shoal("node", "uncordon", node.name)
        self.all_run()
        moves = self.third.ask("rebalance", "-y")["moves"]
        visits = [one for caller in visitors for one in caller.requests()]
        lost = [one.failure for one in visits if one.failure]
        if lost:
            raise Failed(f"{len(lost)} of {len(visits)} requests were lost during the drain: {lost}")
        self.all_run()
        say(f"{node.name} was drained and uncordoned, and a rebalance moved {len(moves)} replicas; "
            f"requests from outside meanwhile: {len(visits)} sent, 0 lost")

    def remove(self) -> int:
        self.third.shoal("down", "-y", "-p", PROJECT)
        try:
            until(lambda: not left.of_all(self.members), "nothing is left of the jobs", deadline=30)
        except AssertionError:
            pass  # Counted in any case, and shown.
        rest = left.of_all(self.members)
        for kind, things in rest.items():
            say(f"LEFT BEHIND {kind}: {' '.join(map(str, things))}")
        say("the project is removed")
        return sum(len(things) for things in rest.values())


def main() -> None:
    play = Play()
    play.boot()
    play.load()
    figures: dict[str, float] = {"running": play.submit(), "pages": play.pages()}
    play.bad_release()
    play.drain()
    play.kill_agent()
    figures["tree"] = play.kill_tree()
    figures["cut"] = play.cut_host()
    figures |= {"begun": play.begun, "failed": len(play.failed), "last": max(play.failed, default=0)}
    figures |= {"visits": len(play.visits), "lost": sum(bool(one.failure) for one in play.visits)}
    play.entrances()
    figures["left"] = play.remove()
    say(survive_power_cut(play.cluster))
    with os.fdopen(int(sys.argv[1]), "w") as outside:
        json.dump(figures, outside)


if __name__ == "__main__":
    try:
        main()
    except (AssertionError, Failed, OSError) as wrong:
        sys.exit(f"demo: {wrong}")
