"""Starts a Docker engine on machines where none runs. It gets its own namespaces for processes, mounts and network, and
the network has no way out.

When the first process of the namespaces ends, the kernel ends all others, and removes the networks and mounts. So the
cleanup only has to end the engine and remove its control groups. The caller enters the network with join()."""
import asyncio
import ctypes
import os
import subprocess
from pathlib import Path

from shared.processes import need, tied_to_parent

from .child import Failed, output
from .watcher import start_of

CLONE_NEWNET = 0x40000000
# dockerd would otherwise read the machine's daemon.json, and use its containerd and plugins.
HIDE_INSTALLED_DOCKER = ('for path in /etc/docker /run/containerd /run/docker; do '
                         'mkdir -p $path && mount -t tmpfs none $path || exit; done; ')


class House:
    def __init__(self, place: Path):
        self._place = place
        self.socket = place / "docker.sock"
        self.host = f"unix://{self.socket}"
        self.env = {"DOCKER_HOST": self.host, "DOCKER_CONTEXT": ""}  # a context may name another engine
        self.group = f"redlock-chaos-{os.getpid()}"
        self.pid = None

    async def open(self, watcher=None, stays=False):
        if os.geteuid() != 0:
            raise Failed("no Docker engine runs here that you may use, and starting one takes root: start Docker, "
                         "run this as root, or use --processes")
        for program in ("dockerd", "containerd", "ip", "unshare"):
            need(program, "'scripts/setup chaos' installs it; --processes does without containers")
        if watcher:
            watcher.tell(rmdirs=[f"/sys/fs/cgroup/{self.group}", f"/sys/fs/cgroup/*/{self.group}"])
        for driver in ("overlay2", "vfs"):
            if await self._start(driver, watcher, stays):
                return
        said = (self._place / "dockerd.log").read_text(errors="replace").strip().splitlines()[-1:]
        raise Failed(f"dockerd did not start: {' '.join(said)}; --processes does without containers")

    async def _start(self, driver, watcher, stays):
        # With the cgroup driver systemd, the containers would become units of the machine.
        script = (HIDE_INSTALLED_DOCKER +
                  'mount -t proc proc /proc && ip link set lo up && exec dockerd --host "$1" --data-root "$2/docker" '
                  '--exec-root "$2/exec" --pidfile "$2/dockerd.pid" --storage-driver "$3" --cgroup-parent "/$4" '
                  '--iptables=false --ip6tables=false --ip-masq=false --bridge=none --exec-opt native.cgroupdriver=cgroupfs')
        argv = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "sh", "-c", script, "house",
                self.host, str(self._place), driver, self.group]
        with open(self._place / "dockerd.log", "wb") as log:
            # Normally, the kernel ends the Docker engine together with this process. With `stays`, the engine must run
            # on after this process has ended.
            process = subprocess.Popen(argv if stays else tied_to_parent(argv), stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                       start_new_session=True)
        if watcher:
            watcher.tell_of(process.pid)
        self.pid = process.pid
        for _ in range(300):
            if process.poll() is not None:
                return False
            try:
                await output(["docker", "version"], env=self.env)
                return True
            except Failed:
                await asyncio.sleep(0.1)
        process.kill()
        process.wait()
        return False

    def inside(self):
        """Returns the process id of the first process in the engine's namespaces."""
        children = Path(f"/proc/{self.pid}/task/{self.pid}/children").read_text(encoding="ascii").split()
        return int(children[0])

    def join(self):
        """Moves this process, and children that it starts later, into the network of the Docker engine."""
        join_network(self.inside())

    def record(self):
        return {"pid": self.pid, "start": start_of(self.pid), "inside": self.inside(), "socket": str(self.socket),
                "group": self.group}


def join_network(pid):
    with open(f"/proc/{pid}/ns/net", "rb") as network:
        if ctypes.CDLL(None, use_errno=True).setns(network.fileno(), CLONE_NEWNET) != 0:
            raise Failed(f"cannot enter the network of the containers: {os.strerror(ctypes.get_errno())}")
