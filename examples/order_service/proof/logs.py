"""Reads what the instances wrote into their logs."""
import datetime
import re
from collections import Counter
from pathlib import Path

SAVED = re.compile(r"safeguard (\S+) stopped request")


def lines(log: Path) -> list[str]:
    """Reads all at once: each read would wait for the interpreter lock again, behind hundreds of customers."""
    return log.read_text(encoding="utf-8", errors="replace").splitlines(keepends=True)


def caught(folder: Path) -> dict[str, int]:
    """How often each safeguard prevented damage."""
    return dict(Counter(found[1] for log in folder.glob("instance-*.log") for line in lines(log)
                        if (found := SAVED.search(line))))


def selling_since(log: Path, token: str) -> float | None:
    """When the instance read the stock under the lock with this token, in seconds since 1970. None if it has not done
    that yet, or has answered already. The requests of a cohort share a token, so only the last of them counts."""
    request, since = "", None
    for line in lines(log):
        if "acquired after" in line and f"(token {token[:8]}" in line:  # logs show 8 digits of a token
            request, since = line.rpartition("request ")[2], None
        elif request and line.endswith(request):
            if " POST " in line:
                request, since = "", None
            elif " selling to " in line:
                since = datetime.datetime.fromisoformat(line.split()[0]).timestamp()
    return since
