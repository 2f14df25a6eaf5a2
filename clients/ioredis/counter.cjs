const { connect } = require('./connect.cjs');

let script;

/** Counts one hit and writes its id to the ledger. Resolves to `[count, serverId]`. */
exports.count = (client, settings, { key, ledger, opId }) => {
  script ??= settings.lua('ledger');
  return client.eval(script, 2, key, ledger, opId);
};

exports.open = async (settings) => {
  const client = await connect(settings);
  return (hit) => exports.count(client, settings, hit);
};
