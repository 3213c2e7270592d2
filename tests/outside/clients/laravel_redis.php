<?php

// Laravel's connection through phpredis, with the settings of a new application.
declare(strict_types=1);

namespace Clients;

use Illuminate\Redis\RedisManager;

require 'Illuminate/Redis/autoload.php';

const REDIS_PREFIX = 'laravel_database_';

function laravelRedis(int $port): RedisManager
{
    return new RedisManager(null, 'phpredis', [
        'options' => ['prefix' => REDIS_PREFIX],
        'default' => ['host' => '127.0.0.1', 'port' => $port, 'database' => 0],
    ]);
}
