// Lock clients from npm, behind the line protocol of bench/README.md. It has the modes times, share, arrive, serve
// and `check`, which only loads the client. There is one ioredis client per node. The packages use their default settings,
// except that they retry without limit where the benchmark waits for a lock. `--retry` sets the mean delay of `redlock`.
'use strict';

const fs = require('node:fs');
const readline = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');

const options = { mode: 'times', peer: 'redlock4', ports: '', node: '', workers: 1, warm: 50, ttl: 10000, prefix: 'k',
  work: 0, wait: 0, retry: 0, local: 0 };
for (let at = 2; at + 1 < process.argv.length; at += 2) {
  const name = process.argv[at].slice(2);
  if (!(name in options)) fail(`--${name}: unknown`);
  options[name] = typeof options[name] === 'number' ? Number(process.argv[at + 1]) : process.argv[at + 1];
}
const waits = ['share', 'arrive', 'serve'].includes(options.mode);
// `redlock` has no timeout, so `--wait` becomes the number of retries that fit in it. The default mean delay is 200 ms.
const retryCount = options.wait ? Math.floor(options.wait / (options.retry || 200)) : -1;
const retries = { retryCount, ...(options.retry ? { retryDelay: options.retry, retryJitter: options.retry } : {}) };

function fail(why) {
  process.stderr.write(`npm driver: ${why}\n`);
  process.exit(64);
}

// Writes the whole line at once, even if standard output is a pipe.
const say = (line) => fs.writeSync(1, line + '\n');
const now = () => Number(process.hrtime.bigint()) / 1e3;

// `--node` is the path of a Unix socket, and replaces the ports.
const nodes = () => (options.node || options.ports).split(',').map((place) => {
  const Redis = require('ioredis');
  const client = options.node ? new Redis(place) : new Redis(Number(place), '127.0.0.1');
  client.on('error', () => {}); // the client reconnects by itself
  return client;
});

// name -> {acquire(key) -> lock, release(lock)}
const makers = {
  redlock4() {
    const Redlock = require('redlock4');
    const redlock = new Redlock(nodes(), waits ? retries : {});
    redlock.on('clientError', () => {});
    return { acquire: (key) => redlock.lock(key, options.ttl), release: (lock) => lock.unlock() };
  },
  redlock5() {
    const { default: Redlock } = require('redlock5');
    const redlock = new Redlock(nodes(), waits ? retries : {});
    redlock.on('error', () => {});
    return { acquire: (key) => redlock.acquire([key], options.ttl), release: (lock) => lock.release() };
  },
  universal() {
    const { IoredisAdapter, createRedlock } = require('redlock-universal');
    const adapters = nodes().map((client) => new IoredisAdapter(client));
    const locks = new Map();
    const lockOf = (key) => {
      if (!locks.has(key)) {
        locks.set(key, createRedlock({ adapters, key, ttl: options.ttl, ...(waits ? { retryAttempts: 1000 } : {}) }));
      }
      return locks.get(key);
    };
    return {
      acquire: async (key) => ({ of: lockOf(key), handle: await lockOf(key).acquire() }),
      release: (lock) => lock.of.release(lock.handle),
    };
  },
};
const packages = { redlock4: 'redlock4', redlock5: 'redlock5', universal: 'redlock-universal' };
if (!(options.peer in makers)) fail(`--peer: unknown: ${options.peer}`);

// Lets one worker at a time use the client, in the order of arrival.
function behindMutex(client) {
  let last = Promise.resolve();
  return {
    async acquire(key) {
      let unlock;
      const previous = last;
      last = new Promise((resolve) => { unlock = resolve; });
      await previous;
      try {
        return { lock: await client.acquire(key), unlock };
      } catch (error) {
        unlock();
        throw error;
      }
    },
    release: (held) => client.release(held.lock).finally(held.unlock),
  };
}

// Runs every worker until `more` returns false, and collects their times.
async function crowd(client, more) {
  const found = { ops: 0, failed: 0, errors: 0, acquire_us: [], release_us: [], held_us: [] };
  const began = now();
  const cpu = process.cpuUsage();
  await Promise.all([...Array(options.workers).keys()].map(async (worker) => {
    const key = options.mode === 'share' ? options.prefix : options.prefix + worker;
    for (let i = 0; more(i, now() - began); ++i) {
      const start = now();
      let lock;
      try {
        lock = await client.acquire(key);
      } catch {
        ++found.failed;
        continue;
      }
      const granted = now();
      found.acquire_us.push(granted - start);
      if (options.work) await sleep(options.work / 1e3);
      const releasing = now();
      if (options.mode === 'share') found.held_us.push([granted, releasing]);
      try {
        await client.release(lock);
      } catch {
        ++found.errors;
      }
      found.release_us.push(now() - releasing);
      ++found.ops;
    }
  }));
  const used = process.cpuUsage(cpu);
  return { ...found, wall_us: now() - began, cpu_us: used.user + used.system };
}

// Starts a request at each time but the last, and then returns the grants so far.
async function offer(client, times) {
  const found = { acquire_us: [], held_us: [] };
  const request = async (arrived, number) => {
    const lock = await client.acquire(options.prefix.endsWith(':') ? options.prefix + number : options.prefix);
    const granted = now();
    if (options.work > 0) await sleep(options.work / 1e3);
    found.acquire_us.push(granted - arrived);
    found.held_us.push([granted, now()]);
    await client.release(lock);
  };
  for (const [i, at] of times.entries()) {
    for (let left = at - now(); left > 0; left = at - now()) await sleep(left / 1e3);
    if (i < times.length - 1) request(at, i).catch(() => {}); // a refused request is not a grant
  }
  return found;
}

async function serve(client, lines) {
  let held;
  for await (const line of lines) {
    const began = now();
    let ok = 1;
    try {
      if (line === 'A') held = await client.acquire(options.prefix);
      else await client.release(held);
    } catch {
      ok = 0;
    }
    say(`${line} ${ok} ${Math.round(began * 1e3)} ${Math.round(now() * 1e3)}`);
  }
}

async function main() {
  if (options.mode === 'check') {
    require(packages[options.peer]);
    return process.exit(0);
  }
  const client = options.local ? behindMutex(makers[options.peer]()) : makers[options.peer]();
  const warm = options.prefix + 'warm' + process.pid;
  for (let i = 0; i < options.warm; ++i) await client.release(await client.acquire(warm));
  const lines = readline.createInterface({ input: process.stdin });
  lines.on('close', () => process.exit(0));
  say('READY');
  if (options.mode === 'serve') return serve(client, lines);
  for await (const line of lines) {
    if (options.mode === 'arrive') {
      say(JSON.stringify(await offer(client, line.split(' ').map(Number))));
      continue;
    }
    const number = Number(line);
    const more = options.mode === 'share' ? (_, us) => us < number * 1e3 : (i) => i < number;
    const found = await crowd(client, more);
    const short = (values) => values.map((value) => Math.round(value * 10) / 10);
    say(JSON.stringify({ ...found, acquire_us: short(found.acquire_us), release_us: short(found.release_us) }));
  }
}

main().catch((error) => fail(error.stack));
