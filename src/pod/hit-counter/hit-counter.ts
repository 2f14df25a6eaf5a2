/** The built-in app, which takes the load. */
import { randomBytes } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { UsageError } from '../../model/errors.ts';
import { systemClock } from '../../platform/clock.ts';
import { ledgerKey } from '../../redis/ledger-key.ts';
import { addresses, type Environment, integer, oneOf, requiredText } from '../environment.ts';
import { ForbiddenError, type HttpService, sendJson, sendText, serveHttp } from '../http.ts';
import { loginsOf } from '../logins.ts';
import { sendUnauthorized, tokenCheck } from '../token.ts';
import { ClusterCounter } from './cluster-counter.ts';
import type { Counter, CounterResult } from './counter.ts';
import { DetectingCounter } from './detecting-counter.ts';
import { MasterFinder } from './master-finder.ts';
import { countExternalRequest } from './public-page.ts';
import { PubSubCounter } from './pubsub.ts';
import { Consumers, enqueue } from './queue.ts';
import { SentinelCounter } from './sentinel-counter.ts';
import { SentinelCounters } from './sentinel-counters.ts';
import { SingleCounter } from './single-counter.ts';

const statusOf = { ok: 200, rejected: 503, indeterminate: 504 } as const;
const subscriberTimeouts = { connectTimeoutMs: 500, commandTimeoutMs: 500 };

/**
 * The hit-counter of docs/your-app.md: `GET /` and `GET /?key=K` increment a counter. `GET
 * /healthz` only says that this process works and nothing about Redis, because restarting the app
 * when Redis is away would not help.
 *
 * Only `/healthz` and the public page (`GET /`) answer without `RKC_TOKEN`'s token. With it, `hits`
 * and the keys of the run `RKC_RUN_ID` can be counted. `RKC_PAGE=token` closes the public page, and
 * `RKC_PAGE=none` is for a Redis in which `hits` may be the user's key. With `RKC_WORKLOAD=queue` a
 * request adds a job instead, and `GET /deliveries` tells what was processed (docs/reference/workloads.md).
 * @throws UsageError for an invalid environment, InfrastructureError when the port cannot be used
 */
export async function startHitCounter(env: Environment, host?: string): Promise<HttpService> {
  const hasToken = tokenCheck(env.RKC_TOKEN);
  const keyPrefix = env.RKC_TOKEN ? `rkc:${requiredText(env, 'RKC_RUN_ID')}:` : null;
  const page = oneOf(env, 'RKC_PAGE', ['public', 'token', 'none']);
  const isOwnKey = (key: string) =>
    key === 'hits' ? page !== 'none' : keyPrefix !== null && key.startsWith(keyPrefix);
  const redis = counterOf(env);
  const counter =
    env.RKC_WORKLOAD === 'pubsub'
      ? new PubSubCounter(redis, { ...loginsOf(env).data, ...subscriberTimeouts })
      : redis;
  const replicas = integer(env, 'WAIT_REPLICAS', 0, { low: 0, high: 100 });
  const timeoutMs = integer(env, 'WAIT_TIMEOUT_MS', 100, { low: 1, high: 10_000 });
  const wait = replicas > 0 ? { replicas, timeoutMs } : null;
  const newOpId = opIds();
  const consumers =
    env.RKC_WORKLOAD === 'queue' ? new Consumers(() => counterOf(env), systemClock) : null;
  const requireOwnKey = (key: string) => {
    checkKey(key);
    if (!isOwnKey(key)) throw new ForbiddenError('the key does not belong to this run');
  };

  const hit = async (key: string, givenOpId: string | null, response: ServerResponse) => {
    requireOwnKey(key);
    const write = { key, opId: givenOpId ?? newOpId(), wait };
    const result = copied(
      await (consumers ? enqueue(counter, write) : counter.increment(write)),
      replicas,
    );
    sendResult(response, result, consumers ? 'queued\n' : pageText(result));
  };
  const hitFromOutside = async (request: IncomingMessage, response: ServerResponse) => {
    if (keyPrefix === null) return hit('hits', opIdOf(request), response);
    const result = await countExternalRequest(redis, keyPrefix);
    sendResult(response, result, pageText(result));
  };
  const service = await serveHttp(
    (request, response) => {
      const [path, query] = splitUrl(request.url ?? '/');
      const isGet = request.method === 'GET';
      if (isGet && path === '/healthz') return sendText(response, 200, 'ok\n');
      const key = query === '' ? null : new URLSearchParams(query).get('key');
      if (!hasToken(request)) {
        const isOpen = isGet && path === '/' && key === null && page === 'public';
        return isOpen ? hitFromOutside(request, response) : sendUnauthorized(response);
      }
      if (!isGet) return sendText(response, 405, 'only GET\n');
      if (consumers && path === '/deliveries') {
        const parameters = new URLSearchParams(query);
        const keys = parameters.getAll('key');
        keys.forEach(requireOwnKey);
        consumers.serve(keys);
        return sendJson(response, consumers.report(Number(parameters.get('after')) || 0));
      }
      if (path !== '/') return sendText(response, 404, 'GET /, GET /?key=K or GET /healthz\n');
      return hit(key ?? 'hits', opIdOf(request), response);
    },
    integer(env, 'PORT', 5000, { low: 0, high: 65535 }),
    host,
  );
  return {
    port: service.port,
    stop: async (lameDuckMs, graceMs) => {
      await service.stop(lameDuckMs, graceMs);
      consumers?.serve([]);
      counter.close();
    },
  };
}

