"""The set `idle` of bench/run: clients that are connected and have nothing to do. Each has held a lock before. Some have an
observer. Those verify the nodes every second, as a client does while it is used. The others only read the nodes' clocks once
a minute. A node also spends time on a connection that sends nothing at all, so that is measured as the lower bound."""
import contextlib
import json
import resource
import socket
import time

from .clients import ready, settle
from .nodes import Nodes

CLIENTS = 1000  # in one process


def measure(run, nodes, clients, observe, seconds):
    """Starts so many clients, and returns which part of a processor a node needs meanwhile."""
    progress, empty = run.progress(f"{clients} idle clients" + (", observed" if observe else "")), nodes.memory()
    drivers = {f"idle{i}": run.peers["callbacks"].start("idle", nodes.ports, n=min(CLIENTS, clients - i),
                                                        observe=int(observe), prefix=f"idle{observe}{clients}-{i}-")
               for i in range(0, clients, CLIENTS)}
    ready(drivers)
    for place, driver in enumerate(drivers.values()):
        driver.ask("GO", 300)
        progress(place + 1, len(drivers) + 1)
    for driver in drivers.values():
        driver.ask(2000)  # until they rest
    before = nodes.cpu_us()
    for driver in drivers.values():
        driver.tell(round(seconds * 1000))
    used = [json.loads(driver.line(seconds + 60)) for driver in drivers.values()]
    share = (nodes.cpu_us() - before) / max(one["wall_us"] for one in used) / len(nodes.ports)
    memory = (nodes.memory() - empty) / clients / len(nodes.ports)
    for driver in drivers.values():
        driver.end()
    progress(1, 1)
    return {"clients": clients, "observed": observe, "node_share": share, "node_bytes_per_client": memory,
            "client_share": sum(one["cpu_us"] / one["wall_us"] for one in used) / clients}


def silent_connections(nodes: Nodes, count: int, seconds: float) -> float:
    """Returns which part of a processor a single node needs for so many connections that send nothing."""
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    with contextlib.ExitStack() as connections:
        for _ in range(count):
            line = connections.enter_context(socket.create_connection(("127.0.0.1", nodes.ports[0]), 10))
            line.sendall(b"PING\r\n")
            line.recv(100)
        time.sleep(seconds / 10)  # the node first frees the buffers of new connections
        began, before = time.monotonic(), nodes.cpu_us()
        time.sleep(seconds)
        return (nodes.cpu_us() - before) / 1e6 / (time.monotonic() - began)


def idle(run):
    nodes = run.nodes(3, max_clients=12000)
    settle()
    plans = [(5, True, 1), (5, False, 1)] if run.brief else [(200, True, 10), (400, True, 10), (5000, False, 65)]
    cases = [measure(run, nodes, *plan) for plan in plans]
    nodes.stop()
    alone, count = Nodes(1, max_clients=12000), plans[-1][0]
    floor = silent_connections(alone, count, 0.1 if run.brief else 40)
    alone.stop()
    for case in cases:
        kind = "with an observer" if case["observed"] else "idle"
        run.say(f"{case['clients']:>6} clients {kind:<17} {case['node_share'] * 100:6.2f} % of a core on each node, "
                f"{case['node_bytes_per_client'] / 1000:.1f} kB for each")
    run.say(f"{count:>6} connections, no command   {floor * 100:6.2f} % of a core")
    return {"nodes": 3, "cases": cases, "floor": {"connections": count, "node_share": floor}}
