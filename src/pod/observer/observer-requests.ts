import { UsageError } from '../../model/errors.ts';
import { isMap } from '../../model/json-value.ts';
import { parseAddress } from '../../redis/address.ts';
import { keySlot } from '../../redis/slot.ts';
import type {
  AskRequest,
  Clients,
  ConnectionsRequest,
  GreetRequest,
  Probes,
  ReadRequest,
  RouteRequest,
  ScrapeRequest,
  Target,
  Targets,
} from './observer-protocol.ts';

/**
 * These functions check the bodies of requests. Each throws a UsageError that says what is wrong
 * and where.
 */

export function checkTargets(body: unknown): Targets {
  const targets = list(body, 'targets').map((item, index) => ({
    pod: text(item, 'pod', `targets[${index}]`),
    uid: text(item, 'uid', `targets[${index}]`),
    address: address(item, 'address', `targets[${index}]`),
    ...kind(item, `targets[${index}]`),
  }));
  const twice = targets.find((one, at) => targets.findIndex(({ uid }) => uid === one.uid) < at);
  if (twice) throw new UsageError(`targets: uid '${twice.uid}' is there twice`);
  return { targets };
}

export function checkProbes(body: unknown): Probes {
  const probes = list(body, 'probes').map((item, index) => {
    const key = text(item, 'key', `probes[${index}]`);
    const slot = field(item, 'slot');
    if (slot !== keySlot(key)) {
      throw new UsageError(`probes[${index}]: '${key}' is in slot ${keySlot(key)}, not ${slot}`);
    }
    return { key, slot: keySlot(key), ...optional(item, 'master', `probes[${index}]`) };
  });
  const twice = probes.find((one, at) => probes.findIndex(({ key }) => key === one.key) < at);
  if (twice) throw new UsageError(`probes: key '${twice.key}' is there twice`);
  return { probes };
}

