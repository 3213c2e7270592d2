<?php

// Laravel's Redis::funnel. The first argument is the number of slots. Each slot is a lock of its own.
declare(strict_types=1);

namespace Clients;

use Fiber;
use Illuminate\Redis\Connections\Connection;

require __DIR__ . '/orders.php';
require __DIR__ . '/laravel_redis.php';

final class Funnel implements Library
{
    /** @var array<string, Fiber> A slot is held while a callback runs, so each callback waits in a fiber. */
    private array $held = [];

    public function __construct(private Connection $redis, private int $slots)
    {
    }

    public function key(string $name): string
    {
        return REDIS_PREFIX . $name . '1';
    }

    public function lock(string $name, int $ttl, int $wait): bool
    {
        $funnel = $this->redis->funnel($name)->limit($this->slots)->block((int) ceil($wait / 1000));
        if ($ttl) {
            $funnel->releaseAfter(intdiv($ttl, 1000));
        }
        $work = $this->held[$name] = new Fiber(fn () => $funnel->then(fn () => Fiber::suspend(), fn () => false));
        $work->start();
        return $work->isSuspended();
    }

    public function extend(string $name, int $ttl): ?bool
    {
        return null;
    }

    // Laravel does not tell the result, so this looks whether a slot has changed.
    public function release(string $name): bool
    {
        $slots = array_map(fn (int $number): string => $name . $number, range(1, $this->slots));
        $before = $this->redis->mget($slots);
        $this->held[$name]->resume();
        return $this->redis->mget($slots) !== $before;
    }

    // A funnel has no such call.
    public function releaseOther(string $name): bool
    {
        return false;
    }
}

serve(new Funnel(laravelRedis((int) $argv[2])->connection(), (int) $argv[1]));
