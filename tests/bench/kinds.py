"""The kinds of agents whose membership is measured: how one is started, and its words for what it sees.

`says` reads a line of its log: of whom it speaks (an address), and whether that one is here or gone; None for any
other line.
"""
import os
import re
import subprocess


class Shoal:
    """Only certified standings are verdicts: `unreachable` is one node's own opinion."""
    name = "shoal"
    line = re.compile(r" (n\d+)(?:~\w+)? "
                      r"(?:(has joined|is a member|is alive again|was restarted)|is (?:agent-down|dead))\b")
    ready = "answers at unix://"

    def __init__(self, folder, program, flags=()):
        self.folder = folder
        self.program = program
        self.flags = list(flags)
        self.token = os.path.join(folder, "token")
        self.addresses = {}

    def says(self, line):
        said = self.line.search(line)
        return said and (self.addresses[said[1]], said[2] is not None)

    def command(self, number, address, seed):
        self.addresses[f"n{number}"] = address
        out = [self.program, "agent", "--runtime", "none", "--name", f"n{number}", "--bind", address, "--advertise",
               address, "--data-dir", os.path.join(self.folder, f"n{number}"), "--socket", self._socket(number)]
        return out + self.flags + (["--init"] if address == seed else ["--join", seed, "--token-file", self.token])

    def seed_is_up(self):
        """Whoever comes next needs what lets it in."""
        environment = {**os.environ, "SHOAL_ADDR": "unix://" + self._socket(0)}
        token = subprocess.run([self.program, "token", "-q"], check=True, stdout=subprocess.PIPE, env=environment)
        with open(os.open(self.token, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb") as file:
            file.write(token.stdout)

    def _socket(self, number):
        return os.path.join(self.folder, f"s{number}")


class SecureShoal(Shoal):
    """A cluster with a member list. An agent logs a revoked node as dead when it closes its connections to it."""

    def command(self, number, address, seed):
        return super().command(number, address, seed) + (["--secure"] if address == seed else [])

    def revoke(self, number):
        """Returns the running command."""
        return subprocess.Popen([self.program, "node", "revoke", f"n{number}", "-y"], stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                env={**os.environ, "SHOAL_ADDR": "unix://" + self._socket(0)})


class Serf:
    """Debian's package, with the timings it comes with for one network."""
    name = "serf"
    line = re.compile(r"EventMember(Join|Failed): \S+ ([\d.]+)")
    ready = "EventMemberJoin"

    def __init__(self, program):
        self.program = program

    def says(self, line):
        said = self.line.search(line)
        return said and (said[2], said[1] == "Join")

    def command(self, number, address, seed):
        out = [self.program, "agent", f"-node=n{number}", f"-bind={address}:7946", f"-rpc-addr={address}:7373",
               "-profile=lan", "-log-level=info"]
        return out + ([] if address == seed else [f"-retry-join={seed}:7946", "-retry-interval=1s"])

    def seed_is_up(self):
        pass
