"""Traffic that is not meant for locks is logged, or refused with --keys."""

from agent_client import EXTEND, RELEASE, AgentTest, Refusal, support, take


class Keys(AgentTest):
    def log_after(self, commands: list[list[str]], *options: str) -> list[str]:
        agent, port = self.agent(*options)
        client = self.connect(port)
        for arguments in commands:
            self.assertNotIsInstance(client.ask(*arguments), Refusal)
        agent.terminate()
        assert agent.stderr is not None
        return agent.stderr.read().splitlines()

    def test_cache_and_counter_are_reported_once_each(self) -> None:
        lines = [f"SETEX session:{'0' * 30}secret 20 secret", "SET page html EX 20", "INCRBY logins 1", "INCR views"]
        cache, counter = self.log_after([line.split() for line in lines])
        self.assertRegex(cache, "SETEX 'session:.*cache.*--keys")
        self.assertNotIn("secret", cache)
        self.assertRegex(counter, "INCR 'logins'.*counter.*fencing token")

    def test_plain_set_is_reported_unless_its_key_is_listed(self) -> None:
        commands = [["SET", self.name, "NX", "EX", "20"]]
        self.assertEqual(len(self.log_after(commands)), 1)
        self.assertEqual(self.log_after(commands, "--keys", "*"), [])

    def test_locks_are_not_reported(self) -> None:
        lines = [
            "SET a me px 25000 nx",
            "SET a me XX EX 25",
            "SET a me IFEQ me EX 25",
            "WATCH a",
            "MULTI",
            "SETEX a 25 me",
            "EXEC",
        ]
        scripts = [["EVAL", script, "1", "a", "me", "25000"] for script in (EXTEND, RELEASE)]
        self.assertEqual(self.log_after([line.split() for line in lines] + scripts), [])

    def test_commands_on_other_keys_are_refused(self) -> None:
        client = self.connect(self.agent("--keys", "lock:*", "--keys", "job-[0-9]")[1])
        self.assertEqual([client.ask("SELECT", "1"), take(client, "lock:a"), take(client, "job-1")], ["OK"] * 3)
        for line in (
            "SET job-10 me NX EX 25",
            "GET other",
            "DEL lock:a other",
            "MSETNX lock:b me other me",
            "INCRBY other 1",
            "HSET other me 1",
            "BLPOP lock:b other 1",
            "REDLOCK.ACQUIRE lock:b 20000 AND other",
            "REDLOCK.INSPECT other",
        ):
            self.assertIn("NOPERM", str(client.ask(*line.split())), line)
        self.assertEqual(client.ask("MGET", "lock:a", "lock:b"), ["me", None])
        self.assertIsNone(client.ask("BLPOP", "lock:b", "0.01"))
        self.assertIsNone(client.ask("GET", "__Booksleeve_TieBreak"), "StackExchange.Redis reads it when it connects")

    def test_script_or_transaction_with_another_key_changes_nothing(self) -> None:
        client = self.connect(self.agent("--keys", "mine")[1])
        script = "redis.call('set', KEYS[1], 'me', 'NX', 'EX', 25) redis.pcall('get', 'undeclared') return 1"
        self.assertIn("NOPERM", client.ask("EVAL", script, "1", "mine").text)
        for lines in (["MULTI", "SET mine me NX EX 25", "GET other"], ["WATCH other", "MULTI", "SET mine me NX EX 25"]):
            self.assertIn("NOPERM", str([client.ask(*line.split()) for line in lines]))
            self.assertIn("EXECABORT", client.ask("EXEC").text)
        self.assertEqual(client.ask("EXISTS", "mine"), 0)
        self.assertEqual(client.ask("EVAL", "return redis.call('publish', KEYS[1], '')", "1", "channel"), 0)

    def test_empty_pattern_is_a_usage_error(self) -> None:
        self.expect(self.redlock("agent", "--listen", "127.0.0.1:0", "--keys", ""), 64, "--keys")


if __name__ == "__main__":
    support.main()
