"""The releases, rollbacks and faults that a seed draws. Each action checks its own result."""
import contextlib
import time
from functools import partial

from project_releases import changes, checks
from project_releases.files import route

ACTIONS = {}  # the function and the weight of each
ERROR, UNHEALTHY, TIMEOUT, CONFLICT = 1, 4, 5, 6
DEADLINE = "4s"  # only for releases that can never succeed


def action(weight):
    """Registers `function(run, draw)`."""
    def register(function):
        ACTIONS[function.__name__.replace("_", "-")] = function, weight
        return function
    return register


def good_release(change, run, draw):
    run.release(*run.draft(change, draw), draw)


ACTIONS.update({change.__name__.replace("_", "-"): (partial(good_release, change), 1)
                for change in (*changes.CHANGES, changes.mix)})


def flawed(run, draw, flaw, base=None):
    """A version with several changes, of which one service has the flaw."""
    version, site = run.draft(changes.mix, draw, base)
    role = draw.choice(list(site.services()))
    return version, site.updated(role, version, flaw=flaw, migrates=flaw == "failing-migration")


@action(1)
def slow_requests(run, draw):
    run.release(*run.draft(changes.mix, draw), draw, slow_seconds=draw.choice([3, 8]))


@action(0.5)
def listen_late(run, draw):
    """The new version has no probe, and opens its port only after the monitor period."""
    run.release(*run.draft(lambda site, version, _: site.updated("web", version, flaw="late"), draw), draw)
    run.roll_back()


@action(5)
def rollback(run, draw):
    if not run.can_roll_back():
        good_release(changes.mix, run, draw)
    run.roll_back()


@action(1)
def rollback_secrets(run, draw):
    version, site = run.draft(draw.choice([changes.mix, lambda site, *_: site]), draw)
    run.release(version, site._replace(route_secrets=version), draw)
    run.roll_back(with_secrets=True)


@action(1)
def put_secret(run, draw):
    crashes = draw.random() < 0.5
    _, site = run.draft(lambda site, version, _: site._replace(password="crash" if crashes else version), draw)
    with run.visited(site):
        command = run.submit(site, "secret", "put", "--release", "shop", "password", stdin=site.password)
        command.expect("Releases", UNHEALTHY if crashes else 0)
        if crashes:
            run.check("True rollback", run.site)
        else:
            run.succeeded(site)
    if crashes:
        good_release(changes.change_path, run, draw)  # Only a new container shows which value is stored.
    elif draw.random() < 0.5:
        run.roll_back(with_secrets=True)
    run.earlier.clear()  # A plain rollback has nothing to undo in such a release.


@action(1.5)
def scale(run, draw):
    service = draw.choice([run.site.web, run.site.api])
    run.command("scale", "-y", f"shop/{service.name}={draw.choice([1, 2, 2])}").expect("Releases", 0)
    run.check("True success", run.site, at_once=True)


@action(1)
def restart(run, draw):
    service = draw.choice(list(run.site.services().values()))
    with run.visited(run.site):
        run.command("restart", "-y", f"shop/{service.name}").expect("Releases", 0)
        run.check("True success", run.site, at_once=True)


@action(3)
def crash(run, draw):
    flaw = draw.choice(["crash", "crash", "failing-migration"])
    run.up(*flawed(run, draw, flaw), "--rollback").expect("True success", UNHEALTHY)
    run.failed()


@action(1.5)
def never_ready(run, draw):
    flags = "--rollback", draw.choice(["--timeout", "--deadline"]), DEADLINE
    run.up(*flawed(run, draw, "never-ready"), *flags).expect("True success", UNHEALTHY, TIMEOUT)
    run.failed()


@action(1)
def fail_alone(run, draw):
    """The service's own `failure_action` restores its routes, and the job that depends on it does not change."""
    version, site = run.draft(draw.choice([changes.change_job, changes.change_host]), draw)
    site = site.updated("web", version, flaw="crash")._replace(failure_action="rollback")
    run.up(version, site).expect("True success", UNHEALTHY)
    run.failed()


@action(1.5)
def fail_and_roll_back(run, draw):
    run.up(*flawed(run, draw, "crash")).expect("True success", UNHEALTHY)
    run.roll_back(with_secrets=run.tried[-1].route_secrets != run.site.route_secrets, is_mixed=True)


@action(2)
def refused(run, draw):
    version, site = run.draft(changes.mix, draw)
    site = changes.change_secrets(site, version, draw)
    document, reason = run.files.document(site), draw.choice(["taken host", "wrong key", "missing secret"])
    run.fleet.note(f"  the file has a {reason}")
    if reason == "taken host":
        document["services"][site.web.name]["x-shoal"]["routes"].append(route("blog.test"))
    elif reason == "wrong key":
        document["secrets"]["key"] = run.files.secrets(run.site.route_secrets)["key"]
    else:
        document["secrets"]["tokens"] = {"external": True, "name": "missing"}
    before, flags = checks.written(run.through), draw.choice([[], ["--rollback"]])
    run.up(version, site, *flags, document=document).expect("Whole refusal", ERROR, CONFLICT)
    changed = checks.written(run.through) - before  # What earlier releases have retired may disappear meanwhile.
    assert not changed, f"Whole refusal: a file with a {reason} has written {sorted(changed)}"
    run.check("Whole refusal", run.site, at_once=True)


