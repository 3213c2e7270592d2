"""Bad input: each mistake gives exit code 64 and one line that says what is wrong and what to write instead."""

import json
import subprocess
import tempfile
import unittest

from support import LIMIT, PROGRAM, MessageTest, as_facts, environment, main

NODES = ["--nodes", "redis://127.0.0.1:1"]
TOKEN = "0123456789abcdef0123456789abcdef"

# The arguments, and the facts that the error must contain.
MISTAKES = [
    ([], "missing command"),
    (["--json"], "missing command"),
    (["lock"], "unknown command 'lock'"),
    (["lock", "n", "true"], "redlock run NAME -- CMD"),
    (["elect", "n", "me"], ("--campaign", "redlock leader")),
    (["run", "-n", "n", "--", "true"], ("'-n'", "--try")),
    (["run", "-n", "n", "true"], ("'-n'", "--try")),
    (["run", "n", "echo", "-n"], ("'--'", "missing")),
    (["-xn", "n", "true"], ("'-xn'", "--try")),
    (["run", "-w", "5", "n", "--", "true"], ("'-w'", "--wait 5s NAME")),
    (["run", "-w", "540", "n", "ls", "-s"], "run --wait 540s NAME"),
    (["run", "--timeout=.5", "n", "true"], ("'--timeout'", "--wait 0.5s NAME")),
    (["run", "-snE3", "n", "--", "true"], "--shared --try --conflict-exit-code 3 NAME"),
    (["run", "-E", "9", "--ttl", "7s", "-xw", "60", "n", "--", "true"], "--conflict-exit-code 9 --wait 60s --ttl 7s NAME"),
    (["run", "-x", "-w", "540", "n", "--", "true"], ("'-x'", "run --wait 540s NAME")),
    (["run", "--exclusive", "--timeout", "540", "n", "true"], ("'--exclusive'", "run --wait 540s NAME")),
    (["run", "-w", "soon", "n", "--", "true"], "--wait DURATION"),
    (["agent", "--strict-ttl"], ("--strict-ttl", "removed", "max_ttl")),
    (["status", "--long-locks"], ("--long-locks", "removed")),
    (["acquire", "-w5", "n"], ("'-w5'", "--wait 5s")),
    (["run", "--campaign", "--try", "n", "--", "true"], ("--campaign", "--try")),
    (["run", "--value", "x" * 201, "n", "--", "true"], ("value", "200")),
    (["leader"], ("NAME", "missing")),
    (["--frob", "inspect", "n"], "unknown option '--frob'"),
    (["inspect", "--frob", "n"], "unknown option '--frob'"),
    (["inspect", "-x", "n"], "unknown option '-x'"),
    (["inspect"], ("NAME", "missing")),
    (["run"], ("NAME", "missing", "run --help")),
    (["run", "--", "true"], ("NAME", "missing", "run --help")),
    (["run", "n"], ("missing", "NAME -- CMD")),
    (["run", "n", "--"], ("missing", "NAME -- CMD")),
    (["run", "n", "true"], ("'--'", "NAME -- true")),
    (["run", "n", "ls", "-l"], ("'--'", "NAME -- ls")),
    (["run", "n", "--frob", "--", "true"], "unknown option '--frob'"),
    (["acquire"], ("NAME", "missing")),
    (["acquire", "a", "b"], "unexpected argument 'b'"),
    (["acquire", ""], ("NAME", "empty")),
    (["acquire", "x" * 1025], ("NAME", "1025 bytes")),
    (["acquire", "a\nb"], "not printable"),
    (["acquire", "a\x1b[31m"], "not printable"),
    (["acquire", "a\x7f"], "not printable"),
    (["acquire", b"a\xff"], "not printable"),
    (["acquire", b"\xc0\xaf"], "not printable"),
    (["acquire", b"\xe2\x82"], "not printable"),
    (["acquire", b"\xed\xa0\x80"], "not printable"),
    (["acquire", "a\x85b"], "not printable"),
    (["acquire", "a\u2028b"], "not printable"),
    (["acquire", "--ttl", "10", "n"], ("--ttl: \"10\"", "unit")),
    (["acquire", "--ttl", "", "n"], "--ttl: "),
    (["acquire", "--ttl", "-1s", "n"], "--ttl: "),
    (["acquire", "--ttl", "1,5s", "n"], "--ttl: "),
    (["acquire", "--ttl", "1 0s", "n"], "--ttl: "),
    (["acquire", "--ttl", "99999999h", "n"], "--ttl: "),
    (["acquire", "--ttl", "0s", "n"], "ttl"),
    (["acquire", "--ttl", "31s", "n"], ("--ttl: 31s", "30s", "--max-ttl")),
    (["--max-ttl", "5s", "acquire", "--ttl", "6s", "n"], ("--ttl: 6s", " 5s", "--max-ttl")),
    (["--max-ttl", "x", "acquire", "n"], "--max-ttl: "),
    (["acquire", "--ttl"], ("--ttl: ", "missing")),
    (["acquire", "--wait", "soon", "n"], "--wait: "),
    (["acquire", "--wait", "1s", "--try", "n"], ("--try", "--wait")),
    (["acquire", "--max-hold", "1s", "n"], "unknown option '--max-hold'"),
    (["run", "--max-hold", "x", "n", "--", "true"], "--max-hold: "),
    (["run", "--max-hold", "1ms", "n", "--", "true"], ("--max-hold: 1ms", "too short")),
    (["run", "--ttl", "99ms", "n", "--", "true"], ("--ttl: 99ms", "too short")),
    (["run", "--grace", "x", "n", "--", "true"], "--grace: "),
    (["run", "--grace", "6s", "n", "--", "true"], ("--grace: 6s", "too long")),
    (["run", "--conflict-exit-code", "256", "n", "--", "true"], ("--conflict-exit-code: ", "'256'", "255")),
    (["run", "--conflict-exit-code", "-1", "n", "--", "true"], ("--conflict-exit-code: ", "'-1'")),
    (["run", "--conflict-exit-code", "1x", "n", "--", "true"], ("--conflict-exit-code: ", "'1x'")),
    (["run", "--conflict-exit-code", "", "n", "--", "true"], ("--conflict-exit-code: ", "''")),
    (["extend", "n"], ("TOKEN", "missing")),
    (["extend", "n", "short"], "TOKEN: "),
    (["extend", "n", "g" * 32], "TOKEN: "),
    (["extend", "--ttl", "1", "n", TOKEN], "--ttl: "),
    (["extend", "--ttl", "31s", "n", TOKEN], ("--ttl: 31s", "30s", "--max-ttl")),
    (["release", "n"], ("TOKEN", "missing")),
    (["release", "n", TOKEN, "x"], "unexpected argument 'x'"),
    (["release", "--ttl", "1s", "n", TOKEN], "unknown option '--ttl'"),
    (["release", "n", TOKEN + "0"], "TOKEN: "),
    (["break"], ("NAME", "missing")),
    (["break", "n"], ("terminal", "--yes")),
    (["break", "--yes", "a", ""], ("NAME", "empty")),
    (["break", "--yes", "--match", "a\nb"], ("--match", "not printable")),
    (["break", "--yes", "--match", ""], ("--match", "empty")),
    (["break", "--match", "*"], ("terminal", "--yes")),
    (["break", "--yes", "a\nb"], "not printable"),
    (["break", "--force", "n"], "unknown option '--force'"),
    (["completion"], ("SHELL", "missing")),
    (["completion", "csh"], ("'csh'", "bash", "zsh", "fish")),
    (["completion", "bash", "zsh"], "unexpected argument 'zsh'"),
    (["config", "x"], "unexpected argument 'x'"),
    (["--config", "/nonexistent", "inspect", "n"], ("--config: ", "'/nonexistent'", "No such file")),
    (["--config", "/", "inspect", "n"], ("--config: ", "'/'", "directory")),
    (["--config", "", "inspect", "n"], ("--config: ", "empty")),
    (["--config"], ("--config: ", "missing")),
    (["--connect-timeout", "0s", "inspect", "n"], ("--connect-timeout", " 0s", " 1ms")),
    (["--connect-timeout", "x", "inspect", "n"], "--connect-timeout: "),
    (["--node-timeout", "0s", "inspect", "n"], ("--node-timeout", " 0s", " 1ms")),
    (["--max-ttl", "0s", "inspect", "n"], ("--max-ttl", " 0s", " 1ms")),
    (["-v", "-q", "inspect", "n"], (" -v", " -q")),
    (["--color", "blue", "inspect", "n"], ("--color: ", "'blue'")),
    (["--password-file", "/nonexistent/file", "inspect", "n"], ("--password-file: ", "'/nonexistent/file'")),
    (["--password-file", "/", "inspect", "n"], ("--password-file: ", "'/'")),
    (["--password-file", "/dev/null", "inspect", "n"], ("--password-file: ", "'/dev/null'")),
    (["--nodes", "", "inspect", "n"], ("--nodes: ", "empty", "redis://host:port,")),
    (["--nodes", ",", "inspect", "n"], ("--nodes: ", "empty")),
    (["--nodes", "http://a", "inspect", "n"], "--nodes: "),
    (["--nodes", "5", "inspect", "n"], "--nodes: "),
    (["--nodes", "redis://a:0", "inspect", "n"], "--nodes: "),
    (["--nodes", "redis://a:99999", "inspect", "n"], "--nodes: "),
    (["--nodes", "redis://a,redis://a:6379", "inspect", "n"], "same server"),
    (["--nodes", ",".join(f"redis://h{i}" for i in range(16)), "inspect", "n"], "16 nodes"),
]


