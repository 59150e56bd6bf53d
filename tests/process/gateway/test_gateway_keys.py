"""Every key and value of a route has its effect in HAProxy. One that has no case here fails the test."""
import base64
import concurrent.futures
import json
import pathlib
import re
import ssl
import time

from clients import NodeProgram, node_program
from gateway_fixture import GatewayTest, bearer, openssl, url_base64
from harness import free_port, main

REFERENCE = pathlib.Path(__file__).parents[3] / "docs/reference/gateway.md"
PORTS = {name: free_port() for name in ("other", "https", "h2c", "h2")}
FORWARD = {"service": "next", "port": PORTS["other"], "path": "/verify", "headers": ["Remote-User", "X-Token"]}
METHODS = {"basic": "users", "bearer": "tokens", "jwt": {"keys": "public"}, "forward": FORWARD}
CASES = []


def case(covered, **route):
    """Registers a check of the `covered` keys, which is called with a host that has this route."""
    def register(check):
        CASES.append((covered.split(), {"host": f"case{len(CASES)}.test", **route}, check))
        return check
    return register


def chunked(size):
    return {"headers": {"transfer-encoding": "chunked"}, "body": b"%x\r\n%s\r\n0\r\n\r\n" % (size, b"x" * size)}


def key_paths(value, prefix=""):
    for key, inner in value.items() if isinstance(value, dict) else ():
        yield prefix + key
        yield from key_paths(inner, f"{prefix}{key}.")


