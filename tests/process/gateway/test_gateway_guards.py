"""Authentication, limits, blocks and the cache of the gateway."""
import base64
import collections
import concurrent.futures
import contextlib
import json
import os
import time

from gateway_fixture import GatewayTest, bearer, openssl, url_base64
from harness import main

# The hash of the password "U*U".
BCRYPT = "$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW"


def basic(user, password):
    return {"authorization": "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()}


def raw_signature(der):
    """The two numbers of an ECDSA signature, with 32 bytes each."""
    size = der[3]
    return b"".join(number[-32:].rjust(32, b"\0") for number in (der[4:4 + size], der[6 + size:]))


class Guards(GatewayTest):
    NAMES = ("n1", "n2")

    def test_a_path_stays_guarded_when_the_enclosing_service_is_removed(self):
        self.up({"web": self.service({"host": "shop.test", "auth": {"bearer": "tokens"}}),
                 "api": self.service({"host": "shop.test", "path": "/api"})}, {"tokens": "secret"})
        self.up({"app": self.service({"host": "shop.test", "path": "/blog"})}, project="blog")
        self.assertIn("would be open", " ".join(self.shoal("rm", "-y", "shop/web", code=6).err.split()))
        self.everywhere(401, "shop.test", "/blog")
        self.shoal("rm", "-y", "blog/app")
        self.shoal("rm", "-y", "shop/web")
        self.everywhere(404, "shop.test")
        self.assertEqual([self.status("shop.test", "/api", one) for one in ({}, bearer("secret"))], [401, 200])

    def test_basic_and_bearer(self):
        hashes = {user: openssl("passwd", scheme, "right").decode().strip() for user,
                  scheme in (("a", "-apr1"), ("s", "-6"))}
        users = "".join(f"{user}:{value}\r\n" for user, value in {**hashes, "b": BCRYPT}.items())
        routes = [{"host": "shop.test"}, {"host": "shop.test", "path": "/admin", "auth": {"basic": "users"}},
                  {"host": "api.test", "auth": {"bearer": "tokens"}}]
        self.route(*routes, files={"users": users, "tokens": "# comment\nfirst\n"})
        with open(f"{self.first.dir}/gateway/haproxy.cfg", encoding="utf-8") as file:
            self.assertRegex(file.read(), r"tune.lua.bool-sample-conversion normal\s+.endif\s+lua-load")
        spellings = ["/admin", "//admin", "/%61dmin/", "/x/../admin", "/x/%2e%2e/admin", "/admin%2Fx", "/admin;x",
                     "/admin/" + "x" * 9000, "/x%2F..%2Fadmin", "/admin/%zz"]
        self.assertEqual([self.status("shop.test", path) for path in spellings], [401] * 8 + [400] * 2)
        self.assertEqual(self.get("shop.test", "/?q=50%off%7E").echo["url"], "/?q=50%off%7E")
        self.assertEqual(self.get("shop.test", r"/x\..\admin?q=a\b").echo["url"], r"/x%5C..%5Cadmin?q=a\b")
        logins = [("a", "wrong"), ("a", "right"), ("a", "wrong"), ("s", "right"), ("b", "U*U"), ("x", "right")]
        self.assertEqual([self.status("shop.test", "/admin", basic(*login)) for login in logins],
                         [401, 200, 401, 200, 200, 401])
        self.assertEqual([self.status("api.test", headers=one) for one in ({}, bearer("x"), bearer("first"))],
                         [401, 401, 200])

        self.first.kill()
        self.assertEqual([self.status("shop.test", "/admin", basic("a", word)) for word in ("right", "other")],
                         [200, 503])
        self.first.start()

        self.route(*routes, files={"users": f"b:{BCRYPT}", "tokens": "second"})
        self.everywhere(200, "api.test", headers=bearer("second"))
        self.everywhere(401, "api.test", headers=bearer("first"))
        self.everywhere(401, "shop.test", "/admin", basic("a", "right"))

        ran = self.route(*routes, files={"users": "a:plain text", "tokens": "second"}, code=1)
        self.assertIn("line 1 is not USER:HASH", ran.err)
        self.everywhere(200, "shop.test", "/admin", basic("b", "U*U"))
        self.shoal("secret", "put", "route.shop.users", stdin=b"a:plain text")
        self.everywhere(503, "shop.test", "/admin", basic("b", "U*U"))
        self.shows(self.first, ["status"], "shop.test/admin", "line 1 is not USER:HASH")
        self.shoal("down", "-y", "-p", "shop")
        self.assertEqual(self.shoal("secret", "ls", "-q").out, "")

    def test_a_faulty_secret_keeps_only_its_unchanged_entries(self):
        self.route({"host": "shop.test", "auth": {"basic": "users"}},
                   {"host": "api.test", "auth": {"bearer": "tokens"}},
                   files={"users": f"a:{BCRYPT}\nb:{BCRYPT}", "tokens": "first"})
        self.everywhere(200, "shop.test", headers=basic("a", "U*U"))
        for name, value in {"users": f"b:{BCRYPT}\nc:plain", "tokens": "# first"}.items():
            self.shoal("secret", "put", f"route.shop.{name}", stdin=value.encode())
        self.everywhere(503, "api.test", headers=bearer("first"))
        self.everywhere(401, "shop.test", headers=basic("a", "U*U"))
        self.everywhere(200, "shop.test", headers=basic("b", "U*U"))
        self.shows(self.first, ["status"], "line 2 is not USER:HASH", "unchanged entries are still accepted")

    def test_down_removes_the_secret_of_a_route_that_was_dropped_before(self):
        self.route({"host": "shop.test", "auth": {"basic": "users"}}, files={"users": f"b:{BCRYPT}"})
        self.up({"web": self.service(image="web:2")})
        self.assertNotEqual(self.shoal("secret", "ls", "-q").out, "", "a rollback needs it")
        self.shoal("down", "-y", "-p", "shop")
        self.assertEqual(self.shoal("secret", "ls", "-q").out, "")

    def test_jwt(self):
        keys = {name: os.path.join(self.root, name) for name in ("RS256", "ES256", "other")}
        openssl("genrsa", "-out", keys["RS256"], "2048")
        for name in ("ES256", "other"):
            openssl("ecparam", "-genkey", "-name", "prime256v1", "-out", keys[name])
        public = b"".join(openssl("pkey", "-pubout", "-in", keys[name]) for name in ("RS256", "ES256")).decode()
        self.route({"host": "api.test", "auth": {"jwt": {"keys": "keys", "issuer": "id", "audience": "shop"}}},
                   files={"keys": public})
        now = int(time.time())

        def status(algorithm="RS256", key=None, **changes):
            claims = {name: value for name, value in {"iss": "id", "aud": "shop", "exp": now + 3600, **changes}.items()
                      if value}
            text = ".".join(url_base64(json.dumps(part).encode()) for part in ({"alg": algorithm}, claims))
            signature = b"" if algorithm == "none" else openssl("dgst", "-sha256", "-sign", keys[key or algorithm],
                                                                stdin=text.encode())
            signature = raw_signature(signature) if algorithm == "ES256" else signature
            return self.status("api.test", headers=bearer(f"{text}.{url_base64(signature)}"))

        self.assertEqual([status(), status("ES256"), status(aud=["x", "shop"])], [200] * 3)
        self.assertEqual([status(exp=now - 5), status(exp=None), status(nbf=now + 3600), status(iss="x"),
                          status(aud="x"),
                          status(aud=None), status("ES256", "other"), status("none"), self.status("api.test")],
                         [401] * 9)

    def test_forward_authentication(self):
        forward = {"service": "login", "port": self.app_port, "path": "/verify", "headers": ["Remote-User"]}
        self.up({"web": self.service({"host": "shop.test", "auth": {"forward": forward}}), "login": self.service()})
        self.everywhere(302, "shop.test")
        self.assertEqual(self.get("shop.test", "/p?q").headers["location"], "https://login.test/?to=/p?q")
        admitted = self.get("shop.test", headers={"cookie": "in=1", "remote-user": "root", "remote_user": "root"},
                            body=b"x")
        self.assertEqual([value for name, value in admitted.echo["headers"].items() if "remote" in name], ["u1"])
        self.shoal("rm", "-y", "shop/login")
        self.everywhere(503, "shop.test", headers={"cookie": "in=1"})

    def test_addresses(self):
        self.route({"host": "shop.test"}, {"host": "office.test", "allow": ["127.0.5.0/24"]},
                   {"host": "secure.test", "tls": "auto"})
        claim = {"x-forwarded-for": "127.0.4.4, 127.0.5.9", "x-forwarded-proto": "https"}
        self.assertEqual([self.status("office.test", source="127.0.5.9"), self.status("office.test"),
                          self.status("office.test", headers=claim)], [200, 403, 403])
        self.shoal("gateway", "set", "trusted=127.0.6.1")
        self.everywhere(200, "office.test", headers=claim, source="127.0.6.1")
        self.assertEqual([self.status("secure.test", headers=claim, source=one) for one in ("127.0.6.1", "127.0.6.2")],
                         [200, 308])

        def status_on(connection):
            connection.request("GET", "/")
            response = connection.getresponse()
            response.read()
            return response.status

        with contextlib.closing(self.connect("shop.test", source="127.0.7.7")) as kept:
            self.assertEqual(status_on(kept), 200)
            self.shoal("block", "127.0.7.9/24")
            self.everywhere(403, "shop.test", source="127.0.7.8")
            self.assertEqual((status_on(kept), self.status("shop.test")), (403, 200))
        self.assertEqual(self.shoal("block", "ls", "-q").out, "127.0.7.0/24\n")
        self.shoal("block", "127.0.7.0/24", "--for", "1s")
        self.everywhere(200, "shop.test", source="127.0.7.8")
        self.shoal("block", "127.0.8.1")
        self.everywhere(403, "shop.test", source="127.0.8.1")
        self.shoal("unblock", "127.0.8.1")
        self.everywhere(200, "shop.test", source="127.0.8.1")
        self.assertIn("not an address", self.first.cli("block", "1.2.3.4;show info").err)

    def test_limits(self):
        routes = [{"host": "rate.test", "rate": "5/h"}, {"host": "busy.test", "concurrent": 4},
                  {"host": "body.test", "max_body": "1000"}]
        self.route(*routes)
        self.assertEqual([self.status("rate.test") for _ in range(8)], [200] * 5 + [429] * 3)
        self.route(*routes, {"host": "new.test"})
        self.everywhere(429, "rate.test")
        self.assertEqual(self.status("rate.test", source="127.0.8.2"), 200)

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            slow = [pool.submit(self.status, "busy.test", "/slow") for _ in range(4)]
            self.until(lambda: sum(one.paths.count("/slow") for one in self.replicas.values()) == 4,
                       "four are in progress")
            self.assertEqual(self.status("busy.test"), 429)
            for replica in self.replicas.values():
                replica.release.set()
            self.assertEqual([one.result() for one in slow], [200] * 4)

        self.assertEqual([self.status("body.test", body=body) for body in (None, b"x" * 1000, b"x" * 1001)],
                         [200, 200, 413])

    def test_breaker_and_cache(self):
        self.route({"host": "breaker.test", "breaker": True}, {"host": "cache.test", "cache": "60s"})

        def is_cached(path, headers=None):
            return self.get("cache.test", path, headers).text == self.get("cache.test", path, headers).text

        self.assertEqual([is_cached("/"), is_cached("/cookie"), is_cached("/c", {"cookie": "a=b"}),
                          is_cached("/", bearer("x"))],
                         [True, False, False, False])
        self.replicas["n2"].status = 500
        self.until(lambda: collections.Counter(self.status("breaker.test") for _ in range(6)) == {200: 6},
                   "n2 is left out")
        self.replicas["n2"].status = 200
        self.until(lambda: "n2" in self.tally(2, "breaker.test"), "n2 is tried again")


if __name__ == "__main__":
    main()
