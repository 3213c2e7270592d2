// Libraries from npm, each with its own way to lock and with its default settings. A ttl of 0 is the library's default.
'use strict';

const crypto = require('node:crypto');
const Module = require('node:module');
const { setTimeout: pause } = require('node:timers/promises');

const RETRY_MS = 30;
const UNLIMITED_MS = 60000; // the tests' longest wait
const OTHER = 'somebody else';
const IF_OURS = 'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call(';
const RELEASE = `${IF_OURS}"del", KEYS[1]) else return 0 end`;
const EXTEND = `${IF_OURS}"pexpire", KEYS[1], ARGV[2]) else return 0 end`;

const quiet = (client) => client.on('error', () => {}); // it connects again by itself
const ioredis = (port) => quiet(new (require('ioredis'))(port, '127.0.0.1'));
const nodeRedis = (port) => quiet(require('redis').createClient({ url: `redis://127.0.0.1:${port}` })).connect();

// Calls `attempt` until it returns a lock, or the time is over.
async function retry(wait, attempt) {
  const end = Date.now() + wait;
  for (;;) {
    const lock = await attempt();
    if (lock || Date.now() >= end) return lock;
    await pause(RETRY_MS);
  }
}

// For a library that says "no" by an error of this name.
const unless = (name, promise) =>
  promise.catch((error) => {
    if (error.name !== name && error.constructor.name !== name) throw error;
    return null;
  });
const succeeds = async (name, promise) => (await unless(name, promise)) !== null;

// Without a library: SET with NX, and the two usual scripts.
function byHand(set, run) {
  return {
    lock: (name, ttl, wait) =>
      retry(wait, async () => {
        const value = crypto.randomUUID();
        return (await set(name, value, ttl)) === 'OK' ? { name, value } : null;
      }),
    extend: async (lock, ttl) => (await run(EXTEND, lock.name, [lock.value, String(ttl)])) === 1,
    release: async (lock) => (await run(RELEASE, lock.name, [lock.value])) === 1,
    releaseOther: async (name) => (await run(RELEASE, name, [OTHER])) === 1,
  };
}

// redlock 5 and its fork. An extension returns a new lock.
function likeRedlock5(redlock, Lock) {
  const no = 'ExecutionError';
  return {
    lock: async (name, ttl, wait) => {
      const newest = await retry(wait, () => unless(no, redlock.acquire([name], ttl)));
      return newest && { newest };
    },
    extend: async (lock, ttl) => {
      const extended = await unless(no, lock.newest.extend(ttl));
      lock.newest = extended ?? lock.newest;
      return extended !== null;
    },
    release: (lock) => succeeds(no, lock.newest.release()),
    releaseOther: (name) => succeeds(no, new Lock(redlock, [name], OTHER, [], Date.now() + 1000).release()),
  };
}

// The locks of redis-semaphore. They extend by a timer of their own, and a release has no result.
function likeMutex(client, kind, make) {
  return {
    key: (name) => `${kind}:${name}`,
    lock: async (name, ttl, wait) => {
      const limit = wait > 0 ? { acquireTimeout: wait } : { acquireAttemptsLimit: 1 };
      const lock = make(name, { ...limit, lockTimeout: ttl || undefined });
      return (await lock.tryAcquire()) ? lock : null;
    },
    release: (lock) => lock.release().then(() => true),
    releaseOther: async (name) => (await client.eval(RELEASE, 1, `${kind}:${name}`, OTHER)) === 1,
  };
}

// Medusa's provider needs three small things of its framework, which is too large to install.
function medusaProvider() {
  class MedusaError extends Error {
    static Types = {};
  }
  const utils = { MedusaError, promiseAll: (promises) => Promise.all(promises), deduplicate: (keys) => [...new Set(keys)] };
  const load = Module._load;
  Module._load = (name, ...rest) => (name === '@medusajs/framework/utils' ? utils : load(name, ...rest));
  return require('@medusajs/locking-redis/dist/services/redis-lock').RedisLockingProvider;
}

function likeMedusa(provider) {
  const key = (name) => provider.getKeyName(name);
  return {
    key,
    // With a ttl this locks as execute() does. By default all holders have the same value, and the lock has no expiry.
    lock: async (name, ttl, wait) => {
      const options = { awaitQueue: wait > 0, ...(ttl ? { ownerId: crypto.randomUUID(), expire: ttl / 1000 } : {}) };
      return (await succeeds('MedusaError', provider.acquire(name, options))) ? { name, ownerId: options.ownerId } : null;
    },
    extend: async ({ name, ownerId }, ttl) => (await provider.redisClient.extendLock(key(name), ownerId, ttl / 1000)) === 1,
    release: ({ name, ownerId }) => provider.release(name, { ownerId }),
    releaseOther: (name) => provider.release(name, { ownerId: OTHER }),
  };
}

