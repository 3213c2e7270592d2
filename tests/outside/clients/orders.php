<?php

// Answers the orders of test_clients.py, which says what the lines on standard input and output mean.
declare(strict_types=1);

namespace Clients;

use Exception;
use Throwable;

// The locks of a library. Times are in milliseconds. A ttl of 0 means the library's default.
interface Library
{
    public function key(string $name): string;

    public function lock(string $name, int $ttl, int $wait): bool;

    public function extend(string $name, int $ttl): ?bool;

    public function release(string $name): bool;

    public function releaseOther(string $name): bool;
}

function countUp(Library $library, string $name, string $file, int $times, int $ttl): bool
{
    for ($i = 0; $i < $times; ++$i) {
        if (!$library->lock($name, $ttl, 60_000)) {
            return false;
        }
        $number = (int) file_get_contents($file);
        usleep(1000);
        file_put_contents($file, (string) ($number + 1));
        $library->release($name);
    }
    return true;
}

function describe(Throwable $error): string
{
    $cause = $error->getPrevious();
    return $error::class . ': ' . $error->getMessage() . ($cause === null ? '' : ' ' . describe($cause));
}

function serve(Library $library): void
{
    while (($line = fgets(STDIN)) !== false) {
        $order = json_decode($line, true);
        $name = $order['name'];
        try {
            $result = match ($order['do']) {
                'key' => $library->key($name),
                'lock' => $library->lock($name, $order['ttl'], $order['wait']),
                'extend' => $library->extend($name, $order['ttl']),
                'release' => $library->release($name),
                'release_other' => $library->releaseOther($name),
                'count' => countUp($library, $name, $order['file'], $order['times'], $order['ttl']),
            };
            $reply = ['result' => $result];
        } catch (Exception $error) {
            $reply = ['error' => describe($error)];
        }
        fwrite(STDOUT, json_encode($reply) . "\n");
    }
}
