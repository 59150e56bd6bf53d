"""Real servers out of one ordinary Compose file: they come up, keep what they are told over all that happens
to their node, and answer by name from another. The images are those of tests/images.

In a world of its own (scripts/lab), with the demo's hosts. A failure shows what the services wrote.
"""
import contextlib
import os
import subprocess
import urllib.request

import host_resolver
from cluster import Failed
from harness import main, until
from real_nodes import RealNodes

PASSWORD = "it's a $ecret"
SHOP = """
name: shop
services:
  web:
    image: nginx:1
    restart: always
    ports: ["8080:80"]
    configs: [{source: page, target: /usr/share/nginx/html/index.html}]
    deploy: &there {placement: {constraints: [node.hostname == n1]}}
  cache:
    image: redis:7
    restart: always
    command: redis-server --appendonly yes --appendfsync always
    environment: &edition {EDITION: "1"}
    volumes: ["cache:/data"]
    healthcheck: {test: redis-cli ping, start_interval: 1s, start_period: 1m}
    deploy: *there
  mariadb:
    image: mariadb:10
    restart: always
    environment: {<<: *edition, MARIADB_ROOT_PASSWORD: "it's a $$ecret", MARIADB_DATABASE: shop}
    configs: [{source: table, target: /docker-entrypoint-initdb.d/table.sql}]
    volumes: ["mariadb:/var/lib/mysql"]
    healthcheck: {test: mariadb-admin -h 127.0.0.1 ping, start_interval: 1s, start_period: 1m}
    deploy: *there
  postgres:
    image: postgres:15
    restart: always
    environment: {<<: *edition, POSTGRES_PASSWORD_FILE: /run/secrets/postgres}
    secrets: [postgres]
    configs: [{source: table, target: /docker-entrypoint-initdb.d/table.sql}]
    volumes: ["postgres:/var/lib/postgresql/data"]
    healthcheck: {test: pg_isready -h 127.0.0.1 -U postgres, start_interval: 1s, start_period: 1m}
    deploy: *there
  # Whoever asks them: the same images have the programs for it.
  books: &elsewhere
    image: mariadb:10
    command: sleep infinity
    restart: always
    stop_signal: SIGKILL
    deploy: {placement: {constraints: [node.hostname == n2]}}
  letters: {<<: *elsewhere, image: "postgres:15"}
configs:
  page: {content: "edition 1"}
  table: {content: "create table visits (number int primary key);"}
secrets: {postgres: {file: ./password}}
volumes: {cache: {}, mariadb: {}, postgres: {}}
"""
KEEPERS = ("cache", "mariadb", "postgres")
# Each says how many visits there were, this one included; twice the same counts once.
REDIS = """exec 3<>/dev/tcp/cache/6379
    printf 'SADD visits {0}\\r\\nSCARD visits\\r\\nQUIT\\r\\n' >&3
    sed -n 's/\\r//; 2s/://p' <&3"""
MARIADB = """mariadb -h mariadb -u root --password="$PASSWORD" -N shop -e '
    insert ignore into visits values ({0}); select count(*) from visits'"""
POSTGRES = """PGPASSWORD="$PASSWORD" psql -h postgres -U postgres -qAt -c '
    insert into visits values ({0}) on conflict do nothing; select count(*) from visits'"""
# As Nginx Proxy Manager and the official image do it: every listed name server goes into `resolver`.
PROXY = """
name: proxy
services:
  front:
    image: nginx:1
    ports: ["8081:80"]
    stop_signal: SIGKILL
    command:
      - sh
      - -c
      - |
        servers=$$(sed -n 's/^nameserver //p' /etc/resolv.conf | xargs)
        echo "server { listen 80; resolver $$servers valid=1s;" \\
            'location / { set $$to $$arg_to; proxy_pass http://$$to/index.html; } }' >/etc/nginx/conf.d/default.conf
        exec nginx -g 'daemon off;'
  back:
    image: nginx:1
    stop_signal: SIGKILL
    configs: [{source: page, target: /usr/share/nginx/html/index.html}]
    networks: {default: {aliases: [%s]}}
configs: {page: {content: behind}}
""" % ", ".join(f"name{number}" for number in range(50))
# What is wrong with a service, and what its server says of that.
BAD = {
    "image: mariadb:10, environment: {MYSQL_ROOT_PASSWORD: x}, tmpfs: [/run], healthcheck: {test: mariadb-admin ping}":
        "Bind on unix socket: No such file or directory",
    "image: mariadb:10": "You need to specify one of MARIADB_ROOT_PASSWORD",
    "image: postgres:15": "You must specify POSTGRES_PASSWORD",
}


