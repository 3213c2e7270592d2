"""Passwords: they must not appear in the process list, in the command's environment, or in any output."""

import subprocess

from support import LIMIT, ProgramTest, main

PASSWORD = "pa55word"


class Secrets(ProgramTest):
    options = ("--requirepass", PASSWORD)

    def command_line(self, process):
        with open(f"/proc/{process.pid}/cmdline", "rb") as file:
            return file.read().decode()

    def test_the_process_list_forgets(self):
        for user in (f":{PASSWORD}@", f"default:{PASSWORD}@"):
            for arguments in (["--nodes", self.cluster.urls(user)], ["--nodes=" + self.cluster.urls(user)]):
                with self.subTest(arguments=arguments):
                    name = self.name + arguments[0][:8] + user[0]  # its own lock, which no failed subtest can leave held
                    process = self.start(*arguments, "run", name, "--", "sh", "-c", "echo on; exec cat",
                                         stdin=subprocess.PIPE)
                    self.assertEqual(process.stdout.readline(), "on\n")
                    line = self.command_line(process)
                    self.assertNotIn(PASSWORD, line)
                    self.assertIn("*" * len(PASSWORD), line)
                    self.assertIn(f"127.0.0.1:{self.cluster.nodes[0].port}", line)
                    out, err = process.communicate(timeout=LIMIT)
                    self.assertEqual((process.returncode, out, err), (0, "", ""))

    def test_the_process_list_forgets_those_of_databases(self):
        # There are no such servers. So the CLI waits for one, and can be looked at.
        for url in (f"postgresql://u:{PASSWORD}@/d?host=/nonexistent", f"mariadb://u:{PASSWORD}@/d?socket=/nonexistent/s",
                    f"postgresql:///d?host=/nonexistent&password={PASSWORD}"):
            with self.subTest(url=url):
                process = self.start("-vv", "--nodes", url, "run", self.name, "--", "true")
                self.assertIn("/nonexistent", process.stderr.readline())
                line = self.command_line(process)
                process.terminate()
                out, err = process.communicate(timeout=LIMIT)
                self.assertIn("*" * len(PASSWORD), line)
                self.assertNotIn(PASSWORD, line + out + err)

    def test_the_arguments_of_the_command_are_left_alone(self):
        url = f"redis://:{PASSWORD}@h"
        result = self.redlock("--nodes", self.cluster.urls(f":{PASSWORD}@"), "run", self.name, "--", "echo", url)
        self.assertEqual(self.expect(result, 0).stdout, url + "\n")

    def seen(self, *arguments, **env):
        """Returns the REDLOCK_ variables that a command gets."""
        result = self.expect(self.redlock(*arguments, "run", self.name, "--", "env", env=self.env(**env)), 0)
        return dict(line.split("=", 1) for line in result.stdout.splitlines() if line.startswith("REDLOCK_"))

    def test_the_command_gets_no_password(self):
        plain, secret = self.cluster.urls(), self.cluster.urls(f":{PASSWORD}@")
        seen = self.seen(REDLOCK_PASSWORD=PASSWORD)
        self.assertEqual(set(seen), {"REDLOCK_NAME", "REDLOCK_TOKEN", "REDLOCK_NODES"})
        self.assertEqual(seen["REDLOCK_NODES"], plain)
        self.assertEqual(seen["REDLOCK_NAME"], self.name)
        self.assertRegex(seen["REDLOCK_TOKEN"], r"^[0-9a-f]{32}$")
        self.assertNotIn("REDLOCK_NODES", self.seen(REDLOCK_NODES=secret))
        self.assertEqual(self.seen("--nodes", secret)["REDLOCK_NODES"], plain)

    def test_an_inherited_name_and_token_are_replaced(self):
        seen = self.seen(REDLOCK_PASSWORD=PASSWORD, REDLOCK_NAME="old", REDLOCK_TOKEN="old")
        self.assertEqual(seen["REDLOCK_NAME"], self.name)
        self.assertNotEqual(seen["REDLOCK_TOKEN"], "old")

    def test_a_fencing_token_is_given_where_it_was_asked_for(self):
        self.assertNotIn("REDLOCK_FENCE", self.seen(REDLOCK_PASSWORD=PASSWORD, REDLOCK_FENCE="5"))
        arguments = ("run", "--fence", self.name, "--", "sh", "-c", "echo $REDLOCK_FENCE")
        tokens = []
        for _ in range(3):
            result = self.expect(self.redlock(*arguments, env=self.env(REDLOCK_PASSWORD=PASSWORD)), 0)
            tokens.append(int(result.stdout))
        self.assertEqual(tokens, sorted(set(tokens)))

    def test_no_output_holds_it(self):
        secret = self.cluster.urls(f":{PASSWORD}@")
        for arguments in (["-vv", "acquire", "--ttl", "1s", self.name], ["-vv", "--json", "acquire", "--ttl=10s", "--try", self.name],
                      ["-vv", "inspect", self.name], ["-vv", "run", "--try", self.name, "--", "true"],
                      ["-vv", "run", "other", "--", "true"]):
            for options, env in ((["--nodes", secret], {}), ([], {"REDLOCK_PASSWORD": PASSWORD})):
                with self.subTest(arguments=arguments):
                    result = self.redlock(*options, *arguments, env=self.env(**env))
                    self.assertIn("connected", result.stderr)
                    self.assertNotIn(PASSWORD, result.stdout + result.stderr)


if __name__ == "__main__":
    main()
