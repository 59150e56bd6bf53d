"""The tables of consul-api.md and eureka.md in docs/reference match a node, and registrations come back."""
import json
import os
import random
import re
import urllib.parse

from faces import FacesTest
from harness import main, until

DOCS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../docs")
REGISTER = "/v1/agent/service/register?replace-existing-checks"
CHECK_KINDS = {"HTTP", "TCP", "TTL", "GRPC", "H2PING"}


def examples(page, heading):
    """(example, treatment) of each example in the table below the heading."""
    with open(os.path.join(DOCS, page), encoding="utf-8") as file:
        section = file.read().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    rows = [line.split(" | ") for line in section.splitlines() if line.startswith("| `")]
    assert rows, heading
    return [(example, row[1]) for row in rows for example in re.findall("`([^`]*)`", row[0])]


def part_of(found, sent):
    """What the answer has in the place of what was sent."""
    return {key: found.get(key) for key in sent} if isinstance(sent, dict) else found


class Tables(FacesTest):
    def assert_treated(self, answer, treatment, name=""):
        status, text, headers = answer
        if treatment.startswith("refused: "):
            self.assertEqual(status, int(treatment.split()[1]), text)
            self.assertGreater(len(text), 15, "it gives a reason")
            self.assertIn(name.lower(), text.lower())
            return
        self.assertIn(treatment, ("supported", "returned", "no effect", "ignored"))
        self.assertIn(status, (200, 204), text)
        self.assertEqual("X-Shoal-Ignored" in headers, treatment == "ignored")

    def requests(self, port, page, heading, prepare):
        for example, treatment in examples(page, heading):
            with self.subTest(example):
                prepare()
                self.assert_treated(self.ask(port, *example.split(" ", 2)), treatment)

    def fields(self, page, heading, register, read, port=""):
        for example, treatment in examples(page, heading):
            with self.subTest(example):
                (name, value), = json.loads("{%s}" % example.replace(":8500", f":{port}")).items()
                self.assert_treated(register({name: value}), treatment, name)
                if treatment == "returned":
                    self.assertEqual(part_of(read({name: value})[name], value), value)

    def test_consul(self):
        a, = self.with_faces("a")

        def prepare():
            self.send(a.consul, "PUT", REGISTER,
                      {"ID": "u1", "Name": "users", "Check": {"CheckID": "beat", "TTL": "1h"}})
            self.send(a.consul, "PUT", "/v1/agent/service/maintenance/u1?enable=false")
            self.send(a.consul, "PUT", "/v1/agent/check/pass/beat")
        self.send(a.consul, "PUT", "/v1/kv/app/color", "blue")
        for heading in ("Endpoints", "Parameters"):
            self.requests(a.consul, "reference/consul-api.md", heading, prepare)
        self.assertEqual(self.send(a.consul, "GET", "/v1/kv/app/color?raw"), "blue")

        def register(field):
            return self.ask(a.consul, "PUT", REGISTER, json.dumps({"ID": "x", "Name": "x", **field}))

        def service(field):
            found = self.send(a.consul, "GET", "/v1/agent/services")[field.get("ID", "x")]
            return {**found, "Name": found["Service"]}
        self.fields("reference/consul-api.md", "Fields of a service", register, service)

        def register_check(field):
            kind = {} if CHECK_KINDS & set(field) else {"TCP": f":{a.consul}"}
            return register({"Name": "checked", "Check": {**kind, **field}})
        self.fields("reference/consul-api.md", "Fields of a check", register_check,
                    lambda _: self.send(a.consul, "GET", "/v1/health/checks/checked")[0], a.consul)

    def test_eureka(self):
        a, = self.with_faces("a")
        self.requests(a.eureka, "reference/eureka.md", "Requests", lambda: self.send(
            a.eureka, "POST", "/apps/USERS", {"instance": {"instanceId": "u1", "hostName": "h"}}, 204))

        def register(field):
            self.ask(a.eureka, "DELETE", "/apps/PAY/x")
            instance = {"instanceId": "x", "hostName": "h", **field}
            return self.ask(a.eureka, "POST", "/apps/PAY", json.dumps({"instance": instance}))
        self.fields("reference/eureka.md", "Fields of an instance", register, lambda field: self.send(
            a.eureka, "GET", "/apps/PAY/" + field.get("instanceId", "x"))["instance"])


