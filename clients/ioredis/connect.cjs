const Redis = require('ioredis');

/** A new client. `settings.options` are ioredis's own options; empty for its defaults. */
exports.connect = async (settings) => {
  const client = create(settings);
  client.on('error', (error) => console.error(error.message));
  return client;
};

function create({ mode, host, port, login, tls, sentinels, masterName, sentinelLogin, options }) {
  if (mode === 'cluster') {
    return new Redis.Cluster([{ host, port }], {
      ...options,
      redisOptions: { ...login, tls, ...options.redisOptions },
    });
  }
  // JSON has no functions: the option `retryStrategy: N` stands for `() => N`.
  const retry = 'retryStrategy' in options && { retryStrategy: () => options.retryStrategy };
  if (mode === 'sentinel') {
    return new Redis({
      sentinels,
      name: masterName,
      sentinelUsername: sentinelLogin.username,
      sentinelPassword: sentinelLogin.password,
      ...login,
      ...(tls && { tls, sentinelTLS: tls, enableTLSForSentinelMode: true }),
      ...options,
      ...retry,
    });
  }
  return new Redis({ host, port, ...login, tls, ...options, ...retry });
}
