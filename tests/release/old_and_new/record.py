"""Runs in place of `redlock` in the scripts that compare two versions: runs the CLI, forwards its output, and
records the result.

OLD_AND_NEW_PROGRAM is the CLI, OLD_AND_NEW_RECORDS the directory for the records. Each call gets a directory there, with
the files that compare.py reads. With SEND=TERM, the CLI receives that signal as soon as it handles signals,
and with AFTER_OUTPUT=1 not before it has printed something.
OLD_AND_NEW_CLIENT names a client of the agent, which then runs in place of the CLI.

This file imports very little, because the scripts call it hundreds of times.
"""

from __future__ import annotations

import os
import signal
import sys
import time

SIGNALS = {"HUP": 1, "INT": 2, "TERM": 15}
# A program inherits which signals its parent ignores. Python ignores SIGPIPE and SIGXFSZ. A shell ignores SIGINT and
# SIGQUIT for background processes. The CLI must not ignore them, so reset them when it starts.
IGNORED = (2, 3, 13, 25)
LIMIT = "60"  # seconds for one call; a longer one is killed, which counts as a difference


def send_when_handled(pid: int, number: int, output: str) -> None:
    """Waits until the CLI has blocked SIGTERM, which it does to read the signal itself. Then sends the signal.
    If `output` names a file, also waits until that is not empty."""
    while True:
        with open(f"/proc/{pid}/status", encoding="utf-8") as status:
            lines = dict(line.split(":", 1) for line in status)
        is_handled = int(lines.get("SigBlk", "0"), 16) >> (SIGNALS["TERM"] - 1) & 1
        if (is_handled and (not output or os.path.getsize(output) > 0)) or "Z" in lines["State"]:
            os.kill(pid, number)
            return
        time.sleep(0.005)


def main() -> int:
    client = os.environ.get("OLD_AND_NEW_CLIENT", "")
    program = client or os.environ["OLD_AND_NEW_PROGRAM"]
    place = os.path.join(os.environ["OLD_AND_NEW_RECORDS"], f"{time.time_ns()}-{os.getpid()}")
    send = os.environ.pop("SEND", "")
    settings = [f"{name}={value}" for name, value in os.environ.items() if name.startswith("REDLOCK_") or name == "NO_COLOR"]
    os.mkdir(place)
    flags = os.O_WRONLY | os.O_CREAT
    pid = os.posix_spawnp(program, [program, *sys.argv[1:]], os.environ, setsigdef=IGNORED, file_actions=[
        (os.POSIX_SPAWN_OPEN, 1, f"{place}/out", flags, 0o600), (os.POSIX_SPAWN_OPEN, 2, f"{place}/err", flags, 0o600)])
    signal.signal(signal.SIGALRM, lambda *_: os.kill(pid, signal.SIGKILL))
    signal.alarm(int(os.environ.get("OLD_AND_NEW_LIMIT", LIMIT)))
    if send:
        send_when_handled(pid, SIGNALS[send], f"{place}/out" if os.environ.get("AFTER_OUTPUT") else "")
    code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    for name, descriptor in (("out", 1), ("err", 2)):
        with open(f"{place}/{name}", "rb") as file:
            os.write(descriptor, file.read())
    facts = {"client": [client], "words": sys.argv[1:], "settings": settings, "send": [send], "code": [str(code)]}
    for name, words in facts.items():
        with open(f"{place}/{name}", "wb") as file:
            file.write(os.fsencode("\0".join(words)))
    return code if code >= 0 else 128 - code


if __name__ == "__main__":
    sys.exit(main())
