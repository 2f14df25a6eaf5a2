const { createClient, createCluster, createSentinel } = require('redis');

/** A new, connected client. `settings.options` are node-redis's own; empty for its defaults. */
exports.connect = async (settings) => {
  const client = create(settings);
  client.on('error', (error) => console.error(error.message ?? error));
  await client.connect();
  return client;
};

function create({ mode, host, port, login, tls, sentinels, masterName, sentinelLogin, options }) {
  /** The options of one connection, with the login and TLS. */
  const secured = (credentials, own = {}, address = {}) => ({
    ...credentials,
    ...own,
    socket: { ...address, ...(tls && { tls: true, ...tls }), ...own.socket },
  });
  if (mode === 'cluster') {
    return createCluster({
      ...options,
      rootNodes: [{ socket: { host, port } }],
      defaults: secured(login, options.defaults),
    });
  }
  if (mode === 'sentinel') {
    return createSentinel({
      ...options,
      name: masterName,
      sentinelRootNodes: sentinels,
      nodeClientOptions: secured(login, options.nodeClientOptions),
      sentinelClientOptions: secured(sentinelLogin, options.sentinelClientOptions),
    });
  }
  return createClient(secured(login, options, { host, port }));
}
