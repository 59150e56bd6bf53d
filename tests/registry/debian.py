"""Debian's own registry as a process, filled through its own calls; certificates and tokens for it."""
import base64
import http.client
import json
import os
import re
import subprocess
import tarfile
import time
import urllib.parse

from documents import INDEX, MANIFEST, digest

PROGRAM = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"),
                       "shoal/registry/usr/bin/docker-registry")


PASSWORD = "open sesame&co"
# A file of passwords: that of ann, by bcrypt.
PASSWORDS = "ann:$2y$05$abcdefghijklmnopqrstuur1.uqP6MmYZkSza4D1p0RWdudVJsjQ6\n"


def openssl(*arguments, data=b""):
    return subprocess.run(["openssl", *arguments], input=data, check=True, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE).stdout


class Certificates:
    """A private authority, and what it signs."""

    def __init__(self, folder):
        self.folder = folder
        self.authority = self._path("authority.crt")
        openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
                "-subj", "/CN=private authority", "-keyout", self._path("authority.key"), "-out", self.authority)

    def _path(self, name):
        return os.path.join(self.folder, name)

    def sign(self, name, subject="IP:127.0.0.1", days=2):
        """The certificate's and the key's file."""
        certificate, key, request = (self._path(f"{name}.{kind}") for kind in ("cert", "key", "request"))
        openssl("req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}",
                "-addext", f"subjectAltName={subject}", "-keyout", key, "-out", request)
        openssl("x509", "-req", "-in", request, "-CA", self.authority, "-CAkey", self._path("authority.key"),
                "-CAcreateserial", "-copy_extensions", "copy", "-days", str(days), "-out", certificate)
        return certificate, key


class Registry:
    """docker-registry. `more` goes into its configuration, which is YAML and so takes JSON."""

    def __init__(self, folder, inside=(), address="127.0.0.1", **more):
        if not os.access(PROGRAM, os.X_OK):
            raise FileNotFoundError(f"{PROGRAM}: unpacked by: ./dev setup ci")
        http_part = {"addr": f"{address}:0", "secret": "of one process", **more.pop("http", {})}
        configuration = os.path.join(folder, f"registry-{time.monotonic_ns()}.yml")
        with open(configuration, "w", encoding="utf-8") as file:
            json.dump({"version": "0.1", "storage": {"filesystem": {"rootdirectory": os.path.join(folder, "storage")}},
                       "http": http_part, **more}, file)
        self.log = configuration + ".log"
        with open(self.log, "wb") as log:
            self.process = subprocess.Popen([*inside, PROGRAM, "serve", configuration], stdout=log, stderr=log)
        self.host = f"{address}:{self._port()}"

    def _port(self):
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline and self.process.poll() is None:
            with open(self.log, encoding="utf-8") as log:
                found = re.search(r"listening on [\d.]+:(\d+)", log.read())
            if found:
                return int(found.group(1))
            time.sleep(0.02)
        with open(self.log, encoding="utf-8") as log:
            raise RuntimeError("docker-registry does not listen:\n" + log.read())

    def close(self):
        self.process.kill()
        self.process.wait()

    def _call(self, method, path, body=b"", kind="application/octet-stream"):
        connection = http.client.HTTPConnection(self.host, timeout=60)
        connection.request(method, path, body, {"Content-Type": kind})
        answer = connection.getresponse()
        text = answer.read()
        connection.close()
        if answer.status >= 300:
            raise RuntimeError(f"{method} {path}: {answer.status} {text!r}")
        return answer

    def _push_blob(self, repository, data):
        place = urllib.parse.urlsplit(self._call("POST", f"/v2/{repository}/blobs/uploads/").getheader("Location"))
        self._call("PUT", f"{place.path}?{place.query}&digest={digest(data)}", data)

    def push_archive(self, path, name, repository, tag="1"):
        """The image `name` of an OCI layout in a tar. What it consists of: its blobs' digests."""
        with tarfile.open(path) as tar:
            def read(blob):
                return tar.extractfile("blobs/" + blob.replace(":", "/")).read()

            offers = json.load(tar.extractfile("index.json"))["manifests"]
            manifest = read(next(offer["digest"] for offer in offers
                                 if offer["annotations"]["io.containerd.image.name"] == name))
            parsed = json.loads(manifest)
            blobs = [part["digest"] for part in (parsed["config"], *parsed["layers"])]
            for blob in blobs:
                self._push_blob(repository, read(blob))
        self._call("PUT", f"/v2/{repository}/manifests/{tag}", manifest, MANIFEST)
        return [digest(manifest), *blobs]

    def push_index(self, index, repository, tag="1"):
        self._call("PUT", f"/v2/{repository}/manifests/{tag}", index, INDEX)

    def gets(self, what):
        """How often somebody was given what has this in its address."""
        with open(self.log, encoding="utf-8") as log:
            return len(re.findall(rf'"GET [^ ]*{re.escape(what)}[^"]*" 200 ', log.read()))

    def push(self, image, repository="library/web", tag="1"):
        """Under `tag` the index, under `tag`-amd64 its manifest."""
        for data in (image.layer, image.config):
            self._push_blob(repository, data)
        self._call("PUT", f"/v2/{repository}/manifests/{tag}-amd64", image.manifest, MANIFEST)
        self._call("PUT", f"/v2/{repository}/manifests/{tag}", image.index, INDEX)


def sign_token(repository, certificate, key, service="registry", lasts=300):
    """A JSON Web Token as docker-registry wants it: its certificate inside."""
    def encode(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    now = int(time.time())
    inside = base64.b64encode(openssl("x509", "-in", certificate, "-outform", "DER")).decode()
    head = encode(json.dumps({"typ": "JWT", "alg": "RS256", "x5c": [inside]}).encode())
    body = encode(json.dumps({
        "iss": "token server", "sub": "ann", "aud": service, "exp": now + lasts, "nbf": now - 60, "iat": now,
        "jti": str(now), "access": [{"type": "repository", "name": repository, "actions": ["pull"]}]}).encode())
    signed = openssl("dgst", "-sha256", "-sign", key, data=head + b"." + body)
    return (head + b"." + body + b"." + encode(signed)).decode()
