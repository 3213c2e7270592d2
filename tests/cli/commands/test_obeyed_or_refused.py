"""Every option is obeyed or refused, whether it comes from the command line, the environment or the configuration file.

The options are read from the command reference, which is generated from the CLI's table.
"""

import json
import os
import re
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from support import PROGRAM, ProgramTest, environment, main

from shared import manual

TOKEN = "0" * 32
OPERANDS = {
    "run": ["n", "--", "true"],
    "extend": ["n", TOKEN],
    **dict.fromkeys(("agent", "exporter"), ["--listen", "127.0.0.1:0"]),
    **dict.fromkeys(("acquire", "inspect", "leader", "break"), ["n"]),
}
# Values that differ from the defaults, by the option's name or by what the reference calls its value.
VALUES = {"": "true", "D": "13s", "nodes": "rediss://other", "color": "never", "log-format": "json"}
NOT_SETTINGS = ("help", "version", "fence")  # `run` itself sets REDLOCK_FENCE


@dataclass(frozen=True)
class Option:
    command: str  # `config` for a global option
    name: str
    value: str  # what the reference calls it; empty for a flag

    @property
    def variable(self) -> str:
        return "REDLOCK_" + self.name.upper().replace("-", "_")


def options() -> Iterator[Option]:
    for section in manual.text("docs/reference/commands.md").split("\n## ")[1:]:
        title = section.split("\n")[0]
        for name, value in re.findall(r"^- \*\*`(?:-\w, )?--([a-z-]+) ?([^`]*)`\*\*", section, re.MULTILINE):
            if name not in NOT_SETTINGS:
                yield Option("config" if title == "Global options" else title, name, value)


SETTINGS = [row[0].strip("`").split()[0][2:] for row in manual.table("docs/reference/settings.md", "option")]
Result = subprocess.CompletedProcess[str]


