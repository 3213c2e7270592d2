<?php

// Laravel's Cache::lock. By default, the time is 0, and the lock has no end.
declare(strict_types=1);

namespace Clients;

use Illuminate\Cache\RedisStore;
use Illuminate\Contracts\Cache\Lock;
use Illuminate\Contracts\Cache\LockTimeoutException;

require __DIR__ . '/orders.php';
require __DIR__ . '/laravel_redis.php';
require 'Illuminate/Cache/autoload.php';

final class CacheLocks implements Library
{
    /** @var array<string, Lock> */
    private array $held = [];

    public function __construct(private RedisStore $cache)
    {
    }

    public function key(string $name): string
    {
        return REDIS_PREFIX . $this->cache->getPrefix() . $name;
    }

    public function lock(string $name, int $ttl, int $wait): bool
    {
        $lock = $this->held[$name] = $this->cache->lock($name, intdiv($ttl, 1000));
        try {
            return $wait ? $lock->block((int) ceil($wait / 1000)) : $lock->get();
        } catch (LockTimeoutException) {
            return false;
        }
    }

    public function extend(string $name, int $ttl): ?bool
    {
        return null;
    }

    public function release(string $name): bool
    {
        return $this->held[$name]->release();
    }

    public function releaseOther(string $name): bool
    {
        return $this->cache->restoreLock($name, 'somebody else')->release();
    }
}

serve(new CacheLocks(new RedisStore(laravelRedis((int) $argv[1]), 'laravel_cache')));
