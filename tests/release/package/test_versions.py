"""find_package(redlock X.Y) accepts X.Y and later versions with the same X, and the SONAME changes with the ABI.

usage: test_versions.py CMAKE-DIRECTORY

cmake/RedlockVersion.cmake creates the packages of other versions, as it does for the real one.
"""

from __future__ import annotations

import subprocess
import sys
import tempfile
from pathlib import Path

# Installed version, requested version, and whether it must be found.
EXPECTED = (
    ("0.1.0", "0.1", True), ("0.1.7", "0.1", True), ("0.2.0", "0.1", True), ("0.10.0", "0.9", True),
    ("1.4.2", "1.0", True), ("1.0.0", "0.1", False), ("2.0.0", "0.1", False), ("2.0.0", "1.9", False),
    ("0.1.0", "0.2", False), ("0.2.0", "1.0", False), ("1.0.0", "1.1", False), ("1.9.0", "2.0", False))
SONAMES = {"0.1.0": "0.1", "0.1.7": "0.1", "0.2.0": "0.2", "0.10.0": "0.10", "1.0.0": "1", "1.4.2": "1", "1.9.0": "1", "2.0.0": "2"}
MAKE = """cmake_minimum_required(VERSION 3.25)
project(redlock VERSION {version} LANGUAGES NONE)
include("{directory}/RedlockVersion.cmake")
file(WRITE "${{PROJECT_BINARY_DIR}}/redlock-config.cmake" "")
file(WRITE "${{PROJECT_BINARY_DIR}}/abi" "${{redlock_abi}}")
"""
USE = """cmake_minimum_required(VERSION 3.25)
project(user LANGUAGES NONE)
find_package(redlock {least} CONFIG PATHS "{package}" NO_DEFAULT_PATH)
file(WRITE "${{PROJECT_BINARY_DIR}}/found" "${{redlock_FOUND}}")
"""


def configure(place: Path, text: str) -> Path:
    """Configures a project with this CMakeLists.txt, and returns its build directory."""
    place.mkdir()
    (place / "CMakeLists.txt").write_text(text, encoding="utf-8")
    done = subprocess.run(["cmake", "-S", place, "-B", place / "build", "-G", "Ninja"], stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode != 0:
        sys.exit(done.stdout)
    return place / "build"


def main() -> int:
    faults = []
    with tempfile.TemporaryDirectory(prefix="redlock-versions-") as name:
        work = Path(name)
        packages = {version: configure(work / version, MAKE.format(version=version, directory=Path(sys.argv[1]).resolve()))
                    for version in SONAMES}
        for version, least, expected in EXPECTED:
            build = configure(work / f"{version}-{least}", USE.format(least=least, package=packages[version]))
            if ((build / "found").read_text(encoding="utf-8") == "1") != expected:
                faults.append(f"find_package(redlock {least}) {'refuses' if expected else 'accepts'} version {version}")
        for version, soname in SONAMES.items():
            found = (packages[version] / "abi").read_text(encoding="utf-8")
            if found != soname:
                faults.append(f"version {version} has the SONAME libredlock.so.{found}, not libredlock.so.{soname}")
    print(*faults, sep="\n", end="\n" if faults else "")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
