"""With the lines of docs/reference/agent.md, locks go to the agent and everything else stays on Redis."""

import subprocess
import sys
import unittest
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[2] / "agent" / "commands")]

from agent_client import AgentTest, support  # noqa: E402
from installed import CLIENTS, left_out  # noqa: E402
from shared import manual  # noqa: E402

PAGE = "docs/reference/agent.md"
LARAVEL = r"""
require 'Illuminate/Cache/autoload.php';
require 'Illuminate/Redis/autoload.php';
$app = new class extends ArrayObject { function bound() { return false; } };
$connections = ['cache' => ['host' => '127.0.0.1', 'port' => %d], %s];
$app['redis'] = new Illuminate\Redis\RedisManager(null, 'phpredis', $connections);
$config = ['cache.prefix' => '', 'cache.default' => 'redis'];
foreach ([%s] as $name => $store) $config["cache.stores.$name"] = $store;
$app['config'] = $config;
$caches = new Illuminate\Cache\CacheManager($app);
"""
# Takes a lock, tries some logins with a limit of five, and prints how many were allowed.
LOGINS = r"""
$cache = $caches->store();
$cache->lock($argv[1], 25)->get();
$limiter = new Illuminate\Cache\RateLimiter($cache);
echo count(array_filter(range(1, (int) $argv[2]), fn () => $limiter->attempt('login', 5, fn () => true)));
"""
# Two servers start the same job, and then it ends and starts again. Prints what each mutex allows.
SCHEDULER = r"""
require 'Illuminate/Console/autoload.php';
Illuminate\Container\Container::getInstance()->instance(Illuminate\Contracts\Cache\Factory::class, $caches);
foreach ([1, 2] as $server) {
    $schedule = new Illuminate\Console\Scheduling\Schedule();
    %s
    $job = $schedule->exec('true')->onOneServer()->withoutOverlapping();
    echo json_encode([$schedule->serverShouldRun($job, new DateTime('03:00')), $job->mutex->create($job)]);
}
$job->mutex->forget($job);
echo json_encode([$job->mutex->exists($job), $job->mutex->create($job), $job->mutex->exists($job)]);
"""
DJANGO = """
from django.conf import settings
from django.core.cache import cache, caches
CACHES = {"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": "%s"}}
%s
settings.configure(CACHES=CACHES)
%s.acquire()
cache.set("visits", 1)
print(cache.incr("visits"))
"""


def output_of(*command: str) -> str:
    options = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    return subprocess.run(command, text=True, timeout=support.LIMIT, check=False, **options).stdout.strip()


def lines_for(language: str, agent: int) -> list[str]:
    return [block.code.replace("6380", str(agent)) for block in manual.blocks(PAGE) if block.language == language]


needs_php = unittest.skipIf(left_out("php-laravel"), left_out("php-laravel"))


class Frameworks(AgentTest):
    def setUp(self) -> None:
        super().setUp()
        self.redis = support.Node(self.directory)
        self.addCleanup(self.redis.kill)

    def laravel(self, cache: int, agent: int, logins: int = 10) -> str:
        return output_of("php", "-r", LARAVEL % (cache, *lines_for("php", agent)[:2]) + LOGINS, self.name, str(logins))

    @needs_php
    def test_laravel(self) -> None:
        self.assertEqual(self.laravel(self.redis.port, self.agent("--keys", self.name)[1]), "5")
        self.assertIsNotNone(self.cluster.holder(self.name))

    @needs_php
    def test_laravel_scheduler(self) -> None:
        _, port = self.agent()
        program = (LARAVEL + SCHEDULER) % (self.redis.port, *lines_for("php", port))
        self.assertEqual(output_of("php", "-r", program), "[true,true][false,false][false,true,true]")
        self.assertEqual(self.connect(self.redis.port).ask("DBSIZE"), 0)
        self.assertEqual(len(self.connect(port).ask("SCAN", "0", "MATCH", "framework/schedule-*")[1]), 2)

    @needs_php
    def test_laravel_with_one_connection_causes_a_warning(self) -> None:
        agent, port = self.agent()
        self.laravel(port, port, logins=1)
        agent.terminate()
        self.assertRegex(agent.stderr.read(), "'login'.*counter")

    @needs_php
    def test_laravel_with_one_connection_throws_if_keys_are_restricted(self) -> None:
        _, port = self.agent("--keys", self.name)
        self.assertIn("RedisException: NOPERM the key 'login'", self.laravel(port, port))

    def test_django(self) -> None:
        _, port = self.agent("--keys", ":1:report")
        program = DJANGO % (self.redis.url(), *lines_for("python", port), *manual.inline(PAGE, "caches["))
        self.assertEqual(output_of(CLIENTS["django"].command[0], "-c", program), "2")
        self.assertIsNotNone(self.cluster.holder(":1:report"))


if __name__ == "__main__":
    support.main()
