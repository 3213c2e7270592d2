"""Starts the agents and the client processes of one library in one scenario of test_clients.py."""

import socket
import subprocess
import threading
from contextlib import ExitStack

import support
from client_process import Client
from installed import CLIENTS, environment

STARTING = threading.Semaphore(2)  # to start a client takes most of its CPU time


class Stage(ExitStack):
    def __init__(self, test: support.ProgramTest, kind: str) -> None:
        super().__init__()
        self.test, self.kind, self.entry = test, kind, CLIENTS[kind]
        self.name = f"{test.name}-{kind}"

    def agent(self, *options: str, port: int = 0, plain: bool = False) -> tuple[subprocess.Popen[str], int]:
        """Starts an agent; returns it and its port. A plain agent lacks the option that the library needs after the address."""
        address = f"127.0.0.1:{port}" + ("" if plain or not self.entry.listen else f"?{self.entry.listen}")
        process = self.test.start("agent", *options, "--listen", address)
        self.callback(self.test.end, process)
        return process, int(support.listening_address(process).removeprefix("127.0.0.1:"))

    def client(self, port: int = 0) -> Client:
        """Starts a client, by default with an agent of its own, and waits until it answers."""
        port = port or self.agent()[1]
        with STARTING:  # and `nice`, so that clients which start do not hold up the nodes
            client = Client(self.test, ["nice", *self.entry.command], port, support.environment(**environment()))
            self.callback(client.end)
            client.ask("key", self.name)
        return client

    def command(self, client: Client, *arguments: str) -> object:
        """Sends a command to the client's agent, on a connection of its own."""
        with socket.create_connection(("127.0.0.1", client.port), support.LIMIT) as server, server.makefile("rwb") as stream:
            return support.Node.send(stream, *arguments)

    def time_left(self, client: Client) -> float:
        """The seconds until the lock expires, as the client's agent tells them."""
        return int(str(self.command(client, "PTTL", client.ask("key", self.name)))) / 1000


def log_of(agent: subprocess.Popen[str]) -> str:
    """Stops the agent, and returns what it has logged since it began to listen."""
    assert agent.stderr is not None
    agent.terminate()
    return str(agent.stderr.read())
