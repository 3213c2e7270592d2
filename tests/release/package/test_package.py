"""An installed redlock works without its source tree: after installation under DESTDIR and a move, and as Debian
packages.

use_installed.py tests both in a mount namespace where empty directories hide the source and build trees. dpkg installs
the packages into a copy of the running system, which is an overlay. Both disappear when the test ends. Mounting
needs permission. Without it, the test says so in one line, and checks the rest.
"""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

SOURCE = pathlib.Path(os.environ["REDLOCK_SOURCE"])
BUILD = pathlib.Path(os.environ["REDLOCK_BUILD"])
HERE = pathlib.Path(__file__).resolve().parent

# The caller's settings, such as a compiler cache, must not influence the test.
ENVIRONMENT = {"PATH": "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin", "HOME": "/nonexistent", "LC_ALL": "C.UTF-8"}
HIDE = 'for path; do [ "$path" = -- ] && break; mount -t tmpfs none "$path" || exit; shift; done; shift; cd / && exec "$@"'
# Runs a command in a copy of the system, whose changes disappear afterwards. Arguments: an empty directory for the copy; a
# directory to copy to its /tmp; directories to hide; --; the command.
ENTER = """set -e
base=$1 cargo=$2 root=$1/root; shift 2
mount -t tmpfs none "$base"
mkdir "$base/upper" "$base/work" "$root"
mount -t overlay -o "lowerdir=/,upperdir=$base/upper,workdir=$base/work" none "$root"
mount -t tmpfs none "$root/tmp"
cp -r "$cargo/." "$root/tmp"
mount --rbind /dev "$root/dev"
mount --rbind /proc "$root/proc"
while [ "$1" != -- ]; do [ ! -d "$root$1" ] || mount -t tmpfs none "$root$1"; shift; done
shift
exec chroot "$root" "$@"
"""
INSTALL_AND_USE = """set -e
cd /tmp
dpkg --no-triggers -i ./*.deb
for package in {packages}; do [ "$(dpkg-query -W -f '${{db:Status-Status}}' "$package")" = installed ]; done
python3 /tmp/use_installed.py /usr g++ "$@"
dpkg --no-triggers -P {packages}
for path in /usr/bin/redlock /usr/include/redlock /usr/lib/*/libredlock*; do [ ! -e "$path" ] || {{ echo "left behind: $path"; exit 1; }}; done
"""


def run(*arguments, **options):
    done = subprocess.run([str(word) for word in arguments], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, env={**ENVIRONMENT, **options.pop("env", {})}, **options)
    if done.returncode != 0:
        raise AssertionError(f"exit code {done.returncode} of {' '.join(map(str, arguments))[:300]}\n{done.stdout}")
    return done.stdout


def works(*arguments):
    return subprocess.run([str(word) for word in arguments], capture_output=True, stdin=subprocess.DEVNULL, env=ENVIRONMENT).returncode == 0


def namespace():
    """Returns the command prefix that creates a mount namespace. Empty if that is not permitted."""
    for arguments in (["unshare", "--mount"], ["unshare", "--map-root-user", "--mount"]):
        with tempfile.TemporaryDirectory() as place:
            if works(*arguments, "mount", "-t", "tmpfs", "none", place):
                return arguments
    return []


class Package(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(tempfile.mkdtemp(prefix="redlock-package-"))
        self.addCleanup(shutil.rmtree, self.work)
        self.arguments = namespace()
        self.trees = [BUILD, SOURCE] if SOURCE not in BUILD.parents else [SOURCE]
        self.base, self.cargo = self.work / "base", self.work / "cargo"
        self.base.mkdir()
        shutil.copytree(HERE / "consumer", self.cargo / "consumer")
        shutil.copy(HERE / "use_installed.py", self.cargo)

    def enter(self, *command):
        """Returns the command prefix for an overlay of this system in which the source and build trees are hidden."""
        return [*self.arguments, "sh", "-c", ENTER, "sh", self.base, self.cargo, *self.trees, "--", *command]

    def use(self, prefix, compilers):
        command = [sys.executable, self.cargo / "use_installed.py", prefix, compilers]
        if self.arguments:
            print(run(*self.arguments, "sh", "-c", HIDE, "sh", *self.trees, "--", *command, *self.trees), end="")
        else:
            print("the source tree stays in sight: this user may make no mount namespace", file=sys.stderr)
            print(run(*command, cwd="/"), end="")

    def test_moved(self):
        run("cmake", "--install", BUILD, env={"DESTDIR": str(self.work / "stage")})
        there = next((self.work / "stage").rglob("include/redlock")).parent.parent
        moved = self.work / "moved here"
        there.rename(moved)
        text = "".join(path.read_text() for path in moved.rglob("*") if path.suffix in (".cmake", ".pc"))
        for tree in (str(SOURCE), str(BUILD), str(self.work)):
            self.assertNotIn(tree, text)
        self.use(moved, "g++,clang++")

    def test_packages(self):
        run("cpack", "--config", BUILD / "CPackConfig.cmake", "-G", "DEB", "-B", self.work / "debs")
        debs = sorted((self.work / "debs").glob("*.deb"))
        fields = {run("dpkg-deb", "-f", deb, "Package").strip(): deb for deb in debs}
        runtime = next(name for name in fields if name.startswith("libredlock0") or name.startswith("libredlock1"))
        self.assertEqual(set(fields), {runtime, "libredlock-dev", "redlock"})
        self.assertRegex(run("dpkg-deb", "-f", fields[runtime], "Depends"), r"libssl3.*libuv1")
        self.assertIn(f"{runtime} (= ", run("dpkg-deb", "-f", fields["libredlock-dev"], "Depends"))
        tools = run("dpkg-deb", "-c", fields["redlock"])
        for file in ("man/man1/redlock.1.gz", "bash-completion/completions/redlock", "zsh/vendor-completions/_redlock",
                     "fish/vendor_completions.d/redlock.fish", "doc/redlock/redlock.schema.json"):
            self.assertIn("/usr/share/" + file, tools)
        for file in ("./etc/redlock/redlock.conf", "./usr/lib/systemd/system/redlock-run@.service",
                     "./usr/lib/systemd/system/redlock-probe@.service",
                     "./usr/lib/systemd/system/redlock-job@.service", "./usr/lib/systemd/system/redlock-job@.timer"):
            self.assertIn(f" {file}\n", tools)
        self.assertEqual(run("dpkg-deb", "-I", fields["redlock"], "conffiles"), "/etc/redlock/redlock.conf\n")
        for name, deb in fields.items():
            self.assertIn(f"/usr/share/doc/{name}/copyright", run("dpkg-deb", "-c", deb))

        if self.arguments and works(*self.enter("touch", "/var/lib/dpkg/may-we")):
            for deb in debs:
                shutil.copy(deb, self.cargo)
            install = INSTALL_AND_USE.format(packages=" ".join(fields))
            print(run(*self.enter("sh", "-c", install, "sh", *self.trees)), end="")
        else:
            print("the packages are unpacked and not installed: that takes root, and the right to mount", file=sys.stderr)
            for deb in debs:
                run("dpkg-deb", "-x", deb, self.work / "unpacked")
            self.use(self.work / "unpacked/usr", "g++")


if __name__ == "__main__":
    unittest.main()
