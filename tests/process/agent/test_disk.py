"""Disks that lie, forget and fill up: an agent says so, or refuses, and never pretends."""
import contextlib
import fcntl
import glob
import itertools
import json
import os
import resource
import shutil

from harness import UNSHARE, ProcessTest, main, until

VALUE = "v" * 60_000


def flip_byte(path, at):
    with open(path, "r+b") as file:
        file.seek(at)
        byte = file.read(1)[0]
        file.seek(at)
        file.write(bytes([byte ^ 0xFF]))


class Damage(ProcessTest):
    def filled(self, name="a"):
        """A node with a job and values on disk, stopped, and the path of its journal."""
        a = self.node(name).start()
        self.assertEqual(a.cli("init").code, 0)
        self.apply(a, name="web", image="example/web", replicas=1)
        for i in range(8):
            self.assertEqual(a.api("PUT", f"/v1/kv/k{i}", {"value": VALUE})[0], 200)
        until(lambda: self.healthy_on(a, "web"), "its replica is healthy", a)
        self.id = a.api("GET", "/v1/status")[1]["id"]
        self.ran = self.runs(a)
        a.kill()
        return a, os.path.join(a.data, "state", "db")

    def files(self, db, pattern):
        found = sorted(glob.glob(os.path.join(db, pattern)), key=os.path.getsize)
        self.assertTrue(found, f"{db} has no {pattern}: {os.listdir(db)}")
        return found

    def set_aside(self, node, db, why):
        """It starts, with an empty journal; the damaged one is kept as it was, and people are told."""
        before = {os.path.basename(path) for path in glob.glob(db + "/*.sst")}
        node.start()
        aside, = glob.glob(db + ".damaged-*")
        self.assertRegex(aside, r"/db\.damaged-\d{4}-\d\d-\d\d$")
        self.assertLessEqual(before, set(os.listdir(aside)))
        for said in (node.read_log(), " ".join(node.api("GET", "/v1/status")[1]["warnings"])):
            self.assertIn(f"{db} is damaged", said)
            self.assertIn(why, said)
            self.assertIn(f"a damaged database is kept in {aside}", said)
        self.shows(node, ["status"], "db is damaged")
        self.shows(node, ["doctor"], "a damaged database is kept in")
        self.assertEqual(node.api("GET", "/v1/status")[1]["id"], self.id)
        # Nobody knows the job any more. What it runs is left alone, and taken over once it is known again.
        self.assertIsNone(self.job(node, "web"))
        self.apply(node, name="web", image="example/web", replicas=1)
        until(lambda: self.healthy_on(node, "web") == [node.name], "its replica is healthy", node)
        self.assertEqual(self.runs(node), self.ran)
        return aside

    def runs(self, node):
        with open(os.path.join(node.data, "state", "fake-containers.json"), encoding="utf-8") as file:
            last = {(one["job"], one["slot"], one["epoch"]): one for line in file for one in json.loads(line)}
        return {key: one for key, one in last.items() if "gone" not in one}

    def test_a_journal_without_its_index_is_set_aside(self):
        a, db = self.filled()
        os.unlink(os.path.join(db, "CURRENT"))
        aside = self.set_aside(a, db, "CURRENT is missing")
        # Said until nobody needs it any more, and a second one does not replace it.
        a.kill()
        os.unlink(os.path.join(db, "CURRENT"))
        a.start()
        self.assertTrue(os.path.exists(aside + ".2"))
        a.kill()
        a.start()
        self.assertIn(aside, " ".join(a.api("GET", "/v1/status")[1]["warnings"]))
        a.kill()
        shutil.rmtree(aside)
        shutil.rmtree(aside + ".2")
        self.shows(a.start(), ["status"], "shoal cluster recover")
        self.assertEqual(a.cli("cluster", "recover", "-y").code, 0)
        self.assertEqual(a.api("GET", "/v1/status")[1]["warnings"], [])

    def test_a_journal_with_garbage_for_a_manifest_is_set_aside(self):
        a, db = self.filled()
        path = self.files(db, "MANIFEST-*")[0]
        with open(path, "wb") as file:
            file.write(b"\xa5" * 4096)
        self.set_aside(a, db, "Corruption")

    def test_a_journal_without_its_newest_log_is_set_aside(self):
        a, db = self.filled()
        for path in self.files(db, "*.log"):
            os.unlink(path)
        self.set_aside(a, db, "*.log, is missing")

    def test_a_journal_with_a_damaged_table_is_set_aside(self):
        for damage in ("flipped", "cut"):
            with self.subTest(damage):
                a, db = self.filled(damage)
                a.start()  # Opening turns the log into tables.
                a.kill()
                path = self.files(db, "*.sst")[-1]
                if damage == "cut":
                    os.truncate(path, os.path.getsize(path) // 2)
                else:
                    flip_byte(path, os.path.getsize(path) // 2)
                self.set_aside(a, db, os.path.basename(path))

    def test_a_good_journal_that_cannot_be_opened_now_stays_where_it_is(self):
        a, db = self.filled()
        index = os.path.join(db, "CURRENT")
        cases = {
            "in use": lambda: fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB),
            "few descriptors": lambda: {resource.RLIMIT_NOFILE: (13, 13)},
            "some descriptors": lambda: {resource.RLIMIT_NOFILE: (16, 16)},
            "full": lambda: {resource.RLIMIT_FSIZE: (0, resource.RLIM_INFINITY)},
        }
        for name, begin in cases.items():
            with self.subTest(name), open(os.path.join(db, "LOCK"), "r+b") as lock:
                said = self.refuses(a, limits=begin())
                self.assertNotIn("is damaged", said)
                self.assertEqual(glob.glob(db + ".damaged-*"), [])
                self.assertTrue(os.path.exists(index))
        a.start()
        self.assertEqual(len(a.api("GET", "/v1/kv")[1]), 8)

    def test_a_journal_with_a_flipped_byte_in_its_log_says_what_that_cost(self):
        a, db = self.filled()
        path = self.files(db, "*.log")[-1]
        flip_byte(path, os.path.getsize(path) * 3 // 4)
        a.start()
        status = a.api("GET", "/v1/status")[1]
        self.assertEqual(status["id"], self.id)
        self.assertIn("was damaged and was recovered", " ".join(status["warnings"]))
        self.assertIn("was damaged and was recovered", a.read_log())
        keys = [v["key"] for v in a.api("GET", "/v1/kv")[1]]
        self.assertEqual(keys, [f"k{i}" for i in range(len(keys))], "a beginning, without gaps")
        self.assertLess(len(keys), 8)
        # Said once: the loss is over with the next start.
        a.kill()
        a.start()
        self.assertEqual(a.api("GET", "/v1/status")[1]["warnings"], [])

    def test_the_others_give_back_what_a_damaged_journal_held(self):
        self.check_given_back(self.cluster("a", "b", "c"), self.readmit)

    def test_with_a_shared_key_they_give_it_back_without_a_command(self):
        self.check_given_back(self.joined(self.with_shared_key(self.node("a")), self.node("b"), self.node("c")))

    def check_given_back(self, nodes, readmit=None):
        """To one that had joined, and to the one that had founded the cluster and knows no seed."""
        a, b, c = nodes
        self.apply(a, name="web", image="example/web", replicas=3)
        until(lambda: len(self.healthy_on(a, "web")) == 3, "all replicas run", *nodes)
        for i in range(4):
            self.assertEqual(b.api("PUT", f"/v1/kv/k{i}", {"value": VALUE})[0], 200)
        for lost in (b, a):
            before = c.api("GET", f"/v1/nodes/{lost.name}")[1]
            lost.kill()
            db = os.path.join(lost.data, "state", "db")
            os.unlink(os.path.join(db, "CURRENT"))
            lost.start()
            self.assertIn(f"{db} is damaged", " ".join(lost.api("GET", "/v1/status")[1]["warnings"]))
            if readmit:
                readmit(lost, c)
            self.all_see(nodes, lost, "alive")
            until(lambda: len(lost.api("GET", "/v1/kv")[1]) == 4, "the values are back", lost)
            until(lambda: len(self.healthy_on(lost, "web")) == 3, "all replicas run again", *nodes)
            now = lost.api("GET", f"/v1/nodes/{lost.name}")[1]
            self.assertEqual(now["id"], before["id"])
            self.assertGreaterEqual(now["incarnation"], before["incarnation"])


class Full(ProcessTest):
    """A limit on the size of files stands for a full disk: it needs no root and can be lifted."""

    def limit(self, node, size):
        hard = resource.RLIM_INFINITY
        resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, (hard if size is None else size, hard))

    def put(self, node, key):
        return node.api("PUT", f"/v1/kv/{key}", {"value": VALUE})

    def fill(self, node):
        """The disk is full in the middle of a write, and stays full. Returns what was accepted before."""
        accepted = {f"x{i}" for i in range(4)}
        for key in accepted:
            self.assertEqual(self.put(node, key)[0], 200)
        logs = glob.glob(os.path.join(node.data, "state", "db", "*.log"))
        self.limit(node, max(map(os.path.getsize, logs)) + len(VALUE) // 2)
        status, answer = self.put(node, "refused")
        self.limit(node, 0)
        self.assertEqual((status, answer["error"]["code"]), (507, "disk"), answer)
        self.assertIn("nothing was written", answer["error"]["hint"])
        self.assertEqual(self.keys(node), accepted)
        return accepted

    def keys(self, node):
        status, values = node.api("GET", "/v1/kv")
        self.assertEqual(status, 200, values)
        return {v["key"] for v in values}

    def journal_warning(self, node):
        return [w for w in node.api("GET", "/v1/status")[1]["warnings"] if "the database refuses writes" in w]

    def test_a_lone_node_refuses_lives_on_and_recovers_when_there_is_space(self):
        a = self.node("a").start()
        self.assertEqual(a.cli("init").code, 0)
        accepted = self.fill(a)
        until(lambda: self.journal_warning(a), "the status warns", a)
        ran = a.cli("kv", "put", "refused", "small")
        self.assertNotEqual(ran.code, 0)
        self.assertIn("the disk refused the write", ran.err)
        self.assertEqual(a.api("PUT", "/v1/jobs/j", {"name": "j", "image": "example/j"})[0], 507)
        self.assertIsNone(self.job(a, "j"))
        self.assertEqual(self.keys(a), accepted)
        # Space again: what was refused is accepted now, and the warning goes.
        self.limit(a, None)
        until(lambda: self.put(a, "refused")[0] == 200, "the node accepts again", a)
        until(lambda: not self.journal_warning(a), "the warning is gone", a)
        self.assertIn("the database refused a write", a.read_log())
        # And all that was ever acknowledged outlives a kill.
        a.kill()
        a.start()
        self.assertEqual(self.keys(a), {*accepted, "refused"})

    def test_what_was_refused_is_not_there_after_a_kill_either(self):
        a = self.node("a").start()
        self.assertEqual(a.cli("init").code, 0)
        accepted = self.fill(a)
        a.kill()
        a.start()
        self.assertEqual(self.keys(a), accepted)

    def test_in_a_cluster_the_full_node_is_named_and_catches_up(self):
        a, b, c = self.cluster("a", "b", "c")
        accepted = self.fill(b)
        status, answer = self.put(a, "through-a")
        self.assertEqual(status, 200, answer)
        self.assertEqual((answer["acked"], answer["missing"]), (2, ["b"]))
        ran = a.cli("kv", "put", "said", "so")
        self.assertEqual(ran.code, 0, ran)
        self.assertIn("not yet on b", ran.err)
        self.all_see([a, b, c], b, "alive")
        until(lambda: self.journal_warning(b), "the status of b warns", b)
        self.limit(b, None)
        until(lambda: self.put(b, "again")[0] == 200, "b accepts again", b)
        everything = {*accepted, "through-a", "said", "again"}
        for node in (a, b, c):
            until(lambda: self.keys(node) == everything, f"{node.name} has everything", node)
        b.kill()
        b.start()
        until(lambda: self.keys(b) == everything, "b has everything after a kill", b)

    def test_a_job_can_be_removed_without_free_inodes(self):
        db = os.path.join(self.root, "a", "data", "state", "db")
        a = self.node("a").start()
        self.assertEqual(a.cli("init").code, 0)
        a.kill()
        saved = shutil.copytree(db, os.path.join(self.root, "db"))
        a.inside = [*UNSHARE, "--mount", "sh", "-ec",
                    f'mount -t tmpfs -o nr_inodes=100 none {db}; cp {saved}/* {db}; exec "$@"', "sh"]
        self.apply(a.start(), name="filler", image="example/filler")
        db = f"/proc/{a.process.pid}/root{db}"
        first = set(glob.glob(db + "/*.log"))
        names = itertools.count()
        # The database starts a new log after 4 MiB.
        for _ in range(80):
            with contextlib.suppress(OSError):
                for name in names:
                    os.mknod(f"{db}/filler-{name}")
            self.assertEqual(self.put(a, "k")[0], 200)
        self.assertNotEqual(set(glob.glob(db + "/*.log")), first)
        self.assertEqual(a.cli("rm", "-y", "filler").code, 0)

    def test_founding_on_a_full_disk_fails_and_leaves_the_node_idle(self):
        a = self.node("a").start()
        self.limit(a, 0)
        ran = a.cli("init")
        self.assertNotEqual(ran.code, 0)
        self.assertIn(a.data, ran.err)
        self.assertEqual(a.api("GET", "/v1/status")[1]["state"], "idle")
        self.limit(a, None)
        self.assertEqual(a.cli("init").code, 0)
        self.assertEqual(self.put(a, "k")[0], 200)


if __name__ == "__main__":
    main()
