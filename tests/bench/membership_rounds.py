"""Inside the world: `membership_rounds.py [--quick] [--shoal-only] [--revocation | --busy] [--nodes N,...]`.

In each round a cluster of every kind is started, left alone for a while, and loses members, one kind
after the other and in changing order: the machine's moods hit all of them.
"""
import argparse
import collections
import math
import os
import random
import signal
import statistics
import subprocess
import sys
import tempfile

import usage
from agents import Agents, Failed
from kinds import SecureShoal, Serf, Shoal

# What is measured, its unit, and its decimals.
ROWS = {
    "all are up, without a join": ("s", 2),
    "all know all": ("s", 2),
    "SIGKILL -> first knows": ("s", 3),
    "SIGKILL -> all know": ("s", 3),
    "SIGSTOP -> first knows": ("s", 2),
    "SIGSTOP -> all know": ("s", 2),
    "idle, sent by each": ("B/s", 0),
    "idle, packets of each": ("1/s", 1),
    "idle, of a core each": ("%", 2),
    "PSS of each": ("MiB", 1),
}


def options():
    parser = argparse.ArgumentParser(prog="bench membership", allow_abbrev=False)
    parser.add_argument("--quick", action="store_true", help="one round instead of five")
    parser.add_argument("--shoal-only", action="store_true", help="without serf beside it")
    instead = parser.add_mutually_exclusive_group()
    instead.add_argument("--busy", action="store_true", help="instead, start beside a busy loop on every core")
    instead.add_argument("--revocation", action="store_true", help="instead, time `node revoke` in secured clusters")
    parser.add_argument("--nodes", default="10,50,100", help="sizes of the clusters; default: %(default)s")
    parser.add_argument("--idle", type=float, help="seconds of rest in each round; default: 30, quick: 10")
    out = parser.parse_args()
    out.rounds, out.losses = (1, 1) if out.quick else (5, 1)
    out.idle = out.idle or (10 if out.quick else 30)
    try:
        out.nodes = [int(size) for size in out.nodes.split(",")]
    except ValueError:
        parser.error("--nodes takes numbers, as in 10,50")
    if min(out.nodes) < 3 or max(out.nodes) > 2000:
        parser.error("--nodes: 3 to 2000")
    return out


def loopback():
    """Bytes and packets that ever went over this network's loopback: those of the agents, and no others."""
    with open("/proc/net/dev", encoding="ascii") as file:
        counters = next(line for line in file if line.strip().startswith("lo:")).split(":")[1].split()
    return int(counters[0]), int(counters[1])


def idle(agents, seconds):
    pids = agents.pids()
    before, cpu = loopback(), [usage.cpu_seconds(pid) for pid in pids]
    agents.rest(seconds)
    sent, packets = ((now - was) / seconds / len(pids) for now, was in zip(loopback(), before))
    used = [(usage.cpu_seconds(pid) - was) / seconds * 100 for pid, was in zip(pids, cpu)]
    yield "idle, sent by each", sent
    yield "idle, packets of each", packets
    yield "idle, of a core each", statistics.mean(used)
    yield "PSS of each", statistics.mean(usage.memory_mib(pid, "Pss") for pid in pids)


def one_round(kind, size, told, network):
    """(row, value) of one cluster's life; the wrong verdicts last."""
    with Agents(kind, size, network) as agents:
        yield "all know all", agents.start()
        agents.rest(told.idle / 3)  # What the start has stirred up settles.
        yield from idle(agents, told.idle)
        for _ in range(told.losses):
            for number in (signal.SIGKILL, signal.SIGSTOP):
                victim = random.choice(agents.addresses[1:])
                first, last = agents.lose(victim, number)
                yield f"{number.name} -> first knows", first
                yield f"{number.name} -> all know", last
                agents.bring_back(victim)
        for whom, when in agents.wrong.items():
            say(f"{kind.name}, {size} agents: {whom} was there, and held for gone by {len(when)}, the first of them "
                f"{when[0]:.1f} s after the start")
        yield "wrong verdicts", sum(map(len, agents.wrong.values()))


