"""Changes to the released tests, where they rely on what is not promised. All else in such a test must still pass."""

from pathlib import Path

# A lock is free once its keys have expired on a majority. The other keys may live a moment longer.
EXPIRED = (
    "tests/cli/test_run.py",
    "self.assertNotIn(token, self.cluster.owners(self.name))",
    "self.assertLess(self.cluster.owners(self.name).count(token), 3)",
)
# Messages are not promised. A caller is told who has the lock, and a holder why it has lost it.
TOLD = [
    ("tests/cli/test_errors.py", "wait for it (--wait), or see whose it is with 'redlock inspect'", "wait for it (--wait)"),
    ("tests/cli/test_errors.py", '"refused, held by another token", "redlock inspect"', '"held by somebody else", "(--wait)"'),
    ("tests/cli/test_errors.py", "or somebody broke it; the command was killed; if it was slow nodes, a longer --ttl helps", "break"),
]
# Only a key with a holder's note is trimmed now, so the note must arrive before the clocks are set back.
NOTED = (
    "guard_clock_test.cpp",
    "held.detach();",
    """const std::string note = "redlock:holder:" + held.token().to_string();
    held.detach();
    for (const auto& server : servers) ASSERT_TRUE(eventually([&] { return server->command({"EXISTS", note}) == "1"; }));""",
)
# Settling nodes, here the first three, no longer hand a lock over.
HANDED_OVER = tuple(f'{first}; i < 5; ++i) EXPECT_TRUE(eventually([&] {{ return calls(i, "publish") >= 1' for first in (0, 3))
# --wa has two completions since --wait-settling exists, so the shell rings the bell and appends no space.
COMPLETED = ("test_completion.py", '--try --wait " not in seen', r'--try --wait" not in seen.replace("\a", "")')
# host:port is now short for redis://host:port.
BARE = ("node_url_test.cpp", '{"host:6379", ', '{"host:port", ')
# An adoption lock is left to expire, which the tests before 0.5.0 would count as a key that was left behind.
ADOPTED = (
    "redis_server.cpp",
    "if (server->running()) keys += server->key_count();",
    """if (server->running()) {
      keys += server->key_count();
      for (const char c : server->command({"KEYS", "redlock:adoption:*"})) keys -= c == '\\n' ? 1 : 0;
    }""",
)
# The floor for fencing tokens belongs to no lock, and stays for an hour.
FLOOR = (
    'server->command({"KEYS", "redlock:adoption:*"})',
    'server->command({"KEYS", "redlock:adoption:*"}) + server->command({"KEYS", "redlock:fence:redlock:*"})',
)
# A bare 0 is a duration now. Other numbers still need their unit.
ZERO = [(f'{{"0", "{text}"}}', f'{{"1", "{text}"}}') for text in ("has no unit", "no unit")]
# After a partial break, the advice is to repeat the command as it was typed.
REPEATED = ("2'\", \"'redlock break'\")", '2\'", "repeat")')
IN_ALL_VERSIONS = [FLOOR, *ZERO, REPEATED]
# Assertions on the wording of a message are tolerated (programs.py, released_tests.py). That is not enough where a test
# waits for a message, counts it or branches on it, so these are translated in all versions.
REWORDED = {
    "write lock=table": "use lock=table",
    "the client is shutting down": "the client is closed",
    "; it does not vote for ": "; it will not vote for ",
    ": it was restarted;": ": the node failed over or was restarted;",
    "new TLS keys without an end": "too many TLS key updates",
    "a connection string begins with its host": "a connection string must start with a host",
    "SQLite and other nodes cannot share a lock": "SQLite cannot be combined with other nodes",
    "its memory is full": "the node is out of memory",
    'remedy.find("settled")': 'remedy.find("settling")',
    "mount the folder": "mount the directory",
    "name the server that takes writes": "use the primary server",
    "has just run for too long": "earlier script ran for too long",
    "cannot change in different ways": "cannot be changed in different ways",
    "could change meanwhile": "could change concurrently",
    "other clients have sent so much": "the agent does not have enough buffer space",
    "is not for locks": "is not supported",
    "votes no more": "no longer votes",
    "} clients wait": "} clients are waiting",
    "nobody waits": "no clients are waiting",
    "whose name fits": "matching",
    "nothing is held": "no locks are held",
    "no answer in time": "timed out",
    "has other settings": "has different settings",
    "the former credentials stay in use": "still using the previous credentials",
    "everybody can read it; chmod": "world-readable; run chmod",
    "taken from its holder, who may still believe to have it for": "is revoked; the lease expires in",
    "Delete it at once": "Delete it immediately",
    r"for the last 30s \(max_ttl\) nobody was given a lock on": r"30s \(max_ttl\) no client acquired or extended a lock\s+on",
    "ends every lock": "can revoke every lock",
    "+settles for": "+settling for",
    "vote, and 2 must": "vote, 2 needed",
    r"list of \d": r"scanned at \d",
    "rows on the screen are read again": "visible rows are refreshed",
    "write: -- ": "use: -- ",
    "convert it: ": "convert them, run: ",
    "To make it so: ": "To make it executable: ",
    "no lock can be had": "no lock can be acquired",
    "waits for 'job'": "waiting for 'job'",
    "the command was ended": "the command was terminated",
    "--max-hold 2s is over": "--max-hold limit of 2s was reached",
    "; it is ignored": " (variable ignored)",
}
# Reworded messages that prose.py does not tolerate: the text is too short to be recognized as wording, or part of it looks
# like a fact. These apply only to the Python tests.
RESTATED = {
    "is held by nobody": "is not held",
    "nothing is broken": "was not broken",
    ":1: no '='": ":1: missing '='",
    '":1: prefix: "': '":1: the prefix "',
    "; write nodes = ...": "; did you mean 'nodes'?",
    '"fault:"': '"problem:"',
    "'redlock --help' names those that there are": "see 'man redlock'",
    "write --yes": "pass --yes",
    "are ready already": "are already initialized",
    '"executable?"': '"executable"',
    'assertIn("docs' '/acl.md"': 'assertIn("ACL"',  # in two parts, because that page no longer exists
    'assertIn("docs/operate/acl.md"': 'assertIn("ACL"',
    'f"explains: {self.name}': 'f"NAME\'): {self.name}',
    "'co'; write run, ": "'co'; expected run, ",
    "--conflict-exit-code: '": "--conflict-exit-code: invalid exit code '",
    "--color: 'blue'": "--color: invalid value 'blue'",
    "the look-up of n0": "the lookup of n0",
    "write 1 to 999": "from 1 to 999",
    '", "--node-timeout is 0s': '", "node-timeout is 0s',
    r"(30|2\d)\d\d\dms": r"(30|2\d)s",
    "URL 1 of the list is empty": "the node list is empty",
}
# For each released version: the file, a text in it, and what replaces that text.
ADAPTATIONS = {
    "4ac4e93": [
        # The test's own command misses a signal that arrives just before pause().
        ("tests/cli/test_run.py", "while True: signal.pause()", "import time\nwhile True: time.sleep(0.1)"),
        ("integration/line_test.cpp", *HANDED_OVER),
        NOTED,
        COMPLETED,
        BARE,
        # Later formats store further keys, which these tests would count as keys that were left behind.
        (
            "tests/integration/redis_server.cpp",
            "  return keys;\n}\n\nRedisServers::RedisServers",
            """  for (const char* further : {"redlock:voters", "redlock:holder:*"})
    for (const char c : command({"KEYS", further})) keys -= c == '\\n' ? 1 : 0;
  return keys;\n}\n\nRedisServers::RedisServers""",
        ),
        # The scripts are longer now. Connections that are cut as early as then would hardly carry a lock.
        ("tests/integration/cut_line_test.cpp", "random() % 15000", "random() % 25000"),
        EXPIRED,
        *TOLD,
    ],
    "1bb6698": [
        ("integration/wait_queue_test.cpp", *HANDED_OVER),
        NOTED,
        COMPLETED,
        BARE,
        EXPIRED,
        *TOLD,
        # `redlock run` describes itself at once, and not only with its first extension.
        (
            "tests/cli/test_list.py",
            'lock["holder"] and lock["waiting"] == 1',
            'lock["holder"] and lock["holder"]["held_ms"] > 2000 and lock["waiting"] == 1',
        ),
        # This lock may still be held when the next test asks for the same name.
        ("tests/agent/test_moving.py", '"SET", "k", "v", "NX", "PX", "100"', '"SET", "m", "v", "NX", "PX", "100"'),
        # The agent waits for a client's next try only about twice as long as for its last one.
        (
            "tests/agent/test_more.py",
            "for _ in range(3):\n                self.assertIsNone(client.ask(*words))",
            "for pause in (0, 1.5):\n                time.sleep(pause)\n                self.assertIsNone(client.ask(*words))",
        ),
        # These two commands were refused, and work now as on Redis.
        (
            "tests/agent/test_more.py",
            'self.assertIn("--long-locks", self.connect(port).ask("SET", "long", "me", "NX", "EX", "60").text)',
            'self.assertEqual(self.connect(port).ask("SET", "once-refused", "me", "NX", "EX", "60"), "OK")',
        ),
        (
            "tests/agent/test_more.py",
            'self.assertIn("only that one can change the value", other.ask("SET", "seen", "you", "XX", "PX", "10000").text)',
            'self.assertEqual(other.ask("SET", "seen", "you", "XX", "PX", "10000"), "OK")',
        ),
    ],
    "9174648": [
        ("api/wait_queue_test.cpp", *HANDED_OVER),
        NOTED,
        COMPLETED,
        BARE,
        # -1 is accepted now: it is .NET's value for "not set".
        ("redis_string_test.cpp", "defaultDatabase=-1", "defaultDatabase=-2"),
        # A long lock's keys have their full lifetime now, so no renewal raises it.
        ("agent/test_stores.py", "return lives[-1] > min(lives) + 1000", "return lives[-1] > 500_000"),
        # Clients now repair a stray mark while its node settles. Only afterwards are they refused until `init --heal`.
        (
            "tests/program/cli/test_operating.py",
            '        refusals = (self.redlock("run"',
            '        eventually(lambda: not node.command("EXISTS", "redlock:settling"), "the node has settled")\n'
            '        refusals = (self.redlock("run"',
        ),
    ],
}
# The tests of these versions need only IN_ALL_VERSIONS.
UP_TO_DATE = ("c5f1f9e9", "ae3e9de6", "8de7b938")


def modernized(version: str, file: Path, text: str) -> str:
    for name, old, new in (ADOPTED, *ADAPTATIONS.get(version, [])):
        if file.match(name):
            if old not in text:
                raise ValueError(f"{name} of {version} does not contain {old!r}")
            text = text.replace(old, new)
    for old, new in (REWORDED | RESTATED if file.suffix == ".py" else REWORDED).items():
        text = text.replace(old, new)
    return text


def adapted(version: str, file: Path, text: str) -> str:
    """Returns the text of a released file with its changes."""
    if version not in UP_TO_DATE:
        text = modernized(version, file, text)
    for old, new in IN_ALL_VERSIONS:
        text = text.replace(old, new)
    return text
