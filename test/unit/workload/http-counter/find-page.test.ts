import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { LoadPlan } from '../../../../src/model/plan.ts';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { clusterTopology } from '../../../../src/topology/cluster/cluster.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';
import { findPage } from '../../../../src/workload/http-counter/page/find-page.ts';
import { podState, viewEvent } from '../../checker/script-cluster.ts';
import { ipOf, plan } from '../../checker/script-plan.ts';

/**
 * Goal: the port, path, number and key of a user's page are found, or the run says what it saw and which
 * flag names them.
 * Method: real pages on this host, each a small app over one map of counters, which the servers hold; on
 * a clock that only sleeping moves.
 */
type Page = (
  url: string,
  counters: Map<string, number>,
  method?: string,
  headers?: IncomingHttpHeaders,
  connection?: object,
) => { status?: number; location?: string; cookie?: string; body?: string };

const servers: Server[] = [];
afterEach(async () => {
  await Promise.all(
    servers.splice(0).map(
      (server) =>
        new Promise((resolve) => {
          server.close(resolve);
          server.closeAllConnections();
        }),
    ),
  );
});

async function listen(page: Page, counters: Map<string, number>): Promise<number> {
  const server = createServer((request, response) => {
    const {
      status = 200,
      location,
      cookie,
      body = '',
    } = page(request.url ?? '/', counters, request.method ?? '', request.headers, request.socket);
    response.statusCode = status;
    if (cookie) response.setHeader('set-cookie', cookie);
    if (location) response.setHeader('location', location);
    response.end(body);
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

const count = (counters: Map<string, number>, key: string) => {
  const value = (counters.get(key) ?? 0) + 1;
  counters.set(key, value);
  return value;
};
const counting =
  (key: string, text: (n: number) => string): Page =>
  (_, counters) => ({ body: text(count(counters, key)) });

interface Setting {
  readonly ports: readonly { readonly name?: string; readonly port: number; readonly page: Page }[];
  readonly load?: Partial<LoadPlan>;
  readonly counters?: Readonly<Record<string, number>>;
  /** What the servers say to PTTL, one after the other; -1: it does not expire. */
  readonly expiryMs?: readonly number[];
  /** A key that is not where it should be. */
  readonly elsewhere?: string;
  /** Whether the set-up was there before. */
  readonly existing?: boolean;
  readonly objects?: readonly object[];
  /** Starts the app again. */
  readonly reset?: () => Promise<void>;
}

async function found({
  ports,
  load = {},
  counters: first = {},
  expiryMs,
  elsewhere,
  existing = false,
  objects = [],
  reset,
}: Setting) {
  const expiries = [...(expiryMs ?? [])];
  const counters = new Map(Object.entries(first));
  const at = new Map<number, number>();
  for (const { port, page } of ports) at.set(port, await listen(page, counters));
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web' },
    spec: { type: 'LoadBalancer', ports: ports.map(({ name, port }) => ({ name, port })) },
  } as KubeObject;
  const views = [0, 1, 2].flatMap((index) => {
    const event = viewEvent(
      index,
      0,
      { promoted: false, back: false, victimIp: ipOf(0), flag: null },
      undefined,
    );
    return event.kind === 'view' ? [event.view] : [];
  });
  const wrongType = { ok: false, error: { class: 'WRONGTYPE', message: 'WRONGTYPE' } };
  /** `HGET KEY FIELD`, `ZSCORE KEY MEMBER` and `LLEN KEY` are counters inside of KEY, as Redis has them. */
  const answer = (argv: readonly string[], database = '0'): object => {
    const [command = '', key = '', amount] = argv;
    if (command === 'EVAL') {
      const [name = '', selected, read = '', ...rest] = argv.slice(3);
      return answer([read, name, ...rest], selected);
    }
    const prefix = database === '0' ? '' : `SELECT ${database} `;
    const names = [...counters.keys()].flatMap((name) => {
      const isHere = prefix === '' ? !name.startsWith('SELECT') : name.startsWith(prefix);
      return isHere ? [name.slice(prefix.length)] : [];
    });
    const of = (name: string) => counters.get(`${prefix}${name}`);
    const reply = (value: unknown) => ({ ok: true, reply: value });
    const number = (value: number | undefined) => reply(value === undefined ? null : String(value));
    if (command === 'INFO') {
      return reply([...counters.keys()].some((name) => name.startsWith('SELECT 1')) ? 'db1:' : '');
    }
    if (command === 'INCRBY') {
      counters.set(`${prefix}${key}`, (of(key) ?? 0) + Number(amount));
      return reply(of(key));
    }
    if (command === 'PTTL') return reply(expiries.shift() ?? -1);
    if (command === 'SCAN') return reply(['0', names.map((name) => name.split(' ')[1] ?? name)]);
    const inside = names.filter((name) => name.split(' ')[1] === key);
    if (command === 'GET') return inside.length > 0 ? wrongType : number(of(key));
    if (command.endsWith('SCAN')) {
      const read = command === 'HSCAN' ? 'HGET' : 'ZSCORE';
      const fields = inside.filter((name) => name.startsWith(read));
      const flat = fields.flatMap((name) => [name.split(' ')[2], String(of(name))]);
      return fields.length > 0 ? reply(['0', flat]) : wrongType;
    }
    const value = of(argv.join(' '));
    const isSize = /^(XLEN|[LSZH](LEN|CARD))$/.test(command);
    return isSize && value === undefined ? wrongType : number(value);
  };
  let nowUs = 0;
  const clock = {
    nowUs: () => nowUs,
    sleep: async (ms: number) => {
      nowUs += ms * 1000;
    },
  };
  const context = {
    plan: {
      ...plan,
      load: { ...plan.load, ...load },
      setup: { ...plan.setup, existing },
    },
    setup: {
      objects,
      app: {
        own: false,
        service: 'web',
      },
    },
    provider: {
      endpoint: (_: string, __: AbortSignal, port: number) =>
        Promise.resolve({ host: '127.0.0.1', port: at.get(port) ?? 0 }),
    },
    recorder: {
      world: {
        ...emptyWorld,
        pods: new Map(
          [0, 1, 2].map((index) => [
            `uid-${index}`,
            { pod: podState(index, ipOf(0)), part: 'redis' },
          ]),
        ),
        views: new Map(views.map((view) => [view.uid, view])),
      },
    },
    observer: {
      ask: (_: string, argv: readonly string[]) =>
        Promise.resolve(argv[1] === elsewhere ? { ok: true, reply: null } : answer(argv)),
      askAll: (_: string, argvs: readonly (readonly string[])[]) => {
        const [first = []] = argvs;
        const database = first[0] === 'SELECT' ? first[1] : '0';
        return Promise.resolve(argvs.map((argv) => answer(argv, database)));
      },
    },
    topology: clusterTopology,
    progress: { status() {}, say() {} },
    clock,
    signal: AbortSignal.timeout(60_000),
  } as unknown as TopologyContext;
  const { port, path, key, pattern: search } = await findPage(context, service, reset);
  return { port: port?.port, path, key, pattern: search.source };
}

describe('visits that are shared among several keys', () => {
  const hit = (n: number) => ({ body: `I have been hit ${n} times since deployment.\n` });
  const sum = (counters: Map<string, number>) => [...counters.values()].reduce((a, b) => a + b);
  /** Two pods behind a Service: a connection stays with the pod that it reached. */
  const pods = (page: (pod: number, counters: Map<string, number>) => number): Page => {
    const reached = new Map<object | undefined, number>();
    return (_url, counters, _method, _headers, connection) => {
      if (!reached.has(connection)) reached.set(connection, reached.size % 2);
      return hit(page(reached.get(connection) ?? 0, counters));
    };
  };
  const of = (page: Page, load = {}) => found({ ports: [{ port: 80, page }], load });
  const inTurn = (): Page => {
    let turn = 0;
    return (_, counters) => {
      count(counters, `v:${turn++ % 3}`);
      return hit(sum(counters));
    };
  };

  test('a key for each pod is refused, whether the page shows it or the sum', async () => {
    const refusal = /under several keys \(8 under v:\d, 8 under v:\d\)/;
    const own = pods((pod, all) => count(all, `v:${pod}`));
    const summed = pods((pod, all) => count(all, `v:${pod}`) && sum(all));
    await expect(of(own)).rejects.toThrow(refusal);
    await expect(of(summed, { key: 'v:0' })).rejects.toThrow(refusal);
  });
  test('a sharded counter is refused, also where one of its keys is named', async () => {
    await expect(of(inTurn())).rejects.toThrow('several keys');
    await expect(of(inTurn(), { key: 'v:0' })).rejects.toThrow('16 visits under several keys');
  });
  test('statistics of each pod beside the one counter are no reason', async () => {
    const page = pods((pod, all) => count(all, `served:${pod}`) && count(all, 'hits'));
    expect(await of(page)).toMatchObject({ key: 'hits' });
  });
  test('visits that no key has are for the checks to find', async () => {
    let visits = 0;
    const forgetful: Page = (_, all) =>
      hit(visits++ % 2 === 0 ? count(all, 'hits') : (all.get('hits') ?? 0));
    expect(await of(forgetful)).toMatchObject({ key: 'hits' });
  });
});

test('a number that grows by ten with each hit cannot identify requests', async () => {
  const tens: Page = (_, counters) => {
    const value = (counters.get('hits') ?? 0) + 10;
    counters.set('hits', value);
    return { body: `I have been hit ${value} times since deployment.\n` };
  };
  await expect(found({ ports: [{ port: 80, page: tens }] })).rejects.toThrow(
    'grows by 10 with each hit: lost or doubled requests can only be found where each adds 1',
  );
  let visits = 0;
  const visited: Page = (_, counters) => {
    // somebody else hits it too, now and then
    if (visits++ % 3 === 0) count(counters, 'hits');
    return ours('/', counters);
  };
  expect(await found({ ports: [{ port: 80, page: visited }] })).toMatchObject({ key: 'hits' });
});

test.each([2, 3])(
  'an app that applies each hit %i times is counted on: its duplicates are for the checks',
  async (times) => {
    const again: Page = (_, counters) => {
      for (let hit = 1; hit < times; hit++) count(counters, 'hits');
      return ours('/', counters);
    };
    expect(await found({ ports: [{ port: 80, page: again }] })).toMatchObject({ key: 'hits' });
  },
);

const ours = counting('hits', (n) => `I have been hit ${n} times since deployment.\n`);
const metrics: Page = () => ({ body: '# TYPE requests counter\nrequests 5\n' });

describe('found', () => {
  test('the port that has the page, whatever is first', async () => {
    const ports = [
      { name: 'admin-metrics', port: 9102, page: metrics },
      { name: 'http', port: 80, page: ours },
    ];
    expect(await found({ ports })).toMatchObject({ port: 80, path: '/', key: 'hits' });
    const unnamed = [
      { name: 'a', port: 1234, page: metrics },
      { name: 'b', port: 1235, page: ours },
    ];
    expect(await found({ ports: unnamed })).toMatchObject({ port: 1235 });
  });
  test('the key that grows with the page, among others that do not', async () => {
    const page = counting('visits', (n) => `Number of visits is ${n}`);
    const counters = { hits: 7, visits: 40, users: 41, 'rkc:old:1': 41 };
    expect(await found({ ports: [{ port: 80, page }], counters })).toMatchObject({
      key: 'visits',
      pattern: expect.stringContaining('Number of visits is'),
    });
    const load = { pattern: 'visits is (\\d+)', key: 'visits' };
    expect(await found({ ports: [{ port: 80, page }], counters, load })).toMatchObject({
      key: 'visits',
    });
  });
  test.each(['HGET stats home', 'ZSCORE ranking home'])(
    'a counter inside of a key: %s',
    async (name) => {
      const page = counting(name, (n) => `home was seen ${n} times`);
      const counters = { 'HGET stats about': 7, 'ZSCORE ranking about': 7, users: 3 };
      expect(await found({ ports: [{ port: 80, page }], counters })).toMatchObject({ key: name });
      expect(await found({ ports: [{ port: 80, page }], load: { key: name } })).toMatchObject({
        key: name,
      });
    },
  );
  test.each(['LLEN visits', 'SCARD visitors', 'XLEN log'])(
    'the size of a collection: %s',
    async (name) => {
      const page = counting(name, (n) => `home was seen ${n} times`);
      expect(await found({ ports: [{ port: 80, page }] })).toMatchObject({ key: name });
    },
  );
  test('a counter in another database than 0', async () => {
    const page = counting('SELECT 1 visits', (n) => `home was seen ${n} times`);
    const counters = { 'SELECT 1 users': 4, users: 3 };
    expect(await found({ ports: [{ port: 80, page }], counters })).toMatchObject({
      key: 'SELECT 1 visits',
    });
  });
  describe('of several keys that count every hit', () => {
    const both =
      (shown: string, other: string): Page =>
      (_, counters) => {
        count(counters, other);
        return { body: `seen ${count(counters, shown)} times` };
      };
    test('any, where the same master has them and nothing may be raised', async () => {
      const ports = [{ port: 80, page: both('{page}:total', '{page}:today') }];
      expect(await found({ ports })).toMatchObject({ key: '{page}:total' });
      expect(await found({ ports, existing: true })).toMatchObject({ key: '{page}:today' });
    });
    test.each([
      ['total', 'daily'],
      ['daily', 'total'],
      ['LLEN log', 'total'],
    ])('the one that the page follows: %s, not %s', async (shown, other) => {
      const page = both(shown, other);
      expect(await found({ ports: [{ port: 80, page }] })).toMatchObject({ key: shown });
    });
    test('in a set-up that was there before nothing is raised, so the key must be named', async () => {
      const ports = [{ port: 80, page: both('total', 'daily') }];
      await expect(found({ ports, existing: true })).rejects.toThrow(
        /several keys hold that number: --key 'daily' or 'total'/,
      );
    });
  });
  test('of several numbers one that a key holds, not what the app counts itself', async () => {
    let requests = 0;
    const page: Page = (_, counters) => ({
      body: `<i>request ${++requests}</i>\n<b>${count(counters, 'visits')} visits</b>`,
    });
    expect(await found({ ports: [{ port: 80, page }] })).toMatchObject({
      key: 'visits',
      pattern: expect.stringContaining(' visits'),
    });
  });
  test('behind a redirect that wants its cookie back', async () => {
    const page: Page = (url, counters, _, headers) =>
      headers?.cookie === 'sid=1'
        ? ours(url, counters)
        : { status: 302, location: '/', cookie: 'sid=1; Path=/' };
    expect(await found({ ports: [{ port: 80, page }] })).toMatchObject({ path: '/', key: 'hits' });
  });
  test('where a redirect on the same host leads', async () => {
    const page: Page = (url, counters) =>
      url === '/' ? { status: 302, location: '/home?x=1' } : ours(url, counters);
    expect(await found({ ports: [{ port: 80, page }] })).toMatchObject({ path: '/home?x=1' });
  });
  describe('what a browser requests for the page', () => {
    const shop =
      (script: string): Page =>
      (url, counters) => {
        if (url === '/api/visits') return { body: `{"visits":${count(counters, 'visits')}}` };
        if (url === '/app.js') return { body: script };
        return { body: '<div id=app>…</div><script src="/app.js"></script>' };
      };
    test.each([
      "fetch('/api/visits').then((r) => r.json())",
      'axios.get(`/api/visits`)',
      '$.getJSON("api/visits", show)',
      "request.open('GET', '/api/visits')",
    ])('%s', async (script) => {
      expect(await found({ ports: [{ port: 80, page: shop(script) }] })).toMatchObject({
        path: '/api/visits',
        key: 'visits',
      });
    });
    test('with a POST, which a set-up that was there before does not get', async () => {
      const page: Page = (_, counters, method) =>
        method === 'POST'
          ? { body: `{"visits":${count(counters, 'visits')}}` }
          : { body: "<script>fetch('/hit', { method: 'POST' })</script>" };
      const ports = [{ port: 80, page }];
      expect(await found({ ports })).toMatchObject({ path: 'POST /hit' });
      await expect(found({ ports, existing: true })).rejects.toThrow(/no number grows/);
    });
  });
  describe('an app that wants to be asked under its own address', () => {
    const shop: Page = (url, counters, _, headers) =>
      headers?.host === 'shop.test' ? ours(url, counters) : { status: 400, body: 'Bad Request' };
    const container = {
      name: 'web',
      readinessProbe: {
        httpGet: { port: 80, httpHeaders: [{ name: 'Host', value: 'shop.test' }] },
      },
    };
    test.each([
      ['an Ingress', { kind: 'Ingress', spec: { rules: [{ host: 'shop.test' }] } }],
      [
        'a probe',
        { kind: 'Deployment', spec: { template: { spec: { containers: [container] } } } },
      ],
    ])('which %s has', async (_, object) => {
      const objects = [object];
      expect(await found({ ports: [{ port: 80, page: shop }], objects })).toMatchObject({
        key: 'hits',
      });
    });
    test('to which it redirects: by TLS, which ends before it', async () => {
      const page: Page = (url, counters, _, headers) =>
        headers?.['x-forwarded-proto'] === 'https'
          ? ours(url, counters)
          : { status: 301, location: `https://${headers?.host}${url}` };
      expect(await found({ ports: [{ port: 80, page }] })).toMatchObject({ key: 'hits' });
    });
  });
  test('a page that is late: the app answers 503 for its first minute', async () => {
    let left = 120;
    const page: Page = (url, counters) => (left-- > 0 ? { status: 503 } : ours(url, counters));
    expect(await found({ ports: [{ port: 80, page }] })).toMatchObject({ key: 'hits' });
  });
});

test('a page that fails until the app is restarted, since there was no cluster before', async () => {
  let starts = 0;
  const page: Page = (url, counters) => (starts > 0 ? ours(url, counters) : { status: 500 });
  const reset = async () => void starts++;
  expect(await found({ ports: [{ port: 80, page }], reset })).toMatchObject({ key: 'hits' });
  expect(starts).toBe(1);
  const broken: Page = () => ({ status: 500 });
  await expect(found({ ports: [{ port: 80, page: broken }], reset })).rejects.toThrow(
    'answers 500',
  );
  expect(starts).toBe(2);
});

describe('refused, with what was seen and the flags that would name it', () => {
  test.each<readonly [string, Page, Partial<LoadPlan>, RegExp]>([
    [
      'a badge that ends at 99+',
      (_, counters) => {
        const unread = count(counters, 'inbox');
        return { body: `<b>Inbox ${unread > 99 ? '99+' : unread}</b>` };
      },
      {},
      /shows the number \d+, but a higher one not in full/,
    ],
    [
      'thousands in short',
      (_, counters) => {
        const views = count(counters, 'views');
        return { body: `${views > 999 ? `${(views / 1000).toFixed(1)}K` : views} views` };
      },
      {},
      /shows the number \d+, but a higher one not in full/,
    ],
    ['no number', () => ({ body: 'hello' }), {}, /shows "hello", where no number grows.*--pattern/],
    [
      'a pattern that does not match',
      counting('hits', (n) => `seen ${n}`),
      { pattern: 'hit (\\d+) times' },
      /shows "seen 1", where --pattern hit \(\\d\+\) times finds no number/,
    ],
    [
      'another host',
      () => ({ status: 301, location: 'http://shop.test/' }),
      {},
      /redirects to http:\/\/shop\.test/,
    ],
    ['a path that is not there', () => ({ status: 404, body: 'gone' }), {}, /answers 404 "gone"/],
    [
      'a number that is in no key',
      (() => {
        let n = 0;
        return () => ({ body: `I have been hit ${++n} times since deployment.` });
      })(),
      {},
      /no key of the servers holds that number/,
    ],
    [
      'another key than the named one',
      ours,
      { key: 'visits' },
      /key visits went from no number to no number/,
    ],
  ])('%s', async (_, page, load, words) => {
    await expect(found({ ports: [{ port: 80, page }], load })).rejects.toThrow(words);
  });
  test('an app without a counter gets the --probe flag for the page that answered', async () => {
    const page: Page = (url) =>
      url === '/' ? { status: 302, location: '/login?next=/&a=1' } : { body: 'Sign in' };
    const ports = [
      { port: 80, page: () => ({ status: 404 }) },
      { port: 8000, page },
    ];
    await expect(found({ ports, load: { service: 'web', path: '/' } })).rejects.toThrow(
      /replace --service, --path with this flag.*\n {2}--probe 'http:\/\/web:8000\/login\?next=\/&a=1'$/,
    );
  });
  test('no --probe flag is given for a page that did not answer', async () => {
    const ports = [{ port: 80, page: () => ({ status: 404 }) }];
    await expect(found({ ports, load: { service: 'web' } })).rejects.toThrow(
      /--probe and the URL of a page that answers/,
    );
  });
  test.each([3, 7])('a page that refuses who has come %i times', async (most) => {
    let visits = 0;
    const page: Page = (_, counters) =>
      ++visits > most
        ? { status: 429, body: 'Too many requests' }
        : { body: `seen ${count(counters, 'visits')}` };
    await expect(found({ ports: [{ port: 80, page }] })).rejects.toThrow(
      /shows .* and then answers 429 "Too many requests"/,
    );
  });
  test('a key that its master does not hold', async () => {
    const page = counting('visits', (n) => `visits: ${n}`);
    const ports = [{ port: 80, page }];
    expect(await found({ ports })).toMatchObject({ key: 'visits' });
    await expect(found({ ports, elsewhere: 'visits' })).rejects.toThrow(
      /counts under visits, which the master that should have it does not hold/,
    );
  });
  test('a counter that expires before the run is over: a window of a rate limit', async () => {
    const page = counting('rate:home', (n) => `request ${n} of this minute`);
    const judged = (...expiryMs: number[]) => found({ ports: [{ port: 80, page }], expiryMs });
    await expect(judged(50_000, 49_000)).rejects.toThrow(
      /counts under rate:home, which expires in 49.0s: a counter that starts again looks like lost writes/,
    );
    expect(await judged(50_000, 50_000)).toMatchObject({ key: 'rate:home' }); // put off by each hit
    expect(await judged(86_400_000, 86_399_000)).toMatchObject({ key: 'rate:home' });
  });
  test('a port that the Service does not have', async () => {
    const ports = [{ name: 'http', port: 80, page: ours }];
    await expect(found({ ports, load: { port: 'web' } })).rejects.toThrow(
      '--service-port web: Service web has no such port (there are: http (80))',
    );
  });
});

describe('a page that counts on POST', () => {
  const votes: Page = (url, counters, method) => {
    if (method === 'POST' && url === '/vote') count(counters, 'votes');
    if (method === 'POST') return { status: 303, location: '/' };
    const form = '<form action="/vote" method="post"><button>Vote</button></form>';
    return { body: `${form}<p>${counters.get('votes') ?? 0} votes` };
  };
  test('is found through its form, and the number where the answer leads', async () => {
    expect(await found({ ports: [{ port: 80, page: votes }] })).toMatchObject({
      path: 'POST /vote',
      key: 'votes',
    });
  });
  test('that has no page for a GET', async () => {
    const page: Page = (_, counters, method) =>
      method === 'POST' ? { body: `{"hits":${count(counters, 'hits')}}` } : { status: 405 };
    expect(await found({ ports: [{ port: 80, page }] })).toMatchObject({
      path: 'POST /',
      key: 'hits',
    });
  });
});

test('a --pattern that backtracks without end is a usage error', async () => {
  const page = counting('hits', (n) => `I have been hit ${n} times since the last deployment.`);
  const load = { pattern: String.raw`(?:.*)*(\d+) visits` };
  await expect(found({ ports: [{ port: 80, page }], load })).rejects.toMatchObject({
    name: 'UsageError',
    message: expect.stringContaining('takes too long'),
  });
});
