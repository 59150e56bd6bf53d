"""Every answer says as of when it is, and which nodes are silent."""
import datetime

from harness import ProcessTest, UnixConnection, main, until

TIME = "%Y-%m-%dT%H:%M:%S.%fZ"


class AsOf(ProcessTest):
    def headers(self, node, path):
        connection = UnixConnection(node.socket)
        self.addCleanup(connection.close)
        connection.request("GET", path)
        answer = connection.getresponse()
        answer.read()
        return answer.headers

    def test_answers_errors_and_relayed_answers_name_the_silent(self):
        a, b, c = self.cluster("a", "b", "c")
        until(lambda: self.headers(a, "/v1/jobs")["Shoal-Silent-Count"] == "0", "nobody is silent", a)
        token = a.api("GET", "/v1/watch?prefix=kv/")[1]["next"]
        c.kill()
        for path in ("/v1/jobs", "/v1/kv/none", "/v1/nothing", "/v1/status?node=b", "/v1/status?node=c"):
            until(lambda: self.headers(a, path).get_all("Shoal-Silent") == ["c"], f"{path} names it once", a, b)
            datetime.datetime.strptime(self.headers(a, path)["Shoal-As-Of"], TIME)
        for path in ("/v1/services", "/v1/watch", f"/v1/watch?prefix=kv/&since={token}&wait_ms=1"):
            until(lambda: a.api("GET", path)[1]["silent"] == ["c"], f"{path} has it in its body", a)
            datetime.datetime.strptime(a.api("GET", path)[1]["as_of"], TIME)
        c.start()
        until(lambda: "Shoal-Silent" not in self.headers(a, "/v1/jobs"), "it is back", a)

    def test_of_many_silent_nodes_eight_are_named(self):
        a, *others = self.cluster(*"abcdefghij")
        for node in others:
            node.kill()
        until(lambda: self.headers(a, "/v1/jobs")["Shoal-Silent-Count"] == "9", "all are counted", a)
        self.assertEqual(len(self.headers(a, "/v1/jobs")["Shoal-Silent"].split(", ")), 8)


if __name__ == "__main__":
    main()
