<?php

// The PHP library Predis, with SET and the two usual scripts. test_clients.py says what the lines on standard input and
// output mean.
declare(strict_types=1);

require 'Predis/Autoloader.php';
Predis\Autoloader::register();

const IF_OURS = 'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call(';
const RELEASE = IF_OURS . '"del", KEYS[1]) else return 0 end';
const EXTEND = IF_OURS . '"pexpire", KEYS[1], ARGV[2]) else return 0 end';

$server = new Predis\Client(['host' => '127.0.0.1', 'port' => (int) $argv[1]]);
$held = [];

function lock(Predis\Client $server, string $name, int $ttl, int $wait): ?string
{
    $value = bin2hex(random_bytes(16));
    $end = hrtime(true) + $wait * 1_000_000;
    while ($server->set($name, $value, 'PX', $ttl, 'NX') === null) {
        if (hrtime(true) >= $end) {
            return null;
        }
        usleep(30_000);
    }
    return $value;
}

function release(Predis\Client $server, string $name, string $value): bool
{
    return $server->eval(RELEASE, 1, $name, $value) === 1;
}

function countUp(Predis\Client $server, string $name, string $file, int $times, int $ttl): bool
{
    for ($i = 0; $i < $times; ++$i) {
        $value = lock($server, $name, $ttl, 60_000);
        if ($value === null) {
            return false;
        }
        $number = (int) file_get_contents($file);
        usleep(1000);
        file_put_contents($file, (string) ($number + 1));
        release($server, $name, $value);
    }
    return true;
}

while (($line = fgets(STDIN)) !== false) {
    $order = json_decode($line, true);
    $name = $order['name'];
    try {
        $result = match ($order['do']) {
            'key' => $name,
            'lock' => ($held[$name] = lock($server, $name, $order['ttl'], $order['wait'])) !== null,
            'extend' => $server->eval(EXTEND, 1, $name, $held[$name], $order['ttl']) === 1,
            'release' => release($server, $name, $held[$name]),
            'release_other' => release($server, $name, 'somebody else'),
            'count' => countUp($server, $name, $order['file'], $order['times'], $order['ttl']),
        };
        $reply = ['result' => $result];
    } catch (Predis\PredisException $error) {
        $reply = ['error' => $error->getMessage()];
    }
    fwrite(STDOUT, json_encode($reply) . "\n");
}
