"""Wrong usage in the released tests, mostly those of 4ac4e93, that today's CLI accepts.

The CLI would then contact the named nodes, which the tests did not start: the default port of this machine, or
whatever host the network calls "a". So these tests are left out.
"""

from __future__ import annotations

import sys
from pathlib import Path
from types import ModuleType

from adaptations import adapted

VERSION = "4ac4e93"
# In its tests, each line that contains one of these texts is left out. Such a line expects an error for usage
# that today's CLI accepts.
NODES = ("redis://a,,redis://b", '"redis://a,"', '"127.0.0.1:6379"')
DURATIONS = ('"1.5s"', '"10 s"')
SEVERAL_LOCKS = ('"run", "n", "true", "--", "x"',)
SEVERAL_BREAKS = ('"break", "--yes", "a", "b"',)  # in every version


def asks_strangers(words: list[str]) -> bool:
    """Returns whether today's CLI accepts this command line and would contact nodes that the tests did not start.
    """
    return any(part.strip('"') in words for part in NODES)


def released_module(file: Path, version: str) -> ModuleType:
    """Loads one file of the released tests without the wrong usage that today's CLI accepts. Each such case has its
    own line."""
    lines = adapted(version, file, file.read_text(encoding="utf-8")).split("\n")
    accepted = SEVERAL_BREAKS + (NODES + DURATIONS + SEVERAL_LOCKS if version == VERSION else ())
    kept = ["" if any(part in line for part in accepted) else line for line in lines]
    module = ModuleType(file.stem)
    module.__file__ = str(file)
    sys.modules[file.stem] = module
    exec(compile("\n".join(kept), str(file), "exec"), module.__dict__)  # pylint: disable=exec-used
    return module
