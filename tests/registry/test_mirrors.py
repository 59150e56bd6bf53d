"""Mirrors that are dead, slow, break off, are busy or lie: the image comes all the same, and they cost little."""
import os
import socket
import threading
import unittest

from documents import Image
from harness import RegistryTest, serve

HOST = "registry.example"


class Mirrors(RegistryTest):
    def setUp(self):
        super().setUp()
        self.image = Image(os.urandom(3 << 20))
        self.registry = self.false(self.with_ranges)

    def with_ranges(self, handler):
        part = handler.headers["Range"]
        name = handler.path.partition("?")[0].rpartition("/")[2]
        if not part:
            serve(self.image, handler)
            return
        begin = int(part.removeprefix("bytes=").removesuffix("-"))
        data = self.image.blobs[name]
        handler.answer(206, data[begin:], Content_Range=f"bytes {begin}-{len(data) - 1}/{len(data)}")

    def mirrored_by(self, *mirrors, more=""):
        tables = "".join(f'[host."{getattr(mirror, "url", mirror)}"]\n{more}\n' for mirror in mirrors)
        self.write_hosts(HOST, f'server = "{self.registry.url}"\n{tables}')

    def expect_whole(self, answer):
        self.assertNotIn("code", answer)
        self.assertEqual(self.image.layer, answer["got"])

    def test_the_first_is_asked_and_told_for_whom(self):
        first, second = (self.false(lambda handler: serve(self.image, handler)) for _ in range(2))
        self.mirrored_by(first, second)
        client = self.client()
        self.assertIn("digest", self.resolve(client, HOST))
        self.expect_whole(self.fetch(client, HOST, self.image.layer))
        self.assertEqual([], second.asked + self.registry.asked)
        self.assertTrue(all(asked.path.endswith("?ns=" + HOST) for asked in first.asked))

    def test_one_that_has_nothing_or_may_not_resolve(self):
        mirror = self.false(lambda handler: handler.answer(404))
        self.mirrored_by(mirror, more='capabilities = ["pull"]')
        client = self.client()
        self.assertIn("digest", self.resolve(client, HOST))
        self.assertEqual([], mirror.asked)
        self.expect_whole(self.fetch(client, HOST, self.image.layer))
        self.assertEqual(1, len(mirror.asked))

    def test_its_own_path_and_headers(self):
        mirror = self.false(lambda handler: serve(self.image, handler))
        self.mirrored_by(mirror.url + "/v2/hub", more='override_path = true\nheader = {X-Key = "k"}')
        self.assertIn("digest", self.resolve(self.client(), HOST))
        self.assertTrue(mirror.asked[0].path.startswith("/v2/hub/library/web/manifests/1"))
        self.assertEqual("k", mirror.asked[0].headers["X-Key"])

    def test_a_dead_one(self):
        with socket.socket() as nobody:
            nobody.bind(("127.0.0.1", 0))
            self.mirrored_by(f"http://127.0.0.1:{nobody.getsockname()[1]}")
            client = self.client()
            answer = self.fetch(client, HOST, self.image.layer)
            self.expect_whole(answer)
            self.assertEqual(1, len(answer["said"]))
            self.assertIn("Connection refused; trying " + self.registry.host, answer["said"][0])
            self.assertEqual([], self.fetch(client, HOST, self.image.config)["said"])

    def test_one_that_fails_costs_its_time_once(self):
        released = threading.Event()
        self.addCleanup(released.set)
        for name, script in (("fails", lambda handler: handler.answer(500)),
                             ("stalls", lambda handler: released.wait()),
                             ("too many requests", lambda handler: handler.answer(429, Retry_After=1000))):
            with self.subTest(name):
                mirror = self.false(script)
                self.mirrored_by(mirror)
                client = self.client(stalled_after=1)
                for data in (self.image.layer, self.image.config, self.image.layer):
                    self.assertEqual(data, self.fetch(client, HOST, data)["got"])
                self.assertEqual(1, len(mirror.asked))

    def test_one_that_breaks_off_is_gone_on_from(self):
        half = len(self.image.layer) // 2

        def script(handler):
            handler.answer(200, self.image.layer[:half], Content_Length=len(self.image.layer))
            handler.close_connection = True

        for honours_ranges in (True, False):
            with self.subTest(honours_ranges=honours_ranges):
                self.registry.script = self.with_ranges if honours_ranges else lambda handler: serve(
                    self.image, handler)
                self.registry.asked.clear()
                self.mirrored_by(self.false(script))
                self.expect_whole(self.fetch(self.client(), HOST, self.image.layer))
                self.assertEqual([f"bytes={half}-"], [asked.headers["Range"] for asked in self.registry.asked])

    def test_one_that_lies(self):
        for size in (len(self.image.layer), len(self.image.layer) + 1, len(self.image.layer) - 1):
            with self.subTest(size=size):
                self.mirrored_by(self.false(lambda handler: handler.answer(200, b"x" * size)))
                self.expect_whole(self.fetch(self.client(), HOST, self.image.layer))

    def test_part_of_a_liar_spoils_nothing(self):
        def script(handler):
            handler.answer(200, b"x" * (1 << 20), Content_Length=len(self.image.layer))
            handler.close_connection = True

        self.mirrored_by(self.false(script))
        self.expect_whole(self.fetch(self.client(), HOST, self.image.layer))

    def test_the_registrys_wish_to_be_left_alone_is_obeyed_and_said(self):
        def script(handler):
            if len(self.registry.asked) == 1:
                handler.answer(429, b'{"errors":[{"code":"TOOMANYREQUESTS","message":"slow down"}]}', Retry_After=1)
            else:
                serve(self.image, handler)

        self.registry.script = script
        self.mirrored_by()
        answer = self.fetch(self.client(), HOST, self.image.layer)
        self.expect_whole(answer)
        self.assertEqual(1, len(answer["said"]))
        self.assertRegex(answer["said"][0], r"too many requests \(TOOMANYREQUESTS: slow down\); "
                                            r"asks to wait until \d\d:\d\d:\d\d UTC")

    def test_a_limit_is_told_before_it_is_reached(self):
        left = "10;w=21600"
        self.registry.script = lambda handler: handler.answer(404, ratelimit_remaining=left)
        self.mirrored_by()
        self.assertEqual([], self.resolve(self.client(), HOST)["said"])
        left = "9;w=21600"
        self.assertEqual([self.registry.host + ": allows 9 more pulls for now"],
                         self.resolve(self.client(), HOST)["said"])

    def test_a_longer_wish_ends_the_call_and_is_not_tried_by_others(self):
        self.registry.script = lambda handler: handler.answer(
            *((503,) if handler.command == "HEAD" else (429,)), Retry_After=3600)
        self.mirrored_by()
        client = self.client()
        for _ in range(3):
            answer = self.resolve(client, HOST)
            self.assertEqual("unavailable", answer["code"])
            self.assertRegex(answer["detail"], r"asks to wait until \d\d:\d\d:\d\d UTC")
        self.assertEqual(1, len(self.registry.asked))
        # One limit is not the other.
        self.assertEqual("unavailable", self.fetch(client, HOST, self.image.layer)["code"])
        self.assertEqual(2, len(self.registry.asked))

    def test_a_registry_that_recovers(self):
        def script(handler):
            if len(self.registry.asked) < 4:
                handler.answer(502, b"<html>bad gateway</html>")
            else:
                serve(self.image, handler)

        self.registry.script = script
        self.mirrored_by()
        answer = self.fetch(self.client(), HOST, self.image.layer)
        self.expect_whole(answer)
        self.assertIn("failed with status 502; retrying in", answer["said"][0])

    def test_nobody_answers(self):
        self.registry.script = lambda handler: handler.answer(500)
        mirror = self.false(lambda handler: handler.answer(502))
        self.mirrored_by(mirror)
        answer = self.fetch(self.client(), HOST, self.image.layer)
        self.assertEqual("unavailable", answer["code"])
        self.assertIn(f"{mirror.host}: failed with status 502", answer["detail"])
        self.assertIn(f"{self.registry.host}: failed with status 500", answer["detail"])
        self.assertEqual(5, len(self.registry.asked))


if __name__ == "__main__":
    unittest.main()
