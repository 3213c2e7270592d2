"""A client of the library that sends nothing until a scenario tells it to. It speaks the line protocol of adapters/README.md."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

from ..child import Broken, end, spawn
from .clients import NODE_TIMEOUT, Claims, Config, duration

ANSWER_TIMEOUT_S = 30


class LineClient:
    def __init__(self, c: Any, process: Any) -> None:
        self._c, self._process, self._requests = c, process, 0

    async def gets(self, name: str) -> bool:
        """Tries a lock once, and releases it. The judge checks the claim together with those of the workers."""
        self._requests += 1
        ttl_s = self._c.settings.ttl_s
        answer = await self._ask(f"acquire {self._requests} {name} {round(ttl_s * 1000)} 0", "granted", "failed")
        if answer[0] == "failed":
            return False
        claims = Claims(self._c, ttl_s)
        claim = claims.grant(name, int(answer[3]), fence=int(answer[5]))
        await asyncio.sleep(0.01)
        claims.release(claim)
        claims.close()
        await self._ask(f"release {self._requests}", "released")
        return True

    async def _ask(self, command: str, *answers: str) -> list[str]:
        self._process.stdin.write(f"{command}\n".encode())
        while True:
            try:
                line = await asyncio.wait_for(self._process.stdout.readline(), ANSWER_TIMEOUT_S)
            except asyncio.TimeoutError:
                raise Broken(f"chaos_worker did not answer `{command}` within {ANSWER_TIMEOUT_S} s") from None
            if not line:
                raise Broken(f"chaos_worker exited with {await self._process.wait()} after `{command}`")
            if (words := str(line.decode()).split())[0] in answers:
                return words


@asynccontextmanager
async def line_client(c: Any, config: Config) -> AsyncIterator[LineClient]:
    argv = [c.programs["chaos_worker"], "--line", *config.options(c), "--grace", duration(c.settings.grace_s)]
    argv += ["--min-node-timeout", NODE_TIMEOUT]
    process = await spawn(argv, stdin=asyncio.subprocess.PIPE, stdout=asyncio.subprocess.PIPE)
    try:
        yield LineClient(c, process)
    finally:
        await end(process)
