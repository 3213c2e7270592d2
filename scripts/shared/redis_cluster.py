"""A real Redis Cluster of plain processes on loopback, for tests, chaos runs and benchmarks.

    with Cluster(masters=3, replicas=1) as cluster:
        tag = cluster.tags()[0]
        cluster.fail_over(cluster.replica_of(cluster.owner(tag)))

The servers end with the thread that started them, even if its process is killed. All calls block, and each has its own
connection, so any thread may make them."""

import binascii
import contextlib
import itertools
import shutil
import tempfile
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from pathlib import Path

from .polling import LIMIT, poll
from .ports import free_port
from .processes import Failed
from .redis_server import HOST as HOST, RedisServer, cluster_options  # noqa: F401
from .resp import RedisError

SLOTS = 16384


class ClusterError(Failed):
    """The cluster is not in the expected state."""


def slot_of(tag: str) -> int:
    return binascii.crc_hqx(tag.encode(), 0) % SLOTS


def wait_until(holds: Callable[[], object], what: str, timeout: float = LIMIT) -> None:
    """Waits until `holds` returns a true value. An error of a server counts as false."""
    last = ""

    def attempt() -> object:
        nonlocal last
        try:
            return holds()
        except (OSError, RedisError, ClusterError) as error:
            last = f"; the last error: {error}"
            return False

    if not poll(attempt, timeout, interval=0.1):
        raise ClusterError(f"waited {timeout:.0f} s in vain until {what}{last}")


@dataclass
class Member:
    """What one server believes of a member of the cluster: a line of CLUSTER NODES."""

    flags: list[str]
    master: str
    epoch: int
    slots: list[range]

    def owns(self, slot: int) -> bool:
        return any(slot in part for part in self.slots)


class Server(RedisServer):
    """A member of the cluster. `settings`, `host` and the ports may be changed before it starts."""

    def __init__(self, program: str, directory: Path, settings: Iterable[str], password: str) -> None:
        super().__init__(directory, *(["--requirepass", password, "--masterauth", password] if password else []))
        self.name, self.settings, self._program = directory.name, list(settings), program
        self.announced_port = self.port
        self.bus_port = self.announced_bus_port = free_port()
        self.id = ""
        self._has_saved = False

    @property
    def address(self) -> str:
        return f"{self.host}:{self.announced_port}"

    def save(self) -> None:
        """Writes a snapshot, which the next start loads."""
        self.call("SAVE")
        self._has_saved = True

    def server_line(self) -> list[str]:
        """Prepares the directory. After kill(), the server comes back as the same member, without its keys unless it has saved them."""
        self.directory.mkdir(parents=True, exist_ok=True)
        if not self._has_saved:
            (self.directory / "dump.rdb").unlink(missing_ok=True)  # a replica stores its first copy there
        self._has_saved = False
        lines = [f"bind {self.host}", f"port {self.port}", f'dir "{self.directory}"', 'save ""', "repl-diskless-sync-delay 0"]
        lines += [f"cluster-port {self.bus_port}", "cluster-allow-replica-migration no"]
        if (self.announced_port, self.announced_bus_port) != (self.port, self.bus_port):
            lines += [f"cluster-announce-ip {self.host}", f"cluster-announce-port {self.announced_port}"]
            lines += [f"cluster-announce-bus-port {self.announced_bus_port}"]
        (self.directory / "redis.conf").write_text("\n".join(lines + self.settings) + "\n", encoding="utf-8")
        return [self._program, str(self.directory / "redis.conf"), *cluster_options(self._program), *map(str, self.options)]

    def wait_up(self) -> None:
        super().wait_up()
        wait_until(lambda: self.call("PING"), f"{self.name} has loaded its data")
        self.id = self.call("CLUSTER", "MYID")

    def view(self) -> dict[str, Member]:
        """Returns the members that this server knows, by id."""
        members = {}
        for arguments in map(str.split, self.call("CLUSTER", "NODES").splitlines()):
            ends = [word.split("-") for word in arguments[8:] if not word.startswith("[")]
            slots = [range(int(end[0]), int(end[-1]) + 1) for end in ends]
            members[arguments[0]] = Member(arguments[2].split(","), arguments[3], int(arguments[6]), slots)
        return members