def redlock(arguments, **env):
    return subprocess.run([PROGRAM, *arguments], env=environment(**env), stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE, timeout=LIMIT, check=False)


class Usage(MessageTest):
    def test_each_mistake_is_one_line_and_64(self):
        for arguments, facts in MISTAKES:
            for json_wanted in (False, True):
                with self.subTest(arguments=arguments, json=json_wanted):
                    line = (["--json"] if json_wanted else []) + arguments
                    result = redlock(line, REDLOCK_NODES="redis://127.0.0.1:1")
                    self.assertEqual(result.returncode, 64, result.stderr)
                    error = result.stderr.decode()  # fails if the error repeats an invalid byte of the input
                    self.assertEqual(error.count("\n"), 1, error)
                    self.assertTrue(error.startswith("redlock: "), error)
                    self.assertTrue(error[:-1].isprintable(), error)
                    self.assert_mentions(error, *as_facts(facts))
                    if "--json" in line:
                        shown = json.loads(result.stdout)["error"]
                        self.assertEqual(shown["code"], "invalid")
                        self.assertEqual(f"redlock: {shown['message']}\n", error)
                        self.assertEqual(shown["nodes"], [])
                    else:
                        self.assertEqual(result.stdout, b"")

    def test_no_nodes(self):
        for env in ({}, {"REDLOCK_NODES": ""}):
            result = redlock(["inspect", "n"], **env)
            self.assertEqual(result.returncode, 64)
            self.assert_mentions(result.stderr.decode(), "no nodes", "--nodes", "REDLOCK_NODES")
        # REDLOCK_TOKEN exists only inside `redlock run`, which removes URLs with a password from its command's
        # environment. So the error must give this reason for the missing nodes.
        result = redlock(["inspect", "n"], REDLOCK_TOKEN="0" * 32)
        self.assert_mentions(result.stderr.decode(), "'redlock run'", "--password-file")

    def test_a_faulty_url_is_named_by_its_place(self):
        result = redlock(["--nodes", "redis://a,redis://b:x,redis://c", "inspect", "n"])
        self.assertEqual(result.returncode, 64)
        self.assertIn(b"--nodes: URL 2: the port", result.stderr)

    def test_wrong_environment_is_named(self):
        result = redlock(["inspect", "n"], REDLOCK_NODES="invalid")
        self.assertEqual(result.returncode, 64)
        self.assertIn(b"REDLOCK_NODES: ", result.stderr)

    def test_json_of_the_command_is_not_ours(self):
        result = redlock(["run", "n", "x", "--", "--json"])
        self.assertEqual((result.returncode, result.stdout), (64, b""))

    def test_passwords_are_never_repeated(self):
        with tempfile.NamedTemporaryFile("w") as file:
            file.write("pa55\n")
            file.flush()
            for arguments in (
                ["--nodes", "redis://:pa55@h:0", "inspect", "n"],
                ["--nodes", "redis://u:pa55@h,redis://u:pa55@h", "inspect", "n"],
                ["--nodes", "redis://u:pa55@h:x,redis://u:pa55@[::", "inspect", "n"],
                ["--nodes", "redis://u:pa55@[::", "inspect", "n"],
                ["redis://u:pa55@h", "inspect", "n"],
                ["inspect", "--redis://u:pa55@h", "n"],
                ["acquire", "n", "redis://u:pa55@h"],
                ["run", "n", "redis://u:pa55@h"],
                ["acquire", "--ttl", "redis://u:pa55@h", "n"],
                ["--password-file", file.name, "acquire", "--ttl", "x", "n"],
            ):
                for json_wanted in ([], ["--json"]):
                    with self.subTest(arguments=arguments):
                        result = redlock(json_wanted + arguments, REDLOCK_PASSWORD="pa55",
                                         REDLOCK_NODES="redis://127.0.0.1:1")
                        self.assertEqual(result.returncode, 64)
                        self.assertNotIn(b"pa55", result.stdout + result.stderr)


