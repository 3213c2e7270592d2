"""The CLI and the library in a process that lacks something: descriptors, threads, or a reader of its output."""

import contextlib
import os
import random
import shutil
import signal
import subprocess
import unittest

from support import LIMIT, PROGRAM, ProgramTest, eventually, main

LIBRARY = os.environ["REDLOCK_TEST_IN_A_PROCESS"]


class Process(ProgramTest):
    def full_pipe(self) -> int:
        reader, writer = os.pipe()
        self.addCleanup(os.close, reader)
        self.addCleanup(os.close, writer)
        os.set_blocking(writer, False)
        with contextlib.suppress(BlockingIOError):
            while True:
                os.write(writer, b"x" * 4096)
        os.set_blocking(writer, True)
        return writer

    def test_the_library_without_standard_descriptors(self) -> None:
        for closed in ("<&-", ">&-", "<&- >&- 2>&-"):
            with self.subTest(closed):
                argv = ["sh", "-c", f'exec "$@" {closed}', "sh", LIBRARY, "locks", *self.cluster.urls().split(",")]
                self.assertEqual(subprocess.run(argv, timeout=LIMIT, check=False).returncode, 0)

    def test_run_ends_although_nobody_reads_its_errors(self) -> None:
        self.take("held")
        for arguments, code in (
            (["-vv", "run", self.name, "--", "sh", "-c", "exit 3"], 3),
            (["run", self.name, "--", "no-such-command"], 127),
            (["run", "--try", "held", "--", "true"], 75),
        ):
            with self.subTest(arguments):
                self.assertEqual(self.start(*arguments, stderr=self.full_pipe()).wait(LIMIT), code)
        self.assert_free(self.name)

    def test_acquire_can_be_ended_although_nobody_reads_its_token(self) -> None:
        process = self.start("acquire", "--ttl", "30s", self.name, stdout=self.full_pipe())
        self.cluster.held_everywhere(self.name)
        process.send_signal(signal.SIGTERM)
        self.assertIn(process.wait(20), (70, 128 + signal.SIGTERM))  # the second, if it had not noticed the grant
        eventually(lambda: self.cluster.holder(self.name) is None, "no holder is left", limit=20)

    @unittest.skipUnless(os.geteuid() == 0, "only root can become a user who has no other processes")
    @unittest.skipIf(os.environ["REDLOCK_TEST_SANITIZER"], "sanitizers need threads of their own")
    def test_every_limit_of_threads_works_or_is_named(self) -> None:
        os.chmod(self.directory, 0o755)
        program = shutil.copy(PROGRAM, self.directory)
        names = ["localhost", "LocalHost", "LOCALHOST", "localHOST", "LOCALhost"]  # each gets a thread
        urls = ",".join(f"redis://{name}:{node.port}" for name, node in zip(names, self.cluster.nodes))
        for arguments in (["-v", "run", "--try", self.name, "--", "true"], ["list"], ["status"]):
            codes = []
            for limit in range(1, 14):
                user = str(random.randrange(10**9, 2 * 10**9))
                argv = ["prlimit", f"--nproc={limit}", "setpriv", "--reuid", user, "--regid", user, "--clear-groups"]
                argv += [program, "--nodes", urls, *arguments]
                done = subprocess.run(argv, env=self.env(), capture_output=True, text=True, timeout=LIMIT, check=False)
                said = " ".join((done.stdout + done.stderr).split())
                codes.append(done.returncode)
                self.assertIn(done.returncode, (0, 69, 70), said)
                self.assertTrue(done.returncode == 0 or "ulimit -u" in said, f"{arguments} with {limit}: {said}")
            self.assertEqual((codes[0] != 0, codes[-1]), (True, 0), codes)


if __name__ == "__main__":
    main()
