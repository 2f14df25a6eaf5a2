import { isMap } from '../json-value.ts';
import type { Snippet } from '../verdict/fix.ts';
import { jedisCode, lettuceCode } from './java-code.ts';
import type { ClientMode, ClientName, ClientOptions } from './library.ts';

interface Client {
  readonly name: ClientName;
  readonly version: string;
  readonly mode: ClientMode;
}

/**
 * The code that creates a client with these options, as its app in `clients/` does. The options
 * alone are not code: `retryStrategy: 100` stands for a function, and a duration for an object.
 */
export function optionCode({ name, version, mode }: Client, options: ClientOptions): Snippet {
  switch (name) {
    case 'ioredis':
      return { language: 'javascript', text: ioredisCode(mode, options) };
    case 'node-redis':
      return { language: 'javascript', text: nodeRedisCode(mode, options) };
    case 'redis-py':
      return { language: 'python', text: redisPyCode(mode, options) };
    case 'go-redis':
      return { language: 'go', text: goRedisCode(mode, options) };
    case 'lettuce':
      return { language: 'java', text: lettuceCode(mode, options) };
    case 'jedis':
      return { language: 'java', text: jedisCode(mode, options, version) };
  }
}

/** The code of each value, in objects as the dots of the options' names say. */
type Fields = Map<string, string | Fields>;

function fieldsOf(entries: readonly (readonly [path: string, code: string])[]): Fields {
  const root: Fields = new Map();
  for (const [path, code] of entries) {
    const keys = path.split('.');
    let parent = root;
    for (const key of keys.slice(0, -1)) {
      const known = parent.get(key);
      const child: Fields = known instanceof Map ? known : new Map();
      parent.set(key, child);
      parent = child;
    }
    parent.set(keys.at(-1) ?? '', code);
  }
  return root;
}

function block(open: string, items: readonly string[], close: string, indent: string): string {
  const lines = items.map((item) => `${indent}${item.replaceAll('\n', `\n${indent}`)},`);
  return [open, ...lines, close].join('\n');
}

function jsObject(fields: Fields, isNested = false): string {
  const items = [...fields].map(([key, value]) =>
    value === key ? key : `${key}: ${value instanceof Map ? jsObject(value, true) : value}`,
  );
  return isNested && items.length === 1 ? `{ ${items[0]} }` : block('{', items, '}', '  ');
}

function jsOptions(address: Readonly<Record<string, string>>, options: ClientOptions): string {
  const given = Object.entries(options).map(([name, value]) => {
    // ioredis never reconnects unless this is a function.
    const prefix = name === 'retryStrategy' ? '() => ' : '';
    return [name, `${prefix}${JSON.stringify(value)}`] as const;
  });
  return jsObject(fieldsOf([...Object.entries(address), ...given]));
}

function ioredisCode(mode: ClientMode, options: ClientOptions): string {
  if (mode === 'cluster') {
    return `const client = new Redis.Cluster([{ host, port }], ${jsOptions({}, options)});`;
  }
  const address =
    mode === 'sentinel'
      ? { sentinels: 'sentinels', name: 'masterName' }
      : { host: 'host', port: 'port' };
  return `const client = new Redis(${jsOptions(address, options)});`;
}

const nodeRedisFactories = {
  cluster: ['createCluster', { rootNodes: '[{ socket: { host, port } }]' }],
  sentinel: ['createSentinel', { name: 'masterName', sentinelRootNodes: 'sentinels' }],
  single: ['createClient', { 'socket.host': 'host', 'socket.port': 'port' }],
} as const;

function nodeRedisCode(mode: ClientMode, options: ClientOptions): string {
  const [factory, address] = nodeRedisFactories[mode];
  return `const client = ${factory}(${jsOptions(address, options)});`;
}

function pythonValue(value: unknown): string {
  if (value === null) return 'None';
  if (typeof value === 'boolean') return value ? 'True' : 'False';
  if (Array.isArray(value)) return `[${value.map(pythonValue).join(', ')}]`;
  if (!isMap(value)) return JSON.stringify(value);
  const items = Object.entries(value).map((pair) => pair.map(pythonValue).join(': '));
  return `{${items.join(', ')}}`;
}

function redisPyCode(mode: ClientMode, options: ClientOptions): string {
  const isRetry = (name: string) => /(^|\.)retry\.retries$/.test(name);
  const fields = fieldsOf(
    Object.entries(options).map(([name, value]) =>
      isRetry(name)
        ? [name.replace(/\.retries$/, ''), `Retry(NoBackoff(), ${pythonValue(value)})`]
        : [name, pythonValue(value)],
    ),
  );
  const call = (name: string, items: readonly string[]) => block(`${name}(`, items, ')', '    ');
  const keywords = (given: Fields): string[] =>
    [...given].map(
      ([key, value]) => `${key}=${value instanceof Map ? call('dict', keywords(value)) : value}`,
    );
  const all = keywords(fields);
  const ofSentinels = all.filter((item) => item.startsWith('sentinel_kwargs='));
  const own = all.filter((item) => !ofSentinels.includes(item));
  const imports = Object.keys(options).some(isRetry)
    ? ['from redis.backoff import NoBackoff', 'from redis.retry import Retry', '']
    : [];
  const statements =
    mode === 'sentinel'
      ? [
          `sentinel = ${call('Sentinel', ['sentinels', ...ofSentinels])}`,
          `client = ${call('sentinel.master_for', ['master_name', ...own])}`,
        ]
      : [
          `client = ${call(mode === 'cluster' ? 'RedisCluster' : 'Redis', ['host=host', 'port=port', ...own])}`,
        ];
  return [...imports, ...statements].join('\n');
}

const goUnits = [
  ['Hour', 3.6e12, ['h']],
  ['Minute', 6e10, ['m']],
  ['Second', 1e9, ['s']],
  ['Millisecond', 1e6, ['ms']],
  ['Microsecond', 1e3, ['us', 'µs']],
  ['Nanosecond', 1, ['ns']],
] as const satisfies readonly (readonly [constant: string, ns: number, suffixes: string[]])[];

/** A text such as `1m30s` is a duration. Go multiplies its constants only by whole numbers. */
function goValue(value: unknown): string {
  if (typeof value !== 'string' || !/^([\d.]+(h|m|s|ms|us|µs|ns))+$/.test(value)) {
    return value === '0' ? value : JSON.stringify(value);
  }
  const parts = [...value.matchAll(/([\d.]+)(\D+)/g)].map(([, amount, suffix]) => {
    const unit = goUnits.find(([, , suffixes]) => suffixes.some((one) => one === suffix));
    return Math.round(Number(amount) * (unit?.[1] ?? 1));
  });
  const ns = parts.reduce((sum, part) => sum + part, 0);
  const [constant, unitNs] = goUnits.find(([, size]) => ns % size === 0) ?? goUnits[5];
  return `${ns / unitNs} * time.${constant}`;
}

const goConstructors = {
  cluster: ['NewClusterClient', 'ClusterOptions', ['Addrs: []string{address}']],
  sentinel: [
    'NewFailoverClient',
    'FailoverOptions',
    ['SentinelAddrs: sentinels', 'MasterName: masterName'],
  ],
  single: ['NewClient', 'Options', ['Addr: address']],
} as const;

function goRedisCode(mode: ClientMode, options: ClientOptions): string {
  const [create, type, address] = goConstructors[mode];
  const fields = Object.entries(options).map(([name, value]) => `${name}: ${goValue(value)}`);
  return block(`client := redis.${create}(&redis.${type}{`, [...address, ...fields], '})', '\t');
}
