const { connect } = require('./connect.cjs');

exports.open = async (settings) => {
  const { streamOf } = settings.consumers;
  const client = await connect(settings);
  const script = settings.lua('queue');
  const add = ({ key, opId }) => client.eval(script, { keys: [streamOf(key)], arguments: [opId] });
  return Object.assign(add, { consume: (key, signal) => consume(settings, streamOf(key), signal) });
};

/** A blocking read occupies its connection, so each consumer has a client of its own. */
async function consume(settings, stream, signal) {
  const { consumeStream, queueName } = settings.consumers;
  const client = await connect(settings);
  const options = { COUNT: 200, BLOCK: 250 };
  const commands = {
    createGroup: () => client.xGroupCreate(stream, queueName, '0'),
    async read(id) {
      const reply = await client.xReadGroup(queueName, 'c0', { key: stream, id }, options);
      return (reply?.[0]?.messages ?? []).map((entry) => [entry.id, entry.message.op]);
    },
    acknowledge: (entryIds) => client.xAck(stream, queueName, entryIds),
  };
  await consumeStream(commands, signal);
  await client.close();
}
