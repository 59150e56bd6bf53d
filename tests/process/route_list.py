"""The list of routes that an agent gives (GET /v1/openapi.json), and whether its answers are as that says."""
import json
import re
import urllib.parse

from harness import ProcessTest, until

IN_A_CLUSTER = "in a cluster"
WITH_CONTAINERS = "in a cluster, where containers run"

TYPES = {"string": str, "number": (int, float), "integer": int, "boolean": bool, "array": list, "object": dict}


class RouteList:
    def __init__(self, document):
        self.document = document
        self.operations = {f"{method.upper()} {path}": operation for path, methods in document["paths"].items()
                           for method, operation in methods.items()}
        self.asked = set()
        self.seen = set()  # (shape or operation, member)

    def who(self, operation):
        return self.operations[operation]["x-who"]

    def schema(self, operation, status=200):
        """{} for a route that goes on in another protocol."""
        responses = self.operations[operation]["responses"]
        answer = responses.get("2XX" if status < 300 else "default", {"content": {"": {"schema": {}}}})
        return next(iter(answer["content"].values()))["schema"]

    def members(self, schema, owner):
        """{name: (shape or operation, schema)} of an object, with the members of all it is made of."""
        if "$ref" in schema:
            owner = schema["$ref"].rsplit("/", 1)[1]
            schema = self.resolve(schema)
        found = {name: (owner, member) for name, member in schema.get("properties", {}).items()}
        for part in schema.get("allOf", []):
            found.update(self.members(part, owner))
        return found

    def demands(self, schema):
        """The names of those that are always there."""
        schema = self.resolve(schema)
        return set(schema.get("required", [])).union(*(self.demands(part) for part in schema.get("allOf", [])))

    def complaints(self, value, schema, owner, where=""):
        """What in an answer is not as the list says."""
        if value is None:
            return [] if schema.get("nullable") else [f"{where}: null"]
        if "anyOf" in schema:
            return self.best(value, schema["anyOf"], owner, where)
        if "additionalProperties" in schema:
            return [wrong for name, one in value.items()
                    for wrong in self.complaints(one, schema["additionalProperties"], owner, f"{where}.{name}")]
        if schema.get("type") == "array" and isinstance(value, list):
            return [wrong for number, one in enumerate(value)
                    for wrong in self.complaints(one, schema["items"], owner, f"{where}[{number}]")]
        if schema.get("type", "object") != "object":
            good = isinstance(value, TYPES[schema["type"]]) and value in schema.get("enum", [value])
            good = good and (schema["type"] == "boolean") == isinstance(value, bool)
            return [] if good else [f"{where}: {value!r} is no {schema['type']}"]
        members = self.members(schema, owner)
        if not isinstance(value, dict):
            return [f"{where}: {value!r} is no object"]
        if not members:
            return []
        wrong = [f"{where}: lacks {name}" for name in self.demands(schema) - value.keys()]
        wrong += [f"{where}: {name} is not in the list" for name in value.keys() - members.keys()]
        for name in value.keys() & members.keys():
            whose, member = members[name]
            self.seen.add((whose, name))
            wrong += self.complaints(value[name], member, f"{whose}.{name}", f"{where}.{name}")
        return wrong

    def best(self, value, schemas, owner, where):
        """What is wrong by the one that fits best."""
        found = []
        for schema in schemas:
            before = set(self.seen)
            found.append(self.complaints(value, schema, owner, where))
            if not found[-1]:
                return []
            self.seen = before
        return min(found, key=len)

    def answer(self, operation, status, body):
        """Notes an answer; what is wrong with it."""
        self.asked.add(operation)
        if status in (404, 500):
            return [f"{operation}: {status} {body}"]
        return self.complaints(body, self.schema(operation, status), operation, operation)

    def told(self, operations):
        """(shape or operation, member) of all that these operations may answer."""
        out = set()

        def walk(schema, owner):
            for name, (whose, member) in self.members(schema, owner).items():
                if (whose, name) not in out:
                    out.add((whose, name))
                    walk(member, f"{whose}.{name}")
            for inner in [schema.get("items"), schema.get("additionalProperties"), *schema.get("anyOf", [])]:
                if inner:
                    walk(inner, owner)
        for operation in operations:
            walk(self.schema(operation), operation)
        return out

    def texts(self, schema, shape, path=(), is_owned=False):
        """Yields (shape, path, class) of each text in a schema. The class is confidential, owned or shared."""
        members = self.members(schema, shape)
        if "x-confidential" in schema:
            yield shape, path, "confidential"
            return
        is_opaque = schema.get("type") == "object" and not members and "additionalProperties" not in schema
        if is_opaque or (schema.get("type") == "string" and not {"enum", "x-owner"} & schema.keys()):
            yield shape, path, "owned" if is_owned else "shared"
        is_owned = is_owned or any("x-owner" in member for _, member in members.values())
        for name, (whose, member) in members.items():
            yield from self.texts(member, whose, (*path, name) if whose == shape else (name,), is_owned)
        for inner in [schema.get("items"), schema.get("additionalProperties"), *schema.get("anyOf", [])]:
            if inner:
                yield from self.texts(inner, shape, path, is_owned)

    def unsound(self):
        """What the rules of OpenAPI forbid, of those that such a list can break."""
        names = [operation["operationId"] for operation in self.operations.values()]
        wrong = [f"two operations are {name}" for name in set(names) if names.count(name) > 1]
        shapes = {re.sub(r"\{\w+\}", "{}", path) for path in self.document["paths"]}
        if len(shapes) < len(self.document["paths"]):
            wrong.append("two paths differ in the name of a parameter alone")
        for key, operation in self.operations.items():
            parameters = [self.resolve(one) for one in operation["parameters"]]
            places = [(one["in"], one["name"]) for one in parameters]
            if len(set(places)) < len(places):
                wrong.append(f"{key}: a parameter comes twice")
            if {name for place, name in places if place == "path"} != set(re.findall(r"\{(\w+)\}", key)):
                wrong.append(f"{key}: its parameters are not those of its path")
            if not operation["responses"]:
                wrong.append(f"{key}: no answer")
        for reference in set(re.findall(r'"\$ref": "([^"]+)"', json.dumps(self.document))):
            try:
                self.resolve({"$ref": reference})
            except KeyError:
                wrong.append(f"{reference} leads nowhere")
        return wrong

    def resolve(self, part):
        if "$ref" not in part:
            return part
        found = self.document
        for step in part["$ref"].removeprefix("#/").split("/"):
            found = found[step]
        return found


class RouteTest(ProcessTest):
    """Asks by the list, and holds the answers against it."""

    def routes_of(self, node):
        status, document = node.api("GET", "/v1/openapi.json")
        self.assertEqual(status, 200, document)
        return RouteList(document)

    def ask(self, node, operation, name="", query="", body=None, headers=None):
        method, path = operation.split(" ")
        path = re.sub(r"\{\w+\}", urllib.parse.quote(name, safe=""), path)
        status, answer = node.api(method, path + query, body, headers)
        self.assertEqual(self.routes.answer(operation, status, answer), [], answer)
        self.assertLess(status, 300, answer)
        return answer

    def settles(self, node, operation, condition, **more):
        until(lambda: condition(self.ask(node, operation, **more)), f"{operation} shows it", node)
