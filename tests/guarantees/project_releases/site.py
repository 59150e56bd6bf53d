"""One version of the project `shop`, and what it must answer. A service has a role, which outlasts its name."""
from typing import NamedTuple

ROLES = ("web", "api", "extra", "store")  # The last two come and go, and `store` has a volume.
LASTING_TOKEN = "token-of-every-version"
ABSENT, DENIED, UNAVAILABLE = "[404]", "[401]", "[503]"


class Request(NamedTuple):
    host: str
    path: str = "/"
    token: str = LASTING_TOKEN


CERTIFICATE = Request("secure.test")  # It is answered with the version of the certificate.
PAGES = {role: Request(f"{role}.test", "/api/" if role == "api" else "/") for role in ROLES}


class Service(NamedTuple):
    name: str
    version: str
    flaw: str = ""  # or "crash", "never-ready", "failing-migration" or "late"
    migrates: bool = False


class Site(NamedTuple):
    web: Service = Service("web", "v0")
    api: Service = Service("api", "v0")
    extra: Service | None = None
    store: Service | None = None
    strips_path: bool = True  # Otherwise `api` serves /api itself.
    failure_action: str = "pause"  # of `web`
    # Each of these is the version that last changed it.
    alias: str = "v0"  # a second host of `web`
    job: str = "v0"
    route_secrets: str = "v0"  # a token and a certificate
    password: str = "v0"  # a stored secret that `api` mounts

    def services(self):
        return {role: service for role in ROLES if (service := getattr(self, role))}

    def updated(self, role, version, **settings):
        """Adds the service if it is missing."""
        name = service.name if (service := getattr(self, role)) else role
        return self._replace(**{role: Service(name, version)._replace(**settings)})

    def with_secrets_of(self, other):
        return self._replace(route_secrets=other.route_secrets, password=other.password)

    def answers(self):
        out = {PAGES[role]: f"{service.name} {service.version}" for role, service in self.services().items()}
        return {**out, Request(f"{self.alias}.test"): out[PAGES["web"]], CERTIFICATE: self.route_secrets,
                Request("api.test", "/api/password", f"token-{self.route_secrets}"): self.password}

    def refusals(self, others):
        """The requests that only the other sites serve, with the statuses that they may get from this one."""
        out = {request: {ABSENT if request.token == LASTING_TOKEN else DENIED}
               for other in others for request in other.answers().keys() - self.answers().keys()}
        if PAGES["store"] in out:  # A rollback only stops a service that has a volume.
            out[PAGES["store"]].add(UNAVAILABLE)
        return out

    def answers_until(self, after):
        """The requests that must succeed throughout a good release, with the answers that they may get."""
        old, new = self.answers(), after.answers()
        out = {page: {old[page], new[page]} for page in PAGES.values() if page in old and page in new}
        if self.strips_path != after.strips_path:  # New replicas briefly serve the old routes.
            del out[PAGES["api"]]
        return out
