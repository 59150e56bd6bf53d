"""A team that deploys one project with a deploy token. Each of its servers answers with the name of its job."""
import json

import make_image


def server(job, *routes, **keys):
    script = f"mkdir -p /tmp/login; echo {job} > /tmp/index.html; echo {job} > /tmp/login/index.html; "
    return {"image": make_image.NAME, "restart": "always", "init": True, "expose": [9000],
            "command": ["sh", "-c", script + "exec httpd -f -p 9000 -h /tmp"],
            "x-shoal": {"routes": [{"port": 9000, "tls": "off", **route} for route in routes]}, **keys}


class Team:
    def __init__(self, fleet, project):
        self.fleet, self.project, self.services = fleet, project, {}
        self.through = fleet.members[0]
        self.token = self.through.shoal("access", "add", project, "--role", "deploy", "--project", project).out.strip()

    def attempt(self, *words, stdin="", as_admin=False):
        ran = self.through.attempt(*words, stdin=stdin.encode(), token="" if as_admin else self.token)
        result = f"\n    exit {ran.code}: {' '.join(ran.err.split('shoal: ')[-1].split())}" if ran.code else ""
        self.fleet.note(f"  {self.project}@{self.through.name}$ shoal {' '.join(words)}{result}")
        return ran

    def up(self, as_admin=False, **changed):
        """Deploys the project with these services added or replaced, and keeps them if that is accepted."""
        services = {**self.services, **changed}
        text = json.dumps({"name": self.project, "services": services, "networks": {"proxy": {"external": True}},
                           "volumes": {"data": {"name": "blog_data"}}})
        ran = self.attempt("up", "-y", "-d", "-f", "-", *changed, stdin=text, as_admin=as_admin)
        if ran.code == 0:
            self.services = services
        return ran
