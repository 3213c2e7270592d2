"""Builds deploy/Dockerfile without a registry of images. Debian's packages stand in for the official images."""

from __future__ import annotations

import hashlib
import os
import re
import shlex
import shutil
import subprocess
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

from shared import registry

ROOT = Path(__file__).resolve().parents[2]
DOCKERFILE = ROOT / "deploy/Dockerfile"
BASE = "localhost/debian:test"
REDIS = "localhost/redis:test"
REDLOCK = "localhost/redlock:test"

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or ("/var/cache" if os.geteuid() == 0 else Path.home() / ".cache"))
FRESH_SECONDS = 7 * 24 * 3600  # an older tree is made again, for Debian's security updates
SLIM = [f"--dpkgopt=path-exclude=/usr/share/{name}/*" for name in ("doc", "info", "locale", "man")]
SLIM.append("--dpkgopt=path-include=/usr/share/doc/*/copyright")
PATH = "ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

# As in the official image: the user 999 owns /data, and the entry point runs redis-server as that user.
REDIS_ENTRY = """#!/bin/sh
case $1 in -* | *.conf) set -- redis-server "$@" ;; esac
[ "$1 $(id -u)" != "redis-server 0" ] || set -- setpriv --reuid redis --regid redis --clear-groups "$@"
exec "$@"
"""
REDIS_SETUP = """groupmod --gid 999 redis && usermod --uid 999 --gid 999 redis && install -d -o redis -g redis /data &&
ln -s /usr/bin/redis-check-rdb /usr/local/bin/redis-server &&
printf %s "$1" >/usr/local/bin/docker-entrypoint.sh && chmod 755 /usr/local/bin/docker-entrypoint.sh"""
REDIS_SETTINGS = ["WORKDIR /data", "VOLUME /data", "EXPOSE 6379", 'ENTRYPOINT ["docker-entrypoint.sh"]', 'CMD ["redis-server"]']


def docker(*words: str | Path) -> str:
    done = subprocess.run(["docker", *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode != 0:
        raise RuntimeError(f"docker {words[0]} failed:\n{done.stdout}")
    return done.stdout


def debian_tree(name: str, packages: Sequence[str], *options: str) -> Path:
    """Returns a tar file of a small Debian 12 with these packages. Needs Debian's mirror, unless it is in the cache."""
    words = ["--variant=apt", f"--include={','.join(sorted(set(packages)))}", *SLIM, *options, "bookworm"]
    tree = CACHE / "redlock/images" / f"{name}-{hashlib.sha256(repr(words).encode()).hexdigest()[:12]}.tar"
    if not tree.exists() or time.time() - tree.stat().st_mtime > FRESH_SECONDS:
        tree.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=tree.parent) as directory:
            new = Path(directory, tree.name)
            registry.install("Debian", ["mmdebstrap", "--quiet", *words, new])
            new.rename(tree)
    return tree


def base_tree(packages: Sequence[str] = ()) -> Path:
    """It has all that the Dockerfile would install, so the build needs no network."""
    libraries = re.findall(r'^ARG LIBRARIES="(.*)"', DOCKERFILE.read_text(), re.MULTILINE)[0].split()
    return debian_tree("base", ["passwd", *libraries, *packages])


def redis_tree() -> Path:
    setup = f'--customize-hook=chroot "$1" sh -c {shlex.quote(REDIS_SETUP)} sh {shlex.quote(REDIS_ENTRY)}'
    return debian_tree("redis", ["redis-tools"], setup)


def import_tree(tree: Path, name: str, settings: Sequence[str] = ()) -> None:
    docker("import", *(f"--change={line}" for line in (PATH, *settings)), tree, name)


def build(program: Path, name: str = REDLOCK, base: str = BASE, static: Path | None = None) -> None:
    """Builds the Dockerfile with a program that is already compiled."""
    with tempfile.TemporaryDirectory() as context:
        shutil.copy(program, Path(context, "redlock"))
        if static:
            shutil.copy(static, Path(context, "redlock-static"))
        shutil.copy(ROOT / "LICENSE", context)
        shutil.copy("/usr/share/doc/libhiredis-dev/copyright", Path(context, "LICENSE.hiredis"))  # the CLI contains hiredis
        arguments = [f"--build-arg=BASE={base}", "--build-arg=PROGRAM=redlock"]
        docker("build", "--network=none", "--force-rm", f"--file={DOCKERFILE}", f"--tag={name}", *arguments, context)