class Help(unittest.TestCase):
    def test_help_is_asked_for_and_exits_0(self):
        for arguments in (["--help"], ["-h"], ["run", "--help"], ["run", "-h"], ["acquire", "--help"],
                      ["extend", "--help"], ["release", "--help"], ["inspect", "--help"], ["break", "--help"],
                      ["config", "--help"], ["completion", "--help"], ["init", "--help"], ["status", "--help"],
                      ["doctor", "--help"],
                      ["run", "--help", "--", "true"], ["--json", "--help"]):
            with self.subTest(arguments=arguments):
                result = redlock(arguments)
                self.assertEqual((result.returncode, result.stderr), (0, b""))
                text = result.stdout.decode()
                self.assertIn("usage: redlock", text)
                self.assertLessEqual(max(map(len, text.splitlines())), 80)
                if arguments[0][0] != "-":
                    self.assertIn(f"usage: redlock {arguments[0]}", text)

    def test_the_overview_is_short_and_points_to_the_topics(self):
        overview = redlock(["--help"]).stdout.decode()
        self.assertLessEqual(len(overview.splitlines()), 42)
        for topic, part in (("options", b"redis+cluster://"), ("exit-codes", b"\n  76 ")):
            self.assertIn(f"'redlock help {topic}'", overview)
            result = redlock(["help", topic])
            self.assertEqual((result.returncode, result.stderr), (0, b""))
            self.assertIn(part, result.stdout)
            self.assertLessEqual(max(map(len, result.stdout.splitlines())), 80)

    def test_help_as_a_word(self):
        for arguments, like in ((["help"], ["--help"]), (["help", "run"], ["run", "--help"]), (["help", "status"], ["status", "-h"]),
                            (["help", "help"], ["--help"]), (["help", "--help"], ["--help"]), (["-v", "help", "run"], ["run", "--help"])):
            with self.subTest(arguments=arguments):
                result = redlock(arguments)
                self.assertEqual((result.returncode, result.stdout), (0, redlock(like).stdout))
        result = redlock(["help", "rnu"])
        self.assertEqual((result.returncode, result.stdout), (64, b""))
        self.assertIn(b"unknown command 'rnu'; did you mean 'run'?", result.stderr)

    def test_options_before_and_after_the_command(self):
        for arguments in (["-v", "config"], ["config", "-v"], ["--json", "config"], ["config", "--json"]):
            with self.subTest(arguments=arguments):
                self.assertEqual(redlock(arguments).returncode, 0)

    def test_an_option_of_a_command_before_it_gets_its_place_named(self):
        result = redlock(["--ttl", "10s", "run", "x", "--", "true"])
        self.assertEqual(result.returncode, 64)
        self.assertIn(b"redlock run --ttl ", result.stderr)

    def test_a_slip_of_the_hand_gets_a_suggestion(self):
        for arguments, meant in ((["rnu", "x"], b"command 'rnu'; did you mean 'run'?"), (["statsu"], b"did you mean 'status'?"),
                             (["conf"], b"did you mean 'config'?"),
                             (["doc"], b"did you mean 'doctor'?"), (["help", "doc"], b"did you mean 'doctor'?"),
                             (["hlep"], b"did you mean 'help'?"), (["co"], b"'co'; expected run, "),
                             (["run", "--pass", "x", "--", "true"], b"did you mean --password-file?"),
                             (["run", "--tll", "3s", "x", "--", "true"], b"option '--tll'; did you mean --ttl?"),
                             (["status", "--wacht=3s"], b"option '--wacht'; did you mean --watch?")):
            with self.subTest(arguments=arguments):
                result = redlock(arguments)
                self.assertEqual(result.returncode, 64)
                self.assertIn(meant, result.stderr)

    def test_help_of_the_command_is_the_commands(self):
        result = redlock(["run", "n", "x", "--", "--help"])
        self.assertEqual(result.returncode, 64)

    def test_version(self):
        result = redlock(["--version"])
        self.assertEqual(result.returncode, 0)
        self.assertRegex(result.stdout, rb"^redlock \d+\.\d+\.\d+\n$")

    def test_every_option_that_help_names_exists(self):
        for command in ("run", "acquire", "extend", "break"):
            text = redlock([command, "--help"]).stdout.decode()
            options = [line.split()[0].rstrip(",") for line in text.splitlines() if line.startswith("  --") or line.startswith("  -y")]
            self.assertIn("--wait" if command in ("run", "acquire") else "usage:", text)
            for option in options:
                with self.subTest(command=command, option=option):
                    error = redlock([*NODES, command, option]).stderr.decode()
                    self.assertNotIn("unknown option", error)

    def test_full_standard_output(self):
        with open("/dev/full", "wb") as full:
            result = subprocess.run([PROGRAM, "--help"], stdin=subprocess.DEVNULL, stdout=full,
                                    stderr=subprocess.PIPE, env=environment(), timeout=LIMIT, check=False)
        self.assertEqual(result.returncode, 70)
        self.assertIn(b"standard output", result.stderr)


if __name__ == "__main__":
    main()
