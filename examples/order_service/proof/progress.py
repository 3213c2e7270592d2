"""Shows how far the sale is, while it runs."""
import sys
import time

from .settings import Settings

WIDTH = 40
QUIET_S = 5.0  # without a terminal: the time between two lines


class Progress:
    def __init__(self, settings: Settings) -> None:
        self._items = settings.items
        self._began = time.monotonic()
        self._shown = self._began
        self._live = sys.stderr.isatty()

    def say(self, what: str) -> None:
        """Prints a line that stays."""
        print(f"{self._clear()}{time.monotonic() - self._began:5.1f} s  {what}", file=sys.stderr, flush=True)

    def show(self, sold: int, answered: int, customers: int) -> None:
        text = f"{sold:4} sold, {answered} of {customers} customers answered"
        if self._live:
            bar = "#" * min(WIDTH, WIDTH * sold // self._items)
            sys.stderr.write(f"{self._clear()}[{bar:.<{WIDTH}}]{text}"[:80])
            sys.stderr.flush()
        elif time.monotonic() - self._shown > QUIET_S:
            self._shown = time.monotonic()
            self.say(text)

    def end(self) -> None:
        sys.stderr.write(self._clear())

    def _clear(self) -> str:
        return "\r\033[K" if self._live else ""
