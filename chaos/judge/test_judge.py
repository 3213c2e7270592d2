"""Tests chaos_judge with short histories written by hand: what each rule detects, what it accepts, and the exit codes.
A section is one call for a lock, and the work under it. A register is a value that the lock protects.

tests/support/verify tests the checkers themselves. These tests cover how events become the input of the checkers.
"""

import json
import os
import subprocess
import sys
import tempfile
import unittest

JUDGE = os.environ["CHAOS_JUDGE"]
SECOND = 1_000_000


def worker(w, t=0, **more):
    return {"t": t, "e": "worker", "w": w, "pid": 1, "client": "redlock", "guard": True, "fencing": True, "threads": 1,
            "nodes": 5, "ttl_us": 2 * SECOND, **more}


def section(w, id_, name, wait, grant, release=None, until=None, fence=None, answer="released"):
    """Returns the events of one section; times in seconds."""
    us = lambda s: int(round(s * SECOND))
    events = [{"t": us(wait), "e": "wait", "w": w, "id": id_, "name": name, "ttl_us": 2 * SECOND}]
    events.append({"t": us(grant), "e": "grant", "w": w, "id": id_, "name": name, "token": f"{w}{id_}",
                   "until": us(until if until is not None else grant + 1.9), **({"fence": fence} if fence else {})})
    if release is not None:
        events.append({"t": us(release), "e": "release", "w": w, "id": id_})
        events.append({"t": us(release) + 500, "e": "released", "w": w, "id": id_, "result": answer})
    return events


def event(t, e, **more):
    return {"t": int(round(t * SECOND)), "e": e, **more}


def fault(id_, begin, end, proof="seen", kind="kill", **more):
    events = [event(begin, "fault", id=id_, kind=kind, nodes=[1], what="begin", **more)]
    if end is not None:
        events.append(event(end, "fault", id=id_, what="end", **({"proof": proof} if proof else {})))
    return events


KEYS = event(60, "keys", left=[])


class Judge(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory(prefix="chaos-judge-")
        self.addCleanup(directory.cleanup)
        self.series = directory.name
        os.mkdir(os.path.join(self.series, "events"))

    def file(self, name, *events, tail=""):
        flat = [e for part in events for e in (part if isinstance(part, list) else [part])]
        with open(os.path.join(self.series, "events", name + ".jsonl"), "w", encoding="utf-8") as out:
            out.write("".join(json.dumps(e) + "\n" for e in sorted(flat, key=lambda e: e["t"])) + tail)

    def run_judge(self, *arguments):
        # The judge only computes. Its limit is CPU time, which other tests next to it do not use up.
        return subprocess.run(["prlimit", "--cpu=60", JUDGE, *arguments], capture_output=True, text=True, check=False)

    def judge(self, expect="clean", code=None):
        result = self.run_judge(self.series, "--expect", expect, "--json")
        self.assertIn(result.returncode, (0, 1), result.stderr)
        with open(os.path.join(self.series, "verdict.json"), encoding="utf-8") as file:
            verdict = json.load(file)
        self.assertEqual(json.loads(result.stdout), verdict)
        self.assertEqual(verdict["as_expected"], result.returncode == 0)
        if code is not None:
            self.assertEqual(result.returncode, code, json.dumps(verdict, indent=1))
        return verdict

    def two_in_order(self):
        """Lets the processes w1 and w2 hold lock x, one after the other, without any fault."""
        self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, 2, fence=10))
        self.file("w2", worker("w2"), section("w2.1", 1, "x", 1.5, 2.1, 3, fence=11))
        self.file("harness", KEYS)


