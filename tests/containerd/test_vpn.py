"""docs/guides/vpn.md with its own WireGuard files: a cloud node, two home nodes behind NAT, and real containers."""
import os
import pathlib
import re
import subprocess

from cluster import Member
from harness import main
from internet import InternetTest
from wired import EXPOSED, Wired, server

GUIDE = pathlib.Path(os.environ["SHOAL_SOURCE_DIR"], "docs/guides/vpn.md")


def key_pair():
    private = subprocess.check_output(["wg", "genkey"], text=True)
    return private, subprocess.check_output(["wg", "pubkey"], input=private, text=True)


def configurations():
    cloud, home = re.findall(r"```ini\n(.*?)```", GUIDE.read_text(encoding="utf-8"), re.S)
    interface, peer = re.split(r"\n(?=\[Peer\])", cloud)
    private, public = key_pair()
    out = [interface.replace("CLOUD_PRIVATE", private)]
    for address in ("10.99.0.2", "10.99.0.3"):
        keys = key_pair()
        out[0] += "\n" + peer.replace("HOME_PUBLIC", keys[1]).replace("10.99.0.2", address)
        out.append(home.replace("HOME_PRIVATE", keys[0]).replace("CLOUD_PUBLIC", public).replace("10.99.0.2", address))
    return out


class Vpn(Wired, InternetTest):
    def test_containers_at_home_reach_each_other_and_serve_the_public_address(self):
        hosts = [self.public_host(), self.home_host(), self.home_host()]
        run = os.environ["SHOAL_RUN"]
        for number, (host, text) in enumerate(zip(hosts, configurations()), 1):
            path = pathlib.Path(self.root, f"wg{number}{run}.conf")
            path.write_text(text, encoding="utf-8")
            host.run(f"wg-quick up {path}")
            host.name, host.address = f"n{number}", f"10.99.0.{number}"
            member = Member(host, self.containerd, self.root, run)
            member.agent.flags += ["--bind", "0.0.0.0"]
            self.addCleanup(member.kill_tree)
            self.members.append(member)
        self.boot()
        cloud, one, two = self.members
        self.until(lambda: cloud.agent.cli("node", "reachability").code == 0, "all nodes reach each other")
        self.up("home", web=server(one, ports=[f"8080:{EXPOSED}"], **{"x-shoal": {"publish": "all"}}), db=server(two))
        web = self.replica("home/web")
        self.reaches(web, self.replica("home/db"), "db")
        self.hears(self.backbone.network, cloud.host.ip, 8080, web.name)
        self.doCleanups()  # They need the agents' directories.


if __name__ == "__main__":
    main()
