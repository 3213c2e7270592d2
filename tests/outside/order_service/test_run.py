"""Runs examples/order_service/run as a user would: the commands of its page, and small sales without safeguards."""
import contextlib
import io
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
import urllib.request
from pathlib import Path
from typing import Any
from unittest import mock

RUN = Path(__file__).resolve().parents[3] / "examples" / "order_service" / "run"
sys.path.insert(0, str(RUN.parent))
from proof import arguments, main, safeguards  # noqa: E402  pylint: disable=C0413
from proof.settings import DATABASES, DEADLINE_MS  # noqa: E402  pylint: disable=C0413
from shared import manual  # noqa: E402  pylint: disable=C0413
from shared.polling import LIMIT, poll  # noqa: E402  pylint: disable=C0413

PAGE = (RUN.parents[2] / "docs/use/order-service.md").read_text(encoding="utf-8")


def in_the_text(beginning: str) -> list[str]:
    """Returns the arguments of a command that a sentence of the page names."""
    (command,) = manual.inline(manual.SHOP.page, beginning)
    return command.split()[1:]


def processes_of(directory: str) -> list[str]:
    """Returns the command lines that name the directory. All programs of a run have their files there."""
    found = []
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        try:
            words = path.read_bytes().replace(b"\0", b" ").decode(errors="replace")
        except OSError:  # it ended meanwhile
            continue
        if directory in words:
            found.append(words)
    return found


