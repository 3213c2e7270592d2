"""--password-command: what the command gets, how its failures show, and that it stays apart from the command of `run`."""

import json
import os
import signal
import subprocess
from pathlib import Path

from server_features import Feature, full_access, skip_without
from support import PROGRAM, ProgramTest, environment, eventually, main
from test_sentinel import Sentinel

from shared.processes import is_running
from shared.redis_cluster import Cluster

SECRET = "for-the-test-alone"
PRINT = f"echo {SECRET}"


class WithCommand(ProgramTest):
    count = 3
    options = ("--requirepass", SECRET)

    def given(self, command: str, *arguments: str) -> subprocess.CompletedProcess[str]:
        result = self.redlock("--password-command", command, *arguments)
        self.assertNotIn(SECRET, result.stdout + result.stderr)
        return result

    def lines(self, name: str) -> list[str]:
        return sorted(self.content(self.path(name)).splitlines())


class Commands(WithCommand):
    def test_each_command_runs_it_once_for_each_node(self) -> None:
        token = self.expect(self.given(PRINT, "acquire", "--ttl=10s", self.name), 0).stdout.strip()
        for arguments in (["inspect", self.name], ["list"], ["status"], ["init"], ["extend", self.name, token],
                      ["release", self.name, token], ["run", self.name, "--", "true"], ["doctor"]):
            with self.subTest(arguments[0]):
                # redlock may exit as soon as a majority has answered, so no node gets its password before all have asked.
                calls = self.path(arguments[0])
                all_asked = f'until [ "$(wc -l <{calls})" -ge {self.count} ]; do sleep 0.02; done'
                result = self.given(f"echo $REDLOCK_LOGIN_NODE >>{calls}; {all_asked}; {PRINT}", "-v", *arguments)
                self.assertEqual(self.lines(arguments[0]), sorted(f"127.0.0.1:{node.port}" for node in self.cluster.nodes))
                self.assertNotRegex(result.stdout + result.stderr, "authentication|access denied")
                self.assertNotIn("requires no password", result.stdout)  # doctor's anonymous client must not use the command
                if arguments[0] != "doctor":  # which finds something to say about ready nodes
                    self.expect(result, 0)

    def test_it_learns_the_master_behind_sentinels_and_the_user(self) -> None:
        node = self.cluster.nodes[0]
        sentinel = Sentinel(self.cluster.directory, {"m": node})
        self.addCleanup(sentinel.kill)
        urls = f"redis+sentinel://127.0.0.1:{sentinel.port}/m," + ",".join(other.url() for other in self.cluster.nodes[1:])
        command = f'echo "$REDLOCK_LOGIN_NODE $REDLOCK_LOGIN_USER $REDLOCK_LOGIN_HOST $REDLOCK_LOGIN_PORT" >>{self.path("seen")}'
        self.expect(self.given(f"{command}; {PRINT}", "--nodes", urls, "--user", "default", "status"), 0)
        self.assertIn(f"m@127.0.0.1:{sentinel.port} default 127.0.0.1 {node.port}", self.lines("seen"))

    def test_a_cluster_runs_it_once_and_waits_for_it(self) -> None:
        skip_without(Feature.CLUSTER)
        cluster = self.enterContext(Cluster(password=SECRET))
        urls = ",".join(cluster.url(tag).replace(f":{SECRET}@", "") for tag in cluster.tags())
        self.expect(self.given(PRINT, "--nodes", urls, "init", "--force", "--yes"), 0)
        arguments = ("--nodes", urls, "acquire", "--ttl=10s", "--try", self.name)
        self.expect(self.given(f"echo $REDLOCK_LOGIN_PORT >>{self.path('seen')}; sleep 2.5; {PRINT}", *arguments), 0)
        self.assertEqual(self.lines("seen"), [str(cluster.servers[0].port)])
        self.expect(self.given("false", *arguments), 77, "the password command 'false' failed")

    def test_a_url_with_a_password_does_not_run_it(self) -> None:
        self.expect(self.given(f"touch {self.path('ran')}", "--nodes", self.cluster.urls(f":{SECRET}@"), "status"), 0)
        self.assertFalse(os.path.exists(self.path("ran")))

    def test_it_may_take_longer_than_the_connect_timeout_and_the_ttl(self) -> None:
        self.expect(self.given(f"sleep 3; {PRINT}", "--connect-timeout", "2s", "acquire", "--try", "--ttl", "2s", self.name), 0)

    def test_extend_and_release_wait_for_it(self) -> None:
        for arguments in (["extend", "--ttl", "2s", self.name], ["release", f"{self.name}-2"]):
            token = self.expect(self.given(PRINT, "acquire", "--ttl=10s", arguments[-1]), 0).stdout.strip()
            self.expect(self.given(f"sleep 2.2; {PRINT}", "--node-timeout", "1s", *arguments, token), 0)
        self.assert_free(f"{self.name}-2")

    def test_it_may_call_redlock(self) -> None:
        command = f"echo x >>{self.path('ran')}; {PROGRAM} status >/dev/null; {PRINT}"
        self.expect(self.redlock("status", env=self.env(REDLOCK_PASSWORD_COMMAND=command)), 0)
        self.assertEqual(len(self.lines("ran")), self.count)


