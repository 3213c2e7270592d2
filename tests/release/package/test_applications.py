"""The built libraries work in applications that have their own dependencies and compiler settings, or say why not."""

import functools
import itertools
import os
import subprocess
import unittest
from pathlib import Path

from shared import conda
from shared.certificates import issue, make_ca
from support import Cluster, Node, free_port

ROOT = Path(__file__).resolve().parents[3]
BUILD = Path(os.environ["REDLOCK_BUILD"])
SHARED, STATIC = BUILD / "libredlock.so", BUILD / "libredlock.a"
SYSTEM = ("-lhiredis", "-luv", "-lssl", "-lcrypto")
CLUSTER = Cluster(0)
WORK = Path(CLUSTER.directory)
TLS_PORT = free_port()


def setUpModule() -> None:
    unittest.addModuleCleanup(CLUSTER.close)
    make_ca(WORK, "ca")
    certificate, key = issue(WORK, "ca", "server", "IP:127.0.0.1")
    tls = ("--tls-cert-file", certificate, "--tls-key-file", key, "--tls-auth-clients", "no")
    CLUSTER.nodes.append(Node(CLUSTER.directory, "--tls-port", str(TLS_PORT), *tls))
    CLUSTER.init()


def run(*words: str | Path) -> tuple[int, str]:
    done = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=600, check=False)
    return done.returncode, done.stdout


@functools.cache
def compiled(compiler: str, source: Path = Path(__file__).parent / "consumer/application.cpp") -> Path:
    result = WORK / f"{source.stem} {compiler}.o"
    subprocess.run([*compiler.split(), "-std=c++20", f"-I{ROOT}/include", "-c", source, "-o", result], check=True)
    return result


def link(compiler: str, *libraries: str | Path) -> tuple[int, str]:
    paths = [f"-Wl,-rpath,{library.parent}" for library in libraries if isinstance(library, Path)]
    own = ["-Wl,--no-as-needed", *libraries, *paths]  # otherwise its libssl would get the system's older libcrypto
    return run(*compiler.split(), compiled(compiler), "-o", WORK / "application", *own, "-Wl,--as-needed", *SYSTEM)


class Applications(unittest.TestCase):
    def use(self, compiler: str, *libraries: str | Path, tls: bool = True) -> tuple[int, str]:
        code, output = link(compiler, *libraries)
        self.assertEqual(code, 0, output)
        arguments = (f"{WORK}/ca.crt", f"rediss://127.0.0.1:{TLS_PORT}") if tls else ("", CLUSTER.urls())
        return run("setarch", "-R", WORK / "application", *arguments)  # ThreadSanitizer needs a fixed address space

    def assert_work_with(self, *own: str | Path) -> None:
        for compiler, library in itertools.product(("g++", "clang++"), (SHARED, STATIC)):
            with self.subTest(compiler=compiler, library=library.name):
                self.assertEqual(self.use(compiler, library, *own), (0, "200\n"))

    def test_the_libraries_of_the_system(self) -> None:
        self.assert_work_with()

    def test_static_copies_of_them(self) -> None:
        self.assert_work_with("-l:libhiredis.a", "-l:libuv_a.a", "-l:libssl.a", "-l:libcrypto.a")

    def test_hiredis_1(self) -> None:
        self.assert_work_with(conda.prefix_of("libhiredis=1.3") / "lib/libhiredis.so")

    def test_newer_versions_of_libuv_and_openssl(self) -> None:
        openssl = conda.prefix_of("openssl=3") / "lib"
        self.assert_work_with(conda.prefix_of("libuv=1") / "lib/libuv.so", openssl / "libssl.so", openssl / "libcrypto.so")

    def test_a_shared_openssl_1_coexists_with_ours(self) -> None:
        openssl = conda.prefix_of("openssl=1.1.1") / "lib"
        self.assertEqual(self.use("g++", SHARED, openssl / "libssl.so", openssl / "libcrypto.so"), (0, "200\n"))

    def test_an_openssl_1_that_overrides_ours_is_reported(self) -> None:
        openssl = conda.prefix_of("openssl=1.1.1") / "lib"
        code, output = self.use("g++", STATIC, openssl / "libssl.so", openssl / "libcrypto.so")
        self.assertEqual(code, 64, output)
        self.assertRegex(output, "uses OpenSSL 1.1.1.*rebuild redlock")

    def test_debug_containers_link_only_with_a_library_that_has_them(self) -> None:
        compiler = "g++ -D_GLIBCXX_DEBUG"
        for library in (SHARED, STATIC):
            code, output = link(compiler, library, "-Wl,--gc-sections")
            self.assertNotEqual(code, 0)
            self.assertIn("rebuild_redlock_with_GLIBCXX_DEBUG", output)
        marker = compiled(compiler, ROOT / "src/lock/core/api/debug_containers.cpp")
        self.assertEqual(link(compiler, marker, SHARED), (0, ""))

    def test_thread_sanitizer_reports_nothing(self) -> None:
        for compiler, library in itertools.product(("g++", "clang++"), (SHARED, STATIC)):
            with self.subTest(compiler=compiler, library=library.name):
                code, output = self.use(f"{compiler} -fsanitize=thread", library, tls=False)
                self.assertEqual((code, output[:10]), (0, "200\n"), output)

    def test_thread_sanitizer_reports_nothing_for_the_blocking_c_calls(self) -> None:
        source = Path(__file__).parent / "consumer/counter.c"
        for compiler in ("gcc", "clang"):
            with self.subTest(compiler):
                options = ("-fsanitize=thread", f"-I{ROOT}/include", f"-Wl,-rpath,{BUILD}")
                self.assertEqual(run(compiler, *options, source, SHARED, "-o", WORK / "counter"), (0, ""))
                self.assertEqual(run("setarch", "-R", WORK / "counter", CLUSTER.urls()), (0, "400\n"))


if __name__ == "__main__":
    unittest.main()
