"""The configuration file: where the CLI looks for it, which source takes precedence, errors in it, and `redlock config`."""

import json
import os
import random
import re
import subprocess

from support import LIMIT, PROGRAM, ProgramTest, as_facts, environment, main

PASSWORD = "pa55word"


class Config(ProgramTest):
    count = 3

    def write(self, text, name="redlock.conf", mode=0o600):
        path = self.path(name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "wb") as file:
            file.write(text if isinstance(text, bytes) else text.encode())
        os.chmod(path, mode)
        return path

    def nodes(self):
        return f"nodes = {self.cluster.urls()}\n"

    def settings(self, *arguments, **env):
        """Returns the file that `redlock config` names, and the settings by name."""
        result = self.expect(self.redlock("--json", *arguments, "config", env=environment(**env)), 0)
        config = json.loads(result.stdout)["config"]
        return config["file"], {setting["name"]: setting for setting in config["settings"]}

    def test_a_lock_by_the_file_alone(self):
        path = self.write(self.nodes() + "prefix = mine:\nttl = 20s\n")
        for arguments, env in ((["--config", path], {}), ([], {"REDLOCK_CONFIG": path})):
            with self.subTest(arguments=arguments):
                name = self.name + str(len(arguments))
                result = self.redlock(*arguments, "--json", "acquire", name, env=environment(**env))
                self.assertGreater(json.loads(self.expect(result, 0).stdout)["validity_ms"], 10000)
                self.assertTrue(any(node.command("GET", "mine:" + name) for node in self.cluster.nodes))

    def test_nodes_as_people_write_them(self):
        hosts = [f"127.0.0.1:{node.port}" for node in self.cluster.nodes]
        for number, nodes in enumerate((",".join(hosts), ", ".join(hosts), " ".join(hosts), f" {self.cluster.urls()} ")):
            with self.subTest(nodes=nodes):
                name = f"{self.name}-{number}"
                self.expect(self.redlock("--nodes", nodes, "run", name, "--", "true", env=environment()), 0)
                self.expect(self.redlock("run", name, "--", "true", env=environment(REDLOCK_NODES=nodes)), 0)
                path = self.write(f"nodes = {nodes}\n")
                self.expect(self.redlock("--config", path, "run", name, "--", "true", env=environment()), 0)

    def test_the_usual_places(self):
        home = self.write("ttl = 1s\n", "home/.config/redlock/redlock.conf")
        xdg = self.write("ttl = 2s\n", "xdg/redlock/redlock.conf")
        named = self.write("ttl = 3s\n", "named.conf")
        said = self.write("ttl = 4s\n", "said.conf")
        env = {"HOME": self.path("home"), "XDG_CONFIG_HOME": ""}
        self.assertEqual(self.settings(**env)[0], home)
        env["XDG_CONFIG_HOME"] = self.path("xdg")
        self.assertEqual(self.settings(**env)[0], xdg)
        env["REDLOCK_CONFIG"] = named
        self.assertEqual(self.settings(**env)[0], named)
        file, settings = self.settings("--config", said, **env)
        self.assertEqual((file, settings["ttl"]["value"], settings["ttl"]["where"]), (said, "4s", said + ":1"))
        # A directory that cannot be read is skipped.
        self.assertNotIn(home, str(self.settings(HOME="/proc/self/nowhere", XDG_CONFIG_HOME="")[0]))
        file, settings = self.settings("--config", "/dev/null", **env)
        self.assertEqual((file, settings["ttl"]["source"]), ("/dev/null", "default"))

    def test_a_relative_sqlite_file_is_next_to_the_configuration_file(self):
        path = self.write("nodes = sqlite:locks.db  # of this machine\n", "a folder/redlock.conf")
        _, found = self.settings("--config", path)
        self.assertEqual(found["nodes"]["value"], "sqlite:" + self.path("a%20folder/locks.db"))
        for value in ("sqlite:/var/lib/locks.db", "sqlite:///var/lib/locks.db"):
            _, found = self.settings("--config", self.write(f"nodes = {value}\n"))
            self.assertEqual(found["nodes"]["value"], value)

    def test_command_line_over_environment_over_file(self):
        path = self.write("nodes = redis://file\nprefix = file:\nmax-ttl = 50s\n")
        _, found = self.settings("--config", path, "--prefix", "line:", REDLOCK_NODES="redis://environment")
        shown = {name: (found[name]["value"], found[name]["source"]) for name in
                 ("nodes", "prefix", "max-ttl", "connect-timeout")}
        self.assertEqual(shown, {"nodes": ("redis://environment", "environment"), "prefix": ("line:", "command_line"),
                                 "max-ttl": ("50s", "file"), "connect-timeout": ("1s", "default")})
        _, found = self.settings("--config", path, REDLOCK_MAX_TTL="5s")
        self.assertEqual([(found[name]["value"], found[name]["source"]) for name in ("max-ttl", "ttl")],
                         [("5s", "environment"), ("5s", "default")])
        _, found = self.settings("--config", path, "--nodes", "redis://line", REDLOCK_NODES="redis://environment")
        self.assertEqual(found["nodes"]["value"], "redis://line")

    def test_every_setting(self):
        self.write("secret\n", "pw")
        for name in ("ca", "cert", "key"):
            self.write("x", name)
        path = self.write("nodes = rediss://a,rediss://b,rediss://c\npassword-file = pw\ntls-ca = ca\ntls-cert = cert\n"
                          "tls-key = key\ntls-server-name = n\ntls-no-verify = false\nprefix = p\nttl = 11s\n"
                          "max-ttl = 12s\ndeployment = d\nguard-grace = 9s\nno-guard = false\nno-line = true\nconnect-timeout = 2s\nnode-timeout = 60ms\ncolor = never\n"
                          "log-format = json\npassword-timeout = 3s\npassword-refresh = 5m\n")
        _, found = self.settings("--config", path)
        self.assertEqual({s["source"] for n, s in found.items() if n not in ("password", "password-command")}, {"file"})
        # Relative paths start at the directory of the file.
        self.assertEqual(found["password-file"]["value"], self.path("pw"))
        self.assertEqual(found["tls-ca"]["value"], self.path("ca"))

    def test_mistakes(self):
        big = b"# " + b"x" * 70000
        for text, facts in (
            ("ttl = 10\n", (":1: ttl: \"10\"", "unit")),
            ("\n\nmax-ttl = x\n", ":3: max-ttl: "),
            ("connect-timeout = -1s\n", ":1: connect-timeout: "),
            ("node-timeout = 0s\n", ("{path}:1: node-timeout", " 0s", " 1ms")),
            ("ttl = 40s\n", (":1: ttl: 40s", "30s", "--max-ttl")),
            ("max-ttl = 5s\nttl = 6s\n", (":2: ttl: 6s", " 5s", "{path}:1: max-ttl")),
            ("guard-grace = 3\n", (":1: guard-grace: \"3\"", "unit")),
            ("no-guard = yes\n", (":1: no-guard: ", "'yes'", "true", "false")),
            ("no-line = 1\n", (":1: no-line: ", "'1'", "true", "false")),
            ("color = blue\n", (":1: color: ", "'blue'", "auto, always, never")),
            ("tls-no-verify = yes\n", (":1: tls-no-verify: ", "'yes'", "true", "false")),
            ("nodes = http://a\n", ":1: nodes: "),
            ("nodes = ,\n", (":1: nodes: ", "empty")),
            ("nodes = redis://a ; ours\n", ":1: nodes: "),
            ("prefix = #jobs:\n", (":1: prefix: ", "quotes")),
            ("ttl = 1s\n".encode("utf-16"), (":1: ", "not UTF-8", "save it as UTF-8")),
            ("nodes = redis://a\ntls-ca = /dev/null\n", "rediss://"),
            ("node = redis://a\n", (":1: ", "'node'", "'nodes'")),
            ("ttl = 1s\nttl = 1s\n", (":2: ", "'ttl'", "line 1")),
            ("password-file = nowhere\n", (":1: password-file: ", "'{directory}/nowhere'")),
            (b"\x7fELF\x02\x01\x01\0\0", (":1: ", "byte 1 ", "UTF-8")),
            (big, ("'{path}'", "64 KiB")),
        ):
            path = self.write(text)
            # REDLOCK_NODES takes precedence over the file, and would hide a mistake in the file's nodes.
            env = environment() if "nodes" in str(text) else self.env()
            for json_wanted in (False, True):
                with self.subTest(text=text[:40], json=json_wanted):
                    arguments = ["--json"] if json_wanted else []
                    result = self.redlock("--config", path, *arguments, "run", "--try", "n", "--", "true", env=env)
                    self.expect(result, 64, *(fact.format(path=path, directory=self.directory) for fact in as_facts(facts)))
                    self.assertTrue(result.stderr[:-1].isprintable())
                    if json_wanted:
                        self.expect_json_error(result, 64, "invalid")

    def test_an_error_names_where_the_value_is_set(self):
        nodes = self.cluster.urls().replace("redis:", "rediss:")
        for text, env, part in (
            ("deployment = my team\n", {}, '{path}:2: deployment is "my team"; it must be'),
            ("", {"REDLOCK_DEPLOYMENT": "x y"}, 'REDLOCK_DEPLOYMENT is "x y"; it must be'),
            ("deployment = fine\n", {"REDLOCK_DEPLOYMENT": "x y"}, 'REDLOCK_DEPLOYMENT is "x y"; it must be'),
            ("tls-ca = none.pem\n", {}, "{path}:2: tls-ca: cannot read '{directory}/none.pem'"),
            ("", {"REDLOCK_TLS_CA": "/none.pem"}, "REDLOCK_TLS_CA: cannot read '/none.pem'"),
            ("", {"REDLOCK_TLS_CA_FILE": "/ca.pem"}, "unknown environment variable REDLOCK_TLS_CA_FILE"),
            ("", {"REDLOCK_SSL": "true"}, "unknown environment variable REDLOCK_SSL"),
            ("", {"REDLOCKTLS_CA": "/ca.pem"}, "unknown environment variable REDLOCKTLS_CA; did you mean REDLOCK_TLS_CA?"),
            ("", {"REDLOCK_TLSNOVERIFY": "1"}, "unknown environment variable REDLOCK_TLSNOVERIFY; did you mean --tls-no-verify"),
            ("tls-key = /dev/null\n", {}, "{path}:2: tls-key is set but --tls-cert is not"),
            ("max-ttl = 0s\n", {}, "{path}:2: max-ttl is 0s"),
            ("prefix = redlock:x\n", {}, "{path}:2: prefix begins with redlock:"),
            ("", {"REDLOCK_NODES": "redis://a,redis://a"}, "REDLOCK_NODES: node 2: a:6379 is the same server"),
        ):
            with self.subTest(text=text, env=env):
                path = self.write(f"nodes = {nodes}\n{text}")
                result = self.redlock("--config", path, "config", env=environment(**env))
                self.expect(result, 64, "redlock: " + part.format(path=path, directory=self.directory))

    def test_arguments_in_any_case(self):
        path = self.write("no-line = TRUE\nno-guard = False\ncolor = Never\n")
        _, found = self.settings("--config", path)
        self.assertEqual([found[name]["value"] for name in ("no-line", "no-guard", "color")], ["true", "false", "never"])
        _, found = self.settings("--config", path, "--color", "AUTO", REDLOCK_NO_LINE="False")
        self.assertEqual([found[name]["value"] for name in ("no-line", "color")], ["false", "auto"])

    def test_characters_that_nobody_sees_are_shown(self):
        for written, shown in (("lock:\u00a0", "lock:<U+00A0>"), ("lock:\u200b", "lock:<U+200B>"), ("gr\u00f6\u00dfe:", "gr\u00f6\u00dfe:")):
            path = self.write(f'prefix = "{written}"\n')
            with self.subTest(shown=shown):
                result = self.expect(self.redlock("--config", path, "config", env=environment()), 0)
                self.assertRegex(result.stdout, rf"prefix +{re.escape(shown)} ")
                self.assertEqual(self.settings("--config", path)[1]["prefix"]["value"], written)

    def test_files_that_cannot_be_read(self):
        for path, part in ((self.path("nowhere"), "No such file"), (self.directory, "a directory"),
                           ("", "empty"), ("/dev/zero", "64 KiB")):
            with self.subTest(path=path):
                self.expect(self.redlock("--config", path, "inspect", "n"), 64, part)
        self.expect(self.redlock("inspect", "n", env=self.env(REDLOCK_CONFIG="/nowhere")), 64,
                    "REDLOCK_CONFIG: ", "'/nowhere'")
        # The first file that exists is used. The CLI does not skip an invalid one.
        self.write("no equals sign\n", "xdg/redlock/redlock.conf")
        env = self.env(XDG_CONFIG_HOME=self.path("xdg"))
        self.expect(self.redlock("inspect", "n", env=env), 64, "redlock.conf:1: ", "'='")
        self.expect(self.redlock("--config", "/dev/null", "inspect", "n", env=env), 0)
        os.remove(self.path("xdg/redlock/redlock.conf"))
        os.mkdir(self.path("xdg/redlock/redlock.conf"))
        self.expect(self.redlock("inspect", "n", env=env), 64, "redlock.conf", "a directory")

    def test_pipes_are_files_too(self):
        result = subprocess.run(["bash", "-c", '"$0" --config <(printf "prefix = pipe:") config', PROGRAM],
                                env=environment(), stdout=subprocess.PIPE, text=True, timeout=LIMIT, check=False)
        self.assertIn("pipe:", result.stdout)

    def test_a_password_file_in_utf16_is_refused(self) -> None:
        path = self.write("hunter2\n".encode("utf-16"), "pw")
        for shell in ('"$0" --password-file "$1" config', '"$0" --password-file <(cat "$1") config'):
            with self.subTest(shell=shell):
                result = subprocess.run(["bash", "-c", shell, PROGRAM, path], env=environment(), capture_output=True, text=True,
                                        timeout=LIMIT, check=False)
                self.expect(result, 64, "NUL", "UTF-8")
                self.assertIn("--password-file: cannot read '", result.stderr)

    def test_random_bytes(self):
        chance = random.Random(11)
        refused = 0
        for _ in range(60):
            path = self.write(bytes(chance.randrange(256) for _ in range(chance.randrange(1, 400))))
            result = self.redlock("--config", path, "config", env=environment())
            if result.returncode != 0:  # random bytes can also be a comment or spaces, which are valid
                refused += 1
                self.expect(result, 64, "redlock.conf:")
        self.assertGreater(refused, 40)

    def test_warns_if_everybody_can_read_the_password(self):
        text = f"nodes = redis://u:{PASSWORD}@h\n"
        for mode, warned in ((0o600, False), (0o640, False), (0o644, True)):
            with self.subTest(mode=oct(mode)):
                result = self.redlock("--config", self.write(text, mode=mode), "config", env=environment())
                self.expect(result, 0)
                self.assertEqual("chmod o-r" in result.stderr, warned, result.stderr)
                self.assertNotIn(PASSWORD, result.stdout + result.stderr)
                self.assertIn("redis://u:***@h", result.stdout)
        public = self.write("nodes = redis://u@h\n", mode=0o644)
        self.assertEqual(self.redlock("--config", public, "config", env=environment(REDLOCK_PASSWORD="x")).stderr, "")

    def test_passwords_are_never_shown(self):
        for text in (f"nodes = redis://u:{PASSWORD}@h:x\n", f"redis://u:{PASSWORD}@h\n", f"password = {PASSWORD}\n",
                     f"redis://u:{PASSWORD}@h = x\n", f"color = redis://u:{PASSWORD}@h\n",
                     f"nodes = redis://u:{PASSWORD}@h\nttl = 1\n"):
            for arguments in (["config"], ["--json", "config"], ["-v", "inspect", "n"]):
                with self.subTest(text=text, arguments=arguments):
                    result = self.redlock("--config", self.write(text), *arguments, env=environment())
                    self.assertEqual(result.returncode, 64)
                    self.assertNotIn(PASSWORD, result.stdout + result.stderr)
        result = self.expect(self.redlock("--json", "config", env=environment(REDLOCK_PASSWORD=PASSWORD)), 0)
        self.assertNotIn(PASSWORD, result.stdout)
        password = json.loads(result.stdout)["config"]["settings"][-1]
        self.assertEqual((password["name"], password["value"], password["where"]),
                         ("password", "***", "REDLOCK_PASSWORD"))

    def test_verbose_names_the_file(self):
        path = self.write(self.nodes())
        result = self.expect(self.redlock("-v", "--config", path, "inspect", "n", env=environment()), 0)
        self.assertIn(f"using configuration file {path}", result.stderr)

    def test_config_needs_no_nodes_and_says_so(self):
        result = self.expect(self.redlock("config", env=environment()), 0)
        self.assertRegex(result.stdout, r"nodes +- +\(not set\)")
        self.assertRegex(result.stdout, r"ttl +10s +\(default\)")
        self.expect(self.redlock("config", "x", env=environment()), 64, "unexpected argument")

    def test_the_example_is_right(self):
        docs = os.path.join(os.path.dirname(__file__), "..", "..", "..", "docs")
        with open(os.path.join(docs, "redlock.conf"), encoding="utf-8") as file:
            example = file.read()
        active = [line.lstrip("#") for line in example.splitlines() if line.startswith("#") and line[1:2].islower()]
        self.assertEqual(len(active), 21)
        # The example file changes no setting as long as nobody edits it.
        _, found = self.settings("--config", self.write(example))
        self.assertEqual({setting["source"] for setting in found.values()}, {"default"})
        # Each setting that the example has in a comment is valid.
        for line in active:
            with self.subTest(line=line):
                name = line.split("=")[0].strip()
                self.assertIn(name, found)
                if "/" not in line and not name.startswith("tls"):
                    self.assertEqual(self.settings("--config", self.write(line + "\n"))[1][name]["source"], "file")


