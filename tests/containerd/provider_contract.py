"""The tests that all provider scripts share. They also check that no credentials are in arguments or variables."""
import shutil
import subprocess
import tempfile
from pathlib import Path

import cloud_apis
from dns01_fixture import CHALLENGE, ZONE
from knot_fixture import KEY

WWW = "www." + ZONE


class Contract:
    """What every provider of DNS records must do."""

    def setUp(self):
        self.server = self.enterContext(self.make_server())
        self.tools = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for tool in ("curl", "kdig", "knsupdate", "jq", "sleep"):
            command = "" if tool == "sleep" else f'exec {shutil.which(tool)} "$@"'
            (self.tools / tool).write_text(f'#!/bin/sh\n{{ echo "$*"; export -p; }} >>{self.tools}/calls\n{command}\n')
            (self.tools / tool).chmod(0o755)

    def tearDown(self):
        for secret in (KEY, cloud_apis.TOKEN):
            self.assertNotIn(secret, (self.tools / "calls").read_text())

    def call(self, *arguments, error=None, credentials=None):
        done = subprocess.run([self.script, *arguments], input=credentials or self.server.credentials(), text=True,
                              capture_output=True, check=False, env={"PATH": f"{self.tools}:/usr/bin:/bin"})
        self.assertEqual(done.returncode != 0, error is not None, done)
        self.assertIn(error or "", done.stderr)
        return done.stdout.strip()

    def test_an_address_is_created_and_replaced(self):
        self.assertEqual(self.call("get", ZONE), "")
        for target in ("192.0.2.1", "192.0.2.2", "192.0.2.2"):
            self.call("set", ZONE, target)
            self.assertEqual(self.server.lookup(ZONE, "A"), [target])
        self.assertEqual(self.call("get", ZONE), "192.0.2.2")

    def test_values_are_added_and_removed_one_by_one(self):
        for value in ("-c1", "b", "-c", "-c"):
            self.call("txt-add", CHALLENGE, value)
        self.assertEqual(self.server.lookup(CHALLENGE, "TXT"), ["-c", "-c1", "b"])
        for _ in range(2):
            self.call("txt-rm", CHALLENGE, "-c")
            self.assertEqual(self.server.lookup(CHALLENGE, "TXT"), ["-c1", "b"])

    def test_bad_input_is_an_error(self):
        self.call("get", WWW, credentials=self.server.credentials("d3Jvbmc="), error=self.wrong_key)
        self.call("get", WWW, credentials="\n", error="secret needs")
        self.call("get", WWW, credentials="PATH=/tmp", error="can only have")
        self.call("get", "other.example", error="other.example")
        self.call("set", WWW, error="usage")
        self.call("txt-add", CHALLENGE, 'a"\nb', error="")
        self.call("get", "a b", error="")
