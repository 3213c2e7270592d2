"""Runs command lines with the released program and with today's, on masters in the same state, and compares exit codes
and JSON.

The command lines come from the scenes next to this file, from the released README and manual page, and from the wrong
usage that the released tests contain. Each scene runs with both programs at the same time.
"""

from __future__ import annotations

import argparse
import functools
import json
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from compare import Call, Comparison, call_of
from differences import Difference, report
from mistakes import asks_strangers
from stalls import run_all
from versions import among_tests, existing, intended_list, is_at_least, parser_for

HERE = Path(__file__).resolve().parent
SHARED = 'source "$COMMON"\n'
PATIENT = "node-timeout = 5s\nconnect-timeout = 20s\n"
LIMIT = 300  # seconds for a scene; only one that hangs takes that long

# support.py from tests/cli/commands starts the masters. It requires this variable, but nothing in this file uses its value.
os.environ.setdefault("REDLOCK_PROGRAM", "redlock")
sys.path.insert(0, str(HERE.parents[1] / "cli" / "commands"))
from support import Cluster, environment  # noqa: E402  # pylint: disable=wrong-import-position


@dataclass(frozen=True)
class Scene:
    name: str
    script: str
    servers: int = 5
    options: tuple[str, ...] = ()


def written_scenes(version: str) -> Iterator[Scene]:
    for path in sorted((HERE / "scenes").glob("*.sh")):
        if path.name == "common.sh":
            continue
        text = path.read_text(encoding="utf-8")
        since = re.search(r"^# since: (\w+)$", text, re.MULTILINE)
        if since and not is_at_least(version, since[1]):
            continue
        servers = re.search(r"^# servers: (\d+)(.*)", text, re.MULTILINE)
        count, options = (int(servers[1]), tuple(servers[2].split())) if servers else (5, ())
        yield Scene(path.stem, text, count, options)


def as_shell(line: str) -> str:
    """Translates the lines of a crontab."""
    return re.sub(r"^([\d*]+ ){5}", "", re.sub(r"^(\w+)=(--.*)", r'\1="\2"', line))


def documented(name: str, blocks: list[str]) -> Scene:
    """Creates a scene, a script that calls the CLI, from the command lines of a page. It uses the test's masters,
    and dummies for the commands that run under a lock."""
    blocks = [block for block in blocks if '"$0"' not in block]  # it would start the whole scene again
    lines = [as_shell(line) for block in blocks for line in block.splitlines() if not re.match(r"(export )?(REDLOCK_NODES|PATH)=", line)]
    commands = SHARED + "for f in report job import move; do printf '#!/bin/sh\\necho report\\n' >$f.sh; chmod +x $f.sh; done\n"
    commands += "make() { :; }; prepare() { :; }; deploy() { :; }; export -f make\nquietly redlock init\n"
    text = commands + "\n".join(lines) + "\n"
    if not lines or "10.0.0" in text:
        sys.exit(f"the command lines of the released {name} are not found, or would ask strange nodes")
    return Scene(name, text.replace("redlock init  ", "redlock --json status  "))


def scenes(released: Path, version: str) -> list[Scene]:
    readme = re.findall(r"```sh\n(.*?)```", (released / "README.md").read_text(encoding="utf-8"), re.DOTALL)
    page = (released / "docs/man/redlock.1").read_text(encoding="utf-8").split(".Sh EXAMPLES")[1]
    examples = [text.replace("\\e\n", "\\\n") for text in re.findall(r"\.Bd -literal.*?\n(.*?)\.Ed", page, re.DOTALL)]
    # The released test_usage.py needs the released support.py, but this process has imported today's. So another
    # process reads the list of wrong command lines. os.fsdecode() keeps words that are invalid UTF-8.
    read = "import json, os, test_usage; print(json.dumps([list(map(os.fsdecode, words)) for words, _ in test_usage.MISTAKES]))"
    directory = among_tests(released, "test_usage.py").parent
    mistakes = json.loads(subprocess.run([sys.executable, "-B", "-c", read], cwd=directory, check=True, text=True,
                                         stdout=subprocess.PIPE).stdout)
    usage = ["redlock " + shlex.join([*json_wanted, *arguments]) for arguments in mistakes if not asks_strangers(arguments)
             for json_wanted in ([], ["--json"])]
    commands = ["", "run", "acquire", "extend", "release", "inspect", "break", "status", "doctor", "init", "config", "completion"]
    usage += [f"redlock {command} --help" for command in commands] + ["redlock --version"]
    usage += [f"redlock completion {shell}" for shell in ("bash", "zsh", "fish")]
    return [Scene("usage", f'{SHARED}export REDLOCK_NODES="$DEAD" OLD_AND_NEW_LIMIT=10\n' + "\n".join(usage) + "\n", 1),
            documented("README", readme), documented("manual page", examples), *written_scenes(version)]


@contextmanager
def dead_ports(count: int) -> Iterator[list[int]]:
    """Reserves ports on which nothing listens, and which no other program can use meanwhile."""
    with ExitStack() as stack:
        sockets = [stack.enter_context(socket.socket()) for _ in range(count)]
        for each in sockets:
            each.bind(("127.0.0.1", 0))
        yield [each.getsockname()[1] for each in sockets]


