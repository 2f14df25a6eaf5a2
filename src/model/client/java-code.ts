import type { ClientMode, ClientOptions } from './library.ts';

/** A literal; `500ms` and `2s` are durations, as in the apps' `Settings.duration`. */
function javaValue(value: unknown): string {
  const [, amount, unit] = /^(\d+)(ms|s)$/.exec(String(value)) ?? [];
  if (amount === undefined) return JSON.stringify(value);
  return `Duration.${unit === 'ms' ? 'ofMillis' : 'ofSeconds'}(${Number(amount)})`;
}

/** The arguments of the options that do not take their value as it is. Null: no call is made. */
const argumentsOf: Readonly<Record<string, (value: unknown) => string | null>> = {
  reconnectDelay: (value) => `Delay.constant(${javaValue(value)})`,
  addressResolverGroup: () =>
    'new RoundRobinDnsAddressResolverGroup(\n    new DnsNameResolverBuilder().datagramChannelType(Transports.datagramChannelClass()))',
  tcpUserTimeout: (value) =>
    `SocketOptions.TcpUserTimeoutOptions.builder()\n    .enable().tcpUserTimeout(${javaValue(value)}).build()`,
  disconnectedBehavior: (value) =>
    `ClientOptions.DisconnectedBehavior.${String(value).replaceAll(/\W/g, '')}`,
  enableAllAdaptiveRefreshTriggers: (value) => (value ? '' : null),
};

/** A call of the method of that name for each of `names` that is set, in the order of `options`. */
function calls(options: ClientOptions, names: readonly string[]): string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    if (!names.includes(name)) return [];
    const argument = (argumentsOf[name] ?? javaValue)(value);
    return argument === null ? [] : `${name}(${argument})`;
  });
}

function built(type: string, methods: readonly string[]): string {
  return [`${type}.builder()`, ...[...methods, 'build()'].map((method) => `.${method}`)]
    .join('\n')
    .replaceAll('\n', '\n    ');
}

/** `method(Type.builder()…build())`, or nothing when no option of that builder is set. */
function nested(method: string, type: string, methods: readonly string[]): string[] {
  return methods.length === 0 ? [] : [`${method}(${built(type, methods)})`];
}

const lettuceBuilders = {
  resources: ['reconnectDelay', 'addressResolverGroup'],
  socket: ['connectTimeout', 'keepAlive', 'tcpUserTimeout'],
  client: ['autoReconnect', 'disconnectedBehavior', 'requestQueueSize', 'maxRedirects'],
  refresh: [
    'enablePeriodicRefresh',
    'enableAllAdaptiveRefreshTriggers',
    'adaptiveRefreshTriggersTimeout',
    'refreshTriggersReconnectAttempts',
    'dynamicRefreshSources',
  ],
};

export function lettuceCode(mode: ClientMode, options: ClientOptions): string {
  const of = (builder: keyof typeof lettuceBuilders) => calls(options, lettuceBuilders[builder]);
  const [client, optionsType] =
    mode === 'cluster'
      ? ['RedisClusterClient', 'ClusterClientOptions']
      : ['RedisClient', 'ClientOptions'];
  const methods = [
    ...of('client'),
    ...nested('socketOptions', 'SocketOptions', of('socket')),
    ...nested('topologyRefreshOptions', 'ClusterTopologyRefreshOptions', of('refresh')),
  ];
  const timeout = 'timeout' in options ? `setTimeout(${javaValue(options.timeout)})` : null;
  const hasResources = of('resources').length > 0;
  return [
    'tcpUserTimeout' in options &&
      '// tcpUserTimeout needs the dependency io.netty:netty-transport-native-epoll.',
    timeout && `uri.${timeout};`,
    timeout && mode === 'sentinel' && `uri.getSentinels().forEach(each -> each.${timeout});`,
    hasResources && `var resources = ${built('ClientResources', of('resources'))};`,
    `var client = ${client}.create(${hasResources ? 'resources, ' : ''}uri);`,
    methods.length > 0 && `client.setOptions(${built(optionsType, methods)});`,
    options.masterReplica === true &&
      'var connection = MasterReplica.connect(client, StringCodec.UTF8, uri);',
  ]
    .filter(Boolean)
    .join('\n');
}

const jedisBuilders = {
  config: ['timeoutMillis', 'connectionTimeoutMillis', 'socketTimeoutMillis'],
  pool: ['maxTotal', 'maxIdle', 'maxWait', 'testOnBorrow'],
  cluster: ['maxAttempts', 'maxTotalRetriesDuration', 'topologyRefreshPeriod'],
};

export function jedisCode(mode: ClientMode, options: ClientOptions, version: string): string {
  const hasBuilders = version.localeCompare('7.2', 'en', { numeric: true }) >= 0;
  return [
    `var config = ${built('DefaultJedisClientConfig', calls(options, jedisBuilders.config))};`,
    'var pool = new ConnectionPoolConfig();',
    ...calls(options, jedisBuilders.pool).map(
      (call) => `pool.set${call.charAt(0).toUpperCase()}${call.slice(1)};`,
    ),
    `var client = ${(hasBuilders ? jedisBuilder : jedisConstructor)(mode, options)};`,
  ].join('\n');
}

function jedisBuilder(mode: ClientMode, options: ClientOptions): string {
  const shared = ['clientConfig(config)', 'poolConfig(pool)'];
  if (mode === 'single') return built('RedisClient', ['hostAndPort(address)', ...shared]);
  if (mode === 'cluster') {
    const own = calls(options, jedisBuilders.cluster);
    return built('RedisClusterClient', ['nodes(Set.of(address))', ...own, ...shared]);
  }
  const own = ['masterName(masterName)', 'sentinels(sentinels)', 'sentinelClientConfig(config)'];
  return built('RedisSentinelClient', [...own, ...shared]);
}

/** Before Jedis 7.2. The cluster's constructor needs every value, so it gets the defaults too. */
function jedisConstructor(mode: ClientMode, options: ClientOptions): string {
  if (mode === 'single') return 'new JedisPooled(address, config, pool)';
  if (mode === 'sentinel')
    return 'new JedisSentineled(masterName, config, pool, sentinels, config)';
  const { maxAttempts = 5, maxTotalRetriesDuration, topologyRefreshPeriod = null } = options;
  const attempts = javaValue(maxAttempts);
  const retries =
    maxTotalRetriesDuration === undefined
      ? `Duration.ofMillis((long) config.getSocketTimeoutMillis() * ${attempts})`
      : javaValue(maxTotalRetriesDuration);
  return `new JedisCluster(Set.of(address), config, pool,\n    /* topologyRefreshPeriod */ ${javaValue(topologyRefreshPeriod)}, /* maxAttempts */ ${attempts},\n    ${retries})`;
}
