"""Messages that keep a new user from a wrong conclusion."""

import json

from support import LIMIT, PATIENT, OwnNodesTest, Typed, eventually, free_port, main


class Advice(OwnNodesTest):
    count = 3

    def typed(self, *arguments: str) -> Typed:
        program = Typed([*PATIENT, *arguments], self.env(), columns=200)
        self.addCleanup(program.close)
        return program

    def test_acquire_tells_only_a_terminal_when_the_lock_expires(self) -> None:
        self.typed("acquire", "--ttl=10s", "a").expect(r"expires in [\d.]+s.*redlock run")
        self.assertEqual(self.expect(self.redlock("acquire", "--ttl=10s", "b"), 0).stderr, "")

    def test_break_announces_the_longer_wait_after_data_loss(self) -> None:
        for node in self.cluster.nodes:
            node.command("FLUSHALL")
            node.command("SET", "lock:a", "0" * 32, "PX", 25000)
        for which in (["a"], ["--match", "a"]):
            self.typed("break", *which).expect(r"--max-ttl.* 30(\.0+)?s")

    def test_doctor_says_whether_settling_nodes_prevent_locks(self) -> None:
        def settling(count: int) -> str | None:
            self.redlock("probe", self.cluster.nodes[count - 1].url())
            findings = json.loads(self.redlock(*PATIENT, "--json", "doctor").stdout)["findings"]
            return next((str(each) for each in findings if each["id"] == "settling" and len(each["nodes"]) == count), None)

        for count in (1, 2):
            self.cluster.nodes[count - 1].command("FLUSHALL")
            said = eventually(lambda: settling(count), "the node settles")
            self.assertEqual(("no action" in said, "no lock" in said), (count == 1, count == 2), said)

    def test_a_loss_is_stated_once(self) -> None:
        holder = self.start("run", "a", "--", "sh", "-c", "echo on; exec sleep 600")
        holder.stdout.readline()
        for node in self.cluster.nodes:
            node.command("SET", "lock:a", "0" * 32, "PX", 30000)
        said = holder.communicate(timeout=LIMIT)[1]
        self.assertEqual((holder.returncode, said.count("lost")), (76, 1), said)

    def test_a_redis_string_with_semicolons_works(self) -> None:
        node = self.cluster.nodes[0]
        node.command("FLUSHALL")
        node.command("CONFIG", "SET", "requirepass", "s3cret")
        text = f"127.0.0.1:{node.port};password=s3cret;db=3"
        self.expect(self.redlock(*PATIENT, "--nodes", "server=" + text, "init", "--force", "--yes"), 0)
        self.expect(self.redlock("--nodes", text, "run", "--try", "a", "--", "true"), 0)
        self.assertNotIn("s3cret", self.expect(self.redlock("--nodes", "server=" + text, "config"), 0).stdout)

    def test_errors_name_the_type_of_server_only_if_it_was_guessed(self) -> None:
        address = f"127.0.0.1:{free_port()}"
        guesses = {
            f"server={address};password=s3cret;db=3": "Redis",
            f"server={address};password=s3cret;db=shop": "MySQL",
            f"server={address};password=s3cret;db=3;expire=5": "MySQL",
            f"host={address};password=s3cret": "PostgreSQL",
            f"mysql:server={address};password=s3cret;db=shop": None,
            f"redis://{address}": None,
        }
        for nodes, guess in guesses.items():
            for command in (["doctor"], ["status"], ["acquire", "--ttl=10s", "--try", "a"]):
                with self.subTest(nodes=nodes, command=command):
                    result = self.redlock("--nodes", nodes, *command)
                    said = result.stdout + result.stderr
                    self.assertNotIn("s3cret", said)
                    self.assertEqual(said.count("assumed"), 1 if guess else 0, said)
                    if guess:
                        self.assert_mentions(said, guess, "redis://", "mysql:")


if __name__ == "__main__":
    main()
