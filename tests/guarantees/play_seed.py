"""Plays one seed. chaos.py runs this in a world of its own (scripts/lab), with the options as JSON."""
import json
import pathlib
import random
import sys
import time
import traceback
from collections import Counter
from types import SimpleNamespace

import scratch_disks
from callers import Callers
from data.scenario import Data
from dependencies import Dependencies
from failover.scenario import Failover
from floating import Floating
from members import Members
from night.scenario import Night
from pauses import Pauses
from project_releases.scenario import Releases
from services.scenario import Services
from teams.scenario import Teams
from unpacking import Unpacking
from violations import known_fault

SCENARIOS = {"address": Floating, "callers": Callers, "dependencies": Dependencies, "failover": Failover,
             "images": Unpacking, "members": Members, "night": Night, "pauses": Pauses, "releases": Releases,
             "teams": Teams}


def play(options):
    counts, played, name, failure = Counter(), [], "start", ""
    chosen = (kind for flag, kind in SCENARIOS.items() if getattr(options, flag))
    scenario = next(chosen, Services if options.nodes == 5 else Data)(options, counts)
    fleet, logs = scenario.fleet, pathlib.Path(options.logs)
    try:
        scenario.start()
        for number in range(1, options.actions + 1):
            if time.time() > options.end and number > scenario.minimum_actions:
                break
            name, perform = scenario.choose(number, random.Random(f"{options.seed}/{number}"))
            fleet.note(f"{number}. {name}")
            played.append(name)
            perform()
        scenario.finish()
    except Exception as error:
        failure = str(error) or repr(error)
        fleet.note(traceback.format_exc())
        fleet.report(logs, scenario.REPORTED)
    counts.update(f"faults: {fault.kind}" for fault in fleet.faults)
    known = failure and known_fault(name, failure)
    (logs / "result.json").write_text(json.dumps({
        "actions": played, "counts": counts, "failure": failure, "known": known.description if known else ""}))


if __name__ == "__main__":
    with scratch_disks.in_memory():
        play(SimpleNamespace(**json.loads(sys.argv[1])))