@contextlib.contextmanager
def migrating(run, draw):
    """Starts a release whose migration outlasts the block."""
    def check_begun():
        assert run.checks.migrations(), f"Releases: the migration of {version} does not begin"

    hold = run.fleet.records / "hold"
    hold.touch()
    version, site = run.draft(lambda site, version, _: site.updated("web", version, migrates=True), draw)
    run.up(version, site, "-d").expect("Releases", 0)
    run.fleet.eventually(check_begun, every=0.1)
    run.await_listed(version)
    run.through = draw.choice(run.fleet.members)
    yield
    hold.unlink()


@action(2)
def up_in_migration(run, draw):
    """The second release has a migration of its own, drops the hook, or renames its service."""
    with migrating(run, draw):
        version, site = run.draft(changes.update, draw)
        site = site.updated("web", version, **draw.choice([{"migrates": True}, {}, {"name": f"web-{version}"}]))
        second = run.up(version, site)
        run.await_listed(version)
    second.expect("Releases", 0)
    run.succeeded(site)


@action(1)
def rollback_in_migration(run, draw):
    with migrating(run, draw):
        run.submit(run.site, "rollback", "-y", "-d", "shop").expect("True rollback", 0)
    run.check("True rollback", run.site)
    run.adopt(run.site)


@action(0.5)
def crash_in_migration(run, draw):
    """One service fails the release while the migration of another is held."""
    hold = run.fleet.records / "hold"
    hold.touch()
    version, site = run.draft(changes.mix, draw)
    site = site.updated("web", version, migrates=True).updated("api", version, flaw="crash")
    run.up(version, site, "-d", "--rollback").expect("Releases", 0)
    state = run.await_outcome(version)
    hold.unlink()
    conclude(run, site, state, {"rolled-back"})


@action(2)
def overlap(run, draw):
    """A release that cannot end is superseded by a good one or by one that crashes."""
    version, site = run.draft(changes.mix, draw)
    first = run.up(version, site.updated("web", version, flaw="never-ready"), "--rollback")
    run.await_listed(version)
    time.sleep(draw.uniform(0, 3))  # Some of its other services may be proven by then.
    run.through, base = draw.choice(run.fleet.members), draw.choice([run.site, site])
    if draw.random() < 0.5:
        version, site = run.draft(changes.mix, draw, base)
        run.up(version, site, *draw.choice([[], ["--rollback"]])).expect("Releases", 0)
        run.succeeded(site)
    else:
        run.up(*flawed(run, draw, "crash", base), "--rollback").expect("True success", UNHEALTHY)
        run.failed()
    first.expect("True success", CONFLICT)


@action(1)
def race(run, draw):
    """Two good releases start together. One whose command exits with 0 must prevail as a whole."""
    def served():
        found = [site for site in winners if all(run.checks.answer(node, request) == wanted
                                                 for request, wanted in site.answers().items()
                                                 for node in run.fleet.members)]
        assert found, f"True success: the nodes serve none of {winners}"
        return found[0]

    commands = {}
    for version, site in [run.draft(changes.mix, draw) for _ in range(2)]:
        run.through = draw.choice(run.fleet.members)
        commands[site] = run.up(version, site, "--rollback")
    winners = [site for site, command in commands.items() if command.expect("Releases", 0, CONFLICT) == 0]
    assert winners, "Releases: both releases have lost"
    run.succeeded(run.fleet.eventually(served), at_once=False)
    if len(winners) > 1:
        run.earlier.clear()


def conclude(run, site, state, allowed):
    assert state in allowed, f"Releases: the release is {state}, not one of {sorted(allowed)}"
    if state == "succeeded":
        run.succeeded(site, at_once=False)
    else:
        run.failed()


def interrupted_release(fault, run, draw):
    """The command is killed at a random moment, and its node suffers the fault, if there is one."""
    flaw = draw.choice(["", "", "crash", "never-ready"])
    version, site = flawed(run, draw, flaw)
    flags = ["--rollback", *["--deadline", DEADLINE] * (flaw == "never-ready")]
    command, is_accepted = run.up(version, site, *flags), draw.random() < 0.7
    if is_accepted:
        run.await_listed(version)
    time.sleep(draw.uniform(0, 1.5 if is_accepted else 0.3))
    with run.fleet.suffering(fault, run.through) if fault else contextlib.nullcontext():
        command.kill()
        # The others must finish the release, unless it may need a volume on the lost node.
        if fault == "power cut" and is_accepted and len(run.fleet.members) == 3 and not (site.store or run.site.store):
            run.await_outcome(version)
    if not run.fleet.eventually(checks.has_release, run.through, version):
        run.up(version, site, "-d", *flags).expect("Releases", 0, CONFLICT)  # The first request may still arrive.
    allowed = {"rolled-back" if flaw else "succeeded"}
    if fault == "power cut":  # A new container that ends with its machine can count as failed.
        allowed.add("rolled-back")
    conclude(run, site, run.await_outcome(version), allowed)


ACTIONS.update({"kill-cli": (partial(interrupted_release, None), 2),
                "kill-agent": (partial(interrupted_release, "agent kill"), 1.5),
                "power-cut": (partial(interrupted_release, "power cut"), 0.5)})
