"""An image of one static busybox, twice: as an OCI layout and as `docker save` writes it.

Two layers, a user by name, a stop signal: what images have and tests look at. Reproducible, so that
nothing is imported anew without need.
"""
import gzip
import hashlib
import io
import json
import sys
import tarfile

NAME = "test/busybox:1"
APPLETS = ("sh sleep cat echo id grep head kill true false mount unshare wc test touch env hostname dd tail ls nc "
           "httpd wget mkdir chmod timeout tar").split()
TYPES = "application/vnd.oci.image."


def digest(data):
    return "sha256:" + hashlib.sha256(data).hexdigest()


def add(tar, path, data=b"", mode=0o644, kind=tarfile.REGTYPE, link="", uid=0):
    entry = tarfile.TarInfo(path)
    entry.uid = entry.gid = uid
    entry.size, entry.mode, entry.type, entry.linkname = len(data), mode, kind, link
    tar.addfile(entry, io.BytesIO(data))


def layer(fill):
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w", format=tarfile.USTAR_FORMAT) as tar:
        fill(tar)
    return buffer.getvalue()


def programs(tar, busybox="/bin/busybox"):
    for folder in ("bin", "etc", "proc", "sys", "dev", "run", "tmp"):
        add(tar, folder, mode=0o755, kind=tarfile.DIRTYPE)
    with open(busybox, "rb") as file:
        add(tar, "bin/busybox", file.read(), 0o755)
    for applet in APPLETS:
        add(tar, f"bin/{applet}", kind=tarfile.SYMTYPE, link="busybox")


def files(tar):
    add(tar, "etc/passwd", b"root:x:0:0::/:/bin/sh\nfish:x:1234:1234::/:/bin/sh\n")
    # As images of databases have it, for their sockets.
    add(tar, "run/fish", mode=0o750, kind=tarfile.DIRTYPE, uid=1234)
    add(tar, "etc/group", b"root:x:0:\nfish:x:1234:\nshoal:x:4321:fish\n")


def descriptor(kind, data):
    return {"mediaType": TYPES + kind, "digest": digest(data), "size": len(data)}


CHECK = {"Test": ["CMD-SHELL", "test -e /run/ready"], "Interval": 250_000_000, "Retries": 2}


def config(plain, user, **more):
    return json.dumps({
        "architecture": "amd64", "os": "linux",
        "config": {"Env": ["PATH=/bin", "FROM_IMAGE=yes"], "Cmd": ["sleep", "1000"], "User": user,
                   "WorkingDir": "/tmp", "StopSignal": "SIGINT", "ExposedPorts": {"9000/tcp": {}}, **more},
        "rootfs": {"type": "layers", "diff_ids": [digest(part) for part in plain]}}, sort_keys=True).encode()


def oci(path, images, plain, short_names=None, more_offers=None):
    """`short_names`: also as `docker save` writes them beside the layout, from name to short name. `more_offers`: made
    of those there are, for index.json."""
    packed = [gzip.compress(part, 1, mtime=0) for part in plain]
    blobs = {digest(part): part for part in packed}
    offers, tags = [], []
    for name, text in images:
        manifest = json.dumps({"schemaVersion": 2, "mediaType": TYPES + "manifest.v1+json",
                               "config": descriptor("config.v1+json", text),
                               "layers": [descriptor("layer.v1.tar+gzip", part) for part in packed]},
                              sort_keys=True).encode()
        blobs[digest(text)] = text
        blobs[digest(manifest)] = manifest
        offers.append({**descriptor("manifest.v1+json", manifest),
                       "annotations": {"io.containerd.image.name": name}})
        tags.append({"Config": "blobs/" + digest(text).replace(":", "/"), "RepoTags": [(short_names or {}).get(name)],
                     "Layers": ["blobs/" + digest(part).replace(":", "/") for part in packed]})
    offers += more_offers(offers) if more_offers else []
    with tarfile.open(path, "w", format=tarfile.USTAR_FORMAT) as tar:
        add(tar, "oci-layout", b'{"imageLayoutVersion":"1.0.0"}')
        add(tar, "index.json", json.dumps({"schemaVersion": 2, "manifests": offers}).encode())
        if short_names:
            add(tar, "manifest.json", json.dumps(tags).encode())
        for name, data in blobs.items():
            add(tar, "blobs/" + name.replace(":", "/"), data)


