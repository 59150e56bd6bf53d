"""What a registry holds of values that are written again and again, and of those that are deleted."""
from data_files import readable_files_with
from harness import ProcessTest, main, until

PASSWORD = "8c1fQe0zT7pLw3"
SECRET_JOB = (b"services:\n  web:\n    image: example/web\n    restart: always\n    secrets: [key]\n"
              b"secrets:\n  key: {environment: KEY}\n")


def files_with(node, text):
    """The files of its data directory from which the text can be read, given the disk key."""
    return readable_files_with(node.data, text.encode())


def memory(node):
    """What the agent takes, in MiB."""
    with open(f"/proc/{node.process.pid}/status", encoding="utf-8") as status:
        for line in status:
            if line.startswith("VmRSS:"):
                return int(line.split()[1]) / 1024
    raise AssertionError("no VmRSS")


class Secrets(ProcessTest):
    def test_a_deleted_secret_is_in_no_file(self):
        a, b, c = self.cluster("a", "b", "c")
        ran = a.cli("up", "-y", "-p", "shop", "-f", "-", stdin=SECRET_JOB, env={"KEY": PASSWORD})
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual(a.cli("kv", "put", "password", PASSWORD).code, 0)
        for node in (a, b, c):
            until(lambda: files_with(node, PASSWORD), f"{node.name} has it", node)
        self.assertEqual(a.cli("kv", "rm", "password").code, 0)
        ran = b.cli("down", "-y", "-p", "shop", "-f", "-", stdin=SECRET_JOB, env={"KEY": "x"})
        self.assertEqual(ran.code, 0, ran)
        for node in (a, b, c):
            until(lambda: not files_with(node, PASSWORD),
                  f"{node.name} has forgotten it: {files_with(node, PASSWORD)}", node, deadline=120)


class Size(ProcessTest):
    def test_a_full_registry_refuses_and_says_what_to_do(self):
        node, = self.cluster("a")
        large = "x" * 60_000
        statuses = []
        while not statuses or statuses[-1][0] == 200:
            statuses.append(node.api("PUT", f"/v1/kv/{len(statuses)}", {"value": large}))
            self.assertLess(len(statuses), 10_000)
        status, answer = statuses[-1]
        self.assertEqual((status, answer["error"]["code"]), (413, "too-large"))
        self.assertIn("delete some", answer["error"]["message"])
        self.shows(node, ["status"], "nearly full")
        self.assertEqual(node.api("PUT", "/v1/kv/0", {"value": "small"})[0], 200)
        self.assertEqual(node.api("PUT", "/v1/jobs/web", {"name": "web", "image": "example/web"})[0], 200)
        self.assertEqual(node.api("DELETE", "/v1/kv/1")[0], 200)
        self.assertEqual(node.api("PUT", "/v1/kv/one-more", {"value": large})[0], 200)
        self.assertLess(memory(node), 250)
        self.assertEqual(node.terminate(), 0)
        node.start()
        self.assertEqual(node.api("GET", "/v1/kv/2")[1]["value"], large)
        until(lambda: memory(node) < 250, f"memory is given back: {memory(node)} MiB", node)


if __name__ == "__main__":
    main()
