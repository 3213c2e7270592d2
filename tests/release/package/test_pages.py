"""Installs redlock with the commands of docs/start.md and docs/use/install.md, and builds programs with their lines.

The commands run as root in an overlay of this system, which disappears with the test. They configure, link, install and
pack a copy of the source. Only the compiler is left out, which would take minutes for each preset: the object files come
from the build that runs this test.
"""

import re
import shlex
import shutil
import sys
import tempfile
import unittest
from collections.abc import Sequence
from pathlib import Path

from test_package import BUILD, ENTER, SOURCE, namespace, run, works
from shared import manual

PAGE = manual.FROM_THE_SOURCE.page
# CMake reads this file in each project. The installation has the same object files as the preset dev.
TOOLCHAIN = """if(PROJECT_NAME STREQUAL redlock)
  set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON)
  set(CMAKE_CXX_COMPILER_LAUNCHER /tmp/bin/copy-object)
endif()
"""
COPY_OBJECT = 'until [ "$1" = -o ]; do shift; done; exec cp "/tmp/objects/$2" "$2"'
MAIN = "#include <redlock/redlock.h>\n{includes}\nint main() {{ {body} }}\n"
PLAIN = MAIN.format(includes="", body='return !redlock::parse_duration("1s");')
# A program for each line of pkg-config, by the line's comment. Each needs what the comment names, and exits with 0.
PROGRAMS = {
    "shared": PLAIN,
    "static": PLAIN,
    "async_client.h": MAIN.format(
        includes="#include <redlock/async_client.h>",
        body="return redlock::AsyncClient::create(uv_default_loop(), {}).has_value();",
    ),
    "testing.h": MAIN.format(
        includes="#include <redlock/testing.h>",
        body='redlock::testing::World world; auto m = world.manager(); auto a = m.try_acquire("a"); return !a;',
    ),
    "prometheus.h": MAIN.format(
        includes="#include <redlock/prometheus.h>\n#include <prometheus/registry.h>",
        body="return !redlock::prometheus::make_observer(std::make_shared<prometheus::Registry>());",
    ),
    "postgresql:// URLs": MAIN.format(
        includes="", body='return !redlock::LockManager::create({.nodes = {"postgresql:///shop?host=/nonexistent"}});'
    ),
}


def write(name: str, text: str) -> str:
    return f"printf %s {shlex.quote(text)} >{name}"


def with_cmake() -> list[str]:
    project = "cmake_minimum_required(VERSION 3.25)\nproject(mine CXX)\nadd_executable(my_program main.cpp)\n"
    return [
        write("main.cpp", PLAIN),
        write("CMakeLists.txt", project + manual.FIND_PACKAGE.block().code),
        "cmake -B build -G Ninja && cmake --build build && build/my_program",
    ]


def with_pkg_config() -> list[str]:
    lines = []
    for line in manual.PKG_CONFIG.lines():
        kind = line.split("# ")[1]
        (source,) = re.findall(r"\w+\.cpp", line)
        needs_shared = "readelf -d a.out | grep -q libredlock.so"
        lines += [write(source, PROGRAMS[kind]), line, "./a.out", f"! {needs_shared}" if kind == "static" else needs_shared]
    return lines


class Installation(unittest.TestCase):
    def setUp(self) -> None:
        work = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="redlock-pages-")))
        self.cargo = work / "cargo"  # becomes /tmp
        shutil.copytree(SOURCE, self.cargo / "source", ignore=shutil.ignore_patterns("build", ".git"))
        for file in (*BUILD.glob("src/**/*.o"), *BUILD.glob("CMakeFiles/**/*.o")):
            copy = self.cargo / "objects" / file.relative_to(BUILD)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(file, copy)
        (self.cargo / "toolchain.cmake").write_text(TOOLCHAIN, encoding="utf-8")
        manual.stand_in(self.cargo / "bin", "copy-object", COPY_OBJECT)
        manual.stand_in(self.cargo / "bin", "sudo", 'exec "$@"')
        (work / "base").mkdir()
        # An empty /usr/local hides an earlier installation.
        self.enter = [*namespace(), "sh", "-c", ENTER, "sh", work / "base", self.cargo, "/usr/local", "--"]

    def type(self, installation: Sequence[str], use: Sequence[str]) -> None:
        """Runs the first lines in the source tree, and the others after it is deleted."""
        lines = ["cd /tmp/source", *installation, "mkdir /tmp/mine && cd /tmp/mine && rm -r /tmp/source", *use]
        env = {"PATH": "/tmp/bin:/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin", "CMAKE_TOOLCHAIN_FILE": "/tmp/toolchain.cmake"}
        (self.cargo / "script").write_text(manual.strict(lines), encoding="utf-8")
        run(*self.enter, "bash", "-v", "/tmp/script", env=env)

    def test_the_first_steps_install_the_program(self) -> None:
        self.type(manual.FIRST_INSTALLATION.lines(), ["/usr/local/bin/redlock --version"])

    def test_the_readme_builds_its_program(self) -> None:
        """examples_test runs it. Here, the node on its fixed port could be somebody else's."""
        (program,) = (block.code for block in manual.blocks("README.md") if block.language == "cpp")
        build, start = manual.README_COMPILATION.block().code.strip().split(" && ")
        self.type(
            manual.README_INSTALLATION.lines(), [write("main.cpp", program), build, f"ldd {start} | grep 'libredlock.* => /'"]
        )

    def test_programs_build_and_run_after_an_installation_from_the_source(self) -> None:
        (completions,) = manual.inline(PAGE, "source ")
        program = ["! readelf -d /usr/local/bin/redlock | grep libredlock", completions, "complete -p redlock"]
        self.type(manual.FROM_THE_SOURCE.lines(), [*program, *with_cmake(), *with_pkg_config()])

    def test_cmake_alone_installs_the_program_and_the_library(self) -> None:
        self.type(manual.WITH_CMAKE.lines(), ["/usr/local/bin/redlock --version", *with_cmake()])

    def test_an_unprivileged_user_installs_to_a_prefix_without_sudo(self) -> None:
        (self.cargo / "bin/sudo").unlink()
        user = "setpriv --reuid=65534 --regid=65534 --clear-groups env HOME=/tmp/home scripts/install"
        installation = ["mkdir /tmp/home && chmod a+rx /tmp && chown -R 65534 /tmp/home /tmp/source"]
        installation += [f"! {user} --prefix /usr/share/redlock && test ! -e build", f"{user} '--prefix=~/my programs'"]
        self.type(installation, ["'/tmp/home/my programs/bin/redlock' --version"])

    def test_apt_installs_the_packages_of_the_table(self) -> None:
        packages = [f"dpkg -s {row[0].strip('`')} | grep 'ok installed'" for row in manual.table(PAGE, "package")]
        self.type(manual.DEBIAN_PACKAGES.lines(), [*packages, "/usr/bin/redlock --version", *with_cmake()])


def has_an_overlay() -> bool:
    with tempfile.TemporaryDirectory() as base, tempfile.TemporaryDirectory() as cargo:
        prefix = namespace()
        return bool(prefix and works(*prefix, "sh", "-c", ENTER, "sh", base, cargo, "--", "touch", "/var/lib/dpkg/may-we"))


if __name__ == "__main__":
    if not has_an_overlay():
        print("skipped: an overlay of the system takes root, and the right to mount")
        sys.exit(77)
    unittest.main()
