"""The connection on which a replayed library waits for messages."""
import time

import redis


class Subscriber:
    """Has one subscription at a time. Like the Java clients, it subscribes again after it has lost its connection, and
    misses the messages in between."""

    def __init__(self, connection: redis.Connection) -> None:
        self._connection = connection
        self._subscription: tuple[str, str] | None = None
        self._broken = False

    def subscribe(self, command: str, channel: str) -> None:
        """Returns when the server has confirmed it."""
        self._subscription, self._broken = (command, channel), True
        if self._is_closed():
            self._connection.disconnect()
        self._connection.send_command(command, channel)
        while self._connection.read_response()[:2] != [command.lower().encode(), channel.encode()]:
            pass
        self._broken = False

    def unsubscribe(self) -> None:
        """Does not wait for the answer."""
        assert self._subscription is not None
        try:
            self._connection.send_command("UNSUBSCRIBE", self._subscription[1])
        except redis.ConnectionError:
            pass  # the subscription has ended with the connection

    def wait(self, message: str, seconds: float) -> bool:
        """Returns whether the message came in time."""
        assert self._subscription is not None
        end = time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0:
            try:
                if self._broken:
                    self.subscribe(*self._subscription)
                if self._connection.can_read(min(left, 60)) and self._connection.read_response()[-1] == message.encode():
                    return True
            except (redis.ConnectionError, redis.TimeoutError):
                self._broken = True
                time.sleep(0.1)
        return False

    def _is_closed(self) -> bool:
        """Drops what has arrived since the last wait."""
        try:
            while self._connection.can_read(0):
                self._connection.read_response()
        except redis.ConnectionError:
            return True
        return False
