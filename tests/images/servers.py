"""What the images of real servers are: Debian's packages, and what an image says of itself.

A folder named after the server holds what its official image adds to the packages: `setup`, which runs
inside once they are installed, and `docker-entrypoint.sh` if it has one.
"""
from typing import Any, NamedTuple

PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
ENTRYPOINT = "docker-entrypoint.sh"


class Server(NamedTuple):
    packages: tuple[str, ...]
    config: dict[str, Any]


def _config(command: list[str], port: int = 0, keeps: str = "", path: str = PATH,
            env: tuple[str, ...] = (), **more: Any) -> dict[str, Any]:
    out: dict[str, Any] = {"Env": [f"PATH={path}", *env], "Cmd": command, **more}
    if port:
        out["ExposedPorts"] = {f"{port}/tcp": {}}
    if keeps:
        out["Volumes"] = {keeps: {}}
    return out


IMAGES = {
    "debian:12": Server((), _config(["bash"])),
    "python:3": Server(("python3", "curl"), _config(["python3"])),
    "memcached:1": Server(("memcached",), _config(["memcached"], 11211, User="memcache")),
    "nginx:1": Server(("nginx", "curl"), _config(
        ["nginx", "-g", "daemon off;"], 80, Entrypoint=[ENTRYPOINT], StopSignal="SIGQUIT")),
    "redis:7": Server(("redis-server",), _config(
        ["redis-server"], 6379, "/data", Entrypoint=[ENTRYPOINT], WorkingDir="/data")),
    "mariadb:10": Server(("mariadb-server-core", "mariadb-client"), _config(
        ["mariadbd"], 3306, "/var/lib/mysql", env=("LANG=C.UTF-8",), Entrypoint=[ENTRYPOINT])),
    "postgres:15": Server(("postgresql-15",), _config(
        ["postgres"], 5432, "/var/lib/postgresql/data", path="/usr/lib/postgresql/15/bin:" + PATH,
        env=("LANG=C.UTF-8", "PGDATA=/var/lib/postgresql/data"), Entrypoint=[ENTRYPOINT], StopSignal="SIGINT")),
}

# Of no use to a server, and most of what the packages weigh. Perl is what Debian's own tools around
# the databases are written in, LLVM what PostgreSQL can do without.
LEFT_OUT = (
    "boot", "dev", "proc", "sys", "tmp", "var/tmp", "var/cache", "var/lib/apt/lists", "var/log/apt", "etc/apt",
    "etc/hostname", "etc/resolv.conf",
    "usr/share/doc", "usr/share/man", "usr/share/info", "usr/share/locale", "usr/share/lintian", "usr/share/bug",
    "usr/share/i18n", "usr/share/perl", "usr/share/perl5", "usr/lib/x86_64-linux-gnu/perl",
    "usr/lib/x86_64-linux-gnu/perl5", "usr/lib/llvm-14", "usr/lib/postgresql/15/lib/bitcode",
    "usr/lib/postgresql/15/lib/llvmjit.so",
)
LEFT_OUT_NAMES = ("libLLVM-14.so*", "libz3.so*", "libperl.so*", "__pycache__")
