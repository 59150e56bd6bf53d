"""Passwords and tokens: Debian's own registry asks for them, and servers of tokens of every kind."""
import base64
import os
import ssl
import unittest
import urllib.parse

from debian import PASSWORD, PASSWORDS, Certificates, Registry, openssl, sign_token
from documents import Image
from harness import RegistryTest, serve

ANN = {"user": "ann", "password": PASSWORD}
BASIC = "Basic " + base64.b64encode(b"ann:open sesame&co").decode()


class Logins(RegistryTest):
    def setUp(self):
        super().setUp()
        self.image = Image(b"layer")
        plain = self.registry()
        plain.push(self.image)

    def registry(self, **more):
        registry = Registry(self.folder, **more)
        self.addCleanup(registry.close)
        return registry

    def test_a_password(self):
        file = os.path.join(self.folder, "htpasswd")
        with open(file, "w", encoding="ascii") as out:
            out.write(PASSWORDS)
        host = self.registry(auth={"htpasswd": {"realm": "r", "path": file}}).host
        client = self.client()
        answer = self.resolve(client, host)
        self.assertEqual("not_found", answer["code"])
        self.assertIn("library/web:1 does not exist, or needs a login", answer["detail"])
        answer = self.resolve(client, host, login={"user": "ann", "password": "wrong"})
        self.assertEqual("denied", answer["code"])
        self.assertIn("does not accept the login of ann", answer["detail"])
        self.assertIn("digest", self.resolve(client, host, login=ANN))
        self.assertEqual(b"layer", self.fetch(client, host, b"layer", login=ANN)["got"])

    def with_tokens(self, answer):
        """The registry's host, and the server its tokens are from, which answers with answer(handler, make)."""
        certificate, key = (os.path.join(self.folder, name) for name in ("token.crt", "token.key"))
        openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=tokens", "-keyout", key, "-out",
                certificate)
        server = self.false(lambda handler: answer(handler, lambda: sign_token("library/web", certificate, key)))
        host = self.registry(auth={"token": {
            "realm": server.url + "/token", "service": "registry", "issuer": "token server",
            "rootcertbundle": certificate}}).host
        return host, server

    @staticmethod
    def give(handler, token, name="token"):
        handler.answer(200, f'{{"{name}": "{token}", "expires_in": 300}}'.encode())

    def test_a_token_for_anybody_is_asked_for_once(self):
        host, server = self.with_tokens(lambda handler, make: self.give(handler, make()))
        client = self.client()
        fetches = [{"host": host, "repository": "library/web", "digest": name, "size": len(data), "type": "layer",
                    "file": self.new_file()} for name, data in self.image.blobs.items()
                   if data in (self.image.layer, self.image.config)] * 4
        for fetch in fetches:
            fetch["file"] = self.new_file()
        for answer in client.run(fetches):
            self.assertNotIn("code", answer)
        self.assertIn("digest", self.resolve(client, host))
        self.assertEqual(1, len(server.asked))
        asked = urllib.parse.parse_qs(urllib.parse.urlsplit(server.asked[0].path).query)
        self.assertEqual({"service": ["registry"], "scope": ["repository:library/web:pull"]}, asked)

    def test_passwords_go_by_get_and_where_that_is_not_known_by_post(self):
        def answer(handler, make):
            form = urllib.parse.parse_qs(handler.asked.form)
            if handler.command == "GET" and not knows_get:
                handler.answer(405)
            elif handler.command == "POST" and form.get("password") == [ANN["password"]]:
                self.give(handler, make(), "access_token")
            elif handler.command == "POST" and form.get("refresh_token") == ["of ann"]:
                self.give(handler, make())
            elif handler.command == "GET" and handler.headers["Authorization"] == BASIC:
                self.give(handler, make())
            else:
                handler.answer(401)

        host, server = self.with_tokens(answer)
        for knows_get, login, methods in (
                (False, ANN, ["GET", "POST"]), (True, ANN, ["GET"]), (True, {"identity_token": "of ann"}, ["POST"]),
                (True, {**ANN, "identity_token": "expired"}, ["POST", "GET"])):
            server.asked.clear()
            self.assertIn("digest", self.resolve(self.client(), host, login=login))
            self.assertEqual(methods, [asked.command for asked in server.asked])
        for login in ({"user": "ann", "password": "wrong"}, {"identity_token": "of bob"}):
            answer = self.resolve(self.client(), host, login=login)
            self.assertEqual("denied", answer["code"])
            self.assertIn("does not accept the login", answer["detail"])
        self.assertEqual("not_found", self.resolve(self.client(), host)["code"])

    def test_a_token_that_is_over_is_replaced_once(self):
        host, server = self.with_tokens(
            lambda handler, make: self.give(handler, make() if len(server.asked) == good else "over"))
        good = 2
        self.assertIn("digest", self.resolve(self.client(), host))
        self.assertEqual(2, len(server.asked))
        good = 0
        server.asked.clear()
        self.assertEqual("not_found", self.resolve(self.client(), host)["code"])
        self.assertEqual(2, len(server.asked))

    def test_a_password_is_not_sent_in_the_clear_because_somebody_says_so(self):
        certificates = Certificates(self.folder)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(*certificates.sign("server"))
        listener = self.false(lambda handler: handler.answer(200, b'{"token": "a"}'))
        registry = self.false(lambda handler: handler.answer(
            401, WWW_Authenticate=f'Bearer realm="{listener.url}"'), tls)
        self.write_hosts("registry.example", f'server = "{registry.url}"\nca = "{certificates.authority}"')
        answer = self.resolve(self.client(), "registry.example", login=ANN)
        self.assertEqual("refused", answer["code"])
        self.assertIn("wants the login sent to", answer["detail"])
        self.assertEqual([], listener.asked)

    def test_logins_are_for_the_registry_alone(self):
        def answer(handler):
            if handler.headers["Authorization"]:
                serve(self.image, handler)
            else:
                handler.answer(401, WWW_Authenticate='Basic realm="r"')

        mirror, registry = self.false(answer), self.false(answer)
        self.write_hosts("registry.example", f'server = "{registry.url}"\n[host."{mirror.url}"]')
        self.assertIn("digest", self.resolve(self.client(), "registry.example", login=ANN))
        self.assertEqual([None], [asked.headers["Authorization"] for asked in mirror.asked])
        self.assertEqual([None, BASIC], [asked.headers["Authorization"] for asked in registry.asked])
        registry.asked.clear()
        self.assertIn("digest", self.resolve(self.client(), "registry.example", mirror_logins={mirror.host: ANN}))
        self.assertEqual([], registry.asked)


if __name__ == "__main__":
    unittest.main()
