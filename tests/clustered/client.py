"""Runs in a container of the project, and uses the application through its usual client.

PUT /KEY answers with 200 once the application has acknowledged the write. GET /keys lists what it has stored, and
GET /members counts the members that work, as the application sees it. Each image has only one client library.
"""
import contextlib
import http.server
import json
import os
import random
import subprocess
import sys

TIMEOUT = 5
NUMBERS = (1, 2, 3)


class Etcd:
    def etcdctl(self, *words):
        endpoints = ",".join(f"etcd{number}:2379" for number in NUMBERS)
        return subprocess.check_output(["etcdctl", "--endpoints", endpoints, *words], text=True)

    def write(self, key):
        self.etcdctl("put", key, "value")

    def keys(self):
        return self.etcdctl("get", "--prefix", "--keys-only", "key").split()

    def members(self):
        return sum(one["health"] for one in json.loads(self.etcdctl("endpoint", "health", "--cluster", "-w", "json")))


class Sentinel:
    def __init__(self):
        import redis
        self.client = redis.Sentinel([(f"sentinel{number}", 26379) for number in NUMBERS], socket_timeout=TIMEOUT)
        self.master = self.client.master_for("main", decode_responses=True)

    def write(self, key):
        _, copies = self.master.pipeline(transaction=False).set(key, "value").wait(1, 2000).execute()
        if not copies:
            self.master.connection_pool.disconnect()
            raise ConnectionError("no replica has confirmed the write")

    def keys(self):
        return self.master.keys()

    def members(self):
        """The Sentinels that see the master, both replicas and both other Sentinels at work."""
        def sees_all(sentinel):
            replicas = [one for one in sentinel.sentinel_slaves("main") if one["master-link-status"] == "ok"]
            seen = [sentinel.sentinel_master("main"), *replicas, *sentinel.sentinel_sentinels("main")]
            return [one["flags"] for one in seen] == ["master", "slave", "slave", "sentinel", "sentinel"]
        return sum(map(sees_all, self.client.sentinels))


class RedisCluster:
    def connect(self):
        import redis
        return redis.RedisCluster(f"redis{random.choice(NUMBERS)}", socket_timeout=TIMEOUT, decode_responses=True)

    def write(self, key):
        with self.connect() as client:
            client.set(key, "value")

    def keys(self):
        with self.connect() as client:
            return client.keys(target_nodes=client.PRIMARIES)

    def members(self):
        with self.connect() as client:
            states = client.cluster_info(target_nodes=client.PRIMARIES).values()
        return sum(one["cluster_state"] == "ok" and one["cluster_slots_ok"] == "16384" for one in states)


class RabbitMq:
    @contextlib.contextmanager
    def channel(self, numbers=NUMBERS):
        import pika
        login = pika.PlainCredentials("app", os.environ["PASSWORD"])
        servers = [pika.ConnectionParameters(f"rabbit{number}", credentials=login, socket_timeout=TIMEOUT)
                   for number in random.sample(numbers, len(numbers))]
        with pika.BlockingConnection(servers) as connection:
            yield connection.channel()

    def write(self, key):
        with self.channel() as channel:
            channel.confirm_delivery()
            channel.basic_publish("", "keys", key, mandatory=True)

    def keys(self):
        """The messages are not acknowledged, so they return to the queue."""
        with self.channel() as channel:
            return [body.decode() for body in iter(lambda: channel.basic_get("keys")[2], None)]

    def members(self):
        """Every member must know the queue that the first one has declared."""
        for number in NUMBERS:
            with self.channel([number]) as channel:
                channel.queue_declare("keys", passive=number > 1, durable=True, arguments={"x-queue-type": "quorum"})
        return len(NUMBERS)


class ZooKeeper:
    @contextlib.contextmanager
    def session(self, numbers=NUMBERS):
        from kazoo.client import KazooClient
        with contextlib.closing(KazooClient([f"zoo{number}:2181" for number in numbers])) as client:
            client.start(TIMEOUT)
            try:
                yield client
            finally:
                client.stop()

    def write(self, key):
        with self.session() as client:
            client.create(f"/keys/{key}", makepath=True)

    def keys(self):
        with self.session() as client:
            client.sync("/keys")
            return client.get_children("/keys")

    def members(self):
        """Only a member of the quorum grants a session."""
        for number in NUMBERS:
            with self.session([number]):
                pass
        return len(NUMBERS)


class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self, action, *arguments):
        try:
            status, result = 200, getattr(self.server.application, action)(*arguments)
        except Exception as error:  # Each library has its own.
            status, result = 503, repr(error)
        self.send_response_only(status)
        self.end_headers()
        self.wfile.write(json.dumps(result).encode())

    def do_PUT(self):
        self.answer("write", self.path[1:])

    def do_GET(self):
        self.answer(self.path[1:])


if __name__ == "__main__":
    server = http.server.ThreadingHTTPServer(("", 8080), Handler)
    server.application = {"etcd": Etcd, "sentinel": Sentinel, "redis-cluster": RedisCluster, "rabbitmq": RabbitMq,
                          "zookeeper": ZooKeeper}[sys.argv[1]]()
    server.serve_forever()
