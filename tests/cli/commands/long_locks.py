"""Stores long locks as agents up to version 0.8 do."""

import secrets
import time
from collections.abc import Sequence
from urllib.parse import quote

from support import Node

HOUR_MS = 3_600_000
VERSION = f"{3:040}"


def store_long_lock(nodes: Sequence[Node], key: str, ttl_ms: int = HOUR_MS) -> list[str]:
    """Returns the keys that each node has got: the lock's, its record and its bucket of the index."""
    token, now = secrets.token_hex(16), int(time.time() * 1000)
    record, bucket = f"redlock:value1:{token}", f"redlock:index1:{int(token, 16) % 1024}"
    for node in nodes:
        node.command("SET", key, token, "PX", ttl_ms)
        node.command("SET", record, f"{0:030}{now:013}{VERSION}s {ttl_ms} 0 {now} 1 1\nme", "PX", 2 * ttl_ms)
        node.command("APPEND", bucket, f"{now + ttl_ms:013} {token} {VERSION} {quote(key, safe=':')}\n")
    return [key, record, bucket]
