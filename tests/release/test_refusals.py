"""scripts/release says in one line what stops it, before it builds anything."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TOOLS = "bash cut dirname git head ls paste realpath sed sha256sum".split()


class Refusals(unittest.TestCase):
    def setUp(self) -> None:
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.checkout, self.tools = work / "checkout", work / "tools"
        shutil.copytree(ROOT / "scripts", self.checkout / "scripts")
        (self.checkout / "include/redlock").mkdir(parents=True)
        numbers = zip(("MAJOR", "MINOR", "PATCH"), (1, 20, 3))
        (self.checkout / "include/redlock/version.h").write_text(
            "".join(f"#define REDLOCK_VERSION_{a} {b}\n" for a, b in numbers)
        )
        author = ["-c", "user.name=test", "-c", "user.email=test@test.invalid"]
        for words in (["init", "-q"], ["add", "."], [*author, "commit", "-qm", "all"]):
            subprocess.run(["git", "-C", self.checkout, *words], env={"PATH": os.environ["PATH"]}, check=True)
        self.tools.mkdir()
        for tool in TOOLS:
            (self.tools / tool).symlink_to(str(shutil.which(tool)))
        (self.tools / "helm").symlink_to("/bin/false")

    def assert_refused(self, words: str, code: int, reason: str) -> None:
        argv = [self.checkout / "scripts/release", *words.split()]
        done = subprocess.run(argv, cwd=self.checkout, env={"PATH": str(self.tools)}, capture_output=True, text=True, check=False)
        self.assertEqual((done.returncode, done.stderr.count("\n")), (code, 1), done.stderr)
        self.assertRegex(done.stderr, reason)
        self.assertFalse((self.checkout / "build").exists())

    def test_a_new_file_that_is_not_committed(self) -> None:
        (self.checkout / "new.cpp").touch()
        self.assert_refused("chart", 1, "commit or remove .*new.cpp")

    def test_a_change_that_is_not_committed(self) -> None:
        (self.checkout / "scripts/demo").write_text("")
        self.assert_refused("chart", 1, "commit or remove .*scripts/demo")

    def test_all_missing_tools_at_once(self) -> None:
        (self.tools / "helm").unlink()
        self.assert_refused("", 1, r"missing: cmake .* aarch64-linux-gnu-g\+\+ docker .* helm;")

    def test_a_tag_of_another_version(self) -> None:
        self.assert_refused("--tag v1.20.4 chart", 1, r"the tag is v1\.20\.4, but .* says 1\.20\.3")

    def test_a_directory_with_other_files(self) -> None:
        self.assert_refused("--out scripts chart", 1, "scripts is not an empty directory")

    def test_wrong_usage(self) -> None:
        self.assert_refused("rpm", 64, "unknown part or option 'rpm'")
        self.assert_refused("--out", 64, "--out needs a value")


if __name__ == "__main__":
    unittest.main()
