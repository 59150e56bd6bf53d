"""Lists of so many instances that a thread makes them."""
import json
from concurrent.futures import ThreadPoolExecutor

from faces import FacesTest
from harness import main

INSTANCES = 250


class LargeLists(FacesTest):
    def test_every_api_lists_what_was_registered_before_the_request(self):
        a, = self.with_faces("a")

        def register(number):
            body = {"name": "many", "address": "192.0.2.1", "port": 1000 + number}
            self.assertEqual(a.api("PUT", f"/v1/services/i{number}", body)[0], 200)

        def read(port, path):
            status, text, _ = self.ask(port, "GET", path, headers={"Accept": "application/json"})
            self.assertEqual(status, 200, text)
            return json.loads(text)

        lists = [lambda: a.api("GET", "/v1/services")[1]["services"][0]["instances"],
                 lambda: read(a.consul, "/v1/health/service/many"),
                 lambda: read(a.eureka, "/apps")["applications"]["application"][0]["instance"],
                 lambda: read(a.prometheus, "/targets/all")]

        def register_and_list(number):
            register(number)
            self.assertIn(f'"i{number}"', json.dumps(lists[number % len(lists)]()))

        with ThreadPoolExecutor(8) as pool:
            list(pool.map(register, range(INSTANCES - 40)))
            list(pool.map(register_and_list, range(INSTANCES - 40, INSTANCES)))
        self.assertEqual([len(one()) for one in lists], [INSTANCES] * len(lists))
        self.assertEqual(set(a.api("GET", "/v1/services")[1]), {"as_of", "silent", "services"})
        self.assertEqual(self.ask(a.eureka, "GET", "/apps/other")[0], 404)
        self.assertEqual(self.ask(a.consul, "GET", "/v1/agent/service/other")[0], 404)


if __name__ == "__main__":
    main()
