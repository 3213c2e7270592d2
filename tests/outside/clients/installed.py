"""The clients of Redis that test_clients.py starts, what is promised of each, and how they are installed."""

import fnmatch
import functools
import math
import os
import shutil
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from client_process import DEBIAN_PYTHON, PYTHON_CLIENT

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[2] / "scripts"))

from shared import registry  # noqa: E402

PACKAGES = Path(os.environ["REDLOCK_CLIENTS_DIR"])  # what npm and dotnet install and build

NO_END = math.inf
MAX_TTL = 30  # seconds; the default of --max-ttl


@dataclass(frozen=True)
class Library:
    """An entry of the tables under "What works" in docs/use/agent.md. table.py prints them."""

    source: str  # the table's first column
    name: str  # with its version; empty if another entry names this client, too
    command: Sequence[str]  # starts the client; the port is added
    ttl: float = 0  # its default, in seconds, or NO_END; 0 if the caller must name one
    needs: str = ""  # if that default exceeds MAX_TTL: the argument or setting that shortens it
    renews: bool = False  # whether it extends a lock by itself, at least one with its default ttl
    hides_errors: str = ""  # if it reports an error like a lock that is held: how an application can tell the difference
    listen: str = ""  # an option that it needs behind the agent's address
    instead: str = ""  # if the agent refuses it: what to use


def npm(name: str) -> list[str]:
    return ["node", str(HERE / "node.cjs"), name]


def dotnet(name: str) -> list[str]:
    return ["dotnet", str(PACKAGES / "dotnet/bin/clients/release/clients.dll"), name]


def script(file: str, *arguments: str) -> list[str]:
    return [{".py": DEBIAN_PYTHON, ".rb": "ruby", ".php": "php"}[Path(file).suffix], str(HERE / file), *arguments]


