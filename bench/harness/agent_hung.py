"""What a hung node costs the clients of `redlock agent`; promises.py has the bound."""

import socket
import time
from typing import Any

from shared.processes import Failed
from shared.resp import encode

from . import figures
from .agent import Agent
from .nodes import Nodes

TTL_MS = "10000"
EXTEND = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end return 0"
CALLS = {
    "GET": (("GET", "held"), b"$2\r\nme\r\n"),
    "extension": (("EVAL", EXTEND, "1", "held", "me", TTL_MS), b":1\r\n"),
}


def timed(client: socket.socket, arguments: tuple[str, ...], answer: bytes) -> float:
    request = encode(*arguments)
    began = time.perf_counter()
    client.sendall(request)
    if (got := client.recv(1000)) != answer:
        raise Failed(f"redlock agent answers {got!r} to {arguments[0]}")
    return (time.perf_counter() - began) * 1e6


def batch(agent: Agent, count: int) -> dict[str, float]:
    """The median time of each of CALLS, in microseconds."""
    with socket.socket(socket.AF_UNIX) as client:
        client.connect(agent.path)
        timed(client, ("SET", "held", "me", "NX", "PX", "30000"), b"+OK\r\n")
        times = {name: figures.median([timed(client, *call) for _ in range(count)]) for name, call in CALLS.items()}
        timed(client, ("DEL", "held"), b":1\r\n")
    return times


def with_a_hung_node(run: Any, nodes: Nodes) -> tuple[float, str]:
    others = run.nodes(5)
    agents = {"healthy": Agent(run.programs["redlock"], nodes), "hung": Agent(run.programs["redlock"], others)}
    others.hang(1)
    batches: dict[str, list[dict[str, float]]] = {name: [] for name in agents}
    for turn in range(run.rounds * 8):
        for name in sorted(agents, reverse=turn % 2 == 0):
            batches[name].append(batch(agents[name], max(2, round(200 * run.scale))))
    for agent in agents.values():
        agent.stop()
    others.go_on(1)
    others.stop()
    ratios = {call: figures.ratio(*([one[call] for one in batches[name]] for name in ("hung", "healthy"))) for call in CALLS}
    usual = {call: figures.median([one[call] for one in batches["healthy"]]) for call in CALLS}
    return max(ratios.values()), ", ".join(f"{call} {ratios[call]:.2f} of {usual[call]:.0f} us" for call in CALLS)
