// Answers the orders of test_clients.py, which says what the lines on standard input and output mean.
'use strict';

const fs = require('node:fs');
const readline = require('node:readline');
const { setTimeout: pause } = require('node:timers/promises');
const makers = require('./node_libraries.cjs');

const [, , wanted, port] = process.argv;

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
  const client = await makers[wanted](Number(port));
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
