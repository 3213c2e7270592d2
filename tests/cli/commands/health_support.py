"""What the tests of `probe` and `--health` share."""

import re
import subprocess
import urllib.error
import urllib.request

from support import LIMIT, Node, OwnNodesTest, free_port

from shared import manual
from shared.polling import poll

WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def label(node: Node) -> str:
    return f"127.0.0.1:{node.port}"


def restart_empty(node: Node) -> None:
    node.kill()
    node.start()


def get(address: str, path: str = "/ready") -> tuple[int, str]:
    try:
        with WITHOUT_PROXY.open(f"http://{address}{path}", timeout=LIMIT) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read().decode()


def becomes(address: str, status: int, *facts: str, path: str = "/ready") -> None:
    answer = (0, "")

    def is_so() -> bool:
        nonlocal answer
        answer = get(address, path)
        return answer[0] == status and all(fact in answer[1] for fact in facts)

    assert poll(is_so), f"{path} never says {status} {facts}; its last answer is {answer}"


class NewNodesTest(OwnNodesTest):
    """Gives each test nodes of its own, which are new. They settle for `max_ttl`."""

    count = 3
    are_new = True
    max_ttl = "1s"

    def setUp(self) -> None:
        super().setUp()
        self.nodes = self.cluster.nodes

    def env(self, **changes: str) -> dict[str, str]:
        return super().env(**{"REDLOCK_MAX_TTL": self.max_ttl, **changes})

    def needs(self, command: str) -> None:
        """Asks for a port that is taken. Only a build that has the command gets as far as to notice that."""
        line = ("--nodes", f"127.0.0.1:{free_port()}", command, "--listen", label(self.nodes[0]))
        result = self.redlock(*line, env=super().env())  # with a login, an agent would first demand a client password
        if "already in use" not in result.stderr:
            self.assert_mentions(result.stderr, f"{command}: ", "rebuild")
            self.skipTest(f"the CLI was built without '{command}'")

    def init(self) -> None:
        self.expect(self.redlock("init", "--force", "--yes"), 0)

    def add_documented_users(self) -> None:
        """Adds `locker` and `doctor`, with the first of their lines that the server takes."""
        lines = [block.code.split()[1:] for block in manual.blocks("docs/operate/acl.md") if block.language == "acl"]
        for node in self.nodes:
            for user in ("locker", "doctor"):
                self.assertTrue(any(node.command("ACL", "SETUSER", *line) == "+OK" for line in lines if line[0] == user))

    def serving(self, *arguments: str, at: str = "127.0.0.1:0") -> tuple[subprocess.Popen[str], str]:
        """Starts a command with --health; returns its process and its address."""
        process = self.start(arguments[0], "--health", at, *arguments[1:])
        for line in process.stderr:
            if found := re.fullmatch(r"redlock: .*http://(\S+)/ready\n", line):
                return process, found[1]
        raise AssertionError(f"{arguments} has ended with {process.wait()}")
