#!/usr/bin/env python3
"""Checks docs/guarantees.md on real nodes, under a random sequence of operations and faults.

SHOAL=PATH tests that program, and builds nothing.
"""
import argparse
import itertools
import json
import math
import os
import pathlib
import re
import shutil
import subprocess
import sys
import time
from collections import Counter

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
HELPERS = [str(ROOT / folder)
           for folder in ("tests/process", "tests/containerd", "tests/registry", "scripts/lab", "scripts/demo")]


def positive(text):
    if not text.isdigit() or int(text) == 0:
        raise argparse.ArgumentTypeError(f"'{text}' is not a positive number")
    return int(text)


def seconds(text):
    if not (parts := re.fullmatch(r"([1-9][0-9]*)([sm])", text)):
        raise argparse.ArgumentTypeError(f"'{text}' is not a duration such as 10s or 2m")
    return int(parts[1]) * (60 if parts[2] == "m" else 1)


def action_names():
    """Returns the actions of the default run, and those of each flag that selects another run."""
    sys.path += HELPERS
    from callers import ACTIONS as CALLER_ACTIONS
    from data.scenario import ACTIONS
    from dependencies import ACTIONS as DEPENDENCY_ACTIONS
    from failover.actions import ACTIONS as FAILOVER_ACTIONS
    from floating import ACTIONS as ADDRESS_ACTIONS
    from members import ACTIONS as MEMBER_ACTIONS
    from project_releases.actions import ACTIONS as RELEASE_ACTIONS
    from teams.actions import ACTIONS as TEAM_ACTIONS
    from unpacking import ACTIONS as IMAGE_ACTIONS
    return sorted(ACTIONS), {"teams": sorted(TEAM_ACTIONS), "releases": sorted(RELEASE_ACTIONS),
                             "address": ADDRESS_ACTIONS, "callers": CALLER_ACTIONS, "members": MEMBER_ACTIONS,
                             "failover": sorted(FAILOVER_ACTIONS), "dependencies": DEPENDENCY_ACTIONS,
                             "images": IMAGE_ACTIONS}


def complete_night_options(parser, options):
    from night.site import MOST_TASKS, backlog_size
    from night.verdicts import DEFAULT_QUIET_SECONDS, FLAP_SECONDS
    for flag in ("seeds", "minutes", "actions", "play"):
        if getattr(options, flag):
            parser.error(f"--night excludes --{flag}")
    options.actions, quiet = options.cuts or 30, options.quiet or DEFAULT_QUIET_SECONDS
    if options.flapping and quiet <= FLAP_SECONDS:
        parser.error("--flapping needs a quiet time of more than a minute")
    if backlog_size(options.actions, quiet) > MOST_TASKS:
        parser.error("the backlog would not last for this night; lower --cuts or --quiet")
    options.seeds = 1 if options.nodes else 2  # An even seed has two nodes, and an odd one has three.


