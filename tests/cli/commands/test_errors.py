"""The errors that a new user sees. Each line says what is wrong, where, and what to do. Usage errors are in test_usage.py."""

import resource

from support import PATIENT, PROGRAM, ProgramTest, free_port, main

STRANGER = "0" * 31 + "1"


class Errors(ProgramTest):
    def test_each_says_what_to_do(self):
        """Each row has a command line, its exit code, the part of the error that names the fault, and the part that names the remedy."""
        self.take(self.name)
        dead = f"redis://127.0.0.1:{free_port()}"
        with open(self.path("plain"), "w", encoding="utf-8") as file:
            file.write("no program\n")
        for arguments, code, fault, remedy in (
            ([*PATIENT, "acquire", "--ttl=10s", "--try", self.name], 75, f"'{self.name}'", "--wait"),
            (["run", "--wait", "3s", self.name, "--", "true"], 75, ", pid ", "--wait"),
            (["extend", self.name, STRANGER], 76, f"'{self.name}'", "acquire"),
            (["--deployment", "other", *PATIENT, "acquire", "--ttl=10s", "--try", "n"], 64, "deployment default", " init --reconfigure`"),
            (["init", "--force"], 64, "terminal", "--yes"),
            (["release", "n", "x" * 32], 64, "TOKEN: ", "32 hexadecimal"),
            (["break", self.name], 64, "terminal", "--yes"),
            (["--nodes", dead, "acquire", "--ttl=10s", "--try", "n"], 69, "connection refused", "'redlock config'"),
            (["--nodes", dead, "release", "n", STRANGER], 69, "connection refused", "'redlock config'"),
            (["--nodes", dead, "break", "--yes", "n"], 69, "connection refused", "'redlock config'"),
            (["--nodes", "redis://name.invalid", "acquire", "--ttl=10s", "--try", "n"], 69, "resolve name.invalid", "--nodes"),
            (["--nodes", "unix:///nowhere", "acquire", "--ttl=10s", "--try", "n"], 69, "/nowhere: no vote", "--nodes"),
            (["--nodes", self.cluster.nodes[0].url("u:geheim@"), *PATIENT, "acquire", "--ttl=10s", "--try", "n"], 77, "WRONGPASS",
             "--password-file, REDLOCK_PASSWORD"),
            (["--nodes", self.cluster.nodes[0].url().replace("redis:", "rediss:"), "acquire", "--ttl=10s", "--try", "n"], 69,
             "TLS handshake", "use redis://"),
            (["--tls-ca", "/nowhere", "inspect", "n"], 64, "'/nowhere'", "rediss://"),
            (["run", "n", "--", "no-such-command"], 127, "'no-such-command'", "PATH"),
            (["run", "n", "--", self.path("plain")], 126, "Permission denied", "executable"),
        ):
            with self.subTest(arguments=arguments):
                result = self.expect(self.redlock(*arguments), code, fault)
                self.assertIn(remedy, result.stderr)
                self.assertNotIn("geheim", result.stderr)
                self.assertTrue(result.stderr[:-1].isprintable())
                json = self.redlock("--json", *arguments)
                self.assertEqual(json.returncode, code)
                self.assertIn(remedy, json.stdout)

    def test_too_few_open_files(self):
        """The error names the limit on open files. The test begins at eight files, because libuv aborts without a
        message below that. It is skipped under UndefinedBehaviorSanitizer, which needs open files of its own."""
        with open(PROGRAM, "rb") as file:
            if b"__ubsan_handle" in file.read():
                self.skipTest("not with this sanitizer")
        for limit in range(8, 13):
            with self.subTest(limit=limit):
                result = self.redlock("acquire", "--ttl=10s", "--try", "n", preexec_fn=lambda: resource.setrlimit(
                    resource.RLIMIT_NOFILE, (limit, limit)))
                # If the limit on open files is very low, the CLI cannot start, and exits with 70. With a few more
                # files it starts, but cannot connect to the nodes, and exits with 69.
                self.expect(result, 70 if result.returncode == 70 else 69, "oo many open files")
                if result.returncode == 70:
                    self.assertIn("ulimit -n", result.stderr)

    def test_a_lease_that_ended(self):
        result = self.expect(self.redlock("run", "--max-hold", "500ms", self.name, "--", "sleep", "1000"), 76)
        self.assertRegex(result.stderr, r"^redlock: .*--max-hold.* 500ms\b.*--max-hold.*\n$")
        run = self.start("run", "--ttl", "6s", self.name, "--", "sh", "-c", "echo on; exec sleep 1000")
        self.assertEqual(run.stdout.readline(), "on\n")
        self.expect(self.redlock("break", "--yes", "--now", self.name), 0)
        for node in self.cluster.nodes:
            node.command("SET", "lock:" + self.name, "another", "PX", 60000)
        _, err = run.communicate(timeout=60)
        self.assertEqual(run.returncode, 76)
        self.assert_mentions(err, "'redlock break'", "killed", f"redlock inspect {self.name}")


if __name__ == "__main__":
    main()
