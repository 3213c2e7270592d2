"""Reads the files of a chaos run: run.json, and for each series its events and the verdict of chaos_judge. A series is
a part of the run, with its own clients and expected result.

Some processes of a run are killed on purpose. So a truncated last line, a missing verdict or an unknown event is
normal. The page counts and lists these, and draws everything else. Only a directory without any run is refused
(BadRun), because an empty page would look like a success.
"""

import json
import math
import os

import shapes
from shapes import whole

SERIES_FIELDS = ("id", "title", "expect")
# What chaos_judge should find in a series. clean: nothing; overlaps: two holders at once; broken: any violation; shown:
# anything.
EXPECT = ("clean", "overlaps", "broken", "shown")
NOTES_SHOWN = 20  # limit for each series; more notes would bury the results


class BadRun(Exception):
    """The directory contains no readable run. The message is one line that says what is wrong, where, and how to
    correct it."""


def refuse(word):
    raise ValueError(f"{word} is no number")


def finite(word):
    return value if math.isfinite(value := float(word)) else refuse(word)


# Python accepts NaN, Infinity and 1e999 in JSON, but the page's script does not. So refuse them in events. In the
# verdict and in run.json, shapes.py refuses them.
DECODER = json.JSONDecoder(parse_constant=refuse, parse_float=finite)


class Notes:
    """Collects what could not be read or understood. The page lists it."""

    def __init__(self):
        self.lines = []
        self.more = 0

    def add(self, line):
        if len(self.lines) < NOTES_SHOWN:
            self.lines.append(line)
        else:
            self.more += 1

    def all(self):
        return self.lines + ([f"and {self.more} more of this kind"] if self.more else [])


def read_run(directory, notes):
    path = os.path.join(directory, "run.json")
    if not os.path.isdir(directory):
        raise BadRun(f"{directory}: not a directory; give the directory that chaos/run wrote")
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            run = json.load(file)
    except FileNotFoundError:
        raise BadRun(f"{path}: not there; give the directory that chaos/run wrote") from None
    except OSError as error:
        raise BadRun(f"{path}: {error.strerror}") from None
    except (ValueError, RecursionError) as error:
        raise BadRun(f"{path}: not JSON ({error}); it must be the object that chaos/run writes") from None
    check_run(path, run)
    return {**shapes.fit(run, shapes.RUN, "run.json", notes), "series": run["series"]}


def check_run(path, run):
    if not isinstance(run, dict):
        raise BadRun(f"{path}: must be an object, is {kind(run)}")
    series = run.get("series")
    if not isinstance(series, list) or not series:
        raise BadRun(f"{path}: \"series\" must be a list of at least one series, is {kind(series)}")
    for index, one in enumerate(series):
        where = f"{path}: series[{index}]"
        if not isinstance(one, dict):
            raise BadRun(f"{where}: must be an object, is {kind(one)}")
        for field in SERIES_FIELDS:
            if not isinstance(one.get(field), str) or not one[field]:
                raise BadRun(f"{where}: \"{field}\" must be a text, is {kind(one.get(field))}")
        if one["expect"] not in EXPECT:
            raise BadRun(f"{where}: \"expect\" must be one of {', '.join(EXPECT)}, is {one['expect']!r}")
        if one["id"] in (".", "..") or "/" in one["id"] or "\0" in one["id"]:
            raise BadRun(f"{where}: \"id\" must be the name of a directory in series/, is {one['id']!r}")


def kind(value):
    names = {dict: "an object", list: "a list", str: "a text", bool: "true or false", int: "a number",
             float: "a number"}
    if value is None:
        return "missing"
    return "empty" if value in ("", [], {}) else names[type(value)]


def read_verdict(directory, notes):
    """Returns the judge's verdict, or None. Without a verdict, the page still draws the run, but says that nothing was
    checked."""
    path = os.path.join(directory, "verdict.json")
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            verdict = json.load(file)
    except FileNotFoundError:
        notes.add("verdict.json is missing: nobody has judged this series")
        return None
    except (OSError, ValueError, RecursionError) as error:
        notes.add(f"verdict.json cannot be read ({error}): nobody has judged this series")
        return None
    if not isinstance(verdict, dict):
        notes.add(f"verdict.json must be an object, is {kind(verdict)}: nobody has judged this series")
        return None
    return shapes.fit(verdict, shapes.VERDICT, "verdict.json", notes)


def with_problems(verdict, series, notes):
    """Adds the problems that run.json lists to those that chaos_judge found."""
    where = f"run.json: problems of {series['id']}"
    known = shapes.kept(series.get("problems"), shapes.VERDICT["problems"], where, notes)
    found = [problem for problem in (known[0] if known else []) if problem not in (verdict or {}).get("problems", [])]
    if verdict is None:
        for problem in found:
            notes.add(f"the run had a problem: {problem}")
        return None
    return {**verdict, "problems": verdict.get("problems", []) + found}


def read_events(directory, notes):
    """Yields (file name, event) for each event that has a time and a kind."""
    events = os.path.join(directory, "events")
    try:
        names = sorted(name for name in os.listdir(events) if name.endswith(".jsonl"))
    except OSError:
        names = []
    if not names:
        notes.add("there are no events: events/*.jsonl is empty or missing")
    for name in names:
        try:
            with open(os.path.join(events, name), encoding="utf-8", errors="replace") as file:
                yield from read_lines(name, file, notes)
        except OSError as error:
            notes.add(f"events/{name} cannot be read: {error.strerror}")


def read_lines(name, file, notes):
    number = 0
    for number, line in enumerate(file, 1):
        try:
            event = DECODER.decode(line)
        except (ValueError, RecursionError):
            if line.endswith("\n"):
                notes.add(f"events/{name} line {number} is not JSON and was left out")
            else:
                notes.add(f"events/{name}: the last line is torn, as after kill -9, and was left out")
            continue
        if isinstance(event, dict) and whole(event.get("t")) and isinstance(event.get("e"), str):
            yield name, event
        elif line.strip():
            notes.add(f"events/{name} line {number} has no time \"t\" or no kind \"e\" and was left out")
    if number == 0:
        notes.add(f"events/{name} is empty")
