"""A small internet of network namespaces: hosts with public addresses, and hosts behind routers with NAT.

A namespace has no name and lasts as long as the process that holds it, so a killed test leaves nothing behind.
"""
import subprocess

from harness import ProcessTest

NO_NEW_CONNECTIONS = "type filter hook {} priority 0; iifname wan ct state new drop;"


class Host:
    def __init__(self, test, ip=None):
        self.ip = ip
        holder = test.enterContext(subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec cat"],
                                                    stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        assert holder.stdout.readline(), "cannot create a network namespace"
        self.pid = holder.pid
        self.network = f"/proc/{self.pid}/ns/net"
        self.inside = ["nsenter", f"--net={self.network}"]
        self.run("ip link set lo up")

    def run(self, *commands):
        subprocess.run([*self.inside, "sh", "-ec", "\n".join(commands)], check=True)

    def connect(self, link, other):
        self.run(f"ip link add {link} up type veth peer name wan netns {other.pid}")
        other.run(f"ip address add {other.ip}/24 dev wan", "ip link set wan up")

    def close_firewall(self):
        self.run(f"nft 'table ip firewall {{ chain input {{ {NO_NEW_CONNECTIONS.format('input')} }}; }}'")

    def open_firewall(self):
        self.run("nft delete table ip firewall")


class InternetTest(ProcessTest):
    def setUp(self):
        super().setUp()
        self.hosts = 0
        self.backbone = Host(self)
        self.backbone.run("ip link add net up type bridge", "ip address add 203.0.113.254/24 dev net",
                          "echo 0 > /proc/sys/net/ipv4/ip_forward")

    def public_host(self):
        self.hosts += 1
        host = Host(self, f"203.0.113.{self.hosts}")
        self.backbone.connect(f"cable{self.hosts}", host)
        self.backbone.run(f"ip link set cable{self.hosts} master net")
        host.run("ip route add default via 203.0.113.254")
        return host

    def home_host(self):
        router = self.public_host()
        host = Host(self, f"192.168.{self.hosts}.2")
        router.connect("lan", host)
        router.close_firewall()
        router.run(f"ip address add 192.168.{self.hosts}.1/24 dev lan", "echo 1 > /proc/sys/net/ipv4/ip_forward",
                   f"nft 'table ip home {{ chain forward {{ {NO_NEW_CONNECTIONS.format('forward')} }}; "
                   "chain out { type nat hook postrouting priority 100; oifname wan masquerade; }; }'")
        host.run(f"ip route add default via 192.168.{self.hosts}.1")
        return host

    def agent_on(self, host, name, ip=None, **options):
        ip = ip or host.ip
        node = self.node(name, port=7373, inside=host.inside, flags=["--bind", ip, "--advertise", ip], **options)
        node.ip = ip
        return node.start()
