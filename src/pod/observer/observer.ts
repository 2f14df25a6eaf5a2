/** The pod that keeps asking each server for its view of the others. */
import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { UsageError } from '../../model/errors.ts';
import { systemClock } from '../../platform/clock.ts';
import { kernelClock } from '../../platform/kernel-clock.ts';
import { authorityOf, parseAddress } from '../../redis/address.ts';
import { deleteCommands, isUnavailable } from '../../redis/run-keys.ts';
import { checkData } from '../data/data-protocol.ts';
import { DataWorker } from '../data/data-worker.ts';
import { type Environment, integer, requiredText } from '../environment.ts';
import { type HttpService, readJson, sendJson, sendText, serveHttp } from '../http.ts';
import { loginsOf } from '../logins.ts';
import { sendUnauthorized, tokenCheck } from '../token.ts';
import { AllowedAddresses } from './allowed-addresses.ts';
import { ArmedUndos, checkUndos } from './armed-undos.ts';
import { ask } from './ask.ts';
import { EventLog } from './event-log.ts';
import { greet } from './greet.ts';
import { listConnections } from './list-connections.ts';
import { naiveRead } from './naive-read.ts';
import { ObservedServers } from './observed-servers.ts';
import type { Echo } from './observer-protocol.ts';
import {
  checkAsk,
  checkClients,
  checkConnections,
  checkGreet,
  checkKeys,
  checkLogin,
  checkProbes,
  checkRead,
  checkScrape,
  checkTargets,
} from './observer-requests.ts';
import { scrape } from './scrape.ts';

/**
 * How long one undo may take, ms, so that a server that is gone does not keep the observer from
 * ending.
 */
const undoTimeoutMs = 1000;
/** Writes that were under way when the observer stopped would make their keys again, ms. */
const lastWritesMs = 100;

/**
 * The observer looks at every server from inside the cluster and reports changes
 * (observer-protocol.ts). It needs no access to the API, because the run tells it which servers
 * there are. Every route but `GET /healthz` needs the token in `RKC_OBSERVER_TOKEN`. `RKC_SERVICES`
 * names the Services to which it may connect, separated by commas.
 * @throws UsageError for an invalid environment, InfrastructureError when the port cannot be used
 */
