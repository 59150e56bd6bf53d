"""A command of the CLI that runs in the background."""
import os
import subprocess
import tempfile

from harness import DEADLINE, SHOAL
from violations import Violation


class Command:
    def __init__(self, fleet, node, *words, stdin=""):
        self.fleet, self.text, self.output = fleet, f"shoal {' '.join(words)}", ""
        fleet.note(f"  {node.name}$ {self.text}")
        environment = {name: value for name, value in os.environ.items() if not name.startswith("SHOAL_")}
        self.log = tempfile.TemporaryFile("w+")
        self.process = subprocess.Popen([SHOAL, *words], stdin=subprocess.PIPE, stdout=self.log, stderr=self.log,
                                        env={**environment, "SHOAL_ADDR": f"unix://{node.agent.socket}"})
        with self.process.stdin as pipe:
            pipe.write(stdin.encode())

    def kill(self):
        self.process.kill()
        self.process.wait()
        with self.log, open(self.fleet.records / "commands", "a", encoding="utf-8") as commands:
            self.log.seek(0)
            self.output = self.log.read()
            commands.write(f"$ {self.text}\n{self.output}exit {self.process.returncode}\n\n")

    def expect(self, guarantee, *codes):
        """Waits for one of these exit codes, and returns it."""
        try:
            code = self.process.wait(DEADLINE)
        except subprocess.TimeoutExpired:
            code = None
        self.kill()
        if code not in codes:
            result = "does not end" if code is None else f"has exited with {code}, not one of {list(codes)}"
            raise Violation(guarantee, f"'{self.text}' {result}:\n{self.output}")
        return code
