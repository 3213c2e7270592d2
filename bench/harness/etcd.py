"""Starts three members of etcd on free ports, and builds the driver with etcd's own client for Go."""

import contextlib
import json
import shutil
import time
import urllib.request
from pathlib import Path
from typing import Any

from shared.ports import free_port
from shared.processes import Failed, Process, output

from .clients import Peer
from .processes import directory

SOURCE = Path(__file__).resolve().parents[1] / "peers" / "etcd" / "driver.go"
LIBRARIES = Path("/usr/share/gocode")  # where Debian installs them
MEMBERS = 3


def is_installed() -> bool:
    return bool(shutil.which("etcd") and shutil.which("go")) and (LIBRARIES / "src/go.etcd.io/etcd").is_dir()


def built_driver(place: Path) -> Path:
    go = ["env", "GO111MODULE=off", f"GOPATH={LIBRARIES}", f"GOCACHE={place / 'cache'}", "go"]
    output([*go, "build", "-o", place / "etcd-driver", SOURCE], timeout=900)
    return place / "etcd-driver"


def driver_if_installed(run: Any) -> Path | None:
    if not is_installed():
        run.say("without etcd; 'scripts/setup etcd' installs it")
        return None
    return built_driver(run.programs["bench_redlock"].parent / "etcd")


def version() -> str:
    return "etcd " + str(output(["etcd", "--version"])).split()[2]


class Etcd:
    """`url` is that of the leader, which answers fastest."""

    def __init__(self, syncs: bool) -> None:
        place = directory()
        clients, peers = ([f"http://127.0.0.1:{free_port()}" for _ in range(MEMBERS)] for _ in range(2))
        common = ["--initial-cluster", ",".join(f"m{i}={url}" for i, url in enumerate(peers))]
        common += [] if syncs else ["--unsafe-no-fsync"]
        self.members = []
        for i, (client, peer) in enumerate(zip(clients, peers)):
            own = ["--name", f"m{i}", "--data-dir", place / f"m{i}"]
            own += ["--listen-client-urls", client, "--advertise-client-urls", client]
            own += ["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer]
            self.members.append(Process(["etcd", *own, *common], place / f"m{i}.log"))
            self.members[-1].start()
        self.url = self._leader(clients)

    @staticmethod
    def _leader(urls: list[str]) -> str:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        for url in urls * 100:
            with contextlib.suppress(OSError), opener.open(f"{url}/v3/maintenance/status", b"{}", 5) as answer:
                status = json.load(answer)
                if status.get("leader") == status["header"]["member_id"]:
                    return url
            time.sleep(0.1)
        raise Failed("etcd elects no leader; run it by hand to see why")

    def stop(self) -> None:
        for member in self.members:
            member.kill()


def clusters(run: Any) -> dict[str, tuple[Peer, Etcd]]:
    """Starts one cluster with fsync and one without, and returns each with its client. Empty if etcd is not installed."""
    if not (driver := driver_if_installed(run)):
        return {}
    started = ("etcd", "etcd, with fsync", Etcd(syncs=True)), ("etcd-unsynced", "etcd, no fsync (unsafe)", Etcd(syncs=False))
    return {name: (Peer(name, title, [driver], node=cluster.url), cluster) for name, title, cluster in started}
