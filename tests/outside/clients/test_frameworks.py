"""With the lines of docs/reference/agent.md, locks go to the agent and everything else stays on Redis."""

import subprocess
import sys
import unittest
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[2] / "agent" / "commands")]

from agent_client import support  # noqa: E402
from agent_page import PageTest  # noqa: E402
from installed import CLIENTS, PHPREDIS, left_out  # noqa: E402
from shared import manual  # noqa: E402

PAGE = "docs/reference/agent.md"
LARAVEL = r"""
require 'Illuminate/Cache/autoload.php';
require 'Illuminate/Redis/autoload.php';
$app = new class extends ArrayObject { function bound() { return false; } };
$connections = [%s];
$connections['cache'] = %s;
$app['redis'] = new Illuminate\Redis\RedisManager(null, 'phpredis', $connections);
$config = ['cache.prefix' => '', 'cache.default' => 'redis'];
foreach ([%s] as $name => $store) $config["cache.stores.$name"] = $store;
$app['config'] = $config;
$caches = new Illuminate\Cache\CacheManager($app);
"""
# Takes a lock, tries some logins with a limit of five in 30 s, and prints how many were allowed.
LOGINS = r"""
$cache = $caches->store();
$cache->lock($argv[1], 25)->get();
$limiter = new Illuminate\Cache\RateLimiter($cache);
echo count(array_filter(range(1, (int) $argv[2]), fn () => $limiter->attempt('login', 5, fn () => true, 30)));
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


needs_php = unittest.skipIf(left_out("php-laravel"), left_out("php-laravel"))


class Frameworks(PageTest):
    count = 3

    def setUp(self) -> None:
        super().setUp()
        self.redis = support.Node(self.directory)
        self.addCleanup(self.redis.kill)

    def lines_for(self, language: str) -> list[str]:
        return [self.here(block.code) for block in manual.blocks(PAGE) if block.language == language]

    def socket_agent(self, *options: str) -> subprocess.Popen[str]:
        address = self.here("unix:/run/redlock/agent.sock")
        agent = self.start(*support.PATIENT, "agent", *options, "--listen", f"{address}?{PHPREDIS}")
        self.assertEqual(support.listening_address(agent), address)
        return agent

    def laravel(self, program: str, *arguments: str, has_one_connection: bool = False) -> str:
        connections, stores, _ = self.lines_for("php")
        cache = "$connections['locks']" if has_one_connection else f"['host' => '127.0.0.1', 'port' => {self.redis.port}]"
        return output_of("php", "-r", LARAVEL % (connections, cache, stores) + program, *arguments)

    @needs_php
    def test_laravel(self) -> None:
        self.socket_agent("--keys", self.name)
        self.assertEqual(self.laravel(LOGINS, self.name, "10"), "5")
        self.assertIsNotNone(self.cluster.holder(self.name))

    @needs_php
    def test_laravel_scheduler(self) -> None:
        port = self.deploy(manual.SECOND_DEPLOYMENT)
        self.assertEqual(self.laravel(SCHEDULER % self.lines_for("php")[2]), "[true,true][false,false][false,true,true]")
        self.assertEqual(self.connect(self.redis.port).ask("DBSIZE"), 0)
        self.assertEqual(len(self.connect(port).ask("SCAN", "0", "MATCH", "framework/schedule-*")[1]), 2)

    @needs_php
    def test_laravel_scheduler_throws_with_the_default_max_ttl(self) -> None:
        """If it took the refusal for another server's lock, no server would run the job."""
        address = self.here("unix:/run/redlock/daily.sock")
        self.assertEqual(support.listening_address(self.start(*support.PATIENT, "agent", "--listen", address)), address)
        self.assertIn("RedisException: MAXTTL", self.laravel(SCHEDULER % self.lines_for("php")[2]))

    @needs_php
    def test_laravel_with_one_connection_causes_a_warning(self) -> None:
        agent = self.socket_agent()
        self.laravel(LOGINS, self.name, "1", has_one_connection=True)
        agent.terminate()
        self.assertRegex(agent.stderr.read(), "'login'.*counter")

    @needs_php
    def test_laravel_with_one_connection_throws_if_keys_are_restricted(self) -> None:
        self.socket_agent("--keys", self.name)
        self.assertIn("RedisException: NOPERM the key 'login'", self.laravel(LOGINS, self.name, "10", has_one_connection=True))

    def test_django(self) -> None:
        self.socket_agent("--keys", ":1:report")
        program = DJANGO % (self.redis.url(), *self.lines_for("python"), *manual.inline(PAGE, "caches["))
        self.assertEqual(output_of(CLIENTS["django"].command[0], "-c", program), "2")
        self.assertIsNotNone(self.cluster.holder(":1:report"))


if __name__ == "__main__":
    support.main()