class WhatIsFound(Judge):
    def test_clean(self):
        self.two_in_order()
        verdict = self.judge(code=0)
        self.assertEqual((verdict["sections"], verdict["grants"], verdict["workers"]), (2, 2, 2))
        self.assertEqual(verdict["overlaps"] + verdict["inversions"] + verdict["validity"] + verdict["problems"], [])
        self.judge("shown", 0)
        self.judge("overlaps", 1)
        self.judge("broken", 1)

    def test_overlap_counts_for_the_last_fault_before_it(self):
        self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, 3))
        self.file("w2", worker("w2"), section("w2.1", 7, "x", 1.5, 2.9, 4))
        self.file("harness", KEYS, fault("f1", 0.5, 1), fault("f2", 2.5, 2.6), fault("f3", 2.95, 3))
        verdict = self.judge(code=1)
        self.assertEqual(len(verdict["overlaps"]), 1)
        found = verdict["overlaps"][0]
        self.assertEqual((found["name"], found["from"], found["to"], found["fault"]),
                         ("x", 2900000, 3000000, "f2"))
        self.assertEqual((found["first"]["w"], found["first"]["id"]), ("w1.1", 1))
        self.assertEqual((found["second"]["w"], found["second"]["id"]), ("w2.1", 7))
        self.judge("overlaps", 0)
        self.judge("broken", 0)

    def test_open_claims_are_ignored_while_the_series_runs(self):
        self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, until=3))
        self.file("w2", worker("w2"), section("w2.1", 7, "x", 1.5, 2.9, 4))
        self.file("harness", KEYS)
        self.judge("overlaps", 0)
        self.assertEqual(self.run_judge(self.series, "--expect", "overlaps", "--so-far").returncode, 1)
        self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, 2.95))
        self.assertEqual(self.run_judge(self.series, "--expect", "overlaps", "--so-far").returncode, 0)

    def test_release_ends_a_claim_when_it_is_called(self):
        self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, 3))
        self.file("w2", worker("w2"), section("w2.1", 1, "x", 1.5, 3, 4))
        self.file("harness", KEYS)
        self.judge(code=0)

    def test_extension_prolongs_and_loss_ends_a_claim(self):
        first = section("w1.1", 1, "x", 1, 1.1, until=2.5)
        second = section("w2.1", 1, "x", 1.5, 2.6, 4)
        self.file("w2", worker("w2"), second)
        self.file("harness", KEYS)
        for more, overlaps in (([], 0), ([event(2, "extend", w="w1.1", id=1, until=3 * SECOND)], 1),
                               ([event(2, "extend", w="w1.1", id=1, until=3 * SECOND),
                                 event(2.55, "lost", w="w1.1", id=1)], 0)):
            self.file("w1", worker("w1"), first, more)
            self.assertEqual(len(self.judge(code=1 if overlaps else 0)["overlaps"]), overlaps)

    def test_death_ends_the_claims_of_the_whole_process_and_of_no_other(self):
        self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, until=3))
        self.file("w2", worker("w2"), section("w2.1", 1, "x", 1.5, 2, 2.5))
        self.file("harness", KEYS, event(1.9, "died", w="w1"))
        self.judge(code=0)
        self.file("harness", KEYS, event(3, "died", w="w2"))
        self.assertEqual(len(self.judge(code=1)["overlaps"]), 1)
        self.file("harness", KEYS, event(2.2, "died", w="w2"))
        self.assertIn("w2", self.judge(code=1)["problems"][0])  # w2 logged events after its death
        self.file("harness", KEYS, event(1.9, "died", w="w9"))
        self.assertIn("w9", self.judge(code=1)["problems"][0])
        # If a process has logged its own death, no other process needs to log it.
        self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, until=3), event(1.9, "died", w="w1"))
        self.file("harness", KEYS)
        self.judge(code=0)

    def test_stopped_process_keeps_its_claim(self):
        self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, until=3))
        self.file("w2", worker("w2"), section("w2.1", 1, "x", 1.5, 2, 2.5))
        self.file("harness", KEYS, event(1.2, "stopped", w="w1"), event(9, "continued", w="w1"))
        self.assertEqual(len(self.judge(code=1)["overlaps"]), 1)

    def test_call_without_an_answer_claims_nothing(self):
        self.file("w1", worker("w1"), event(1, "wait", w="w1.1", id=1, name="x"))
        self.file("w2", worker("w2"), section("w2.1", 1, "x", 1.5, 2, 2.5))
        self.file("harness", KEYS)
        self.judge(code=0)

    def test_inversion(self):
        self.two_in_order()
        self.file("w2", worker("w2"), section("w2.1", 1, "x", 1.5, 2.1, 3, fence=9))
        verdict = self.judge(code=1)
        self.assertEqual([(i["first"]["fence"], i["second"]["fence"]) for i in verdict["inversions"]], [(10, 9)])
        self.judge("overlaps", 1)
        self.judge("broken", 0)

    def test_members_of_a_cohort_need_their_own_fencing_tokens(self):
        for token in ({"token": "same"}, {}):
            for fence, inversions in ((11, 0), (10, 1)):
                events = section("w1.1", 1, "x", 1, 1.1, 1.11, fence=10) + section("w1.2", 2, "x", 1, 1.111, 1.12, fence=fence)
                self.file("w1", worker("w1"), [{key: e[key] for key in e if key != "token"} | token for e in events])
                self.file("harness", KEYS)
                self.assertEqual(len(self.judge(code=inversions)["inversions"]), inversions)

    def test_leftovers(self):
        self.two_in_order()
        self.file("harness", event(60, "keys", left=["lock:x on node 2"]))
        self.assertEqual(self.judge(code=1)["leftovers"], ["lock:x on node 2"])

    def test_validity(self):
        self.two_in_order()
        for until, wrong in ((1.1 + 2 - 0.022, 0), (1.1 + 2 - 0.0219, 1)):
            self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, 2, until=until))
            self.assertEqual(len(self.judge(code=wrong)["validity"]), wrong)
        # The judge must check extensions, too. This one reports a validity that ends too late.
        self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, 2),
                  event(1.5, "extend", w="w1.1", id=1, until=int(3.49 * SECOND)))
        self.assertEqual(self.judge(code=1)["validity"][0]["w"], "w1.1")

    def test_stale_writes(self):
        def write(t, w, to, ok=True, **more):
            return event(t, "write", w=w, id=1, name="x", to=to, ok=ok, **more)
        first = section("w1.1", 1, "x", 1, 1.1, 3.5, until=2, fence=10)
        self.file("w2", worker("w2"), section("w2.1", 1, "x", 1.5, 2.1, 3, fence=11), write(2.5, "w2.1", "plain"),
                  write(2.5, "w2.1", "fenced"))
        self.file("harness", KEYS)
        self.file("w1", worker("w1"), first, write(3.2, "w1.1", "plain", seen="w2.1:1"),
                  write(3.2, "w1.1", "fenced", ok=False))
        # w1 wrote after w2, although w2 got the lock later. The plain register checks no fencing token and accepts such
        # stale writes. So they break no guarantee there.
        self.assertEqual(self.judge(code=0)["stale_writes"], {"plain": 1, "fenced_refused": 1, "fenced_accepted": 0})
        self.file("w1", worker("w1"), first, write(3.2, "w1.1", "fenced", seen="w2.1:1"))
        self.assertEqual(self.judge(code=1)["stale_writes"]["fenced_accepted"], 1)
        # w1 writes although w2 is the holder by now. If w2 has already read the register, w2 works with an old value,
        # so the write is stale. If w2 reads the register later, it gets the new value, and no harm is done.
        for read, stale in (("", 1), ("w1.1:1", 0)):
            self.file("w1", worker("w1"), first, write(2.2, "w1.1", "plain", seen="", read=""))
            self.file("w2", worker("w2"), section("w2.1", 1, "x", 1.5, 2.1, 3, fence=11),
                      write(2.5, "w2.1", "plain", seen="w1.1:1", read=read))
            self.assertEqual(self.judge(code=0)["stale_writes"]["plain"], stale)


