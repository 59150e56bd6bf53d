"""Clusters with a member list: join tokens, revocation, recovery and the way there from a shared key."""
import os
import shutil
import signal
import socket

import version_fixtures
from faces import FacesTest
from harness import free_port, main, until


class MemberList(FacesTest):
    def ok(self, node, *words, **options):
        ran = node.cli(*words, **options)
        self.assertEqual(ran.code, 0, ran)
        return ran

    def fails(self, ran, code, text):
        self.assertEqual(ran.code, code, ran)
        self.assertIn(text, " ".join(ran.err.split()))

    def status(self, node):
        return node.api("GET", "/v1/status")[1]

    def join(self, node, seed, token, *flags):
        return node.cli("join", seed.address, "--token-file", "-", *flags, stdin=token.encode())

    def admit(self, node, seed, *flags):
        ran = self.join(node, seed, self.token_of(seed), *flags)
        self.assertEqual(ran.code, 0, ran)
        return ran

    def all_alive(self, *nodes):
        for node in nodes:
            self.all_see(nodes, node, "alive")
            until(lambda: self.status(node)["settled"], f"{node.name} bids", node)

    def secured(self, *names):
        first, *others = nodes = [self.node(name).start() for name in names]
        self.assertIn("    shoal2-", self.ok(first, "init").out)
        for node in others:
            self.admit(node, first)
        self.all_alive(*nodes)
        return nodes

    def becomes(self, node, state):
        until(lambda: self.status(node)["state"] == state, f"{node.name} is {state}", node)

    def has_value(self, node, key):
        until(lambda: node.api("GET", f"/v1/kv/{key}")[0] == 200, f"{node.name} has {key}", node)

    def test_a_token_ends_with_its_uses_its_lifetime_or_its_removal(self):
        a, b = self.secured("a", "b")
        c, d = self.node("c").start(), self.node("d").start()
        once = self.ok(a, "token", "--for", "1h", "--uses", "1", "-o", "json").json()
        until(lambda: once["id"] in b.cli("token", "ls").out, "b knows the token", b)
        ran = self.join(c, b, once["token"])
        self.assertEqual(ran.code, 0, ran)
        self.assertRegex(self.ok(a, "token", "ls").out, rf"default +\S+Z +1 +a\n{once['id']} +\S+Z +1/1 +a\n")
        self.fails(self.join(d, a, once["token"]), 1, "no uses left")

        brief = self.ok(a, "token", "--for", "1ms", "-q").out
        until(lambda: "expired" in a.cli("token", "ls").out, "the token expires", a)
        self.fails(self.join(d, a, brief), 1, "has expired")

        default = self.token_of(a)
        self.assertEqual(self.token_of(b), default)
        self.ok(a, "token", "rm", "default")
        self.fails(self.join(d, a, default), 1, "it was removed")
        self.assertNotEqual(self.token_of(a), default)
        self.assertEqual(self.status(d)["state"], "idle")
        self.assertFalse(os.path.exists(os.path.join(d.data, "cluster.key")))
        self.all_alive(a, b, c)
        for node in (a, b, c, d):
            self.assertNotIn("shoal2-", node.read_log())

    def test_a_join_while_the_maker_is_away_does_not_use_the_token_later(self):
        self.without_stall_grace()
        a, b = self.secured("a", "b")
        c, d = self.node("c").start(), self.node("d").start()
        once = self.ok(a, "token", "--uses", "1", "-o", "json").json()
        until(lambda: once["id"] in b.cli("token", "ls").out, "b knows the token", b)
        a.signal(signal.SIGSTOP)
        until(lambda: b.standings()["a"] in ("dead", "unreachable"), "a is away", b)
        self.fails(self.join(c, b, once["token"]), 7, "try again on this node")
        a.signal(signal.SIGCONT)
        self.all_alive(a, b)
        ran = self.join(d, b, once["token"])
        self.assertEqual(ran.code, 0, ran)

    def test_a_join_that_fails_after_its_admission_is_reported_and_can_be_repeated(self):
        a, = self.secured("a")
        b = self.node("b").start()
        once = self.ok(a, "token", "--uses", "1", "-q").out
        with socket.create_server((b.address.split(":")[0], b.port)):
            self.assertNotEqual(self.join(b, a, once, "--force").code, 0)
        self.shows(a, ["status"], "has not completed its join")
        ran = self.join(b, a, once)
        self.assertEqual(ran.code, 0, ran)
        self.all_alive(a, b)
        self.assertNotIn("has not completed", str(self.status(a)["warnings"]))

    def test_bad_input_changes_nothing(self):
        a, = self.secured("a")
        for words, code, text in ((["token", "--uses", "0"], 2, "from 1 to 10000"),
                                  (["token", "--for", "soon"], 2, "expected a duration"),
                                  (["token", "--uses", "1", "ls"], 2, "only to a new token"),
                                  (["token", "rm", self.token_of(a)], 2, "not the token itself"),
                                  (["token", "rm", "0123abcd"], 1, "no such join token"),
                                  (["node", "revoke", "-y"], 2, "no node is named"),
                                  (["node", "revoke", "a", "-y"], 6, "cannot revoke itself"),
                                  (["node", "revoke", "nobody", "-y"], 1, "there is no node"),
                                  (["node", "revoke", "--joined-since", "1d", "-y"], 1, "no node join"),
                                  (["cluster", "recover"], 2, "needs confirmation"),
                                  (["access", "add", "node", "--role", "read"], 1, "the audit log uses")):
            with self.subTest(words[:2]):
                self.fails(a.cli(*words), code, text)
        self.assertEqual(self.ok(a, "token", "ls", "-q").out, "default\n")
        b = self.node("b").start()
        self.fails(self.join(b, self.node("off"), self.token_of(a)), 7, "does not answer")
        self.assertEqual(self.status(b)["state"], "idle")

    def test_an_agent_joins_by_its_flags_once_the_seed_answers(self):
        a, = self.secured("a")
        token = self.token_of(a)
        a.kill()
        b = self.node("b").start("--join", a.address, env={"SHOAL_TOKEN": token})
        until(lambda: "retrying" in b.read_log(), "b has tried", b)
        a.start()
        self.becomes(b, "member")
        self.all_alive(a, b)
        self.ok(a, "token", "rm", "default")
        self.assertIn("it was removed", self.refuses(self.node("c"), "--join", a.address, env={"SHOAL_TOKEN": token}))

    def test_an_agent_creates_a_member_list_only_for_a_new_cluster(self):
        a, b = self.node("a").start("--init", "--secure"), self.node("b")
        token = self.token_of(a)
        self.assertTrue(token.startswith("shoal2-"))
        a.kill()
        self.assertEqual(self.token_of(a.start("--init", "--secure")), token)
        self.assertIn("--secure requires --init", self.refuses(b, "--secure"))
        self.with_shared_key(b)
        self.assertIn("shoal cluster secure", self.refuses(b, "--init", "--secure"))
        self.assertEqual(self.status(b.start())["trust"], "shared-key")

    def test_a_first_revocation_secures_the_cluster_and_prefers_an_id_to_a_name(self):
        a, b = self.cluster("a", "b")
        stolen = self.status(b)["id"]
        decoy = self.node("decoy").start("--name", stolen)
        self.admit(decoy, a)
        until(lambda: stolen in a.standings(), "a knows the name", a)
        self.assertEqual(self.ok(a, "node", "revoke", stolen, "-y", "-q").out, "b\n")
        self.becomes(b, "revoked")
        self.assertEqual((self.status(a)["trust"], self.status(decoy)["state"]), ("members", "member"))

    def test_a_revoked_node_can_be_cleared(self):
        a, b = self.secured("a", "b")
        self.apply(a, name="web", image="example/web", replicas=2)
        until(lambda: self.healthy_on(a, "web") == ["a", "b"], "each node runs a replica", a)
        self.ok(a, "node", "revoke", "b", "-y")
        self.becomes(b, "revoked")
        self.assertEqual([node.api("GET", "/v1/ready")[0] for node in (a, b)], [200, 503])
        for path in ("/v1/leave", "/v1/reset"):
            status, body = b.api("POST", path, {})
            self.assertEqual(status, 409, body)
            self.assertIn("shoal cluster recover", str(body))
        self.assertNotIn("try: shoal leave", b.cli("reset", "-y").err)
        self.assertNotIn("allow UDP", b.cli("doctor").out)
        self.ok(b, "cluster", "recover", "-y")
        self.ok(b, "node", "drain", "b", "--deadline", "1s")
        self.assertEqual(b.api("DELETE", "/v1/jobs/web")[0], 200)
        self.fails(self.join(b, a, self.token_of(a), "--again", "-y"), 6, "must not reach the cluster")
        until(lambda: b.api("POST", "/v1/reset", {})[0] == 200, "b is reset", b)
        until(lambda: self.healthy_on(a, "web") == ["a", "a"], "the job stays in the cluster", a)

    def test_a_revoked_node_is_refused_and_returns_with_a_new_key(self):
        a, b, c = self.secured("a", "b", "c")
        self.ok(a, "secret", "put", "db-password", stdin=b"x")
        self.ok(a, "backup", "init", os.path.join(self.root, "backups"))
        self.apply(a, name="web", image="example/web", replicas=3)
        until(lambda: self.healthy_on(a, "web") == ["a", "b", "c"], "each node runs a replica", a)
        old_token, old_id = self.token_of(a), self.status(c)["id"]
        bearer = {"Authorization": "Bearer " + self.ok(a, "access", "add", "ci", "--role", "read").out.strip()}
        self.assertEqual(a.api("GET", "/v1/jobs", headers=bearer)[0], 200)
        self.fails(a.cli("node", "revoke", "c"), 2, "these nodes stay: a (first seen")
        self.assertEqual(a.api("POST", "/v1/cluster/revoke", {"nodes": ["c"], "members": [old_id]})[0], 409)

        self.assertIn("the secrets db-password; the credentials of the backup target;",
                      self.ok(a, "node", "revoke", "c", "-y").out)
        self.all_see([a, b], c, "dead")
        self.becomes(c, "revoked")
        self.shows(c, ["status"], "this node was revoked")
        self.shows(b, ["node", "ls"], "revoked")
        until(lambda: len(set(self.healthy_on(a, "web"))) == 2 and len(self.healthy_on(a, "web")) == 3,
              "its replica runs elsewhere", a)
        self.assertIn("c", self.healthy_on(c, "web"), "it keeps its container")
        self.assertEqual(c.api("GET", "/v1/status?node=a")[0], 503)
        self.assertEqual(a.api("GET", "/v1/status?node=c")[0], 503)
        for words in (["kv", "put", "late", "x"], ["scale", "web=2"]):
            self.fails(c.cli(*words), 6, "this node is not a member")
        self.assertEqual(c.cli("token").code, 6)
        self.assertEqual(a.api("GET", "/v1/jobs", headers=bearer)[0], 401)
        self.assertEqual(a.api("GET", "/v1/access")[1], [])
        self.assertEqual(a.api("PUT", "/v1/secrets/only-c", {"value": "x", "constraints": ["node.name == c"]})[0], 409)
        audit = self.ok(a, "audit", "-o", "json")
        self.assertIn("/v1/cluster/revoke/c", audit.out)
        self.assertIn("node c is revoked", audit.err)

        self.fails(self.join(c, a, old_token, "--again", "-y"), 1, "a revocation has ended it")
        self.fails(self.join(c, a, self.token_of(a)), 6, "--again")
        self.fails(self.join(c, a, self.token_of(a), "--again"), 2, "changed or deleted in the cluster")
        self.assertIn(f"shoal node forget {old_id[:8]}", self.admit(c, a, "--again", "-y").err)
        self.assertNotEqual(self.status(c)["id"], old_id)
        self.all_alive(a, b, c)
        self.ok(c, "kv", "put", "back", "x")
        self.has_value(b, "back")

    def test_a_node_that_was_off_through_three_revocations_returns(self):
        a, b, c, d, e = self.secured(*"abcde")
        b.kill()
        self.all_see([a], b, "agent-down")
        for node in (c, d, e):
            self.assertIn("b has not confirmed", self.ok(a, "node", "revoke", node.name, "-y").err)
        self.all_alive(a, b.start())
        for node in (c, d, e):
            self.all_see([b], node, "dead")

    def test_recent_members_are_revoked_by_their_age(self):
        a, b, c = self.secured("a", "b", "c")
        self.assertEqual(self.ok(b, "node", "revoke", "--joined-since", "1h", "-y", "-q").out, "c\n")
        self.all_see([a], c, "dead")

    def test_an_ended_service_token_only_sends_heartbeats(self):
        a, b = self.secured("a", "b")
        port = free_port()
        a.kill()
        a.start("--face", f"consul=127.0.0.1:{port},token,write")
        headers = {"X-Consul-Token": self.ok(a, "access", "add", "app", "--role", "service").out.strip()}
        body = '{"Name": "users", "Port": 9000, "Check": {"TTL": "1h"}}'
        self.assertEqual(self.ask(port, "PUT", "/v1/agent/service/register", body, headers)[0], 200)
        self.ok(a, "node", "revoke", b.name, "-y")
        for method, path, status in (("PUT", "agent/check/pass/service:users", 200), ("GET", "catalog/services", 403),
                                     ("PUT", "agent/service/deregister/users", 403)):
            self.assertEqual(self.ask(port, method, "/v1/" + path, None, headers)[0], status, path)

    def test_a_recovery_is_a_dispute_until_the_others_join_again(self):
        a, b = self.secured("a", "b")
        old_id = self.status(b)["id"]
        token = self.ok(a, "cluster", "recover", "-y", "-q").out
        self.all_see([a], b, "unreachable")
        self.shows(b, ["status"], "DISPUTE with a")
        ran = self.join(b, a, token, "--again", "-y")
        self.assertEqual(ran.code, 0, ran)
        self.all_alive(a, b)
        self.assertEqual((self.status(b)["id"], self.status(b)["disputes"]), (old_id, []))

    def test_nodes_that_refuse_a_node_in_a_dispute_are_absent_for_it(self):
        # A node stores its seed at once, and nodes that join later within a second.
        c, b, a = self.secured("c", "b", "a")
        a.terminate()
        b.terminate()
        self.ok(c, "node", "revoke", "a", "-y")
        c.terminate()
        self.all_alive(a.start(), b.start())
        self.ok(a, "node", "revoke", "c", "-y")
        self.all_see([b], c, "dead")
        self.shows(c.start(), ["status"], "DISPUTE with b")
        until(lambda: c.standings()["b"] in ("dead", "unreachable"), "b is absent for c", c)
        self.assertNotIn("UDP", str(self.status(c)["warnings"]))

    def test_a_node_without_its_database_accepts_nobody(self):
        a, b = self.secured("a", "b")
        self.ok(a, "kv", "put", "kept", "x")
        b.kill()
        shutil.rmtree(os.path.join(b.data, "state/db"))
        self.assertEqual(self.status(b.start())["state"], "excluded")
        self.shows(b, ["status"], "has lost the member list", "from the other nodes after 'shoal join --again'",
                   "no other node, run 'shoal cluster recover'")
        self.assertEqual(a.api("GET", "/v1/status?node=b")[0], 503)
        self.assertEqual(b.cli("token").code, 6)
        self.admit(b, a, "--again", "-y")
        self.has_value(b, "kept")

    def test_a_shared_key_is_replaced_and_the_unencrypted_backup_is_deleted(self):
        a, b, old = self.node("a"), self.node("b"), self.node("old")
        version_fixtures.unpack("0.2.0", old.dir)
        self.joined(old, a, b)
        shared = self.token_of(a)
        self.shows(a, ["status"], "shared-key", "shoal cluster secure")
        self.fails(a.cli("token", "--uses", "1"), 6, "shoal cluster secure")
        self.fails(a.cli("init", "--secure"), 6, "shoal cluster secure")
        backup = os.path.join(old.data, "backup-format-1")
        self.assertTrue(os.path.exists(backup))

        self.ok(a, "cluster", "secure", "-y")
        for node in (a, b, old):
            until(lambda: self.status(node)["trust"] == "members", f"{node.name} has the list", node)
        self.assertFalse(os.path.exists(backup))
        self.assertIn("already", self.ok(b, "cluster", "secure").out)
        self.assertEqual(a.api("POST", "/v1/leave?node=b", {})[0], 403)
        late = self.node("late").start()
        self.fails(self.join(late, a, shared), 1, "does not include this node")
        self.assertNotIn("late", a.standings())
        self.fails(late.cli("leave", "-y"), 6, "Run 'shoal reset'")
        self.admit(late, a, "--again", "-y")
        self.all_alive(a, b, old, late)


if __name__ == "__main__":
    main()
