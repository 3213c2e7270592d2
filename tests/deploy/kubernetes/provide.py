"""Fetches the programs of Kubernetes, and builds the images under the names that the chart and its examples use."""

from __future__ import annotations

import shutil
import tempfile
from pathlib import Path

import yaml
from cluster import HOST, SANDBOX
from commands import CHART, RELEASED, CannotRun, run
from shared import images, manual
from shared.engine import NoEngine, own_engine

PACKAGES = [*(f"kubernetes-{part}=1.34" for part in ("server", "node", "client")), "kubernetes-helm=4", "etcd", "coredns"]
RELEASED_REDIS = "redis:7.4.12-bookworm"
RELEASED_LIBRARIES = ["libhiredis0.14", "libprometheus-cpp-pull1.0"]
APPLICATION = f"""FROM redlock
COPY app.py /app/shop
COPY app.py /app/scheduler
COPY app.py /app/report
WORKDIR /app
ENV TEST_HOST={HOST}
"""


def tools() -> Path:
    """Returns the directory of the programs."""
    place = images.CACHE / "redlock/kubernetes"
    listed = place / "packages"
    if not listed.exists() or listed.read_text().split() != PACKAGES:
        if not shutil.which("micromamba"):
            raise CannotRun("Helm and Kubernetes come from conda-forge, and micromamba is missing")
        shutil.rmtree(place, ignore_errors=True)
        run(
            "micromamba",
            "create",
            "--yes",
            "--quiet",
            "--prefix",
            place,
            "--override-channels",
            "--channel=conda-forge",
            *PACKAGES,
        )
        listed.write_text("\n".join(PACKAGES))
    return place / "bin"


def released_program() -> Path:
    return Path(run(manual.ROOT / "scripts/old-and-new", "--build-old", seconds=1800).strip(), "build/src/cli/redlock")


def build_images(program: Path, released: Path, archive: Path) -> None:
    redis = "{repository}:{tag}".format(**yaml.safe_load((CHART / "values.yaml").read_text())["redis"]["image"])
    try:
        with own_engine(), tempfile.TemporaryDirectory() as context:
            images.import_tree(images.base_tree(["python3-minimal", "libpython3-stdlib", *RELEASED_LIBRARIES]), images.BASE)
            images.import_tree(images.redis_tree(), redis, images.REDIS_SETTINGS)
            images.build(program, "redlock")
            images.build(released, f"redlock:{RELEASED}")
            images.docker("tag", redis, RELEASED_REDIS)
            shutil.copy(Path(__file__).with_name("app.py"), context)
            for name, text in (("my-app:1", APPLICATION), (SANDBOX, 'FROM redlock\nENTRYPOINT ["sleep", "infinity"]')):
                Path(context, "Dockerfile").write_text(text, encoding="utf-8")
                images.docker("build", "--network=none", "--tag", name, context)
            images.docker("save", "--output", archive, "redlock", redis, RELEASED_REDIS, "my-app:1", SANDBOX)
    except NoEngine as error:
        raise CannotRun(str(error)) from None
