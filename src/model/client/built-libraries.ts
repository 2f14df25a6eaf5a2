import { type ClientLibrary, untried } from './library.ts';

const tuned = { cluster: untried, sentinel: untried, single: untried };

/** Fields of go-redis's option structs. */
const goRedisOptions = [
  'DialTimeout',
  'DialerRetries',
  'DialerRetryTimeout',
  'ReadTimeout',
  'WriteTimeout',
  'MaxRetries',
  'MinRetryBackoff',
  'MaxRetryBackoff',
  'PoolSize',
  'PoolTimeout',
  'MinIdleConns',
  'MaxActiveConns',
  'ConnMaxIdleTime',
  'ConnMaxLifetime',
  'Protocol',
];

const lettuceOptions = [
  'timeout',
  'connectTimeout',
  'keepAlive',
  'tcpUserTimeout',
  'autoReconnect',
  'reconnectDelay',
  'disconnectedBehavior',
  'requestQueueSize',
];

const jedisOptions = [
  'timeoutMillis',
  'connectionTimeoutMillis',
  'socketTimeoutMillis',
  'maxTotal',
  'maxIdle',
  'maxWait',
  'testOnBorrow',
];

/** The libraries whose apps are built on the runner. */
export const builtLibraries = {
  'go-redis': {
    name: 'go-redis',
    language: 'go',
    version: '9.24.0',
    optionNames: {
      cluster: [...goRedisOptions, 'MaxRedirects', 'ClusterStateReloadInterval'],
      sentinel: goRedisOptions,
      single: goRedisOptions,
    },
    tuned,
  },
  lettuce: {
    name: 'lettuce',
    language: 'java',
    version: '7.9.0',
    optionNames: {
      cluster: [
        ...lettuceOptions,
        'maxRedirects',
        'enablePeriodicRefresh',
        'enableAllAdaptiveRefreshTriggers',
        'adaptiveRefreshTriggersTimeout',
        'refreshTriggersReconnectAttempts',
        'dynamicRefreshSources',
      ],
      sentinel: [...lettuceOptions, 'masterReplica'],
      single: lettuceOptions,
    },
    tuned,
  },
  jedis: {
    name: 'jedis',
    language: 'java',
    version: '8.0.2',
    optionNames: {
      cluster: [...jedisOptions, 'maxAttempts', 'maxTotalRetriesDuration', 'topologyRefreshPeriod'],
      sentinel: jedisOptions,
      single: jedisOptions,
    },
    tuned,
  },
} as const satisfies Record<string, ClientLibrary>;
