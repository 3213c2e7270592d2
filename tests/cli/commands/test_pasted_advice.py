"""Provokes each kind of advised command on a narrow terminal, and pastes it into a shell that has no settings.

The deployment needs TLS, a user and a prefix, and its files have a space and a quote in their paths.
"""

import re
import shlex
import signal
import subprocess
from pathlib import Path

from support import LIMIT, PATIENT, PROGRAM, Node, OwnNodesTest, Typed, environment, eventually, free_port, main

from shared import manual
from shared.certificates import issue, make_ca

PASSWORD = "S3cr3t"
PREFIX = "my shop's\u00a0:"
SETTINGS = {"REDLOCK_CONFIG": "/dev/null", "PATH": f"{Path(PROGRAM).parent}:/usr/bin:/bin"}


class PastedAdvice(OwnNodesTest):
    count = 0
    are_new = True

    def setUp(self) -> None:
        super().setUp()
        self.files = Path(self.path("it's here"))
        self.files.mkdir()
        ca = make_ca(self.directory, "ours")
        certificate, key = issue(self.directory, "ours", "server", "IP:127.0.0.1")
        self.labels = []
        for _ in range(4):
            port = free_port()
            tls = ("--tls-port", port, "--tls-cert-file", certificate, "--tls-key-file", key, "--tls-auth-clients", "no")
            node = Node(self.directory, *tls)
            self.cluster.nodes.append(node)
            self.labels.append(f"127.0.0.1:{port}")
            channels = () if node.is_older_than(6, 2) else ("allchannels",)
            node.command("ACL", "SETUSER", "ops", "on", f">{PASSWORD}", "allkeys", *channels, "+@all")
        self.nodes = self.cluster.nodes[:3]
        (self.files / "ca").write_bytes(Path(ca).read_bytes())
        (self.files / "password").touch(0o600)
        (self.files / "password").write_text(PASSWORD)
        self.given = {
            "--nodes": ",".join(f"rediss://{label}" for label in self.labels[:3]),
            "--user": "ops",
            "--password-file": str(self.files / "password"),
            "--tls-ca": str(self.files / "ca"),
            "--prefix": PREFIX,
            "--deployment": "shop",
            "--max-ttl": "1s",
            "--guard-grace": "0s",
            PATIENT[0]: PATIENT[1],
        }

    def env(self, **changes: str) -> dict[str, str]:
        return dict(environment(**SETTINGS, **changes))

    def typed(self, *arguments: str) -> list[str]:
        return [*(word for option in self.given.items() for word in option), *arguments]

    def succeed(self, *arguments: str) -> None:
        self.expect(self.redlock(*self.typed(*arguments)), 0)

    def advice(self, fact: str, *arguments: str) -> str:
        program = Typed(self.typed(*arguments), self.env(NO_COLOR="1"), columns=40)
        self.addCleanup(program.close)
        program.wait()
        return self.command_in(program.seen, fact)

    def command_in(self, said: str, fact: str) -> str:
        """Returns the one command of ours that contains `fact`, which must have all options."""
        self.assertNotIn(PASSWORD, said)
        commands = {command for command in re.findall(r"redlock [^`\r\n]*", said) if fact in command}
        self.assertEqual(len(commands), 1, said)
        command = str(commands.pop())
        words = self.paste("printf '%s\\n' " + command).splitlines()
        self.assertEqual({name: dict(zip(words, words[1:])).get(name) for name in self.given}, self.given, command)
        return command

    def paste(self, command: str, *codes: int) -> str:
        done = subprocess.run(
            ["sh", "-c", command],
            env=self.env(),
            cwd=self.files,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=LIMIT,
            check=False,
        )
        self.assertIn(done.returncode, codes or (0,), f"{command}\n{done.stdout}{done.stderr}")
        return done.stdout

    def store(self, name: str, *expiry: object) -> None:
        for node in self.nodes:
            node.command("SET", PREFIX + name, "stranger", *expiry)

    def test_new_nodes(self) -> None:
        self.advice(" init", "doctor")
        self.paste(self.advice(" init", "status"))
        self.succeed("acquire", "--ttl=1s", "--try", "job")

    def test_other_settings_on_all_nodes(self) -> None:
        self.succeed("init", "--force", "--yes")
        self.given["--max-ttl"] = "2s"
        self.assert_mentions(self.paste(self.advice(" status", "acquire", "--ttl=1s", "--try", "job"), 64, 69), *self.labels[:3])
        commands = [
            self.advice("--reconfigure", *said) for said in (["acquire", "--ttl=1s", "--try", "job"], ["status"], ["doctor"])
        ]
        for command in commands:
            self.paste(command + " --yes")
        self.succeed("acquire", "--ttl=1s", "--wait", "20s", "job")

    def test_other_settings_on_one_node(self) -> None:
        self.succeed("init", "--force", "--yes")
        self.nodes[2].command("FLUSHALL")
        self.succeed_alone(self.labels[2], "init", "--force", "--yes")
        (command,) = {self.advice("--heal", said) for said in ("status", "doctor")}
        self.paste(command + " --yes")
        self.succeed("acquire", "--ttl=1s", "--wait", "20s", "job")

    def succeed_alone(self, label: str, *arguments: str) -> None:
        self.expect(self.redlock(*self.typed(*arguments)[2:], "--nodes", f"rediss://{label}"), 0)

    def test_nodes_that_refuse_writes(self) -> None:
        self.succeed("init", "--force", "--yes")
        for node in self.nodes:
            node.command("CONFIG", "SET", "min-replicas-to-write", 1)
        self.assert_mentions(self.paste(self.advice(" doctor", "acquire", "--ttl=1s", "--try", "job"), 2), "NOREPLICAS")

    def test_unreachable_nodes_of_a_configuration_file(self) -> None:
        address = f"127.0.0.1:{free_port()}"
        (self.files / "conf").write_text(f"nodes = rediss://{address}\n")
        del self.given["--nodes"]
        self.given["--config"] = str(self.files / "conf")
        self.assert_mentions(self.paste(self.advice("redlock config", "acquire", "--ttl=1s", "--try", "job")), address)

    def test_an_interrupted_replacement(self) -> None:
        self.given["--max-ttl"] = "3s"
        self.succeed("init", "--force", "--yes")
        first = self.start(*self.typed("replace", *self.labels[2:]))
        eventually(lambda: '"leaving":"' in self.redlock(*self.typed("--json", "status")).stdout, "the old node leaves")
        first.send_signal(signal.SIGTERM)
        first.wait(LIMIT)
        self.assert_mentions(self.paste(self.advice(" replace", "doctor")), *self.labels[2:])

    def test_the_holder_of_a_lock(self) -> None:
        self.succeed("init", "--force", "--yes")
        for name in ("it's $HOME", "-n", "invoice:\u202e17"):
            self.store(name, "PX", 600_000)
            waiter = self.start(*self.typed("acquire", "--ttl=1s", "--", name))
            said = next(line for line in waiter.stderr if " inspect" in line)
            self.assert_mentions(self.paste(self.command_in(said, " inspect"), 0, 65), "stranger")

    def test_a_lost_lock(self) -> None:
        self.succeed("init", "--force", "--yes")
        run = self.start(*self.typed("run", "--ttl", "1s", "it's mine", "--", "sh", "-c", "echo on; exec sleep 1000"))
        self.assertEqual(run.stdout.readline(), "on\n")
        self.store("it's mine", "PX", 600_000)
        self.assert_mentions(self.paste(self.command_in(run.communicate(timeout=LIMIT)[1], " inspect"), 0, 65), "stranger")

    def test_a_wait_for_nodes_that_are_down(self) -> None:
        self.succeed("init", "--force", "--yes")
        for node in self.nodes[1:]:
            node.kill()
        waiter = self.start(*self.typed("acquire", "--ttl=1s", "job"))
        said = next(line for line in waiter.stderr if " status" in line)
        self.assert_mentions(self.paste(self.command_in(said, " status"), 69), *self.labels[:3])

    def test_lists_of_locks(self) -> None:
        self.succeed("init", "--force", "--yes")
        self.store("stuck")
        self.assert_mentions(self.paste(self.advice(" inspect", "list").replace("NAME", "stuck"), 65), "stranger")
        self.assert_mentions(self.paste(self.command_in(self.redlock(*self.typed("top")).stderr, " list"), 65), "stuck")

    def test_a_pattern_in_place_of_a_name(self) -> None:
        self.succeed("init", "--force", "--yes")
        self.store("it's 1", "PX", 600_000)
        option = re.findall("--match .*", self.redlock(*self.typed("break", "--yes", "it's *")).stderr)[0]
        self.assert_mentions(self.paste(f"redlock {shlex.join(self.typed('break', '--dry-run'))} {option}"), "it's 1")

    def test_a_command_without_dashes_stays_under_the_lock(self) -> None:
        self.succeed("init", "--force", "--yes")
        work = "true && printenv 'REDLOCK_NAME'; echo $REDLOCK_FENCE"
        for form in (["-c", work], ["--command", work], [work]):
            with self.subTest(form=form):
                command = self.advice(" run", "run", "--fence", "job", *form).replace(" NAME ", " job ")
                self.assertRegex(self.paste(command), r"^job\n\d+\n$")

    def test_the_arguments_of_other_programs_are_not_repeated(self) -> None:
        self.advice(" run", "run", "job", "curl", "--user", f"bob:{PASSWORD}")
        del self.given["--password-file"]
        said = self.redlock(*self.typed("--password-command", f"echo {PASSWORD}", "top")).stderr
        self.assert_mentions(self.command_in(said, " list"), "--password-command ...")

    def test_doctor_knows_each_command_in_its_remedies(self) -> None:
        known = (manual.ROOT / "src/cli/commands/doctor.cpp").read_text("utf-8")
        for path in (manual.ROOT / "src/admin/doctor").glob("*.cpp"):
            text = re.sub(r'"\s+"', "", path.read_text("utf-8"))
            for command in set(re.findall(r"'redlock ([^']+)'", text)) - {"agent", "replace", "slots"}:  # those are only named
                self.assertIn('{"' + command.replace(" ", '", "') + '"}', known, path)

    def test_the_removal_of_the_guard_asks_for_the_password(self) -> None:
        self.succeed("init", "--force", "--yes")
        nodes = self.given["--nodes"]
        for parameter, *arguments in (
            ("dev=true", "status"),
            ("dev=true", "acquire", "--ttl=1s", "x"),
            ("guard=off", "acquire", "--ttl=1s", "x"),
        ):
            self.given["--nodes"] = ",".join(f"{url}?{parameter}" for url in nodes.split(","))
            done = self.redlock(*self.typed(*arguments))
            self.assertIn("--user ops --askpass", done.stdout + done.stderr, (parameter, arguments))

    def test_no_message_builds_a_command_from_text(self) -> None:
        for path in (manual.ROOT / "src/cli").rglob("*.cpp"):
            if path.name not in ("advice.cpp", "typed_options.cpp"):
                self.assertNotRegex(path.read_text("utf-8"), r"shell_quoted|[,;] (run|use): redlock ", f"{path}: use advised()")


if __name__ == "__main__":
    main()
