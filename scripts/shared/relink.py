"""Makes a copy of a built program from changed sources. It compiles only the units that have these, with the
commands of an existing build, and links them in front of that build's libraries. The build itself is not changed."""

from __future__ import annotations

import re
import shutil
import subprocess
from pathlib import Path

FOLDERS = ("src", "include")
QUICKLY = "-Og -g0 -w"  # unlike -O0, it can use the precompiled headers of -O2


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


def patched_program(root: Path, build: Path, target: str, texts: dict[str, str], work: Path) -> tuple[Path, Path]:
    """Returns the path of the target's program in `build`, and that of its copy in `work`. `texts` are the changed files."""

    def in_work(text: str) -> str:
        return re.sub(rf"{re.escape(str(root))}/({'|'.join(FOLDERS)})\b", lambda found: str(work / found[1]), text)

    shutil.rmtree(work, ignore_errors=True)
    for folder in FOLDERS:
        shutil.copytree(root / folder, work / folder)
    for name, text in texts.items():
        (work / name).write_text(text, encoding="utf-8")
    changed = [root / name for name in texts]

    *steps, link = output(["ninja", "-t", "commands", target], build).splitlines()
    objects: list[str] = []
    for step in steps:
        found = re.fullmatch(r"(.*) -MD -MT \S+ -MF \S+ -o (\S+\.o) -c (\S+)", step)
        if not found or not uses(found[1], build / found[3], changed, build):
            continue
        compiler, unit = "nice -n 19 " + re.sub(r" -O2 (-g1 )?", f" {QUICKLY} ", found[1]), build / found[3]
        text = unit.read_text(encoding="utf-8")
        source = Path(in_work(str(unit)))
        if not source.is_relative_to(work):
            source, beside = work / f"unit{len(objects)}.cpp", source.parent
            source.write_text(in_work(text), encoding="utf-8")
        else:
            beside = source.parent
        objects.append(str(work / f"unit{len(objects)}.o"))
        output(f"{in_work(compiler)} -iquote {beside} -o {objects[-1]} -c {source}", build)
        link = link.replace(f" {found[2]} ", " ")
    if not objects:
        raise Failed(f"no unit of {target} contains {' or '.join(texts)}")

    before, name, libraries = re.split(r" -o (\S+) ", re.sub(r" -Wl,--dependency-file=\S+", "", link), maxsplit=1)
    copy = work / Path(name).name
    # The linker keeps the first copy of a function, so the changed units must precede all other objects.
    linker, *unchanged = re.split(r" (?=\S+\.o\b)", before, maxsplit=1)
    output(f"{linker} -Wl,--allow-multiple-definition {' '.join(objects + unchanged)} -o {copy} {libraries}", build)
    return build / name, copy
