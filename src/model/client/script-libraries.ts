import type { ClientFix, ClientLibrary, Tuning } from './library.ts';

const proven = (...fixes: readonly ClientFix[]): Tuning => ({ kind: 'proven', fixes });

const under = (parent: string, names: readonly string[]) =>
  names.map((name) => `${parent}.${name}`);

const ioredisConnection = [
  'autoResendUnfulfilledCommands',
  'autoResubscribe',
  'blockingTimeout',
  'commandTimeout',
  'connectTimeout',
  'disconnectTimeout',
  'keepAlive',
  'maxLoadingRetryTime',
  'maxRetriesPerRequest',
  'noDelay',
  'protocol',
  'socketTimeout',
];
const ioredisClient = ['enableAutoPipelining', 'enableOfflineQueue', 'enableReadyCheck'];

const ioredis: ClientLibrary = {
  name: 'ioredis',
  language: 'node',
  version: '6.2.0',
  optionNames: {
    cluster: [
      ...ioredisClient,
      'commandTimeoutIncludesOfflineQueue',
      'maxRedirections',
      'retryDelayOnClusterDown',
      'retryDelayOnFailover',
      'retryDelayOnMoved',
      'retryDelayOnTryAgain',
      'slotsRefreshInterval',
      'slotsRefreshTimeout',
      ...under('redisOptions', ioredisConnection),
    ],
    sentinel: [
      ...ioredisClient,
      ...ioredisConnection,
      'failoverDetector',
      'retryStrategy',
      'sentinelCommandTimeout',
      'sentinelMaxConnections',
      'updateSentinels',
    ],
    single: [...ioredisClient, ...ioredisConnection, 'retryStrategy'],
  },
  tuned: {
    cluster: proven(
      { options: { slotsRefreshInterval: 1000 }, removes: ['stale-slot-map', 'dead-socket'] },
      { options: { 'redisOptions.connectTimeout': 1000 }, removes: ['dead-socket'] },
    ),
    sentinel: proven({
      options: {
        failoverDetector: true,
        disconnectTimeout: 100,
        connectTimeout: 500,
        sentinelCommandTimeout: 500,
        retryStrategy: 100,
      },
      removes: ['dead-socket'],
    }),
    single: proven({ options: { connectTimeout: 1000 }, removes: ['dead-socket'] }),
  },
};

const nodeRedisConnection = [
  'commandsQueueMaxLength',
  'disableOfflineQueue',
  'pingInterval',
  ...under('socket', [
    'connectTimeout',
    'keepAlive',
    'keepAliveInitialDelay',
    'noDelay',
    'reconnectStrategy',
    'socketTimeout',
  ]),
];
const nodeRedisClient = ['RESP', 'commandOptions.rejectInFlight', 'commandOptions.timeout'];

const nodeRedis: ClientLibrary = {
  name: 'node-redis',
  language: 'node',
  version: '6.4.0',
  optionNames: {
    cluster: [
      ...nodeRedisClient,
      'maxCommandRedirections',
      'minimizeConnections',
      'topologyRefreshOnReconnectionAttemptStrategy',
      ...under('defaults', nodeRedisConnection),
    ],
    sentinel: [
      ...nodeRedisClient,
      'masterPoolSize',
      'maxCommandRediscovers',
      'reserveClient',
      'scanInterval',
      ...under('nodeClientOptions', nodeRedisConnection),
      ...under('sentinelClientOptions', nodeRedisConnection),
    ],
    single: [...nodeRedisClient, ...nodeRedisConnection],
  },
  tuned: {
    cluster: proven(
      {
        // socketTimeout counts idle time, and every write resets it. Only a full queue stops the
        // writes, so the limit has to be what the app sends to a shard in a few seconds.
        options: {
          'defaults.commandsQueueMaxLength': 20,
          'defaults.pingInterval': 500,
          'defaults.socket.socketTimeout': 1500,
          'defaults.socket.connectTimeout': 1000,
          'defaults.socket.reconnectStrategy': 250,
        },
        removes: ['dead-socket'],
      },
      {
        options: { topologyRefreshOnReconnectionAttemptStrategy: 500 },
        removes: ['stale-slot-map'],
      },
    ),
    sentinel: proven({
      options: {
        scanInterval: 1000,
        'nodeClientOptions.socket.connectTimeout': 500,
        'sentinelClientOptions.socket.connectTimeout': 500,
      },
      removes: ['dead-socket'],
    }),
    single: proven({
      options: { 'socket.connectTimeout': 1000, 'socket.reconnectStrategy': 250 },
      removes: ['dead-socket'],
    }),
  },
};

/** `retry.retries: N` stands for `retry=Retry(NoBackoff(), N)`. */
const redisPyConnection = [
  'max_connections',
  'protocol',
  'retry.retries',
  'socket_connect_timeout',
  'socket_keepalive',
  'socket_timeout',
];

const noRetry: ClientFix = { options: { 'retry.retries': 0 }, removes: ['retry-after-timeout'] };
const shortTimeouts: ClientFix = {
  options: { socket_timeout: 1, socket_connect_timeout: 1 },
  removes: ['dead-socket'],
};

const redisPy: ClientLibrary = {
  name: 'redis-py',
  language: 'python',
  version: '8.2.1',
  optionNames: {
    cluster: [
      ...redisPyConnection,
      'dynamic_startup_nodes',
      'reinitialize_steps',
      'require_full_coverage',
    ],
    sentinel: [
      ...redisPyConnection,
      'health_check_interval',
      ...under('sentinel_kwargs', redisPyConnection),
    ],
    single: [...redisPyConnection, 'health_check_interval'],
  },
  tuned: {
    cluster: proven(noRetry, shortTimeouts),
    sentinel: proven(noRetry, shortTimeouts, {
      options: {
        'sentinel_kwargs.socket_timeout': 0.5,
        'sentinel_kwargs.socket_connect_timeout': 0.5,
        'sentinel_kwargs.retry.retries': 0,
      },
      removes: ['dead-socket'],
    }),
    single: proven(noRetry, shortTimeouts),
  },
};

/** The libraries whose apps run from a ConfigMap on a stock image. */
export const scriptLibraries = { ioredis, 'node-redis': nodeRedis, 'redis-py': redisPy };
