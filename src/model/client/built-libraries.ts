import { type ClientFix, type ClientLibrary, type Tuning, untried } from './library.ts';

const proven = (...fixes: readonly ClientFix[]): Tuning => ({ kind: 'proven', fixes });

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
  'addressResolverGroup',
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

const goRedisTimeouts: ClientFix = {
  options: { DialTimeout: '500ms', DialerRetries: 1, ReadTimeout: '1s' },
  removes: ['dead-socket'],
};

const lettuceRejects: ClientFix = {
  options: { timeout: '1s', disconnectedBehavior: 'REJECT_COMMANDS' },
  removes: ['offline-queue'],
};

const jedisTimeouts: ClientFix = {
  options: { timeoutMillis: 1000, maxWait: '500ms' },
  removes: ['dead-socket'],
};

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
    tuned: {
      cluster: proven(
        goRedisTimeouts,
        { options: { ClusterStateReloadInterval: '1s' }, removes: ['stale-slot-map'] },
        { options: { MaxRedirects: -1 }, removes: ['retry-after-timeout'] },
      ),
      sentinel: untried,
      single: untried,
    },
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
    tuned: {
      cluster: proven(
        {
          options: { connectTimeout: '1s', enablePeriodicRefresh: '1s' },
          removes: ['dead-socket', 'stale-slot-map'],
        },
        lettuceRejects,
      ),
      sentinel: untried,
      single: untried,
    },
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
    tuned: {
      cluster: proven(jedisTimeouts, {
        options: { maxAttempts: 1 },
        removes: ['retry-after-timeout'],
      }),
      sentinel: untried,
      single: untried,
    },
  },
} as const satisfies Record<string, ClientLibrary>;