class RunTest(unittest.TestCase):
    def setUp(self) -> None:
        place = tempfile.TemporaryDirectory(prefix="redlock-shop-")
        self.addCleanup(place.cleanup)
        self.directory = place.name
        Path(self.directory).chmod(0o755)  # PostgreSQL may run as another user
        self.env = {**os.environ, "TMPDIR": self.directory}
        self.env.pop("REDLOCK_NODES", None)

    def start(self, *words: str) -> subprocess.Popen[str]:
        return subprocess.Popen(
            [RUN, "--build", os.environ["REDLOCK_BUILD"], *words], env=self.env, stdout=subprocess.PIPE, text=True
        )

    def sale(self, code: int, *words: str) -> dict[str, Any]:
        """Returns the result of one sale."""
        crowd = () if "--rate" in words else ("--customers", "150")
        with self.start("--json", *crowd, "--items", "80", *words) as run:
            out = run.communicate()[0]
        self.assertEqual(run.returncode, code, out)
        self.assertEqual(processes_of(self.directory), [])
        return json.loads(out)[0]

    def type(self, line: str) -> subprocess.Popen[str]:
        """Starts a line of the page in the repository's root. The shop gets the programs of this build."""
        words = shlex.split(line, comments=True)
        if manual.ROOT / words[0] == RUN:
            words += ["--build", os.environ["REDLOCK_BUILD"]]
        env = {**self.env, "PATH": manual.without_installing(Path(self.directory, "bin"))}
        return subprocess.Popen(words, cwd=manual.ROOT, env=env, stdout=subprocess.PIPE, text=True)

    def test_the_sales_of_the_page_sell_each_item_once_even_if_everything_fails(self) -> None:
        printed = []
        for line in manual.SHOP.lines()[:-1]:  # the last one stays open
            with self.type(line) as run:
                printed.append(run.communicate()[0])
            self.assertEqual(run.returncode, 0, line + printed[-1])
            self.assertEqual(processes_of(self.directory), [])
        _, calm, with_faults = printed
        (shown,) = (block.code for block in manual.blocks(manual.SHOP.page) if block.language == "text")
        for output in (calm, with_faults):
            self.assertIn(" ".join(shown.split()), " ".join(output.split()))
        faults = with_faults.split("Faults meanwhile:\n")[1].split("\n\n")[0].splitlines()
        self.assertEqual(len(faults), 6, faults)

    def test_sells_exactly_its_stock_to_customers_who_keep_arriving(self) -> None:
        """Only the lock prevents overselling here."""
        result = self.sale(0, "--rate", "200", "--items", "100", "--without", "condition")
        self.assertEqual((result["findings"]["sold"], result["findings"]["left"]), (100, 0))
        self.assertGreater(result["turned_away"], 100)
        (logs,) = Path(self.directory).glob("order-service-*/sqlite-*")
        text = "".join(log.read_text(encoding="utf-8") for log in logs.glob("instance-*.log"))
        timed_out = [ms for ms in map(int, re.findall(r" 429 after (\d+) ms", text)) if DEADLINE_MS <= ms < 2000]
        self.assertGreater(len(timed_out), 50)  # the lock refused these, not the limit on busy threads

    def test_oversells_to_customers_who_keep_arriving_without_the_lock(self) -> None:
        result = self.sale(1, "--rate", "200", *in_the_text("run --without"))
        self.assertGreater(result["findings"]["damage"]["oversold"], 0)

    def test_only_a_sale_without_faults_or_a_number_of_customers_has_a_rate_by_default(self) -> None:
        for words, rate in (([], 200), (["--without", "lock"], 200), (["--faults", "--rate", "50"], 50), (["--faults"], 0),
                            (["--customers", "10"], 0), (["safeguards"], 0), (["speed"], 0)):
            self.assertEqual(arguments.settings(arguments.read(words)).rate, rate, words)

    def test_measures_the_speed_with_the_lock_and_without(self) -> None:
        words = [word.replace("NAME", "sqlite") for word in in_the_text("run speed")]
        with self.start(*words, "--runs", "1", "--customers", "100", "--json") as run:
            speeds = json.loads(run.communicate()[0])
        self.assertEqual([(speed["way"], speed["passed_on"] > 0) for speed in speeds if speed["answers_per_s"] > 0],
                         [("with the lock", True), ("strict order", False), ("without it", False)])

    def test_sells_each_item_once_with_the_locks_in_its_own_database(self) -> None:
        for database in DATABASES:
            with self.subTest(database=database):
                result = self.sale(0, "--locks", "database", "--database", database, "--without", "condition", "--pause", "5")
                self.assertEqual((result["findings"]["sold"], result["findings"]["left"]), (80, 0))

    def test_finds_the_damage_where_safeguards_are_missing(self) -> None:
        for words in (in_the_text("run --without"), ["--database", "postgresql", "--without", "commit-before-release,fencing,condition"]):
            with self.subTest(words=words):
                result = self.sale(1, *words)
                self.assertGreater(result["findings"]["damage"]["oversold"], 0)

    def test_shows_each_safeguard_on_each_database(self) -> None:
        """The sales are left out: the page's command makes more than a hundred."""
        args = arguments.read(in_the_text("run safeguards"))
        with mock.patch.object(safeguards, "show", return_value=()) as show:
            parts = list(main.explain(mock.Mock(), arguments.settings(args), args, Path(self.directory)))
        self.assertEqual([part.text.split()[0] for part in parts], list(DATABASES))
        self.assertEqual(
            [(call.args[1].database, call.args[2]) for call in show.call_args_list],
            [(database, case) for database in args.database for case in safeguards.CASES],
        )

    def test_the_page_has_the_sets_of_safeguards_that_were_tried(self) -> None:
        explained = PAGE[PAGE.index("## What each safeguard is for") : PAGE.index("## Why a lock")]
        rows = [line.split("|")[1] for line in explained.splitlines() if line.startswith("| `")]
        self.assertEqual([tuple(re.findall(r"`(.+?)`", row)) for row in rows], [case.without for case in safeguards.CASES])

    def test_leaves_no_process_behind_when_it_is_killed(self) -> None:
        with self.type(manual.SHOP.lines()[-1]) as run:
            url = next(word for word in run.stdout.readline().split() if word.startswith("http"))
            with urllib.request.urlopen(f"{url}api/stock", timeout=LIMIT) as answer:
                self.assertEqual(json.load(answer), [{"product": "teapot", "quantity": 100, "sold": 0}])
            run.send_signal(signal.SIGKILL)
        poll(lambda: not processes_of(self.directory), interval=0.05)
        self.assertEqual(processes_of(self.directory), [])

    def test_the_page_quotes_the_service(self) -> None:
        sources = "".join(path.read_text(encoding="utf-8") for path in RUN.parent.rglob("*.cpp"))
        blocks = [block for block in manual.blocks(manual.SHOP.page) if block.language == "cpp"]
        quotes = [line.strip() for block in blocks for line in block.code.splitlines()]
        self.assertTrue(quotes)
        for line in quotes:
            self.assertIn(line, sources)

    def test_looks_for_its_servers_before_it_builds(self) -> None:
        which = shutil.which
        for missing, words in (("nginx", []), ("redis-server", []), ("initdb", ["--database", "sqlite,postgresql"])):
            with (
                self.subTest(missing),
                mock.patch("shutil.which", lambda name, path=None: None if name == missing else which(name, path=path)),
                mock.patch.object(main.programs, "find") as find,
                mock.patch("tempfile.tempdir", self.directory),
                mock.patch("signal.signal"),
                contextlib.redirect_stderr(io.StringIO()) as errors,
            ):
                self.assertEqual(main.main(words), 69)
                self.assertIn(missing, errors.getvalue())
                find.assert_not_called()

    def test_refuses_what_it_does_not_know(self) -> None:
        for words in (["--without", "luck"], ["--database", "oracle"], ["--items", "-1"], ["speed", "--faults"],
                      ["speed", "--rate", "5"], ["--rate", "5", "--customers", "5"]):
            with self.start(*words) as run:
                run.communicate()
            self.assertEqual(run.returncode, 64, words)


if __name__ == "__main__":
    unittest.main()
