"""Ten projects as people have them at home and at work, each brought up unchanged, used, and used again after
something broke. Their files are in tests/fixtures/stacks, their servers are those of tests/images.

In a world of its own (scripts/lab), with the demo's hosts. A failure shows what the services wrote.
"""
import contextlib
import os
import poplib
import shutil
import smtplib
import socket

from cluster import Failed
from harness import main, until
from real_nodes import RealNodes
from stack import Stack

STACKS = os.path.join(os.environ["SHOAL_SOURCE_DIR"], "tests/fixtures/stacks")


class Stacks(RealNodes):
    HOSTS = ("n1", "n2", "n3")

    @contextlib.contextmanager
    def stack(self, name):
        """Brought up from a copy of its folder, where containers may write; taken down whatever happens."""
        folder = shutil.copytree(os.path.join(STACKS, name), os.path.join(self.folder, name))
        one = Stack(name, folder, self.members)
        try:
            one.shoal("up", "-y", "--timeout", "150s", folder)
            yield one
            one.shoal("down", "-y", "-v", folder)
            self.assertEqual(one.containers(), {})
        except (AssertionError, Failed, OSError) as wrong:
            logs = self.members[-1].agent.cli("logs", name, "-n", "30")
            raise AssertionError(f"{wrong}\n== {name} wrote\n{logs.out}{logs.err}") from wrong
        finally:
            self.members[0].agent.cli("down", "-y", "-v", folder, timeout=180)

    def test_wiki(self):
        with self.stack("wiki") as wiki:
            wiki.tell("front", "start", "it's a page")
            wiki.says("front", "start", "it's a page")
            wiki.is_settled()
            wiki.power_cut("db")
            wiki.says("front", "start", "it's a page")
            # Without -v its pages are kept.
            wiki.shoal("down", "-y", wiki.folder)
            wiki.shoal("up", "-y", wiki.folder)
            wiki.says("front", "start", "it's a page")
            self.nginx_reloads_its_configuration(wiki)

    def nginx_reloads_its_configuration(self, wiki):
        def configure(directive):
            with open(os.path.join(wiki.folder, "nginx.conf"), "w") as file:
                file.write(f"server {{ listen 80; location / {{ {directive}; }} }}\n")
            return self.members[0].agent.cli("up", "-y", wiki.folder, timeout=180)

        with open(os.path.join(wiki.folder, "compose.override.yaml"), "w") as file:
            file.write("services: {front: {x-shoal: {on_change: {signal: SIGHUP, check: nginx -t}}}}\n")
        before = wiki.containers()
        ran = configure("return 200 reloaded")
        self.assertEqual(ran.code, 0, ran)
        wiki.says("front", "", "reloaded")
        ran = configure("nonsense")
        self.assertEqual(ran.code, 4, ran)
        self.assertIn("unknown directive", " ".join(ran.err.split()))
        wiki.says("front", "", "reloaded")
        self.assertEqual(wiki.containers(), before)

    def test_photos(self):
        with self.stack("photos") as photos:
            photos.tell("server", "cat.jpg", "a cat")
            photos.says("server", "cat.jpg.txt",
                        "seen 51e467415607798220a3776f6ae1a2a09ddc7e5dcdc955d685477b4cf05ade22\n")
            photos.is_settled()
            photos.restart("server")
            photos.says("server", "cat.jpg", "a cat")
            kept = os.stat(os.path.join(photos.folder, "library/cat.jpg"))
            self.assertEqual((kept.st_uid, kept.st_gid), (1000, 1000))

    def test_shop(self):
        with self.stack("shop") as shop:
            shop.tell("shop", "basket/ann", "tea")
            shop.tell("shop", "orders/ann", "", "POST")
            shop.says("shop", "orders", "tea")
            shop.is_settled()
            shop.restart("db")
            shop.says("shop", "orders", "tea")

    def test_monitoring(self):
        with self.stack("monitoring") as monitoring:
            def counts():
                return {target: int(count) for target, count in
                        (line.split() for line in monitoring.ask("collector", "").splitlines())}

            until(lambda: len(counts()) == 2, "both targets answer")
            monitoring.is_settled()
            before = counts()
            monitoring.restart("collector")
            until(lambda: all(count > before[target] for target, count in counts().items()), "it goes on counting")
            self.assertNotIn("monitoring/debug", [job["name"] for job in self.members[1].ask("ls")])

    def test_forge(self):
        with self.stack("forge") as forge:
            forge.tell("forge", "build.sh", 'echo "$1: $((6 * 7))"')
            forge.says("forge", "build.sh.log", "built here: 42\n")
            forge.is_settled()
            forge.restart("runner")
            forge.tell("forge", "again.sh", "echo again")
            forge.says("forge", "again.sh.log", "again\n")

    def test_chat(self):
        with self.stack("chat") as chat:
            doors = [(host, ports[0]) for host, ports in chat.doors("chat")]
            self.assertEqual(len(set(doors)), 2, doors)
            with contextlib.ExitStack() as open_doors:
                # The service has no health check, so `up` does not wait until it listens.
                clients = []

                def connect():
                    clients.append(open_doors.enter_context(socket.create_connection(doors[len(clients)], 10)))
                    return len(clients) == len(doors)
                until(connect, "both replicas listen")
                ann, ben = clients
                ann.sendall(b"hello\n")
                self.assertEqual(ben.makefile().readline(), "hello\n")
            chat.is_settled()
            chat.power_cut("redis")
            chat.power_cut("chat")

            def remembers():
                for host, ports in chat.doors("chat"):  # Elsewhere by now, maybe.
                    with socket.create_connection((host, ports[0]), 10) as late:
                        return late.makefile().readline() == "hello\n"
                return False
            until(remembers, "who comes later hears of it")

    def test_automation(self):
        with self.stack("automation") as home:
            home.tell("home", "door", "open", "POST")
            home.says("home", "light", "on")
            with open(os.path.join(home.folder, "config/home.log"), encoding="utf-8") as log:
                self.assertEqual(log.read(), "door open\nlight on\n")
            self.assertEqual(home.inside("log", "cat", "/config/home.log"), "door open\nlight on")
            home.is_settled()
            home.restart("broker")
            home.says("home", "light", "on")

    def test_queue(self):
        with self.stack("queue") as queue:
            def ask(query):
                return queue.inside("db", "psql", "-U", "postgres", "-Atc", query)

            ask("insert into jobs (word) select 'job' || n from generate_series(1, 12) n")
            until(lambda: ask("select count(*) from jobs where answer like 'JOB%'") == "12", "all are done")
            self.assertGreater(int(ask("select count(distinct worker) from jobs")), 1)
            queue.is_settled()
            queue.power_cut("db")
            ask("insert into jobs (word) values ('late')")
            until(lambda: ask("select answer from jobs where word = 'late'") == "LATE", "they go on")

    def test_search(self):
        with self.stack("search") as search:
            search.says("search", "?q=fish", "")
            search.shoal("up", "-y", "--profile", "tools", search.folder)
            search.says("search", "?q=fish", "fish")
            search.is_settled("--profile", "tools")
            search.is_settled()
            search.restart("search")
            search.says("search", "?q=turns", "birds")

    def test_mail(self):
        with self.stack("mail") as mail:
            ((host, ports),) = mail.doors("smtp")
            self.assertEqual(ports, [25, 587])
            for port in ports:
                with smtplib.SMTP(host, port, timeout=10) as door:
                    door.sendmail("eve@example.org", "ann@example.org", f"Subject: by {port}\n\nhello\n")
            with smtplib.SMTP(host, timeout=10) as door, self.assertRaises(smtplib.SMTPRecipientsRefused):
                door.sendmail("eve@example.org", "nobody@example.org", "hello")

            def letters():
                ((host, ports),) = mail.doors("pop3")
                box = poplib.POP3(host, ports[0], timeout=10)
                box.user("ann")
                count, _ = box.stat()
                box.quit()
                return count
            until(lambda: letters() == 2, "both are there")
            mail.is_settled()
            mail.restart("pop3")
            until(lambda: letters() == 2, "both are there still")


if __name__ == "__main__":
    main()