class Variables(ProgramTest):
    """The CLI warns about unknown variables, and refuses invalid values."""

    def warnings(self, **variables: str) -> list[str]:
        result = self.expect(self.redlock("run", self.name, "--", "true", env=self.env(**variables)), 0)
        return result.stderr.splitlines()

    def test_unknown_names(self):
        for variable, *advice in (("REDLOCK_TTTL", "REDLOCK_TTL"), ("REDLOCK_NODE", "REDLOCK_NODES"),
                                  ("REDLOCK_COLOUR", "REDLOCK_COLOR"), ("REDLOCK_WHATEVER", "'man redlock'")):
            with self.subTest(variable=variable):
                (line,) = self.warnings(**{variable: "5"})
                self.assert_mentions(line, variable, *advice)

    def test_names_without_their_underscores(self):
        for variable, *advice in (("REDLOCK_NOGUARD", "--no-guard", "'no-guard = true'"),
                                  ("REDLOCKNO_GUARD", "--no-guard"),
                                  ("REDLOCK_PREFX", "--prefix '1'", "'prefix = 1'"),
                                  ("REDLOCKNODES", "REDLOCK_NODES"),
                                  ("REDLOCK_T_T_L", "REDLOCK_TTL")):
            with self.subTest(variable=variable):
                (line,) = self.warnings(**{variable: "1"})
                self.assert_mentions(line, variable, *advice)
        self.assertEqual(self.warnings(REDLOCKER="1", REDLOCK_NOGUARD="false"), [])

    def test_the_warning_about_a_misspelt_name_precedes_the_error_that_it_caused(self):
        path = self.path("wrong.conf")
        with open(path, "w", encoding="utf-8") as file:
            file.write("ttl = 1\n")
        env = environment(REDLOCK_NODE="redis://h")
        for arguments, error in ((["run", "x", "--", "true"], "no nodes configured: "), (["status"], "no nodes configured: "),
                             (["--nodes", "redis://h:x", "status"], "--nodes: the port"), (["--config", path, "status"], "has no unit"),
                             (["--config", self.path("none"), "config"], "No such file")):
            with self.subTest(arguments=arguments):
                result = self.expect(self.redlock(*arguments, env=env), 64)
                warning, failure = result.stderr.splitlines()
                self.assertIn("did you mean REDLOCK_NODES?", warning)
                self.assertIn(error, failure)
                self.assertEqual(len(self.redlock("-q", *arguments, env=env).stderr.splitlines()), 1)

    def test_known_names(self):
        # Variables that `redlock run` sets cause no warning, nor do empty ones. The last two are from Kubernetes, which
        # sets such variables for each of its services.
        self.assertEqual(self.warnings(REDLOCK_NAME="n", REDLOCK_TOKEN="t", REDLOCK_FENCE="1", REDLOCK_OUTER="t:m", REDLOCK_TTTL="",
                                       REDLOCK_SERVICE_HOST="10.0.0.1", REDLOCK_REDIS_0_PORT_6379_TCP="tcp://10.0.0.1:6379"), [])

    def test_bad_values_are_errors(self) -> None:
        for name, value in (("TTL", "10m"), ("TTL", "10"), ("TTL", "50ms"), ("PASSWORD_FILE", "/none"), ("COLOR", "blue"),
                            ("NO_LINE", "yes"), ("NODE_TIMEOUT", "0s"), ("CONNECT_TIMEOUT", "soon"), ("LOG_FORMAT", "xml")):
            with self.subTest(name=name, value=value):
                result = self.redlock("run", self.name, "--", "true", env=self.env(**{f"REDLOCK_{name}": value}))
                self.expect(result, 64, f"REDLOCK_{name}", value)

    def test_a_flag_overrides_a_bad_value(self) -> None:
        self.expect(self.redlock("run", "--ttl", "5s", self.name, "--", "true", env=self.env(REDLOCK_TTL="10")), 0)

    def test_a_path_with_a_hash_in_it_needs_quotes(self) -> None:
        with open(self.path("redis #1"), "w", encoding="utf-8") as file:
            file.write("secret\n")
        for written, code, shown in (('"redis #1"', 0, "/redis #1"), ("redis #1", 64, "/redis'")):
            with open(self.path("c.conf"), "w", encoding="utf-8") as file:
                file.write(f"password-file = {written}\n")
            result = self.expect(self.redlock("--config", self.path("c.conf"), "config"), code)
            self.assertIn(shown, result.stdout + result.stderr)

    def test_good_values_hold(self):
        result = self.redlock("--json", "config", env=self.env(REDLOCK_TTL="7s", REDLOCK_NO_LINE="true"))
        shown = {each["name"]: (each["value"], each["where"]) for each in json.loads(result.stdout)["config"]["settings"]}
        self.assertEqual(shown["ttl"], ("7s", "REDLOCK_TTL"))
        self.assertEqual(shown["no-line"], ("true", "REDLOCK_NO_LINE"))


if __name__ == "__main__":
    main()