class Progress(Judge):
    def test_stall(self):
        self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, 2))
        self.file("w2", worker("w2"), section("w2.1", 1, "x", 1.5, 5, 6))
        self.file("harness", KEYS)
        verdict = self.judge(code=0)
        self.assertEqual(verdict["stalls"], [{"name": "x", "from": 2000500, "to": 5000000}])
        self.assertEqual(verdict["longest_stall_us"], 2999500)

    def test_explained_waits_are_no_stalls(self):
        self.file("w2", worker("w2"), section("w2.1", 1, "x", 1.5, 5.3, 6))
        self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, 2))
        self.file("harness", KEYS, event(1.9, "quorum", ready=2), event(4.9, "quorum", ready=3))
        self.assertEqual(self.judge(code=0)["longest_stall_us"], 400000)
        # The waiting process itself was stopped. During that time, nobody waited for the free lock.
        self.file("harness", KEYS, event(1.9, "stopped", w="w2"), event(4.9, "continued", w="w2"))
        self.assertEqual(self.judge(code=0)["longest_stall_us"], 400000)
        # Another process was stopped while it tried to get the lock. It may have set keys, so the lock was not free.
        self.file("w3", worker("w3"), event(1.6, "wait", w="w3.1", id=1, name="x"))
        self.file("harness", KEYS, event(2.5, "stopped", w="w3"))
        self.assertEqual(self.judge(code=0)["longest_stall_us"], 5300000 - 4522000)
        os.remove(os.path.join(self.series, "events", "w3.jsonl"))
        # The holder died at 1.5 s. The lock became free only when its keys expired: at 3 s and the drift of 22 ms.
        self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, until=3))
        self.file("harness", KEYS, event(1.5, "died", w="w1"))
        self.assertEqual(self.judge(code=0)["longest_stall_us"], 5300000 - 3000000 - 22000)


