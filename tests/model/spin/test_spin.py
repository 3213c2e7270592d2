"""Checks the specifications in this directory with spin. The class Small takes seconds, and Large over a minute."""

import re
import shutil
import subprocess
import tempfile
import unittest
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
# A search that stops at the first violation takes less time than optimizing its verifier would.
SHORT_SEARCH = "-O0 -w20 -m200000"
SMALL_SEARCH = "-O1 -w20 -m200000"
LARGE_SEARCH = "-collapse -m3000000 -DMEMLIM=2000"


@dataclass(frozen=True)
class Configuration:
    model: str
    parameters: str
    min_states: int  # spin ignores a misspelled parameter, and an edit can make states unreachable
    controls: str = ""
    goals: str = ""


# Controls and goals run in configurations that are also searched completely, so they alone cause the violation.
SMALL = [
    Configuration(
        "lock.pml",
        "",
        56_000,
        controls="TIMED_FROM_REPLY MIXED_ROUNDS SMALL_QUORUM SHORT_SETTLING CHECK_BEFORE_VOTE"
        " RENEW_WITHOUT_VOTE RENEW_VALID_AT_SEND",
        goals="GRANTED RENEWED",
    ),
    Configuration("lock.pml", "WANTS=PERMIT1,PERMIT1", 152_000, controls="COUNT_OTHER_PERMIT RENEW_OTHER_PERMIT"),
    Configuration("lock.pml", "NODES=1 CLIENTS=3 WANTS=PERMIT1,PERMIT2,PERMIT1", 55_000, goals="SHARED"),
    Configuration(
        "lock.pml", "NODES=1 CLIENTS=3 WANTS=READ,READ,EXCLUSIVE", 13_000, controls="READER_JOINS_WRITER", goals="SHARED"
    ),
    Configuration(
        "lock.pml",
        "WANTS=PERMIT1,PERMIT1 RESERVING=1 FAULTY=0",
        24_000,
        controls="RESERVATION_VOTES PROMOTE_EARLY",
        goals="PROMOTED",
    ),
    Configuration(
        "cohort.pml",
        "",
        17_000,
        controls="PASS_REVEALED PASS_RENEWS LOWEST_RANGE BEYOND_RANGE RAISE_TO_FIRST",
        goals="RANGE_USED_UP",
    ),
    Configuration(
        "adopt.pml", "", 1_800, controls="NO_ADOPTION_LOCK LEASE_OUTLASTS_LOCK RELEASE_UNLOCKS SHORT_LOCK", goals="ADOPTED_AGAIN"
    ),
    Configuration(
        "replace.pml",
        "",
        70_000,
        controls="EARLY_VOTES NEW_VOTES_EARLY NO_QUARANTINE SHORT_WAIT RENEW_WITHOUT_LIST OLD_KEEPS_LIST OLD_RESTARTS_EMPTY",
        goals="NEW_VOTES OLD_RENEWS OUTDATED_CLIENT_LOCKS",
    ),
]
LARGE = [
    Configuration("lock.pml", "FAULTY=2", 960_000),
    Configuration("lock.pml", "TTL=3", 430_000),
    Configuration("lock.pml", "NODES=2 FAULTY=2 TTL=3", 480_000),
    Configuration("lock.pml", "NODES=4", 330_000),
    Configuration("lock.pml", "NODES=5 FAULTY=0", 260_000),
    Configuration("lock.pml", "WANTS=PERMIT1,PERMIT1 DIVERGENT=2", 610_000),
    Configuration("lock.pml", "FAULTY=0 CLIENTS=3 WANTS=READ,READ,EXCLUSIVE", 470_000),
    Configuration("lock.pml", "NODES=2 CLIENTS=3 WANTS=READ,READ,EXCLUSIVE", 210_000),
    Configuration("lock.pml", "WANTS=PERMIT1,PERMIT1 RESERVING=1", 192_000),
    Configuration("lock.pml", "WANTS=PERMIT1,PERMIT1 RESERVING=3 FAULTY=0", 216_000),
    Configuration("lock.pml", "NODES=1 CLIENTS=3 WANTS=PERMIT1,PERMIT1,PERMIT1 RESERVING=1", 95_000),
    Configuration("replace.pml", "FAULTY=2", 610_000),
    Configuration("replace.pml", "TTL=3", 360_000),
    Configuration("replace.pml", "FAULTY=2 OUTDATED=0", 240_000),
    Configuration("replace.pml", "FAULTY=2 OUTDATED=2", 460_000),
]


def spin(model: str, parameters: str, options: str) -> str:
    """Returns the command and its output. The exit code of spin says nothing about the result."""
    command = ["spin", *(f"-D{parameter}" for parameter in parameters.split()), "-run", *options.split(), model]
    with tempfile.TemporaryDirectory() as directory:  # spin writes the verifier next to the model
        shutil.copy(HERE / model, directory)
        result = subprocess.run(command, cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    return f"{' '.join(command)}\n{result.stdout}"


def verified_states(output: str) -> int:
    """Returns 0 unless the search was complete and found no error. spin also prints "errors: 0" after reaching a limit."""
    summary = re.search(r"errors: 0\n *(\S+) states, stored", output)
    incomplete = re.search("max search depth too small|Search not completed", output)
    return int(float(summary[1])) if summary and not incomplete else 0


class Searches(unittest.TestCase):
    def verify(self, configurations: list[Configuration], options: str) -> None:
        for each in configurations:
            with self.subTest(model=each.model, parameters=each.parameters):
                output = spin(each.model, each.parameters, options)
                states = verified_states(output)
                print(f"{output.splitlines()[0]}: {states} states", flush=True)
                self.assertGreaterEqual(states, each.min_states, output)


class Small(Searches):
    def test_mutual_exclusion_holds(self) -> None:
        self.verify(SMALL, SMALL_SEARCH)

    def test_each_control_leads_to_two_holders_or_a_stale_token(self) -> None:
        for each in SMALL:
            for bug in each.controls.split():
                with self.subTest(bug):
                    output = spin(each.model, f"{each.parameters} BUG={bug}", SHORT_SEARCH)
                    self.assertTrue(re.search(r"assertion violated .*(\.lease>0|first>latest)", output), output)

    def test_each_goal_is_reached(self) -> None:
        for each in SMALL:
            for goal in each.goals.split():
                with self.subTest(goal, parameters=each.parameters):
                    self.assertIn("assertion violated", spin(each.model, f"{each.parameters} GOAL={goal}", SHORT_SEARCH))

    def test_every_bug_in_a_model_is_a_control(self) -> None:
        for model in HERE.glob("*.pml"):
            bugs = set(re.findall(r"BUG [=!]= (\w+)", model.read_text(encoding="utf-8"))) - {"NONE"}
            self.assertEqual(bugs, {bug for each in SMALL if each.model == model.name for bug in each.controls.split()})

    def test_an_incomplete_search_does_not_pass(self) -> None:
        for limit in ("-m100", "-m20000 -DMEMLIM=4"):
            with self.subTest(limit):
                output = spin("lock.pml", "", f"-O0 -w16 {limit}")
                self.assertRegex(output, r"errors: 0\n *[1-9]")
                self.assertEqual(verified_states(output), 0, output)


class Large(Searches):
    def test_mutual_exclusion_holds(self) -> None:
        self.verify(LARGE, LARGE_SEARCH)


if __name__ == "__main__":
    unittest.main()
