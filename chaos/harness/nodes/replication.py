"""What a master shows about its replicas. The harness reads it by itself, to know when the node should vote."""

import re

RECORD = "redlock:replicas"
MAX_LAG_S = 2


def followers(info: dict[str, str]) -> int:
    links = (re.search(r"port=[1-9]\d*,state=online,.*lag=(-?\d+)", text) for name, text in info.items() if name[5:].isdigit())
    return sum(int(link[1]) <= MAX_LAG_S for link in links if link)


def recorded(record: str | None) -> int:
    return int(record.split()[1]) if record else 0


def lacks_replicas(info: dict[str, str], record: str | None) -> bool:
    return 2 * followers(info) < recorded(record)
