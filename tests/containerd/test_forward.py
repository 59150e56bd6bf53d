"""`shoal forward` to real containers on another node. In a world of its own (scripts/lab)."""
import contextlib
import os
import socket
from concurrent.futures import ThreadPoolExecutor

from forwarding import forward
from harness import DEADLINE, main
from wired import ECHO, EXPOSED, OUTSIDE, Wired, call, compose, server, socket_at

LOOPBACK_PORT = 6060


class Forward(Wired):
    HOSTS = 2

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.boot()
        cls.first, cls.second = cls.members
        cls.first.shoal("up", "-y", "-", stdin=compose("shop", db=server(cls.second)))

    def setUp(self):
        self.db = self.replica("shop/db")

    def open(self, port, name="db"):
        return self.enterContext(forward(self.first.agent, name, f":{port}"))[1]

    def test_carries_bytes_both_ways_until_each_side_has_finished(self):
        data = os.urandom(3 << 20)
        with socket.create_connection(("127.0.0.1", self.open(ECHO)), DEADLINE) as line, ThreadPoolExecutor() as pool:
            echo = pool.submit(lambda: line.makefile("rb").read())
            line.sendall(data)
            line.shutdown(socket.SHUT_WR)
            self.assertEqual(echo.result(), data)
        entries = [entry for entry in self.first.ask("audit")["entries"] if entry["action"] == "FORWARD"]
        self.assertIn(f"/v1/slots/shop/db.0/forward:{ECHO}", [entry["object"] for entry in entries])

    def test_reaches_loopback_and_the_own_address_and_passes_an_end_on(self):
        for address in ("127.0.0.1", self.db.address):
            with self.subTest(address), socket_at(self.db.place) as listener:
                listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                listener.bind((address, LOOPBACK_PORT))
                listener.listen()
                port = self.open(LOOPBACK_PORT)
                listener.accept()[0].close()  # The command tries the port first.
                with socket.create_connection(("127.0.0.1", port), DEADLINE), listener.accept()[0] as served:
                    served.sendall(b"hello")
                    client_has_gone = served.dup()
                with client_has_gone, self.assertRaises(ConnectionError):
                    while True:
                        client_has_gone.sendall(b"a stream that never ends")

    def test_outlasts_a_release(self):
        port = self.open(EXPOSED)
        self.assertEqual(call(OUTSIDE, "127.0.0.1", port), "shop-db-0 saw 127.0.0.1")
        self.first.shoal("up", "-y", "-", stdin=compose("shop", db=server(self.first)))
        self.addCleanup(self.first.shoal, "up", "-y", "-", stdin=compose("shop", db=server(self.second)))
        self.hears(OUTSIDE, "127.0.0.1", port, "shop-db-0 saw")

    def test_stays_with_the_old_replica_while_its_successor_starts_beside_it(self):
        port = self.open(EXPOSED)
        check = {"test": ["CMD", "false"], "start_period": "1h"}
        silent = server(self.second, command=["sleep", "1000"], healthcheck=check)
        self.first.shoal("up", "-y", "-d", "-", stdin=compose("shop", db=silent))
        self.addCleanup(self.first.shoal, "up", "-y", "-", stdin=compose("shop", db=server(self.second)))
        self.until(lambda: len(self.second.containers()) == 2, "the successor runs")
        self.assertEqual(call(OUTSIDE, "127.0.0.1", port), "shop-db-0 saw 127.0.0.1")

    def test_removing_a_token_ends_its_connections(self):
        token = self.first.shoal("access", "add", "dev", "--role", "admin").out.strip()
        variables = {"SHOAL_ADDR": f"unix://{self.first.agent.socket}", "SHOAL_API_TOKEN": token}
        _, port = self.enterContext(forward(self.first.agent, "db", f":{ECHO}", variables))
        with socket.create_connection(("127.0.0.1", port), DEADLINE) as line:
            line.sendall(b"x")
            self.assertEqual(line.recv(1), b"x")
            self.first.shoal("access", "rm", "dev")
            with contextlib.suppress(ConnectionResetError):
                self.assertEqual(line.recv(1), b"")

    def test_refuses_a_wrong_port_and_a_token_that_may_not_exec(self):
        ran = self.first.agent.cli("forward", "db", ":1234")
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("cannot connect to its port 1234: Connection refused", ran.err)
        for ports in ("0", "70000", "a:1", "1:2:3", "53/udp"):
            self.assertEqual(self.first.agent.cli("forward", "db", ports).code, 2, ports)
        for name, rights in (("reader", ["--role", "read"]), ("blog", ["--role", "deploy", "--project", "blog"])):
            token = self.first.shoal("access", "add", name, *rights).out.strip()
            ran = self.first.agent.cli("forward", "shop/db", f":{ECHO}", env={"SHOAL_API_TOKEN": token})
            self.assertEqual((ran.code, ran.out), (1, ""), ran)


if __name__ == "__main__":
    main()
