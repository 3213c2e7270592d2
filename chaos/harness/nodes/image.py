"""The Docker image of the nodes. It comes from a registry, if one answers. Otherwise it is built in about a second from
this machine's redis-server and the libraries that it needs."""
import asyncio
import os
import re
import shutil
import subprocess
from pathlib import Path

from ..child import Failed, output

REGISTRY_IMAGE = "redis:7-bookworm"  # must be the Debian version for which the clock shim is built


def libraries(program):
    text = subprocess.run(["ldd", program], check=True, capture_output=True, text=True).stdout
    return sorted(set(re.findall(r"(/\S+) \(0x", text)))


async def provide(docker, place: Path, name: str, ask_registry):
    """Finds the image, or builds it as `name`. Returns its name. `docker(*arguments)` runs the Docker client."""
    if ask_registry:
        try:
            await docker("image", "inspect", REGISTRY_IMAGE)
            return REGISTRY_IMAGE
        except Failed:
            pass
        try:
            await docker("pull", "--quiet", REGISTRY_IMAGE, timeout=60)
            return REGISTRY_IMAGE
        except Failed:
            pass
    return await build(docker, place, name)


async def build(docker, place, name: str):
    found = shutil.which("redis-server")
    if not found:
        raise Failed("redis-server is missing, and no registry has an image; 'scripts/setup run' installs it")
    root = place / "image"
    # In Debian, redis-server is a link to redis-check-rdb. Under that name, the program only checks files. So the copy
    # must be named redis-server.
    program = os.path.realpath(found)
    for source, target in [(program, "/usr/bin/redis-server"), *((path, path) for path in libraries(program))]:
        copy = root / target.lstrip("/")
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(os.path.realpath(source), copy)
    (root / "data").mkdir()
    (root / "tmp").mkdir(mode=0o777)
    archive = place / "image.tar"
    await output(["tar", "-C", root, "-cf", archive, "."])
    await docker("import", "--change", 'ENV PATH=/usr/bin', archive, name)
    await asyncio.to_thread(shutil.rmtree, root)
    archive.unlink()
    return name


def preload(place: Path, shim):
    """Copies the clock shim to a directory that the containers can read. Returns its path in the containers."""
    directory = place / "shim"
    directory.mkdir()
    directory.chmod(0o755)
    shutil.copy(shim, directory / "clock_shim.so")
    return "/shim/clock_shim.so"
