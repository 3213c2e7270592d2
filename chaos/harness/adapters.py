"""Lock clients other than this library, which run under the same faults for comparison. Each has a directory in
chaos/adapters. Its program `run` installs what the client needs into a directory of the build. Then it speaks the protocol
that chaos/adapters/README.md describes."""
import shlex
from pathlib import Path

from .child import output

ADAPTERS = Path(__file__).resolve().parents[1] / "adapters"


async def install(name, build):
    """Installs a client and returns the command that starts it. Needs a network. Raises Failed if the client cannot be
    installed."""
    run, place = ADAPTERS / name / "run", build / "chaos" / "adapters" / name
    place.parent.mkdir(parents=True, exist_ok=True)
    await output([run, "--install-only", place], timeout=180)
    return shlex.join([str(run), str(place)])