def saved(path, name, text, plain):
    with tarfile.open(path, "w", format=tarfile.USTAR_FORMAT) as tar:
        for number, part in enumerate(plain):
            add(tar, f"layer{number}/layer.tar", part)
        add(tar, "again/layer.tar", kind=tarfile.SYMTYPE, link="../layer1/layer.tar")
        add(tar, "config.json", text)
        add(tar, "manifest.json", json.dumps([{
            "Config": "config.json", "RepoTags": [name],
            "Layers": ["layer0/layer.tar", "again/layer.tar"]}]).encode())


class StoredImage:
    """An image in the containerd store of Docker 29. With an attestation, its ID is that of an index."""

    def __init__(self, text, plain, attestation=""):
        self.blobs = {}
        self.manifest = self.target = self.add_manifest(text, plain)
        if attestation:
            attested = self.add_manifest(b'{"architecture": "unknown", "os": "unknown"}', [attestation.encode()])
            self.target = self.add_document("index.v1+json", manifests=[
                {**self.manifest, "platform": {"os": "linux", "architecture": "amd64"}},
                {**attested, "platform": {"os": "unknown", "architecture": "unknown"}}])
        self.id = self.target["digest"]

    def add_blob(self, kind, data):
        self.blobs[digest(data)] = data
        return descriptor(kind, data)

    def add_document(self, kind, **members):
        return self.add_blob(kind, json.dumps({"schemaVersion": 2, "mediaType": TYPES + kind, **members}).encode())

    def add_manifest(self, text, plain):
        return self.add_document("manifest.v1+json", config=self.add_blob("config.v1+json", text),
                                 layers=[self.add_blob("layer.v1.tar", part) for part in plain])

    def export(self, is_complete=True):
        """If the store lacks one layer, it exports the manifest without any of its parts."""
        def fill(tar):
            add(tar, "oci-layout", b'{"imageLayoutVersion":"1.0.0"}')
            offer = {**self.target, "annotations": {"io.containerd.image.name": NAME}}
            add(tar, "index.json", json.dumps({"schemaVersion": 2, "manifests": [offer]}).encode())
            for name in self.blobs if is_complete else {self.id, self.manifest["digest"]}:
                add(tar, "blobs/" + name.replace(":", "/"), self.blobs[name])
        return layer(fill)


def save_oci(path, name=NAME):
    """The image alone, by its name."""
    plain = [layer(programs), layer(files)]
    oci(path, [(name, config(plain, ""))], plain)


def save_signed(path):
    """As `docker save` of 29.1 writes an image with two tags that was pulled with its signature."""
    plain = [layer(programs), layer(files)]
    subject = "io.containerd.manifest.subject"
    oci(path, [("test/signed:1", config(plain, ""))], plain, more_offers=lambda offers: [
        {**offers[0], "annotations": {"io.containerd.image.name": "test/signed:latest"}},
        {**descriptor("manifest.v1+json", b"{}"), "annotations": {subject: offers[0]["digest"]}}])


def main():
    plain = [layer(programs), layer(files)]
    as_root, as_fish = config(plain, ""), config(plain, "fish")
    checked = config(plain, "", Healthcheck=CHECK)
    keeping = config(plain, "", Volumes={"/data": {}})
    oci(sys.argv[1], [(NAME, as_root), ("test/fish:latest", as_fish), ("test/checked:1", checked),
                      ("test/keeping:1", keeping)], plain)
    saved(sys.argv[2], "test/saved:1", as_root, plain)


if __name__ == "__main__":
    main()
