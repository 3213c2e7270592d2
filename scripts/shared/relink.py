"""Makes a copy of a built program from changed sources. It compiles only the units that have these, with the
commands of an existing build, and links them in front of that build's libraries. The build itself is not changed."""

from __future__ import annotations

import re
import shutil
import subprocess
import threading
from functools import cache
from pathlib import Path

from .lua_embedding import DIRECTORIES, embed_command

FOLDERS = ("src", "include")
INCLUDES = "-include random -include thread"  # so that a change may delay something by chance
QUICKLY = "-Og -g0 -w"  # unlike -O0, it can use the precompiled headers of -O2
SCRIPT_SOURCES = tuple(includer for _, includer in DIRECTORIES.values())
ORIGINALS_LOCK = threading.Lock()


class Failed(Exception):
    pass


def output(command: str | list[str], cwd: Path) -> str:
    done = subprocess.run(command, shell=isinstance(command, str), cwd=cwd, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Failed(f"{command}\n{done.stdout}{done.stderr}"[-3000:])
    return done.stdout


def uses(compiler: str, source: Path, files: list[Path], build: Path) -> bool:
    """Whether a unit contains one of the files. A unity file names its sources; only the preprocessor knows the headers."""
    if all(file.suffix == ".cpp" for file in files):
        named = f"{source}\n{source.read_text(encoding='utf-8')}"
    else:
        named = output(f"{compiler} -MM {source}", build)
    return any(str(file) in named for file in files)


def sources_of(unity: Path) -> list[str]:
    return re.findall(r'^#include "(/.*\.cpp)"', unity.read_text(encoding="utf-8"), re.MULTILINE)


def unity_of(sources: list[str]) -> str:
    return "".join(f'#include "{source}"\n' for source in sources)


def has_suite(source: Path, suite: str) -> bool:
    """Whether a source, or one that a unity file names, has tests of this GoogleTest suite."""
    return any(f"({suite}," in Path(file).read_text(encoding="utf-8") for file in (source, *sources_of(source)))


@cache
def overridable_object(compiler: str, unit: Path, build: Path, directory: Path) -> str:
    """Compiles an unchanged unity file once, so that each mutant only needs to compile its own source. The build's object
    would not do, because its sources have inlined each other's functions. The Lua scripts are left out, because even this
    compilation may inline those constants."""
    source = directory / f"{unit.parts[-3]}-{unit.name}"
    source.write_text(unity_of([file for file in sources_of(unit) if not file.endswith(SCRIPT_SOURCES)]), encoding="utf-8")
    output(f"{compiler} -O0 -ffunction-sections -o {source}.o -c {source}", build)
    return f"{source}.o"


def patched_program(root: Path, build: Path, target: str, suite: str, texts: dict[str, str], work: Path) -> tuple[Path, Path]:
    """Returns the path of the target's program in `build`, and that of its copy in `work`. `texts` are the changed files.
    Of the tests, only those of `suite` are compiled again."""

    def in_work(text: str) -> str:
        return re.sub(rf"{re.escape(str(root))}/({'|'.join(FOLDERS)})\b", lambda found: str(work / found[1]), text)

    shutil.rmtree(work, ignore_errors=True)
    for folder in FOLDERS:
        shutil.copytree(root / folder, work / folder)
    for name, text in texts.items():
        (work / name).write_text(text, encoding="utf-8")
    changed = [root / name for name in texts if not name.endswith(".lua")]
    if len(changed) < len(texts):  # any script may include the changed one
        for directory, (generated, includer) in DIRECTORIES.items():
            # The include path has the sources before the build directory.
            output(embed_command(work, directory, OUTPUT=work / "src" / generated), root)
            changed.append(root / "src" / includer)

    *steps, link = output(["ninja", "-t", "commands", target], build).splitlines()
    objects: list[str] = []
    originals: list[str] = []
    for step in steps:
        found = re.fullmatch(r"(.*) -MD -MT \S+ -MF \S+ -o (\S+\.o) -c (\S+)", step)
        if not found or found[2].startswith("tests/") and not has_suite(build / found[3], suite):
            continue
        if not uses(found[1], build / found[3], changed, build):
            continue
        compiler, unit = "nice -n 19 " + re.sub(r" -O2 (-g1 )?", f" {QUICKLY} ", found[1]), build / found[3]
        text = unit.read_text(encoding="utf-8")
        if "Unity" in unit.parts and all(file.suffix == ".cpp" for file in changed):
            text = unity_of([file for file in sources_of(unit) if Path(file) in changed or file.endswith(SCRIPT_SOURCES)])
            with ORIGINALS_LOCK:
                originals.append(overridable_object(compiler, unit, build, work.parent))
        source = Path(in_work(str(unit)))
        if not source.is_relative_to(work):
            source, beside = work / f"unit{len(objects)}.cpp", source.parent
            source.write_text(in_work(text), encoding="utf-8")
        else:
            beside = source.parent
        objects.append(str(work / f"unit{len(objects)}.o"))
        output(f"{in_work(compiler)} -iquote {beside} {INCLUDES} -o {objects[-1]} -c {source}", build)
        link = link.replace(f" {found[2]} ", " ")
    if not objects:
        raise Failed(f"no unit of {target} contains {' or '.join(texts)}")

    before, name, libraries = re.split(r" -o (\S+) ", re.sub(r" -Wl,--dependency-file=\S+", "", link), maxsplit=1)
    copy = work / Path(name).name
    # The linker keeps the first copy of a function, so the changed units must precede all other objects.
    linker, *unchanged = re.split(r" (?=\S+\.o\b)", before, maxsplit=1)
    output(f"{linker} -Wl,--allow-multiple-definition {' '.join(objects + originals + unchanged)} -o {copy} {libraries}", build)
    return build / name, copy
