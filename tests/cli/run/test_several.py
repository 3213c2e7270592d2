"""redlock run with several names: all locks or none, in any order, with one environment for the command."""

import signal
import subprocess

from support import LIMIT, PATIENT, PROGRAM, ProgramTest, eventually, main


class Several(ProgramTest):
    def setUp(self):
        super().setUp()
        self.names = [f"{self.name}:{i}" for i in (1, 2, 3)]

    def test_holds_all_while_the_command_runs(self):
        script = "echo $REDLOCK_NAME $REDLOCK_TOKEN $REDLOCK_FENCE; echo $REDLOCK_OUTER; read line"
        process = self.start("run", "--fence", *self.names, self.names[0], "--", "sh", "-c", script, stdin=subprocess.PIPE)
        name, token, fence = process.stdout.readline().split()
        others = process.stdout.readline().split()
        self.assertEqual((name, token), (self.names[0], self.cluster.holder(name)))
        self.assertGreater(int(fence), 0)
        self.assertEqual(others, [f"{self.cluster.holder(each)}:{each.replace(':', '%3a')}" for each in self.names[1:]])
        for each in self.names:
            self.expect(self.redlock("run", "--try", each, "--", "true"), 75)
        process.stdin.close()
        self.assertEqual(process.wait(LIMIT), 1)
        for each in self.names:
            self.assert_free(each)

    def test_takes_none_if_one_is_held(self):
        self.take(self.names[1])
        result = self.expect(self.redlock("run", "--try", *self.names, "--", "true"), 75, f"'{self.names[1]}': held by")
        self.assertIn("--wait", result.stderr)
        self.assert_free(self.names[0])
        self.expect_json_error(self.redlock(*PATIENT, "--json", "run", "--wait", "2s", "--ttl", "30s", *self.names, "--", "true"), 75, "contended")

    def test_names_in_other_orders_do_not_deadlock(self):
        one, two, three = self.names
        orders = [(one, two), (two, three), (three, one), (three, two, one)] * 2
        processes = [self.start(*PATIENT, "run", *order, "--", "true") for order in orders]
        for process in processes:
            self.assertEqual(process.wait(LIMIT), 0, process.stderr.read())

    def test_a_lost_lock_ends_the_command(self):
        process = self.start("run", "--ttl", "3s", *self.names, "--", "sh", "-c", "echo on; sleep 60")
        self.assertEqual(process.stdout.readline(), "on\n")
        for node in self.cluster.nodes:
            node.command("SET", f"lock:{self.names[2]}", "another", "PX", "60000")
        self.assertEqual(process.wait(LIMIT), 76, process.stderr.read())
        self.assert_free(self.names[0])

    def test_an_interrupted_wait_holds_nothing(self):
        self.take(self.names[0])
        process = self.start("run", *self.names, "--", "true")
        eventually(lambda: self.cluster.nodes[0].command("EXISTS", f"redlock:line:lock:{self.names[0]}"), "it waits")
        process.send_signal(signal.SIGTERM)
        self.assertEqual(process.wait(LIMIT), 128 + signal.SIGTERM)
        for each in self.names[1:]:
            self.assert_free(each)

    def test_a_lock_inside_is_refused_for_each_name(self):
        for each in self.names:
            with self.subTest(name=each):
                inner = self.redlock("run", *self.names, "--", PROGRAM, "run", "another", each, "--", "true")
                self.expect(inner, 64, f"'{each}'", "deadlock")

    def test_inspect_shows_each_name(self):
        self.take(self.names[0])
        result = self.expect(self.redlock("inspect", *self.names), 0)
        for each in self.names:
            self.assertIn(each, result.stdout)


if __name__ == "__main__":
    main()
