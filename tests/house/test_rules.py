"""The tree keeps every rule, and every rule notices when it is broken."""
import os
import tempfile
import unittest

import classes
import endpoints
import rules

ROOT = os.environ["SHOAL_SOURCE_DIR"]


class Tree(unittest.TestCase):
    def test_keeps_the_rules(self):
        for rule in rules.ALL:
            with self.subTest(rule.__name__):
                self.assertEqual([], list(rule(ROOT)))

    def test_is_really_read(self):
        seen = [path for path, _ in rules.files(ROOT, rules.SOURCES)]
        for folder in ("node/base/", "membership/", "store/", "placement/", "node/agent/", "chaos/", "tests/"):
            self.assertTrue(any(path.startswith(folder) for path in seen), folder)
        self.assertGreater(len(list(endpoints.declared(ROOT))), 150)


class Planted(unittest.TestCase):
    """Each row: a rule, a file, a text that breaks it, and one beside it that does not."""

    HEADER = "// What it is.\n#pragma once\n"

    def complaints(self, rule, path, text):
        return self.complaints_of_tree(rule, {path: text})

    def complaints_of_tree(self, rule, texts):
        with tempfile.TemporaryDirectory() as root:
            for path, text in texts.items():
                file = os.path.join(root, path)
                os.makedirs(os.path.dirname(file), exist_ok=True)
                with open(file, "w", encoding="utf-8") as out:
                    out.write(text)
            return list(rule(root))

    def expect(self, rule, path, bad, good):
        with self.subTest(rule=rule.__name__, path=path, bad=bad):
            self.assertEqual(1, len(self.complaints(rule, path, bad)))
            self.assertEqual([], self.complaints(rule, path, good))

    def test_programs_read_codes(self):
        for bad in ('why.happened.starts_with("there is no")', 'text_at(slot, "detail").find("in use")',
                    'reason.detail != "is draining"', "slot.detail.text.ends_with(kEnd)"):
            self.expect(rules.sentences, "cli/a.cpp", bad, "why.cause == Cause::NoSuchJob")

    def test_siblings_and_the_world_are_strangers_to_a_machine(self):
        base = '#include "node/base/id.h"\n'
        for path, bad in (
                ("membership/a.cpp", '#include "store/store.h"\n'),
                ("store/a.cpp", '#include "placement/job.h"\n'),
                ("placement/a.h", '#include "node/agent/agent.h"\n'),
                ("node/base/a.h", '#include "membership/claim.h"\n'),
                ("node/agent/a.cpp", '#include "node/platform/net/transport.h"\n'),
                ("chaos/a.cpp", '#include "node/platform/net/transport.h"\n'),
                ("cli/a.cpp", '#include "node/agent/agent.h"\n'),
                ("cli/a.cpp", '#include "node/daemon/agent_main.h"\n'),
                ("node/host/a.cpp", '#include "chaos/cluster.h"\n'),
                ("membership/a.cpp", "#include <asio.hpp>\n"),
                ("store/store.cpp", "#include <rocksdb/db.h>\n"),
                ("placement/a.cpp", "#include <sodium.h>\n"),
                ("node/agent/a.cpp", "#include <spdlog/spdlog.h>\n"),
                ("membership/a.cpp", "#include <thread>\n"),
                ("membership/a.cpp", "#include <random>\n"),
                ("membership/a.cpp", "#include <sys/socket.h>\n"),
                ("membership/a.cpp", "  #  include <fstream>\n")):
            self.expect(rules.layers, path, bad, base)
        self.expect(rules.layers, "store/store.cpp", "#include <filesystem>\n", "#include <vector>\n")
        daemon = '#include "node/daemon/agent_main.h"\n'
        self.assertEqual([], self.complaints(rules.layers, "cli/agent_command.cpp", daemon))
        self.assertEqual([], self.complaints(rules.layers, "store/rocks_journal.cpp", "#include <rocksdb/db.h>\n"))

    def test_a_part_of_the_daemon_includes_only_lower_parts(self):
        for part, bad, good in (("platform", "network", "agent"), ("network", "containerd", "platform"),
                                ("volumes", "runtime", "platform"), ("runtime", "images", "volumes"),
                                ("images", "host", "runtime"), ("containerd", "host", "images"),
                                ("host", "compat", "images"), ("compat", "daemon", "host"),
                                ("daemon", "new", "compat")):
            self.expect(rules.layers, f"node/{part}/a.cpp", *(f'#include "node/{one}/b.h"\n' for one in (bad, good)))
        self.assertEqual(1, len(self.complaints(rules.layers, "node/new/a.cpp", "")))

    def test_a_folder_includes_only_lower_floors(self):
        for top, folder, bad, good in (
                ("node/platform", "sys", "net", "sys"), ("node/platform", "net", "http", "sys"),
                ("node/runtime", "oci", "", "oci"), ("node/images", "registry", "", "registry"),
                ("node/containerd", "client", "images", "client"), ("node/containerd", "exec", "", "mounts"),
                ("node/network", "rules", "netlink", "rules"), ("node/compose", "loader", "fields", "yaml"),
                ("node/host", "core", "router", "copies"), ("node/host", "router", "features/jobs", "core"),
                ("node/host", "features/images", "features/jobs", "router"),
                ("node/host", "features/jobs", "features/nodes", "features/images"),
                ("node/host", "features/nodes", "features/values", "features/jobs"),
                ("node/host", "features/new", "features/jobs", "features/new"),
                ("node/compat", "", "consul", ""), ("node/compat", "new", "consul", ""),
                ("placement", "model", "rules", "model"), ("placement", "rules", "executor", "model"),
                ("placement", "coordinator", "executor", "rules"), ("placement", "controllers", "", "rules"),
                ("cli", "text", "client", "text"), ("cli", "frame", "data", "client"),
                ("cli", "jobs", "deploy", "data"), ("cli", "deploy", "", "nodes")):
            bad, good = (f'#include "{os.path.join(top, one, "b.h")}"\n' for one in (bad, good))
            self.expect(rules.floors, f"{top}/{folder}/a.cpp", bad, good)
        for path in ("node/host/new/a.cpp", "node/host/a.cpp", "node/network/new/a.cpp", "cli/new/a.h"):
            self.assertEqual(1, len(self.complaints(rules.floors, path, "")), path)

    def test_the_host_does_not_include_the_agent(self):
        agent = '#include "node/agent/agent.h"\n'
        self.expect(rules.agent_users, "node/host/core/member.h", agent, '#include "placement/model/view.h"\n')
        self.assertEqual([], self.complaints(rules.agent_users, "node/host/core/machine.cpp", agent))
        for bad, good in (("store/store.h", "store/store_view.h"), ("store/acks.h", "store/shared_map.h"),
                          ("membership/membership.h", "membership/roster_view.h")):
            self.expect(rules.agent_users, "node/host/core/member.h", f'#include "{bad}"\n', f'#include "{good}"\n')
        indirect = {"node/host/features/jobs/a.cpp": '#include "node/agent/b.h"\n',
                    "node/agent/b.h": '#include "placement/coordinator/coordinator.h"\n'}
        self.assertEqual(1, len(self.complaints_of_tree(rules.agent_users, indirect)))

    def test_only_features_write(self):
        for bad in ("call.node.member()->write({});\n", "member.submit(job, done);\n", "member.publish({});\n",
                    "call.leases().take(service);\n"):
            self.expect(rules.writers, "node/compat/new/a.cpp", bad, "jobs::submit(member, caller);\n")
            self.assertEqual([], self.complaints(rules.writers, "node/host/features/new/a.cpp", bad))

    def test_folder_sizes(self):
        for folder, count, wrong in (("cli/jobs", 40, 0), ("cli/jobs", 41, 1), ("node/host/core", 41, 1),
                                     ("placement", 41, 1), ("node/containerd", 41, 1)):
            texts = {f"{folder}/a{i}.cpp": "" for i in range(count)}
            self.assertEqual(wrong, len(self.complaints_of_tree(rules.folder_sizes, texts)), (folder, count))

    def test_clocks_chance_and_hash_order_are_found_in_code_and_not_in_comments(self):
        for bad in ("auto t = std::chrono::steady_clock::now();", "std::random_device device;",
                    "std::unordered_map<int, int> map;", "std::thread t;", 'std::getenv("X");'):
            self.expect(rules.determinism, "membership/a.cpp", bad + "\n", "// not " + bad + "\n")
            self.assertEqual([], self.complaints(rules.determinism, "node/host/a.cpp", bad + "\n"))

    def test_files_are_touched_by_few_and_the_list_of_them_only_shrinks(self):
        for bad in ("std::ifstream in{path};", "if (::stat(path, &facts) != 0) return;", "fs::exists(path);",
                    "const auto text = read_private_file(path, 10);"):
            self.expect(rules.disks, "node/host/a.cpp", bad + "\n", "// " + bad + "\nfile.stat(path);\n")
            self.expect(rules.disks, "node/volumes/directories.cpp", "int a;\n", bad + "\n")
            self.assertEqual([], self.complaints(rules.disks, "cli/a.cpp", bad + "\n"))

    def test_sizes(self):
        self.expect(rules.sizes, "cli/a.cpp", "\n" * 501, "\n" * 500)
        self.assertEqual([], self.complaints(rules.sizes, ".ci/landing", "\n" * 501))

    def test_reads_by_name(self):
        read = 'text_at(job, "name");\n'
        self.expect(rules.reads_by_name, "cli/jobs/a.cpp", read * (rules.READS_BY_NAME_MAX + 1), read)

    def test_the_command_line_spells_no_path(self):
        for bad in ('call({.path = "/v1/jobs"});', 'format("http://{}/v1/status", host);'):
            self.expect(rules.path_literals, "cli/jobs/a.cpp", bad, 'call(api::kListJobs, {"a"});  // "/v1/jobs"')

    def test_each_endpoint_has_one_route(self):
        for count, wrong in ((0, 1), (1, 0), (2, 1)):
            texts = {"node/api/endpoints/a.h": 'inline constexpr Action kA{\n"GET", "/v1/a", Permission::Deploy, ""};',
                     "node/host/features/a/feature.cpp": "// route<api::kA, a>()\n" + "route<api::kA, a>()," * count}
            self.assertEqual(wrong, len(self.complaints_of_tree(rules.routed_endpoints, texts)), count)

    def test_a_write_needs_more_than_the_permission_to_view(self):
        text = 'inline constexpr Endpoint<A> kA{"%s", "/v1/a", Permission::ViewState, ""};'
        self.expect(rules.write_permissions, "node/api/endpoints/a.h", text % "PUT", text % "GET")

    def test_each_member_has_a_row(self):
        struct = ("struct A : B {\n    std::map<std::string, int> a{};  // a; b\n    bool b = false;\n    C c;\n"
                  "    bool f() const { return b; }\n    bool operator==(const A&) const = default;\n};\n")
        table = 'SHOAL_SCHEMA("Name", A, BASE(B), ROW(a).when(value.b).expects("a; b"),\n    ROW(b), FLAT(c));\n'
        for row in ("BASE(B)", "ROW(a)", "ROW(b)", "FLAT(c)"):
            self.expect(rules.complete_tables, "node/api/endpoints/a.h", struct + table.replace(row, ""),
                        struct + table)
        derived = "struct B {\n    int a = 0;\n    int b = 0;\n};\nstruct A : B {};\nSHOAL_FIELDS(A, ROW(a)%s);\n"
        for text in (derived, derived + "SHOAL_FIELDS(B, ROW(a), ROW(b));\n"):
            self.expect(rules.complete_tables, "node/api/endpoints/a.h", text % "", text % ", ROW(b)")

    def test_class_sizes(self):
        def text(functions, members):
            parts = ["class Big {\npublic:\n    int shown(int a) { return a; }\n\nprivate:\n    using F = int();\n"]
            parts += [f"    void f{i}(int a,\n            int b) const;\n" for i in range(functions)]
            parts += [f"    std::function<void(int)> m{i}_{{}};  // (of it)\n" for i in range(members)]
            return "".join(parts) + "};\n"
        self.expect(rules.class_sizes, "cli/a.h", text(26, 0), text(25, 15))
        self.expect(rules.class_sizes, "cli/a.h", text(0, 16), text(25, 15))
        known = {"cli/a.h:Big": (30, 20)}
        for functions, members, wrong in ((30, 20, 0), (31, 20, 1), (30, 21, 1), (29, 20, 1), (25, 15, 1)):
            lines = text(functions, members).split("\n")
            self.assertEqual(wrong, len(list(classes.complaints("cli/a.h", lines, known))), (functions, members))

    def test_headers(self):
        self.expect(rules.headers, "cli/a.h", "#pragma once\n", self.HEADER)
        self.expect(rules.headers, "cli/a.h", "// What it is.\nint a;\n", self.HEADER)

    def test_words(self):
        for bad in ("TO" "DO: later", "// FIX" "ME", "Co-Auth" "ored-By: somebody", "see issue " "#12",
                    "cd /wo" "rk/main", "image: docker" ".io/library/nginx", "in this ses" "sion"):
            self.expect(rules.words, "docs/a.md", bad + "\n", "a sealed session; /v1/work; mktemp -d a.XXXXXX\n")

    def test_the_default_registry_is_named_in_one_file(self):
        name = "docker" ".io"
        self.assertEqual(1, len(self.complaints(rules.words, "node/images/registry/a.h", name)))
        self.assertEqual([], self.complaints(rules.words, rules.REGISTRY_NAMED, name))
        self.assertEqual(1, len(self.complaints(rules.words, rules.REGISTRY_NAMED, "FIX" "ME")))

    def test_readmes(self):
        self.expect(rules.readmes, "store/CMakeLists.txt", "shoal_library(store)\n", "# nothing built here\n")

    def test_references_to_documents_outside_the_repository(self):
        good = "// See RFC 9110, section 8.6. The agent speaks protocol 1 to 2 on this architecture.\n"
        for bad in ("// One winner (architecture 4.3).", "// Architecture 4.1: K = N - 2.", "// See protocol D.3.",
                    "// style.md has the reasons."):
            self.expect(rules.references, "store/a.h", bad + "\n", good)
        self.expect(rules.references, "docs/a.md", "see b.md\n", "see a.md\n")

    def test_citations(self):
        self.expect(rules.citations, "chaos/a.cpp", "// See docs/a.md#room.\n", "// See the manual.\n")

    def test_the_oracles_of_the_operator_use_no_rules_of_the_product(self):
        for path in ("chaos/operator/oracles/a.cpp", "chaos/operator/world.h"):
            for bad in ("placement/rules/slots.h", "chaos/operator/direct_driver.h"):
                self.expect(rules.layers, path, f'#include "{bad}"\n', '#include "chaos/operator/declared.h"\n')

    def test_links(self):
        self.expect(rules.links, "docs/a.md", "[b](b.md)\n", "[self](a.md) [far](https://example.org)\n")
        self.expect(rules.links, "docs/a.md", "# One\n[here](#two)\n", "# One two\n[here](#one-two)\n")
        self.expect(rules.links, "docs/a.md", "see `docs/none.md`\n", "see `docs/a.md`\n")


if __name__ == "__main__":
    unittest.main()
