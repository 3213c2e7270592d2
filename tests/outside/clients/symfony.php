<?php

// Symfony Lock with phpredis. The first argument is `exclusive` or `shared`. With `default-store`, the
// lock is exclusive, and only createLock() gets the ttl.
declare(strict_types=1);

namespace Clients;

use Redis;
use Symfony\Component\Lock\Exception\LockConflictedException;
use Symfony\Component\Lock\LockFactory;
use Symfony\Component\Lock\LockInterface;
use Symfony\Component\Lock\Store\RedisStore;

require __DIR__ . '/orders.php';
require 'Symfony/Component/Lock/autoload.php';

final class SymfonyLocks implements Library
{
    /** @var array<string, LockInterface> */
    private array $held = [];

    public function __construct(private Redis $redis, private string $mode)
    {
    }

    // A new store for each lock, as in each request to a web server. Each store first overwrites one common key.
    // A lock is first acquired with the store's ttl, and then gets its own.
    private function factory(int $ttl = 0): LockFactory
    {
        $isDefault = $ttl === 0 || $this->mode === 'default-store';
        return new LockFactory($isDefault ? new RedisStore($this->redis) : new RedisStore($this->redis, $ttl / 1000));
    }

    public function key(string $name): string
    {
        return $name;
    }

    // Symfony waits without a limit, or not at all.
    public function lock(string $name, int $ttl, int $wait): bool
    {
        $lock = $ttl ? $this->factory($ttl)->createLock($name, $ttl / 1000) : $this->factory()->createLock($name);
        $this->held[$name] = $lock;
        return $this->mode === 'shared' ? $lock->acquireRead($wait > 0) : $lock->acquire($wait > 0);
    }

    public function extend(string $name, int $ttl): ?bool
    {
        try {
            $this->held[$name]->refresh($ttl / 1000);
        } catch (LockConflictedException) {
            return false;
        }
        return true;
    }

    public function release(string $name): bool
    {
        $ours = $this->held[$name]->isAcquired();
        $this->held[$name]->release();
        return $ours;
    }

    // Symfony does not tell the result, so this looks whether the key is gone.
    public function releaseOther(string $name): bool
    {
        $this->factory()->createLock($name)->release();
        return $this->redis->exists($name) === 0;
    }
}

$redis = new Redis();
$redis->connect('127.0.0.1', (int) $argv[2]);
serve(new SymfonyLocks($redis, $argv[1]));
