"""Shared by both tests of the chaos runs' report page: directories that are deleted after the test, the command that
creates the page, and access to the page's data."""

import base64
import gzip
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

HERE = os.path.dirname(os.path.abspath(__file__))
REPORT = os.path.dirname(HERE)
MAKE = os.path.join(REPORT, "make")
sys.path[:0] = [REPORT, HERE, os.path.join(REPORT, "..", "..", "scripts")]
sys.dont_write_bytecode = True


def make(*arguments):
    return subprocess.run([sys.executable, MAKE, *arguments], capture_output=True, text=True, timeout=600, check=False)


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def packed(page, index=0):
    """Returns the series in a page, as its script sees it."""
    text = re.search(rf'<script type="text/plain" id="data-{index}">([^<]*)</script>', page).group(1)
    return json.loads(gzip.decompress(base64.b64decode(text)))


class InDirectory(unittest.TestCase):
    def setUp(self):
        self.directory = tempfile.mkdtemp(prefix="redlock-report-")
        self.addCleanup(shutil.rmtree, self.directory)

    def path(self, *parts):
        return os.path.join(self.directory, *parts)

    def says(self, text, words):
        self.assertTrue(words in text, f"the page does not say: {words}")  # assertIn would print the whole page

    def says_not(self, text, words):
        self.assertFalse(words in text, f"the page says: {words}")

    def make(self):
        """Creates the page of the run in the test's directory."""
        done = make(self.directory)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        return read(self.path("report.html"))
