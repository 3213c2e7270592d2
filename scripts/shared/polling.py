"""Waits for conditions, so that nothing has to sleep for a fixed time."""

import asyncio
import inspect
import time
from collections.abc import Callable
from typing import TypeVar

LIMIT = 60  # seconds until a wait is a failure
T = TypeVar("T")


def poll(condition: Callable[[], T], limit: float = LIMIT, interval: float = 0.01) -> T:
    """Returns the condition's first true value, or its false value after `limit` seconds."""
    deadline = time.monotonic() + limit
    while not (value := condition()) and time.monotonic() <= deadline:
        time.sleep(interval)
    return value


def eventually(condition: Callable[[], T | None], what: str, limit: float = LIMIT, interval: float = 0.01) -> T:
    """Returns the condition's first true value, or fails the test."""
    if value := poll(condition, limit, interval):
        return value
    raise AssertionError(f"never happened: {what}")


async def poll_async(condition: Callable[[], object], limit: float = LIMIT, interval: float = 0.05) -> bool:
    """Returns whether the condition, which may be a coroutine, became true. Only the pauses count towards the limit."""
    for _ in range(round(limit / interval)):
        value = condition()
        if await value if inspect.isawaitable(value) else value:
            return True
        await asyncio.sleep(interval)
    return False
