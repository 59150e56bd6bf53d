"""What commands that stream or wait say, and how they exit, at each moment at which their agent can be lost."""
import contextlib
import os

from harness import ProcessTest, main
from scripted_agent import HANG_UP, SILENCE, ScriptedAgent, answer, refusal

UPGRADED = b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: shoal-exec\r\n\r\n"
WRITTEN = answer({"name": "web", "generation": 1, "acked": 1, "wanted": 1})
FORBIDDEN = refusal(403, "forbidden", "the script has ended")  # It ends a command that would follow for ever.
NO_TRANSFER = refusal(404, "not-found", "there is no transfer 1", cause="no-such-transfer")
EXEC = "POST /v1/slots/web.0/exec"
BREAKS = {
    "before the answer": HANG_UP,
    "within the head": UPGRADED[:20],
    "within a refusal": refusal(409, "not-running", "its container does not run")[:-5],
    "behind a relay": refusal(503, "unavailable", "node a: the connection was reset", cause="relay-broken"),
    "after the answer": UPGRADED,
}


def job(state, **more):
    slot = {"index": 0, "epoch": 1, "node": "a", "state": state, **more}
    return answer({"name": "web", "replicas": 1, "generation": 1, "slots": [slot]})


def log(*subjects):
    events = [{"sequence": number, "subject": subject} for number, subject in enumerate(subjects, 1)]
    return lambda query: answer({"next": len(events), "events": events[int(query["since"]):]})