/** `PUT /keys`: what the observer deletes when it is told to end. Only keys of runs are taken. */
export function checkKeys(body: unknown): readonly string[] {
  return list(body, 'keys').map((key, index) => {
    if (typeof key === 'string' && /^\{?rkc:/.test(key)) return key;
    throw new UsageError(
      `keys[${index}]: expected a key of a run (rkc:…), got ${JSON.stringify(key)}`,
    );
  });
}

/** `PUT /login`: variables as in logins.ts. The error repeats no value, because they are secret. */
export function checkLogin(body: unknown): Readonly<Record<string, string>> {
  const variables = field(body, 'variables');
  if (isMap(variables) && Object.values(variables).every((value) => typeof value === 'string')) {
    return variables as Readonly<Record<string, string>>;
  }
  throw new UsageError('expected an object of texts as variables');
}

export function checkClients(body: unknown): Clients {
  const clients = list(body, 'clients').map((item, index) => {
    const stays = field(item, 'stays');
    if (typeof stays !== 'boolean') {
      throw new UsageError(`clients[${index}]: expected true or false as stays`);
    }
    return {
      address: address(item, 'address', `clients[${index}]`),
      key: text(item, 'key', `clients[${index}]`),
      stays,
      ...(field(item, 'route') !== undefined && { route: route(field(item, 'route')) }),
    };
  });
  return { clients };
}

function route(body: unknown): RouteRequest {
  const sentinel = field(body, 'sentinel');
  return {
    id: wholeNumber(body, 'id'),
    everyMs: wholeNumber(body, 'everyMs'),
    seeds: list(body, 'seeds').map((seed) => ({
      host: text(seed, 'host', 'seeds'),
      pod: field(seed, 'pod') === null ? null : text(seed, 'pod', 'seeds'),
      port: wholeNumber(seed, 'port'),
    })),
    login: login(body),
    sentinel: sentinel
      ? { master: text(sentinel, 'master', 'sentinel'), login: login(sentinel) }
      : null,
    isCluster: flag(body, 'isCluster'),
    database: wholeNumber(body, 'database'),
    tls: flag(body, 'tls'),
    writes: flag(body, 'writes'),
  };
}

/** The error repeats no value, because a login is secret. */
function login(body: unknown): readonly string[] | null {
  const words = field(body, 'login');
  if (words === null) return null;
  if (Array.isArray(words) && words.every((word) => typeof word === 'string')) return words;
  throw new UsageError('expected null or a list of texts as login');
}

function wholeNumber(body: unknown, name: string): number {
  const value = field(body, name);
  if (typeof value === 'number' && Number.isInteger(value) && value >= 0) return value;
  throw new UsageError(`expected a whole number as ${name}, got ${JSON.stringify(value)}`);
}

export function checkAsk(body: unknown): AskRequest {
  const argv = field(body, 'argv');
  const argvs = field(body, 'argvs');
  if ((argv === undefined) === (argvs === undefined)) {
    throw new UsageError('expected either argv or argvs');
  }
  return {
    address: address(body, 'address', 'ask'),
    ...(argv === undefined ? {} : { argv: command(argv, 'argv') }),
    ...(argvs === undefined
      ? {}
      : { argvs: list(body, 'argvs').map((one, index) => command(one, `argvs[${index}]`)) }),
    timeoutMs: timeout(body),
    auth: flag(body, 'auth'),
    tls: flag(body, 'tls'),
    ...kind(body, 'ask'),
  };
}

export function checkConnections(body: unknown): ConnectionsRequest {
  return {
    address: address(body, 'address', 'connections'),
    timeoutMs: timeout(body),
    ...kind(body, 'connections'),
  };
}

export function checkGreet(body: unknown): GreetRequest {
  return { address: address(body, 'address', 'greet'), timeoutMs: timeout(body) };
}

export function checkScrape(body: unknown): ScrapeRequest {
  return { address: address(body, 'address', 'scrape'), timeoutMs: timeout(body) };
}

export function checkRead(body: unknown): ReadRequest {
  return {
    seed: address(body, 'seed', 'read'),
    key: text(body, 'key', 'read'),
    ...optional(body, 'sentinel', 'read'),
    timeoutMs: timeout(body),
    auth: flag(body, 'auth'),
  };
}

function field(body: unknown, name: string): unknown {
  if (typeof body === 'object' && body !== null) return Reflect.get(body, name);
  throw new UsageError(`expected an object, got ${JSON.stringify(body)}`);
}

function list(body: unknown, name: string): unknown[] {
  const value = field(body, name);
  if (Array.isArray(value)) return value;
  throw new UsageError(`expected a list as ${name}, got ${JSON.stringify(value)}`);
}

function text(body: unknown, name: string, where: string): string {
  const value = field(body, name);
  if (typeof value === 'string' && value !== '') return value;
  throw new UsageError(`${where}: expected a text as ${name}, got ${JSON.stringify(value)}`);
}

function optional<N extends string>(body: unknown, name: N, where: string): { [K in N]?: string } {
  if (field(body, name) === undefined) return {};
  return { [name]: text(body, name, where) } as { [K in N]?: string };
}

function kind(body: unknown, where: string): Pick<Target, 'kind'> {
  const value = field(body, 'kind');
  if (value === undefined) return {};
  if (value === 'sentinel') return { kind: value };
  throw new UsageError(`${where}: kind may only be 'sentinel', got ${JSON.stringify(value)}`);
}

function address(body: unknown, name: string, where: string): string {
  const value = text(body, name, where);
  try {
    parseAddress(value);
  } catch (cause) {
    throw new UsageError(`${where}: ${name} is not HOST:PORT: '${value}'`, { cause });
  }
  return value;
}

function timeout(body: unknown): number {
  const value = field(body, 'timeoutMs') ?? 2000;
  if (typeof value === 'number' && value >= 1 && value <= 60_000) return value;
  throw new UsageError(`expected timeoutMs 1..60000, got ${JSON.stringify(value)}`);
}

function flag(body: unknown, name: string): boolean {
  const value = field(body, name) ?? true;
  if (typeof value === 'boolean') return value;
  throw new UsageError(`expected true or false as ${name}, got ${JSON.stringify(value)}`);
}

function command(value: unknown, where: string): readonly string[] {
  const words: unknown[] = Array.isArray(value) ? value : [];
  if (words.length > 0 && words.every((word) => typeof word === 'string')) return words;
  throw new UsageError(`expected a list of texts as ${where}, got ${JSON.stringify(value)}`);
}
