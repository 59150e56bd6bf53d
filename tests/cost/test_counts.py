"""With ten times the jobs, no operation may take more than twice the instructions.

Callgrind counts the instructions of the agent's loop. The other threads are left out, because the clock decides when
they merge the journal's files. Timers of the loop can only add to a count, so the least of a few rounds is taken.
The periodic examination of all volumes is turned off, because on a busy machine it would fall into every round.
After a failure, SHOAL_COST_KEEP=FOLDER keeps the profiles for callgrind_annotate.
"""
import os
import re
import shutil
import signal
import subprocess
import time

from harness import DEADLINE, ProcessTest, free_port, main, until

FEW, MANY = 80, 800
GROWTH_MAX = 2
ROUNDS = 3
KINDS = 4


def job_of(number):
    """Jobs take turns: in no project, in one of their own, in a large one, and with a volume."""
    # The names are scattered, so that new jobs come to stand anywhere among the others.
    name = f"j{number * 7919 % 10007}"
    job = {"image": "example/app", "restart": "always", "cpus": 0.001, "memory": "1MiB"}
    volume = {"type": "volume", "source": name, "target": "/data"}
    return {**job, **({"name": name},
                      {"name": f"{name}/web", "ports": ["80"]},
                      {"name": f"large/{name}", "ports": ["80"]},
                      {"name": f"{name}/db", "mounts": [volume]})[number % KINDS]}


def callgrind(profile):
    return ["valgrind", "--quiet", "--tool=callgrind", "--instr-atstart=no", "--separate-threads=yes",
            f"--callgrind-out-file={profile}"]


def instructions(profile, dump, label, thread="-01"):
    """Returns what the first thread did before the dump with that number, or what all did if they are not separated."""
    path = f"{profile}.{dump}{thread}"
    if os.environ.get("SHOAL_COST_KEEP"):
        shutil.copy(path, os.path.join(os.environ["SHOAL_COST_KEEP"], label.replace(" ", "-")))
    with open(path, encoding="utf-8") as file:
        return int(re.search(r"^totals: (\d+)", file.read(), re.MULTILINE).group(1))


