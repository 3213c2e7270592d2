"""What the redis-server on the PATH can do. The tests also run with Redis 6.0, the oldest supported version."""

import enum
import functools
import re
import subprocess
import unittest


class Feature(enum.Enum):
    """Each has a description, and the first version of Redis with it. Valkey and Redict have them all."""

    CHANNEL_PERMISSIONS = "an ACL rule for channels", (6, 2)
    LOADING_INTERVAL = "loading-process-events-interval-bytes", (6, 2)
    PAUSE_WRITES = "CLIENT PAUSE WRITE", (6, 2)
    SENTINEL_ACL = "an ACL on a Sentinel", (6, 2)
    ACL_DRYRUN = "ACL DRYRUN", (7, 0)
    CHANGE_ADDRESS = "CONFIG SET of both bind and port", (7, 0)
    CLUSTER = "redlock on Redis Cluster", (7, 0)  # docs/operate/cluster.md
    DENIED_SUBCOMMANDS = "an ACL rule that denies a subcommand", (7, 0)
    VOLATILE_LRU = "redlock with the policy volatile-lru", (7, 0)  # docs/operate/managed.md


@functools.cache
def server_version() -> tuple[int, int]:
    text = subprocess.run(["redis-server", "--version"], capture_output=True, text=True, check=True).stdout
    found = re.search(r" v=(\d+)\.(\d+)", text)
    assert found, text
    return int(found[1]), int(found[2])


def server_has(feature: Feature) -> bool:
    return server_version() >= feature.value[1]


def skip_without(feature: Feature) -> None:
    """Skips the running subtest or test, or in setUpClass() the class."""
    if not server_has(feature):
        what, (major, minor) = feature.value
        raise unittest.SkipTest(f"{what} needs Redis {major}.{minor}")


def full_access() -> list[str]:
    """Returns the ACL rules for all keys, channels and commands. Redis 6.0 lets every user use all channels."""
    return ["~*", "&*", "+@all"] if server_has(Feature.CHANNEL_PERMISSIONS) else ["~*", "+@all"]
