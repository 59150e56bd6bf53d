"""Volumes on real agents with the fake runtime, each of whose starts leaves a line in them."""
import glob
import os

from harness import ProcessTest, main, until

DB = b"""
name: shop
services:
  db:
    image: example/db
    restart: always
    environment: {VERSION: "1"}
    volumes: ["pg-data:/var/lib/postgresql/data"]
volumes:
  pg-data:
"""


class Volumes(ProcessTest):
    def up(self, node, text, *more):
        ran = node.cli("up", "-y", "-", *more, stdin=text)
        self.assertEqual(ran.code, 0, ran)

    def where(self, node):
        """The name of the one node that runs shop/db."""
        found = self.healthy_on(node, "shop%2Fdb")
        return found[0] if len(found) == 1 else None

    def starts(self, node):
        """A line for each start with the volume on this node; None where there is no such volume."""
        found = glob.glob(os.path.join(node.data, "volumes", "*", "shop_pg-data", "0", "starts"))
        if not found:
            return None
        with open(found[0], encoding="utf-8") as file:
            return file.read().splitlines()

    def with_db(self, *names):
        """A cluster that runs shop/db: the node that holds its volume, and the others."""
        nodes = self.cluster(*names)
        self.up(nodes[0], DB, "-d")
        until(lambda: all(self.where(node) and self.volumes(node) for node in nodes), "all know where it runs", *nodes)
        name = self.where(nodes[0])
        holder = next(n for n in nodes if n.name == name)
        return holder, [n for n in nodes if n is not holder]

    def volumes(self, node):
        status, all_of_them = node.api("GET", "/v1/volumes")
        self.assertEqual(status, 200)
        return {(v["name"], v["node"]) for v in all_of_them}

    def test_a_slot_waits_for_the_node_that_holds_its_volume_and_has_its_data_again(self):
        holder, others = self.with_db("a", "b", "c")
        name = holder.name
        for node in others:
            until(lambda: self.volumes(node) == {("shop_pg-data.0", name)}, f"{node.name} knows who holds it", node)
        waiting = (f"waiting for {name}, which holds volume shop_pg-data.0 and is agent-down; "
                   f"its containers may still be running; start the agent on {name}")
        holder.kill()
        for node in others:
            self.shows(node, ["ps", "shop/db", "-o", "wide"], waiting)
            self.shows(node, ["status"], waiting)
            until(lambda: waiting in " ".join(node.cli("explain", "shop/db").out.split()), "explain says it", node)
        self.assertEqual([self.starts(n) for n in others], [None, None])
        holder.start()
        until(lambda: self.where(others[0]) == name, "it runs where it ran", holder)
        self.assertEqual(len(self.starts(holder)), 1, "adopted, as it ran on")

    def test_a_volume_of_many_files_is_measured_beside_all_else(self):
        holder, (other,) = self.with_db("a", "b")
        folder, = glob.glob(os.path.join(holder.data, "volumes", "*", "shop_pg-data", "0"))
        for i in range(20_001):
            os.close(os.open(os.path.join(folder, f"file-{i}"), os.O_CREAT, 0o600))

        def measured():
            volume, = holder.api("GET", "/v1/volumes")[1]
            return volume.get("size_is_whole") is False
        until(measured, "what was seen of it is told", holder)
        self.all_see([other], holder, "alive")

    def test_a_changed_service_takes_over_its_volume_and_down_leaves_it(self):
        holder, (other,) = self.with_db("a", "b")
        name = holder.name
        for version in (b'"2"', b'"3"'):
            self.up(other, DB.replace(b'"1"', version))
            self.assertEqual(self.where(other), name)
        self.assertEqual([line.split()[0] for line in self.starts(holder)], ["shop/db.0"] * 3)
        self.assertEqual(other.cli("down", "-y", "-p", "shop").code, 0)
        until(lambda: not holder.api("GET", f"/v1/nodes/{name}")[1]["slots"], "it has stopped", holder)
        self.assertEqual(len(self.starts(holder)), 3)
        self.up(other, DB)
        self.assertEqual(self.where(other), name)
        self.assertEqual(len(self.starts(holder)), 4)

    def test_volumes_are_listed_and_removed_but_not_while_in_use(self):
        holder, (other,) = self.with_db("a", "b")
        name = holder.name
        until(lambda: "size" in holder.api("GET", "/v1/volumes")[1][0], "its node has measured it", holder)
        listed = other.cli("volume", "ls")
        self.assertEqual(listed.code, 0, listed)
        for word in ("shop_pg-data.0", name, "KiB", "shop/db.0"):
            self.assertIn(word, listed.out)
        refused = other.cli("volume", "rm", "-y", "shop_pg-data")
        self.assertEqual(refused.code, 6, refused)
        self.assertIn("in use by shop/db.0", " ".join(refused.err.split()))
        self.assertEqual(other.cli("volume", "rm", "-y", "none").code, 1)
        down = other.cli("down", "-y", "-v", "-p", "shop")
        self.assertEqual(down.code, 0, down)
        self.assertIn("volume 'shop_pg-data.0' on " + name + " removed", down.out)
        self.assertIsNone(self.starts(holder))
        until(lambda: not self.volumes(other), "everybody hears that it is gone", other)

    def test_who_leaves_with_a_volume_is_told_what_waits_and_how_it_goes_on(self):
        holder, (other,) = self.with_db("a", "b")
        name = holder.name
        asked = holder.cli("leave", "--abandon-volumes")
        self.assertEqual(asked.code, 2, asked)
        self.assertIn("shop/db.0 (volume shop_pg-data.0) will wait for this node indefinitely", asked.err)
        self.assertEqual(holder.cli("leave", "-y", "--abandon-volumes").code, 0)
        self.assertEqual(holder.process.wait(60), 0)
        remedy = f"if it is gone for good, 'shoal node forget --abandon-volumes {name}' lets it start elsewhere"
        until(lambda: remedy in " ".join(other.cli("ps", "shop/db").out.split()), "ps says what to do", other)
        forgotten = other.cli("node", "forget", "-y", "--abandon-volumes", name)
        self.assertEqual(forgotten.code, 0, forgotten)
        until(lambda: self.where(other) == other.name, "it starts anew", other)

    def test_the_copy_in_use_stays_current_when_a_forgotten_node_returns(self):
        old, (new,) = self.with_db("a", "b")
        old.kill()
        self.all_see([new], old, "agent-down")
        forgotten = new.cli("node", "forget", "-y", "--abandon-volumes", old.name)
        self.assertEqual(forgotten.code, 0, forgotten)
        until(lambda: self.where(new) == new.name, "it starts with an empty volume", new)
        new.terminate()
        new.start()
        self.readmit(old.start(), new)
        copies = f"volume shop_pg-data.0 has a current copy on {new.name} and a stale copy on {old.name}"
        for node in (old, new):
            self.shows(node, ["status"], copies)
            self.shows(node, ["explain", "shop/db"], copies)
        until(lambda: not old.api("GET", f"/v1/nodes/{old.name}")[1]["slots"], "the old replica has stopped", old)
        new.terminate()
        self.shows(old, ["status"], f"is held by {new.name}, which is absent; do not remove the copy on {old.name}")
        self.all_see([old], new.start(), "alive")
        self.up(new, DB.replace(b'"1"', b'"2"'))
        self.assertEqual(self.where(new), new.name)
        removed = new.cli("volume", "rm", "-y", "shop_pg-data.0", "--node", old.name)
        self.assertEqual(removed.code, 0, removed)
        until(lambda: copies not in str(new.api("GET", "/v1/status")[1]["warnings"]), "the warning is gone", new)

    def test_a_lost_journal_loses_no_volume(self):
        holder, (other,) = self.with_db("a", "b")
        name = holder.name
        holder.kill()
        for file in glob.glob(os.path.join(holder.data, "state", "db", "*")):
            os.remove(file)
        self.shows(holder.start(), ["status"], "shoal join --again")
        self.readmit(holder, other)
        until(lambda: self.where(other) == name, "it is there again", holder)
        self.assertEqual(self.volumes(other), {("shop_pg-data.0", name)})
        self.assertIsNone(self.starts(other))

    def test_no_content_of_a_secret_is_told(self):
        (node,) = self.cluster("a")
        text = (b"services:\n  web:\n    image: example/web\n    restart: always\n    secrets: [key]\n"
                b"secrets:\n  key: {environment: KEY}\n")
        ran = node.cli("up", "-y", "-", "-p", "shop", stdin=text, env={"KEY": "hunter2"})
        self.assertEqual(ran.code, 0, ran)
        again = node.cli("up", "-y", "-d", "-", "-p", "shop", stdin=text, env={"KEY": "hunter2"})
        self.assertIn("project shop is up to date with standard input", again.out)
        told = [node.api("GET", path)[1] for path in ("/v1/jobs", "/v1/jobs/shop%2Fweb", "/v1/events")]
        for word in ("hunter2", "aHVudGVyMg"):
            self.assertNotIn(word, repr(told) + node.read_log() + ran.out + ran.err)
        (file,) = self.job(node, "shop%2Fweb")["files"]
        self.assertEqual((file["target"], file["size"], file["secret"]), ("/run/secrets/key", 7, True))
        changed = node.cli("up", "-y", "-d", "-", "-p", "shop", stdin=text, env={"KEY": "hunter3"})
        self.assertIn("changed", changed.out)


if __name__ == "__main__":
    main()
