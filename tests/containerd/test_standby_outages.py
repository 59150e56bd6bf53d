"""Standbys of real containers when a disk, a link or a node fails."""
import os
import signal
import subprocess

from cluster import Cluster
from copy_fixtures import copiers, copy_directories, volume, volume_root
from harness import main
from standby_fixture import StandbyTest, rows


class Outages(StandbyTest):
    def test_a_full_disk_fails_the_round_and_spares_the_copy(self):
        self.boot(2)
        for member in (self.holder, self.standby):
            copied = self.sync()
            filler = volume_root(member.agent) / ".filler"
            filler.write_bytes(bytes(190 << 20))
            self.assertIn("free space", self.holder.agent.cli("volume", "sync", "data").err)
            self.writes_on(self.holder)
            self.assertEqual(rows(copy_directories(self.standby.agent)[0] / "volumes/data.0"), copied)
            filler.unlink()
        self.sync()

    def test_a_running_service_moves_off_a_full_disk(self):
        self.boot(2)
        (volume_root(self.holder.agent) / ".filler").write_bytes(bytes(190 << 20))
        self.holder.shoal("volume", "mv", "data", self.standby.name)
        self.writes_on(self.standby)
        self.assertEqual(set(rows(self.acks)) - set(rows(self.data(self.standby))), set())

    def test_a_volume_moves_off_a_disk_without_any_room(self):
        self.boot(2)
        self.holder.shoal("stop", "db")
        (self.data(self.holder) / "last").write_text("write")
        with self.assertRaises(OSError):
            (volume_root(self.holder.agent) / ".filler").write_bytes(bytes(300 << 20))
        self.holder.shoal("volume", "mv", "data", self.standby.name)
        self.assertEqual((self.data(self.standby) / "last").read_text(), "write")

    def test_a_link_that_is_cut_in_a_pause_does_not_prolong_it(self):
        self.boot(2)
        sender = self.stop_sender_in_pause()
        self.standby.host.cut()
        os.kill(sender, signal.SIGCONT)
        self.writes_on(self.holder)
        self.wait(lambda: not copiers(self.standby.agent), "the standby ends the round")
        self.standby.host.heal()
        self.wait(Cluster(self.members).all_alive, "the nodes meet again")
        self.sync()

    def test_a_copy_that_missed_rounds_while_its_disk_was_absent_needs_consent(self):
        self.boot(2)
        older = self.sync()
        copy, = copy_directories(self.standby.agent)
        subprocess.run(["mount", "-t", "tmpfs", "mount-point", copy.parent], check=True)
        self.writes_on(self.holder)
        missed = set(self.sync()) - set(older)
        subprocess.run(["umount", "-l", copy.parent], check=True)
        use = ("volume", "use", "-y", "data", "--node", self.standby.name, "--force")
        refused = self.standby.agent.cli(*use)
        self.assertEqual(refused.code, 6, refused)
        self.assertIn("older than its listed age", refused.err)
        (copy / "accept").touch()
        self.standby.shoal(*use)
        self.writes_on(self.standby)
        self.assertEqual(set(rows(self.data(self.standby))) & {*older, *missed}, set(older))

    def takes_over(self):
        copied = self.sync()
        self.wait(lambda: "busybox" in self.standby.containerd.ctr("images", "ls", name_space=self.standby.name_space),
                  "the standby has the image")
        self.writes_on(self.holder)
        self.cut_power(self.holder)
        self.writes_on(self.standby)
        self.assertEqual(rows(self.data(self.standby))[:len(copied)], copied)
        last = rows(self.data(self.holder))
        self.holder.host.heal()
        self.holder.agent.start()
        self.wait(lambda: volume(self.holder.agent).get("kept"), "the former holder keeps its data")
        kept, = volume(self.holder.agent)["kept"]
        self.assertEqual(rows(volume_root(self.holder.agent) / ".copies" / kept["id"] / "volumes/data.0"), last)
        self.assertEqual(self.holder.containers(), {})

    def test_the_standby_takes_over_after_a_power_cut(self):
        self.boot(3, "standby", after_ms=5000)
        self.takes_over()

    def test_of_two_nodes_only_one_that_reaches_its_gateway_takes_over(self):
        self.boot(2, "standby", after_ms=5000, unwitnessed=True)
        self.standby.host.cut()
        self.wait(lambda: "gateway" in volume(self.standby.agent)["standbys"][0]["takeover_obstacle"], "it refrains")
        self.standby.host.heal()
        self.wait(Cluster(self.members).all_alive, "the nodes meet again")
        self.assertFalse(self.data(self.standby).exists())
        self.takes_over()


if __name__ == "__main__":
    main()
