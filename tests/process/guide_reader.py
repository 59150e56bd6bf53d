"""Types the commands of a page of docs/guides into a shell, and compares the output that the page shows.

A test names each command of the console blocks by its first words, in the page's order, and does what the text between
them says. It fails if a command of a block, a sentence or a table has neither run nor a reason in `not_run`.
"""
import contextlib
import os
import shlex
import subprocess
import tempfile
from pathlib import Path

from harness import BRIEF_WATCH, DEADLINE, SHOAL, until
from page_commands import blocks, commands, matches, mentions

GUIDES = Path(__file__).resolve().parents[2] / "docs/guides"
QUESTION = "Continue? [y/N] "
# For the pages that assume a project. DATABASE comes last in a file.
SHOP = "name: shop\nservices:\n"
WEB = """  web:
    image: shop:1
    restart: always
    deploy: {replicas: 3, update_config: {monitor: 500ms, delay: 500ms}}
"""
DATABASE = """  db:
    image: postgres:15
    restart: always
    volumes: ["data:/var/lib/postgresql/data"]
    x-shoal: {standby: true}
volumes:
  data:
"""


@contextlib.contextmanager
def reading(name, nodes, replace=None, not_run=None, varying=()):
    """`replace` edits the page, `not_run` maps commands to reasons, and `varying` adds to page_commands.VARYING."""
    page = (GUIDES / name).read_text(encoding="utf-8")
    for old, new in (replace or {}).items():
        assert old in page, f"{name} no longer has '{old}'"
        page = page.replace(old, new)
    with tempfile.TemporaryDirectory(prefix="guide-") as folder:
        reader = Reader(page, nodes, Path(folder), varying)
        yield reader
    left = {command for _, command, _ in reader.unread}
    left |= {mention for mention in mentions(page) if not reader.has_typed(mention)}
    left |= set(blocks(page, "(?:sh|bash)")) - set(reader.typed)
    assert left == set(not_run or ()), f"{name}: {left} did not run, but the test lists {not_run}"
    for command in sorted(left):
        print(f"{name}: not run: {command}: {not_run[command]}")


class Reader:
    def __init__(self, page, nodes, folder, varying):
        self.page, self.nodes, self.folder, self.varying = page, nodes, folder, varying
        self.node = nodes[0]  # runs the commands whose prompt names no machine
        self.unread = list(commands(page))
        self.typed = []
        self.exported = {}
        self.environment = {"PATH": f"{folder}:{os.environ['PATH']}", "HOME": str(folder), **BRIEF_WATCH}
        (folder / "shoal").symlink_to(os.path.abspath(SHOAL))

    def follow(self, *beginnings, **options):
        """Runs the page's next commands. The options are those of check()."""
        for beginning in beginnings:
            machine, command, shown = self.unread.pop(0)
            assert command.removeprefix("sudo ").startswith(beginning), f"expected {beginning}, not {command}"
            if machine:
                self.node, = (node for node in self.nodes if node.name == machine)
            if command.startswith("export "):
                self.exported.update(word.split("=", 1) for word in shlex.split(command)[1:])
            else:
                self.check(command, shown, **options)

    def mentioned(self, command, more="", **options):
        """Runs a command of a sentence or a table, with the arguments that the page leaves to its reader."""
        assert command in mentions(self.page), f"the page no longer mentions {command}"
        self.check(f"{command} {more}", **options)

    def check(self, command, shown="", code=0, eventually=False, any_order=False, excerpt=False, fill=None,
              meanwhile=None):
        """If nothing is shown, only the exit code counts. `eventually` repeats the command while the cluster catches
        up, `excerpt` allows lines before and after the shown ones, `fill` replaces placeholders, and `meanwhile` is
        called while the command runs."""
        if excerpt:
            shown = f"...\n{shown}...\n"
        self.typed.append(command)
        for placeholder, value in (fill or {}).items():
            command = command.replace(placeholder, value)
        codes = []

        def agrees():
            codes.append(self.shell(command, meanwhile))
            return codes[-1] == code and (not shown or matches(shown, self.output(), self.varying, any_order))

        try:
            if eventually:
                self.wait("the command agrees with the page", agrees)
            else:
                assert agrees()
        except AssertionError as error:
            raise AssertionError(f"$ {command}\n-- the page (exit {code})\n{shown}"
                                 f"-- the command (exit {codes[-1:]})\n{self.output()}") from error

    def shell(self, command, meanwhile):
        """Standard input is a terminal that answers `y`. `sudo` only drops the exported variables."""
        environment = {"SHOAL_ADDR": "unix://" + self.node.socket, **self.environment,
                       **({} if command.startswith("sudo ") else self.exported)}
        with contextlib.ExitStack() as stack:
            keyboard, terminal = (stack.enter_context(open(end, "r+b", buffering=0)) for end in os.openpty())
            keyboard.write(b"y\n")
            output = stack.enter_context(open(self.folder / "output", "wb"))
            process = stack.enter_context(subprocess.Popen(
                ["sh", "-c", command.removeprefix("sudo ")], env=environment, cwd=self.folder, stdin=terminal,
                stdout=output, stderr=output))
            stack.callback(process.kill)
            if meanwhile:
                meanwhile()
            return process.wait(5 * DEADLINE)

    def output(self):
        """That of the last command, with the echo of the answer."""
        return (self.folder / "output").read_text(encoding="utf-8").replace(QUESTION, QUESTION + "y\n")

    def has_typed(self, words):
        return any(f"{command.removeprefix('sudo ')} ".startswith(words + " ") for command in self.typed)

    def block(self, text):
        """The page's first code block with this text."""
        found = [block for block in blocks(self.page) if text in block]
        assert found, f"no block of the page has '{text}'"
        return found[0]

    def save(self, text, name="compose.yaml", mode=0o600):
        (self.folder / name).write_text(text, encoding="utf-8")
        (self.folder / name).chmod(mode)

    def ask(self, *words):
        ran = self.node.cli(*words, "-o", "json")
        assert ran.code == 0, ran
        return ran.json()

    def wait(self, what, condition):
        until(condition, what, *self.nodes)

    def wait_for(self, command, text):
        self.wait(f"{command} prints '{text}'", lambda: self.shell(command, None) == 0 and text in self.output())

    @contextlib.contextmanager
    def cordoned(self, *names):
        """Makes the cluster choose the node that the page names."""
        for name in names:
            self.check(f"shoal node cordon {name}")
        self.wait_for_cordons(len(names))
        yield
        for name in names:
            self.check(f"shoal node uncordon {name}")
        self.wait_for_cordons(0)

    def wait_for_cordons(self, count):
        self.wait(f"all know of {count} cordons", lambda: all(
            node.cli("node", "ls").out.count("cordoned") == count for node in self.nodes))
