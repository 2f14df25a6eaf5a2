import type { ClientFix, ClientLibrary, Tuning } from './library.ts';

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

const goRedisOneMaster = proven(goRedisTimeouts, {
  options: { MaxRetries: -1 },
  removes: ['retry-after-timeout'],
});

const lettuceReconnects = {
  connectTimeout: '500ms',
  tcpUserTimeout: '1s',
  reconnectDelay: '200ms',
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
    version: '9.24.1',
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
      sentinel: goRedisOneMaster,
      single: goRedisOneMaster,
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
      sentinel: proven(
        {
          options: {
            ...lettuceReconnects,
            addressResolverGroup: 'RoundRobinDnsAddressResolverGroup',
          },
          removes: ['dead-socket'],
        },
        lettuceRejects,
      ),
      single: proven({ options: lettuceReconnects, removes: ['dead-socket'] }, lettuceRejects),
    },
  },
  jedis: {
    name: 'jedis',
    language: 'java',
    version: '8.0.2',
    busyWaits: true, // commons-pool2 2.13.1, without maxWait, while all its connections are being opened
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
      sentinel: proven(jedisTimeouts),
      single: proven(jedisTimeouts),
    },
  },
} as const satisfies Record<string, ClientLibrary>;
