"""Stand-ins for the parts of two APIs that the example providers use.

They follow the OpenAPI description of Hetzner Cloud, and the types that Cloudflare generates from its own. A page has
only two items.
"""
import http.server
import itertools
import json
import threading
import urllib.parse

TOKEN = "token-of-the-test"
ZONE = "shop.example"


class Handler(http.server.BaseHTTPRequestHandler):
    def respond(self):
        api, url = self.server, urllib.parse.urlsplit(self.path)
        body = json.loads(self.rfile.read(int(self.headers.get("content-length", 0))) or "null")
        if self.headers["authorization"] != "Bearer " + TOKEN:
            status, reply = api.unauthorized()
        elif failure := api.failures and api.failures.pop(0):
            status, reply = failure
        else:
            assert body is None or self.headers["content-type"] == "application/json"
            query = dict(urllib.parse.parse_qsl(url.query))
            status, reply = api.serve([self.command, *url.path.split("/")[1:]], query, body)
        self.send_response_only(status)
        if status == 429:
            self.send_header(*api.limit_header)
        self.end_headers()
        self.wfile.write(reply if isinstance(reply, bytes) else json.dumps(reply, indent=1).encode())

    do_GET = do_POST = do_PATCH = do_DELETE = respond


class Api(http.server.HTTPServer):
    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.failures = []  # the next responses; None lets a request pass
        self.records = {}
        self.ids = itertools.count(1)
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def credentials(self, key=TOKEN):
        return f"TOKEN={key}\nAPI_URL=http://127.0.0.1:{self.server_port}\n"

    def page(self, items, query):
        number = int(query.get("page", 1))
        return items[2 * number - 2:2 * number], number, (len(items) + 1) // 2


class Cloudflare(Api):
    limit_header = ("Retry-After", "0")

    def error(self, status, code, message):
        return status, {"success": False, "errors": [{"code": code, "message": message}], "result": None}

    def unauthorized(self):
        return self.error(403, 9109, "Invalid access token")

    def limited(self):
        return self.error(429, 971, "Please wait and consider throttling your request speed")

    def result(self, result, **more):
        return 200, {"success": True, "errors": [], "messages": [], "result": result, **more}

    def listing(self, items, query):
        part, number, pages = self.page(items, query)
        return self.result(part, result_info={"page": number, "per_page": 2, "count": len(part),
                                              "total_count": len(items), "total_pages": pages})

    def matching(self, name, kind):
        return [one for one in self.records.values() if (one["name"], one["type"]) == (name, kind)]

    def lookup(self, name, kind):
        return sorted(one["content"].strip('"') for one in self.matching(name, kind))

    def create(self, **record):
        if record["content"].strip('"') in self.lookup(record["name"], record["type"]):
            return self.error(400, 81058, "An identical record already exists.")
        record["id"] = f"{next(self.ids):032x}"
        return self.result(self.records.setdefault(record["id"], record))

    def serve(self, request, query, body):
        match request:
            case ["GET", "zones"]:
                return self.listing([{"id": "z1", "name": ZONE}] if query["name"] == ZONE else [], query)
            case ["GET", "zones", "z1", "dns_records"]:
                return self.listing(self.matching(query["name.exact"], query["type"]), query)
            case ["POST", "zones", "z1", "dns_records"]:
                assert 60 <= body["ttl"] <= 86400 and body["content"].startswith('"') == (body["type"] == "TXT")
                return self.create(**body)
            case ["PATCH", "zones", "z1", "dns_records", record] if record in self.records:
                self.records[record].update(body)
                return self.result(self.records[record])
            case ["DELETE", "zones", "z1", "dns_records", record] if record in self.records:
                return self.result({"id": self.records.pop(record)["id"]})
        return self.error(404, 81044, "Record does not exist.")


class Hetzner(Api):
    limit_header = ("RateLimit-Remaining", "0")

    def __init__(self):
        super().__init__()
        self.ips = [{"id": number, "ip": f"203.0.113.{number}", "server": None} for number in range(3)]
        self.assignment = None  # It takes effect when its action is polled.

    def error(self, status, code, message):
        return status, {"error": {"code": code, "message": message, "details": None}}

    def unauthorized(self):
        return self.error(401, "unauthorized", "unable to authenticate")

    def limited(self):
        return self.error(429, "rate_limit_exceeded", "limit of 3600 requests per hour reached")

    def action(self, status="success", error=None):
        return {"action": {"id": 7, "status": status, "error": error}}

    def listing(self, key, items, query):
        part, number, pages = self.page(items, query)
        return 200, {key: part, "meta": {"pagination": {
            "page": number, "per_page": 2, "previous_page": number - 1 or None, "last_page": pages,
            "next_page": number + 1 if number < pages else None, "total_entries": len(items)}}}

    def lookup(self, name, kind):
        label = "@" if name == ZONE else name.removesuffix("." + ZONE)
        return sorted(one["value"].strip('"') for one in self.records.get((label, kind), {}).get("records", []))

    def change(self, key, action, body):
        if key not in self.records and action != "add_records":
            return self.error(404, "not_found", "rrset not found")
        rrset = self.records.setdefault(key, {"ttl": body.get("ttl"), "records": []})
        if body.get("ttl", rrset["ttl"]) != rrset["ttl"]:
            return self.error(422, "invalid_input", "the TTL differs")
        assert all(one["value"].startswith('"') == (key[1] == "TXT") for one in body["records"])
        rrset["records"] = {"add_records": rrset["records"] + body["records"], "set_records": body["records"],
                            "remove_records": [one for one in rrset["records"] if one not in body["records"]]}[action]
        if not rrset["records"]:
            del self.records[key]
        return 201, self.action()

    def serve(self, request, query, body):
        match request:
            case ["GET", "floating_ips"]:
                return self.listing("floating_ips", self.ips, query)
            case ["POST", "floating_ips", number, "actions", "assign"]:
                if self.ips[int(number)]["server"]:
                    return self.error(422, "floating_ip_assigned", "the floating IP is already assigned")
                self.assignment = self.ips[int(number)], body["server"]
                return 201, self.action("running")
            case ["POST", "floating_ips", number, "actions", "unassign"]:
                self.ips[int(number)]["server"] = None
                return 201, self.action()
            case ["GET", "actions", "7"]:
                self.assignment[0]["server"] = self.assignment[1]
                return 200, self.action()
            case ["GET", "zones"]:
                return self.listing("zones", [{"id": 1, "name": ZONE}] if query["name"] == ZONE else [], query)
            case ["GET", "zones", "shop.example", "rrsets", label, kind] if (label, kind) in self.records:
                return 200, {"rrset": self.records[label, kind]}
            case ["POST", "zones", "shop.example", "rrsets", label, kind, "actions", action]:
                return self.change((label, kind), action, body)
        return self.error(404, "not_found", "not found")
