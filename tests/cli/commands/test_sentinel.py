"""Masters that the CLI finds by Sentinels."""

import json
import os
import subprocess

from support import LIMIT, PATIENT, Cluster, Node, ProgramTest, free_port, main


class Sentinel(Node):
    """A Sentinel that watches `masters`. With `password`, its clients must log in."""

    def __init__(self, directory, masters, password=""):
        self.masters = masters
        super().__init__(directory, *(["--requirepass", password] if password else []))

    def server_line(self):
        path = os.path.join(self.directory, f"{self.port}.conf")
        with open(path, "w", encoding="utf-8") as file:
            file.write(f"port {self.port}\nbind 127.0.0.1\ndir {self.directory}\n")
            for option, value in zip(self.options[::2], self.options[1::2]):
                file.write(f"{option[2:]} {value}\n")
            for name, master in self.masters.items():
                file.write(f"sentinel monitor {name} 127.0.0.1 {master.port} 1\n")
        return ["redis-server", path, "--sentinel"]


class BehindSentinel(ProgramTest):
    count = 3

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(cls.count)
        cls.cluster.init()
        masters = {f"m{i}": node for i, node in enumerate(cls.cluster.nodes)}
        cls.open = Sentinel(cls.cluster.directory, masters)
        cls.locked = Sentinel(cls.cluster.directory, masters, "s3cret")

    @classmethod
    def tearDownClass(cls):
        cls.open.kill()
        cls.locked.kill()
        cls.cluster.close()

    def urls(self, sentinel, query=""):
        """Three nodes: two masters that a Sentinel knows, and one by its address. One URL also lists a dead Sentinel."""
        hosts = f"127.0.0.1:{sentinel.port},127.0.0.1:{free_port()}"
        return (f"redis+sentinel://{hosts}/m0{query}, redis+sentinel://{hosts}/m1{query},"
                f"{self.cluster.nodes[2].url()}")

    def test_run_defaults_to_a_longer_ttl_with_a_single_node(self) -> None:
        single = Cluster(1)
        self.addCleanup(single.close)
        single.init()
        sentinel = Sentinel(single.directory, {"main": single.nodes[0]})
        self.addCleanup(sentinel.kill)
        env = self.env(REDLOCK_NODES=f"redis+sentinel://127.0.0.1:{sentinel.port}/main")
        env.pop("REDLOCK_TTL", None)
        show = ("--", "redis-cli", "-p", str(single.nodes[0].port), "PTTL", f"lock:{self.name}")
        self.assertGreater(int(self.expect(self.redlock("run", self.name, *show, env=env), 0).stdout), 20000)
        self.assertLessEqual(int(self.expect(self.redlock("run", "--ttl", "10s", self.name, *show, env=env), 0).stdout), 10000)

    def test_commands(self):
        env = self.env(REDLOCK_NODES=self.urls(self.open))
        label = f"@127.0.0.1:{self.open.port}"
        result = self.expect(self.redlock("run", self.name, "--", "echo", "in", env=env), 0)
        self.assertEqual((result.stdout, result.stderr), ("in\n", ""))
        token = self.expect(self.redlock("acquire", "--ttl=10s", self.name, env=env), 0).stdout.strip()
        self.assertEqual(self.cluster.held_everywhere(self.name), token)
        shown = self.expect(self.redlock("inspect", self.name, env=env), 0).stdout
        self.assertIn("m0" + label, shown)
        self.expect(self.redlock("release", self.name, token, env=env), 0)
        status = json.loads(self.expect(self.redlock("--json", "status", env=env), 0).stdout)
        self.assertEqual([node["node"] for node in status["nodes"]],
                         ["m0" + label, "m1" + label, f"127.0.0.1:{self.cluster.nodes[2].port}"])
        self.assertEqual({node["state"] for node in status["nodes"]}, {"ready"})
        self.expect(self.redlock("probe", "m0" + label, "--local", env=env), 0)
        self.expect(self.redlock("probe", env["REDLOCK_NODES"].split(", ")[0], env=env), 0)
        doctor = json.loads(self.redlock("--json", "doctor", env=env).stdout)
        found = {(finding["id"], node) for finding in doctor["findings"] for node in finding["nodes"]}
        self.assertIn(("open", "m0" + label), found)  # `doctor` checks a master behind a Sentinel, too
        self.assertFalse({what for what, _ in found} & {"unreachable", "refused", "same-host"}, found)

    def test_from_a_file(self):
        path = self.path("conf")
        with open(path, "w", encoding="utf-8") as file:
            file.write(f"nodes = {self.urls(self.open)}\n")
        self.expect(self.redlock("--config", path, "run", self.name, "--", "true", env=self.env(REDLOCK_NODES="")), 0)

    def test_its_password(self):
        arguments = [*PATIENT, "acquire", "--ttl=10s", "--try", self.name]
        missing = self.redlock("--nodes", self.urls(self.locked), *arguments)
        self.expect(missing, 77, "?sentinel_password=")
        wrong = self.redlock("--nodes", self.urls(self.locked, "?sentinel_password=wr0ng"), *arguments)
        self.expect(wrong, 77, "sentinel_password", "WRONGPASS")
        self.assertNotIn("wr0ng", wrong.stderr)
        right = self.urls(self.locked, "?sentinel_password=s3cret")
        shown = self.expect(self.redlock("--nodes", right, "config"), 0).stdout
        self.assertNotIn("s3cret", shown)
        # Neither `ps` nor the command shows the password.
        process = self.start("-vv", "run", self.name, "--", "sh", "-c", "echo; env; cat", stdin=subprocess.PIPE,
                             env=self.env(REDLOCK_NODES=right))
        process.stdout.readline()
        out, err = process.communicate("", timeout=LIMIT)
        self.assertEqual(process.returncode, 0, err)
        self.assertIn(f"connected to 127.0.0.1:{self.cluster.nodes[0].port}", err)
        self.assertNotIn("s3cret", out + err)
        process = self.start("--nodes", right, "run", self.name, "--", "sh", "-c", "echo; cat", stdin=subprocess.PIPE)
        process.stdout.readline()
        with open(f"/proc/{process.pid}/cmdline", encoding="utf-8") as file:
            self.assertNotIn("s3cret", file.read())

    def test_errors(self):
        arguments = [*PATIENT, "acquire", "--ttl=10s", "--try", self.name]
        unknown = f"redis+sentinel://127.0.0.1:{self.open.port}/nobody"
        self.expect(self.redlock("--nodes", unknown, *arguments), 69, "no master", " nobody")
        dead = f"redis+sentinel://127.0.0.1:{free_port()}/m0"
        self.expect(self.redlock("--nodes", dead, *arguments), 69, "connection refused")
        data = f"redis+sentinel://127.0.0.1:{self.cluster.nodes[0].port}/m0"
        self.expect(self.redlock("--nodes", data, *arguments), 69, "Sentinel", "26379")
        no_name = "redis+sentinel://a,b,redis://c"
        self.expect(self.redlock("--nodes", no_name, *arguments), 64, "missing", "master name")
        twice = "redis+sentinel://a,b/m,redis+sentinel://c,b/m"
        self.expect(self.redlock("--nodes", twice, *arguments), 64, "m@c:26379", "same server", "node 1")


if __name__ == "__main__":
    main()
