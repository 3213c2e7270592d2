"""Installs the Windows build, and runs a program with its DLL under Wine. `scripts/test windows` builds it first."""

import re
import subprocess
from pathlib import Path

import support

ROOT = Path(__file__).resolve().parents[2]
BUILD = ROOT / "build/windows"
FOR_COMPONENTS = "start_thread|count_threads|look_up|make_bell"  # as in the shared library for Linux


class WindowsPackage(support.ProgramTest):
    def output(self, *command: str | Path, **variables: str) -> str:
        done = subprocess.run(command, env=self.env(**variables), capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, (done.stdout + done.stderr)[-4000:])
        return done.stdout

    def test_the_dll_exports_only_our_api(self) -> None:
        table = self.output("x86_64-w64-mingw32-objdump", "-p", BUILD / "libredlock.dll").split("[Ordinal/Name Pointer] Table")[1]
        names = re.findall(r"\[ *\d+\] (\S+)", table.split("\n\n")[0])
        self.assertIn("redlock_acquire", names)
        self.assertEqual([name for name in names if not re.match(r"redlock_[a-z_]+$|_Z(T[ISV])?N[KRO]*7redlock", name)], [])
        inner = [name for name in names if re.match(r"_Z\D*7redlock(4core|3net|2os|5redis|6client|1c)", name)]
        self.assertEqual([name for name in inner if not re.search(FOR_COMPONENTS, name)], [])

    def test_a_program_finds_the_installation_and_takes_a_lock(self) -> None:
        prefix, build = Path(self.directory, "prefix"), Path(self.directory, "build")
        self.output("cmake", "--install", BUILD, "--prefix", prefix)
        options = ["-GNinja", f"--toolchain={ROOT}/cmake/cross/windows.cmake", f"-Dredlock_DIR={prefix}/lib/cmake/redlock"]
        self.output("cmake", "-S", ROOT / "deploy/conan/test_package", "-B", build, *options)
        self.output("cmake", "--build", build)
        said = self.output(ROOT / "scripts/wine", build / "consumer.exe", WINEPATH=str(prefix / "bin"))
        self.assertIn("locked on real nodes", said)


if __name__ == "__main__":
    support.main()
