"""What the commands say and do around an automatic takeover, on real agents with the fake runtime."""
import json
import signal
from concurrent.futures import ThreadPoolExecutor

from copy_fixtures import ready_standbys, volume
from harness import DEADLINE, ProcessTest, main, until

SETTLE_ALONE_SECONDS = 60  # An agent that reaches no peer after its start waits this long before it bids.


def shop(version, hook="fake/exit:0", database=1, **standby):
    update = {"update_config": {"delay": "0s", "monitor": "0s"}}
    protection = {"on_volume_node_loss": "standby", "standby": {"every": "4m", "after": "5s", **standby}}
    return json.dumps({"name": "shop", "volumes": {"data": {}}, "services": {
        "db": {"image": f"example/db:{database}", "restart": "always", "volumes": ["data:/data"], "deploy": update,
               "x-shoal": protection},
        "web": {"image": f"example/web:{version}", "restart": "always", "depends_on": ["db"], "deploy": update,
                "pre_start": [{"image": hook}]}}}).encode()


class Takeovers(ProcessTest):
    def shoal(self, node, *words, code=0, **options):
        ran = node.cli(*words, **options)
        self.assertEqual(ran.code, code, ran)
        return ran.out + ran.err

    def up(self, node, text, *words):
        return self.shoal(node, "up", "-y", *words, "-", stdin=text, timeout=180)

    def hook(self, node):
        return self.job(node, "shop%2Fweb%2Fpre-1")

    def warning(self, node, kind):
        warnings = node.api("GET", "/v1/status")[1]["warning_details"]
        return next((one["text"] for one in warnings if one["kind"] == kind), None)

    def deploy(self, *names, **standby):
        """Returns the holder, the standby and the other nodes."""
        nodes = self.cluster(*names)
        self.up(nodes[0], shop(1, **standby))

        def roles():
            return [volume(nodes[0], "shop_data.0").get("node"), *ready_standbys(nodes[0], "shop_data.0")]
        until(lambda: len(roles()) == 2, "the standby is ready", *nodes)
        first = roles()
        return sorted(nodes, key=lambda node: first.index(node.name) if node.name in first else 2)

    def use_standby(self, standby, holder):
        self.shoal(standby, "volume", "use", "-y", "shop_data", "--node", standby.name, "--force")
        until(lambda: self.warning(holder, "kept-copy"), "the first data is kept", holder)

    def use_kept_copy(self, node):
        kept, = (one for row in node.api("GET", "/v1/volumes?sizes=false")[1] for one in row.get("kept", []))
        self.shoal(node, "volume", "use", "-y", "shop_data", "--node", node.name, "--copy", kept["id"], "--force")

    def test_up_waits_for_a_takeover_and_status_names_the_missing_writes(self):
        self.without_stall_grace()
        holder, standby, other = self.deploy("a", "b", "c", after="20s")
        self.up(other, shop(1, database=2, after="20s"))  # Only the holder bids for this update.
        holder.signal(signal.SIGSTOP)
        self.all_see([standby, other], holder, "dead")
        until(lambda: "takeover-pending" in self.shoal(other, "explain", "shop/db", "-o", "json"), "it is due", other)
        output = self.up(other, shop(1, database=3, after="20s"))
        self.assertEqual(self.healthy_on(other, "shop%2Fdb"), [standby.name],
                         f"the holder was {holder.name}\n{output}\n{holder.read_log()}\n{standby.read_log()}")
        self.assertIn("lacks the writes after", self.warning(other, "taken-over"))
        holder.signal(signal.SIGCONT)
        until(lambda: "only this copy has the writes after" in (self.warning(other, "kept-copy") or ""),
              "the kept copy is explained", other)

    def test_repeated_takeovers_renew_the_standby_and_their_kept_copies_share_a_line(self):
        holder, standby = nodes = self.deploy("a", "b")

        def has_settled(count):
            return all(len(volume(node, "shop_data.0").get("kept", [])) == count
                       and ready_standbys(node, "shop_data.0") == [standby.name] for node in nodes)
        for count in (1, 2, 3):
            copy, = volume(standby, "shop_data.0")["standbys"]
            self.shoal(standby, "volume", "use", "-y", "shop_data", "--node", standby.name, "--copy", copy["id"],
                       "--force")
            holder, standby = standby, holder
            until(lambda: has_settled(count), "the former holder is the standby", *nodes)
        line, = (one["text"] for one in holder.api("GET", "/v1/status")[1]["warning_details"]
                 if one["kind"] == "kept-copy")
        self.assertRegex(line, r"3 copies of earlier data are kept on a, b.*; only they have some writes after \S+ "
                               r"and before \S+; if you need none of their writes: shoal volume rm shop_data.0 ")
        self.shoal(holder, *line.rpartition(": shoal ")[2].split(), "-y")
        self.assertIsNone(self.warning(holder, "kept-copy"))
        self.assertEqual(ready_standbys(holder, "shop_data.0"), [standby.name])

    def test_a_release_updates_the_standby_and_other_data_outdates_its_hook(self):
        holder, standby = self.deploy("a", "b")
        self.assertNotIn("lacks the writes", self.up(holder, shop(2)))
        self.assertNotIn("hook_data", self.hook(holder))
        self.use_standby(standby, holder)
        self.assertIsNone(self.warning(standby, "hook-outdated"))

        self.use_kept_copy(holder)
        self.assertIn("shoal up", self.warning(holder, "hook-outdated"))
        self.assertEqual(self.hook(holder)["hook_data"], "outdated")
        epoch = self.hook(holder)["slots"][0]["epoch"]
        self.up(holder, shop(2))
        self.assertGreater(self.hook(holder)["slots"][0]["epoch"], epoch)
        self.assertIsNone(self.warning(holder, "hook-outdated"))

    def test_other_data_after_a_rollback_draws_a_warning_until_the_hooks_have_run(self):
        holder, standby = self.deploy("a", "b")
        self.up(holder, shop(2))
        self.shoal(holder, "rollback", "-y", "shop")
        self.assertIsNone(self.warning(holder, "hook-outdated"))
        self.use_standby(standby, holder)  # Its last round began before the rollback.
        self.assertIn("shop/web was rolled back", self.warning(standby, "hook-outdated"))
        self.up(standby, shop(1))
        self.assertIsNone(self.warning(standby, "hook-outdated"))

    def test_canaries_are_not_promoted_onto_data_without_their_migration(self):
        holder, standby = self.deploy("a", "b")
        self.shoal(holder, "scale", "shop/web=2")
        self.up(holder, shop(2), "--canary", "1")
        self.use_standby(standby, holder)
        self.use_kept_copy(holder)
        self.assertIn("shop/web/pre-1 ran was replaced", self.shoal(holder, "promote", "shop", code=6))

    def test_a_replaced_machine_turns_takeover_off_until_it_is_forgotten(self):
        holder, standby = self.deploy("a", "b", unwitnessed=True)
        old_id = standby.api("GET", "/v1/status")[1]["id"]
        standby.kill()
        self.all_see([holder], standby, "agent-down")
        successor = self.node("c").start()
        output = self.shoal(successor, "join", holder.address, "--token-file", "-",
                            stdin=self.token_of(holder).encode())
        self.assertIn(f"shoal node forget {old_id[:8]}", " ".join(output.split()))
        self.assertIn("automatic takeover is off", self.warning(holder, "takeover-off"))
        self.shoal(holder, "node", "forget", "-y", old_id[:8])
        until(lambda: not self.warning(holder, "takeover-off"), "the warning ends", holder)

    def test_an_agent_that_restarts_alone_keeps_releasing(self):
        holder, standby = self.deploy("a", "b", unwitnessed=True)
        standby.kill()
        holder.terminate()
        holder.start()
        until(lambda: holder.api("GET", "/v1/status")[1]["settled"], "the agent has settled", holder,
              deadline=SETTLE_ALONE_SECONDS + DEADLINE)
        self.assertIn("a standby still lacks the writes", self.up(holder, shop(2, database=2, unwitnessed=True)))
        self.assertNotIn("isolated", self.shoal(holder, "volume", "ls"))

    def test_a_drain_waits_for_the_migration_and_then_moves_its_database(self):
        holder, standby = self.deploy("a", "b")
        self.up(holder, shop(2, hook="example/endless"), "-d")
        until(lambda: [one["state"] for one in self.hook(holder)["slots"]] == ["healthy"], "the hook runs", holder)
        with ThreadPoolExecutor() as pool:
            drain = pool.submit(self.shoal, standby, "node", "drain", holder.name, timeout=180)
            path = f"/v1/nodes/{holder.name}/drain"
            until(lambda: "once shop/web/pre-1 has finished" in str(holder.api("GET", path)),
                  "the drain waits for the hook", holder)
            self.assertEqual(self.healthy_on(holder, "shop%2Fdb"), [holder.name])
            self.shoal(holder, "rm", "-y", "shop/web/pre-1")
            drain.result()
        self.assertEqual(self.healthy_on(holder, "shop%2Fdb"), [standby.name])


if __name__ == "__main__":
    main()
