"""How scripts/test schedules, records and counts its steps."""

import contextlib
import io
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from shared import run_tests
from shared.polling import eventually

SCRIPTS = Path(__file__).resolve().parents[2] / "scripts"
PASSED = "1/3 Test #1: one ....   Passed    0.01 sec"
FAILED = "2/3 Test #2: two ....***Failed    0.01 sec"
SILENT = "NO REGISTRY: npm: ETIMEDOUT"
PREAMBLE = f"""set -euo pipefail; source {SCRIPTS}/lib/common.sh; source {SCRIPTS}/lib/steps.sh
fake() {{ printf '%s\\n' "${{@:2}}"; return "$1"; }}
progress_interval=1
note() {{ echo "$1" >>build/ran; }}
"""


class InAClone(unittest.TestCase):
    def setUp(self) -> None:
        self.clone = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="redlock-steps-")))
        (self.clone / ".gitignore").write_text("build\n", encoding="utf-8")
        self.git("init")
        self.git("add", ".")
        self.git("commit", "--message=first")

    def git(self, *words: str) -> None:
        identity = ["-c", "user.name=test", "-c", "user.email=test@test.invalid"]
        subprocess.run(["git", *identity, *words], cwd=self.clone, check=True, capture_output=True)

    def start(self, steps: str, *arguments: str, resume: bool = False) -> "subprocess.Popen[str]":
        script = f"{PREAMBLE}{steps}\nrun_steps {'--resume' if resume else ''}; end_steps"
        command = ["bash", "-c", script, "test", *arguments]
        return subprocess.Popen(command, cwd=self.clone, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def finish(self, steps: str, *arguments: str, resume: bool = False) -> tuple[int, str]:
        """Returns the script's exit code and output."""
        with self.start(steps, *arguments, resume=resume) as script:
            output = script.communicate()[0]
        return script.returncode, output

    def ran(self) -> list[str]:
        """Returns what the steps have noted since the last call."""
        notes = self.clone / "build/ran"
        words = notes.read_text(encoding="utf-8").split() if notes.exists() else []
        notes.unlink(missing_ok=True)
        return words


class Results(InAClone):
    def run_step(self, code: int, *lines: str) -> tuple[int, str]:
        return self.finish('step tests tests fake "$@"', str(code), *lines)

    def test_the_counts_of_all_steps_are_added(self) -> None:
        code, said = self.finish("step a one fake 0 'COUNTS: 5 0 1'; step b two fake 8 'COUNTS: 2 1 3'")
        self.assertEqual((code, said.splitlines()[-1]), (1, "7 passed, 1 failed, 4 skipped"))

    def test_a_failed_step_without_cases_counts_as_a_failure(self) -> None:
        _, said = self.finish("step a one fake 0 'COUNTS: 5 0 0'; step b build false")
        self.assertEqual(said.splitlines()[-1], "5 passed, 1 failed, 0 skipped")

    def test_a_silent_registry_is_neither_a_pass_nor_a_failure(self) -> None:
        for code, said in (self.run_step(69, SILENT), self.run_step(8, PASSED, FAILED, SILENT)):
            self.assertEqual(code, 69, said)
            self.assertIn(SILENT, said)
            self.assertNotIn("FAILED", said)

    def test_a_silent_registry_hides_no_failure(self) -> None:
        self.assertEqual(self.run_step(8, FAILED, SILENT, FAILED)[0], 1)
        self.assertEqual(self.run_step(1, SILENT)[0], 1)

    def test_a_repetition_is_shown_although_the_step_passes(self) -> None:
        code, said = self.run_step(0, PASSED, "REPEATED: one: the machine stalled")
        self.assertEqual(code, 0, said)
        self.assertIn("REPEATED: one", said)

    def test_a_log_shows_how_far_a_step_is(self) -> None:
        with self.start("slow() { echo '[7/90] Building'; wait_for 30 test -e build/seen; }; step cpu build slow") as script:
            assert script.stdout
            line = script.stdout.readline()
            while line and "build 7/90" not in line:
                line = script.stdout.readline()
            (self.clone / "build/seen").touch()
            script.communicate()
        self.assertEqual(script.returncode, 0)

    def test_a_step_without_a_result_fails_the_run(self) -> None:
        self.assertEqual(self.finish("crash() { kill -KILL $$; }; step a one crash; step a two true")[0], 1)


class Schedule(InAClone):
    def test_different_queues_run_together(self) -> None:
        meet = 'meet() { touch "build/$1" && wait_for 30 test -e "build/$2"; }\n'
        self.assertEqual(self.finish(meet + "step cpu one meet a b; step tests two meet b a")[0], 0)

    def test_waiting_steps_are_limited_to_one_per_processor(self) -> None:
        steps = """cores() { echo 2; }; slow() { note +; sleep 0.5; note -; }
for queue in a b c; do step $queue $queue slow; done"""
        self.assertEqual(self.finish(steps)[0], 0)
        self.assertEqual(self.ran()[:3], ["+", "+", "-"])

    def test_a_quiet_step_runs_only_alongside_computing_steps(self) -> None:
        steps = """slow() { note +; sleep 0.5; note -; touch "build/$1"; }
step cpu computing wait_for 30 test -e build/quiet
for queue in "$@"; do step $queue $queue slow $queue; done"""
        for queues in (("quiet", "tests"), ("tests", "quiet")):
            self.assertEqual(self.finish(steps, *queues)[0], 0)
            self.assertEqual(self.ran(), ["+", "-", "+", "-"])
            (self.clone / "build/quiet").unlink()

    def test_a_queue_runs_in_order_and_timed_steps_alone_at_the_end(self) -> None:
        steps = """slow() { note "$1+"; sleep 0.5; note "$1-"; }
            step alone timed slow timed; step tests one slow one; step tests two slow two; step alone last slow last"""
        self.finish(steps)
        self.assertEqual(self.ran(), ["one+", "one-", "two+", "two-", "timed+", "timed-", "last+", "last-"])

    def test_only_computing_steps_have_a_low_priority(self) -> None:
        self.finish("priority() { note $(nice); }; step cpu one priority; step --after one tests two priority")
        self.assertEqual(self.ran(), ["19", subprocess.check_output("nice", text=True).strip()])

    def test_a_failure_stops_only_the_steps_that_need_it(self) -> None:
        code, _ = self.finish("step cpu build false; step --after build tests one note one; step tests two note two")
        self.assertEqual((code, self.ran()), (1, ["two"]))

    def test_a_signal_ends_the_processes_of_the_steps(self) -> None:
        script = self.start("hang() { sleep 600 & echo $! >build/pid.new; mv build/pid{.new,}; wait; }; step tests one hang")
        eventually((self.clone / "build/pid").exists, "the step has started")
        script.send_signal(signal.SIGTERM)
        script.communicate()
        self.assertEqual(script.returncode, 143)
        self.assertFalse(Path("/proc", (self.clone / "build/pid").read_text(encoding="utf-8").strip()).exists())


class Resumption(InAClone):
    STEPS = """flaky() { note flaky; echo 'COUNTS: 1 0 0'; test -e build/fixed; }
        step cpu build note build; step --after build tests one fake 0 'COUNTS: 2 0 0'; step --after build tests two flaky
        step tests three note three"""

    def test_only_unfinished_steps_and_their_builds_run_again(self) -> None:
        self.assertEqual(self.finish(self.STEPS, resume=True)[0], 1)
        self.ran()
        (self.clone / "build/fixed").touch()
        for expected in (["build", "flaky"], []):
            code, said = self.finish(self.STEPS, resume=True)
            self.assertEqual((code, self.ran(), said.splitlines()[-1]), (0, expected, "3 passed, 0 failed, 0 skipped"))

    def test_any_change_of_the_source_voids_the_records(self) -> None:
        new = self.clone / "new.cpp"
        changes = (
            lambda: None,
            lambda: new.write_text("1", encoding="utf-8"),
            lambda: new.write_text("2", encoding="utf-8"),
            lambda: self.git("add", "."),
            lambda: self.git("commit", "--message=second"),
        )
        for change in changes:
            change()
            self.finish("step tests one note one", resume=True)
            self.assertEqual(self.ran(), ["one"])

    def test_a_step_that_may_have_seen_an_edit_runs_again(self) -> None:
        for _ in range(2):
            self.finish("edit() { note one; touch new.cpp; }; step tests one edit", resume=True)
            self.assertEqual(self.ran(), ["one"])
            (self.clone / "new.cpp").unlink()

    def test_records_count_only_if_asked_for(self) -> None:
        for _ in range(2):
            self.finish("step tests one note one")
            self.assertEqual(self.ran(), ["one"])


class Cases(unittest.TestCase):
    UNITTEST = """import unittest
class Some(unittest.TestCase):
    def test_a(self): pass
    def test_b(self): pass
    def test_c(self): self.skipTest("why")
    def test_d(self): self.fail()
unittest.main()"""
    GTEST = """print('''[==========] Running 7 tests from 1 test suite.
[  SKIPPED ] Some.One (0 ms)
[==========] 7 tests from 1 test suite ran. (1 ms total)
[  PASSED  ] 5 tests.
[  SKIPPED ] 2 tests, listed below:''')"""

    def counts(self, program: str, python: str = sys.executable) -> str:
        """Runs a Python program as the only entry of ctest."""
        build = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="redlock-steps-")))
        entry = f"add_test(one {python} -c [=[{program}]=])\nset_tests_properties(one PROPERTIES SKIP_RETURN_CODE 77)\n"
        (build / "CTestTestfile.cmake").write_text(entry, encoding="utf-8")
        with contextlib.redirect_stdout(io.StringIO()) as output:
            run_tests.main(str(build), "step", "--quiet")
        return output.getvalue().splitlines()[-1]

    def test_the_cases_inside_an_entry_are_counted(self) -> None:
        self.assertEqual(self.counts(self.UNITTEST), "COUNTS: 2 1 1")
        self.assertEqual(self.counts(self.GTEST), "COUNTS: 5 0 2")

    def test_an_entry_without_cases_counts_once(self) -> None:
        self.assertEqual(
            [self.counts(f"exit({code})") for code in (0, 1, 77)], ["COUNTS: 1 0 0", "COUNTS: 0 1 0", "COUNTS: 0 0 1"]
        )
        self.assertEqual(self.counts("", python="/nonexistent"), "COUNTS: 0 1 0")

    def test_a_crash_after_the_summary_is_a_failure(self) -> None:
        self.assertEqual(self.counts(self.GTEST + "\nexit(1)"), "COUNTS: 5 1 2")


if __name__ == "__main__":
    unittest.main()
