// Clients from npm, each with its own way to lock. test_clients.py says what the lines on standard input and output mean.
'use strict';

const crypto = require('node:crypto');
const fs = require('node:fs');
const readline = require('node:readline');

const [, , wanted, port] = process.argv;
const RETRY_MS = 30;
const IF_OURS = 'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call(';
const RELEASE = `${IF_OURS}"del", KEYS[1]) else return 0 end`;
const EXTEND = `${IF_OURS}"pexpire", KEYS[1], ARGV[2]) else return 0 end`;

const pause = (ms) => new Promise((done) => setTimeout(done, ms));

function ioredis() {
  const Redis = require('ioredis');
  const client = new Redis(Number(port), '127.0.0.1');
  client.on('error', () => {}); // it connects again by itself
  return client;
}

// Calls `attempt` until it returns a lock, or the time is over.
async function retry(wait, attempt) {
  const end = Date.now() + wait;
  for (;;) {
    const lock = await attempt();
    if (lock || Date.now() >= end) return lock;
    await pause(RETRY_MS);
  }
}
const orNull = (promise) =>
  promise.catch((error) => {
    if (!/locked|acquire|quorum|lock/i.test(error.message)) throw error;
    return null;
  });

// Without a library: SET with NX and PX, and the two usual scripts.
function byHand(set, run) {
  return {
    lock: (name, ttl, wait) =>
      retry(wait, async () => {
        const value = crypto.randomUUID();
        return (await set(name, value, ttl)) === 'OK' ? { name, value } : null;
      }),
    extend: async (lock, ttl) => (await run(EXTEND, lock.name, [lock.value, String(ttl)])) === 1,
    release: async (lock) => (await run(RELEASE, lock.name, [lock.value])) === 1,
    releaseOther: async (name) => (await run(RELEASE, name, ['somebody else'])) === 1,
  };
}

const makers = {
  ioredis() {
    const client = ioredis();
    return byHand(
      (name, value, ttl) => client.set(name, value, 'PX', ttl, 'NX'),
      (script, name, words) => client.eval(script, 1, name, ...words),
    );
  },
  async redis() {
    const client = require('redis').createClient({ url: `redis://127.0.0.1:${port}` });
    client.on('error', () => {});
    await client.connect();
    return byHand(
      (name, value, ttl) => client.set(name, value, { PX: ttl, NX: true }),
      (script, name, words) => client.eval(script, { keys: [name], arguments: words }),
    );
  },
  redlock4() {
    const Redlock = require('redlock4');
    const redlock = new Redlock([ioredis()], { retryCount: 0 });
    redlock.on('clientError', () => {});
    return {
      lock: (name, ttl, wait) => retry(wait, () => orNull(redlock.lock(name, ttl))),
      extend: async (lock, ttl) => Boolean(await orNull(lock.extend(ttl))),
      release: async (lock) => orNull(lock.unlock().then(() => true)),
      releaseOther: async (name) =>
        Boolean(await orNull(new Redlock.Lock(redlock, [name], 'somebody else', Date.now() + 1000, 1).unlock().then(() => true))),
    };
  },
  redlock5() {
    const { default: Redlock, Lock } = require('redlock5');
    const redlock = new Redlock([ioredis()], { retryCount: 0 });
    redlock.on('error', () => {});
    return {
      lock: (name, ttl, wait) => retry(wait, () => orNull(redlock.acquire([name], ttl))),
      extend: async (lock, ttl) => Boolean(await orNull(lock.extend(ttl))),
      release: async (lock) => Boolean(await orNull(lock.release())),
      releaseOther: async (name) =>
        Boolean(await orNull(new Lock(redlock, [name], 'somebody else', [], Date.now() + 1000).release())),
    };
  },
  universal() {
    const { IoredisAdapter, createLock } = require('redlock-universal');
    const adapter = new IoredisAdapter(ioredis());
    const lockOf = (key, ttl) => createLock({ adapter, key, ttl, retryAttempts: 0 });
    return {
      lock: (name, ttl, wait) =>
        retry(wait, async () => {
          const of = lockOf(name, ttl);
          const handle = await orNull(of.acquire());
          return handle && { of, handle };
        }),
      extend: async (lock, ttl) => Boolean(await orNull(lock.of.extend(lock.handle, ttl))),
      release: async (lock) => Boolean(await orNull(lock.of.release(lock.handle))),
      releaseOther: async (name) => adapter.delIfMatch(name, 'somebody else'),
    };
  },
  semaphore() {
    const { Mutex } = require('redis-semaphore');
    const client = ioredis();
    const options = { retryInterval: RETRY_MS, refreshInterval: 0 };
    return {
      key: (name) => `mutex:${name}`,
      lock: async (name, ttl, wait) => {
        // redis-semaphore looks at the clock before its first attempt, so with a short timeout it may make none.
        const limit = wait > 0 ? { acquireTimeout: wait } : { acquireTimeout: Infinity, acquireAttemptsLimit: 1 };
        const mutex = new Mutex(client, name, { ...options, ...limit, lockTimeout: ttl });
        return (await mutex.tryAcquire()) || (wait > 0 && (await orNull(mutex.acquire().then(() => true)))) ? mutex : null;
      },
      extend: null, // it extends by a timer of its own
      release: async (mutex) => {
        await mutex.release();
        return true;
      },
      releaseOther: async (name) => (await client.eval(RELEASE, 1, `mutex:${name}`, 'somebody else')) === 1,
    };
  },
};

async function count(client, { name, file, times, ttl }) {
  for (let i = 0; i < times; ++i) {
    const lock = await client.lock(name, ttl, 60000);
    if (!lock) return false;
    const read = Number(fs.readFileSync(file, 'utf8'));
    await pause(1);
    fs.writeFileSync(file, String(read + 1));
    await client.release(lock);
  }
  return true;
}

async function main() {
  const client = await makers[wanted]();
  const held = new Map();
  const operations = {
    key: ({ name }) => (client.key ? client.key(name) : name),
    lock: async ({ name, ttl, wait }) => {
      const lock = await client.lock(name, ttl, wait);
      if (lock) held.set(name, lock);
      return Boolean(lock);
    },
    extend: async ({ name, ttl }) => (client.extend ? client.extend(held.get(name), ttl) : null),
    release: async ({ name }) => Boolean(await client.release(held.get(name))),
    release_other: ({ name }) => client.releaseOther(name),
    count: (order) => count(client, order),
  };
  const lines = readline.createInterface({ input: process.stdin });
  lines.on('close', () => process.exit(0));
  for await (const line of lines) {
    const order = JSON.parse(line);
    let answer;
    try {
      answer = { result: await operations[order.do](order) };
    } catch (error) {
      answer = { error: String(error.message ?? error) };
    }
    fs.writeSync(1, `${JSON.stringify(answer)}\n`);
  }
}

main().catch((error) => {
  process.stderr.write(`${error.stack}\n`);
  process.exit(1);
});