class Agent:
    """An agent that is a cluster of its own, under callgrind. Each operation waits until its effects are on disk."""

    def __init__(self, test):
        self.test = test
        self.profile = os.path.join(test.root, "agent")
        self.pipes = "--vgdb-prefix=" + os.path.join(test.root, "vgdb")
        # With a name server, as every node has one that runs containers.
        self.node = test.node("a", flags=["--face", f"dns=127.0.0.1:{free_port()}"],
                              inside=[*callgrind(self.profile), self.pipes, "--vgdb-poll=100"])
        self.node.start(env={"SHOAL_TEST_NO_VOLUME_SWEEPS": "1"})
        test.assertEqual(self.node.cli("init").code, 0)
        until(lambda: self.ask("GET", "/v1/status")["settled"], "the node bids", self.node)
        self.jobs = self.port = self.dumps = 0
        token = self.ask("POST", "/v1/access/ci", {"role": "deploy", "projects": ["team"]})["token"]
        self.as_team = {"Authorization": "Bearer " + token}

    def ask(self, method, path, body=None):
        status, answer = self.node.api(method, path, body, timeout=30 + DEADLINE)
        self.test.assertEqual(status, 200, answer)
        return answer

    def tell_callgrind(self, *words):
        # The agent takes the command when it next wakes up, so vgdb needs no right to trace it.
        command = ["vgdb", self.pipes, "--max-invoke-ms=0", f"--pid={self.node.process.pid}", *words]

        def is_delivered():
            ran = subprocess.run(command, check=False, capture_output=True, timeout=DEADLINE)
            # Valgrind may close the pipe of the previous command just after vgdb has opened it.
            self.test.assertIn(ran.returncode, (0, -signal.SIGPIPE), ran)
            return ran.returncode == 0
        until(is_delivered, "callgrind takes the command", self.node)

    def change_job(self, job, verb=""):
        """Asks again only after a change, because polling would add to the count for as long as it went on."""
        path = "/v1/jobs/" + job["name"].replace("/", "%2F")
        token = self.ask("GET", "/v1/watch?wait_ms=0")["next"]
        self.ask(*(("POST", f"{path}/{verb}", {}) if verb else ("PUT", path, job)))
        end = time.monotonic() + DEADLINE
        while time.monotonic() < end:
            token = self.ask("GET", f"/v1/watch?prefix=alloc/&wait_ms=30000&since={token}")["next"]
            if [slot["state"] for slot in self.ask("GET", path)["slots"]] == ([] if verb == "stop" else ["healthy"]):
                return
        self.test.fail(f"the replica did not follow: {self.ask('GET', path)}")

    def submit(self, _):
        """The job is written, its replica is starting, and then it is healthy."""
        self.change_job(job_of(self.jobs))
        self.jobs += 1

    def stop_or_start(self, turn):
        """The replica is draining and then gone, or starting and then healthy."""
        self.change_job(job_of(turn // 2), "start" if turn % 2 else "stop")

    def register(self, _):
        """The service is always the same one, so that a timer which looks at all services has little to do."""
        self.port += 1
        self.ask("PUT", "/v1/services/outside", {"name": "outside", "port": self.port})

    def admit(self, _):
        """Its port, host and service name are compared with those of all jobs. The last check refuses it."""
        job = {"name": "team/web", "image": "example/app", "ports": ["8080:80"], "labels": {"shoal.name": "pages"},
               "routes": [{"host": "team.test", "port": 80}, {"host": "no_certificate.example.com", "port": 80}]}
        status, answer = self.node.api("PUT", "/v1/jobs/team/web", job, self.as_team, timeout=30 + DEADLINE)
        self.test.assertIn("no public CA", str(answer), status)

    def count(self, operation, label):
        """Returns the instructions of one operation, which is done twice for each kind of job in each round."""
        counts = []
        self.tell_callgrind("zero")
        for _ in range(ROUNDS):
            for turn in range(2 * KINDS):
                operation(turn)
            self.tell_callgrind("dump")
            self.dumps += 1
            counts.append(instructions(self.profile, self.dumps, label) // (2 * KINDS))
        return min(counts)

    def counts_at(self, jobs):
        while self.jobs < jobs:
            self.submit(None)
        self.tell_callgrind("instrumentation", "on")
        operations = {"a state change": self.stop_or_start, "a registration": self.register,
                      "a submission": self.submit, "an admission": self.admit}
        counts = {name: self.count(operation, f"{name} {jobs}") for name, operation in operations.items()}
        self.tell_callgrind("instrumentation", "off")
        return counts


class Counts(ProcessTest):
    def assert_flat(self, few, many):
        for name in few:
            line = f"{name}: {few[name]:,} instructions at {FEW} jobs, {many[name]:,} at {MANY}"
            print(f"\n{line}, {many[name] / few[name]:.2f} times", end="", flush=True)
            with self.subTest(name):
                self.assertLessEqual(many[name], GROWTH_MAX * few[name], line)

    def test_operations_of_an_agent(self):
        agent = Agent(self)
        self.assert_flat(agent.counts_at(FEW), agent.counts_at(MANY))

    def one_change(self, size, parts=("delta", "names", "images", "logs")):
        counts = {}
        for part in parts:
            profile = os.path.join(self.root, f"{part}-{size}")
            subprocess.run([*callgrind(profile), "--separate-threads=no", os.environ["SHOAL_ONE_CHANGE"], part,
                            str(size), profile + "-files"], check=True)
            counts[part] = instructions(profile, 1, f"{part} {size}", thread="")
        return counts

    def test_one_change_in_parts_of_an_agent(self):
        self.assert_flat(self.one_change(FEW), self.one_change(MANY))

    def test_the_rules_for_a_new_replica(self):
        """Their text is computed for all projects of the node, but only the difference goes to nft."""
        self.assert_flat(*({"rules, per project": self.one_change(size, ["rules"])["rules"] // size}
                           for size in (FEW, MANY)))
        few, many = (os.path.getsize(f"{self.root}/rules-{size}-files") for size in (FEW, MANY))
        self.assertLess(many, GROWTH_MAX * few, "bytes of the transaction")

    def idle_minute(self, jobs, *cron):
        profile = os.path.join(self.root, f"idle-{jobs}")
        subprocess.run([*callgrind(profile), os.environ["SHOAL_IDLE_MINUTE"], str(jobs), *cron], check=True)
        name = ", ".join(["an idle minute", *cron])
        return {name: instructions(profile, 1, f"{name} {jobs}")}

    def test_an_idle_minute_of_three_simulated_nodes(self):
        self.assert_flat(self.idle_minute(FEW), self.idle_minute(MANY))

    def test_an_idle_minute_between_the_ticks_of_schedules(self):
        self.assert_flat(self.idle_minute(FEW, "0 2 * * *"), self.idle_minute(MANY, "0 2 * * *"))

    def test_an_idle_minute_of_jobs_without_a_place(self):
        self.assert_flat(self.idle_minute(FEW, "unplaced"), self.idle_minute(MANY, "unplaced"))


if __name__ == "__main__":
    main()