class Keys(GatewayTest):
    NAMES = ("n1", "n2")

    def accepted_keys(self, *path):
        """The keys below `path`, which the parser lists when it meets an unknown one."""
        route = {"qqqqqqqq": 1}
        for key in reversed(path):
            route = {key: route}
        text = json.dumps({"name": "shop", "services": {"web": self.service(route)}})
        error = " ".join(self.first.cli("config", "-f", "-", stdin=text.encode()).err.split())
        listed = re.search(r"unknown key \S+; expected ((?:\w+, )+\w+)", error)
        keys = listed[1].split(", ") if listed else []
        return {one for key in keys for one in self.accepted_keys(*path, key) or [".".join((*path, key))]}

    def assert_all_are_covered(self):
        page, wanted = REFERENCE.read_text(encoding="utf-8"), self.accepted_keys()
        rows = re.findall(r"^\| (`.*?) \|", page.split("## Routes")[1].split("\n## ")[0], re.M)
        self.assertEqual(set(re.findall(r"\w+", " ".join(rows))), {key.split(".")[0] for key in wanted})
        for key in ("protocol", "tls", "shard"):
            line = re.search(rf"^[|-] `{key}` (.*)", page, re.M)[1]
            wanted |= {f"{key}={value}" for value in re.findall(r"`(\w+)(?::NAME)?`", line)}
        self.assertEqual({key for covered, _, _ in CASES for key in covered}, wanted - {"protocol", "shard"})
        for covered, route, _ in CASES:
            self.assertLessEqual({key.split("=")[0] for key in covered}, set(key_paths(route)))

    def test_every_key(self):
        self.assert_all_are_covered()
        self.certificate, key = self.self_signed("own.example")
        base, tls = f"{self.root}/own.example", ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(base + ".crt", base + ".key")
        programs = [("serve", str(PORTS["h2c"]), *(node.ip for node in self.nodes))]
        for node in self.nodes:
            self.serve(node, PORTS["other"], "other")
            self.serve(node, PORTS["https"], "https", tls)
            programs.append(("serve-tls", str(PORTS["h2"]), node.ip, base))
        for arguments in programs:
            server = NodeProgram(self.root, "h2c_stream.js", *arguments)
            self.addCleanup(server.close)
            self.until(lambda: "listening" in server.read_log(), "the server listens")
        openssl("genrsa", "-out", f"{self.root}/signer", "2048")
        self.up({"web": self.service(*(route for _, route, _ in CASES)),
                 "next": self.service({"host": "weight.test", "port": PORTS["other"]})},
                files={"cert": self.certificate, "key": key, "tokens": "right",
                       "users": "a:" + openssl("passwd", "-apr1", "right").decode(),
                       "public": openssl("pkey", "-pubout", "-in", f"{self.root}/signer").decode()})
        for covered, route, check in CASES:
            with self.subTest(covered, route=route):
                self.until(lambda: self.status(route["host"], "/probe", source="127.0.9.9") != 503, "it is served")
                check(self, route["host"])

    def statuses(self, host, *paths):
        return [self.status(host, path) for path in paths]

    @case("host", host="*.wild.test")
    def host(self, _):
        self.assertEqual([self.status(one) for one in ("a.wild.test", "wild.test", "a.b.wild.test")], [200, 404, 404])

    @case("path protocol=http tls=off", path="/a", protocol="http", tls="off")
    def path(self, host):
        self.assertEqual(self.statuses(host, "/a", "/a/b", "/./a/.", "/ab", "/a/./../b"), [200, 200, 200, 404, 404])
        for url in ("/a/a%40b?x=100%", "/a/k%3Ax?n=%7E", "/a/./b", "/a/%3A"):
            self.assertEqual(self.get(host, url).echo["url"], url)

    @case("exact", path="/a", exact=True)
    def exact(self, host):
        self.assertEqual(self.statuses(host, "/a", "/a/b"), [200, 404])

    @case("prefix", path="/a", prefix=True)
    def prefix(self, host):
        self.assertEqual(self.statuses(host, "/ab", "/b"), [200, 404])

    @case("strip_path", path="/a", strip_path=True)
    def strip_path(self, host):
        seen = self.get(host, "/./a/b?c").echo
        self.assertEqual((seen["url"], seen["headers"]["x-forwarded-prefix"]), ("/b?c", "/a"))

    @case("rewrite_redirects", path="/app", strip_path=True, rewrite_redirects=True)
    def rewrite_redirects(self, host):
        self.assertEqual(self.get(host, "//app?x").headers["location"], "/app/?x")
        for sent, expected in {"/login": "/app/login", "/": "/app/", f"http://{host}/x": f"http://{host}/app/x",
                               "http://else.test/x": None, "//else.test/x": None, "next": None}.items():
            response = self.get(host, "/app/", {"reply-headers": json.dumps([["location", sent]])})
            self.assertEqual(response.headers["location"], expected or sent)

    @case("port", port=PORTS["other"])
    @case("weight", host="weight.test", weight=0)
    def other_server(self, host):
        self.until(lambda: self.tally(8, host) == {"other": 8}, "only the other server responds")

    @case("protocol=https", protocol="https", port=PORTS["https"], replica_hosts=True)
    def https(self, host):
        self.assertEqual([self.get(one).echo["name"] for one in (host, "0." + host)], ["https"] * 2)

    @case("protocol=h2c", protocol="h2c", port=PORTS["h2c"], max_body="6")
    @case("protocol=h2", protocol="h2", port=PORTS["h2"])
    def grpc(self, host):
        self.assertEqual(node_program("h2c_stream.js", "call", str(self.https_port), self.first.ip, host),
                         (0, "echo one\necho two\ngrpc-status 0\n"))

    @case("tls=auto", tls="auto")
    @case("tls=internal", tls="internal")
    def private_certificate(self, host):
        self.assertEqual((self.status(host), self.status(host, ca=self.shoal("cert", "ca").out)), (308, 200))

    @case("tls.cert tls.key", host="own.example", tls={"cert": "cert", "key": "key"})
    def own_certificate(self, host):
        self.assertEqual(self.status(host, ca=self.certificate), 200)

    @case("replica_hosts", replica_hosts=True)
    def replica_hosts(self, host):
        self.assertCountEqual([self.tally(4, f"{slot}.{host}") for slot in (0, 1)], [{"n1": 4}, {"n2": 4}])

    @case("timeout", timeout="100ms")
    def timeout(self, host):
        self.assertEqual(self.status(host, "/slow"), 504)

    @case("compress", compress=True)
    @case("compress", compress=True, cache="1h", max_body="1m")
    def compress(self, host):
        for kind, accepted, expected in (("css", "gzip", "gzip"), ("css", "identity", None), ("css", "gzip", "gzip"),
                                         ("event-stream", "gzip", None)):
            response = self.get(host, "/" + kind, {"accept-encoding": accepted, "reply-padding": 95000,
                                                   "reply-headers": json.dumps([["content-type", "text/" + kind]])})
            self.assertEqual((response.headers["content-encoding"], response.echo["url"]), (expected, "/" + kind))

    @case("headers.request headers.response", headers={"request": {"a": "1", "b": ""}, "response": {"c": "3"}})
    def headers(self, host):
        response = self.get(host, headers={"a": "0", "b": "2"})
        seen = response.echo["headers"]
        self.assertEqual((seen["a"], seen.get("b"), response.headers["c"]), ("1", None, "3"))

    @case("respond.status respond.type respond.body", respond={"status": 418, "type": "text/x", "body": "tea"})
    def respond(self, host):
        response = self.get(host)
        self.assertEqual((response.status, response.headers["content-type"], response.text), (418, "text/x", "tea"))

    @case("redirect", path="/old.pdf", strip_path=True, redirect="https://shop.test/new.pdf")
    def redirect(self, host):
        for rest in ("", "?x=1", "/", "/a?b"):
            self.assertEqual(self.get(host, "/old.pdf" + rest).headers["location"], "https://shop.test/new.pdf" + rest)

    @case("sticky", sticky=True)
    def sticky(self, host):
        first = self.get(host)
        cookie = {"cookie": first.headers["set-cookie"].split(";")[0]}
        self.assertEqual(self.tally(4, host, headers=cookie), {first.echo["name"]: 4})

    @case("shard=header", host="header.test", shard="header:u")
    @case("shard=cookie", host="cookie.test", shard="cookie:u")
    @case("shard=query", host="query.test", shard="query:u")
    @case("shard=path", host="path.test", shard="path")
    @case("shard=client", host="client.test", shard="client")
    def shard(self, host):
        def request(key):
            return {"header.test": {"headers": {"u": key}}, "cookie.test": {"headers": {"cookie": f"u={key}"}},
                    "query.test": {"path": f"/?u={key}"}, "path.test": {"path": f"/{key}"},
                    "client.test": {"source": f"127.0.4.{key}"}}[host]

        self.assertEqual({tuple(self.tally(3, host, **request(key))) for key in range(1, 13)}, {("n1",), ("n2",)})

    @case("auth.basic", auth={"basic": "users"})
    def basic(self, host):
        self.assertEqual([self.status(host, headers={"authorization": b"Basic " + base64.b64encode(login)})
                          for login in (b"a:right", b"a:wrong")], [200, 401])

    @case("auth.bearer", auth={"bearer": "tokens"})
    def bearer_token(self, host):
        self.assertEqual([self.status(host, headers=bearer(one)) for one in ("right", "wrong")], [200, 401])
        preflight = {"origin": "https://else.test", "access-control-request-method": "PUT"}
        self.assertEqual(self.status(host, headers=preflight, method="OPTIONS"), 401)

    @case("auth.jwt.keys auth.jwt.issuer auth.jwt.audience",
          auth={"jwt": {"keys": "public", "issuer": "id", "audience": "shop"}})
    def jwt(self, host):
        def status(**claims):
            parts = {"alg": "RS256"}, {"iss": "id", "aud": "shop", "exp": int(time.time()) + 3600, **claims}
            text = ".".join(url_base64(json.dumps(part).encode()) for part in parts)
            signature = openssl("dgst", "-sha256", "-sign", f"{self.root}/signer", stdin=text.encode())
            return self.status(host, headers=bearer(f"{text}.{url_base64(signature)}"))

        self.assertEqual([status(), status(iss="x"), status(aud="x")], [200, 401, 401])

    @case("auth.forward.service auth.forward.port auth.forward.path auth.forward.headers", auth={"forward": FORWARD})
    def forward(self, host):
        def admitted(*headers, body=None):
            return self.get(host, headers={"cookie": "in=1", "verify-headers": json.dumps(headers)}, body=body)

        login = self.get(host, headers={"verify-padding": 200_000})
        self.assertEqual((login.status, len(login.text) > 200_000), (302, True))
        self.assertEqual(admitted(["x-token", "t" * 8000], body=b"x" * 300_000).echo["headers"]["x-token"], "t" * 8000)
        self.assertIsNone(admitted(["set-cookie", "a=1"]).headers["set-cookie"])
        # Whether this token has room depends on how much of the body has arrived.
        tight = admitted(["x-token", "t" * 28_000], body=b"x" * 15_000)
        self.assertTrue(tight.status == 431 or "x-token" in tight.echo["headers"])

    @case("auth.forward.cookies", auth={"forward": {**FORWARD, "cookies": True}})
    def forward_cookies(self, host):
        wish = json.dumps([["set-cookie", "s=1"], ["set-cookie", "t=2"]])
        response = self.get(host, "/cookie", {"cookie": "in=1", "verify-headers": wish})
        self.assertEqual(response.headers.get_all("set-cookie"), ["a=b", "s=1", "t=2"])

    def preflight(self, host):
        headers = {"origin": "https://else.test", "access-control-request-method": "PUT", "remote-user": "root"}
        seen = self.get(host, headers=headers, method="OPTIONS").echo["headers"]
        self.assertEqual("remote-user" in seen, host != "forward.test")
        self.assertEqual({self.status(host, headers=headers), self.status(host, method="OPTIONS")},
                         {302 if host == "forward.test" else 401})

    for method, value in METHODS.items():
        case("auth.allow_preflight", host=f"{method}.test", auth={method: value, "allow_preflight": True})(preflight)

    @case("allow", allow=["127.0.5.0/24"])
    def allow(self, host):
        self.assertEqual([self.status(host, source=one) for one in ("127.0.5.1", "127.0.6.1")], [200, 403])

    @case("rate", rate="1/s")
    @case("rate", rate="1/m")
    @case("rate", rate="1/h")
    def rate(self, host):
        self.assertEqual(self.status(host), 200)
        self.until(lambda: 429 in self.statuses(host, "/", "/", "/"), "the rate is exceeded")

    @case("concurrent", concurrent=1)
    def concurrent_requests(self, host):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            both = [pool.submit(self.status, host, "/slow") for _ in range(2)]
            self.assertEqual(next(concurrent.futures.as_completed(both)).result(), 429)
            for replica in self.replicas.values():
                replica.release.set()
        self.until(lambda: self.status(host) == 200, "there is room again")

    @case("max_body", max_body="300000")
    def max_body(self, host):
        self.assertEqual([self.get(host, **chunked(size)).echo["size"] for size in (1, 300_000)], [1, 300_000])
        self.assertEqual(self.status(host, "/large", **chunked(300_001)), 413)
        self.assertFalse(any("/large" in replica.paths for replica in self.replicas.values()))
        for size in (300_001, 2**32 + 1):
            self.assertEqual(self.status(host, headers={"content-length": size}, method="POST"), 413)

    @case("cache", cache="1h")
    def cache(self, host):
        self.until(lambda: self.get(host).text == self.get(host).text, "the response is cached")

    @case("breaker", breaker=True)
    def breaker(self, host):
        self.replicas["n2"].status = 500
        self.until(lambda: set(self.statuses(host, *["/"] * 6)) == {200}, "n2 is left out")
        self.replicas["n2"].status = 200


if __name__ == "__main__":
    main()
