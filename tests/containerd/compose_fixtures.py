"""The Compose files of tests/fixtures, each in a folder with all that it names, and the tool's word on each."""
import functools
import glob
import os
import re
import shutil

SOURCE = os.environ["SHOAL_SOURCE_DIR"]
FIXTURES = os.path.join(SOURCE, "tests/fixtures/compose")
VARIABLE = re.compile(r"\$\{(\w+)")
MISSING = re.compile(r": (/\S+): No such file or directory$", re.MULTILINE)
REFUSED = re.compile(r":\d+:\d+: (?:unsupported|(not supported yet)): (.*)$", re.MULTILINE)
EXPECTED = re.compile(r"^(?:unsupported|(not yet)): (.*)$", re.MULTILINE)
ROW = re.compile(r"^\| ([^|]+) \| ([^|`]+) \|", re.MULTILINE)


class Fixture:
    def __init__(self, name, folder, cli):
        """`cli`: runs shoal with some words."""
        self.title = name
        self.name = name.lower()  # of its project
        self.folder = os.path.join(folder, name)
        self._cli = cli
        shutil.copytree(os.path.join(FIXTURES, "awesome-compose", name), self.folder)
        with open(glob.glob(self.folder + "/*.y*ml")[0], encoding="utf-8") as file:
            variables = sorted(set(VARIABLE.findall(file.read())))
        # Paths have to be absolute ones, and the rest may be anything.
        self._write(".env", "".join(f"{name}={'/srv/media' if 'PATH' in name else 'something'}\n"
                                    for name in variables))
        self._write_what_it_names()

    def _write(self, path, text="of a file\n"):
        path = os.path.join(self.folder, path)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)

    def _write_what_it_names(self):
        ran = self._cli("config", self.folder)
        for path in MISSING.findall(ran.err):
            self._write(path)
        for service in self.project["services"].values():
            for volume in service.get("volumes", []):
                source = volume["source"] if isinstance(volume, dict) else volume.partition(":")[0]
                if source.startswith("./") and source != "./":
                    is_file = os.path.splitext(source)[1]
                    self._write(source if is_file else os.path.join(source, "settings.conf"))

    @functools.cached_property
    def project(self):
        """The file as it is read."""
        ran = self._cli("config", self.folder, "-o", "json")
        assert ran.out, (self.name, ran)
        return ran.json()

    @functools.cached_property
    def verdict(self):
        """As the table in docs/reference/compose.md has it."""
        return "runs" if self._cli("config", "-q", self.folder).code == 0 else "refuses"

    def wants_folders(self):
        """Whether it mounts folders of the machine that it is brought up on."""
        sources = (volume["source"] if isinstance(volume, dict) else volume.partition(":")[0]
                   for service in self.project["services"].values() for volume in service.get("volumes", []))
        return any(source.startswith(("./", "~", ".:")) or source == "." for source in sources)

    def host_ports(self):
        return {str(port["published"]) for service in self.project["services"].values()
                for port in service.get("ports", []) if "published" in port}

    def folders_of_the_host(self):
        """How many it keeps; what is only read travels."""
        with open(os.path.join(FIXTURES, "expected", self.title + ".txt"), encoding="utf-8") as file:
            return file.read().count('"type": "bind"')

    def expected_refusals(self):
        with open(os.path.join(FIXTURES, "expected", self.title + ".txt"), encoding="utf-8") as file:
            return {(kind + ": " if kind else "") + what for kind, what in EXPECTED.findall(file.read())}

    def volumes(self):
        """Names of those the project makes: one for each replica, of which there is one."""
        named = {f"{self.name}_{name}.0" for name in self.project.get("volumes", {})}
        targets = ((name, volume) for name, service in self.project["services"].items()
                   for volume in service.get("volumes", []) if isinstance(volume, str) and ":" not in volume)
        return named | {f"{self.name}_{name}-{target.strip('/').replace('/', '-')}.0" for name, target in targets}


def refusals_in(text):
    return {("not yet: " if later else "") + what for later, what in REFUSED.findall(text)}


def all_of(folder, cli):
    names = [entry.name for entry in os.scandir(os.path.join(FIXTURES, "awesome-compose")) if entry.is_dir()]
    return [Fixture(name, folder, cli) for name in sorted(names)]


def documented():
    """name -> verdict, of the table for people; privileges aside, which are a node's to give."""
    with open(os.path.join(SOURCE, "docs/reference/compose.md"), encoding="utf-8") as file:
        table = file.read().partition("<!-- begin files -->")[2].partition("<!-- end files -->")[0]
    return {name: said.strip().removesuffix(" with privileges") for names, said in ROW.findall(table)
            for name in names.split(", ") if name not in ("files", "---")}
