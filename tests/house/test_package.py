"""The files of the package as needrestart and systemd read them."""
import pathlib
import subprocess
import unittest

CMAKE = pathlib.Path(__file__).resolve().parents[2] / "cmake"
# It evaluates the file after a site's own settings, and applies the lists to units and programs as needrestart does.
NEEDRESTART = r"""
use strict;
use warnings FATAL => 'all';
my %nrconf = (blacklist_rc => [qr(^ignored)], override_rc => {qr(^dbus) => 0});
my $file = shift;
eval do { local (@ARGV, $/) = $file; <> };
die $@ if $@;
for my $unit (@ARGV) {
    my $is_listed = !grep { $unit =~ /$_/ } @{$nrconf{$unit =~ m(^/) ? "blacklist" : "blacklist_rc"}};
    my ($override) = grep { $unit =~ /$_/ } keys %{$nrconf{override_rc}};
    my $is_selected = defined $override ? $nrconf{override_rc}{$override} : 1;
    print join(" ", $unit, $is_listed ? "listed" : (), $is_selected ? "selected" : ()), "\n";
}
"""


def unit_values(unit, key):
    lines = (CMAKE / "package" / unit).read_text().partition("[Service]")[0].splitlines()
    return [word for line in lines if line.startswith(key + "=") for word in line.partition("=")[2].split()]


class Package(unittest.TestCase):
    def test_needrestart_restarts_the_agent_but_never_the_containers(self):
        expected = ["shoal-containers.service", "shoal-drain.service", "shoal.service listed selected",
                    "containerd.service listed selected", "dbus.service listed", "ignored.service selected"]
        units = [line.split()[0] for line in expected]
        printed = subprocess.check_output(["perl", "-e", NEEDRESTART, CMAKE / "package/needrestart.conf", *units])
        self.assertEqual(printed.decode().splitlines(), expected)

    def test_needrestart_ignores_the_log_writers_of_an_earlier_release(self):
        for program, is_listed in (("/var/lib/shoal/shoal-log", False), ("/usr/bin/shoal", True)):
            printed = subprocess.check_output(["perl", "-e", NEEDRESTART, CMAKE / "package/needrestart.conf", program])
            self.assertEqual(b"listed" in printed, is_listed, program)

    def test_the_agent_requires_the_disk_of_the_volumes_and_the_containers_only_stop_before_it(self):
        self.assertEqual(unit_values("shoal.service", "RequiresMountsFor"), ["/var/lib/shoal/volumes"])
        self.assertEqual(unit_values("shoal-containers.service", "RequiresMountsFor"), [])
        for mount in ("var-lib-shoal.mount", "var-lib-shoal-volumes.mount"):
            self.assertIn(mount, unit_values("shoal-containers.service", "After"))

    def test_tailscale_stops_after_the_drain_the_agent_and_the_containers(self):
        self.assertIn("tailscaled.service", unit_values("shoal-containers.service", "After"))
        for unit in ("shoal.service", "shoal-drain.service"):
            self.assertIn("shoal-containers.service", unit_values(unit, "After"))


if __name__ == "__main__":
    unittest.main()
