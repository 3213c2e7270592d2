#!/usr/bin/env python3
"""Tests that sim_run shrinks the history of a fault, and that the printed command replays exactly the shrunk history.

usage: replays.py PROGRAM OPTION...     options with which PROGRAM finds a fault
"""
import os
import re
import subprocess
import sys

SUMMARY = re.compile(r"^\d+ faults, (\d+) events, trace hash ([0-9a-f]{16})$", re.M)
LINE = re.compile(r"^replay: (.*)$", re.M)


def output(*arguments):
    return subprocess.run(arguments, stdout=subprocess.PIPE, text=True, timeout=600, check=False).stdout


def main():
    program, *flags = sys.argv[1:]
    found = output(program, *flags, "--shrink")
    lines, summaries = LINE.findall(found), SUMMARY.findall(found)
    if len(lines) != 2 or len(summaries) != 2:
        return f"expected a history and a shrunk history:\n{found[-3000:]}"
    kind = re.search(r"^shrunk, and still (.*):$", found, re.M).group(1)
    (_, (before, _)), (line, (after, digest)) = zip(lines, summaries)
    if int(after) * 2 > int(before):
        return f"{before} events were only reduced to {after}"
    arguments = line.split()
    if arguments[0] != os.path.basename(program):
        return f"the command starts another program: {line}"
    again = output(program, *arguments[1:])
    if SUMMARY.findall(again) != [(after, digest)]:
        return f"{line} replays another history:\n{again[-3000:]}"
    if f"\nFAULT {kind}" not in again:
        return f"{line} shows no {kind}"
    for options, wanted in (([], 1), (["--expect", kind], 0), (["--expect-fault"], 0), (["--expect", "A4"], 1)):
        code = subprocess.run([program, *arguments[1:], *options], stdout=subprocess.DEVNULL, check=False).returncode
        if code != wanted:
            return f"{line} {' '.join(options)} exits with {code}, not {wanted}"
    if subprocess.run([program, "--seed", "1", "--expect-fault"], stdout=subprocess.DEVNULL, check=False).returncode != 1:
        return "a replay without a fault satisfies --expect-fault"
    print(f"{before} events were reduced to {after}: {line}")
    return None


sys.exit(main())