class LostAgent(ProcessTest):
    def cli(self, script, *words, stdin=b""):
        node = self.node(f"n{len(self.nodes)}")
        with contextlib.closing(ScriptedAgent(node.socket, script)) as self.agent:
            return node.cli(*words, stdin=stdin)

    def running(self, reply, *words):
        return self.cli({"GET /v1/jobs/web": [job("healthy")], EXEC: [reply]}, *words)

    def test_exec_says_the_same_whenever_its_connection_breaks(self):
        for moment, reply in BREAKS.items():
            with self.subTest(moment):
                ran = self.running(reply, "exec", "web", "true")
                self.assertEqual(ran.code, 7, ran)
                self.assertEqual(ran.err, "shoal: cannot get the exit status of the command\n"
                                          "       the connection to the node broke\n"
                                          "       try: check the result; the node stops the command "
                                          "if it is still running\n")

    def test_exec_tells_silence_and_an_unreachable_node_from_a_broken_connection(self):
        unreachable = "node a cannot be reached from here: it refuses"
        ran = self.running(refusal(503, "unavailable", unreachable), "exec", "web", "true")
        self.assertEqual(ran.code, 7, ran)
        self.assertIn(unreachable, ran.err)
        ran = self.running(SILENCE, "exec", "--timeout", "3s", "web", "true")
        self.assertEqual(ran.code, 7, ran)
        self.assertIn("no answer in time; the command may have started", ran.err)

    def test_cp_says_that_the_copy_may_be_incomplete(self):
        for moment, reply in BREAKS.items():
            for ends in (("web:/etc/hosts", self.root), (os.path.abspath(__file__), "web:/tmp/")):
                with self.subTest(moment, ends=ends):
                    ran = self.running(reply, "cp", *ends)
                    self.assertEqual(ran.code, 7, ran)
                    self.assertIn(f"shoal: cannot copy {ends[0]} to {ends[1]}\n"
                                  "       the connection to the node broke\n"
                                  "       try: run the command again; the copy may be incomplete\n", ran.err)

    def run_once(self, *flags, **replies):
        """A job that has ended with status 3. `replies` come before the good ones to `nodes`, `logs` and `removal`."""
        def page(query):
            line = {"slot": 0, "epoch": 1, "stream": "stdout", "at": "2026-01-31T09:00:01.000Z", "text": "result"}
            return answer({"lines": [] if "cursor" in query else [line], "cursor": "end", "more": False})
        nodes = answer([{"name": "a", "id": "1", "standing": "alive"}])
        return self.cli({"PUT /v1/jobs/web": [WRITTEN], "GET /v1/jobs/web": [job("failed", exit_code=3)],
                         "GET /v1/nodes": [*replies.get("nodes", []), nodes],
                         "GET /v1/logs/web": [*replies.get("logs", []), page],
                         "DELETE /v1/jobs/web": [*replies.get("removal", []), WRITTEN]},
                        "run", "--rm", *flags, "--name", "web", "example/web")

    def test_run_shows_the_output_of_a_job_whose_agent_restarts_at_its_end(self):
        down = answer([{"name": "a", "id": "1", "standing": "agent-down"}])
        for moment, replies in (("before the nodes are listed", {"nodes": [HANG_UP] * 2}),
                                ("before the logs are read", {"logs": [HANG_UP] * 2}),
                                ("on another node", {"nodes": [down] * 2})):
            with self.subTest(moment):
                ran = self.run_once(**replies)
                self.assertEqual((ran.code, ran.out), (3, "result\n"), ran)
                ran = self.run_once("-o", "json", **replies)  # Lines are collected from all nodes.
                self.assertEqual((ran.code, ran.json()["text"]), (3, "result"), ran)

    def test_run_says_that_output_is_missing_if_the_agent_stays_away(self):
        ran = self.run_once(logs=[HANG_UP] * 1000, removal=[HANG_UP] * 1000)
        self.assertEqual((ran.code, ran.out), (3, ""), ran)
        self.assertIn("the output may be incomplete; later: shoal logs web\n", ran.err)
        self.assertIn("later: shoal rm web\n", ran.err)

    def test_run_removes_a_job_whose_agent_restarts_at_its_end(self):
        ran = self.run_once(removal=[HANG_UP])
        self.assertEqual(ran.code, 3, ran)
        self.assertNotIn("warning", ran.err)
        first, second = (query for request, query in self.agent.requests if request == "DELETE /v1/jobs/web")
        self.assertEqual(first["submission"], second["submission"])

    def test_down_says_that_nobody_answered_when_its_time_is_over(self):
        ran = self.cli({"GET /v1/jobs": [answer([])], "GET /v1/slots": [HANG_UP]},
                       "down", "-y", "-p", "shop", "--timeout", "3s")
        self.assertEqual(ran.code, 5, ran)
        self.assertIn("the connection broke", ran.err)

    def test_a_pull_that_the_next_agent_does_not_know_is_explained(self):
        ran = self.cli({"POST /v1/pulls": [answer({"id": "1"}, 202)],
                        "GET /v1/pulls/1": [answer({"state": "asking"}), NO_TRANSFER]}, "pull", "example/web")
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("the pull is lost: the agent has restarted", ran.err)

    def test_an_upload_that_is_cut_off_is_explained(self):
        steps = {"POST /v1/uploads": [answer({"id": "1"}, 201)], "PUT /v1/uploads/1": [answer({})],
                 "POST /v1/uploads/1/load": [answer({}, 202)]}
        for step in ("PUT /v1/uploads/1", "POST /v1/uploads/1/load", "GET /v1/uploads/1"):
            with self.subTest(step):
                ran = self.cli({**steps, step: [NO_TRANSFER]}, "image", "load", "-", stdin=b"an archive")
                self.assertEqual(ran.code, 1, ran)
                self.assertIn("the upload is lost: the agent has restarted", ran.err)
        ran = self.cli({**steps, "PUT /v1/uploads/1": [HANG_UP]}, "image", "load", "-", stdin=b"an archive")
        self.assertEqual(ran.code, 7, ran)
        self.assertIn("nothing has been loaded", ran.err)

    def test_a_real_agent_says_of_an_unknown_pull_or_value_what_the_commands_look_for(self):
        node = self.node("a").start("--init")
        for path, cause in (("/v1/pulls/1", "no-such-transfer"), ("/v1/kv/x", "no-such-value")):
            self.assertEqual(node.api("GET", path)[1]["error"]["cause"], cause)

    def test_events_are_followed_over_a_broken_connection_without_gaps_or_repetitions(self):
        for agent, after, shown in (("the same", log("a", "b", "c"), "abc"), ("a new", log("x", "y", "z"), "abxyz")):
            with self.subTest(f"{agent} agent answers"):
                ran = self.cli({"GET /v1/events": [log("a", "b"), HANG_UP, after, after, FORBIDDEN]},
                               "events", "-f", "-o", "name")
                self.assertEqual(ran.out.split(), list(shown), ran)

    def test_events_are_not_skipped_when_another_address_answers(self):
        first, second = self.node("first"), self.node("second")
        with (contextlib.closing(ScriptedAgent(first.socket, {"GET /v1/events": [log("a", "b"), HANG_UP]})),
              contextlib.closing(ScriptedAgent(second.socket, {"GET /v1/events": [*[log(*"xyz")] * 3, FORBIDDEN]}))):
            ran = first.cli("events", "-f", "-o", "name",
                            env={"SHOAL_ADDR": f"unix://{first.socket},unix://{second.socket}"})
        self.assertEqual(ran.out.split(), list("abxyz"), ran)
        self.assertIn("events may be missing", ran.err)

    def watch(self, news, lists, values):
        return self.cli({"GET /v1/watch": [answer({"reset": True, "next": "1"}), answer(news), FORBIDDEN],
                         "GET /v1/kv": [answer([{"key": key} for key in keys]) for keys in lists],
                         "GET /v1/kv/x": values}, "kv", "watch")

    def test_a_watch_reports_what_was_deleted_while_its_agent_was_away(self):
        ran = self.watch({"reset": True, "next": "2"}, [["x"], []], [answer({"value": "1"})])
        self.assertEqual(ran.out, "x = 1\nx was deleted\n", ran)

    def test_a_watch_goes_on_if_a_value_is_deleted_between_two_questions(self):
        ran = self.watch({"changed": ["kv/x"], "next": "2"}, [["x"], []],
                         [refusal(404, "not-found", "there is no value 'x'", cause="no-such-value")])
        self.assertEqual(ran.out, "x was deleted\n", ran)

    def test_join_names_its_seeds_although_its_last_question_gets_no_answer(self):
        status = answer({"state": "joining", "seeds": [{"address": "seed.invalid", "error": "cannot be resolved"}]})
        ran = self.cli({"POST /v1/join": [answer({}, 202)], "GET /v1/status": [status, SILENCE]},
                       "join", "seed.invalid", "--token-file", "-", "--timeout", "3s", stdin=b"token")
        self.assertEqual(ran.code, 5, ran)
        self.assertIn("seed.invalid: cannot be resolved", ran.err)
        self.assertIn("no answer in time", ran.err)


if __name__ == "__main__":
    main()
