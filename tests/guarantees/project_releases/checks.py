"""Compares what clients and the CLI see with a site. Each assertion begins with the guarantee that is at stake."""
from fleet import get
from project_releases.clients import ask, certificate
from project_releases.migrations import running_migrations
from project_releases.site import CERTIFICATE, Request
from violations import Violation


class Checks:
    def __init__(self, fleet, files):
        self.fleet, self.files = fleet, files
        self.volume_mark = None
        fleet.invariants.append(self.migrations)

    def migrations(self):
        return running_migrations(self.fleet.recorded("migrations"))

    def answer(self, node, request):
        if request == CERTIFICATE:
            return self.files.certificates.get(certificate(node, request.host), "[none of our certificates]")
        return ask(node, request)

    def serves(self, guarantee, node, site):
        for request, wanted in 2 * list(site.answers().items()):  # A service has up to two replicas.
            answer = self.answer(node, request)
            assert answer == wanted, f"{guarantee}: {node.name} answers {request} with '{answer}', not '{wanted}'"

    def job_prints(self, guarantee, node, site):
        ran = node.attempt("job", "run", "shop/report")
        assert ran.code == 0 and site.job in ran.out.split(), f"{guarantee}: the job does not print {site.job}: {ran}"

    def settled(self, guarantee, site, others):
        """All nodes serve the site, and nothing of the others."""
        assert not self.migrations(), f"Whole migrations: these have never ended: {self.migrations()}"
        for node in self.fleet.members:
            self.serves(guarantee, node, site)
            for request, statuses in site.refusals(others).items():
                answer = ask(node, request)
                assert answer in statuses, f"{guarantee}: {node.name} still answers {request} with '{answer}'"
        if site.store:
            self.volume_is_the_same()
        wanted = {(f"shop/{service.name}", "healthy") for service in site.services().values()}
        for node in self.fleet.members:
            found = {(one["job"], one["state"]) for one in node.ask("ps", "shop")
                     if one["job"] != "shop/report" and not one["job"].endswith("/pre-1")}
            assert found == wanted, f"{guarantee}: {node.name} lists {sorted(found)}, not {sorted(wanted)}"

    def volume_is_the_same(self):
        mark = ask(self.fleet.members[0], Request("store.test", "/mark"))
        assert not mark.startswith("["), f"Recovery: the service with the volume answers {mark}"
        self.volume_mark = self.volume_mark or mark
        if mark != self.volume_mark:
            raise Violation("No silent rollback", "the service with the volume has started on an empty one")


def written(node):
    """What a refused command must leave as it is."""
    return {*(("job", one["name"], one["generation"]) for one in node.ask("ls")),
            *(("secret", one["name"], one["updated"]) for one in node.ask("secret", "ls"))}


def has_release(node, version):
    return any(one.get("message") == version for one in node.ask("history", "shop"))


def check_listed(nodes, version):
    for node in nodes:
        assert has_release(node, version), f"Releases: {node.name} does not list the release of {version}"


def outcome(nodes, version):
    """Passes once the nodes agree that the newest release has ended, and returns its state."""
    check_listed(nodes, version)
    states = {get(node, "/v1/rollouts/shop")["state"] for node in nodes}
    assert len(states) == 1 and not states & {"rolling", "held"}, f"Releases: that of {version} is {states}"
    return states.pop()
