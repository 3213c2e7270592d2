"""The set `agent` of bench/run: clients of other languages with the five nodes themselves, and through `redlock agent`. The
processor time of the agent counts for its clients. They use its Unix socket, as docs/use/agent.md recommends."""
import json
import os
import shutil
import socket
from pathlib import Path
from typing import Any

from shared.processes import Failed, Process, output

from .clients import Peer, by_turns, ready, settle, summary
from .nodes import Nodes
from .peers import GUARDED_TTL_MS
from .processes import folder

PAIRS = 200
TTL_MS = 1500  # the agent adds a little, and GUARDED_TTL_MS is the most
TICKS = os.sysconf("SC_CLK_TCK")


def program_of(run: Any) -> Path:
    return run.programs["bench_redlock"].parents[1] / "src/cli/redlock"


class Agent:
    def __init__(self, program, nodes):
        if not program.exists():
            raise Failed(f"{program} is missing; build the target redlock_program")
        place = folder()
        self.path = f"{place}/agent.sock"
        self._urls = [f"redis://127.0.0.1:{port}" for port in nodes.ports]
        self._program = [program, "--nodes", ",".join(self._urls), "--deployment", "bench", "--max-ttl", f"{GUARDED_TTL_MS}ms"]
        self._server = Process([*self._program, "agent", "--listen", f"unix:{self.path}"], place / "agent.log")
        self._server.start()
        self._server.wait_ready(self._grants, "redlock agent gives no lock")

    def await_all_nodes(self) -> None:
        """A first lock shows only that a majority has settled."""
        for url in self._urls:
            output([*self._program, "probe", url, "--wait", "20s"])

    def _grants(self):
        """New nodes settle first."""
        try:
            with socket.socket(socket.AF_UNIX) as client:
                client.settimeout(10)
                client.connect(self.path)
                client.sendall(b"SET ready v NX PX 100\r\n")
                return client.recv(100) == b"+OK\r\n"
        except OSError:
            return False

    def cpu_us(self):
        fields = Path(f"/proc/{self._server.process.pid}/stat").read_text(encoding="ascii").rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / TICKS * 1e6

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
        run.say("without RedLock.net: there is no dotnet")
        return {}
    project = Path(__file__).resolve().parents[1] / "peers/dotnet/Peer.csproj"
    place = run.programs["bench_redlock"].parents[1] / "bench-dotnet"
    output(["dotnet", "build", project, "-c", "Release", "--nologo", "-p:RestoreLockedMode=true", "--artifacts-path", place,
            "--disable-build-servers"], timeout=300)
    return {"redlocknet": Peer("redlocknet", "NuGet: RedLock.net", ["dotnet", place / "bin/Peer/release/Peer.dll"])}


def agent(run):
    nodes = Nodes(5)
    served = Agent(program_of(run), nodes)
    clients = {**run.npm.peers(), **dotnet(run)}
    drivers = {"library": run.peers["guarded"].start("times", nodes.ports, workers=1, warm=20),
               "agent-library": Through(run.peers["floor"].start("times", [], node=served.path, workers=1, warm=20, ttl=TTL_MS), served)}
    for name, peer in clients.items():
        drivers[name] = peer.start("times", nodes.ports, ttl=TTL_MS)
        drivers[f"agent-{name}"] = Through(peer.start("times", [], node=served.path, ttl=TTL_MS), served)
    ready(drivers)
    settle()
    pairs = max(2, round(PAIRS * run.scale))
    batches = by_turns(drivers, run.rounds, lambda _: pairs, run.progress("five nodes"))
    for driver in drivers.values():
        driver.end()
    served.stop()
    nodes.stop()
    titles = {"library": "C++: the library", "agent-library": "C++: SET and a script through the agent"}
    for name, peer in clients.items():
        titles |= {name: peer.title, f"agent-{name}": f"{peer.title}, through the agent"}
    rows = [{"name": name, "title": titles[name],
             **summary(batches[name], batches[name.removeprefix("agent-")])} for name in drivers]
    for row in rows:
        both = row["acquire_us"]["p50"] + row["release_us"]["p50"]
        ratio = f"{row['ratio']['pair']:.2f}" if row["name"].startswith("agent-") else ""
        run.say(f"| {row['title']} | {both / 1000:.2f} ms | {row['cpu_us'] / 1000:.2f} ms | {ratio} |")
    return {"rows": rows}
