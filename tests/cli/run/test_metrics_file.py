"""run --metrics-file: what node_exporter finds after each kind of run."""

import os
import pathlib
import stat
import subprocess
import time

from support import LIMIT, PATIENT, ProgramTest, main

from shared.metrics import Metrics, read_metrics


class MetricsFile(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.file = self.path("job.prom")

    def job(self, *arguments: str, name: str | None = None, file: str | None = None) -> subprocess.CompletedProcess[str]:
        """Runs a command with the option. `arguments` are the options, and after "--" the command."""
        return self.redlock(*PATIENT, "run", "--metrics-file", file or self.file, name or self.name, *arguments)

    def metrics(self, file: str | None = None) -> Metrics:
        return read_metrics(pathlib.Path(file or self.file).read_text(encoding="utf-8"))

    def value(self, metric: str, name: str | None = None) -> float | None:
        return self.metrics().value("redlock_run_" + metric, lock=name or self.name)

    def test_a_success(self) -> None:
        before = time.time()
        self.expect(self.job("--", "sleep", "0.3"), 0)
        after = time.time()
        self.assertEqual(self.value("exit_code"), 0)
        self.assertTrue(0.3 <= self.value("duration_seconds") <= after - before)
        self.assertTrue(0 <= self.value("wait_seconds") <= after - before)
        self.assertTrue(before - 0.01 <= self.value("last_start_timestamp_seconds")
                        < self.value("last_success_timestamp_seconds") <= after + 0.01)
        self.assertEqual((self.value("refused_total"), self.value("lost_total")), (0, 0))

    def test_the_file_is_a_usual_one_and_the_only_one(self) -> None:
        usual = self.path("usual")
        pathlib.Path(usual).touch()
        self.expect(self.job("--", "true"), 0)
        self.assertEqual(stat.S_IMODE(os.stat(self.file).st_mode), stat.S_IMODE(os.stat(usual).st_mode))
        self.assertEqual(sorted(os.listdir(self.directory)), ["job.prom", "usual"])

    def test_failures_keep_the_last_success(self) -> None:
        self.expect(self.job("--", "true"), 0)
        success = self.value("last_success_timestamp_seconds")
        self.expect(self.job("--", "sh", "-c", "exit 3"), 3)
        self.assertEqual(self.value("exit_code"), 3)
        self.expect(self.job("--", "/nonexistent/command"), 127, "/nonexistent/command")
        self.assertEqual(self.value("exit_code"), 127)
        self.assertEqual(self.value("last_success_timestamp_seconds"), success)
        self.assertEqual((self.value("refused_total"), self.value("lost_total")), (0, 0))

    def test_refused_runs_are_counted(self) -> None:
        token = self.take(self.name)
        self.expect(self.job("--try", "--", "true"), 75, f"'{self.name}'")
        self.assertEqual((self.value("exit_code"), self.value("refused_total")), (75, 1))
        self.assertIsNone(self.value("last_success_timestamp_seconds"))
        self.assertIsNone(self.value("duration_seconds"))
        self.expect(self.job("--try", "--conflict-exit-code", "0", "--", "true"), 0)
        self.assertEqual((self.value("exit_code"), self.value("refused_total")), (0, 2))
        self.assertIsNone(self.value("last_success_timestamp_seconds"))
        self.expect(self.redlock("release", self.name, token), 0)
        self.expect(self.job("--", "true"), 0)
        self.assertEqual(self.value("refused_total"), 2)
        self.assertIsNotNone(self.value("last_success_timestamp_seconds"))

    def test_runs_that_end_together_are_all_counted(self) -> None:
        self.take(self.name)
        arguments = [*PATIENT, "run", "--metrics-file", self.file, "--try", self.name, "--", "true"]
        runs = [self.start(*arguments) for _ in range(8)]
        self.assertEqual([run.wait(LIMIT) for run in runs], [75] * 8)
        self.assertEqual(self.value("refused_total"), 8)

    def test_lost_locks_are_counted(self) -> None:
        result = self.job("--max-hold", "1s", "--", "sleep", "60")
        self.expect(result, 76, "--max-hold limit of 1s was reached")
        self.assertEqual((self.value("exit_code"), self.value("lost_total"), self.value("refused_total")), (76, 1, 0))
        self.expect(self.job("--", "sh", "-c", "exit 76"), 76)  # the command's own exit code
        self.assertEqual(self.value("lost_total"), 1)

    def test_a_damaged_file_is_replaced_with_one_warning(self) -> None:
        for damaged in ("node_load1 1\n", "redlock_run_refused_total{lock=", "\0" * 10):
            with self.subTest(text=damaged):
                pathlib.Path(self.file).write_text(damaged, encoding="utf-8")
                self.expect(self.job("--", "true"), 0, "--metrics-file: replacing")
                self.assertEqual(self.value("exit_code"), 0)
                self.assertEqual(self.expect(self.job("--", "true"), 0).stderr, "")

    def test_what_the_command_leaves_there_does_not_change_its_exit_code(self) -> None:
        self.expect(self.job("--", "sh", "-c", 'truncate -s 5M "$0"; exit 3', self.file), 3, "job.prom", "4096 KiB")
        self.expect(self.job("--", "sh", "-c", 'rm "$0"; mkfifo "$0"; exit 4', self.file), 4)
        self.assertEqual(self.value("exit_code"), 4)

    def test_jobs_may_share_a_file(self) -> None:
        other = 'größe "17"'
        self.expect(self.job("--", "true"), 0)
        self.expect(self.job("--", "sh", "-c", "exit 2", name=other), 2)
        self.assertEqual((self.value("exit_code"), self.value("exit_code", other)), (0, 2))

    def test_several_names(self) -> None:
        self.expect(self.job("second", "--", "true"), 0)
        self.assertEqual(self.value("exit_code", self.name + " second"), 0)

    def test_faults_are_found_before_the_lock_is_taken(self) -> None:
        ran = self.path("ran")
        os.mkdir(self.path("folder.prom"))
        for file, fault in ((self.path("nowhere/job.prom"), "No such file or directory"), (self.path("job.txt"), " .prom"),
                            (self.path("folder.prom"), "regular file"), (self.path("a" * 250 + ".prom"), "too long")):
            with self.subTest(file=file):
                self.take(self.name + fault)
                # The lock is held by somebody else, which would be the error if the CLI had asked for it.
                self.expect(self.job("--try", "--", "touch", ran, name=self.name + fault, file=file), 64, fault)
        self.assertFalse(os.path.exists(ran))

    def test_without_the_option_no_file_is_written(self) -> None:
        self.expect(self.redlock("run", self.name, "--", "true", cwd=self.directory), 0)
        self.assertEqual(os.listdir(self.directory), [])


if __name__ == "__main__":
    main()
