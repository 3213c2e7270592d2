"""Describes the machine and the build. Without this, nobody could tell later whether two results can be compared."""
import os
import platform
import re
from pathlib import Path

from shared.processes import Failed, output

from .nodes import redis_version


def cpu_model():
    text = Path("/proc/cpuinfo").read_text(encoding="utf-8", errors="replace")
    found = re.search(r"^model name\s*: (.*)$", text, re.MULTILINE)
    return found.group(1) if found else platform.machine()


def memory_gib():
    return os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30


def system_name():
    try:
        return platform.freedesktop_os_release()["PRETTY_NAME"]
    except (AttributeError, OSError, KeyError):  # Python 3.9 has no function for that, or the system has no such file
        return platform.system()


def build_facts(build):
    cache = (build / "CMakeCache.txt").read_text(encoding="utf-8", errors="replace")
    value = lambda name: (re.search(rf"^{name}:\w+=(.*)$", cache, re.MULTILINE) or [None, ""])[1]
    compiler = value("CMAKE_CXX_COMPILER")
    try:
        compiler = output([compiler, "--version"]).splitlines()[0]
    except Failed:
        pass  # the compiler is not on this machine: the build was made elsewhere
    return {"build": value("CMAKE_BUILD_TYPE") or "no build type", "compiler": compiler}


def commit(root):
    try:
        return output(["git", "-C", root, "describe", "--always", "--dirty", "--abbrev=12"]).strip()
    except Failed:
        return None  # the source has no git history, for example because it comes from an archive


def facts(root, build, prefix=None):
    header = (prefix or root) / "include/redlock/version.h"
    version = re.findall(r"define REDLOCK_VERSION_\w+ (\d+)", header.read_text(encoding="utf-8"))
    origin = {"build": f"installed in {prefix}"} if prefix else {"commit": commit(root), **build_facts(build)}
    return {
        "machine": {"processor": cpu_model(), "cores": len(os.sched_getaffinity(0)), "memory_gib": round(memory_gib(), 1),
                    "kernel": platform.release(), "system": system_name(),
                    "load_before": round(os.getloadavg()[0], 2)},
        "versions": {"redlock": ".".join(version), "redis": redis_version(), **origin},
    }
