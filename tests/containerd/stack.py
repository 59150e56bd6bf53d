"""A project of tests/fixtures/stacks that runs, as its users meet it: told and asked at its published ports."""
import urllib.request

from harness import until


class Stack:
    """A project that runs, as its users meet it."""

    def __init__(self, name, folder, members):
        self.name = name
        self.folder = folder
        self.members = members
        self.shoal = members[0].shoal  # where its files are

    def replicas(self, service):
        return self.members[-1].ask("ps", f"{self.name}/{service}")

    def doors(self, service):
        """(host, ports) of each replica that is well."""
        addresses = {member.name: member.host.address for member in self.members}
        return [(addresses[replica["node"]], replica["ports"]) for replica in self.replicas(service)
                if replica["state"] == "healthy"]

    def ask(self, service, path, text=None, method=None):
        doors = self.doors(service)
        if not doors:
            raise ConnectionError(f"{service} is not healthy")
        host, ports = doors[0]
        request = urllib.request.Request(f"http://{host}:{ports[-1]}/{path}", method=method,
                                         data=None if text is None else text.encode())
        with urllib.request.urlopen(request, timeout=10) as page:
            return page.read().decode()

    def tell(self, service, path, text, method="PUT"):
        """As somebody who tries again."""
        until(lambda: self.ask(service, path, text, method) is not None, f"{service} takes {path}")

    def says(self, service, path, text):
        """Waits until it answers with this."""
        said = None

        def is_said():
            nonlocal said
            said = self.ask(service, path)
            return said == text
        try:
            until(is_said, f"{service} says {text!r} at {path}")
        except AssertionError as wrong:
            raise AssertionError(f"{wrong}; it said {said!r}") from wrong

    def inside(self, service, *words):
        return self.members[-1].shoal("exec", f"{self.name}/{service}", *words).out.strip()

    def containers(self, service=""):
        return {name: pid for member in self.members for name, pid in member.containers().items()
                if f"{self.name}-{service}" in name}

    def is_settled(self, *words):
        """The same again finds nothing to do, and nothing is started anew."""
        before = self.containers()
        again = self.shoal("up", "-y", *words, self.folder)
        assert again.out.startswith(f"project {self.name} is up to date with "), again
        assert self.containers() == before, (before, self.containers())

    def restart(self, service):
        before = set(self.containers(service).values())
        self.shoal("restart", f"{self.name}/{service}")

        def is_new():
            pids = set(self.containers(service).values())
            return len(pids) == len(before) and not pids & before
        until(is_new, f"{service} is another process")

    def power_cut(self, service):
        """Of the node that has it; all that ran there is back in the end."""
        (replica, *_) = self.replicas(service)
        (member,) = [one for one in self.members if one.name == replica["node"]]
        member.kill_tree()
        member.agent.start()

        def is_back():
            # The claim from before the power cut says "healthy" too.
            replicas = self.replicas(service)
            return replicas[0]["since"] != replica["since"] and all(one["state"] == "healthy" for one in replicas)
        until(is_back, f"{service} is back", *[one.agent for one in self.members])