class Figures(Judge):
    def own(self, id_, wait, took):
        return section("w1.1", id_, "own", wait, wait + took, wait + took + 0.001)

    def test_phases(self):
        sections = [self.own(i, 1 + i / 10, 0.01) for i in range(40)]  # calls for the lock at 1.0, 1.1 .. 4.9 s
        sections = [s for s in sections if not 3 <= s[0]["t"] / SECOND < 4]  # no call from 3 to 4 s
        self.file("w1", worker("w1"), *sections)
        self.file("harness", KEYS, event(2.9, "scenario", scenario="kill", what="begin"), fault("f1", 2.95, 3.5),
                  event(3, "quorum", ready=2), event(3.8, "quorum", ready=5),
                  event(4.9, "scenario", scenario="kill", what="end"))
        phase = self.judge(code=0)["phases"][0]
        self.assertEqual((phase["scenario"], phase["fault"]), ("kill", "f1"))
        self.assertEqual(phase["before"]["per_s"], 10)
        self.assertEqual(phase["before"]["wait_p50_us"], 10000)
        self.assertEqual((phase["during"]["per_s"], phase["during"]["wait_p99_us"]), (0, None))
        # A quorum is back at 3.8 s; the next grant is at 4.0 s + 10 ms.
        self.assertEqual(phase["first_grant_after_heal_us"], 210000)

    def test_availability(self):
        sections = [self.own(i, 1 + i / 100, 0.001) for i in range(50)]
        # While two nodes are down, there are three fast grants, a late one, and a failure.
        for i, took in enumerate((0.001, 0.002, 0.003, 0.0031)):
            sections.append(self.own(100 + i, 3 + i / 10, took))
        sections.append([event(3.5, "wait", w="w1.1", id=200, name="own"),
                         event(3.6, "fail", w="w1.1", id=200, name="own", error="no_quorum")])
        # Only attempts to get a free lock count. Section 300 holds the lock x when section 301 asks for it, so that
        # attempt does not count.
        sections += [section("w1.2", 300, "x", 3, 3.1, 3.9), section("w1.3", 301, "x", 3.2, 3.95, 3.97)]
        # Two sections ask for the lock y at the same time, so neither attempt counts.
        sections += [section("w1.2", 310, "y", 3, 3.001, 3.01), section("w1.3", 311, "y", 3.0005, 3.02, 3.03)]
        self.file("w1", worker("w1"), *sections)
        self.file("harness", KEYS, fault("f1", 2.9, 4.5), event(2.95, "quorum", ready=3), event(4.4, "quorum", ready=5))
        verdict = self.judge(code=0)
        self.assertEqual(verdict["healthy_median_us"], 1000)
        self.assertEqual(verdict["availability"],
                         [{"fault": "f1", "nodes_down": 2, "tried": 6, "granted_within_3x_median": 3}])
        self.assertEqual(verdict["fails"], {"no_quorum": 1})


class Problems(Judge):
    def test_faults_without_proof_or_end(self):
        self.two_in_order()
        self.file("harness", KEYS, fault("f1", 1, 2, proof=None), fault("f2", 1, None, proof="x"), fault("f3", 1, 2))
        verdict = self.judge(code=1)
        self.assertEqual([f["ok"] for f in verdict["faults"]], [False, False, True])
        self.assertEqual(len(verdict["problems"]), 3)  # f1 lacks its proof, and f2 both its end and its proof
        for expect in ("overlaps", "broken", "shown"):
            self.judge(expect, 1)

    def test_series_without_a_grant_is_a_problem(self):
        self.file("w1", worker("w1"))
        self.file("harness", KEYS)
        for expect in ("clean", "shown"):
            self.assertIn("granted", self.judge(expect, 1)["problems"][0])

    def test_missing_search_for_leftover_keys_is_a_problem(self):
        self.two_in_order()
        self.file("harness", fault("f1", 1, 2))
        self.assertIn("keys", self.judge("clean", 1)["problems"][0])
        self.judge("shown", 0)

    def test_incomplete_last_line_is_ignored(self):
        self.two_in_order()
        self.file("w1", worker("w1"), section("w1.1", 1, "x", 1, 1.1, 2), tail='{"t":2500000,"e":"wai')
        self.assertEqual(self.judge(code=0)["sections"], 2)

    def test_unreadable_events_exit_with_65_and_name_the_line(self):
        self.two_in_order()
        for line, word in (("nonsense", "JSON"), ("[1]", "JSON"), ("{}", "`t`"), ('{"t":1,"e":"worker","w":"w3"}', "ttl_us"),
                           ('{"t":1,"e":"wait","w":"w3.1","id":1,"name":"x"}', "worker"),
                           ('{"t":1,"e":"fault","id":"f","what":"middle"}', "begin or end")):
            self.file("w3", tail=line + "\n")
            result = self.run_judge(self.series, "--expect", "clean")
            self.assertEqual(result.returncode, 65, line)
            self.assertEqual(len(result.stderr.splitlines()), 1)
            self.assertIn("w3.jsonl:1: ", result.stderr)
            self.assertIn(word, result.stderr)
        self.file("w3", worker("w1"))
        self.assertIn("w1 is in another file", self.run_judge(self.series, "--expect", "clean").stderr)

    def test_missing_events_exit_with_65(self):
        self.assertEqual(self.run_judge(self.series, "--expect", "clean").returncode, 65)
        result = self.run_judge(self.series + "/none", "--expect", "clean")
        self.assertEqual(result.returncode, 65)
        self.assertIn(self.series + "/none", result.stderr)

    def test_wrong_usage_exits_with_64(self):
        for arguments in ([], ["--expect", "clean"], [self.series], [self.series, "--expect"], [self.series, "--expect", "x"],
                      [self.series, "--expect", "clean", "more"], [self.series, "--expect", "clean", "--nonsense"]):
            result = self.run_judge(*arguments)
            self.assertEqual(result.returncode, 64, arguments)
            self.assertIn("usage: chaos_judge", result.stderr)