NPM, NUGET, DEBIAN, REPLAYED = "npm", "NuGet", "Debian", "replayed"
ACQUIRE = "REDLOCK.ACQUIRE"
FENCE = "REDLOCK.FENCE"
PHPREDIS = "errors=unavailable"
DOTNET3 = "dotnet/bin/clients3/release/clients3.dll"
FUSION_CACHE = "ZiggyCreatures.FusionCache.Locking.Distributed.Redis"
MEDUSA = "`@medusajs/locking-redis` 2.25.11"
ERROR_EVENT = "the `error` event"
SPRING_TTL = '`new RedisLockRegistry(factory, "lock", 30_000)`'
LARAVEL_TTL = "`Cache::lock($name, 30)`"
SYMFONY_TTL = "both `new RedisStore($redis, 30)` and `createLock($name, 30)`"
CLIENTS = {
    "npm-ioredis": Library(NPM, "`ioredis` 6.2.0", npm("ioredis"), NO_END, "`set(name, value, 'PX', 30000, 'NX')`"),
    "npm-redis": Library(NPM, "`redis` 6.4.0", npm("redis"), NO_END, "`set(name, value, { PX: 30000, NX: true })`"),
    "npm-redlock4": Library(NPM, "`redlock` 4.2.0", npm("redlock4"), hides_errors="the `clientError` event"),
    "npm-redlock5": Library(NPM, "`redlock` 5.0.0-beta.2", npm("redlock5"), hides_errors=ERROR_EVENT),
    "npm-sesamecare": Library(NPM, "`@sesamecare-oss/redlock` 1.4.0", npm("sesamecare"), hides_errors=ERROR_EVENT),
    "npm-universal": Library(NPM, "`redlock-universal` 0.8.5", npm("universal"), 30, hides_errors="the exception's `cause`"),
    "npm-kit": Library(NPM, "`@redis-kit/lock` 0.1.0-3", npm("kit"), hides_errors="only the agent's log"),
    "npm-redisson": Library(NPM, "`node-redisson` 1.0.4", npm("redisson"), 30, renews=True),
    "npm-simple": Library(NPM, "`simple-redis-mutex` 3.0.0", npm("simple"), 30),
    "npm-medusa": Library(NPM, f"{MEDUSA} (`acquire`)", npm("medusa"), NO_END, "`acquire(keys, { expire: 30 })`"),
    "npm-medusa-execute": Library(
        NPM, f"{MEDUSA} (`execute`)", npm("medusaExecute"), 60, "`execute(keys, job, { expire: 30 })`", renews=True
    ),
    "npm-mutex": Library(NPM, "`redis-semaphore` 6.0.0 (`Mutex`)", npm("mutex"), 10, renews=True),
    "npm-semaphore": Library(NPM, "`redis-semaphore` 6.0.0 (`Semaphore`)", npm("semaphore"), instead=ACQUIRE),
    "npm-multi": Library(NPM, "`redis-semaphore` 6.0.0 (`MultiSemaphore`)", npm("multi"), instead=ACQUIRE),
    "npm-medusa-all": Library(NPM, "", npm("medusaAll"), NO_END),
    "dotnet-stackexchange": Library(NUGET, "`StackExchange.Redis` 2.13.26 (`LockTake`)", dotnet("stackexchange")),
    "dotnet-stackexchange3": Library(NUGET, "`StackExchange.Redis` 3.6.0 (`LockTake`)", ["dotnet", str(PACKAGES / DOTNET3)]),
    "dotnet-redlocknet": Library(
        NUGET, "`RedLock.net` 2.3.2", dotnet("redlocknet"), renews=True, hides_errors="a `Status` of `NoQuorum`"
    ),
    "dotnet-distributedlock": Library(NUGET, "`DistributedLock.Redis` 1.1.1", dotnet("distributedlock"), 30, renews=True),
    "dotnet-semaphore": Library(NUGET, "`DistributedLock.Redis` 1.1.1 (semaphore)", dotnet("semaphore"), instead=ACQUIRE),
    "dotnet-reader": Library(NUGET, "`DistributedLock.Redis` 1.1.1 (reader-writer lock)", dotnet("reader"), instead=ACQUIRE),
    "dotnet-writer": Library(NUGET, "", dotnet("writer"), instead=ACQUIRE),
    "dotnet-freeredis": Library(NUGET, "`FreeRedis` 1.5.5", dotnet("freeredis"), renews=True),
    "dotnet-csredis": Library(NUGET, "`CSRedisCore` 3.8.807", dotnet("csredis"), renews=True),
    "dotnet-fusioncache": Library(NUGET, f"`{FUSION_CACHE}` 2.10.0", dotnet("fusioncache"), 30, renews=True),
    "python": Library(DEBIAN, "`python3-redis`", PYTHON_CLIENT, NO_END, "`lock(name, timeout=30)`"),
    "django": Library(DEBIAN, "`python3-django-redis`", script("python.py", "django"), NO_END, "`lock(name, timeout=30)`"),
    "tooz": Library(DEBIAN, "`python3-tooz`", script("python_tooz.py"), 30, renews=True),
    "ruby": Library(DEBIAN, "`ruby-redis`", script("ruby.rb")),
    "php": Library(DEBIAN, "`php-predis`", script("php.php")),
    "php-laravel": Library(
        DEBIAN, "Laravel on phpredis (`Cache::lock`)", script("laravel.php"), NO_END, LARAVEL_TTL, listen=PHPREDIS
    ),
    "php-funnel": Library(
        DEBIAN,
        "Laravel on phpredis (`Redis::funnel`)",
        script("laravel_funnel.php", "1"),
        60,
        "`releaseAfter(30)`",
        listen=PHPREDIS,
    ),
    "php-symfony": Library(DEBIAN, "Symfony Lock (`acquire`)", script("symfony.php", "exclusive"), 300, SYMFONY_TTL),
    "php-symfony-read": Library(DEBIAN, "Symfony Lock (`acquireRead`)", script("symfony.php", "shared"), instead=ACQUIRE),
    "replayed-spring": Library(REPLAYED, "Spring Integration (`SPIN_LOCK`)", script("replayed.py", "spring"), 60, SPRING_TTL),
    "replayed-spring-pubsub": Library(
        REPLAYED, "Spring Integration (`PUB_SUB_LOCK`)", script("replayed.py", "spring-pubsub"), 60, SPRING_TTL
    ),
    "replayed-redisson": Library(REPLAYED, "Redisson (`RLock`)", script("replayed_redisson.py"), 30, renews=True),
    "replayed-redislock": Library(REPLAYED, "Go's `bsm/redislock`", script("replayed.py", "redislock")),
    "replayed-shedlock": Library(REPLAYED, "ShedLock", script("replayed.py", "shedlock")),
    "replayed-redis-lock": Library(
        REPLAYED, "python-redis-lock", script("replayed_redis_lock.py"), NO_END, "`Lock(client, name, expire=30)`"
    ),
    "replayed-laravel": Library(REPLAYED, "Laravel on Predis", script("replayed.py", "laravel"), NO_END, LARAVEL_TTL),
    "replayed-semaphore": Library(
        REPLAYED, "Redisson (`RSemaphore`)", script("replayed_refused.py", "semaphore"), instead=ACQUIRE
    ),
    "replayed-read": Library(REPLAYED, "Redisson (`RReadWriteLock`)", script("replayed_refused.py", "read"), instead=ACQUIRE),
    "replayed-fenced": Library(REPLAYED, "Redisson (`RFencedLock`)", script("replayed_redisson.py", "fenced"), instead=FENCE),
    "replayed-fair": Library(REPLAYED, "Redisson (`getFairLock`)", script("replayed_refused.py", "fair"), instead=ACQUIRE),
    "replayed-portalocker": Library(
        REPLAYED, "portalocker (`RedisLock`)", script("replayed_refused.py", "portalocker"), instead=ACQUIRE
    ),
}
# The oldest version of a program with which its clients are tested.
OLDEST = {"node": 26, "dotnet": 11}
# The restored packages must be those of packages.lock.json.
DOTNET_OPTIONS = ["-c", "Release", "-v", "quiet", "--nologo", "--disable-build-servers", "-p:RestoreLockedMode=true"]