export async function startObserver(env: Environment, host?: string): Promise<HttpService> {
  const hasToken = tokenCheck(requiredText(env, 'RKC_OBSERVER_TOKEN'));
  const allowed = new AllowedAddresses(env.RKC_SERVICES ? env.RKC_SERVICES.split(',') : []);
  const logins = loginsOf(env);
  const clock = systemClock;
  const boot = randomUUID();
  const kernel = kernelClock();
  const armed = new ArmedUndos(({ address, argvs }) =>
    ask({ address, timeoutMs: undoTimeoutMs }, argvs, logins),
  );
  const log = new EventLog(clock);
  const pollMs = integer(env, 'POLL_MS', 100, { low: 10, high: 60_000 });
  const servers = new ObservedServers({ logins, pollMs, clock }, log, allowed);
  let data = new DataWorker(logins.data);
  let keys: readonly string[] = [];
  // Each master is told of every key: one that does not own it refuses, or has nothing to delete.
  const removeKeys = async () => {
    if (keys.length === 0) return;
    await clock.sleep(lastWritesMs);
    const removeFrom = async (address: string) => {
      for (const command of deleteCommands) {
        const argvs = keys.map((key) => [command, key]);
        const replies = await ask({ address, timeoutMs: undoTimeoutMs }, argvs, logins);
        if (!replies.some((reply) => !reply.ok && isUnavailable(reply.error.message))) return;
      }
    };
    await Promise.all(servers.masters().map(removeFrom));
  };

  const routes: Readonly<Record<string, Route>> = {
    'GET /healthz': (_, response) => sendText(response, 200, 'ok\n'),
    'GET /echo': (_, response) =>
      sendJson(response, { monoUs: clock.nowUs(), boot, kernel } satisfies Echo),
    'GET /events': (request, response) => {
      const from = sequence(request, log.lastSeq);
      response.setHeader('x-boot', boot);
      log.stream(response, from);
    },
    'PUT /undos': async (request, response) => {
      const { undos } = checkUndos(await readJson(request));
      await allowed.require(...undos.map(({ address }) => address));
      armed.replace(undos);
      sendJson(response, { undos: undos.length });
    },
    'PUT /keys': async (request, response) => {
      keys = checkKeys(await readJson(request));
      sendJson(response, { keys: keys.length });
    },
    'PUT /login': async (request, response) => {
      Object.assign(logins, loginsOf(checkLogin(await readJson(request))));
      data = new DataWorker(logins.data);
      servers.reconnect();
      sendJson(response, {});
    },
    'PUT /targets': async (request, response) => {
      const { targets } = checkTargets(await readJson(request));
      servers.watch(targets);
      sendJson(response, { targets: targets.length });
    },
    'PUT /probes': async (request, response) => {
      const { probes } = checkProbes(await readJson(request));
      servers.probe(probes);
      sendJson(response, { probes: probes.length });
    },
    'PUT /clients': async (request, response) => {
      const { clients } = checkClients(await readJson(request));
      const seeds = clients.flatMap(({ route }) => route?.seeds.map(authorityOf) ?? []);
      await allowed.require(...clients.map(({ address }) => address), ...seeds);
      servers.write(clients);
      sendJson(response, { clients: clients.length });
    },
    'POST /ask': async (request, response) => {
      const body = checkAsk(await readJson(request));
      await allowed.require(body.address);
      const replies = await ask(body, body.argvs ?? [body.argv ?? []], logins);
      sendJson(response, body.argvs ? { replies } : replies[0]);
    },
    'POST /connections': async (request, response) => {
      const body = checkConnections(await readJson(request));
      await allowed.require(body.address);
      sendJson(response, await listConnections(body, logins));
    },
    'POST /data': async (request, response) => {
      const body = checkData(await readJson(request));
      await allowed.require(body.address);
      sendJson(response, await data.handle(body));
    },
    'POST /greet': async (request, response) => {
      const { address, timeoutMs } = checkGreet(await readJson(request));
      await allowed.require(address);
      sendJson(response, await greet(parseAddress(address), timeoutMs));
    },
    'POST /scrape': async (request, response) => {
      const { address, timeoutMs } = checkScrape(await readJson(request));
      await allowed.require(address);
      sendJson(response, await scrape(parseAddress(address), timeoutMs));
    },
    'POST /read': async (request, response) => {
      const body = checkRead(await readJson(request));
      // The hops after the seed are announced by the server that is asked.
      await allowed.require(body.seed);
      sendJson(response, await naiveRead(body, logins));
    },
  };
  const service = await serveHttp(
    (request, response) => {
      const [path = '/'] = (request.url ?? '/').split('?');
      const name = `${request.method} ${path}`;
      if (name !== 'GET /healthz' && !hasToken(request)) return sendUnauthorized(response);
      const route = routes[name];
      if (route) return route(request, response);
      sendText(response, 404, `there are: ${Object.keys(routes).join(', ')}\n`);
    },
    integer(env, 'PORT', 8080, { low: 0, high: 65535 }),
    host,
  );
  return {
    port: service.port,
    stop: async (_lameDuckMs, graceMs) => {
      servers.stop();
      log.close();
      await armed.runAll();
      await removeKeys();
      await data.stop(servers.masters());
      await service.stop(0, graceMs);
    },
  };
}

type Route = (request: IncomingMessage, response: ServerResponse) => void | Promise<void>;

/** @throws UsageError when `from` is not a number, or is higher than this observer has counted */
function sequence(request: IncomingMessage, lastSeq: number): number {
  const text = new URL(request.url ?? '/', 'http://observer').searchParams.get('from') ?? '1';
  const from = Number(text);
  if (/^\d+$/.test(text) && from >= 1 && from <= lastSeq + 1) return from;
  throw new UsageError(`from must be 1..${lastSeq + 1}, not '${text}'; did the observer restart?`);
}
