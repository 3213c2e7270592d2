"""Changes to the released tests, where they rely on what is not promised. All else in such a test must still pass."""

from pathlib import Path

# A lock is free once its keys have expired on a majority. The other keys may live a moment longer.
EXPIRED = (
    "tests/cli/test_run.py",
    "self.assertNotIn(token, self.cluster.owners(self.name))",
    "self.assertLess(self.cluster.owners(self.name).count(token), 3)",
)
# For each released version: the file, a text in it, and what replaces that text.
ADAPTATIONS = {
    "4ac4e93": [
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
    ],
    "1bb6698": [EXPIRED],
}


def adapted(version: str, file: Path, text: str) -> str:
    """Returns the text of a released file with its changes."""
    for name, old, new in ADAPTATIONS.get(version, []):
        if file.match(name):
            if old not in text:
                raise ValueError(f"{name} of {version} does not contain {old!r}")
            text = text.replace(old, new)
    return text
