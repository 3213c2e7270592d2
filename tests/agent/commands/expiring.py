"""Nodes whose credentials expire, as those of a cloud provider do, and a test of the CLI under load with them."""

import base64
import json
import os
import secrets
import socket
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from agent_client import CLIENT_PASSWORD, AgentTest, support

ADMIN = ("--requirepass", "for-the-test-alone")
LIFETIME = 5  # seconds
ISSUE_EVERY = 0.5


def web_token(expires: float) -> str:
    """Returns a JSON Web Token of about 4 KiB."""
    parts = ({"alg": "none"}, {"groups": secrets.token_hex(1500), "exp": int(expires)}, "signature")
    return ".".join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=") for part in parts)


class TokenService:
    """Issues tokens that are valid for one node and for LIFETIME seconds.

    Each token is a user of its own. Deleting that user ends the connections whose latest login used the token. The
    nodes' files say in turn when it expires: by a time, by the token alone, and not at all.
    """

    def __init__(self, nodes: list[support.Node], directory: str) -> None:
        self.nodes = nodes
        self.directory = directory
        self.command = f'cat {directory}/token-"$REDLOCK_LOGIN_PORT"'
        self.valid: list[tuple[float, str]] = []
        self.expired = 0  # tokens
        self.ended = 0  # connections
        self.over = threading.Event()
        self.issue()
        self.pool = ThreadPoolExecutor(1)
        self.running = self.pool.submit(self.run)

    def issue(self) -> None:
        user, expires = f"user-{secrets.token_hex(8)}", time.time() + LIFETIME
        for index, node in enumerate(self.nodes):
            token = {"user": user, "password": web_token(expires) if index % 3 == 1 else secrets.token_hex(32)}
            assert node.command("ACL", "SETUSER", user, "on", ">" + token["password"], "~*", "&*", "+@all") == "+OK"
            path = f"{self.directory}/token-{node.port}"
            with open(path + ".new", "w", encoding="utf-8") as file:
                json.dump({**token, "expires": expires} if index % 3 == 0 else token, file)
            os.replace(path + ".new", path)
        self.valid.append((expires, user))

    def run(self) -> None:
        while not self.over.wait(ISSUE_EVERY):
            self.issue()
            while self.valid[0][0] <= time.time():
                user = self.valid.pop(0)[1]
                for node in self.nodes:
                    self.ended += node.command("CLIENT", "KILL", "USER", user)
                    node.command("ACL", "DELUSER", user)
                self.expired += 1

    def close(self) -> None:
        self.over.set()
        self.running.result()
        self.pool.shutdown()


class UnderLoad(AgentTest):
    options = ADMIN
    patient = True

    def use_agent(self, port: int, name: str, load: subprocess.Popen[str]) -> int:
        """Takes and releases a lock until `load` ends; returns how often."""
        with socket.create_connection(("127.0.0.1", port), timeout=support.LIMIT) as connection, connection.makefile(
            "rwb"
        ) as stream:
            self.assertEqual(support.Node.send(stream, "AUTH", CLIENT_PASSWORD), "+OK")
            count = 0
            while load.poll() is None:
                count += 1
                self.assertEqual(support.Node.send(stream, "SET", f"{name}-{count}", "mine", "NX", "PX", 20000), "+OK")
                self.assertEqual(support.Node.send(stream, "DEL", f"{name}-{count}"), 1)
            return count

    def check_no_call_fails(self, seconds: int) -> TokenService:
        """Runs a holder, a subscribed waiter, an agent and up to 64 callers at once. Returns the closed service."""
        service = TokenService(self.cluster.nodes, self.directory)
        self.addCleanup(service.close)
        env = self.env(REDLOCK_PASSWORD_COMMAND=service.command, REDLOCK_PASSWORD_REFRESH="1s")
        if self.patient:
            env["REDLOCK_CONNECT_TIMEOUT"] = "20s"
        holder = self.start("run", "--ttl", "9s", "held", "--", "cat", stdin=subprocess.PIPE, env=env)
        self.cluster.held_everywhere("held")
        waiter = self.start("-q", "run", "held", "--", "echo", "my turn", env=env)
        support.eventually(
            lambda: all(" sub=1 " in node.command("CLIENT", "LIST") for node in self.cluster.nodes), "it has subscribed"
        )
        agent = self.start("agent", "--listen", "127.0.0.1:0", *self.password_options(), env=env)
        port = int(agent.stderr.readline().rsplit(":", 1)[1])
        bench = self.start("--json", "bench", "--in-use", "--for", f"{seconds * 1000 // 3}ms", env=env)
        through_agent = self.use_agent(port, "agent", bench)

        output, errors = bench.communicate(timeout=support.LIMIT)
        self.assertEqual((bench.returncode, errors), (0, ""))
        loads = json.loads(output)["loads"]
        self.assertEqual([load["failed"] for load in loads], [0, 0, 0])
        self.assertIsNone(waiter.poll())
        self.assertEqual((holder.communicate("", timeout=support.LIMIT), holder.returncode), (("", ""), 0))
        self.assertEqual((waiter.communicate(timeout=support.LIMIT)[0], waiter.returncode), ("my turn\n", 0))
        self.end(agent)
        service.close()
        self.assertGreater(service.expired, (seconds - LIFETIME) // 2)
        print(
            f"{seconds} s: {service.expired} tokens expired on each node, {service.ended} connections were ended; "
            f"{through_agent} locks through the agent; {output}"
        )
        return service