class ObeyedOrRefused(ProgramTest):
    count = 1

    def setUp(self) -> None:
        super().setUp()
        self.file = self.path("file")
        Path(self.file).touch(0o600)
        Path(self.file).write_text("text\n")

    def value_for(self, option: Option) -> str:
        return self.file if option.value == "FILE" else VALUES.get(option.name, VALUES.get(option.value, "x"))

    def call(self, command: str, *arguments: str, text: str = "", **env: str) -> Result:
        """Runs the command with `text` in its configuration file."""
        Path(self.path("conf")).write_text(text)
        env = environment(**{"REDLOCK_CONFIG": self.path("conf"), "REDLOCK_NODES": self.cluster.urls(), **env})
        node = self.cluster.urls()
        operands = {**OPERANDS, "probe": [node], "replace": [node, f"{node}/1"]}.get(command, [])
        result: Result = self.redlock(command, *arguments, *operands, env=env)
        return result

    def from_each_source(self, option: Option, *arguments: str, **env: str) -> Iterator[tuple[str, Result]]:
        """Runs `config` with the option in each source. Yields what a message would call it, and the result."""
        value = self.value_for(option)
        yield f"--{option.name}", self.call("config", *arguments, f"--{option.name}={value}", **env)
        yield option.variable, self.call("config", *arguments, **{**env, option.variable: value})
        yield f"conf:1: {option.name}", self.call("config", *arguments, text=f"{option.name} = {value}\n", **env)

    def test_the_reference_is_read(self) -> None:
        self.assertLessEqual({"prefix", "tls-ca", "ttl"}, set(SETTINGS))
        self.assertLessEqual({*SETTINGS, "user", "at-least", "client-password-file"}, {option.name for option in options()})

    def test_every_setting_takes_effect_or_is_refused(self) -> None:
        for option in {option.name: option for option in options() if option.name in SETTINGS}.values():
            if option.name == "ttl":
                continue  # `config` has no such option; see test_acquire_needs_a_ttl_from_some_source
            for where, result in self.from_each_source(option, "--json", REDLOCK_NODES=""):
                with self.subTest(where=where):
                    if where == option.variable and option.name in ("prefix", "no-guard", "tls-no-verify"):
                        self.expect(result, 64, f"unset {where}", f"--{option.name}")
                        continue
                    shown = {each["name"]: each["value"] for each in json.loads(result.stdout)["config"]["settings"]}
                    self.assertEqual(shown[option.name], self.value_for(option))

    def test_every_tls_setting_is_refused_without_tls(self) -> None:
        for option in (option for option in options() if option.name.startswith("tls-")):
            for node in ("redis://a", "redis+sentinel://a/m", "redis+cluster://a/t", "postgresql://a/d?sslmode=prefer"):
                for where, result in self.from_each_source(option, REDLOCK_NODES=node):
                    with self.subTest(where=where, node=node):
                        self.expect(result, 64, where)

    def test_a_ca_keeps_the_password_from_a_node_without_tls(self) -> None:
        env = {"REDLOCK_NODES": "rediss://a,redis://b,rediss://c", "REDLOCK_PASSWORD": "secret"}
        for where, result in self.from_each_source(Option("config", "tls-ca", "FILE"), **env):
            self.expect(result, 64, where, "b:6379", "rediss://")

    def test_every_other_option_is_refused_in_the_environment_and_the_file(self) -> None:
        for option in (option for option in options() if option.name not in (*SETTINGS, "config", "also")):
            with self.subTest(option=option):
                value = self.value_for(option)
                self.expect(self.call(option.command, **{option.variable: value}), 64, f"unset {option.variable}")
                self.expect(self.call(option.command, text=f"{option.name} = {value}\n"), 64, f"'{option.name}'")

    def test_an_empty_value_is_refused(self) -> None:
        for option in (option for option in options() if option.name not in ("prefix", "note", "value")):
            if option.value.startswith("[") or option.command == "top":
                continue  # the value is optional, or the command needs a terminal
            with self.subTest(option=option):
                confirmed = ["--yes"] if option.command in ("init", "break") else []
                result = self.call(option.command, *confirmed, f"--{option.name}=", REDLOCK_TTL="5s")
                self.expect(result, 64, f"--{option.name}")

    def test_a_variable_may_repeat_the_value_in_effect(self) -> None:
        for arguments, text, env in (
            (list[str](), "", {"REDLOCK_PREFIX": "lock:", "REDLOCK_NO_GUARD": "0", "REDLOCK_VERSION": "1"}),
            (["--prefix", "shop:", "--wait", "1m"], "", {"REDLOCK_PREFIX": "shop:", "REDLOCK_WAIT": "1m"}),
            (list[str](), "prefix = shop:\n", {"REDLOCK_PREFIX": "shop:"}),
        ):
            self.assertNotIn("REDLOCK_WAIT", self.expect(self.call("run", *arguments, text=text, **env), 0).stderr)
        self.expect(self.call("run", "--prefix", "a:", REDLOCK_PREFIX="b:"), 64, "'a:'", "'b:'", "all clients")
        self.expect(self.call("run", text="no-guard = true\n", REDLOCK_NO_GUARD="false"), 64, "--no-guard=false")

    def test_a_flag_can_switch_a_setting_of_the_file_off(self) -> None:
        for option in (option for option in options() if option.name in SETTINGS and not option.value):
            result = self.expect(self.call("config", f"--{option.name}=false", text=f"{option.name} = true\n"), 0)
            self.assertRegex(result.stdout, rf"{option.name} +false ")

    def test_acquire_needs_a_ttl_from_some_source(self) -> None:
        self.expect(self.call("acquire"), 64, "--ttl", "redlock run")
        self.assertIsNone(self.cluster.holder("n"))
        for result in (
            self.call("acquire", "--json", "--prefix=a", "--ttl=30s"),
            self.call("acquire", "--json", "--prefix=b", REDLOCK_TTL="30s"),
            self.call("acquire", "--json", "--prefix=c", text="ttl = 30s\n"),
        ):
            self.assertGreater(json.loads(self.expect(result, 0).stdout)["validity_ms"], 10000)

    def test_servers_that_would_be_left_out_are_refused(self) -> None:
        for command in ("run", "acquire"):
            self.expect(self.call(command, "--ttl=5s", REDLOCK_ALSO=self.cluster.urls()), 64, "unset REDLOCK_ALSO", "agent")
        self.expect(self.call("agent", "--dev", "--nodes", self.cluster.urls()), 64, "--dev", "--nodes")

    def test_a_broken_link_to_the_configuration_file_is_refused(self) -> None:
        link = Path(self.directory, "redlock", "redlock.conf")
        link.parent.mkdir()
        link.symlink_to("nowhere")
        self.expect(self.call("config", REDLOCK_CONFIG="", XDG_CONFIG_HOME=self.directory), 64, str(link))

    def test_only_our_own_directory_must_be_searchable(self) -> None:
        for closed, code in ((".config/redlock", 64), (".config", 0)):
            with self.subTest(closed), tempfile.TemporaryDirectory() as home, open(PROGRAM, "rb") as program:
                Path(home).chmod(0o755)
                Path(home, ".config/redlock").mkdir(parents=True)
                Path(home, closed).chmod(0)
                result = subprocess.run(
                    [f"/proc/self/fd/{program.fileno()}", "config"],  # the other user may be unable to reach its path
                    env={"HOME": home, "REDLOCK_NODES": self.cluster.urls()},
                    user=65534 if os.geteuid() == 0 else None,
                    pass_fds=[program.fileno()],
                    capture_output=True,
                    text=True,
                )
                self.assertEqual((result.returncode, "redlock.conf" in result.stderr), (code, code != 0), result.stderr)


if __name__ == "__main__":
    main()
