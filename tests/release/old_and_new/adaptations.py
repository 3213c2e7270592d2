"""Changes to the released tests, where they rely on what is not promised. All else in such a test must still pass."""

from pathlib import Path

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
    ],
}


def adapt(version: str, files: dict[Path, bytes]) -> None:
    for name, old, new in ADAPTATIONS.get(version, []):
        if old.encode() not in files[Path(name)]:
            raise ValueError(f"{name} of {version} does not contain {old!r}")
        files[Path(name)] = files[Path(name)].replace(old.encode(), new.encode())
