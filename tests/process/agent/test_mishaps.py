"""What must never end an agent: memory and threads that are refused, and words that are no text."""
import http.client
import os
import resource
import subprocess
from concurrent.futures import ThreadPoolExecutor

from harness import DEADLINE, ProcessTest, free_port, main, until

MIB = 1 << 20


class Scarce(ProcessTest):
    """A limit on what can be written to stands for a host without memory: it can be set and lifted while it runs."""

    def limit(self, node, slack):
        with open(f"/proc/{node.process.pid}/status", encoding="ascii") as file:
            used = next(int(line.split()[1]) * 1024 for line in file if line.startswith("VmData:"))
        hard = resource.RLIM_INFINITY
        resource.prlimit(node.process.pid, resource.RLIMIT_DATA, (hard if slack is None else used + slack, hard))

    def ask(self, node, *words):
        """Status and code of the error; status 0 where the connection ended."""
        try:
            status, answer = node.api(*words, timeout=10)
            return status, answer["error"]["code"]
        except (OSError, http.client.HTTPException):
            return 0, ""

    def test_a_request_without_memory_is_answered_500_and_the_agent_lives(self):
        a = self.node("a").start()
        self.assertEqual(a.cli("init").code, 0)
        large = {"value": "v" * 1_000_000}
        codes = set()

        def ask(_):
            codes.add(self.ask(a, "PUT", "/v1/kv/large", large))

        # Together they need more than there is: some are not even read to their end, some are not answered.
        for quarters in range(40):
            self.limit(a, quarters * MIB // 4)
            with ThreadPoolExecutor(40) as callers:
                list(callers.map(ask, range(40)))
            self.assertIsNone(a.process.poll(), a.read_log())
            self.limit(a, None)
            self.assertEqual(a.api("PUT", "/v1/kv/small", {"value": "v"})[0], 200)
            if (500, "internal") in codes:
                break
        self.assertIn((500, "internal"), codes)
        told = [line for line in a.read_log().splitlines() if "a request (PUT /v1/kv/large) failed" in line]
        self.assertTrue(told and "bad_alloc" in told[0], told)

    def test_seeds_are_looked_up_once_there_can_be_threads_for_it(self):
        a, b = self.with_shared_key(self.node("a")).start(), self.node("b").start()
        token, nobody = self.token_of(a), free_port()
        seeds = [f"127.0.0.1:{nobody}"]
        self.assertEqual(b.api("POST", "/v1/join", {"seeds": seeds, "token": token})[0], 202)
        self.limit(b, MIB)  # A thread takes more, but for the few that get the place of one that has ended.
        seeds = [f"localhost:{nobody}"] * 64
        self.assertEqual(b.api("POST", "/v1/join", {"seeds": seeds, "token": token})[0], 200)
        until(lambda: any("no thread could be started" in seed["error"]
                          for seed in b.api("GET", "/v1/status")[1]["seeds"]), "the status says so", b)
        self.limit(b, None)
        self.assertEqual(b.api("POST", "/v1/join", {"seeds": [f"localhost:{a.port}"], "token": token})[0], 200)
        self.all_see([a, b], b, "alive")


class Names(ProcessTest):
    def test_a_name_that_is_no_text_is_refused_with_what_would_be_one(self):
        a = self.node("a")
        for flag, valid in (("--name", "letters"), ("--zone", "UTF-8"), ("--label", "UTF-8")):
            with self.subTest(flag):
                command = [os.fsencode(word) for word in a.command(flag)] + [b"k=\xff\xfe"]
                ran = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                     stderr=subprocess.PIPE, timeout=DEADLINE, check=False)
                self.assertNotEqual(ran.returncode, 0)
                self.assertIn(flag.strip("-"), ran.stderr.decode(errors="strict"))
                self.assertIn(valid, ran.stderr.decode())


if __name__ == "__main__":
    main()