class Failures(WithCommand):
    def test_it_is_named_and_its_output_is_not(self) -> None:
        for command, code, *facts in (
            (f"{PRINT}; {PRINT} >&2; exit 3", 77, "password command", "'echo ...'", "exit code 3"),
            ("no-such-program", 77, "'no-such-program'", "exit code 127", "not found"),
            (f"TOKEN={SECRET} true", 77, "'TOKEN ...'", "empty"),
            (f"""echo '{{"password": "{SECRET}'""", 77, "malformed JSON"),
            (f"yes {SECRET}", 77, "64 KiB"),
            (f"{PRINT}; kill -9 $$", 77, "signal 9"),
            (f"{PRINT}-not", 77, "WRONGPASS"),
        ):
            with self.subTest(command):
                self.expect(self.given(command, "run", self.name, "--", "true"), code, *facts)
                self.assert_mentions(self.given(command, "-vv", "--json", "status").stdout, *facts)

    def test_a_waiting_call_goes_on_while_it_lags_behind_a_new_password(self) -> None:
        def set_password(password: str) -> None:
            for node in self.cluster.nodes:
                node.command("ACL", "SETUSER", "rotated", "on", "resetpass", f">{password}", *full_access())
                node.command("CLIENT", "KILL", "USER", "rotated")

        set_password("old")
        Path(self.path("password")).write_text("old", encoding="utf-8")
        token = self.expect(self.given(PRINT, "acquire", "--ttl=10s", self.name), 0).stdout.strip()
        command = f"echo >>{self.path('calls-$REDLOCK_LOGIN_PORT')}; cat {self.path('password')}"
        waiter = self.start("--user", "rotated", "--password-command", command, "run", self.name, "--", "echo", "my turn")
        eventually(lambda: all(" sub=1 " in node.command("CLIENT", "LIST") for node in self.cluster.nodes), "it waits")
        set_password("new")
        for node in self.cluster.nodes:
            eventually(lambda port=node.port: waiter.poll() or len(self.lines(f"calls-{port}")) > 3, "it is refused again")
        Path(self.path("password")).write_text("new", encoding="utf-8")
        self.expect(self.given(PRINT, "release", self.name, token), 0)
        self.assertEqual((waiter.communicate(timeout=60)[0], waiter.returncode), ("my turn\n", 0))

    def test_one_that_hangs_is_named_and_killed(self) -> None:
        command = f"{PRINT}; sleep 600 & echo $! >>{self.path('pids')}; wait"
        result = self.given(command, "--password-timeout", "1s", "acquire", "--ttl=10s", "--try", self.name)
        self.expect(result, 69, "password command", "'echo ...'", " 1s")
        eventually(lambda: not any(is_running(int(pid)) for pid in self.lines("pids")), "the commands have ended")

    def test_one_that_hangs_once_is_killed_and_run_again(self) -> None:
        first = self.path("first-$REDLOCK_LOGIN_PORT")
        command = f"test -e {first} || {{ echo $$ >{first}; exec sleep 600; }}; {PRINT}"
        holder = self.start("--password-command", command, "--password-timeout", "1s", "run", self.name, "--", "sleep", "600")
        eventually(lambda: self.cluster.holder(self.name), "it has the lock")
        for node in self.cluster.nodes:
            pid = int(self.content(self.path(f"first-{node.port}")))
            eventually(lambda pid=pid: not is_running(pid), "the first command has ended")
        self.assertIsNone(holder.poll())

    def test_the_program_ends_at_once_and_takes_it_along(self) -> None:
        for number, arguments in ((signal.SIGTERM, ["acquire", "--ttl=10s", self.name]), (signal.SIGKILL, ["acquire", "--ttl=10s", self.name]),
                              (signal.SIGINT, ["status"]), (signal.SIGHUP, ["bench"])):
            with self.subTest(number):
                name = f"pids-{number}"
                command = f"trap '' TERM; sleep 600 & echo $! >>{self.path(name)}; wait"
                process = self.start("--password-command", command, "--password-timeout", "10m", *arguments)
                eventually(lambda name=name: len(self.lines(name)) == self.count, "the commands run")
                process.send_signal(number)
                process.communicate(timeout=30)
                eventually(lambda name=name: not any(is_running(int(pid)) for pid in self.lines(name)), "they have ended")


