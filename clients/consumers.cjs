// What the Node apps' consumers share; it knows no Redis library. See docs/reference/workloads.md.
const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');

const instance = randomUUID();
const running = new Map();
const log = [];
let first = 0;

/** The name of the consumer group, and of BullMQ's queue. */
exports.queueName = 'jobs';
/** The queue has to be in the key's slot. */
exports.prefixOf = (key) => (/^[^{]*\{[^}]+\}/.test(key) ? key : `{${key}}`);
exports.streamOf = (key) => `${exports.prefixOf(key)}:${exports.queueName}`;

/** Processes a job: notes it in this process, where a failover cannot undo it. */
exports.deliver = (opId) => {
  log.push([opId, performance.now()]);
};

/** Runs `consume(key, signal)` for exactly these keys, and tells the deliveries after `after`. */
exports.deliveries = (keys, after, consume) => {
  for (const [key, stop] of running) {
    if (keys.includes(key)) continue;
    stop.abort();
    running.delete(key);
  }
  for (const key of keys.filter((one) => !running.has(one))) {
    const stop = new AbortController();
    running.set(key, stop);
    consume(key, stop.signal).catch((error) => {
      console.error(`cannot consume: ${error.message}`);
      running.delete(key);
    });
  }
  first += log.splice(0, Math.max(0, after - first)).length;
  const now = performance.now();
  return { instance, first, jobs: log.map(([opId, at]) => [opId, Math.round(now - at)]) };
};

/** A consumer of a stream. `read(from)` resolves to a list of `[entryId, opId]`. */
exports.consumeStream = async ({ createGroup, read, acknowledge }, signal) => {
  // A reply or an XACK may be lost without an error, so once a second it reads what is pending.
  let pendingAt = 0;
  while (!signal.aborted) {
    try {
      const isPending = performance.now() >= pendingAt;
      const jobs = await read(isPending ? '0' : '>');
      for (const [, opId] of jobs) exports.deliver(opId);
      if (jobs.length > 0) await acknowledge(jobs.map(([entryId]) => entryId));
      else if (isPending) pendingAt = performance.now() + 1000;
    } catch (error) {
      // This fails until the first job has made the stream.
      if (/NOGROUP/.test(error.message)) await createGroup().catch(() => {});
      await sleep(100);
    }
  }
};
