"""nginx, which spreads the requests over the instances."""
import os
from collections.abc import Sequence
from pathlib import Path

from shared.ports import free_port, listens
from shared.processes import Process, need

TEMPLATE = Path(__file__).with_name("nginx.conf")


class Balancer:
    def __init__(self, data: Path, logs: Path, instances: Sequence[int]) -> None:
        self.port = free_port()
        text = TEMPLATE.read_text(encoding="utf-8")
        for name, value in {
            "USER": "user root;" if os.getuid() == 0 else "",  # nginx would change to a user who cannot write here
            "DATA": str(data),
            "PORT": str(self.port),
            "SERVERS": " ".join(f"server 127.0.0.1:{port} max_fails=3 fail_timeout=1s;" for port in instances),
        }.items():
            text = text.replace(f"@{name}@", value)
        config = logs / "nginx.conf"
        config.write_text(text, encoding="utf-8")
        nginx = need("nginx", "install it: apt-get install nginx", "/usr/sbin")
        self._process = Process([nginx, "-e", "stderr", "-c", config], logs / "nginx.log")

    def start(self) -> None:
        self._process.start()
        self._process.wait_ready(lambda: listens(self.port))

    def end(self) -> None:
        self._process.end()
