"""Stand-ins for the services of docs/operate/managed.md: a real server with the service's default policy and blocked
commands, behind a proxy that shows only the service's INFO fields. The real services are never contacted."""

import contextlib
import dataclasses
import re
import socket
import threading
from dataclasses import dataclass, field

from shared.redis_server import cluster_options

CACHE = ("--maxmemory", "100mb", "--maxmemory-policy", "volatile-lru")
AWS_BLOCKED = ("bgrewriteaof", "bgsave", "config", "debug", "migrate", "replicaof", "save", "slaveof", "shutdown", "sync")


@dataclass(frozen=True)
class Service:
    blocked: tuple[str, ...] = ("config",)
    options: tuple[str, ...] = CACHE
    shown: str = r"\w+"  # matches the names of the INFO fields that it has
    fixed: dict[str, str] = field(default_factory=dict)
    refusals: dict[str, str] = field(default_factory=dict)  # errors, by a pattern for the start of the command
    barred_in_scripts: tuple[str, ...] = ()

    @property
    def is_sharded(self) -> bool:
        return "--cluster-enabled" in self.options

    def filter(self, command: list[str]) -> list[str]:
        """Returns a command to which the server replies as the service does to this one."""
        for pattern, error in self.refusals.items():
            if re.match(pattern, " ".join(word.replace(" ", "_") for word in command[:3]), re.IGNORECASE | re.DOTALL):
                return ["EVAL", "return redis.error_reply(ARGV[1])", "0", error]
        if command[0] == "EVAL":
            for name in self.barred_in_scripts:  # no script may call MULTI
                command[1] = command[1].replace(f"call('{name}'", "call('MULTI'")
        return command

    def server_options(self) -> list[str]:
        """A blocked command stays available to the test as provider-NAME."""
        return [*self.options, *(word for name in self.blocked for word in ("--rename-command", name, f"provider-{name}"))]

    def info(self, text: str) -> str:
        sections = []
        for title, *lines in map(str.splitlines, text.split("\r\n\r\n")):
            fields = [line.split(":", 1) for line in lines]
            kept = [f"{name}:{self.fixed.get(name, value)}\r\n" for name, value in fields if re.match(f"({self.shown})$", name)]
            if kept or self.shown == Service.shown:
                sections.append(f"{title}\r\n{''.join(kept)}")
        return "\r\n".join(sections)

    def rewrite(self, text: str) -> str:
        """Filters a reply to INFO, and the replies that a script has embedded in a hand-over message."""
        if found := re.fullmatch(r"(txt:|)(# .*)", text, re.DOTALL):
            return found[1] + self.info(found[2])
        return re.sub(r"(?s)\$\d+\r\n(# .*?\r\n)\r\n(?!#)", lambda reply: bulk("$", self.info(reply[1])), text)


def bulk(kind: str, text: str) -> str:
    return f"{kind}{len(text)}\r\n{text}\r\n"


ELASTICACHE = Service(AWS_BLOCKED, fixed={"os": "Amazon ElastiCache", "process_id": "1"})
ELASTICACHE_6 = Service(AWS_BLOCKED, fixed={"redis_version": "6.2.6"})
MEMORYSTORE_REDIS = Service(("acl", "client", "config"))
MEMORYSTORE_VALKEY = Service(
    ("acl", "config"), (*CACHE, "--user", *"default on nopass ~* &* +@all -client +client|id +client|kill".split())
)
# The fields of these three follow INFO output that their users have published.
BASIC = r"redis_version|redis_mode|connected_clients|maxclients|used_memory\w*|evicted_keys|role|cluster_enabled|db\d+"
AZURE_CACHE = Service(("acl", "config"), shown=BASIC + r"|run_id|uptime\w+|maxmemory\w*", fixed={"redis_version": "6.0.14"})
REDIS_ENTERPRISE = Service(
    shown=BASIC + r"|run_id|uptime\w+|connected_slaves|master_repl_offset|repl_backlog\w+",
    # Exact text: the service's reply.
    refusals={"CLUSTER": "ERR command is not allowed"},
    barred_in_scripts=("INFO",),
)
UPSTASH = Service(options=("--maxmemory", "64mb"), shown=BASIC + r"|maxmemory\w*")

SHARDED = (*CACHE, *cluster_options())
# Redis Cloud with clustering, and Azure Managed Redis with the Enterprise policy: a proxy hides the shards.
ENTERPRISE_PROXY = dataclasses.replace(
    REDIS_ENTERPRISE, options=SHARDED, fixed={"redis_mode": "standalone", "cluster_enabled": "0"}
)
# The default of Azure Managed Redis.
ENTERPRISE_OSS_POLICY = dataclasses.replace(
    # Exact text: the service's reply.
    REDIS_ENTERPRISE,
    options=SHARDED,
    refusals={"CLUSTER MYID": "ERR command is not allowed"},
)
# AWS documents its commands, but not its INFO fields. We assume that they reveal nothing about the processes behind it.
ELASTICACHE_SERVERLESS = Service(
    (*AWS_BLOCKED, "keys", "acl"),
    SHARDED,
    shown="redis_version|redis_mode|run_id|role|connected_slaves|cluster_enabled",
    fixed={"run_id": "0"},
    refusals={
        "CLIENT (ID|KILL|LIST|INFO)": "ERR unknown subcommand",
        # Exact text: the service's reply.
        "EVAL(SHA)? [^ ]+ 0$": "ERR Lua scripts without any input keys are not supported.",
    },
    barred_in_scripts=("INFO",),
)
# Its users have reported this limit, which AWS does not document.
SERVERLESS_WITHOUT_TIME = dataclasses.replace(ELASTICACHE_SERVERLESS, barred_in_scripts=("INFO", "TIME"))


class Endpoint:
    """The address of a service. It leads to the server at the port `target`."""

    def __init__(self, service: Service, target: int) -> None:
        self._service, self._target = service, target
        self._clients: list[socket.socket] = []
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def move(self, target: int) -> None:
        self._target = target
        for client in self._clients[:]:
            with contextlib.suppress(OSError):
                client.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                self._clients.append(self._listener.accept()[0])
                threading.Thread(target=self._serve, args=self._clients[-1:], daemon=True).start()

    def _serve(self, client: socket.socket) -> None:
        with client, contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self._target)) as server:
            for connection in (client, server):
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            threading.Thread(target=self._forward_replies, args=(server, client), daemon=True).start()
            with client.makefile("rb") as requests:
                for line in requests:
                    words = [requests.read(int(requests.readline()[1:]) + 2)[:-2].decode("latin-1") for _ in range(int(line[1:]))]
                    words = self._service.filter(words)
                    server.sendall(f"*{len(words)}\r\n{''.join(bulk('$', word) for word in words)}".encode("latin-1"))
            server.shutdown(socket.SHUT_RDWR)

    def _forward_replies(self, server: socket.socket, client: socket.socket) -> None:
        with contextlib.suppress(OSError), server.makefile("rb") as replies:
            for line in replies:
                if re.match(rb"[$=]\d", line):
                    text = replies.read(int(line[1:]) + 2)[:-2].decode("latin-1")
                    line = bulk(chr(line[0]), self._service.rewrite(text)).encode("latin-1")
                client.sendall(line)
        with contextlib.suppress(OSError):
            client.shutdown(socket.SHUT_RDWR)
