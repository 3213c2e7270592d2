"""The lock of the Python package redis; with the argument `django`, as django-redis makes it. test_clients.py says what the
lines on standard input and output mean."""
import sys
from collections.abc import Callable

import redis
from orders import serve
from redis.exceptions import LockError
from redis.lock import Lock


def release(lock: Lock) -> bool:
    try:
        lock.release()
    except LockError:
        return False
    return True


class Python:
    """By default, a lock has no end."""

    def __init__(self, make: Callable[..., Lock]) -> None:
        self.make = make
        self.held: dict[str, Lock] = {}

    def lock(self, name: str, ttl: int, wait: int) -> bool:
        self.held[name] = self.make(name, timeout=ttl / 1000) if ttl else self.make(name)
        return self.held[name].acquire(blocking=wait > 0, blocking_timeout=wait / 1000 or None)

    def extend(self, name: str, ttl: int) -> bool | None:
        try:
            return self.held[name].extend(ttl / 1000, replace_ttl=True)
        except LockError:
            return False

    def release(self, name: str) -> bool:
        return release(self.held[name])

    def release_other(self, name: str) -> bool:
        other = self.make(name)
        other.local.token = b"somebody else"
        return release(other)


def serve_django(port: int) -> None:
    from django.conf import settings
    from django.core.cache import cache

    settings.configure(CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": f"redis://127.0.0.1:{port}"}})
    serve(Python(cache.lock), key=lambda name: str(cache.make_key(name)))


if sys.argv[1] == "django":
    serve_django(int(sys.argv[2]))
else:
    serve(Python(redis.Redis(port=int(sys.argv[1])).lock))
