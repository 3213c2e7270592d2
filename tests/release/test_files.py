"""The files that scripts/release has made work where nothing else is installed.

usage: test_files.py [--complete] DIRECTORY [OPTION OF unittest]...

A test skips if DIRECTORY lacks its file, or the machine does not allow it. With --complete, that is a failure.
The systems are made of Debian's packages. The nodes run outside them, on loopback.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest
import urllib.request
from collections.abc import Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "scripts"), str(ROOT / "tests/cli/commands")]
sys.dont_write_bytecode = True
os.environ["REDLOCK_PROGRAM"] = ""  # the fixtures only start nodes here

from shared import conda, images, manual, registry  # noqa: E402
from support import LIMIT, PATIENT, Cluster, Node, eventually, free_port  # noqa: E402
from shared.certificates import issue, make_ca  # noqa: E402
from shared.engine import own_engine  # noqa: E402

COMPLETE = sys.argv[1] == "--complete"
DIRECTORY, *OPTIONS = sys.argv[1 + COMPLETE :]
FILES = Path(DIRECTORY).resolve()
VERSION = subprocess.check_output([ROOT / "scripts/release", "--version"], text=True).strip()
ENVIRONMENT = {"PATH": "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin", "DEBIAN_FRONTEND": "noninteractive"}
HOST = "node.test"
Words = Sequence[str | Path]


def attempt(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(arguments, env=ENVIRONMENT, input="", capture_output=True, text=True, timeout=600, check=False)


def run(*arguments: str | Path) -> str:
    done = attempt(*arguments)
    assert done.returncode == 0, f"exit code {done.returncode} of {arguments}\n{done.stdout}{done.stderr}"
    return done.stdout


def need(condition: object, reason: str) -> None:
    assert condition or not COMPLETE, reason
    if not condition:
        print(f"\nSKIPPED: {reason}")
        raise unittest.SkipTest(reason)


def file(name: str) -> Path:
    need((FILES / name).exists(), f"{name} was not made")
    return FILES / name


def archive(architecture: str) -> Path:
    return file(f"redlock-{VERSION}-linux-{architecture}.tar.gz")


def inside(system: Path) -> list[str | Path]:
    return ["chroot", "--userspec=65534:65534", system]


class Files(unittest.TestCase):
    def setUp(self) -> None:
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="redlock-files-")))

    def system(self, release: str = "") -> Path:
        """Returns the C library of a release alone. Without a release, it is a small Debian 12 with apt."""
        need(attempt("chroot", "/", "true").returncode == 0, "systems of their own, since chroot is not allowed")
        system = self.work / "system"
        if release:
            registry.install("Debian", ["mmdebstrap", "--quiet", "--variant=extract", "--include=libc6", release, system])
            for library in system.glob("**/libgcc_s.so*"):  # libc6 depends on it, but it is no part of the C library
                library.unlink()
            for name in ("lib", "lib64"):  # in Debian 13, these links belong to another package
                if not (system / name).exists():
                    (system / name).symlink_to(f"usr/{name}")
        else:
            system.mkdir()
            run("tar", "-xf", images.debian_tree("apt", ["apt"]), "-C", system)
        (system / "etc/hosts").write_text(f"127.0.0.1 localhost {HOST}\n")
        (system / "etc/nsswitch.conf").write_text("hosts: files\n")
        return system

    def assert_locks(self, program: Words, command: Words, host: str, system: Path | None = None) -> None:
        """The CLI takes locks by host name, with TLS and without, and as an agent that serves metrics."""
        self.assertEqual(run(*program, "--version"), f"redlock {VERSION}\n")
        cluster = Cluster(0)
        self.addCleanup(cluster.close)
        ca = make_ca(cluster.directory, "ours")
        certificate, key = issue(cluster.directory, "ours", "server", f"DNS:{host}")
        tls = ("--tls-cert-file", certificate, "--tls-key-file", key, "--tls-auth-clients", "no")
        ports = [free_port() for _ in range(3)]
        for port in ports:
            cluster.nodes.append(Node(cluster.directory, "--tls-port", str(port), *tls))
        if system:
            shutil.copy(ca, system / "ca.crt")
            ca = "/ca.crt"
        plain = [*program, *PATIENT, "--nodes", ",".join(f"redis://{host}:{node.port}" for node in cluster.nodes)]
        secure = [*program, *PATIENT, "--nodes", ",".join(f"rediss://{host}:{port}" for port in ports)]

        run(*plain, "init", "--force", "--yes")
        run(*plain, "run", "--try", "free", "--", *command)
        self.assertEqual(
            attempt(*secure, "acquire", "--ttl=10s", "--try", "x").returncode, 69, "an unknown authority is accepted"
        )
        token = run(*secure, "--tls-ca", ca, "acquire", "--ttl=10s", "--try", "x").strip()
        self.assertEqual(cluster.holder("x"), token)
        self.assertEqual(attempt(*plain, "run", "--try", "x", "--", *command).returncode, 75)
        self.assert_agent_locks(plain, cluster)

    def assert_agent_locks(self, program: Words, cluster: Cluster) -> None:
        port, metrics = free_port(), free_port()
        arguments = [*program, "agent", "--listen", f"127.0.0.1:{port}", "--metrics", f"127.0.0.1:{metrics}"]
        agent = self.enterContext(subprocess.Popen(arguments, env=ENVIRONMENT))
        self.addCleanup(agent.kill)

        def ask(*command: str) -> str:
            return attempt("redis-cli", "-p", str(port), *command).stdout.strip()

        eventually(lambda: ask("PING") == "PONG" or agent.poll() is not None, "the agent answers")
        self.assertEqual(ask("EVAL", "return redis.call('SET', KEYS[1], 'a', 'NX', 'PX', 20000)", "1", "y"), "OK")
        self.assertIsNotNone(cluster.holder("y"))
        self.assertEqual(ask("SET", "y", "b", "NX", "PX", "20000"), "")
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://127.0.0.1:{metrics}/metrics", timeout=LIMIT) as page:
            self.assertIn(b"\nredlock_", page.read())
        agent.terminate()
        self.assertEqual(agent.wait(LIMIT), 0)

    def assert_sqlite_needs_its_package(self, system: Path) -> None:
        program = [*inside(system), "redlock", "--nodes", "sqlite:/tmp/locks.db"]
        refused = attempt(*program, "init")
        self.assertEqual((refused.returncode, refused.stderr.count("\n")), (64, 1), refused.stderr)
        (package,) = re.findall(r"install the package (\S+)", refused.stderr)
        registry.install("Debian", ["chroot", system, "apt-get", "install", "-qq", package])
        run(*program, "init", "--force", "--yes")
        run(*program, "run", "--try", "x", "--", "true")

    def install(self, lines: Sequence[str]) -> Path:
        """Runs lines of the manual in a small Debian 12, in a directory with the files."""
        system = self.system()
        shutil.copytree(FILES, system / "files", ignore=shutil.ignore_patterns("*-image-*"))
        manual.stand_in(system / "usr/local/sbin", "sudo", 'exec "$@"')
        (system / "etc/apt/apt.conf.d/test").write_text('APT::Get::Assume-Yes "true"; APT::Install-Recommends "false";\n')
        for name in ("hosts", "resolv.conf"):  # apt must find the mirror as this machine does
            (system / "etc" / name).write_text(f"{Path('/etc', name).read_text()}\n")
        shutil.copy("/etc/nsswitch.conf", system / "etc")
        with (system / "etc/hosts").open("a") as hosts:
            hosts.write(f"127.0.0.1 {HOST}\n")
        script = manual.strict(["cd /files", "apt-get update -qq --error-on=any", *lines])
        registry.install("Debian", ["chroot", system, "sh", "-c", script])
        return system

    def assert_archive_locks_in(self, release: str) -> None:
        packed, system = archive("amd64"), self.system(release)
        run("tar", "-xf", packed, "-C", system / "usr", "--strip-components=1")
        self.assert_locks([*inside(system), "/usr/bin/redlock"], ["/usr/bin/redlock", "--version"], HOST, system)

    def test_the_archive_locks_with_only_the_c_library_of_debian_12(self) -> None:
        self.assert_archive_locks_in("bookworm")

    def test_the_archive_locks_with_only_the_c_library_of_debian_13(self) -> None:
        self.assert_archive_locks_in("trixie")

    def empty_system(self, architecture: str) -> Path:
        """Returns a tree with only the archive and a hosts file."""
        need(attempt("chroot", "/", "true").returncode == 0, "systems of their own, since chroot is not allowed")
        system = self.work / architecture
        for name in ("etc", "tmp"):
            (system / name).mkdir(parents=True)
        (system / "tmp").chmod(0o1777)
        (system / "etc/hosts").write_text(f"127.0.0.1 {HOST}\n")
        run("tar", "-xf", archive(architecture), "-C", system, "--strip-components=1")
        return system

    def test_the_static_binary_locks_without_any_c_library(self) -> None:
        system = self.empty_system("amd64-static")
        self.assert_locks([*inside(system), "redlock"], ["redlock", "--version"], HOST, system)

    def test_both_archives_lock_with_glibc_2_34(self) -> None:
        (libraries,) = conda.prefix_of("sysroot_linux-64=2.34").glob("*-conda-*/sysroot/lib64")
        for architecture in ("amd64", "amd64-static"):
            system = self.empty_system(architecture)
            shutil.copytree(libraries, system / "lib64")
            (system / "etc/nsswitch.conf").write_text("hosts: compat myhostname files dns\n")
            self.assert_locks([*inside(system), "redlock"], ["redlock", "--version"], HOST, system)
            self.assertEqual(attempt(*inside(system), "redlock", "run", "--ttl").returncode, 64, "exceptions are caught")

    def test_the_static_binary_uses_dns_and_the_ca_store_of_each_distribution(self) -> None:
        system = self.empty_system("amd64-static")
        need(attempt("unshare", "--net", "true").returncode == 0, "DNS, since network namespaces are not allowed")
        run("unshare", "--net", sys.executable, "-B", Path(__file__).with_name("lock_by_dns.py"), system)

    def test_the_static_binary_has_sqlite_and_names_the_download_for_other_databases(self) -> None:
        system = self.empty_system("amd64-static")
        program = [*inside(system), "redlock"]
        for url in ("postgresql:///shop?host=/nonexistent", "mariadb://localhost/shop?socket=/nonexistent"):
            (system / "redlock.conf").write_text(f"nodes = {url}\n")
            refused = attempt(*program, "--config", "/redlock.conf", "status")
            self.assertEqual((refused.returncode, refused.stderr.count("\n")), (64, 1), refused.stderr)
            self.assertIn("tar.gz (without -static)", refused.stderr)
        port = str(free_port())
        arguments = [*program, "agent", "--dev", "--listen", f"127.0.0.1:{port}"]
        agent = self.enterContext(subprocess.Popen(arguments, env=ENVIRONMENT))
        self.addCleanup(agent.kill)
        eventually(lambda: attempt("redis-cli", "-p", port, "PING").stdout == "PONG\n", "the agent answers")
        replies = [run("redis-cli", "-p", port, "SET", "x", owner, "NX", "PX", "20000") for owner in "ab"]
        self.assertEqual(replies, ["OK\n", "\n"])

    def test_another_image_can_copy_the_static_binary(self) -> None:
        image = file(f"redlock-{VERSION}-image-amd64.tar.gz")
        (self.work / "Dockerfile").write_text(f"FROM scratch\nCOPY --from=redlock:{VERSION} /usr/bin/redlock-static /redlock\n")
        with own_engine():
            images.docker("load", "--input", image)
            images.docker("build", "--network=none", "--tag=application", self.work)
            self.assertIn(VERSION, images.docker("run", "--rm", "--network=none", "application", "/redlock", "--version"))

    def test_the_static_binary_for_arm64_locks_under_qemu(self) -> None:
        run("tar", "-xf", archive("arm64-static"), "-C", self.work, "--strip-components=1")
        need(shutil.which("qemu-aarch64"), "arm64, since qemu-user is missing")
        self.assert_locks(["qemu-aarch64", self.work / "bin/redlock"], ["true"], "localhost")

    def test_the_archive_for_arm64_locks_under_qemu(self) -> None:
        run("tar", "-xf", archive("arm64"), "-C", self.work, "--strip-components=1")
        need(shutil.which("qemu-aarch64"), "arm64, since qemu-user is missing")
        # The cross compiler's directory has the C library for arm64, and none of the libraries that are linked in.
        self.assert_locks(["qemu-aarch64", "-L", "/usr/aarch64-linux-gnu", self.work / "bin/redlock"], ["true"], "localhost")

    def test_the_archive_installs_as_the_manual_says_and_loads_sqlite(self) -> None:
        archive("amd64")
        self.assert_sqlite_needs_its_package(self.install(manual.FROM_AN_ARCHIVE.lines()))

    def test_the_package_locks_without_its_recommendations(self) -> None:
        recommended = re.findall(r"lib[\w-]+", run("dpkg-deb", "-f", file(f"redlock_{VERSION}_amd64.deb"), "Recommends"))
        self.assertEqual(recommended, ["libpq5", "libmariadb3", "libsqlite3-0"])
        system = self.install(manual.FROM_A_PACKAGE.lines())
        self.assertFalse(set(recommended) & set(run("chroot", system, "dpkg-query", "-Wf", "${Package}\n").split()))
        self.assert_locks([*inside(system), "redlock"], ["true"], HOST, system)
        self.assert_sqlite_needs_its_package(system)

    def test_the_archives_need_only_the_c_library_and_have_the_licences_of_the_rest(self) -> None:
        for architecture in ("amd64", "arm64"):
            top = self.work / architecture
            top.mkdir()
            run("tar", "-xf", archive(architecture), "-C", top, "--strip-components=1")
            needed = re.findall(r"NEEDED.*\[(?:ld-linux|(\w+)\.so)", run("readelf", "-d", top / "bin/redlock"))
            self.assertLessEqual(set(needed), {"libc", "libm", ""})
            (promised,) = set(re.findall(r"glibc 2\.(\d+)", manual.text("docs/reference/compatibility.md")))
            versions = re.findall(r"GLIBC_2\.(\d+)", run("readelf", "--version-info", top / "bin/redlock"))
            self.assertLessEqual(max(map(int, versions)), int(promised))
            licences = top / "share/doc/redlock/licenses"
            for name in ("Apache-2.0", *(line.split()[0] for line in (licences / "VERSIONS").read_text().splitlines())):
                self.assertGreater((licences / name).stat().st_size, 500, name)

    def test_the_image_and_the_chart_have_the_version(self) -> None:
        with tarfile.open(file(f"redlock-{VERSION}.tgz")) as chart:
            chart.extract("redlock/Chart.yaml", self.work)
        found = re.findall(r"^(?:version|appVersion): (.*)", (self.work / "redlock/Chart.yaml").read_text(), re.MULTILINE)
        self.assertEqual(found, [VERSION, VERSION])
        (image,) = json.loads(run("tar", "-xOf", file(f"redlock-{VERSION}-image-amd64.tar.gz"), "manifest.json"))
        self.assertEqual(image["RepoTags"], [f"redlock:{VERSION}"])

    def test_each_file_has_its_checksum(self) -> None:
        checked = run("env", "-C", FILES, "sha256sum", "--check", "--strict", "SHA256SUMS")
        self.assertEqual({*re.findall(r"(.*): OK", checked), "SHA256SUMS"}, {path.name for path in FILES.iterdir()})


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], "-v", *OPTIONS])
