"""What runs beside a command under test: clients, a look at the process list, and a download server."""
import collections
import contextlib
import functools
import http.client
import http.server
import re
import ssl
import threading
from pathlib import Path

import lab
from hosts import shell


@contextlib.contextmanager
def repeating(*actions):
    """Repeats each action in a thread. Afterwards the counter has their results and errors."""
    results, counted, done = [], collections.Counter(), threading.Event()

    def repeat(action):
        while not done.wait(0.05):
            try:
                results.append(action())
            except (OSError, http.client.HTTPException) as error:
                results.append(f"{action}: {error!r}")

    threads = [threading.Thread(target=repeat, args=[action]) for action in actions]
    for thread in threads:
        thread.start()
    try:
        yield counted
    finally:
        done.set()
        for thread in threads:
            thread.join()
        counted.update(results)


def request(address, port):
    with contextlib.closing(http.client.HTTPConnection(address, port, timeout=10)) as connection:
        connection.request("GET", "/", headers={"Host": "web.test"})
        return connection.getresponse().read()


def process_with_token():
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            if re.search(rb"shoal[12]-\w", line := path.read_bytes()):
                return line
    return None


@contextlib.contextmanager
def served(directory, client):
    """Yields an HTTPS URL of the directory, whose certificate only that machine trusts."""
    home = client.root.parent
    shell('openssl req -x509 -newkey ed25519 -nodes -keyout key -out cert -subj /CN=test -addext "subjectAltName=IP:$1"'
          ' 2>&1; cat cert >>root/etc/ssl/certs/ca-certificates.crt', lab.OUTSIDE, cwd=home)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(home / "cert", home / "key")
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=directory)
    with http.server.ThreadingHTTPServer((lab.OUTSIDE, 0), handler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever).start()
        try:
            yield f"https://{lab.OUTSIDE}:{server.server_port}"
        finally:
            server.shutdown()
