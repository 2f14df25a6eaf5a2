const { connect } = require('./connect.cjs');

exports.open = async (settings) => {
  const { streamOf } = settings.consumers;
  const client = await connect(settings);
  const script = settings.lua('queue');
  const add = ({ key, opId }) => client.eval(script, 1, streamOf(key), opId);
  return Object.assign(add, { consume: (key, signal) => consume(settings, streamOf(key), signal) });
};

/** A blocking read occupies its connection, so each consumer has a client of its own. */
async function consume(settings, stream, signal) {
  const { consumeStream, queueName } = settings.consumers;
  const client = await connect(settings);
  const group = ['GROUP', queueName, 'c0', 'COUNT', 200, 'BLOCK', 250];
  const commands = {
    createGroup: () => client.xgroup('CREATE', stream, queueName, '0'),
    async read(from) {
      const reply = await client.xreadgroup(...group, 'STREAMS', stream, from);
      return (reply?.[0]?.[1] ?? []).map(([entryId, fields]) => [entryId, fields?.[1]]);
    },
    acknowledge: (entryIds) => client.xack(stream, queueName, ...entryIds),
  };
  await consumeStream(commands, signal);
  client.disconnect();
}
