"""Registries that mean harm: each ends with a precise refusal, little memory, and a file no larger than the blob."""
import os
import ssl
import unittest

from debian import Certificates
from documents import MANIFEST, Image, digest
from harness import RegistryTest, serve

MEMORY_MAX = 64 << 10  # KiB, of the whole process
LAYER = os.urandom(1 << 20)


def endless(handler, status=200, **headers):
    """A body of which no end is said."""
    handler.answer(status, Content_Length=None, Transfer_Encoding="chunked", **headers)
    piece = b"10000\r\n" + b" " * 0x10000 + b"\r\n"
    while True:
        handler.wfile.write(piece)


class Hostile(RegistryTest):
    def expect(self, code, words, answer):
        self.assertEqual((code, True), (answer.get("code"), words in answer.get("detail", "")), answer)
        self.assertLess(answer["memory"], MEMORY_MAX)

    def test_bodies_without_end(self):
        def script(handler):
            if handler.command == "HEAD":
                handler.answer(405)
            else:
                endless(handler, status)

        registry = self.false(script)
        status = 200
        self.expect("refused", "more than the 4194304 bytes", self.resolve(self.client(), registry.host))
        for kind, most in ((MANIFEST, 5), ("layer", 5)):
            answer = self.fetch(self.client(), registry.host, b"small", kind)
            self.expect("refused", f"sends more than the {most} bytes", answer)
            self.assertEqual(b"", answer["got"])
        status = 404
        self.expect("not_found", "does not exist", self.resolve(self.client(), registry.host))

    def test_headers_without_end(self):
        def many(handler):
            handler.wfile.write(b"HTTP/1.1 200 OK\r\n")
            while True:
                handler.wfile.write(b"X-Header: " + b"a" * 1000 + b"\r\n")

        def long(handler):
            handler.wfile.write(b"HTTP/1.1 200 OK\r\nX-Header: ")
            while True:
                handler.wfile.write(b"a" * 65536)

        def again(handler):
            while True:
                handler.wfile.write(b"HTTP/1.1 100 Continue\r\n\r\n" * 1000)

        for script in (many, long, again):
            with self.subTest(script.__name__):
                self.expect("refused", "too many headers",
                            self.resolve(self.client(), self.false(script).host))

    def test_a_manifest_of_100_megabytes(self):
        registry = self.false(lambda handler: handler.answer(
            200, Content_Length=100 << 20, Content_Type=MANIFEST, Docker_Content_Digest=digest(b"")))
        self.expect("refused", "the limit is 4 MiB", self.resolve(self.client(), registry.host))
        registry.asked.clear()
        answer = self.client().run({"host": registry.host, "repository": "web", "digest": digest(b""),
                                    "size": 100 << 20, "type": MANIFEST, "file": self.new_file()})
        self.expect("too_large", "the limit is 4 MiB", answer)
        self.assertEqual([], registry.asked)

    def test_redirects_that_lead_nowhere(self):
        registry = self.false(lambda handler: handler.answer(302, Location=target))
        target = "/v2/library/web/manifests/1"
        self.expect("refused", "redirects more than 10 times", self.resolve(self.client(), registry.host))
        self.assertLess(len(registry.asked), 15)
        for target in (f"file://{self.new_file(b'{}')}", f"gopher://{registry.host}/"):
            self.expect("refused", "redirects to '", self.resolve(self.client(), registry.host))

    def test_a_redirect_from_https_to_http(self):
        certificates = Certificates(self.folder)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(*certificates.sign("server"))
        plain = self.false(lambda handler: handler.answer(200))
        registry = self.false(lambda handler: handler.answer(307, Location=plain.url + "/a?signature=s"), tls)
        self.write_hosts("registry.example", f'server = "{registry.url}"\nca = "{certificates.authority}"')
        answer = self.resolve(self.client(), "registry.example")
        self.expect("refused", f"redirects to '{plain.url}/a', which is not followed: it is not https", answer)
        self.assertEqual([], plain.asked)

    def test_a_redirect_takes_no_secret_along(self):
        image = Image(LAYER)
        storage = self.false(lambda handler: serve(image, handler))
        registry = self.false(lambda handler: handler.answer(307, Location=storage.url + handler.path)
                              if handler.headers["Authorization"] else
                              handler.answer(401, WWW_Authenticate='Basic realm="r"'))
        self.write_hosts("registry.example", f'server = "{registry.url}"\nheader = {{X-Key = "k"}}')
        ann = {"user": "ann", "password": "secret"}
        answer = self.fetch(self.client(), "registry.example", LAYER, begins=LAYER[:1000], login=ann)
        self.assertEqual(LAYER, answer["got"])
        self.assertEqual("k", registry.asked[0].headers["X-Key"])
        self.assertEqual([(None, None, "bytes=1000-")], [
            (asked.headers["Authorization"], asked.headers["X-Key"], asked.headers["Range"])
            for asked in storage.asked])
        # Nor does it tell its password because the storage asks for one.
        storage.script = lambda handler: handler.answer(401, WWW_Authenticate='Basic realm="r"')
        storage.asked.clear()
        answer = self.fetch(self.client(), "registry.example", LAYER, login=ann)
        self.expect("unavailable", "denies access to the content that the registry redirects to", answer)
        self.assertEqual({None}, {asked.headers["Authorization"] for asked in storage.asked})

    def test_lies(self):
        image = Image(LAYER)
        wrong = digest(b"another")
        for script, words in (
                (lambda handler: handler.answer(200, b"<html>log in here</html>", Content_Type="text/html"),
                 "is not responding like a registry"),
                (lambda handler: handler.answer(200, image.manifest, Docker_Content_Digest=wrong),
                 "does not match its digest"),
                (lambda handler: handler.answer(200, b"{}", Docker_Content_Digest=wrong, Content_Type="application/"
                                                "vnd.docker.distribution.manifest.v1+prettyjws"),
                 "rebuild the image and push it again"),
                (lambda handler: handler.answer(418), "like a registry: status 418")):
            self.expect("refused", words, self.resolve(self.client(), self.false(script).host))
        for script, words in (
                (lambda handler: handler.answer(200, b"x" * len(LAYER)),
                 "sends content that does not match sha256:"),
                (lambda handler: handler.answer(200, b"x", Content_Length=1 << 40), "wants to send 1099511627776"),
                (lambda handler: handler.answer(206, LAYER[7:], Content_Range="bytes 7-9/10"),
                 "sends a different range")):
            answer = self.fetch(self.client(), self.false(script).host, LAYER)
            self.expect("refused", words, answer)
            self.assertEqual(b"", answer["got"])

    def test_one_that_always_breaks_off_is_given_up(self):
        def script(handler):
            handler.answer(200, LAYER[:len(registry.asked)], Content_Length=len(LAYER))
            handler.close_connection = True

        registry = self.false(script)
        answer = self.fetch(self.client(), registry.host, LAYER)
        self.expect("unavailable", "the connection was lost", answer)
        self.assertEqual(5, registry.count("/blobs/"))
        self.assertEqual(LAYER[:len(answer["got"])], answer["got"])

    def test_what_is_no_longer_wanted_ends(self):
        stop = os.path.join(self.folder, "stop")

        def script(handler):
            with open(stop, "wb"):
                pass
            endless(handler)

        answer = self.client().run({
            "host": self.false(script).host, "repository": "web", "digest": digest(b""), "size": 1 << 40,
            "type": "layer", "file": self.new_file(), "until": stop})
        self.expect("unavailable", "cancelled", answer)

    def test_names_that_would_lead_elsewhere(self):
        client = self.client()
        registry = self.false(lambda handler: handler.answer(404))
        for wrong in ({"host": registry.host + "/b"}, {"host": "a@" + registry.host}, {"repository": "../x"},
                      {"repository": "a?b"}, {"repository": "/a"}, {"tag": "a/b"}, {"tag": ""},
                      {"digest": "sha256:../..", "file": self.new_file()}):
            answer = client.run({"host": registry.host, "repository": "web", "tag": "1", **wrong})
            self.assertEqual("malformed", answer.get("code"), wrong)
        self.assertEqual([], registry.asked)


if __name__ == "__main__":
    unittest.main()
