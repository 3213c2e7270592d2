"""Sends the commands with which Redisson's RSemaphore, read lock and fair lock begin, and portalocker's RedisLock. The agent
refuses them, so only the way to the second holder or the first waiter is here. test_clients.py says what the lines on standard
input and output mean."""
import sys
import time
import uuid

import redis
from orders import serve

server = redis.Redis(port=int(sys.argv[2]))
OWNER = f"{uuid.uuid4()}:1"

SET_PERMITS = """
    if redis.call('get', KEYS[1]) then return 0 end
    redis.call('set', KEYS[1], ARGV[1])
    redis.call('pexpire', KEYS[1], ARGV[2])
    redis.call('publish', KEYS[2], ARGV[1])
    return 1"""
TAKE_PERMIT = """
    if tonumber(redis.call('get', KEYS[1]) or 0) < 1 then return 0 end
    redis.call('decrby', KEYS[1], 1)
    return 1"""
READ = """
    local name, timer, lease, owner = KEYS[1], KEYS[2] .. ':1', ARGV[1], ARGV[2]
    local first = not redis.call('hget', name, 'mode')
    if first then redis.call('hset', name, 'mode', 'read') end
    redis.call(first and 'hset' or 'hincrby', name, owner, 1)
    redis.call('set', timer, 1)
    redis.call('pexpire', timer, lease)
    redis.call('pexpire', name, first and lease or math.max(redis.call('pttl', name), lease))"""
FAIR = """
    local name, queue, ends, lease, owner = KEYS[1], KEYS[2], KEYS[3], ARGV[1], ARGV[2]
    redis.call('lindex', queue, 0)
    if redis.call('exists', name) == 0 and redis.call('exists', queue) == 0 then
        redis.call('lpop', queue)
        redis.call('zrem', ends, owner)
        redis.call('zrange', ends, 0, -1)
        redis.call('hset', name, owner, 1)
        redis.call('pexpire', name, lease)
        return nil
    end
    redis.call('hexists', name, owner)
    redis.call('zscore', ends, owner)
    redis.call('lindex', queue, -1)
    local left = redis.call('pttl', name)
    redis.call('zadd', ends, left + ARGV[3], owner)
    redis.call('rpush', queue, owner)
    return left"""


def semaphore(name: str, ttl: int) -> bool:
    """trySetPermits() with a time to live. Without one, the agent would refuse the key before it sees a semaphore."""
    server.eval(SET_PERMITS, 2, name, f"redisson_sc:{{{name}}}", "2", str(ttl))
    return server.eval(TAKE_PERMIT, 1, name) == 1


def read(name: str, ttl: int) -> bool:
    return server.eval(READ, 2, name, f"{{{name}}}:{OWNER}:rwlock_timeout", str(ttl), OWNER) is None


def fair(name: str, ttl: int) -> bool:
    keys = name, f"redisson_lock_queue:{{{name}}}", f"redisson_lock_timeout:{{{name}}}"
    return server.eval(FAIR, 3, *keys, str(ttl), OWNER, str(int(time.time() + 300) * 1000)) is None


def portalocker(name: str, ttl: int) -> bool:
    """Its lock is a subscription, so it first counts the channel's subscribers."""
    return bool(server.pubsub_numsub(name)[0][1] == 0)


class Refused:
    def lock(self, name: str, ttl: int, wait: int) -> bool:
        return {"semaphore": semaphore, "read": read, "fair": fair, "portalocker": portalocker}[sys.argv[1]](name, ttl)

    def extend(self, name: str, ttl: int) -> bool | None:
        raise NotImplementedError

    def release(self, name: str) -> bool:
        raise NotImplementedError

    def release_other(self, name: str) -> bool:
        raise NotImplementedError


serve(Refused())
