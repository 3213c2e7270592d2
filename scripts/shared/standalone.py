"""Makes web pages that load nothing else: it puts frame.html, D3 and the data into one file.
Used for the pages of chaos runs (chaos/report) and benchmarks (bench/report)."""

import argparse
import os
import re
import signal
import sys

# Where to look for D3: the path of Debian's package, then that of `npm install d3@5`.
D3 = ("/usr/share/nodejs/d3/dist/d3.min.js", "node_modules/d3/dist/d3.min.js")
HERE = os.path.dirname(os.path.abspath(__file__))


class NoPage(Exception):
    """The page cannot be made: an exit code and a message of one line."""

    def __init__(self, code, message):
        super().__init__(message)
        self.code = code


class Arguments(argparse.ArgumentParser):
    """The arguments of a command that makes a page from `what`."""

    def __init__(self, path, what, **more):
        super().__init__(prog="make", **more)
        self.line = f"usage: {path} {what} [-o FILE] [--d3 FILE]"
        self.add_argument("--d3", metavar="FILE", help="d3.min.js of version 5 (default: that of Debian's node-d3)")

    def error(self, message):
        print(f"make: {message}; {self.line}", file=sys.stderr)
        sys.exit(64)


def command(main):
    """Runs `main`. Prints an error as one line. When the command is stopped, it deletes the unfinished file."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        main()
    except NoPage as why:
        print("make: " + " ".join(str(why).splitlines()), file=sys.stderr)
        sys.exit(why.code)
    except KeyboardInterrupt:
        sys.exit(130)


def read_d3(chosen):
    """Returns the source of D3."""
    path = chosen or next((one for one in D3 if os.path.isfile(one)), None)
    if path is None:
        raise NoPage(69, f"D3 is missing ({D3[0]}); install it: apt-get install node-d3, or scripts/setup test")
    remedy = "give a d3.min.js of version 5, or install Debian's node-d3 and leave --d3 out"
    try:
        text = read(path)
    except FileNotFoundError:
        raise NoPage(69, f"{path}: no such file; {remedy}") from None
    except OSError as error:
        raise NoPage(69, f"{path}: {error.strerror}; {remedy}") from None
    except UnicodeDecodeError:
        raise NoPage(69, f"{path}: not a text file; {remedy}") from None
    if not version_of(text).startswith("5."):
        raise NoPage(69, f"{path}: D3 {version_of(text)}; {remedy}")
    return text


def version_of(d3):
    found = re.search(r"v(\d+\.\d+\.\d+)", d3[:200])
    return found.group(1) if found else "of unknown version"


def read(*parts):
    with open(os.path.join(*parts), encoding="utf-8") as file:
        return file.read()


def script_of(directory, names):
    return "\n".join(read(directory, name) for name in names)


def assemble(directory, title, parts, data, scripts, d3):
    """Returns the page. `directory` has its body (page.html), style and scripts. All values must be HTML."""
    body = {**parts, "d3_version": version_of(d3), "d3_licence": read(HERE, "d3_licence.html")}
    return fill(read(HERE, "frame.html"), {
        "title": title,
        "style": read(directory, "style.css"),
        "body": fill(read(directory, "page.html"), body),
        "data": data,
        "d3": inline(d3),
        "script": inline(script_of(directory, scripts)),
    })


def fill(template, values):
    """Replaces all placeholders in one pass, so that inserted text is never replaced."""
    return re.sub(r"\{\{(\w+)\}\}", lambda match: values[match.group(1)], template)


def inline(script):
    """Escapes closing script tags, which would end the script too early."""
    return re.sub(r"</(script)", r"<\\/\1", script, flags=re.IGNORECASE)


def write(path, text):
    """Replaces the file in one step, so that a reader sees the old page or the new one."""
    partial = f"{path}.{os.getpid()}.part"
    try:
        with open(partial, "w", encoding="utf-8", errors="replace") as file:
            file.write(text)
        os.replace(partial, path)
    except OSError as error:
        raise NoPage(73, f"{path}: cannot be written: {error.strerror}") from None
    finally:
        if os.path.exists(partial):  # also when it was interrupted
            os.unlink(partial)