def measure_revocations(size, told, folder, network):
    """The target is 2 s for every revocation, so the maximum is shown too."""
    starts, refusals = [], []
    for _ in range(told.rounds):
        with Agents(SecureShoal(tempfile.mkdtemp(dir=folder), os.environ["SHOAL"]), size, network) as agents:
            starts.append(agents.start())
            agents.rest(told.idle / 3)
            for victim in random.sample(agents.addresses[1:], min(told.losses, size - 2)):
                refusals.append(agents.revoke(victim)[1])
    say(f"{size} agents with a member list: all know all {statistics.median(starts):.2f} s; revoke -> all refuse "
        f"{with_range(refusals, 3)} s (target: 2 s), n={len(refusals)}")
    if math.inf in refusals:
        raise Failed(f"of {size} agents some never knew of a revocation")


def start_beside_busy_loops(size, told, folder, network):
    """The target is that no agent is declared dead or agent-down."""
    loops = [subprocess.Popen(["setpriv", "--pdeathsig", "KILL", "sh", "-c", "while :; do :; done"])
             for _ in os.sched_getaffinity(0)]
    try:
        for _ in range(told.rounds):
            with Agents(Shoal(tempfile.mkdtemp(dir=folder), os.environ["SHOAL"]), size, network) as agents:
                seconds = agents.start()
                agents.rest(told.idle)
                say(f"{size} agents beside {len(loops)} busy loops: all know all {seconds:.1f} s; "
                    f"{len(agents.wrong)} declared dead or agent-down (target: 0)")
                if agents.wrong:
                    raise Failed(f"live agents were declared gone: {', '.join(agents.wrong)}")
    finally:
        for loop in loops:
            loop.kill()
            loop.wait()


def kinds(told, folder):
    # SIGSTOP stands for a power cut, after which no kernel would accept connections.
    out = [Shoal(tempfile.mkdtemp(dir=folder), os.environ["SHOAL"], ["--stall-grace", "0"])]
    return out if told.shoal_only else [*out, Serf(os.environ["SERF"])]


def say(text):
    print(text, flush=True)


def figure(value, decimals):
    return "never" if math.isinf(value) else f"{value:.{decimals}f}"


def with_range(values, decimals):
    median, least, most = (figure(pick(values), decimals) for pick in (statistics.median, min, max))
    return f"{median} ({least} to {most})"


def report(size, told, samples):
    """`samples`: kind -> row -> values. Medians with their ranges, and how many times shoal's the other's is."""
    names = list(samples)
    say(f"\n{f'{size} agents':26} {'':4}" + "".join(f"{name:>26}" for name in names) +
        "".join(f"{f'{name} / shoal':>15}" for name in names[1:]))
    for row, (unit, decimals) in ROWS.items():
        medians = [statistics.median(samples[name][row]) for name in names]
        ratios = [other / medians[0] if medians[0] and not math.isinf(medians[0]) else math.nan
                  for other in medians[1:]]
        say(f"{row:26} {unit:4}" + "".join(f"{with_range(samples[name][row], decimals):>26}" for name in names) +
            "".join(f"{ratio:15.2f}" for ratio in ratios))
    say(f"{'wrong verdicts, all rounds':31}" + "".join(f"{sum(samples[name]['wrong verdicts']):26}" for name in names))
    say(f"rounds: {told.rounds}, losses of each sort in a round: {told.losses}, load of the machine: "
        f"{os.getloadavg()[0]:.1f}")


def main():
    told = options()
    # Of a shared loopback too: nobody else is likely to be there.
    network = random.randint(1, 254)
    say(f"medians; {os.cpu_count()} cores for all agents together")
    with tempfile.TemporaryDirectory(prefix="shoal-bench-") as folder:
        for size in told.nodes:
            if told.revocation or told.busy:
                (start_beside_busy_loops if told.busy else measure_revocations)(size, told, folder, network)
                continue
            samples = collections.defaultdict(lambda: collections.defaultdict(list))
            for number in range(told.rounds):
                for kind in kinds(told, folder):
                    with Agents(kind, size, network) as agents:
                        samples[kind.name]["all are up, without a join"].append(agents.start_apart())
                for kind in kinds(told, folder)[::-1 if number % 2 else 1]:
                    for row, value in one_round(kind, size, told, network):
                        samples[kind.name][row].append(value)
            report(size, told, dict(sorted(samples.items(), key=lambda pair: pair[0] != "shoal")))
            if math.inf in (value for values in samples["shoal"].values() for value in values):
                raise Failed(f"of {size} agents some never knew of a loss")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        main()
    except (Failed, OSError) as wrong:
        sys.exit(f"bench: {wrong}")
    except KeyboardInterrupt:
        sys.exit(130)
