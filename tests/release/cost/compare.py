#!/usr/bin/env python3
"""Compares what the hot path costs with the recorded figures: allocations, clock readings, bytes of a held lease, and
instructions (with valgrind). It fails if a figure got worse, and also if it got better: then record it.
usage: compare.py PROGRAM counts                  the figures that are the same in every build
       compare.py PROGRAM instructions BUILD      BUILD names compiler and optimisation, on which the figures depend
       compare.py PROGRAM record BUILD            writes tests/release/cost/recorded.json

Exit code 1 if a figure moved, 77 if valgrind is not installed.
"""
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

RECORDED = pathlib.Path(__file__).with_name("recorded.json")
# Each case runs twice, with these numbers of repetitions. Start and warm-up cost the same in both runs, so the
# difference between the runs excludes them.
TIMES = {"plain": (100, 300), "guarded": (100, 300), "fenced": (100, 300), "shared": (100, 300),
         "crowd": (5, 15), "extension": (1, 2), "apart": (100, 300), "together": (100, 300)}
# Instruction counts differ between processors, because libc chooses memcpy and memchr by processor. Allocations per
# lock differ by a small fraction if a buffer grows once more during a run. These limits allow for that, but not for one
# more allocation or clock reading for every lock.
TOLERANCE = {"instructions": 0.08, "bytes_per_lease": 0.03, "allocations": 0.05, "clock_readings": 0.01, "commands": 0.001}


def counts(program, what):
    out = subprocess.run([program, what, str(TIMES[what][1])], check=True, capture_output=True, text=True).stdout
    figures = json.loads(out)
    del figures["times"]
    if what != "extension":
        del figures["bytes_per_lease"]
    if what not in ("apart", "together"):
        del figures["commands"]
    return figures


def instructions(program, what):
    def run(times):
        with tempfile.NamedTemporaryFile() as profile:
            done = subprocess.run(["valgrind", "--tool=callgrind", f"--callgrind-out-file={profile.name}", program, what,
                                   str(times)], check=True, capture_output=True, text=True)
        return int(re.search(r"Collected : (\d+)", done.stderr)[1]), json.loads(done.stdout)["times"]

    (few, few_times), (many, many_times) = run(TIMES[what][0]), run(TIMES[what][1])
    return {"instructions": round((many - few) / (many_times - few_times))}


def measure(program, how):
    with ThreadPoolExecutor(2) as pool:
        return dict(zip(TIMES, pool.map(lambda what: how(program, what), TIMES)))


def compare(recorded, found):
    moved = 0
    for what, figures in found.items():
        for name, value in figures.items():
            before = recorded[what][name]
            holds = abs(value - before) <= TOLERANCE[name] * before + 1e-9
            moved += not holds
            print(f"{what:<8} {name:<16} {value:>10g}  recorded {before:>10g}  "
                  f"{'ok' if holds else 'WORSE' if value > before else 'BETTER'}")
    # One call that takes three locks must cost less than three calls that take one lock each.
    for name, value in found["together"].items():
        if name in ("commands", "instructions") and value >= found["apart"][name]:
            print(f"together {name:<16} {value:>10g}  apart    {found['apart'][name]:>10g}  NOT LESS")
            return 1
    if moved:
        print("\nThese figures are what one acquire and release (extension: one extension by the watchdog) costs the client.\n"
              "Where one got worse: valgrind --tool=callgrind hot_path guarded 1000, then callgrind_annotate, says what\n"
              "costs it now. Where the change is wanted, or the figure is better: cmake --build build/dev --target\n"
              "record_cost writes it down, and the commit says why it moved.")
    return 1 if moved else 0


def main():
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    program, mode, build = sys.argv[1], sys.argv[2], (sys.argv[3:] or [""])[0]
    recorded = json.loads(RECORDED.read_text()) if RECORDED.exists() else {"counts": {}, "instructions": {}}
    if mode != "counts" and not shutil.which("valgrind"):
        print("valgrind is not installed: scripts/setup test")
        return 77
    if mode == "record":
        recorded["counts"] = measure(program, counts)
        recorded["instructions"][build] = measure(program, instructions)
        RECORDED.write_text(json.dumps(recorded, indent=2) + "\n")
        return 0
    if mode == "counts":
        return compare(recorded["counts"], measure(program, counts))
    if build not in recorded["instructions"]:
        sys.exit(f"compare.py: nothing is recorded for {build}")
    return compare(recorded["instructions"][build], measure(program, instructions))


if __name__ == "__main__":
    sys.exit(main())
