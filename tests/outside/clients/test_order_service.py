"""The order service in C# sells each item once, with its locks at the agent."""

import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "scripts"))

from shared import registry  # noqa: E402

RUN = ROOT / "examples/order_service_dotnet/run"


def main() -> int:
    if shutil.which("dotnet") is None:
        print("skipped: dotnet is not installed")
        return 77
    with tempfile.TemporaryDirectory() as folder:  # fills the cache of NuGet, from which the example is then built
        options = ["--locked-mode", "--disable-build-servers", "--artifacts-path", folder]
        registry.install("NuGet", ["dotnet", "restore", RUN.with_name("OrderService.csproj"), *options])
    done = subprocess.run([RUN, "agent"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    print(done.stdout)
    return 0 if done.returncode == 0 and "agent with five masters: 100 of 100" in done.stdout else 1


if __name__ == "__main__":
    sys.exit(main())