class Generated:
    """Registrations with any subset of the fields, and awkward texts in them."""

    def __init__(self, seed):
        self.random = random.Random(seed)

    def text(self):
        return "".join(self.random.choices("abAB01 _-.:/@#?&%+\"<\\é漢", k=self.random.randint(1, 12)))

    def texts(self):
        return {self.text(): self.text() for _ in range(self.random.randint(1, 4))}

    def port(self):
        return self.random.choice((1, 80, 443, 65_535, self.random.randrange(1, 65_536)))

    def some(self, **fields):
        return {name: value for name, value in fields.items() if self.random.random() < 0.6}

    def consul(self, number):
        checks = [{"CheckID": f"{self.text()}-{number}-{place}", "TTL": "1h", **self.some(
            Name=self.text(), Notes=self.text(), Status=self.random.choice(("passing", "warning", "critical")))}
            for place in range(self.random.randint(1, 3))]
        return {"ID": f"{self.text()}-{number}", "Name": self.text(), "Checks": checks, **self.some(
            Address=self.random.choice(("192.0.2.1", "2001:db8::1", "Db.example")), Port=self.port(),
            Tags=list(self.texts()), Meta=self.texts(), EnableTagOverride=self.random.random() < 0.5,
            Weights={"Passing": self.port(), "Warning": self.random.randrange(3)},
            TaggedAddresses={key: {"Address": value, "Port": self.port()} for key, value in self.texts().items()},
            Locality={"Region": self.text(), "Zone": self.text()})}

    def eureka(self, number):
        def port():
            return {"$": self.port(), "@enabled": self.random.choice(("true", "false"))}
        urls = {name: self.text() for name in ("homePageUrl", "statusPageUrl", "healthCheckUrl", "secureHealthCheckUrl",
                                               "vipAddress", "secureVipAddress", "appGroupName", "asgName", "sid")}
        # Applications share IDs.
        return {"app": f"APP{number}", "instanceId": self.random.choice(("box7", "box 7", f"i{self.text()}i")),
                "ipAddr": "192.0.2.7", **self.some(
                    hostName=self.text(), port=port(), securePort=port(), metadata=self.texts(), countryId=self.port(),
                    status=self.random.choice(("UP", "DOWN", "STARTING", "OUT_OF_SERVICE", "UNKNOWN")),
                    leaseInfo={"durationInSecs": 600 + self.port(), "renewalIntervalInSecs": self.port()},
                    lastDirtyTimestamp=str(self.port()), **urls)}


class RoundTrip(FacesTest):
    def test_what_is_registered_comes_back_at_every_node_and_after_a_restart(self):
        seed = int(os.environ.get("SHOAL_SEED", random.randrange(2 ** 32)))
        print(f"SHOAL_SEED={seed}")
        make = Generated(seed)
        a, b = self.with_faces("a", "b")
        services, instances = [make.consul(n) for n in range(60)], [make.eureka(n) for n in range(60)]
        for one in services:
            self.send(a.consul, "PUT", REGISTER, one)
        for one in instances:
            self.send(a.eureka, "POST", "/eureka/apps/" + one["app"], {"instance": one}, 204)
        a.terminate()
        a.start()
        self.all_see((a, b), a, "alive")
        for node in (a, b):
            until(lambda node=node: len(self.services(node)) == 120, "it knows all", node)
            for one in services:
                self.assert_service(node, one)
            for one in instances:
                path = f"/eureka/apps/{one['app']}/{urllib.parse.quote(one['instanceId'], safe='')}"
                found = self.send(node.eureka, "GET", path)["instance"]
                found["leaseInfo"] = part_of(found["leaseInfo"], one.get("leaseInfo"))
                self.assertEqual(part_of(found, one), one)

    def assert_service(self, node, sent):
        entries = self.send(node.consul, "GET", "/v1/health/service/" + urllib.parse.quote(sent["Name"], safe=""))
        entry, = (one for one in entries if one["Service"]["ID"] == sent["ID"])
        self.assertEqual(len(entry["Checks"]), 1 + len(sent["Checks"]))
        checks = [part_of({**found, "TTL": "1h"}, one) for found, one in zip(entry["Checks"][1:], sent["Checks"])]
        found = {**entry["Service"], "Name": entry["Service"]["Service"], "Checks": checks}
        self.assertEqual(part_of(found, sent), sent)


if __name__ == "__main__":
    main()
