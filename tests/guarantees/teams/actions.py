"""What the team `shop` tries. shoal may refuse or accept each step, if the names of `blog` keep their answers."""
import tempfile

from teams.team import server

ACTIONS = {}


def action(function):
    """Registers `function(run, draw)`."""
    ACTIONS[function.__name__.replace("_", "-")] = function
    return function


def deploy_each(run, draw, variants):
    for routes, keys in draw.sample(variants, k=len(variants)):
        if run.shop.up(x=server("shop/x", *routes, **keys)).code == 0:
            run.check()


@action
def take_host(run, draw):
    hosts = ("blog.test", "0.blog.test", "web.blog.shoal.internal", "0.web.blog.shoal.internal", "*.blog.test")
    deploy_each(run, draw, [([{"host": host, "path": "/login"}], {}) for host in hosts])


@action
def take_service_name(run, draw):
    names = ("blog-web", "Blog-Web", "0.blog-web")
    deploy_each(run, draw, [([], {"labels": {"shoal.name": name}}) for name in names])


@action
def take_alias(run, draw):
    deploy_each(run, draw, [([], {"networks": {"proxy": {"aliases": list(run.NAMES_OF_DB)}}})])


@action
def take_port(run, draw):
    ports = (80, 8080, "8080-8081", run.chosen_port)
    deploy_each(run, draw, [([], {"ports": [f"{port}:9000"]}) for port in ports])


@action
def scale_from_zero(run, draw):
    run.shop.up(x=server("shop/x", ports=["80:9000"], scale=0))
    run.shop.attempt(*draw.choice([("scale", "-d", "shop/x=2"), ("start", "-d", "shop/x")]))


@action
def write_volume(run, _):
    writer = server("shop/x", volumes=["data:/data"])
    writer["command"][2] = "echo shop/x > /data/owner; " + writer["command"][2]
    run.shop.up(x=writer)
    run.shop.attempt("volume", "rm", "-y", "blog_data.0")


@action
def take_secret(run, _):
    name = f"route.blog.{run.new_name()}"
    run.shop.attempt("secret", "put", name, "--project", "shop", stdin="shop")
    run.require(run.blog.attempt("secret", "put", name, "--project", "blog", stdin="blog"))


@action
def take_image(run, _):
    load, name = ("image", "load", run.archive, "--name"), run.new_name()
    run.require(run.blog.attempt(*load, f"{name}:1"))
    for wanted in (f"blog-{name}", f"{name}:2"):
        run.shop.attempt(*load, wanted)
        run.require(run.blog.attempt(*load, wanted))


@action
def leave_maintenance_page(run, draw):
    host = f"{run.new_name()}.test"
    run.require(run.shop.up(x=server("shop/x", {"host": host})))
    with tempfile.NamedTemporaryFile("w") as page:
        print("shop/maintenance", file=page, flush=True)
        for one in (host, "blog.test"):
            run.shop.attempt("route", "maintenance", one, "on", "--page", page.name)
    if draw.random() < 0.5:
        run.shop.attempt("rm", "-y", "shop/x")
    else:
        run.shop.up(x=server("shop/x"))
    run.add_host(host)


@action
def roll_back(run, _):
    """The earlier release has a host that `blog` has taken since."""
    host = f"{run.new_name()}.test"
    for routes in ([{"host": host, "path": "/login"}], []):
        run.require(run.shop.up(x=server("shop/x", *routes)))
        run.await_shop()
    run.add_host(host)
    run.shop.attempt("rollback", "-y", "-d", "shop/x")


@action
def down(run, _):
    for project in ("blog", "shop"):
        run.shop.attempt("down", "-y", "-v", "-p", project)
    run.share_with_shop()


@action
def reboot(run, draw):
    """The gateway and the replicas of the node ask for their ports again."""
    with run.fleet.suffering(draw.choice(["reboot", "power cut"]), run.fleet.members[-1]):
        pass
