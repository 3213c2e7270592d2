"""A small Redis client for asyncio, by which chaos/run talks to each server directly. No call waits longer than its
timeout. After an error, the next call opens a new connection."""
import asyncio
import socket
import struct

from shared.resp import RedisError as RedisError, encode, parse_info

TIMEOUT_S = 10  # a server that syncs every write to a busy disk may hang for a while


async def read_reply(reader):
    line = (await reader.readuntil(b"\r\n"))[:-2]
    kind, rest = line[:1], line[1:]
    if kind == b"+":
        return rest.decode()
    if kind == b"-":
        return RedisError(rest.decode(errors="replace"))
    if kind == b":":
        return int(rest)
    if kind == b"$":
        size = int(rest)
        if size < 0:
            return None
        return (await reader.readexactly(size + 2))[:-2].decode(errors="replace")
    if kind == b"*":
        return [await read_reply(reader) for _ in range(int(rest))]
    raise ConnectionError(f"no reply of Redis: {line!r}")


class Redis:
    def __init__(self, host, port, password=""):
        self.host, self.port, self._password = host, port, password
        self._reader = self._writer = None
        self._turn = asyncio.Lock()

    def close(self):
        if self._writer:
            self._writer.close()
        self._reader = self._writer = None

    def reset(self) -> None:
        """Ends the open connection with a TCP reset."""
        self._writer.get_extra_info("socket").setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.close()

    async def pipeline(self, *commands, timeout=TIMEOUT_S):
        """Returns the replies; errors among them are values. Raises OSError if the server cannot be reached."""
        async with self._turn:
            try:
                return await asyncio.wait_for(self._exchange_on_any(commands), timeout)
            except (OSError, EOFError, asyncio.TimeoutError, ConnectionError) as error:
                self.close()
                raise ConnectionError(f"{self.host}:{self.port}: {error or 'no answer in time'}") from None
            except asyncio.CancelledError:
                self.close()
                raise

    async def _exchange_on_any(self, commands):
        """An idle connection may have been closed meanwhile, by a Sentinel or a reset. Then this tries once more on a
        new one."""
        idle = self._writer is not None
        try:
            return await self._exchange(commands)
        except (EOFError, ConnectionError):
            if not idle:
                raise
            self.close()
            return await self._exchange(commands)

    async def _exchange(self, commands):
        if self._writer is None:
            self._reader, self._writer = await asyncio.open_connection(self.host, self.port)
            if self._password and (replies := await self._exchange([("AUTH", self._password)])) != ["OK"]:
                raise ConnectionError(f"AUTH failed: {replies[0]}")
        self._writer.write(b"".join(encode(*c) for c in commands))
        return [await read_reply(self._reader) for _ in commands]

    async def call(self, *arguments, timeout=TIMEOUT_S):
        reply = (await self.pipeline(arguments, timeout=timeout))[0]
        if isinstance(reply, RedisError):
            raise reply
        return reply

    async def info(self, *sections, timeout=TIMEOUT_S):
        text = await self.call("INFO", *sections, timeout=timeout)
        return parse_info(text)

    async def answers(self):
        try:
            return await self.call("PING", timeout=0.5) == "PONG"
        except (OSError, RedisError):
            return False
