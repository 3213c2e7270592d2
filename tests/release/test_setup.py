"""scripts/setup harms nothing that the machine has. The real apt resolves made-up packages, and only simulates."""

import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from shared import manual

NOBODY = 65534
TOOLS = "awk bash cat cut dirname dpkg-query env grep mktemp paste rm sed sort tail timeout true".split()
OFFERED = {*re.findall(r"[a-z][a-z0-9.+-]+", manual.text("scripts/setup")), "mariadb-common"}
RELATIONS = {
    "docker.io": "Conflicts: docker-ce\n",
    "mariadb-server-core": "Conflicts: mysql-server-8.0\n",
    "libmariadb-dev": "Conflicts: libmysqlclient-dev\nDepends: mariadb-common\n",
    "libssl-dev": "Conflicts: libssl1.0-dev\n",
}
APT = """case " $* " in
  *" update "*) [ ! -e offline ] || { echo 'E: Failed to fetch'; exit 100; }; exit ;;
  *" --simulate "*) ;;
  *) exec >>done ;;
esac
exec /usr/bin/apt-get --simulate -o Dir::State::status="$PWD/status" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= \\
  -o Dir::Etc::sourcelist=/dev/null -o Dir::Etc::sourceparts=/dev/null --with-source "$PWD/Packages" "$@"
"""
# It runs nothing but the stand-in for apt.
SUDO = """echo "$*" >>as-root
case "$*" in *apt-get*) exec "$@" ;; tee*) cat >/dev/null ;; esac"""
SYSTEMCTL = '[ "$2" = containerd ] || grep -q "^Inst $2 " done && echo enabled'


def stanza(name: str, fields: str) -> str:
    return f"Package: {name}\nVersion: 1\nArchitecture: all\nMaintainer: nobody\nDescription: made up\n{fields}\n"


class Setup(unittest.TestCase):
    def setUp(self) -> None:
        self.place = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="redlock-setup-")))
        self.place.chmod(0o777)
        self.tools = self.place / "bin"
        shutil.copytree(manual.ROOT / "scripts", self.place / "scripts")
        for name, script in (("apt-get", APT), ("sudo", SUDO), ("systemctl", SYSTEMCTL)):
            manual.stand_in(self.tools, name, script)
        for tool in TOOLS:
            (self.tools / tool).symlink_to(str(shutil.which(tool, path=os.defpath)))
        self.offer(OFFERED)

    def offer(self, names: set[str]) -> None:
        stanzas = (stanza(name, f"Filename: none.deb\nSize: 1\n{RELATIONS.get(name, '')}") for name in names)
        (self.place / "Packages").write_text("".join(stanzas), encoding="utf-8")

    def setup(self, purpose: str, *installed: str, code: int = 0) -> str:
        stanzas = (stanza(name, "Status: install ok installed\n") for name in installed)
        (self.place / "status").write_text("".join(stanzas), encoding="utf-8")
        env = {"PATH": str(self.tools), "DPKG_ADMINDIR": str(self.place), "TMPDIR": str(self.place)}
        user = NOBODY if os.geteuid() == 0 else None
        command = ["scripts/setup", purpose]
        done = subprocess.run(command, cwd=self.place, env=env, user=user, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertEqual(self.recorded("done", r"^Remv (\S+)"), set())
        return done.stdout + done.stderr

    def recorded(self, name: str, pattern: str) -> set[str]:
        file = self.place / name
        return set(re.findall(pattern, file.read_text(encoding="utf-8"), re.MULTILINE)) if file.exists() else set()

    def added(self) -> set[str]:
        return self.recorded("done", r"^Inst (\S+)")

    def test_optional_packages_that_conflict_are_left_out_and_named(self) -> None:
        said = self.setup("test", "mysql-server-8.0", "libmysqlclient-dev", "docker-ce")
        self.assertRegex(said, "mariadb-server-core.*mysql-server-8.0")
        self.assertRegex(said, "libmariadb-dev.*libmysqlclient-dev")
        self.assertEqual(self.added() & set(RELATIONS), {"libssl-dev"})

    def test_mysql_keeps_its_configuration(self) -> None:
        self.assertRegex(self.setup("build", "mysql-community-server"), "libmariadb-dev.*mysql-community-server")
        self.assertNotIn("mariadb-common", self.added())
        self.setup("build")
        self.assertIn("mariadb-common", self.added())

    def test_a_required_package_that_conflicts_stops_everything(self) -> None:
        self.assertRegex(self.setup("basic", "libssl1.0-dev", code=1), r"\A.*libssl-dev.*libssl1.0-dev.*\n\Z")
        self.assertEqual(self.added(), set())

    def test_an_optional_package_that_the_release_lacks_is_left_out(self) -> None:
        self.offer(OFFERED - {"lua-cjson-dev"})
        self.assertIn("lua-cjson-dev", self.setup("basic"))
        self.assertIn("libgtest-dev", self.added())

    def test_programs_from_elsewhere_are_used(self) -> None:
        for program in ("cmake", "redis-server", "redis-cli", "docker"):
            manual.stand_in(self.tools, program, "")
        self.setup("chaos")
        self.assertEqual(self.added() & {"cmake", "redis-server", "docker.io", "docker-compose", "g++"}, {"g++"})

    def test_only_new_services_are_disabled(self) -> None:
        self.setup("chaos")
        self.assertEqual(self.recorded("as-root", r"^systemctl .* (\S+)$"), {"redis-server"})

    def test_optional_components_alone_need_no_root(self) -> None:
        (self.tools / "sudo").unlink()
        self.assertIn("libpq-dev", self.setup("basic", *OFFERED - {"libpq-dev"}))
        self.assertIn("libuv1-dev", self.setup("basic", *OFFERED - {"libuv1-dev"}, code=1))
        self.offer(OFFERED - {"spin"})
        self.assertIn("spin", self.setup("test", *OFFERED - {"spin"}))

    def test_a_known_conflict_needs_no_root(self) -> None:
        self.assertIn("libmariadb-dev", self.setup("basic", "libmysqlclient-dev", *OFFERED - {"libmariadb-dev"}))
        self.assertEqual(self.recorded("as-root", ".+"), set())

    def test_a_system_without_apt_goes_on(self) -> None:
        (self.tools / "apt-get").unlink()
        self.assertIn("install.md", self.setup("basic"))

    def test_a_silent_registry_matters_only_if_it_has_the_packages(self) -> None:
        (self.place / "offline").touch()
        self.setup("demo")
        self.offer({"cmake"})
        self.assertIn("NO REGISTRY", self.setup("demo", code=69))


if __name__ == "__main__":
    unittest.main()