class AlongsideTheCommandOfRun(WithCommand):
    def test_it_inherits_no_input_descriptor_or_blocked_signal(self) -> None:
        seen = self.path("seen-$REDLOCK_LOGIN_PORT")
        command = f"cat; (ls /proc/self/fd; exec grep SigBlk /proc/self/status) >{seen}; {PRINT}"
        with open(os.devnull, encoding="utf-8") as extra:
            result = self.redlock("--password-command", command, "run", self.name, "--", "cat", stdin=None, input="for cat\n",
                                  pass_fds=[extra.fileno()])
        self.assertEqual(self.expect(result, 0).stdout, "for cat\n")
        files = [path.read_text(encoding="utf-8") for path in Path(self.directory).glob("seen-*")]
        self.assertIn("0\n1\n2\n3\nSigBlk:\t0000000000000000\n", files)  # ls reads the directory through 3

    def test_neither_it_nor_its_daemons_count_as_left_behind(self) -> None:
        pids = self.path("pids")
        command = f"setsid sleep 600 & echo $! >>{pids}; {PRINT}"
        script = f'until [ "$(wc -l <{pids})" -ge 9 ]; do sleep 0.1; done; exit 42'
        result = self.given(command, "--password-refresh", "250ms", "run", self.name, "--", "sh", "-c", script)
        for pid in self.lines("pids"):
            os.kill(int(pid), signal.SIGKILL)
        self.assertEqual(self.expect(result, 42).stderr, "")  # `run` warns of processes that were left behind

    def test_its_daemons_do_not_hold_up_the_end_of_a_killed_command(self) -> None:
        pids = self.path("pids")
        command = f"setsid sleep 600 & echo $! >>{pids}; {PRINT}"
        script = f'until [ "$(wc -l <{pids})" -ge 9 ]; do sleep 0.1; done; kill -KILL $$'
        result = self.given(command, "--password-refresh", "250ms", "run", self.name, "--", "sh", "-c", script)
        for pid in self.lines("pids"):
            os.kill(int(pid), signal.SIGKILL)
        self.assertEqual(self.expect(result, 137).stderr, "")

    def test_the_lease_outlives_its_failures(self) -> None:
        command = f"test ! -e {self.path('broken')} && {PRINT}"
        holder = self.start("--password-command", command, "--password-refresh", "250ms", "-v", "run", self.name, "--", "cat",
                            stdin=subprocess.PIPE)
        token = self.cluster.held_everywhere(self.name)
        Path(self.path("broken")).touch()
        self.assertTrue(any("exit code 1" in line and "previous credentials" in line for line in holder.stderr))
        for node in self.cluster.nodes:
            node.command("CLIENT", "KILL", "TYPE", "normal")
            eventually(lambda node=node: "name=redlock" in node.command("CLIENT", "LIST"), "it has connected again")
        self.assert_held(self.name, token)
        holder.communicate("", timeout=30)
        self.assertEqual(holder.returncode, 0)


class Settings(WithCommand):
    def write(self, text: str, mode: int = 0o644) -> str:
        path = Path(self.path("redlock.conf"))
        path.write_text(text, encoding="utf-8")
        path.chmod(mode)
        return str(path)

    def test_the_shell_gets_the_whole_line_of_a_file(self) -> None:
        for value in (f"true ; {PRINT} # a comment", f'"true; {PRINT}"', f'"echo" "{SECRET}"', f"'{PRINT}'"):
            with self.subTest(value):
                self.expect(self.redlock("--config", self.write(f"password-command = {value}\n"), "status"), 0)

    def test_a_file_that_everybody_can_change_is_refused(self) -> None:
        self.expect(self.redlock("--config", self.write(f"password-command = {PRINT}\n", 0o666), "status"), 64, "chmod o-w")

    def test_the_stronger_source_wins(self) -> None:
        self.expect(self.redlock("--password-command", PRINT, "status", env=self.env(REDLOCK_PASSWORD="wrong")), 0)
        self.expect(self.redlock("--config", self.write("password-command = false\n"), "status",
                                 env=self.env(REDLOCK_PASSWORD=SECRET)), 0)
        both = self.redlock("status", env=self.env(REDLOCK_PASSWORD=SECRET, REDLOCK_PASSWORD_COMMAND=PRINT))
        self.assertRegex(self.expect(both, 64, "REDLOCK_PASSWORD_COMMAND").stderr, r"REDLOCK_PASSWORD\b")

    def test_mistakes(self) -> None:
        self.expect(self.given(" ", "status"), 64, "--password-command: ", "empty")
        self.expect(self.given(PRINT, "--password-timeout", "0s", "status"), 64, "--password-timeout", " 0s", " 1ms")
        self.expect(self.given(PRINT, "--password-refresh", "1ms", "status"), 64, "--password-refresh", " 1ms", " 250ms")

    def test_config_shows_the_program_alone(self) -> None:
        shown = json.loads(self.redlock("--json", "config", env=environment(REDLOCK_PASSWORD_COMMAND=PRINT)).stdout)
        self.assertIn("echo ...", [setting["value"] for setting in shown["config"]["settings"]])


if __name__ == "__main__":
    main()
