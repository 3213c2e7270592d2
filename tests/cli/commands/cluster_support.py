"""The base of tests that run the CLI against a real Redis Cluster, as the user that docs/operate/cluster.md has."""

import re
import shutil
import tempfile
from pathlib import Path

from server_features import Feature, skip_without
from support import ProgramTest, environment

from shared.redis_cluster import Cluster

PAGE = Path(__file__).resolve().parents[3] / "docs/operate/cluster.md"
LOGIN = "locker:choose-a-password"


def documented_user() -> str:
    (line,) = re.findall(r"^user locker .*", PAGE.read_text(encoding="utf-8"), re.MULTILINE)
    return str(line)


class ClusterTest(ProgramTest):
    masters = 3
    replicas = 0
    redis: Cluster
    tags: list[str]

    @classmethod
    def setUpClass(cls) -> None:
        skip_without(Feature.CLUSTER)
        settings = [documented_user() + " +scan", "cluster-announce-hostname localhost"]
        cls.redis = cls.enterClassContext(Cluster(cls.masters, cls.replicas, settings=settings))
        cls.tags = cls.redis.tags()

    @classmethod
    def tearDownClass(cls) -> None:
        pass

    def setUp(self) -> None:
        self.name = self.id().rsplit(".", 1)[1]
        self.directory = tempfile.mkdtemp(prefix="redlock-cli-")
        self.addCleanup(shutil.rmtree, self.directory)

    def urls(self, *tags: str) -> str:
        return ",".join(self.redis.url(tag, LOGIN) for tag in tags)

    def env(self, **changes: str) -> dict[str, str]:
        return dict(environment(**{"REDLOCK_NODES": self.urls(*self.tags), **changes}))

    def new_deployment(self, *tags: str, **settings: str) -> dict[str, str]:
        env = self.env(REDLOCK_NODES=self.urls(*tags), **settings)
        self.expect(self.redlock("init", "--force", "--yes", env=env), 0)
        return env
