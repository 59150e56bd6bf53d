"""Requests to the gateways."""
import contextlib
import http.client
import itertools
import socket
import ssl
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from project_releases.site import PAGES
from violations import Violation

TIMEOUT = 90


def ask(node, request, method="GET"):
    """The text of the page, or else a status or an error in brackets."""
    try:
        with contextlib.closing(http.client.HTTPConnection(node.host.address, timeout=TIMEOUT)) as connection:
            connection.request(method, request.path,
                               headers={"Host": request.host, "Authorization": f"Bearer {request.token}"})
            response = connection.getresponse()
            return response.read().decode().strip() if response.status == 200 else f"[{response.status}]"
    except (OSError, http.client.HTTPException) as error:
        return f"[{error!r}]"


def certificate(node, host):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE  # The caller compares all of its bytes.
    with contextlib.suppress(OSError), socket.create_connection((node.host.address, 443), timeout=TIMEOUT) as plain:
        with context.wrap_socket(plain, server_hostname=host) as secure:
            return secure.getpeercert(binary_form=True)


@contextlib.contextmanager
def losing_no_request(nodes, allowed, counts, slow_seconds=0):
    """Asks the nodes in turn during the block. Slow requests use POST, which a gateway never repeats."""
    done, sent = threading.Event(), []
    calls = [(request, "GET", answers) for request, answers in allowed.items()]
    if slow_seconds:
        calls.append((PAGES["web"]._replace(path=f"/cgi-bin/slow?{slow_seconds}"), "POST", allowed[PAGES["web"]]))

    def send(pool):
        for node in itertools.cycle(nodes):
            for request, method, answers in calls:
                what = f"{time.strftime('%H:%M:%S', time.gmtime())} {request.host}{request.path} at {node.name}"
                sent.append((what, answers, pool.submit(ask, node, request, method)))
                counts["slow requests" if method == "POST" else "requests"] += 1
            if done.wait(0.25):
                return

    with ThreadPoolExecutor(100) as pool:
        sender = pool.submit(send, pool)
        try:
            yield
        finally:
            done.set()
            sender.result()
    if lost := [f"{what}: {answer.result()}" for what, answers, answer in sent if answer.result() not in answers]:
        raise Violation("Routes", f"{len(lost)} of {len(sent)} requests have failed: {'; '.join(lost[:5])}")
