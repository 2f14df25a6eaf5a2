// A BullMQ Queue and Worker for each key, on ioredis. Its CLIENT_OPTIONS are ioredis's
// options by topology: { cluster, sentinel, single }.
const { once } = require('node:events');
const { Queue, Worker } = require('bullmq');
const { connect } = require('./connect.cjs');

/** By default, a job whose worker lost its connection waits for up to a minute. */
const workerOptions = {
  concurrency: 20,
  drainDelay: 1,
  lockDuration: 5000,
  stalledInterval: 2000,
  maxStalledCount: 100,
};
/** The run reads the `added` events to learn which jobs Redis kept, so none may be trimmed. */
const streams = { events: { maxLen: 1e9 } };

const report = (error) => console.error(error.message);

exports.open = async (given) => {
  const { deliver, prefixOf, queueName } = given.consumers;
  const mode = given.mode === 'auto' ? await modeOf(given) : given.mode;
  const tuned = given.options[mode];
  // BullMQ requires maxRetriesPerRequest: null of a Worker's connection.
  const unlimited = { maxRetriesPerRequest: null };
  const options =
    mode === 'cluster'
      ? { ...tuned, redisOptions: { ...tuned?.redisOptions, ...unlimited } }
      : { ...tuned, ...unlimited };
  const settings = { ...given, mode, options };
  const connection = await connect(settings);
  const queues = new Map();

  const add = async ({ key, opId }) => {
    if (!queues.has(key)) {
      const queue = new Queue(queueName, { connection, prefix: prefixOf(key), streams });
      queues.set(key, queue.on('error', report));
    }
    await queues.get(key).add(opId, {}, { removeOnComplete: true, removeOnFail: true });
    return [0, ''];
  };
  const consume = async (key, signal) => {
    const own = { connection: await connect(settings), prefix: prefixOf(key), ...workerOptions };
    const worker = new Worker(queueName, async (job) => deliver(job.name), own).on('error', report);
    if (!signal.aborted) await once(signal, 'abort');
    await worker.close(true);
    own.connection.disconnect();
  };
  return Object.assign(add, { consume });
};

/** Manifests do not always tell whether the servers are a cluster. */
async function modeOf(settings) {
  const client = await connect({ ...settings, mode: 'single', options: {} });
  try {
    return (await client.info('cluster')).includes('cluster_enabled:1') ? 'cluster' : 'single';
  } finally {
    client.disconnect();
  }
}