class Cluster:
    """`masters` masters with equal shares of the slots, and `replicas` replicas of each. `settings` are lines of
    redis.conf. `servers` has the first masters, and then their replicas."""

    def __init__(
        self,
        masters: int = 3,
        replicas: int = 0,
        program: str = "redis-server",
        settings: Iterable[str] = (),
        password: str = "",
        place: Path | None = None,
    ) -> None:
        self._directory = Path(tempfile.mkdtemp(prefix="redlock-cluster-", dir=place))
        self._masters, self._password, lines = masters, password, list(settings)
        directories = [self._directory / f"server-{i + 1}" for i in range(masters * (1 + replicas))]
        self.servers = [Server(program, directory, lines, password) for directory in directories]

    def __enter__(self) -> "Cluster":
        try:
            for server in self.servers:
                server.start()
            self.form()
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def stop(self) -> None:
        for server in self.servers:
            server.kill()
        shutil.rmtree(self._directory, ignore_errors=True)

    def form(self) -> None:
        """Makes a cluster of servers that were just started."""
        for server in self.servers:
            server.wait_up()
        count = self._masters
        for i, server in enumerate(self.servers):
            server.call("CLUSTER", "SET-CONFIG-EPOCH", i + 1)
            if i < count:
                server.call("CLUSTER", "ADDSLOTSRANGE", SLOTS * i // count, SLOTS * (i + 1) // count - 1)
        for one, other in itertools.combinations(self.servers, 2):
            one.call("CLUSTER", "MEET", other.host, other.announced_port, other.announced_bus_port)
        ids = {server.id for server in self.servers}
        wait_until(lambda: all(set(server.view()) == ids for server in self.servers), "the servers know each other")
        for i, server in enumerate(self.servers[count:]):
            server.call("CLUSTER", "REPLICATE", self.servers[i % count].id)
        self.wait_healthy()

    def wait_healthy(self) -> None:
        """Waits until the running servers agree on roles and slots, serve, and have their replicas in step."""
        wait_until(self._healthy, "the cluster is healthy")

    def _healthy(self) -> bool:
        running = [server for server in self.servers if server.up]
        views = [
            [(view[s.id].master, view[s.id].slots, {"fail", "fail?"} & set(view[s.id].flags)) for s in running]
            for view in map(Server.view, running)
        ]
        return (
            all(view == views[0] for view in views)
            and not any(failed for _, _, failed in views[0])
            and all(server.facts("CLUSTER", "INFO")["cluster_state"] == "ok" for server in running)
            and all(server.facts("INFO", "replication").get("master_link_status", "up") == "up" for server in running)
        )

    def url(self, tag: str, login: str = "") -> str:
        """Returns the node's URL, with the first three servers as seeds. `login` is USER:PASSWORD."""
        login = login or (f":{self._password}" if self._password else "")
        seeds = ",".join(server.address for server in self.servers[:3])
        return f"redis+cluster://{login}{'@' if login else ''}{seeds}/{tag}"

    def _view(self, asked: Server | None) -> dict[str, Member]:
        return (asked or next(server for server in self.servers if server.up)).view()

    def masters(self, asked: Server | None = None) -> list[Server]:
        """Returns the servers that own slots, in the view of `asked` or else of the first one that runs."""
        view = self._view(asked)
        return [server for server in self.servers if view[server.id].slots]

    def owner(self, tag: str, asked: Server | None = None) -> Server:
        view = self._view(asked)
        for server in self.servers:
            if view[server.id].owns(slot_of(tag)):
                return server
        raise ClusterError(f"the slot of {tag} has no owner")

    def replica_of(self, master: Server, asked: Server | None = None) -> Server:
        view = self._view(asked)
        for server in self.servers:
            if view[server.id].master == master.id:
                return server
        raise ClusterError(f"{master.name} has no replica")

    def tags(self) -> list[str]:
        """Returns one tag for each master, in the order of masters()."""
        view = self._view(None)
        return [
            next(tag for tag in (f"t{i}" for i in itertools.count()) if view[master.id].owns(slot_of(tag)))
            for master in self.masters()
        ]

    def fail_over(self, replica: Server, how: str = "") -> None:
        """Runs CLUSTER FAILOVER, plain or with FORCE or TAKEOVER, and waits until the replica calls itself a master."""
        replica.call("CLUSTER", "FAILOVER", *how.split())
        wait_until(lambda: replica.view()[replica.id].slots, f"{replica.name} is a master")

    def migration(self, tag: str, target: Server) -> "Migration":
        """Begins to move the slot of `tag` to another master."""
        return Migration(self, slot_of(tag), self.owner(tag), target, self._password)


class Migration:
    """A slot on its way from `source` to `target`, by the steps of `redis-cli --cluster reshard`."""

    def __init__(self, cluster: Cluster, slot: int, source: Server, target: Server, password: str) -> None:
        self.slot, self.source, self.target = slot, source, target
        self._cluster, self._login = cluster, ["AUTH", password] if password else []
        target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source.id)
        source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target.id)

    def keys(self) -> list[str]:
        """Returns the keys that the source still has."""
        return list(self.source.call("CLUSTER", "GETKEYSINSLOT", self.slot, 10000))

    def move(self, keys: list[str]) -> bool:
        """Returns False if none of the keys exists any more."""
        arguments = ["MIGRATE", self.target.host, self.target.port, "", 0, 10000, "REPLACE", *self._login, "KEYS", *keys]
        return bool(keys) and self.source.call(*arguments) == "OK"

    def finish(self) -> None:
        """Moves the remaining keys, and gives the slot to the target."""
        while keys := self.keys():
            self.move(keys)
        others = [server for server in self._cluster.masters(self.target) if server not in (self.source, self.target)]
        for server in (self.target, self.source):
            server.call("CLUSTER", "SETSLOT", self.slot, "NODE", self.target.id)
        for server in others:
            with contextlib.suppress(OSError):  # it learns the owner from the others
                server.call("CLUSTER", "SETSLOT", self.slot, "NODE", self.target.id)

    def abort(self) -> None:
        """Leaves the slot with the source. Keys that have moved stay on the target, where no client finds them."""
        for server in (self.source, self.target):
            server.call("CLUSTER", "SETSLOT", self.slot, "STABLE")
