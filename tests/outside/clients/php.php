<?php

// The PHP library Predis, with SET and the two usual scripts. It has no lock of its own, and so no default ttl.
declare(strict_types=1);

namespace Clients;

use Predis;

require __DIR__ . '/orders.php';
require 'Predis/Autoloader.php';
Predis\Autoloader::register();

final class PredisLocks implements Library
{
    private const IF_OURS = 'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call(';
    private const RELEASE = self::IF_OURS . '"del", KEYS[1]) else return 0 end';
    private const EXTEND = self::IF_OURS . '"pexpire", KEYS[1], ARGV[2]) else return 0 end';

    /** @var array<string, string> */
    private array $values = [];

    public function __construct(private Predis\Client $server)
    {
    }

    public function key(string $name): string
    {
        return $name;
    }

    public function lock(string $name, int $ttl, int $wait): bool
    {
        $this->values[$name] = bin2hex(random_bytes(16));
        $end = hrtime(true) + $wait * 1_000_000;
        while ($this->server->set($name, $this->values[$name], 'PX', $ttl ?: 30_000, 'NX') === null) {
            if (hrtime(true) >= $end) {
                return false;
            }
            usleep(30_000);
        }
        return true;
    }

    public function extend(string $name, int $ttl): ?bool
    {
        return $this->server->eval(self::EXTEND, 1, $name, $this->values[$name], $ttl) === 1;
    }

    public function release(string $name): bool
    {
        return $this->server->eval(self::RELEASE, 1, $name, $this->values[$name]) === 1;
    }

    public function releaseOther(string $name): bool
    {
        return $this->server->eval(self::RELEASE, 1, $name, 'somebody else') === 1;
    }
}

serve(new PredisLocks(new Predis\Client(['host' => '127.0.0.1', 'port' => (int) $argv[1]])));
