"""Checks how applications use a release beyond its API: with their compiler flags and their own overloads, in exit handlers,
and as services under its systemd unit. What worked with any release from 0.5.0 on must still work."""

from __future__ import annotations

import subprocess
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

from abi import soname
from differences import Difference, report
from headers import PROGRAMS, flag_differences, operation_differences, overload_differences
from versions import FORMAT_6, ROOT, existing, intended_list, is_at_least, parser_for

sys.path.append(str(ROOT / "scripts"))
from shared.certificates import issue, make_ca  # noqa: E402
from shared.polling import eventually  # noqa: E402
from shared.ports import free_port  # noqa: E402
from shared.processes import environment  # noqa: E402
from shared.redis_server import RedisServer  # noqa: E402

RELEASED, REFUSED = "release 0, close 0\n", "release 10, close 10\n"
# Whether the node uses TLS, the steps of exit_handler.c, its output, and whether the lock stays.
EXITS = (
    (False, "handler lock", RELEASED, False),
    (False, "handler openssl lock", RELEASED, False),
    (False, "openssl lock", "", True),
    (True, "handler lock", RELEASED, False),
    (True, "openssl lock handler", RELEASED, False),
    (True, "handler openssl lock", REFUSED, True),
    (True, "threads openssl lock", "threads 1\n", True),  # a thread that outlived OpenSSL could crash
)

# A service with a worker. Each of them records its SIGTERM.
SERVICE = """import os, signal, sys, time
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
worker = os.fork()
open("started", "w")
if signal.sigtimedwait([signal.SIGTERM], 100):
    open("service" if worker else "worker", "w")
if worker:
    time.sleep(float(sys.argv[1]))
    os.kill(worker, signal.SIGKILL)
"""
# Start scripts, and who must get SIGTERM from a stop. A service that is the command has as long as it needs for its worker.
SCRIPTS = {
    "exec": (f"exec {sys.executable} service.py 42", {"service"}),
    "plain": (f"{sys.executable} service.py 1; true", {"service", "worker"}),
    "trap": (f"trap true TERM; {sys.executable} service.py 1", {"service", "worker"}),
    "timeout": (f"trap true TERM; timeout 1h {sys.executable} service.py 1", {"service", "worker"}),
    "forwarding": (f"{sys.executable} service.py 38 & trap 'kill $!; wait' TERM; wait", {"service"}),
}
STOP_TIMEOUT = 45  # seconds; half of the time after which systemd sends SIGKILL


def start_node(stack: ExitStack, work: Path) -> tuple[RedisServer, str]:
    """Also returns its URL for TLS."""
    make_ca(work, "ca")
    certificate, key = issue(work, "ca", "server", "IP:127.0.0.1")
    port = free_port()
    node = RedisServer(
        work, "--tls-port", port, "--tls-cert-file", certificate, "--tls-key-file", key, "--tls-auth-clients", "no"
    )
    stack.callback(node.kill)
    node.start()
    node.wait_up()
    return node, f"rediss://127.0.0.1:{port}"


def exit_differences(node: RedisServer, tls_url: str, include: Path, old: Path, new: Path, work: Path) -> Iterator[Difference]:
    """Runs a binary that was built for the released library with today's, as the manual allows for C."""
    program = work / "exit_handler"
    subprocess.run(["cc", "-I", include, PROGRAMS / "exit_handler.c", old, "-lcrypto", "-o", program], check=True)
    (work / soname(old)).symlink_to(new)
    for tls, steps, output, stays in EXITS:
        nodes = [tls_url, str(work / "ca.crt")] if tls else [node.url(), ""]
        done = subprocess.run(
            [program, *nodes, *steps.split()], env={"LD_LIBRARY_PATH": str(work)}, capture_output=True, text=True, check=False
        )
        result = (done.returncode, done.stdout, node.call("DEL", "lock:job") == 1)
        if result != (0, output, stays):
            yield Difference(f"exit after {steps}{' with TLS' * tls}", f"exit code, output, held: {result}\n{done.stderr}")


def stop_differences(program: Path, node: RedisServer, name: str, work: Path) -> list[Difference]:
    """Runs the command of redlock-run@.service, and stops it as its KillMode does."""
    unit = dict(
        line.partition("=")[::2] for line in (ROOT / "src/cli/units/redlock-run@.service").read_text("utf-8").splitlines()
    )
    assert unit["KillMode"] == "mixed"
    script, expected = SCRIPTS[name]
    (place := work / name).mkdir()
    (place / "service.py").write_text(SERVICE, "utf-8")
    (place / "script").write_text(f"#!/bin/sh\n{script}\n", "utf-8")
    (place / "script").chmod(0o755)
    arguments = unit["ExecStart"].replace("/etc/redlock/run/%i", "./script").replace("%i", name).split()[1:]
    with subprocess.Popen([program, *arguments], cwd=place, env=environment(REDLOCK_NODES=node.url())) as run:
        try:
            eventually((place / "started").exists, "the service starts")
            run.terminate()
            run.wait(2 * STOP_TIMEOUT if name == "exec" else STOP_TIMEOUT)
        except subprocess.TimeoutExpired:
            return [Difference(f"the start script '{name}' does not stop")]
        finally:
            run.kill()
    told = {each for each in ("service", "worker") if (place / each).exists()}
    return [] if told == expected else [Difference(f"with the start script '{name}', SIGTERM reaches {sorted(told)}")]


def main() -> int:
    parser = parser_for(__doc__)
    for option in ("--old-library", "--new-library", "--new", "--headers"):
        parser.add_argument(option, type=existing, required=True)
    options = parser.parse_args()
    if not is_at_least(options.version, FORMAT_6):
        print("only from 0.5.0 on")
        return 0

    old_headers = options.released / "include"
    with ExitStack() as stack:
        work = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="redlock-usage-")))
        node, tls_url = start_node(stack, work)
        subprocess.run([options.new, "init"], env=environment(REDLOCK_NODES=node.url()), check=True)
        pool = stack.enter_context(ThreadPoolExecutor(len(SCRIPTS)))
        stops = [pool.submit(stop_differences, options.new, node, name, work) for name in SCRIPTS]
        found = [
            *flag_differences(old_headers, options.headers),
            *operation_differences(old_headers, options.headers, work),
            *overload_differences(options.headers, options.new_library, work),
            *exit_differences(node, tls_url, old_headers, options.old_library, options.new_library, work),
            *(difference for stop in stops for difference in stop.result()),
        ]
    return report("usage", found, intended_list(options.version))


if __name__ == "__main__":
    sys.exit(main())
