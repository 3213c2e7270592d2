"""Starts chaos_proxy, which simulates a bad network before a node, and sends it commands. Each node has its own proxy
process, which has one port (listener) for each client process."""
import asyncio
import json

from .child import Broken, spawn

TIMEOUT_S = 10


class Proxy:
    def __init__(self, program, upstream, listeners, seed, host="127.0.0.1"):
        self.host = host
        self._argv = [program, "--upstream", upstream, "--seed", str(seed)]
        for _ in range(listeners):
            self._argv += ["--listen", f"{host}:0"]
        self.ports = []
        self._turn = asyncio.Lock()

    async def start(self):
        self._process = await spawn(self._argv, stdin=asyncio.subprocess.PIPE, stdout=asyncio.subprocess.PIPE)
        self.ports = (await self._answer())["ports"]

    async def _answer(self):
        try:
            line = await asyncio.wait_for(self._process.stdout.readline(), TIMEOUT_S)
        except asyncio.TimeoutError:
            raise Broken(f"{self._argv[0]} did not answer within {TIMEOUT_S} s") from None
        if not line:
            raise Broken(f"{self._argv[0]} ended with {await self._process.wait()}")
        answer = json.loads(line)
        if not answer["ok"]:
            raise Broken(f"{self._argv[0]}: {answer['error']}")
        return answer

    async def tell(self, command, listener=None):
        """Sends a command, and returns the proxy's counters after it. Without `listener`, the command applies to all
        clients."""
        async with self._turn:
            arguments = command if listener is None else f"listener {listener} {command}"
            self._process.stdin.write(arguments.encode() + b"\n")
            return await self._answer()

    async def end(self):
        if self._process.returncode is None:
            self._process.stdin.close()
            try:
                await asyncio.wait_for(self._process.wait(), TIMEOUT_S)
            except asyncio.TimeoutError:
                self._process.kill()
                await self._process.wait()