module.exports = {
  ioredis(port) {
    const client = ioredis(port);
    return byHand(
      (name, value, ttl) => client.set(name, value, ...(ttl ? ['PX', ttl] : []), 'NX'),
      (script, name, words) => client.eval(script, 1, name, ...words),
    );
  },
  async redis(port) {
    const client = await nodeRedis(port);
    return byHand(
      (name, value, ttl) => client.set(name, value, ttl ? { PX: ttl, NX: true } : { NX: true }),
      (script, name, words) => client.eval(script, { keys: [name], arguments: words }),
    );
  },
  redlock4(port) {
    const Redlock = require('redlock4');
    const redlock = new Redlock([ioredis(port)]);
    const no = 'LockError';
    return {
      lock: (name, ttl, wait) => retry(wait, () => unless(no, redlock.lock(name, ttl))),
      extend: (lock, ttl) => succeeds(no, lock.extend(ttl)),
      release: (lock) => succeeds(no, lock.unlock()),
      releaseOther: (name) => succeeds(no, new Redlock.Lock(redlock, [name], OTHER, Date.now() + 1000, 1).unlock()),
    };
  },
  redlock5(port) {
    const { default: Redlock, Lock } = require('redlock5');
    return likeRedlock5(new Redlock([ioredis(port)]), Lock);
  },
  sesamecare(port) {
    const { Redlock, Lock } = require('@sesamecare-oss/redlock');
    return likeRedlock5(new Redlock([ioredis(port)]), Lock);
  },
  universal(port) {
    const { IoredisAdapter, createLock } = require('redlock-universal');
    const adapter = new IoredisAdapter(ioredis(port));
    return {
      lock: async (key, ttl, wait) => {
        const of = createLock({ adapter, key, ttl: ttl || undefined });
        const handle = await retry(wait, () => unless('LockAcquisitionError', of.acquire()));
        return handle && { of, handle };
      },
      extend: (lock, ttl) => lock.of.extend(lock.handle, ttl),
      release: (lock) => lock.of.release(lock.handle),
      releaseOther: (name) => adapter.delIfMatch(name, OTHER),
    };
  },
  async kit(port) {
    const { Redlock } = require('@redis-kit/lock');
    const redlock = new Redlock([await nodeRedis(port)]);
    return {
      lock: (name, ttl, wait) => retry(wait, () => redlock.acquire(name, ttl)),
      extend: (lock, ttl) => lock.extend(ttl),
      release: (lock) => lock.release(),
      releaseOther: (name) => redlock.release([name], OTHER),
    };
  },
  redisson(port) {
    const { Redisson } = require('node-redisson');
    const redisson = new Redisson({ redis: { options: { host: '127.0.0.1', port } } });
    quiet(redisson.redis);
    quiet(redisson.commandExecutor.subscribeRedis);
    const no = 'RedissonLockError';
    return {
      // tryLock gives up when the holder's lock expires, however long it may wait. lock() has no limit.
      lock: async (name, ttl, wait) => {
        const lock = redisson.getLock(name);
        const lease = ttl || true; // true starts the watchdog
        if (wait < UNLIMITED_MS) return (await lock.tryLock(wait, lease)) ? lock : null;
        await lock.lock(lease);
        return lock;
      },
      release: (lock) => succeeds(no, lock.unlock()),
      releaseOther: (name) => succeeds(no, redisson.getLock(name).unlock()),
    };
  },
  // Its release and refreshTimeout have no result, so this looks at the key.
  async simple(port) {
    const { lock, tryLock } = require('simple-redis-mutex');
    const client = await nodeRedis(port);
    const key = (name) => `@simple-redis-mutex:lock-${name}`;
    let newestToken = 0;
    return {
      key,
      lock: async (name, ttl, wait) => {
        const options = { timeout: ttl || undefined, failAfter: wait };
        const [taken, release] = wait > 0 ? [true, await lock(client, name, options)] : await tryLock(client, name, options);
        if (!taken) return null;
        if (!(release.fencingToken > newestToken)) throw new Error(`token ${release.fencingToken} follows ${newestToken}`);
        newestToken = release.fencingToken;
        return { name, release, value: await client.get(key(name)) };
      },
      extend: async ({ name, release, value }) => {
        await release.refreshTimeout();
        return (await client.get(key(name))) === value;
      },
      release: ({ release }) => release().then(() => true),
      releaseOther: async (name) => (await client.eval(RELEASE, { keys: [key(name)], arguments: [OTHER] })) === 1,
    };
  },
  medusa(port) {
    return likeMedusa(new (medusaProvider())({ redisClient: ioredis(port) }));
  },
  // execute() holds and renews the lock while a job runs. It waits for at least a second.
  medusaExecute(port) {
    const provider = new (medusaProvider())({ redisClient: ioredis(port) });
    const { key, releaseOther } = likeMedusa(provider);
    return {
      key,
      releaseOther,
      lock: (name, ttl, wait) => {
        const [started, finished] = [Promise.withResolvers(), Promise.withResolvers()];
        const job = () => {
          started.resolve({ finished, call });
          return finished.promise;
        };
        const call = unless(
          'MedusaError',
          provider.execute(name, job, { timeout: wait / 1000, expire: ttl / 1000 || undefined }),
        );
        return Promise.race([started.promise, call]);
      },
      release: ({ finished, call }) => {
        finished.resolve(true);
        return call;
      },
    };
  },
  // releaseAll() scans for the owner's locks, and has no result.
  medusaAll(port) {
    const provider = new (medusaProvider())({ redisClient: ioredis(port), prefix: 'medusa_all:' });
    const client = likeMedusa(provider);
    const isFree = async (name) => (await provider.redisClient.exists(client.key(name))) === 0;
    return {
      ...client,
      release: ({ ownerId }) => provider.releaseAll({ ownerId }).then(() => true),
      releaseOther: (name) => provider.releaseAll({ ownerId: OTHER }).then(() => isFree(name)),
    };
  },
  mutex(port) {
    const { Mutex } = require('redis-semaphore');
    const client = ioredis(port);
    return likeMutex(client, 'mutex', (name, options) => new Mutex(client, name, options));
  },
  semaphore(port) {
    const { Semaphore } = require('redis-semaphore');
    const client = ioredis(port);
    return likeMutex(client, 'semaphore', (name, options) => new Semaphore(client, name, 2, options));
  },
  multi(port) {
    const { MultiSemaphore } = require('redis-semaphore');
    const client = ioredis(port);
    return likeMutex(client, 'semaphore', (name, options) => new MultiSemaphore(client, name, 4, 2, options));
  },
};