def environment() -> dict[str, str]:
    """The variables that the clients need."""
    return {"NODE_PATH": str(PACKAGES / "npm/node_modules"), "DOTNET_NOLOGO": "1", "DOTNET_CLI_TELEMETRY_OPTOUT": "1"}


@functools.cache
def left_out(kind: str) -> str:
    """Why this machine cannot run the client; empty if it can."""
    program = CLIENTS[kind].command[0]
    if shutil.which(program) is None:
        return f"{program} is not installed"
    if program not in OLDEST:
        return ""
    needed = OLDEST[program]
    version = subprocess.run([program, "--version"], capture_output=True, text=True, check=True).stdout.strip()
    return "" if int(version.lstrip("v").split(".")[0]) >= needed else f"it needs {program} {needed}, and this is {version}"


def install_npm() -> None:
    """Installs the packages in the versions of package-lock.json, unless they are there."""
    place = PACKAGES / "npm"
    wanted = (HERE / "package-lock.json").read_bytes()
    if (place / "installed").exists() and (place / "installed").read_bytes() == wanted:
        return
    place.mkdir(parents=True, exist_ok=True)
    for name in ("package.json", "package-lock.json"):
        shutil.copy(HERE / name, place)
    # Without --legacy-peer-deps, npm would install all of Medusa.
    options = ["--ignore-scripts", "--legacy-peer-deps", "--no-audit", "--no-fund", "--no-update-notifier"]
    registry.install("npm", ["npm", "ci", *options], cwd=place)
    (place / "installed").write_bytes(wanted)


def chosen() -> list[str]:
    """The clients that REDLOCK_CLIENT names: one, or several by a pattern such as npm-*. By default all."""
    return fnmatch.filter(CLIENTS, os.environ.get("REDLOCK_CLIENT", "*"))


def install() -> None:
    sources = {CLIENTS[kind].source for kind in chosen() if not left_out(kind)}
    if NPM in sources:
        install_npm()
    if NUGET in sources:
        project, place = HERE / "dotnet/clients.csproj", PACKAGES / "dotnet"
        registry.install("NuGet", ["dotnet", "build", project, *DOTNET_OPTIONS, "--artifacts-path", place])
        registry.install("NuGet", ["dotnet", "build", HERE / "dotnet3", *DOTNET_OPTIONS, "--artifacts-path", place])