def calls(scene: Scene, program: Path, released: Path) -> dict[str, Call]:
    """Runs the scene on its own masters. Returns the calls that it made, by command line."""
    place = Path(tempfile.mkdtemp(prefix="redlock-scene-"))
    cluster = Cluster(scene.servers, *scene.options)
    try:
        for directory in ("bin", "records", "work"):
            (place / directory).mkdir()
        shim = f'#!/bin/sh\nexec {shlex.quote(sys.executable)} -IS {shlex.quote(str(HERE / "record.py"))} "$@"\n'
        # Another process writes it. A child of another thread could inherit our descriptor, and exec would fail with ETXTBSY.
        subprocess.run(["install", "-m", "755", "/dev/stdin", place / "bin/redlock"], input=shim, text=True, check=True)
        (place / "patient.conf").write_text(PATIENT)
        (place / "scene.sh").write_bytes(os.fsencode(scene.script))
        usual = {"REDLOCK_NODES": cluster.urls(), "REDLOCK_CONFIG": str(place / "patient.conf")}
        with dead_ports(3) as dead:
            env = environment(
                **usual, PATH=f"{place}/bin:{os.environ['PATH']}", RELEASED=str(released), HOME=str(place),
                COMMON=str(HERE / "scenes/common.sh"),
                DEAD=",".join(f"redis://127.0.0.1:{port}" for port in dead),
                PIDS=" ".join(str(node.process.pid) for node in cluster.nodes),
                OLD_AND_NEW_PROGRAM=str(program), OLD_AND_NEW_RECORDS=str(place / "records"))
            with subprocess.Popen(["bash", place / "scene.sh"], cwd=place / "work", env=env, stdin=subprocess.DEVNULL,
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, start_new_session=True) as process:
                try:
                    process.wait(LIMIT)
                except subprocess.TimeoutExpired as late:
                    raise TimeoutError(f"the scene {scene.name} with {program} did not end within {LIMIT} s") from late
                finally:
                    with suppress(ProcessLookupError):
                        os.killpg(process.pid, signal.SIGKILL)
        names = {f"127.0.0.1:{node.port}": f"node{i}" for i, node in enumerate(cluster.nodes, 1)}
        names |= {f"127.0.0.1:{port}": f"dead{i}" for i, port in enumerate(dead, 1)}
        names |= {str(place): "/scene", str(released): "/released"}
        seen: Counter[str] = Counter()
        found = {}
        for record in sorted((place / "records").iterdir()):
            if not (record / "code").exists():  # the call did not finish
                continue
            call = call_of(record, names, usual)
            seen[call.line] += 1
            found[call.line + (f" (time {seen[call.line]})" if seen[call.line] > 1 else "")] = call
        return found
    finally:
        cluster.close()
        shutil.rmtree(place)


def shown(call: Call) -> str:
    return f"exit code {call.code}\n{call.out[:1500]}{call.err[:500]}".rstrip()


def compared(scene: Scene, options: argparse.Namespace, comparison: Comparison, _: Sequence[str] = ()) -> list[Difference]:
    """Runs the whole scene with both programs at the same time, and returns the differences."""
    with ThreadPoolExecutor(2) as both:
        sides = [both.submit(calls, scene, program, options.released) for program in (options.old, options.new)]
        old, new = (side.result() for side in sides)
    if options.verbose:
        print(*(f"{scene.name}: {line}\n{shown(call)}" for line, call in new.items()), sep="\n", flush=True)
    found = {}
    for line in dict.fromkeys([*old, *new]):
        if line in old and line in new:
            whats = comparison.differences(old[line], new[line])
            detail = f"then: {shown(old[line])}\nnow:  {shown(new[line])}"
        else:  # the scene took another course because of an earlier difference
            whats, detail = [f"run with the {'old' if line in old else 'new'} program only"], ""
        for what in whats:
            what = f"{scene.name}: {line}: {what}".encode(errors="backslashreplace").decode().replace("\n", "\\n")
            found[what] = Difference(what, detail)
    print(f"{scene.name}: {len(old)} calls, {len(found)} differences", flush=True)
    return list(found.values()) if old else [Difference(f"{scene.name}: the scene made no call")]


def main() -> int:
    parser = parser_for(__doc__)
    parser.add_argument("--old", type=existing, required=True, help="the released program")
    parser.add_argument("--new", type=existing, required=True, help="today's CLI")
    parser.add_argument("--verbose", action="store_true", help="print every call and its result")
    parser.add_argument("scene", nargs="*", help="names of scenes (default: all)")
    options = parser.parse_args()

    schema: dict[str, Any] = json.loads((options.released / "docs/redlock.schema.json").read_text(encoding="utf-8"))
    comparison = Comparison(schema)
    jobs = {scene.name: functools.partial(compared, scene, options, comparison)
            for scene in scenes(options.released, options.version)}
    if unknown := set(options.scene) - set(jobs):
        parser.error(f"no such scene: {', '.join(sorted(unknown))}")
    listed = intended_list(options.version)
    found = run_all("commands", {name: jobs[name] for name in options.scene or jobs}, listed)
    return report("commands", found, listed, whole=not options.scene)


if __name__ == "__main__":
    sys.exit(main())
