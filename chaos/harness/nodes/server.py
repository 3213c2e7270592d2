"""One redis-server: its directory, its configuration, and the data that it starts with. The classes Processes and
Containers know how to start, kill and pause it."""
import mmap
import shutil
import struct

from shared.polling import poll_async

from ..child import Broken
from ..resp import Redis


class Server:
    def __init__(self, name, directory, host, port):
        self.name, self.directory, self.host, self.port = name, directory, host, port
        self.redis = Redis(host, port)
        self.up = self.frozen = False
        directory.mkdir(parents=True)
        directory.chmod(0o777)  # in a container, the server may run as another user, who must be able to write here
        self._clock_file = open(directory / "clock", "w+b")
        self._clock_file.write(bytes(8))
        self._clock_file.flush()
        self._clock = mmap.mmap(self._clock_file.fileno(), 8)

    # The path of `directory` as the server sees it. A server in a container sees its directory under another path.
    seen_directory = property(lambda self: self.directory)
    bind = "127.0.0.1"

    @property
    def address(self):
        return f"{self.host}:{self.port}"

    def set_clock(self, offset_us):
        """Sets how far the server's wall clock is ahead of the machine's."""
        self._clock[:8] = struct.pack("<q", offset_us)

    def configure(self, append_only=True, extra=()):
        lines = [f"bind {self.bind}", f"port {self.port}", "protected-mode no", f"dir {self.seen_directory}",
                 f"logfile {self.seen_directory}/log", 'save ""', "appendfsync always",
                 f"appendonly {'yes' if append_only else 'no'}", "repl-diskless-sync-delay 0",
                 "repl-ping-replica-period 1", "repl-timeout 5", "shutdown-timeout 1", *extra]
        (self.directory / "redis.conf").write_text("\n".join(lines) + "\n", encoding="utf-8")

    def configure_sentinel(self, lines):
        """Writes the Sentinel's configuration. The Sentinel stores what it learns in the same file."""
        base = [f"bind {self.bind}", f"port {self.port}", "protected-mode no", f"dir {self.seen_directory}",
                f"logfile {self.seen_directory}/log"]
        path = self.directory / "redis.conf"
        path.unlink(missing_ok=True)
        path.write_text("\n".join(base + lines) + "\n", encoding="utf-8")

    def forget(self):
        """Deletes the server's data. Do not call this while the server runs."""
        for path in self.directory.iterdir():
            if path.name.startswith("appendonly"):
                shutil.rmtree(path)
            elif path.suffix in (".rdb", ".aof"):
                path.unlink()

    async def run_id(self):
        return (await self.redis.info("server"))["run_id"]

    async def wait_up(self, timeout=20):
        if await poll_async(self.redis.answers, timeout, interval=0.02):
            return
        log = self.directory / "log"
        said = log.read_text(errors="replace").strip().splitlines()[-1:] if log.exists() else []
        raise Broken(f"{self.name} does not answer at {self.address}; its log ends: {' '.join(said)}")
