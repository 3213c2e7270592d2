"""The image of deploy/Dockerfile works with the least permissions, and its build gets all the sources."""

import re
import tempfile
import unittest
from pathlib import Path

from containers import PROGRAM, ROOT, eventually, main, run
from shared import images

CONFINED = ("--read-only", "--cap-drop=ALL", "--security-opt=no-new-privileges", "--network=none")
SHARED = "--volume=sockets:/run/redlock"
FETCH, CONFIGURE = re.findall(r"((?:bash -ec|cmake --preset) .*) &&", images.DOCKERFILE.read_text())
SCRATCH = tempfile.TemporaryDirectory()
SOURCE = Path(SCRATCH.name, "source")  # the files that a build gets


def prepare() -> None:
    images.import_tree(images.base_tree(), images.BASE)
    images.import_tree(images.redis_tree(), images.REDIS, images.REDIS_SETTINGS)
    images.build(PROGRAM)
    # The tests have no route out, so the build's download runs here.
    run("docker", "build", "--tag=sources", "--file=-", ROOT, given="FROM scratch\nCOPY . /source\n")
    run("docker", "cp", run("docker", "create", "sources", "none").strip() + ":/source", SCRATCH.name)
    run("sh", "-c", FETCH, cwd=SOURCE)


def start(name: str, *arguments: str) -> None:
    nodes = ("--volume=node:/node", "--env=REDLOCK_NODES=unix:///node/socket")
    run("docker", "run", "--detach", f"--name={name}", *CONFINED, SHARED, *nodes, images.REDLOCK, *arguments)


def logs(name: str) -> str:
    return images.docker("logs", name)


def setUpModule() -> None:
    server = ("--port", "0", "--unixsocket", "/data/socket", "--unixsocketperm", "777")
    run("docker", "run", "--detach", "--name=node", "--network=none", "--volume=node:/data", images.REDIS, *server)
    eventually(lambda: "ready to accept" in logs("node").lower(), "the node listens")
    start("init", "init", "--force", "--yes")
    assert run("docker", "wait", "init") == "0\n", logs("init")


class Image(unittest.TestCase):
    def test_a_volume_shares_the_agents_socket(self) -> None:
        start("agent", "agent", "--listen", "unix:/run/redlock/agent.sock")
        eventually(lambda: "can connect" in logs("agent"), "the agent listens")
        client = ("docker", "run", "--rm", *CONFINED, SHARED, "--user=1000", "--group-add=65532", images.REDIS, "redis-cli")
        self.assertEqual(run(*client, "-s", "/run/redlock/agent.sock", "SET", "a", "me", "NX", "PX", "1000"), "OK\n")
        run("docker", "stop", "agent")
        self.assertEqual(run("docker", "wait", "agent"), "0\n")

    def test_a_job_is_not_root_and_a_stop_reaches_it(self) -> None:
        start("job", "run", "job", "--", "sh", "-c", "echo as $(id -u):$(id -g); exec sleep 600")
        eventually(lambda: "as 65532:65532" in logs("job"), "the job runs")
        run("docker", "stop", "job")
        self.assertEqual(run("docker", "wait", "job"), "143\n")

    def test_a_program_that_cannot_run_fails_the_build(self) -> None:
        with self.assertRaisesRegex(RuntimeError, "redlock --version"):
            images.build(ROOT / "LICENSE", "localhost/broken")

    def test_the_files_that_a_build_gets_can_be_configured(self) -> None:
        """Compiling them takes minutes. So this runs the commands before that, on this machine."""
        self.assertFalse((SOURCE / ".git").exists())
        run("bash", "-n", "scripts/setup", "scripts/lib/common.sh", cwd=SOURCE)
        run("sh", "-c", CONFIGURE, cwd=SOURCE)
        run("ninja", "-C", "build/install", "-t", "query", "standalone/redlock", cwd=SOURCE)
        (program,) = re.findall(r"--strip (\S+)", images.DOCKERFILE.read_text())
        targets = run("ninja", "-C", "build/install", "-t", "query", "redlock_program", cwd=SOURCE)
        self.assertIn(program.removeprefix("build/install/"), targets.split())


if __name__ == "__main__":
    with SCRATCH:
        main(prepare)
