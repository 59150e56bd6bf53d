"""Agents for amd64 and for arm64 in one cluster, and on each other's data. `./dev test deep arm64` runs this.

SHOAL is the amd64 program. SHOAL_ARM64 is the command that runs the arm64 program under an emulator.
"""
import os
from typing import Any

import version_fixtures
from harness import SHOAL, Node, ProcessTest, main, until

BINARY = bytes(range(256))
TEXT = "größe ≥ 魚"


class TwoArchitectures(ProcessTest):
    def setUp(self) -> None:
        super().setUp()
        self.programs = {"amd64": SHOAL, "arm64": os.path.join(self.root, "shoal-arm64")}
        with open(self.programs["arm64"], "w", encoding="utf-8") as script:
            script.write(f'#!/bin/sh\nexec {os.environ["SHOAL_ARM64"]} "$@"\n')
        os.chmod(self.programs["arm64"], 0o700)

    def agent(self, name: str, architecture: str) -> Node:
        node: Node = self.node(name, program=self.programs[architecture])
        return node

    def succeeds(self, node: Node, *words: str, stdin: bytes = b"") -> str:
        """Runs a command with the node's own program."""
        ran = node.cli(*words, stdin=stdin, program=node.program)
        self.assertEqual(ran.code, 0, ran)
        return str(ran.out)

    def platforms(self, node: Node) -> dict[str, str]:
        return {one["name"]: one["platform"] for one in node.api("GET", "/v1/nodes")[1]}

    def one_cluster(self, founder: str, joiner: str) -> None:
        a, b = self.agent("a", founder).start(), self.agent("b", joiner).start()
        self.succeeds(a, "init", "--secure")
        self.succeeds(b, "join", a.address, "--token-file", "-", stdin=self.token_of(a).encode())
        for node, other in ((a, b), (b, a)):
            until(lambda: self.platforms(node) == {"a": f"linux/{founder}", "b": f"linux/{joiner}"},
                  f"{node.name} knows both platforms", a, b)
            self.succeeds(node, "kv", "put", node.name, TEXT)
            until(lambda: other.cli("kv", "get", node.name, program=other.program).out == TEXT,
                  f"{other.name} has the value", a, b)
        self.apply(a, name="everywhere", image="example/logs", mode="global")
        self.apply(b, name="web", image="example/web", replicas=2, restart="always")
        for node in (a, b):
            until(lambda: self.healthy_on(node, "everywhere") == self.healthy_on(node, "web") == ["a", "b"],
                  f"{node.name} sees replicas on both nodes", a, b)
        a.kill()
        until(lambda: self.healthy_on(b, "web") == ["b", "b"], "the survivor takes over", b)

    def test_arm64_joins_amd64_and_takes_over(self) -> None:
        self.one_cluster("amd64", "arm64")

    def test_amd64_joins_arm64_and_takes_over(self) -> None:
        self.one_cluster("arm64", "amd64")

    def opens_data(self, writer: str, reader: str) -> None:
        node = self.agent("a", writer).start()
        self.succeeds(node, "init", "--secure")
        self.succeeds(node, "kv", "put", "greeting", TEXT)
        self.succeeds(node, "kv", "put", "bytes", "-", stdin=BINARY)
        jobs: list[Any] = version_fixtures.JOBS
        for job in jobs:
            self.apply(node, **job)
        until(lambda: len(version_fixtures.held_by(node)["running"]) == 5, "all replicas run", node)

        def stored() -> object:
            held = version_fixtures.held_by(node)
            return {**held, "running": [slot[:2] for slot in held["running"]],
                    "bytes": node.api("GET", "/v1/kv/bytes")[1], "token": self.token_of(node)}

        before = stored()
        # The first start reads the log of the database, and the second reads the tables that the first has written.
        for architecture in (reader, writer):
            node.kill()
            node.program = self.programs[architecture]
            node.start()
            until(lambda: self.platforms(node) == {"a": f"linux/{architecture}"}, "it reports its new platform", node)
            until(lambda: stored() == before, f"{architecture} has {before}", node)
        self.assertNotIn("damaged", node.read_log())

    def test_arm64_opens_the_data_of_amd64(self) -> None:
        self.opens_data("amd64", "arm64")

    def test_amd64_opens_the_data_of_arm64(self) -> None:
        self.opens_data("arm64", "amd64")


if __name__ == "__main__":
    main()
