"""The set `storm` of bench/run: many clients lose their connections at the same moment, and then each wants a lock at once. It
measures how long they wait, and how busy the nodes are meanwhile. First the servers close the connections. Then the network is
cut for a while. With TLS there are fewer clients, since their handshakes need much CPU time. The clients share
the processors with the nodes, which therefore run first."""
import json
import threading
import time

from .clients import ready, settle
from .network import Network
from .nodes import Nodes

CLIENTS = 1000  # in one process


def one_storm(run, kind, count, tls, strike):
    """`strike` ends the connections of the nodes that it is given, and returns when the clients can connect again."""
    nodes = run.nodes(3, tls=tls, max_clients=12000)
    settle()
    options = {"tls": nodes.ca} if tls else {}
    drivers = {f"storm{i}": run.peers["callbacks"].start("idle", nodes.ports, n=min(CLIENTS, count),
                                                         prefix=f"storm{i}-", **options) for i in range(0, count, CLIENTS)}
    ready(drivers)
    nodes.put_first()
    progress = run.progress(f"{count} clients, {kind}")
    for driver in drivers.values():
        driver.ask("GO", 300)
    progress(1, 3)
    for driver in drivers.values():
        driver.ask(2000)
    strike(nodes)
    progress(2, 3)
    over, slowest = threading.Event(), []
    watch = threading.Thread(target=lambda: slowest.append(nodes.slowest_answer(over)))
    for driver in drivers.values():
        driver.tell("TAKE")
    watch.start()
    waits = [json.loads(driver.line(120))["wait_us"] for driver in drivers.values()]
    over.set()
    watch.join()
    progress(3, 3)
    for driver in drivers.values():
        driver.end()
    nodes.stop()
    found = {"kind": kind, "clients": count, "wait_us": {name: max(one[name] for one in waits) for name in waits[0]},
             "slowest_answer_ms": slowest[0]}
    run.say(f"{count} clients, {kind}: half had a lock within {found['wait_us']['p50'] / 1000:.0f} ms, all within "
            f"{found['wait_us']['max'] / 1000:.0f} ms; the slowest answer of a node took {slowest[0]:.0f} ms")
    return found


def storm(run):
    count = 10 if run.brief else 2 * CLIENTS
    cases = [one_storm(run, "connections closed", count, False, Nodes.drop_connections)]
    with Network() as network:
        for seconds, tls in ((60, False), (20, True)):
            def cut(_nodes, seconds=1 if run.brief else seconds):
                network.cut()
                time.sleep(seconds)
                network.repair()
            kind = f"network cut for {seconds} s" + (", TLS" if tls else "")
            cases.append(one_storm(run, kind, min(count, 300) if tls else count, tls, cut))
    return {"cases": cases}
