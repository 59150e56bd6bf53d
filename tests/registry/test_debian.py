"""Images out of Debian's own registry: plain, by TLS with a private authority, for known clients alone."""
import os
import shutil
import unittest

from debian import Certificates, Registry
from documents import INDEX, MANIFEST, Image, digest
from harness import RegistryTest

LAYER = os.urandom(3 << 20)


class Debian(RegistryTest):
    def registry(self, **more):
        registry = Registry(self.folder, **more)
        self.addCleanup(registry.close)
        return registry

    def filled(self):
        image = Image(LAYER)
        registry = self.registry()
        registry.push(image)
        return registry, image

    def test_a_tag_and_all_it_leads_to(self):
        registry, image = self.filled()
        client = self.client()
        for tag, data, kind in (("1", image.index, INDEX), ("1-amd64", image.manifest, MANIFEST)):
            found = self.resolve(client, registry.host, tag)
            self.assertEqual([digest(data), kind, len(data)], [found.get(name) for name in ("digest", "type", "size")],
                             found)
            self.assertEqual(data, self.fetch(client, registry.host, data, kind)["got"])
        for data in (image.config, image.layer):
            self.assertEqual(data, self.fetch(client, registry.host, data)["got"])

    def test_documents_of_unknown_type_and_size(self):
        registry, image = self.filled()
        path = self.new_file()
        answer = self.client().run({"host": registry.host, "repository": "library/web", "digest": digest(image.index),
                                    "file": path})
        self.assertNotIn("code", answer)
        with open(path, "rb") as file:
            self.assertEqual(image.index, file.read())

    def test_a_part_is_gone_on_with_and_a_wrong_one_is_thrown_away(self):
        registry, image = self.filled()
        client = self.client()
        for begins in (LAYER[:1 << 20], b"wrong" * 1000, LAYER, LAYER + b"more", b"x" * len(LAYER)):
            answer = self.fetch(client, registry.host, image.layer, begins=begins)
            self.assertNotIn("code", answer)
            self.assertEqual(image.layer, answer["got"])

    def test_what_does_not_exist(self):
        registry, _ = self.filled()
        client = self.client()
        answer = self.resolve(client, registry.host, "none")
        self.assertEqual("not_found", answer["code"])
        self.assertEqual(f"{registry.host}: library/web:none does not exist, or needs a login", answer["detail"])
        answer = self.fetch(client, registry.host, b"never pushed")
        self.assertEqual("not_found", answer["code"])

    def tls(self, certificates, **more):
        certificate, key = certificates.sign("server")
        return self.registry(http={"tls": {"certificate": certificate, "key": key, **more}}).host

    def test_a_private_authority_is_asked_for_by_name_and_place(self):
        self.filled()
        certificates = Certificates(self.folder)
        # By address alone: what is on loopback is believed anything, but not where a file names it.
        host = self.tls(certificates)
        self.write_hosts("registry.example", f'server = "https://{host}"')
        answer = self.resolve(self.client(), "registry.example")
        self.assertEqual("refused", answer["code"])
        self.assertIn("signed by an unknown authority", answer["detail"])
        self.assertIn(f"{self.hosts}/registry.example/hosts.toml, as its 'ca'", answer["detail"])

        folder = self.write_hosts("registry.example", f'server = "https://{host}"\nca = "ca.pem"')
        answer = self.resolve(self.client(), "registry.example")
        self.assertIn("registry.example/ca.pem: No such file", answer["detail"])
        shutil.copy(certificates.authority, os.path.join(folder, "ca.pem"))
        self.assertIn("digest", self.resolve(self.client(), "registry.example"))

    def test_a_certificate_for_another_name(self):
        certificates = Certificates(self.folder)
        certificate, key = certificates.sign("server", "DNS:other.example")
        host = self.registry(http={"tls": {"certificate": certificate, "key": key}}).host
        self.write_hosts("registry.example", f'server = "https://{host}"\nca = "{certificates.authority}"')
        answer = self.resolve(self.client(), "registry.example")
        self.assertEqual("refused", answer["code"])
        self.assertIn("its certificate is for another name", answer["detail"])

    def test_a_registry_that_wants_to_know_its_clients(self):
        self.filled()
        certificates = Certificates(self.folder)
        host = self.tls(certificates, clientcas=[certificates.authority])
        known = f'server = "https://{host}"\nca = "{certificates.authority}"\n'
        self.write_hosts("registry.example", known)
        answer = self.resolve(self.client(), "registry.example")
        self.assertEqual("refused", answer["code"])
        self.assertIn("requires a client certificate", answer["detail"])
        certificate, key = certificates.sign("client")
        self.write_hosts("registry.example", known + f'client = [["{certificate}", "{key}"]]')
        self.assertIn("digest", self.resolve(self.client(), "registry.example"))

    def test_certificates_in_dockers_way(self):
        self.filled()
        certificates = Certificates(self.folder)
        host = self.tls(certificates, clientcas=[certificates.authority])
        folder = os.path.join(self.hosts, host)
        os.makedirs(folder)
        shutil.copy(certificates.authority, os.path.join(folder, "ca.crt"))
        for file in certificates.sign("client"):
            shutil.copy(file, folder)
        self.assertIn("digest", self.resolve(self.client(), host))


if __name__ == "__main__":
    unittest.main()
