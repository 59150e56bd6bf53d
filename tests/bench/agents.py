"""Many agents of one kind on loopback addresses, and what each of them says of the others.

They tell of members in lines of their log, which are read as they come, through a pipe each. Nobody is
asked anything, so watching costs the watched next to nothing.
"""
import collections
import ctypes
import math
import os
import selectors
import signal
import subprocess
import time

PR_SET_PDEATHSIG = 1
LOSS_SECONDS_MAX = 60
_libc = ctypes.CDLL(None)


def _end_with_parent():
    _libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


class Failed(Exception):
    pass


class Agent:
    """One process, and what it believes of the others."""

    def __init__(self, command):
        self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                        stderr=subprocess.STDOUT, preexec_fn=_end_with_parent)
        os.set_blocking(self.process.stdout.fileno(), False)
        self.is_ready = False
        self.alive = set()
        self.condemned = {}  # address -> when
        self.last_lines = collections.deque(maxlen=5)
        self.unfinished = b""

    def read(self):
        """Its new lines; nothing once it has ended."""
        said = os.read(self.process.stdout.fileno(), 1 << 20)
        if not said:
            return None
        *lines, self.unfinished = (self.unfinished + said).split(b"\n")
        lines = [line.decode(errors="replace") for line in lines]
        self.last_lines.extend(lines)
        return lines

    def end(self):
        self.process.kill()
        self.process.wait()
        self.process.stdout.close()


class Agents:
    """`network`: the second number of their addresses, 127.NETWORK.*.*, which are theirs alone."""

    def __init__(self, kind, size, network):
        self.kind = kind
        self.addresses = [f"127.{network}.{number // 200}.{number % 200 + 1}" for number in range(size)]
        self.agents = {}  # address -> agent
        self.lost = set()  # who really is, until all have it back
        self.wrong = collections.defaultdict(list)  # who is there -> when others held it for gone
        self.since = time.monotonic()
        self.selector = selectors.DefaultSelector()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.selector.close()
        for agent in self.agents.values():
            agent.end()

    def start(self):
        """Seconds until all know all, from when the second is started."""
        seed, *others = self.addresses
        self._launch(seed)
        self._until(lambda: self.agents[seed].is_ready, "the first is up")
        self.kind.seed_is_up()
        since = time.monotonic()
        for address in others:
            self._launch(address)
            self._listen(0)
        self._until(self._all_know_all, "all know all")
        return time.monotonic() - since

    def start_apart(self):
        """Seconds until as many as `start` launches are up, each as a cluster of its own. No join can be faster."""
        since = time.monotonic()
        for address in self.addresses[1:]:
            self._launch(address, seed=address)
            self._listen(0)
        self._until(lambda: all(agent.is_ready for agent in self.agents.values()), "all are up")
        return time.monotonic() - since

    def lose(self, address, number):
        """Sends the signal to one. Seconds until the first of the others knows that it is gone, and until all do;
        infinite if that does not happen."""
        return self._time_loss(address, lambda: self.agents[address].process.send_signal(number))

    def revoke(self, address):
        """Revokes one at the first agent. Seconds from the start of the command, in the form that `lose` returns."""
        commands = []
        times = self._time_loss(address, lambda: commands.append(self.kind.revoke(self.addresses.index(address))))
        output = commands[0].communicate()[0]
        if commands[0].returncode != 0:
            raise Failed(f"the revocation of {address} has failed: {output.decode(errors='replace')}")
        return times

    def _time_loss(self, address, cause):
        self.lost.add(address)
        others = [agent for at, agent in self.agents.items() if at not in self.lost]
        for agent in others:
            agent.alive.discard(address)  # Until said anew.
        since = time.monotonic()
        cause()
        self._listen_until(lambda: all(address in agent.condemned for agent in others), LOSS_SECONDS_MAX)
        known = [agent.condemned.get(address, math.inf) - since for agent in others]
        return min(known), max(known)

    def bring_back(self, address):
        self.agents[address].process.kill()
        self._listen_until(lambda: self.agents[address].process.stdout not in self.selector.get_map(), 10)
        self.agents[address].end()
        self._launch(address)
        # It remembers the others and says nothing of them.
        others = [agent for other, agent in self.agents.items() if other != address]
        self._until(lambda: all(address in agent.alive for agent in others), f"all know that {address} is back")
        self.lost.discard(address)

    def rest(self, seconds):
        """A span of time in which nothing is asked of them. What they say is still read."""
        self._listen_until(lambda: False, seconds)

    def pids(self):
        return [agent.process.pid for agent in self.agents.values()]

    def _until(self, condition, what):
        if not self._listen_until(condition, 120):
            raise Failed(f"{self.kind.name}, {len(self.addresses)} agents: never came true: {what}; "
                         "load of the machine: "
                         f"{os.getloadavg()[0]:.1f}, cores: {os.cpu_count()}")

    def _listen_until(self, condition, seconds):
        end = time.monotonic() + seconds
        while not condition():
            left = end - time.monotonic()
            if left <= 0:
                return False
            self._listen(min(left, 0.1))
        return True

    def _launch(self, address, seed=None):
        agent = Agent(self.kind.command(self.addresses.index(address), address, seed or self.addresses[0]))
        self.agents[address] = agent
        self.selector.register(agent.process.stdout, selectors.EVENT_READ, address)

    def _all_know_all(self):
        return all(len(agent.alive - {address}) == len(self.addresses) - 1 for address, agent in self.agents.items())

    def _listen(self, seconds):
        for key, _ in self.selector.select(seconds):
            address, agent = key.data, self.agents[key.data]
            lines = agent.read()
            if lines is None:
                self.selector.unregister(key.fileobj)
                if address not in self.lost:
                    raise Failed(f"{self.kind.name} at {address} ended by itself:\n" + "\n".join(agent.last_lines))
            for line in lines or ():
                self._hear(agent, line)

    def _hear(self, agent, line):
        agent.is_ready = agent.is_ready or self.kind.ready in line
        said = self.kind.says(line)
        if said is None:
            return
        whom, is_here = said
        if is_here:
            agent.alive.add(whom)
            agent.condemned.pop(whom, None)
        else:
            agent.alive.discard(whom)
            agent.condemned[whom] = time.monotonic()
            if whom not in self.lost:
                self.wrong[whom].append(time.monotonic() - self.since)