function pageText({ value }: CounterResult): string {
  return `I have been hit ${value} times since deployment.\n`;
}

/** @param done the body if the write was acknowledged */
function sendResult(response: ServerResponse, result: CounterResult, done: string): void {
  const { outcome, errorClass, node } = result;
  const body = outcome === 'ok' ? done : `${outcome}: ${errorClass}${node ? ` (${node})` : ''}\n`;
  sendText(response, statusOf[outcome], body, headersOf(result));
}

function splitUrl(url: string): readonly [path: string, query: string] {
  const at = url.indexOf('?');
  return at < 0 ? [url, ''] : [url.slice(0, at), url.slice(at + 1)];
}

function counterOf(env: Environment): Counter {
  const mode = oneOf(env, 'REDIS_MODE', ['cluster', 'single', 'sentinel', 'auto']);
  const logins = loginsOf(env);
  const options = {
    ...logins.data,
    mode: mode === 'cluster' ? mode : ('single' as const),
    connectTimeoutMs: 500,
    commandTimeoutMs: integer(env, 'COMMAND_TIMEOUT_MS', 700, { low: 1, high: 60_000 }),
    clock: systemClock,
  };
  if (mode === 'sentinel') {
    const sentinels = addresses(env, 'REDIS_SENTINELS');
    return new SentinelCounters(env.REDIS_MASTER_NAME || null, (name) => {
      const finder = new MasterFinder(name, sentinels, { ...options, ...logins.sentinel });
      return new SentinelCounter(finder, options);
    });
  }
  const address = {
    host: requiredText(env, 'REDIS_HOST'),
    port: integer(env, 'REDIS_PORT', 6379, { low: 1, high: 65535 }),
  };
  if (mode === 'auto') return new DetectingCounter(address, options);
  return mode === 'cluster'
    ? new ClusterCounter(address, options)
    : new SingleCounter(address, options);
}

/**
 * If the app waits for replicas and too few have the write, its outcome is unknown, because it may
 * still be lost.
 */
function copied(result: CounterResult, replicas: number): CounterResult {
  if (result.outcome !== 'ok' || (result.replicas ?? 0) >= replicas) return result;
  return { ...result, outcome: 'indeterminate', value: null, errorClass: 'not-copied' };
}

function headersOf(result: CounterResult): Record<string, string> {
  const headers: Record<string, string> = { 'x-outcome': result.outcome };
  if (result.errorClass !== null) headers['x-error'] = result.errorClass;
  // Only a server that executed the write, or may have. One that refused it is named in the body.
  if (result.node !== null && result.outcome !== 'rejected') headers['x-node'] = result.node;
  if (result.redirects.length > 0) headers['x-redirects'] = result.redirects.join(', ');
  if (result.replicas !== null) headers['x-wait'] = String(result.replicas);
  return headers;
}

/** @throws UsageError for a key that cannot have a ledger or is longer than 256 bytes */
function checkKey(key: string): void {
  if (Buffer.byteLength(key) > 256) throw new UsageError('the key is over 256 bytes');
  ledgerKey(key);
}

/** @throws UsageError for an operation id that is not 1..16 visible ASCII characters */
function opIdOf(request: IncomingMessage): string | null {
  const opId = request.headers['x-op-id'];
  if (opId === undefined) return null;
  if (typeof opId === 'string' && /^[\x21-\x7e]{1,16}$/.test(opId)) return opId;
  throw new UsageError('x-op-id must be 1..16 visible ASCII characters without spaces');
}

/** Creates ids for requests without one: 4 random bytes of this process, then a number. */
function opIds(): () => string {
  const process = randomBytes(4).toString('hex');
  let n = 0;
  return () => `${process}${(n++ % 0x1_0000_0000).toString(16).padStart(8, '0')}`;
}
