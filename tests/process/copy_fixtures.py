"""What the tests of faults in copies and moves ask of an agent and its files."""
import contextlib
import pathlib


def volume(node, name="data.0"):
    """The holder's entry of the volume as this node sees it; empty if there is none."""
    rows = node.api("GET", "/v1/volumes?sizes=false")[1]
    return next((one for one in rows if one["name"] == name and one["holder"]), {})


def ready_standbys(node, name="data.0"):
    return [one["node"] for one in volume(node, name).get("standbys", []) if one["state"] == "ready"]


def volume_root(node):
    root, = pathlib.Path(node.data, "volumes").iterdir()
    return root


def copy_directories(node):
    return [one.parent for one in volume_root(node).glob(".copies/*/volumes")]


def copiers(node):
    """The process IDs of the agent's senders and receivers."""
    found = []
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if (b"internal-copier" in (process / "cmdline").read_bytes()
                    and f"\nPPid:\t{node.process.pid}\n" in (process / "status").read_text()):
                found.append(int(process.name))
    return found