class Servers(RealNodes):
    HOSTS = ("n1", "n2")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.first, cls.second = cls.members

    @contextlib.contextmanager
    def telling(self, project, *services):
        """What fails in here is told with the last words of these."""
        try:
            yield
        except (AssertionError, Failed) as wrong:
            logs = "\n".join(f"== {name} wrote\n" + self.second.agent.cli("logs", f"{project}/{name}", "-n", "30").out
                             for name in services)
            raise AssertionError(f"{wrong}\n{logs}") from wrong

    def up(self, text):
        path = os.path.join(self.folder, "compose.yaml")
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        # Given up by itself, so that it says what it waited for.
        return self.second.agent.cli("up", "-y", "--timeout", "3m", path, timeout=240)

    def ask(self, service, script):
        """What a program says beside this service, on the other node."""
        (pid,) = [pid for name, pid in self.second.containers().items() if f"shop-{service}." in name]
        ran = subprocess.run(["nsenter", "--target", str(pid), "--mount", "--net", "--root", "/bin/bash", "-c", script],
                             env={"PATH": "/usr/lib/postgresql/15/bin:/usr/bin", "PASSWORD": PASSWORD}, text=True,
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False, timeout=60)
        return ran.stdout.strip()

    def visit(self, number, edition):
        """All keepers still know all visits, and take another; the page is that of this edition."""
        for name, through, script in (("cache", "letters", REDIS), ("mariadb", "books", MARIADB),
                                      ("postgres", "letters", POSTGRES)):
            said = ""

            def counts():
                nonlocal said
                said = self.ask(through, script.format(number))
                return said == str(number)

            with self.telling("shop", name):
                try:
                    until(counts, f"{name} counts {number}")
                except AssertionError:
                    self.fail(f"{name} was to count {number} visits, and said: {said}")
        with self.telling("shop", "web"), \
                urllib.request.urlopen(f"http://{self.first.host.address}:8080", timeout=10) as page:
            self.assertEqual(page.read().decode(), f"edition {edition}")

    def test_data_outlives_a_change_a_killed_agent_and_a_power_cut(self):
        with open(os.path.join(self.folder, "password"), "w", encoding="utf-8") as file:
            file.write(PASSWORD)
        self.addCleanup(self.second.shoal, "down", "-y", "-p", "shop")
        with self.telling("shop", "web", *KEEPERS):
            ran = self.up(SHOP)
            self.assertEqual(ran.code, 0, ran)
        self.visit(1, edition=1)

        with self.telling("shop", "web", *KEEPERS):
            ran = self.up(SHOP.replace("edition 1", "edition 2").replace('EDITION: "1"', 'EDITION: "2"'))
            self.assertEqual(ran.code, 0, ran)
        self.visit(2, edition=2)

        before = self.first.containers()
        self.first.agent.kill()
        self.visit(3, edition=2)
        self.first.agent.start()
        self.cluster.wait("all see all alive", self.cluster.all_alive)
        self.visit(4, edition=2)
        self.assertEqual(self.first.containers(), before, "they ran on")

        self.first.kill_tree()
        self.first.agent.start()
        with self.telling("shop", "web", *KEEPERS):
            for name in ("web", *KEEPERS):
                self.cluster.wait(f"{name} is back", lambda: self.cluster.healthy(self.first, job=f"shop/{name}"))
        self.visit(5, edition=2)

    def test_nginx_with_the_resolvers_of_resolv_conf_finds_its_upstream_every_time(self):
        host_resolver.serve()
        self.addCleanup(self.second.shoal, "down", "-y", "-p", "proxy")
        with self.telling("proxy", "front", "back"):
            ran = self.up(PROXY)
            self.assertEqual(ran.code, 0, ran)

            def page(number):
                try:
                    with urllib.request.urlopen(f"http://{self.first.host.address}:8081/?to=name{number % 50}",
                                                timeout=30) as answer:
                        return answer.read().decode()
                except OSError as error:
                    return str(error)

            until(lambda: page(0) == "behind", "both listen")
            self.assertEqual([text for text in map(page, range(1000)) if text != "behind"], [])

    def test_what_a_server_lacks_is_told_in_its_own_words(self):
        self.addCleanup(self.second.shoal, "down", "-y", "-p", "bad")
        for number, (service, words) in enumerate(BAD.items()):
            # A name for each: what an image wants kept is kept for its service, and would serve the next.
            name = f"it{number}"
            with self.subTest(service), self.telling("bad", name):
                ran = self.up(f"name: bad\nservices: {{{name}: {{{service}}}}}")
                self.assertEqual(ran.code, 4, ran)
                self.assertIn(words, ran.err)


if __name__ == "__main__":
    main()