def parse_options():
    names, by_flag = action_names()
    others = "".join(f"; with --{flag}: {', '.join(actions)}" for flag, actions in by_flag.items())
    parser = argparse.ArgumentParser(prog="./dev chaos", description=__doc__,
                                     epilog=f"actions: {', '.join(names)}{others}")
    parser.add_argument("--seed", type=positive, default=int(time.time()), help="the first seed (default: a new one)")
    length, steps = parser.add_mutually_exclusive_group(), parser.add_mutually_exclusive_group()
    length.add_argument("--seeds", type=positive, help="how many seeds to play (default: 1)")
    length.add_argument("--minutes", type=positive, help="play seeds for this long")
    steps.add_argument("--actions", type=positive, help="how many actions a seed has (default: 20)")
    steps.add_argument("--play", type=lambda text: text.split(","), default=[], metavar="ACTION,..",
                       help="play these actions instead of random ones")
    steps.add_argument("--pauses", type=positive, help="only pause agents, this many times, for up to 8 seconds")
    kind = parser.add_mutually_exclusive_group()
    kind.add_argument("--nodes", type=int, choices=(1, 2, 3, 5),
                      help="the seed chooses 1 to 3; 5 tests releases, routes, scheduled jobs and a revocation")
    kind.add_argument("--teams", action="store_true", help="a second team tries to take the names of the first")
    kind.add_argument("--images", action="store_true", help="power cuts in loads, pulls, releases and takeovers")
    parser.add_argument("--releases", action="store_true", help="good and bad releases of a project, and rollbacks")
    parser.add_argument("--address", action="store_true", help="faults and handovers of a floating address")
    parser.add_argument("--callers", action="store_true", help="replicas that register themselves, and their callers")
    parser.add_argument("--members", action="store_true", help="releases of three services that take turns")
    parser.add_argument("--failover", action="store_true", help="takeovers, reboots and drains of a site's database")
    parser.add_argument("--dependencies", action="store_true", help="stops, reboots and piped input of a project")
    parser.add_argument("--full", action="store_true", help="keep the nodes full from the start; also with --failover")
    night = parser.add_argument_group("a night of power cuts, on two and on three nodes unless --nodes chooses")
    night.add_argument("--night", action="store_true", help="cut the power of full nodes in turn, and give no command")
    night.add_argument("--cuts", type=positive, help="how many power cuts (default: 30)")
    night.add_argument("--quiet", type=seconds, metavar="DURATION",
                       help="the quiet time before a rebalance; times are judged only with the default of 2m")
    night.add_argument("--flapping", action="store_true", help="at the end, one node fails every minute")
    parser.add_argument("--logs", default=ROOT / "build/chaos", help="where failed seeds leave their logs")
    parser.add_argument("--check", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    chosen = [flag for flag in (*by_flag, "pauses", "night") if getattr(options, flag)]
    if len(chosen) > 1:
        parser.error(f"--{chosen[0]} excludes --{chosen[1]}")
    if (options.releases or options.dependencies) and options.nodes == 5:
        parser.error(f"--{chosen[0]} needs one to three nodes")
    if (options.address or options.callers or options.failover or options.night) and options.nodes in (1, 5):
        parser.error(f"--{chosen[0]} needs two or three nodes")
    if options.members and options.nodes in (1, 2, 5):
        parser.error("--members needs three nodes")
    if options.full and (options.nodes == 5 or chosen not in ([], ["failover"])):
        parser.error("--full needs the default run on one to three nodes, or --failover")
    if options.night:
        complete_night_options(parser, options)
    elif options.cuts or options.quiet or options.flapping:
        parser.error("--cuts, --quiet and --flapping need --night")
    known = by_flag.get(chosen[0], names) if chosen else names
    if unknown := set(options.play) - set(known):
        parser.error(f"there is no action '{min(unknown)}'; --help lists them")
    if options.play and options.nodes == 5:
        parser.error("--play needs one to three nodes")
    options.actions = options.pauses or len(options.play) or options.actions or 20
    options.seeds = options.seeds or 1
    options.end = time.time() + 60 * (options.minutes or math.inf)
    return options


def play(options, seed):
    # Nights are often started together, and then have the same seed.
    logs = pathlib.Path(options.logs, f"night-{seed}-{os.getpid()}" if options.night else f"seed-{seed}")
    shutil.rmtree(logs, ignore_errors=True)
    logs.mkdir(parents=True)
    print(f"== seed {seed}", flush=True)
    ran = subprocess.run(["setpriv", "--pdeathsig", "TERM", sys.executable, "-B", ROOT / "scripts/lab/world.py",
                          sys.executable, "-B", HERE / "play_seed.py",
                          json.dumps({**vars(options), "seed": seed, "logs": str(logs)})],
                         env={"SHOAL_TEST_DEADLINE": "240", **os.environ, "PYTHONPATH": ":".join(HELPERS)}, check=False)
    if ran.returncode != 0:
        sys.exit(f"chaos: the seed {seed} has ended with {ran.returncode}, and has no result")
    result = json.loads((logs / "result.json").read_text())
    if not result["failure"]:
        shutil.rmtree(logs)
    return {**result, "seed": seed, "logs": logs}


def describe_failure(options, result):
    flags = f"--seed {result['seed']}" + (f" --nodes {options.nodes}" if options.nodes else "")
    kinds = ("teams", "releases", "address", "callers", "members", "failover", "dependencies", "full", "night",
             "flapping", "images")
    flags += "".join(f" --{kind}" for kind in kinds if getattr(options, kind))
    if options.pauses:
        flags += f" --pauses {options.pauses}"
    elif options.night:
        flags += f" --cuts {options.actions}" + (f" --quiet {options.quiet}s" if options.quiet else "")
    elif options.nodes == 5:
        flags += f" --actions {options.actions}"
    elif result["actions"]:
        flags += f" --play {','.join(result['actions'])}"
    verdict = f"has met a known fault: {result['known']}" if result["known"] else f"FAILED: {result['failure']}"
    return f"seed {result['seed']} {verdict}\n  logs: {result['logs']}\n  to repeat: ./dev chaos {flags}"


def main():
    options, results, counts = parse_options(), [], Counter()
    if options.check:
        return 0
    for seed in itertools.islice(itertools.count(options.seed), None if options.minutes else options.seeds):
        results.append(result := play(options, seed))
        if result["failure"]:
            print(describe_failure(options, result), flush=True)
        counts.update(result["counts"])
        counts.update(f"actions: {name}" for name in result["actions"])
        counts.update(seeds=1, actions=len(result["actions"]))
        if time.time() > options.end:
            break
    print(*(f"{count:7} {name}" for name, count in sorted(counts.items())), sep="\n")
    failures = [result for result in results if result["failure"]]
    for result in failures:
        print(describe_failure(options, result))
    return int(any(not result["known"] for result in failures))


if __name__ == "__main__":
    sys.exit(main())
