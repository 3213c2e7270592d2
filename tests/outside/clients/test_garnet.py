"""Without the guard, locks work on Garnet, also while others wait. Its scripts run in Lua 5.4, and lack redis.set_repl."""

import os
import shutil
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

from shared import registry
from shared.polling import eventually
from shared.ports import free_port, listens

VERSION = "2.2.16"
TOOLS = Path(os.environ["REDLOCK_CLIENTS_DIR"]) / f"garnet-{VERSION}"


def hand_over(redlock: list[str], name: str, options: list[str]) -> None:
    """The holder releases the lock long before its end, and both who wait get it."""

    def call(*arguments: str) -> str:
        return subprocess.run([*redlock, *arguments], stdout=subprocess.PIPE, text=True, check=arguments[0] != "--json").stdout

    token = call("acquire", "--ttl", "30s", name).strip()
    with ExitStack() as stack:
        arguments = [*redlock, "run", "--wait", "20s", *options, name, "--", "true"]
        waiters = [stack.enter_context(subprocess.Popen(arguments)) for _ in range(2)]
        eventually(lambda: '"waiting":2' in call("--json", "inspect", name).replace(" ", ""), "two clients wait")
        call("release", name, token)
    assert [waiter.returncode for waiter in waiters] == [0, 0], name


def hold_many(redlock: list[str]) -> None:
    """Long lists of readers, and batches of fenced locks, have scripts of their own."""
    commands = [["--shared", "readers"]] * 12 + [["--fence", "--max-ttl", "30001ms", "a", "b", "c"]]
    with ExitStack() as stack:
        runs = [[*redlock, "run", "--wait", "3s", *command, "--", "sleep", "11"] for command in commands]
        holders = [stack.enter_context(subprocess.Popen(run)) for run in runs]
    assert [holder.returncode for holder in holders] == [0] * len(commands)


def main() -> int:
    if shutil.which("dotnet") is None:
        print("skipped: dotnet is not installed")
        return 77
    if not (TOOLS / "garnet-server").exists():
        registry.install("NuGet", ["dotnet", "tool", "install", "garnet-server", "--version", VERSION, "--tool-path", TOOLS])
    port = free_port()
    redlock = [os.environ["REDLOCK_PROGRAM"], "--nodes", f"redis://127.0.0.1:{port}", "--no-guard"]
    options = ["--bind", "127.0.0.1", "--port", str(port), "--lua", "--memory", "64m", "--index", "8m"]
    with subprocess.Popen([TOOLS / "garnet-server", *options], stdout=subprocess.DEVNULL) as server:
        try:
            eventually(lambda: listens(port), "Garnet listens")
            hand_over(redlock, "plain", [])
            hand_over(redlock, "fenced", ["--fence"])
            hand_over(redlock, "shared", ["--shared"])
            hand_over(redlock, "permits", ["--permits", "2"])
            hold_many(redlock)
        finally:
            server.kill()
    return 0


if __name__ == "__main__":
    sys.exit(main())
