import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { NodeView } from '../../../src/model/view.ts';
import { startHitCounter } from '../../../src/pod/hit-counter/hit-counter.ts';
import { ForbiddenError, type HttpService } from '../../../src/pod/http.ts';
import { AllowedAddresses } from '../../../src/pod/observer/allowed-addresses.ts';
import { startObserver } from '../../../src/pod/observer/observer.ts';
import { tokenHeader } from '../../../src/pod/token.ts';

/**
 * Goal: our pods serve only their run. Method: each program on loopback, beside a listener that
 * stands for Redis, records what it is sent and hangs up.
 */
const token = 'the-token';
const own = tokenHeader(token);
const wrongHeaders = [{}, tokenHeader('another'), tokenHeader(''), { authorization: token }];

async function startListener() {
  const seen = { connections: 0, text: '' };
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    seen.connections++;
    sockets.push(socket);
    socket.on('error', () => {});
    socket.once('data', (data) => {
      seen.text += data.toString();
      socket.destroy();
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  return { seen, port, address: `127.0.0.1:${port}` };
}

function clientOf(service: HttpService) {
  onTestFinished(() => service.stop(0, 100));
  return async (route: string, headers: Record<string, string> = {}, body?: unknown) => {
    const [method = '', path = ''] = route.split(' ');
    const response = await fetch(`http://127.0.0.1:${service.port}${path}`, {
      method,
      headers,
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    return { status: response.status, text: await response.text() };
  };
}

describe('the observer', () => {
  const start = async (env: Record<string, string> = {}) =>
    clientOf(
      await startObserver(
        { PORT: '0', RKC_OBSERVER_TOKEN: token, REDIS_PASSWORD: 'the-password', ...env },
        '127.0.0.1',
      ),
    );
  const dialling = (address: string) =>
    Object.entries({
      'POST /ask': { address, argv: ['PING'] },
      'POST /data': { address, action: 'verify', seed: 1, blocks: [] },
      'POST /connections': { address },
      'POST /greet': { address },
      'POST /scrape': { address },
      'POST /read': { seed: address, key: 'k' },
      'PUT /clients': { clients: [{ address, key: 'k', stays: false }] },
      'PUT /undos': { undos: [{ address, argvs: [['PING']], afterMs: 0 }] },
    });

  it('does not start without a token of its own', async () => {
    const starting = startObserver({ PORT: '0', RKC_TOKEN: token }, '127.0.0.1');
    await expect(starting).rejects.toThrow('RKC_OBSERVER_TOKEN is not set');
  });

  it('answers 401 without the token on every route but the health probe', async () => {
    const call = await start();
    const listed = await call('GET /unknown', own);
    const routes = listed.text.trim().replace('there are: ', '').split(', ');
    expect(routes).toEqual(expect.arrayContaining(['GET /events', 'PUT /targets', 'POST /ask']));
    for (const route of [...routes, 'GET /unknown', 'POST /healthz']) {
      for (const headers of wrongHeaders) {
        const { status } = await call(route, headers);
        expect(status, route).toBe(route === 'GET /healthz' ? 200 : 401);
      }
    }
    expect((await call('GET /echo', own)).status).toBe(200);
  });

  it('refuses a foreign seed of a route, also beside an address of the run', async () => {
    const [call, foreign] = await Promise.all([
      start({ RKC_SERVICES: 'localhost' }),
      startListener(),
    ]);
    const seeds = [{ host: '127.0.0.1', pod: null, port: Number(foreign.address.split(':')[1]) }];
    const route = { id: 1, everyMs: 500, seeds, login: ['secret'], sentinel: null, database: 0 };
    const clients = [{ address: `localhost:${seeds[0].port}`, key: 'k', stays: false, route }];
    expect((await call('PUT /clients', own, { clients })).status).toBe(403);
  });

  it('refuses a foreign address on every route that connects, and sends it nothing', async () => {
    const [call, foreign] = await Promise.all([start(), startListener()]);
    await Promise.all(
      dialling(foreign.address).map(async ([route, body]) => {
        expect(await call(route, own, body), route).toEqual({
          status: 403,
          text: expect.stringContaining(`${foreign.address} is not a pod or Service of this run`),
        });
      }),
    );
    expect(foreign.seen.connections).toBe(0);
  });

  it("lets only its own token add an address, not the apps'", async () => {
    const [call, foreign] = await Promise.all([start({ RKC_TOKEN: 'of-apps' }), startListener()]);
    const { address } = foreign;
    const targets = { targets: [{ pod: 'redis-0', uid: 'u0', address }] };
    const question = { address, argv: ['PING'] };
    for (const [route, body] of [['PUT /targets', targets] as const, ...dialling(address)]) {
      expect((await call(route, tokenHeader('of-apps'), body)).status, route).toBe(401);
    }
    expect((await call('POST /ask', own, question)).status).toBe(403);
    expect(foreign.seen).toEqual({ connections: 0, text: '' });

    expect((await call('PUT /targets', own, targets)).status).toBe(200);
    expect((await call('POST /ask', own, question)).status).toBe(200);
    expect(foreign.seen.text).toContain('the-password');
  });

  it("logs in at one of the run's Services", async () => {
    const [call, service] = await Promise.all([
      start({ RKC_SERVICES: 'redis,127.0.0.1' }),
      startListener(),
    ]);
    const body = { address: service.address, argv: ['PING'] };
    expect((await call('POST /ask', own, body)).status).toBe(200);
    expect(service.seen.text).toContain('the-password');
  });
});

describe('the allowed addresses', () => {
  const target = { pod: 'redis-0', uid: 'u0', address: '[fd00::1]:6379' };
  const view = (more: object) => ({ ...target, status: 'ok', error: null, ...more }) as NodeView;

  it("include every port of a pod, also when the question overtakes the pod's listing", async () => {
    const allowed = new AllowedAddresses([], 60_000);
    const asked = allowed.require('fd00::1:9121');
    allowed.addPods([target]);
    await expect(asked).resolves.toBeUndefined();
  });

  it('include what servers and Sentinels announce, on the announced port only', async () => {
    const allowed = new AllowedAddresses([], 1);
    const at = (ip: string) => ({ ip, port: 7000 });
    const replication = { masterHost: 'c', masterPort: 7000, connectedReplicas: [at('d')] };
    allowed.addAnnounced(
      view({ server: { nodes: [at('a')], slots: [{ nodes: [at('b')] }], replication } }),
    );
    const master = { ...at('e'), replicas: [at('f')], sentinels: [at('g')] };
    allowed.addAnnounced(view({ server: null, sentinel: { masters: [master] } }));
    for (const host of 'abcdefg') {
      await expect(allowed.require(`${host}:7000`)).resolves.toBeUndefined();
      await expect(allowed.require(`${host}:7001`)).rejects.toThrow(ForbiddenError);
    }
    await expect(allowed.require('a:7000', 'h:7000')).rejects.toThrow('h:7000 is not');
  });
});

describe('the hit-counter', () => {
  const inRun = { RKC_TOKEN: token, RKC_RUN_ID: 'r1' };
  /** The listener hangs up, so a request that is let through to Redis ends with this. */
  const triedRedis = 503;
  const start = async (env: Record<string, string>) => {
    const { port } = await startListener();
    const redis = { REDIS_MODE: 'single', REDIS_HOST: '127.0.0.1', REDIS_PORT: String(port) };
    return clientOf(await startHitCounter({ PORT: '0', ...redis, ...env }, '127.0.0.1'));
  };
  const closed = ['GET /?key=rkc:r1:0', 'GET /?key=hits', 'GET /?key=', 'POST /', 'GET /other'];

  it.each([
    ['in a shipped topology', inRun, triedRedis],
    ["beside the user's data", { ...inRun, RKC_PAGE: 'none' }, 401],
    ["on the user's cluster", { ...inRun, RKC_PAGE: 'token' }, 401],
    ['applied by hand', {}, triedRedis],
  ])('%s opens only the health probe and a public page', async (_, env, pageStatus) => {
    const call = await start(env);
    for (const headers of wrongHeaders) {
      for (const route of closed) expect((await call(route, headers)).status, route).toBe(401);
      expect((await call('GET /healthz', headers)).status).toBe(200);
      expect((await call('GET /', headers)).status).toBe(pageStatus);
    }
  });

  it('counts `hits` for the run while the page is closed to others', async () => {
    const call = await start({ ...inRun, RKC_PAGE: 'token' });
    expect((await call('GET /', own)).status).toBe(triedRedis);
  });

  it("counts only the run's keys, even with the token", async () => {
    const call = await start({ ...inRun, RKC_PAGE: 'none' });
    for (const path of ['/', '/?key=hits', '/?key=cart:7', '/?key=rkc:r2:0', '/?key=rkc:r10:0']) {
      expect((await call(`GET ${path}`, own)).status, path).toBe(403);
    }
    expect((await call('GET /?key=rkc:r1:0', own)).status).toBe(triedRedis);
  });
});
