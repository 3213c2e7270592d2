"""The set `latency` of bench/run: the duration of acquire and release. It depends on the number of nodes, the network
delay, the requested features, the interface of the library, TLS, and failed nodes. In each group, all clients run and
take turns."""
from .clients import by_turns, ready, settle, summary
from .cpu import Metered
from .nodes import Delay, Nodes
from .table import table

DELAYS_MS = (0, 0.5, 2, 10)
PAIRS = {0: 100, 0.5: 50, 2: 20, 10: 5}  # pairs per batch: enough to be warm, and short enough for steady conditions
FEW = ("floor", "again", "single", "callbacks", "fenced")
# What happens to the first nodes of these clients.
HURT = {"hung": [Nodes.hang], "dead": [Nodes.kill], "hung_dead": [Nodes.hang, Nodes.kill]}


def group(run, count, delay_ms, peers):
    shared = run.nodes(count)
    own = {name: run.nodes(count, tls=name == "tls") for name in peers if name in (*HURT, "tls")}
    ports = [port for nodes in (shared, *own.values()) for port in nodes.ports]
    proxy = Delay(run.programs["bench_delay_proxy"], delay_ms, ports) if delay_ms else None
    listeners = dict(zip(ports, proxy.ports if proxy else ports))
    drivers = {}
    for name, peer in peers.items():
        nodes, used = own.get(name, shared), 1 if name == "single" else count
        options = {"tls": nodes.ca} if nodes.ca else {}
        driver = peer.start("times", [listeners[port] for port in nodes.ports[:used]], workers=1, warm=5, **options)
        healthy = nodes.servers[len(HURT.get(name, ())):used]
        drivers[name] = Metered(driver, healthy)
    ready(drivers)
    for name, nodes in own.items():
        for i, fault in enumerate(HURT.get(name, ())):
            fault(nodes, i)
    settle()
    pairs = max(2, round(PAIRS[delay_ms] * run.scale))
    title = f"{count} node{'s' if count > 1 else ''}, {delay_ms:g} ms each way"
    batches = by_turns(drivers, run.rounds, lambda name: max(1, round(pairs * peers[name].share)), run.progress(title))
    for driver in drivers.values():
        driver.end()
    for nodes in (shared, *own.values()):
        nodes.stop()
    if proxy:
        proxy.stop()
    members = [{**peers[name].described(), **summary(some, batches["floor"])} for name, some in batches.items()]
    run.say(table(members))
    noise = next((member["ratio"] for member in members if member["name"] == "again"), None)
    return {"nodes": count, "delay_ms": delay_ms, "noise": noise,
            "members": [member for member in members if member["name"] != "again"]}


def latency(run):
    counts = (5,) if run.quick else (1, 3, 5, 7)
    delays = ((0, 2) if run.quick else DELAYS_MS)[:run.most]
    groups = []
    for count in counts:
        wide = count == 5
        for delay_ms in delays:
            peers = run.peers if wide else {name: run.peers[name] for name in FEW}
            if wide:
                peers = {**peers, **run.npm.peers()}
            if count == 1:
                # The client `single` is the same as `floor`, but always uses only one node. Here all clients use one
                # node, so `single` would measure nothing new.
                peers = {name: peer for name, peer in peers.items() if name != "single"}
            groups.append(group(run, count, delay_ms, peers))
    return {"groups": groups, "left_out": run.npm.missing}
