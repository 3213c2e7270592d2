"""No process of a command is left when the lock becomes free, except the daemons of one that has exited by itself."""

import contextlib
import os
import signal
import subprocess
import sys
import unittest
from pathlib import Path

from support import LIMIT, OwnNodesTest, eventually, main

from shared import manual


# Makes /proc look like that of a kernel without CONFIG_PROC_CHILDREN.
HIDE_CHILDREN = r"""
#include <errno.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>
int open(const char* path, int flags, int mode) {
  if (strstr(path, "/children")) return errno = ENOENT, -1;
  return syscall(SYS_openat, -100 /* AT_FDCWD */, path, flags, mode);
}
int open64(const char* path, int flags, int mode) { return open(path, flags, mode); }
int __open_2(const char* path, int flags) { return open(path, flags, 0); }
"""
SU = "setsid --fork --wait"  # like `su -c`, which needs root


def is_running(process: int) -> bool:
    with contextlib.suppress(OSError):
        return ") Z " not in Path(f"/proc/{process}/stat").read_text()
    return False


class Descendants(OwnNodesTest):
    count = 3

    def start_job(self, wrapper: str, *options: str) -> "subprocess.Popen[str]":
        """The job ignores SIGTERM."""
        Path(self.path("job")).write_text("trap '' TERM; echo $1 $$ > $0.ids; exec sleep 600 >&- 2>&-\n")
        run = self.start(
            "run", "--grace", "200ms", *options, "job", "--", "sh", "-c", f"{wrapper} sh {self.path('job')} $$; true"
        )
        self.command, self.job = map(int, self.content(self.path("job.ids")).split())
        self.addCleanup(lambda: os.kill(self.job, signal.SIGKILL) if is_running(self.job) else None)
        return run

    def assert_ends(self, run: "subprocess.Popen[str]", code: int) -> None:
        self.assertEqual(run.wait(LIMIT), code)
        self.assertFalse(is_running(self.job))

    def test_another_group_ends_after_sigterm(self) -> None:
        run = self.start_job("timeout 1h")
        run.terminate()
        self.assert_ends(run, 143)

    def test_another_group_ends_with_the_lease(self) -> None:
        self.assert_ends(self.start_job("timeout 1h", "--max-hold", "3s"), 76)

    def test_the_warden_ends_another_group(self) -> None:
        self.start_job("timeout 1h").kill()
        eventually(lambda: not is_running(self.job), "the job ends")

    def test_the_workers_of_a_killed_command_end(self) -> None:
        run = self.start_job("")
        os.kill(self.command, signal.SIGKILL)
        self.assert_ends(run, 137)

    def test_a_wrapper_may_turn_a_signal_into_an_exit_code(self) -> None:
        for number, code in ((signal.SIGHUP, 1), (signal.SIGUSR1, 137)):
            run = self.start_job(f'trap "exit {code}" HUP USR1; start() {{ timeout 1h "$@" & wait; }}; start')
            run.send_signal(number)
            self.assert_ends(run, code)
            os.unlink(self.path("job.ids"))

    def test_run_names_what_it_ends_after_an_exit_code_that_reports_a_crash(self) -> None:
        done = self.redlock("run", "job", "--", "sh", "-c", "sleep 600 >&- 2>&- & echo $!; exit 139")
        self.assertEqual(done.returncode, 139)
        self.assertIn(f"({done.stdout.strip()})", done.stderr)
        self.assertFalse(is_running(int(done.stdout)))

    def test_a_background_job_finishes_after_such_an_exit_code(self) -> None:
        done = self.redlock("run", "--background", "job", "--", "sh", "-c", "(sleep 0.5; echo finished) & exit 137")
        self.assertEqual((done.returncode, done.stdout, done.stderr), (137, "finished\n", ""))

    def test_a_session_that_its_parent_waits_for_ends_after_sigterm(self) -> None:
        run = self.start_job(f'start() {{ sleep 600 & exec {SU} "$@"; }}; start')
        run.terminate()
        self.assert_ends(run, 143)

    def test_run_names_the_background_processes_that_a_signal_ends(self) -> None:
        for number in (signal.SIGINT, signal.SIGTERM):
            script = "nohup sh -c 'echo $$; exec sleep 600 >&- 2>&-' & exec sleep 600"
            run = self.start("run", "job", "--", "sh", "-c", script)
            server = int(run.stdout.readline())
            run.send_signal(number)
            self.assert_mentions(run.communicate(timeout=LIMIT)[1], "background", f"({server})")
            self.assertFalse(is_running(server))

    @unittest.skipUnless(os.geteuid() == 0, "it needs root to change the user")
    def test_the_documented_way_to_change_the_user_lets_a_job_take_its_time(self) -> None:
        (command,) = manual.inline("docs/use/run.md", "setpriv")
        os.chmod(self.directory, 0o755)
        # The child reports, because it would miss a signal that arrives while it is still a copy of the script.
        script = "trap 'sleep 3; echo cleaned; exit' TERM; sh -c 'id -un; exec sleep 600' & wait"
        manual.stand_in(Path(self.directory), "job.sh", script)
        run = self.start("run", "job", "--", *command.replace("app", "daemon").split(), cwd=self.directory)
        self.assertEqual(run.stdout.readline(), "daemon\n")
        run.terminate()
        self.assertEqual(run.communicate(timeout=LIMIT)[0], "cleaned\n")

    def test_a_daemon_ends_after_sigterm(self) -> None:
        run = self.start_job("setsid")
        run.terminate()
        self.assert_ends(run, 143)

    def test_a_daemon_ends_with_the_lease(self) -> None:
        self.assert_ends(self.start_job("setsid", "--max-hold", "3s"), 76)

    def test_the_warden_ends_a_daemon(self) -> None:
        self.start_job("setsid").kill()
        eventually(lambda: not is_running(self.job), "the job ends")

    def leave_worker(self, wrapper: str, *options: str) -> "subprocess.Popen[str]":
        """The command exits with 3 once its worker runs. Returns when `run` has said that it waits."""
        started = f"until [ -s {self.path('job.ids')} ]; do sleep 0.05; done"
        run = self.start_job(f'start() {{ {wrapper} "$@" & {started}; exit 3; }}; start', *options)
        assert run.stderr
        self.assert_mentions(run.stderr.readline(), f"({self.job})", "setsid")
        return run

    def test_a_worker_that_outlives_the_command_keeps_the_lock(self) -> None:
        for wrapper in ("", "timeout 1h"):
            run = self.leave_worker(wrapper)
            self.expect(self.redlock("run", "--try", "job", "--", "true"), 75)
            os.kill(self.job, signal.SIGKILL)
            self.assert_ends(run, 3)
            self.assert_free("job")
            os.unlink(self.path("job.ids"))

    def test_such_a_worker_ends_after_sigint_and_with_the_lease(self) -> None:
        run = self.leave_worker("")
        run.send_signal(signal.SIGINT)
        self.assert_ends(run, 130)
        os.unlink(self.path("job.ids"))
        run = self.leave_worker("")
        self.expect(self.redlock("break", "--yes", "--now", "job"), 0)
        self.assert_ends(run, 76)

    def test_a_daemon_outlives_a_command_that_exits_by_itself(self) -> None:
        # It detaches only after the command has exited, and never reaps the child that it leaves in the command's group.
        daemon = "import os, signal; os.read(3, 1); os.fork() or os._exit(0); os.setsid(); signal.pause()"
        for code in (0, 3):
            script = f"exec 3<&0; {sys.executable} -c '{daemon}' >&- 2>&- & echo $!; exit {code}"
            run = self.start("run", "job", "--", "sh", "-c", script, stdin=subprocess.PIPE)
            process = int(run.stdout.readline())
            self.addCleanup(os.kill, process, signal.SIGKILL)
            self.assertIn(f"({process})", run.stderr.readline())
            run.stdin.close()
            self.assertEqual(run.wait(LIMIT), code)
            self.assertEqual(f"({process})" in run.stderr.read(), code != 0)
            self.assertTrue(is_running(process))
            self.assert_free("job")

    def test_deleted_keys_end_the_command(self) -> None:
        run = self.start_job("")
        self.cluster.held_everywhere("job")
        for node in self.cluster.nodes:
            node.command("DEL", "lock:job")
        self.assert_ends(run, 76)
        self.assert_mentions(run.communicate()[1], "deleted")

    def test_a_standby_without_a_terminal_survives_a_reload(self) -> None:
        token = self.take("job")
        standby = self.start("run", "--campaign", "job", "--", "true", start_new_session=True)
        eventually(lambda: self.cluster.nodes[0].command("EXISTS", "redlock:line:lock:job"), "it stands by")
        for number in (signal.SIGHUP, signal.SIGUSR1, signal.SIGUSR2):
            standby.send_signal(number)
        self.expect(self.redlock("release", "job", token), 0)
        self.assertEqual(standby.wait(LIMIT), 0)


@unittest.skipIf(os.environ["REDLOCK_TEST_SANITIZER"], "a sanitizer must be the first preloaded library")
class DescendantsWithoutProcChildren(Descendants):
    def setUp(self) -> None:
        super().setUp()
        subprocess.run(
            ["cc", "-shared", "-fPIC", "-xc", "-", "-o", self.path("hide.so")], input=HIDE_CHILDREN, text=True, check=True
        )

    def env(self, **changes: str) -> dict[str, str]:
        return super().env(LD_PRELOAD=self.path("hide.so"), **changes)


if __name__ == "__main__":
    main()
