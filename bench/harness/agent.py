"""The set `agent` of bench/run: clients of other languages with the five nodes themselves, and through `redlock agent`. The
CPU time of the agent counts for its clients. They use its Unix socket, as docs/use/agent.md recommends."""
import json
import shutil
import socket
from pathlib import Path

from shared.processes import Process, output

from .clients import Peer, by_turns, ready, settle, summary
from .cpu import Metered, cpu_us
from .processes import TIMEOUT_S, directory
from .table import table

PAIRS = 200


class Agent:
    def __init__(self, program, nodes):
        place = directory()
        self.path = f"{place}/agent.sock"
        self._server = Process([program, "--nodes", nodes.urls(), "agent", "--listen", f"unix:{self.path}"], place / "agent.log")
        self._server.start()
        self._server.wait_ready(self._grants, "redlock agent gives no lock")
        self.pid = self._server.process.pid

    def connect(self) -> socket.socket:
        client = socket.socket(socket.AF_UNIX)
        client.settimeout(TIMEOUT_S)
        try:
            client.connect(self.path)
        except OSError:
            client.close()
            raise
        return client

    def _grants(self):
        try:
            with self.connect() as client:
                client.sendall(b"SET ready v NX PX 100\r\n")
                return client.recv(100) == b"+OK\r\n"
        except OSError:
            return False

    def cpu_us(self):
        return cpu_us(self._server)

    def stop(self):
        self._server.kill()


class Through:
    """A driver that uses the agent."""

    def __init__(self, driver, agent):
        self._driver, self._agent = driver, agent
        self.line, self.end = driver.line, driver.end

    def ask(self, pairs):
        before = self._agent.cpu_us()
        batch = json.loads(self._driver.ask(pairs))
        return json.dumps({**batch, "cpu_us": batch["cpu_us"] + self._agent.cpu_us() - before})


def dotnet(run):
    """Builds the client from NuGet. Returns nothing where there is no .NET, and for a brief run."""
    if run.brief:
        return {}
    if not shutil.which("dotnet"):
        run.say("without the clients for .NET: there is no dotnet")
        return {}
    project = Path(__file__).resolve().parents[1] / "peers/dotnet/Peer.csproj"
    place = run.build / "bench-dotnet"
    output(["dotnet", "build", project, "-c", "Release", "--nologo", "-p:RestoreLockedMode=true", "--artifacts-path", place,
            "--disable-build-servers"], timeout=300)
    return {"redlocknet": Peer("redlocknet", "NuGet: RedLock.net", ["dotnet", place / "bin/Peer/release/Peer.dll"], jit=True)}


def agent(run):
    nodes = run.nodes(5)
    served = Agent(run.programs["redlock"], nodes)
    clients = {**run.npm.peers(), **dotnet(run)}
    drivers = {"library": run.peers["callbacks"].start("times", nodes.ports, workers=1, warm=20),
               "agent-library": Through(run.peers["floor"].start("times", [], node=served.path, workers=1, warm=20), served)}
    for name, peer in clients.items():
        drivers[name] = peer.start("times", nodes.ports)
        drivers[f"agent-{name}"] = Through(peer.start("times", [], node=served.path), served)
    drivers = {name: Metered(driver, nodes.servers) for name, driver in drivers.items()}
    ready(drivers)
    settle()
    pairs = max(2, round(PAIRS * run.scale))
    batches = by_turns(drivers, run.rounds, lambda _: pairs, run.progress("five nodes"))
    for driver in drivers.values():
        driver.end()
    served.stop()
    nodes.stop()
    titles = {"library": "C++: the library", "agent-library": "C++: SET and a script, via agent"}
    for name, peer in clients.items():
        titles |= {name: peer.title, f"agent-{name}": f"{peer.title}, via agent"}
    rows = [{"name": name, "title": titles[name],
             **summary(batches[name], batches[name.removeprefix("agent-")])} for name in drivers]
    run.say(table(rows))
    return {"rows": rows}
