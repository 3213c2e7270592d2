"""The order service in C# prints what docs/use/agent.md shows: with its locks at the agent, it sells each item once."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "scripts"))

from shared import manual, registry  # noqa: E402

RUN = ROOT / "examples/order_service_dotnet/run"


def pattern(shown: str) -> str:
    """Chance decides how many servers fail, and how many items one Redis sells."""
    return re.sub(r"(?<!masters: )\b\d+ (of|servers)", r"\\d+ \1", shown)


def main() -> int:
    if shutil.which("dotnet") is None:
        print("skipped: dotnet is not installed")
        return 77
    with tempfile.TemporaryDirectory() as folder:  # fills the cache of NuGet, from which the example is then built
        options = ["--locked-mode", "--disable-build-servers", "--artifacts-path", folder]
        registry.install("NuGet", ["dotnet", "restore", RUN.with_name("OrderService.csproj"), *options])
    with tempfile.TemporaryDirectory() as folder:  # for the logs
        command = ["bash", "-c", manual.strict(manual.DOTNET_SHOP.lines())]
        env = {**os.environ, "TMPDIR": folder}
        done = subprocess.run(
            command, cwd=ROOT, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
        )
    print(done.stdout)
    shown = manual.DOTNET_SHOP.block().output
    return 0 if done.returncode == 0 and shown and re.search(pattern(shown), done.stdout) else 1


if __name__ == "__main__":
    sys.exit(main())
