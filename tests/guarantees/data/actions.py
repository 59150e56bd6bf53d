"""The list of actions, and the choice among them."""
import random
from collections.abc import Callable
from typing import NamedTuple


class Action(NamedTuple):
    perform: Callable
    weight: float
    conditions: tuple
    with_old_nodes: bool


ACTIONS = {}


def action(*conditions, weight=1.0, with_old_nodes=False):
    """Registers `function(run, project, draw)`, for projects that meet each `condition(run, project)`.

    Nodes of the last release keep its faults, so an action waits for their upgrade unless it has `with_old_nodes`.
    """
    def register(function):
        ACTIONS[function.__name__.replace("_", "-")] = Action(function, weight, conditions, with_old_nodes)
        return function
    return register


def in_random_order(key):
    """Each action draws its own rank, so a new action changes only the steps in which it comes first."""
    return sorted(ACTIONS, key=lambda name: random.Random(f"{key}/{name}").expovariate(ACTIONS[name].weight))


def nodes(*counts):
    return lambda run, _: len(run.fleet.members) in counts


def storage(*kinds):
    return lambda _, project: project.settings.storage in kinds


def standby(*kinds):
    return lambda run, project: len(run.fleet.members) > 1 and project.settings.standby in kinds


def has_backup(_, project):
    return project.settings.backup


def no_host_directories(run, _):
    """All machines see the same host directories, so these cannot be cloned or lost with one of them."""
    return all(project.settings.storage != "host" for project in run.projects)
