"""Records the fixtures of a stored format, with the programs of the release that writes it.

    python3 tests/release/stored/record.py 8 build/dev/src/cli/redlock build/dev/tests/release/stored/stored_adopter

A fixture begins with comments that say what it holds. test_stored.py has a check for each kind of entry. So for a new
format, first add its new data to this file, and their check to that one. Never record a released format again.
"""

import argparse
import json
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[2] / "scripts"))

from dumps import DUMPS, Dump, RedisDump  # noqa: E402
from programs import TTL, TTL_MS, Programs  # noqa: E402
from shared import resp  # noqa: E402
from shared.polling import eventually  # noqa: E402
from shared.stores import STORES  # noqa: E402

Entry = dict[str, Any]
FIRST_FORMAT = {"redis": 1, "postgresql": 2, "mariadb": 2, "sqlite": 2, "cluster": 3, "replicated": 8}
LONG_LOCKS: dict[str, list[str]] = {"one-hour": ["EX", "3600"], "no-expiry": []}
LONG_LIST = 50  # holders; the positions of shares are stored from 48 on


def through_cli(format_: int, programs: Programs) -> Iterator[Entry]:
    lease = programs.acquire("counter", "--fence")
    programs.call("release", "counter", lease["token"])
    yield {"kind": "counter", "name": "counter", "fence": lease["fencing_token"], "has_floor": format_ >= 7}

    holder = ({"note": "the note"} if format_ >= 2 else {}) | ({"value": "the value"} if format_ >= 6 else {})
    lease = programs.acquire("held", "--fence", *(word for key, text in holder.items() for word in (f"--{key}", text)))
    yield {"kind": "lock", "name": "held", "token": lease["token"], "fence": lease["fencing_token"], "holder": holder}
    yield {"kind": "detached", "name": "detached", "token": programs.acquire("detached")["token"]}
    if format_ >= 2:
        for name, options in (("readers", ["--shared"]), ("permits", ["--permits", "2"])):
            tokens = [programs.acquire(name, *options, "--note", f"holder {number}")["token"] for number in range(2)]
            yield {"kind": "shares", "name": name, "options": options, "tokens": tokens}
    if format_ >= 6:
        token = programs.acquire("adopted")["token"]
        assert programs.adopt("adopted", token) == "adopted"
        yield {"kind": "adopted", "name": "adopted", "token": token}


def on_redis(format_: int, programs: Programs, dump: RedisDump) -> Iterator[Entry]:
    servers = dump.servers()
    if len(servers) == 1:  # the master with replicas; its fixture is there for the replica record
        return
    if format_ >= 5:  # another client has the only permit on the first node
        other = programs.acquire("reserved", "--permits", "1")["token"]
        for server in servers[1:]:
            keys: list[str] = eventually(lambda: server.call("KEYS", "*lock:reserved"), "the node has the permit")
            server.call("DEL", *keys)
        token = programs.acquire("reserved", "--permits", "1")["token"]
        programs.call("extend", *TTL, "reserved", token)
        yield {"kind": "reservation", "name": "reserved", "token": token, "other": other}
    if format_ >= 7 and type(dump) is RedisDump:
        tokens = [programs.acquire("crowd", "--shared")["token"] for _ in range(LONG_LIST)]
        for server in servers:  # they would triple the fixture's size
            server.call("DEL", *(f"redlock:holder:{token}" for token in tokens))
        yield {"kind": "crowd", "name": "crowd", "first": tokens[0], "last": tokens[-1], "count": LONG_LIST}


def through_agent(format_: int, programs: Programs, agent: resp.Client) -> Iterator[Entry]:
    def ask(*command: object) -> Any:
        reply = agent.ask(*map(str, command))
        assert reply and not isinstance(reply, resp.Refusal), f"the agent answers {command} with {reply}"
        return reply

    token = ask("REDLOCK.ACQUIRE", "leased", TTL_MS)
    yield {"kind": "agent_lease", "name": "leased", "token": token}
    ask("SET", "string", "me", "NX", "PX", TTL_MS)
    if format_ == 2:
        yield {"kind": "without_record", "name": "string", "token": programs.json("inspect", "string")["locks"][0]["owner"]}
        return
    yield {"kind": "string", "name": "string"}
    for name, *command in (("hash", "HINCRBY", "me", 2), ("sorted_set", "ZADD", 7, "me")):
        take = "redis.call(ARGV[2], KEYS[1], ARGV[3], ARGV[4]) return redis.call('pexpire', KEYS[1], ARGV[1])"
        ask("EVAL", f"if redis.call('exists', KEYS[1]) == 1 then return 0 end {take}", 1, name, TTL_MS, *command)
        yield {"kind": name, "name": name}
    if format_ <= 7:  # agents after version 0.8 refuse long locks
        for name, expiry in LONG_LOCKS.items():
            ask("SET", name, "me", "NX", *expiry)
            yield {"kind": "long", "name": name, "expires": bool(expiry)}
    yield {"kind": "incr", "name": "incr", "fence": ask("INCR", "incr"), "has_marker": format_ >= 5}
    if format_ >= 6:
        request = ["REDLOCK.REQUEST", "resumed", "the-id", str(TTL_MS), "RESUME", ""]
        held: list[str] = eventually(lambda: (reply := ask(*request))[0] == "held" and reply, "the request is granted")
        yield {"kind": "ticket", "name": "resumed", "token": held[1], "ticket": held[-1]}
    # These agents take a lock with a value but no record for one of format 2. An extension then adds a record that
    # refers to the value in the holder's note.
    if format_ in (6, 7):
        programs.acquire("noted", "--value", "me")
        ask("EVAL", resp.EXTEND, 1, "noted", "me", TTL_MS)
        yield {"kind": "string", "name": "noted"}


def record(format_: int, programs: Programs, dump: Dump) -> str:
    programs.call("init", "--force", "--yes")
    entries = list(through_cli(format_, programs))
    if isinstance(dump, RedisDump):
        entries += on_redis(format_, programs, dump)
    if format_ >= 2:
        with programs.agent() as agent:
            entries += through_agent(format_, programs, agent)
            agent.ask("GET", "string")  # waits for the writes that follow a reply
    return dump.record("".join(f"-- {json.dumps(entry)}\n" for entry in entries))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("format", type=int)
    parser.add_argument("cli", type=Path)
    parser.add_argument("adopter", type=Path, nargs="?", help="adopter.cpp, linked with the same release")
    options = parser.parse_args()
    if options.format >= 6 and not options.adopter:
        parser.error(f"format {options.format} has adoption locks; name the program stored_adopter after the CLI")
    for name in (name for name, first in FIRST_FORMAT.items() if options.format >= first):
        with tempfile.TemporaryDirectory(prefix="redlock-record-") as directory, ExitStack() as stack:
            store = STORES[name](Path(directory))
            stack.callback(store.end)
            store.start()
            dump = DUMPS[name](store)
            text = record(options.format, Programs(options.cli, options.adopter, store.nodes(), store.directory), dump)
        fixture = HERE / f"format{options.format}" / f"{name}{dump.suffix}"
        fixture.parent.mkdir(exist_ok=True)
        fixture.write_text(text, encoding="utf-8")
        print(fixture)


if __name__ == "__main__":
    main()
