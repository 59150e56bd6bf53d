"""UDP blocked in one direction while TCP passes, or TCP while UDP does: life goes on, and the status says
which way."""
import ctypes
import errno
import os
import socket
import stat
import struct

from harness import ProcessTest, main, until

PIDFD_GETFD = 438


class Deaf:
    """A context in which nothing arrives at the node's UDP socket, or no connection at its TCP port: a socket
    filter that drops all, and the end of what is connected there.

    The descriptors are borrowed from the running process, which needs neither root nor a firewall.
    """

    def __init__(self, node, kind=socket.SOCK_DGRAM):
        self.node = node
        self.kind = kind

    def __enter__(self):
        drop = ctypes.create_string_buffer(struct.pack("HBBI", 0x06, 0, 0, 0))  # BPF: return 0
        program = struct.pack("HxxxxxxP", 1, ctypes.addressof(drop))
        found = sockets_of(self.node, self.kind)
        [self.entrance] = filter(is_entrance, found)
        self.entrance.setsockopt(socket.SOL_SOCKET, 26, program)  # SO_ATTACH_FILTER
        for connected in found:
            if connected is not self.entrance:
                connected.shutdown(socket.SHUT_RDWR)
                connected.close()
        return self

    def __exit__(self, *_):
        self.entrance.setsockopt(socket.SOL_SOCKET, 27, 0)  # SO_DETACH_FILTER
        self.entrance.close()


def is_entrance(found):
    return found.type == socket.SOCK_DGRAM or found.getsockopt(socket.SOL_SOCKET, socket.SO_ACCEPTCONN)


def sockets_of(node, kind):
    """Copies of the sockets at the node's port."""
    libc = ctypes.CDLL(None, use_errno=True)
    process = libc.pidfd_open(node.process.pid, 0)  # Not every build of Python has os.pidfd_open.
    assert process >= 0, os.strerror(ctypes.get_errno())
    at_port = []
    try:
        for number in map(int, os.listdir(f"/proc/{node.process.pid}/fd")):
            fd = libc.syscall(PIDFD_GETFD, process, number, 0)
            if fd < 0:
                if ctypes.get_errno() == errno.EBADF:  # Closed since it was listed.
                    continue
                raise OSError(ctypes.get_errno(), "pidfd_getfd: this test must be allowed to trace its child")
            if not stat.S_ISSOCK(os.fstat(fd).st_mode):
                os.close(fd)
                continue
            found = socket.socket(fileno=fd)
            if found.family == socket.AF_INET and found.type == kind and found.getsockname()[1] == node.port:
                at_port.append(found)
            else:
                found.close()
    finally:
        os.close(process)
    return at_port


class Udp(ProcessTest):
    def warns(self, node, text):
        until(lambda: text in node.cli("status").out, f"{node.name} says: {text}", node)
        self.assertIn(text, node.read_log())

    def test_a_node_that_hears_no_udp_stays_alive_and_both_sides_say_which_way_is_blocked(self):
        a, b, c = self.cluster("a", "b", "c")
        inwards = f"UDP from a does not arrive here, TCP does; open port {b.port}/udp on this host"
        outwards = f"UDP from here does not arrive at b, TCP does; open port {b.port}/udp on its host"
        with Deaf(b):
            for node in (a, c):
                self.warns(node, outwards)
            self.warns(b, inwards)
            ran = c.cli("node", "reachability")
            self.assertEqual(ran.code, 1, ran)
            for other in (a, c):
                self.assertIn(f"UDP from {other.name} does not arrive at b, TCP does; open port {b.port}/udp", ran.out)
            self.all_see([a, b, c], b, "alive")
            self.all_see([a, b, c], a, "alive")
            self.apply(b, name="web", image="example/web", replicas=3)
            until(lambda: len(self.healthy_on(a, "web")) == 3, "work goes on", a, b)
        for node in (a, b, c):
            until(lambda: "does not arrive" not in node.cli("status").out, f"{node.name} takes it back", node)

    def test_where_no_connection_arrives_nobody_is_blamed_and_the_status_says_what_to_open(self):
        a, b, c = self.cluster("a", "b", "c")
        with Deaf(b, socket.SOCK_STREAM), Deaf(c, socket.SOCK_STREAM):
            for node, other in ((b, c), (c, b)):
                self.warns(node, f"TCP from here does not arrive at {other.name}, UDP does; "
                                 f"open port {other.port}/tcp on its host")
                self.assertIn("no TCP to it", node.cli("node", "ls").out)
            for node in (a, b, c):
                self.all_see([a, b, c], node, "alive")
        for node in (a, b, c):
            until(lambda: "does not arrive" not in node.cli("status").out, f"{node.name} takes it back", node)

    def test_a_seed_whose_answers_do_not_arrive_is_told_from_one_that_is_silent(self):
        a, b = self.node("a").start(), self.node("b").start()
        self.assertEqual(a.cli("init").code, 0)
        with Deaf(a):
            ran = b.cli("join", a.address, "--token-file", "-", "--timeout", "1s", stdin=self.token_of(a).encode())
            self.assertEqual(ran.code, 5, ran)
            wanted = (f"seed {a.address}: it answers on TCP, but UDP from here does not arrive there; "
                      f"open port {a.port}/udp on its host")
            until(lambda: wanted in b.cli("status").out, wanted, b)
        self.all_see([a, b], b, "alive")
        self.assertNotIn("seed", b.cli("status").out)


if __name__ == "__main__":
    main()
