import { type ClientLibrary, untried } from './library.ts';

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
      'sentinelCommandTimeout',
      'sentinelMaxConnections',
      'updateSentinels',
    ],
    single: [...ioredisClient, ...ioredisConnection],
  },
  tuned: { cluster: untried, sentinel: untried, single: untried },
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
  tuned: { cluster: untried, sentinel: untried, single: untried },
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
  tuned: { cluster: untried, sentinel: untried, single: untried },
};

/** The libraries whose apps run from a ConfigMap on a stock image. */
export const scriptLibraries = { ioredis, 'node-redis': nodeRedis, 'redis-py': redisPy };
