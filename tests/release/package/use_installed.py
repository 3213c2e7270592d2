"""Does what a user does who has installed redlock and has no source tree. It finds the library with CMake and with
pkg-config. It builds a program with the shared and with the static library, and runs it. Then it takes locks from the
shell on real servers.

It is copied, with the directory `consumer`, to a place from which the source tree is hidden, and runs there on its own.

usage: use_installed.py PREFIX COMPILER[,COMPILER...] [PATH-THAT-MUST-BE-HIDDEN...]
"""

import ctypes
import os
import pathlib
import shlex
import signal
import subprocess
import sys
import tempfile
import time

HERE = pathlib.Path(__file__).resolve().parent
STATIC = ["--static", "--define-variable=redlock_library=-l:libredlock.a"]
BOGUS = """cmake_minimum_required(VERSION 3.25)
project(bogus LANGUAGES NONE)
find_package(redlock {} CONFIG REQUIRED)
"""


def run(*arguments, fails=False, **options):
    """Returns the output. An unexpected exit code ends this script."""
    done = subprocess.run([str(word) for word in arguments], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, **options)
    if (done.returncode != 0) != fails:
        sys.exit(f"exit code {done.returncode} of {shlex.join(map(str, arguments))}\n{done.stdout}")
    return done.stdout


def check(truth, what):
    if not truth:
        sys.exit(f"not so: {what}")


def runs(program, version, shared):
    check(run(program).strip() == f"redlock {version}", f"{program} prints the version {version}")
    needs = "libredlock.so" in run("readelf", "-d", program)
    check(needs == shared, f"{program} {'needs' if shared else 'does not need'} libredlock.so")


def has_a_driver(program):
    """The linker has kept the driver of PostgreSQL, and there is none for MariaDB."""
    linked, other = run(program).splitlines()
    check(linked == "ready", f"{program} can use PostgreSQL: {linked}")
    check("redlock::mariadb" in other, f"{program} says what MariaDB needs: {other}")


def with_cmake(prefix, compiler, version, work):
    build = work / f"cmake-{compiler}"
    run("cmake", "-S", HERE / "consumer", "-B", build, "-G", "Ninja", f"-DCMAKE_CXX_COMPILER={compiler}",
        f"-DCMAKE_PREFIX_PATH={prefix}")
    run("cmake", "--build", build)
    for kind in ("shared", "static"):
        runs(build / kind / f"consumer_{kind}", version, kind == "shared")
        has_a_driver(build / kind / f"database_{kind}")
    run(build / "lock/consumer_lock")
    check("libredlock" not in run("ldd", build / "lock/consumer_lock"), "redlock::lock needs no other library of ours")


def with_pkg_config(prefix, libraries, compiler, version, work):
    environment = {**os.environ, "PKG_CONFIG_PATH": str(libraries / "pkgconfig")}

    def flags(*arguments):
        return shlex.split(run("pkg-config", *arguments, "redlock-testing", "redlock-prometheus", "libuv", env=environment))

    check(run("pkg-config", "--modversion", "redlock", env=environment).strip() == version, "pkg-config knows the version")
    compiled = work / f"{compiler}.o"
    run(compiler, "-std=c++20", "-Wall", "-Wextra", "-Werror", *flags("--cflags"), "-c", HERE / "consumer/main.cpp", "-o", compiled)
    run(compiler, compiled, "-o", work / f"{compiler}-shared", *flags("--libs"), f"-Wl,-rpath,{libraries}")
    runs(work / f"{compiler}-shared", version, True)
    run(compiler, compiled, "-o", work / f"{compiler}-static", *flags("--libs", *STATIC))
    runs(work / f"{compiler}-static", version, False)
    libraries_of_database = shlex.split(run("pkg-config", "--cflags", "--libs", "redlock-postgresql", env=environment))
    run(compiler, "-std=c++20", "-Wl,--as-needed", HERE / "consumer/database.cpp", "-o", work / f"{compiler}-database",
        *libraries_of_database, f"-Wl,-rpath,{libraries}")
    has_a_driver(work / f"{compiler}-database")
    for driver in ("mariadb", "sqlite"):  # each must bring the libraries that it needs
        run(compiler, "-std=c++20", HERE / "consumer/database.cpp", "-o", work / f"{compiler}-{driver}",
            *shlex.split(run("pkg-config", "--cflags", "--libs", f"redlock-{driver}", env=environment)))


def refusals(libraries, work):
    """Error messages about missing packages must say what to do."""
    for asked, answer in (
            ("COMPONENTS telepathy", 'there is no component "telepathy"; there are: shared, static, async, testing'),
            ("COMPONENTS shared static", "shared and static exclude each other"),
            ("99.0", "requested version")):
        directory = pathlib.Path(tempfile.mkdtemp(dir=work))
        (directory / "CMakeLists.txt").write_text(BOGUS.format(asked))
        said = run("cmake", "-S", directory, "-B", directory / "build", "-G", "Ninja", f"-Dredlock_DIR={libraries}/cmake/redlock",
                   fails=True)
        check(answer in " ".join(said.split()), f"find_package(redlock {asked}) says: {answer}\n{said}")


def headers_are_used(prefix):
    ours = {path.name for path in (prefix / "include/redlock").iterdir()}
    text = (HERE / "consumer/main.cpp").read_text()
    missed = {name for name in ours if f"#include <redlock/{name}>" not in text}
    check(ours and not missed, f"the consumer includes every public header; not {missed}")


def on_servers(program, work):
    """Starts three masters on Unix sockets, which need no ports. A command runs under the lock, which is free
    afterwards."""
    def end_with_us():
        ctypes.CDLL(None).prctl(1, signal.SIGKILL)  # PR_SET_PDEATHSIG

    sockets = [work / f"{number}.sock" for number in range(3)]
    servers = [subprocess.Popen(["redis-server", "--port", "0", "--unixsocket", str(socket), "--save", "", "--dir", str(work),
                                 "--logfile", str(socket) + ".log"], preexec_fn=end_with_us) for socket in sockets]
    try:
        end = time.monotonic() + 60
        while not all(socket.exists() for socket in sockets):
            check(time.monotonic() < end, "three redis-servers start")
            time.sleep(0.02)
        environment = {**os.environ, "REDLOCK_NODES": ",".join(f"unix://{socket}" for socket in sockets)}
        run(program, "init", "--force", "--yes", env=environment)
        script = '"$0" inspect it | grep -q "$REDLOCK_TOKEN" && echo held'
        check(run(program, "run", "it", "--", "sh", "-c", script, program, env=environment) == "held\n", "run holds the lock")
        check("free" in run(program, "inspect", "it", env=environment), "and frees it")
    finally:
        for server in servers:
            server.kill()
            server.wait()


def main():
    prefix, compilers, hidden = pathlib.Path(sys.argv[1]), sys.argv[2].split(","), sys.argv[3:]
    for path in hidden:
        check(not os.path.exists(path) or not os.listdir(path), f"{path} cannot be seen")
    libraries = next(prefix.glob("lib*/**/pkgconfig/redlock.pc")).parent.parent
    version = run(prefix / "bin/redlock", "--version").split()[1]
    headers_are_used(prefix)
    with tempfile.TemporaryDirectory(prefix="redlock-use-") as name:
        work = pathlib.Path(name)
        on_servers(prefix / "bin/redlock", work)
        refusals(libraries, work)
        for compiler in compilers:
            with_cmake(prefix, compiler, version, work)
            with_pkg_config(prefix, libraries, compiler, version, work)


main()
