"""Shows changes of the cluster state that no command lists."""
import urllib.request

from harness import free_port


def measured_node(test, name, inside):
    address = f"127.0.0.1:{free_port()}"
    node = test.node(name, inside=inside, flags=["--face", f"prometheus={address}"])
    node.metrics_url = f"http://{address}/metrics"
    return node


def stored_bytes(node):
    with urllib.request.urlopen(node.metrics_url) as response:
        return float(response.read().partition(b"\nshoal_registry_bytes ")[2].split()[0])