class Commands(Judge):
    def breaches(self, *commands):
        """Judges commands for one lock: (kind, value, sent, answered, result). Returns the rules that they break."""
        self.two_in_order()
        os.makedirs(os.path.join(self.series, "commands"), exist_ok=True)
        lines = []
        for id_, (kind, value, sent, answered, result) in enumerate(commands):
            ttl_us = SECOND if kind in ("take", "extend") else 0
            lines.append(event(sent, "sent", id=id_, kind=kind, name="x", value="" if kind == "get" else value, ttl_us=ttl_us))
            if result:
                lines.append(event(answered, "answered", id=id_, result=result, value=value))
        self.file("../commands/w1", lines, tail='{"t": 9')
        verdict = self.judge()
        self.assertEqual((verdict["commands"], verdict["as_expected"]), (len(commands), not verdict["breaches"]))
        return [text[:2] for text in verdict["breaches"]]

    def test_a_lock_is_given_again_only_if_it_may_have_ended(self):
        first, second = ("take", "a", 1, 1.1, "yes"), ("take", "b", 1.5, 1.6, "yes")
        self.assertEqual(self.breaches(first, second), ["A1"])
        self.judge("broken", 0)
        for result in ("yes", "unknown", None):
            self.assertEqual(self.breaches(first, ("release", "a", 1.2, 1.3, result), second), [])
        late = ("take", "b", 2.2, 2.3, "yes")
        self.assertEqual(self.breaches(first, late), [])
        self.assertEqual(self.breaches(first, ("extend", "a", 1.8, 1.9, "yes"), late), ["A1"])

    def test_get_shows_the_holder(self):
        for value, result, broken in (("a", "yes", []), ("b", "yes", ["A2"]), ("", "no", ["A2"])):
            self.assertEqual(self.breaches(("take", "a", 1, 1.1, "yes"), ("get", value, 1.2, 1.3, result)), broken)

    def test_a_free_lock_is_refused_only_alongside_another_take(self):
        refused = ("take", "a", 1, 1.1, "no")
        self.assertEqual(self.breaches(refused), ["A2"])
        self.assertEqual(self.breaches(refused, ("take", "b", 1.05, 1.2, "no")), [])
        self.assertEqual(self.breaches(refused, ("take", "b", 1.15, 1.2, "yes")), ["A2"])

    def test_an_answer_needs_its_command(self):
        self.breaches()
        self.file("../commands/w1", event(1, "answered", id=1, result="yes"))
        result = self.run_judge(self.series, "--expect", "clean")
        self.assertEqual(result.returncode, 65)
        self.assertIn("w1.jsonl:1", result.stderr)


class Size(Judge):
    def test_a_hundred_thousand_sections(self):
        """Checks a history as long as those of real runs, and prints how long that takes. Only a hang reaches the time
        limit."""
        for w in ("w1", "w2"):
            with open(os.path.join(self.series, "events", w + ".jsonl"), "w", encoding="utf-8") as out:
                out.write(json.dumps(worker(w)) + "\n")
                shift = 0 if w == "w1" else 0.001
                for i in range(50_000):
                    at = 1 + i * 0.002 + shift
                    for line in section(w + ".1", i + 1, "x", at, at + 0.0001, at + 0.0004):
                        out.write(json.dumps(line) + "\n")
        self.file("harness", KEYS, fault("f1", 5, 6))
        verdict = self.judge(code=0)
        self.assertEqual(verdict["grants"], 100_000)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
