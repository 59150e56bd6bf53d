#!/usr/bin/env python3
"""An outside scheduler that uses offers. It runs COUNT tasks, and resubmits those of lost nodes.

    SHOAL_API_TOKEN=... framework.py task.json COUNT http://HOST:PORT [http://HOST:PORT...]
"""
import http.client
import json
import os
import random
import sys
import time
import urllib.error
import urllib.request
import uuid
from typing import Any


def call(addresses: list[str], method: str, path: str, body: Any = None) -> Any:
    """Returns the response of the first node that works, or None if an offer or a job has gone."""
    headers = {"Authorization": "Bearer " + os.environ["SHOAL_API_TOKEN"], "Content-Type": "application/json"}
    data = None if body is None else json.dumps(body).encode()
    for address in list(addresses):
        try:
            request = urllib.request.Request(address + path, data, headers, method=method)
            with urllib.request.urlopen(request, timeout=30) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            failure = error.read().decode()
            if '"no-place"' in failure:
                print(json.loads(failure)["error"]["message"], file=sys.stderr)
                return None
            if error.code == 404 and method == "DELETE":
                return None
            if error.code < 500:
                break  # Every node would refuse it.
        except (OSError, http.client.HTTPException) as error:
            failure = f"{address}: {error}"
        addresses.append(addresses.pop(0))  # The next call asks this node last.
    sys.exit(f"{method} {path}: {failure}")


def run(job: dict[str, Any], count: int, addresses: list[str]) -> bool:
    """Returns whether all tasks have succeeded."""
    need = "&".join(f"{name}={job[name]}" for name in ("cpus", "memory") if name in job)
    waiting = list(range(count))
    running: dict[str, tuple[int, str]] = {}  # the task and the node of each job
    succeeded = 0
    while waiting or running:
        nodes = call(addresses, "GET", "/v1/nodes")
        present = {one["name"] for one in nodes if one["standing"] in ("alive", "suspect")}
        slots = call(addresses, "GET", "/v1/slots")
        ended = {name: "removed" for name in running.keys() - {one["job"] for one in slots}}
        ended.update((one["job"], one["state"]) for one in slots if "exit_code" in one)
        for name, (task, node) in list(running.items()):
            if name not in ended and node in present:
                continue
            state = ended.get(name, "lost")
            print(f"task {task} {state} on {node}", flush=True)
            succeeded += state == "complete"
            if state == "lost":
                waiting.append(task)
            call(addresses, "DELETE", f"/v1/jobs/{name}")
            del running[name]
        offers = call(addresses, "GET", f"/v1/offers?{need}")
        if waiting and not offers and not running:
            print("no node has room for a task; waiting", file=sys.stderr)
            time.sleep(2)
        # This is the scheduling policy: one task for each node with room, in random order.
        random.shuffle(offers)
        for offer, task in zip(offers, list(waiting)):
            submission = uuid.uuid4().hex  # With it, the request can be repeated at another node.
            name = f"{job['name']}-{task}-{submission[:8]}"
            body = {**job, "name": name, "environment": {**job.get("environment", {}), "TASK": str(task)}}
            if call(addresses, "POST", f"/v1/offers/{offer['node']}/accept?submission={submission}", body):
                waiting.remove(task)
                running[name] = task, offer["node"]
        time.sleep(0.05)
    return succeeded == count


if __name__ == "__main__":
    if len(sys.argv) < 4 or "SHOAL_API_TOKEN" not in os.environ:
        sys.exit(__doc__)
    with open(sys.argv[1], encoding="utf-8") as file:
        sys.exit(0 if run(json.load(file), int(sys.argv[2]), sys.argv[3:]) else 1)
