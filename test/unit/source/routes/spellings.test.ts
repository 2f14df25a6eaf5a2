import { describe, expect, test } from 'vitest';
import { changedRoutes } from '../../../../src/change/compare/changed-routes.ts';
import { leftOutClients } from '../../../../src/init/plan/clients.ts';
import { parseManifests } from '../../../../src/kube/manifest-text.ts';
import { comparisonContext, lintObjects } from '../../../../src/lint/findings.ts';
import { planTries } from '../../../../src/run/routes/plan-tries.ts';
import { chooseService } from '../../../../src/run/setup/harness/choose-service.ts';
import { namesHost } from '../../../../src/source/routes/hosts.ts';
import { defectOf } from '../../../../src/source/routes/route.ts';
import { routingOfSetup } from '../../../../src/source/routes/routing.ts';
import { selectRedis } from '../../../../src/source/select/select-redis.ts';

/** Goal: every consumer of routes gives one answer, however an app spells its address. */

interface App {
  env?: Record<string, string>;
  envFrom?: Record<string, string>;
  args?: string[];
  files?: Record<string, string>;
}

function sourceOf(
  app: App,
  {
    name = 'sessions',
    port = 6379,
    apps = ['web'],
    admits = '',
    ports = [],
    anyPorts = [6379, 26379],
  } = {},
) {
  const object = (kind, named, rest, apiVersion = 'v1') => ({
    apiVersion,
    kind,
    metadata: { name: named },
    ...rest,
  });
  const workload = (kind, named, spec) =>
    object(
      kind,
      named,
      { spec: { template: { metadata: { labels: { app: named } }, spec } } },
      'apps/v1',
    );
  const service = (named, ports) =>
    object('Service', named, { spec: { selector: { app: 'kv' }, ports } });
  const container = {
    image: 'web:1',
    args: app.args,
    env: Object.entries(app.env ?? {}).map(([key, value]) => ({ name: key, value })),
    envFrom: app.envFrom && [{ configMapRef: { name: 'shared' } }],
    volumeMounts: app.files && [{ name: 'files', mountPath: '/config' }],
  };
  const ingress = [{ from: [{ podSelector: { matchLabels: { app: admits } } }], ports }];
  const all = [
    workload('StatefulSet', 'kv', {
      containers: [
        { name: 'redis', image: 'redis:8', args: ['--requirepass', 'sesame'] },
        { name: 'sentinel', image: 'redis:8', command: ['redis-sentinel', '/tmp/s.conf'] },
      ],
    }),
    service(
      'any',
      anyPorts.map((one) => ({ port: one })),
    ),
    service(name, [{ port, targetPort: 6379 }]),
    object('ConfigMap', 'shared', { data: app.envFrom }),
    object('ConfigMap', 'files', { data: app.files }),
    ...apps.map((one) =>
      workload('Deployment', one, {
        containers: [{ ...container, name: one }],
        volumes: app.files && [{ name: 'files', configMap: { name: 'files' } }],
      }),
    ),
    ...(admits
      ? [
          object(
            'NetworkPolicy',
            'kv',
            { spec: { podSelector: {}, ingress } },
            'networking.k8s.io/v1',
          ),
        ]
      : []),
  ];
  const { kept, leftOut } = selectRedis(
    parseManifests(all.map((one) => JSON.stringify(one)).join('\n---\n'), 'all.yaml'),
  );
  return { objects: kept, leftOut, remarks: [], selector: null };
}

const routesOf = (app: App) =>
  routingOfSetup(sourceOf(app)).clients.flatMap(({ routes }) => routes);
const changeOf = (base, head) =>
  lintObjects(head.objects, comparisonContext(head, base))
    .findings.filter(({ id }) => /client|service-removed/.test(id))
    .map(({ id, severity }) => `${severity} ${id}`);

const url = 'redis://:sesame@sessions:6379/2';
const spellings: Record<string, App> = {
  'a URL': { env: { BROKER: url } },
  'an inherited URL': { envFrom: { BROKER: url } },
  'a URL of variables': { env: { H: 'sessions', P: 'sesame', URL: 'redis://:$(P)@$(H)/2' } },
  'a URL with a query': { env: { PATH: 'tcp://sessions:6379?auth=sesame&database=2' } },
  'a bare host': {
    env: { CACHE_HOST: 'sessions', CACHE_PASS: 'sesame', CACHE_DB: '2', PORT: '80' },
  },
  'a full name': {
    env: {
      REDIS_ADDR: 'sessions.default.svc.cluster.local:6379',
      REDIS_AUTH: 'sesame',
      REDIS_DB: '2',
    },
  },
  'camel case': {
    env: { AppKvHostname: 'sessions', AppKvPort: '6379', AppKvPassword: 'sesame', AppKvDb: '2' },
  },
  '.NET': { env: { ConnectionStrings__Redis: 'sessions,password=sesame,defaultDatabase=2' } },
  options: { env: { CONN: 'network=tcp,addr=sessions:6379,password=sesame,db=2' } },
  "a host's password": {
    env: {
      KV_HOST: 'sessions',
      KV_HOST_PASSWORD: 'sesame',
      KV_DB: '2',
      KV_TLS: 'false',
      KV_TLS_PORT: '1',
    },
  },
  flags: {
    args: ['--port=80', '--redis-host=sessions', '--redis-password', 'sesame', '--redis-db=2'],
  },
  'a script': { args: ['sh', '-c', 'n=$(redis-cli -h sessions -a sesame -n 2 incr n)'] },
  'options of the JVM': {
    env: { JAVA_OPTS: '-Xmx1g -Dredis.host=sessions -Dredis.password=sesame -Dredis.db=2' },
  },
  YAML: {
    files: {
      'a.yaml':
        'sql:\n  port: 5432\n  password: x\ncache:\n  host: sessions\n  password: sesame\n  db: 2',
    },
  },
  'YAML with variables': {
    env: { PW: 'sesame' },
    files: { 'a.yaml': `redis:\n  host: \${H:sessions}\n  password: \${PW}\n  database: 2` },
  },
  'a list': { files: { 'a.yaml': 'cache:\n  hosts:\n  - sessions\n  password: sesame\n  db: 2' } },
  JSON: {
    files: {
      'a.json': '{"sql":{"port":5432},"kv":{"host":"sessions","password":"sesame","db":2}}',
    },
  },
  'properties and a variable': {
    env: { SPRING_REDIS_PASSWORD: 'sesame' },
    files: {
      'a.properties':
        'spring.redis.host=sessions\nspring.redis.password=old\nspring.redis.database=2',
    },
  },
  TOML: {
    files: {
      'a.toml': '[sql]\nport = 5432\n[kv]\nnodes = ["sessions"]\npassword = "sesame"\ndb = 2',
    },
  },
  PHP: {
    files: {
      'a.php':
        "'kv' => [\n  'host' => env('H', 'sessions'),\n  'password' => 'sesame',\n  'db' => 2,\n]",
    },
  },
  Python: { files: { 'a.py': 'r = Redis(host="sessions", password="sesame", db=2)' } },
  XML: { files: { 'a.xml': '<host>sessions</host><password>sesame</password><db>2</db>' } },
};

describe.each(Object.entries(spellings))('%s', (_, app) => {
  const base = sourceOf(app);

  test('gives the run one route with its login', () => {
    expect(routesOf(app)).toMatchObject([
      {
        addresses: [{ port: 6379, reached: [{ kind: 'data' }], defect: null }],
        isCertain: true,
        mode: 'plain',
        login: { password: { value: 'sesame' } },
        database: 2,
      },
    ]);
  });

  test('makes a client for init, the load and the selection', () => {
    expect(leftOutClients(base, null)).toMatchObject([{ workload: 'Deployment/web' }]);
    const redis = base.objects.filter(({ kind }) => kind === 'StatefulSet');
    expect(chooseService({ ...base, redis })?.name).toBe('sessions');
    const { index, clients } = routingOfSetup(base);
    expect(namesHost(index, clients[0].workload, ['sessions'])).toBe(true);
  });

  test('stops a change that leaves the app behind, and no other', () => {
    expect(changeOf(base, sourceOf(app, { name: 'main' }))).toEqual(['error service-removed']);
    expect(changeOf(base, sourceOf(app, { port: 6380 }))).toEqual(['error service-removed']);
    expect(changeOf(base, sourceOf(app, { admits: 'api' }))).toEqual([
      'error policy-blocks-client',
    ]);
    const moved = JSON.parse(JSON.stringify(app).replace('sessions', 'main'));
    // Nothing restarts an app whose address changes only in its ConfigMap.
    const stale = app === spellings['an inherited URL'] ? ['error service-removed'] : [];
    expect(changeOf(base, sourceOf(moved, { name: 'main', admits: 'web' }))).toEqual(stale);
  });
});

test.each([
  'driver: sessions',
  'host: sessions-db',
  'url: http://sessions:8080',
  'server:\n  sessions: {}',
  'start the server, sessions will follow',
  '# host: sessions',
  'scrape_configs:\n- static_configs:\n  - targets: ["sessions:6379"]',
])('%j is no route', (text) => {
  expect(routesOf({ files: { 'a.yaml': text } })).toEqual([]);
});

test.each([
  { value: 'redis://cache.example.com', mayBeThisRedis: false },
  { value: 'sessions.<NAMESPACE>:6379', mayBeThisRedis: true },
  { value: `redis://\${HOST}`, mayBeThisRedis: true },
])('a move to $value is unknown, and no error', ({ value, mayBeThisRedis }) => {
  const moved = { env: { REDIS_URL: value } };
  expect(routesOf(moved)).toMatchObject([{ unknown: { mayBeThisRedis } }]);
  expect(changeOf(sourceOf({ env: { REDIS_URL: url } }), sourceOf(moved))).toEqual([
    'warning client-host-unknown',
  ]);
});

test.each([
  { env: { REDIS_HOST: 'any', REDIS_PORT: '26379' }, modes: ['sentinel'] },
  { env: { REDIS_HOST: 'any', REDIS_MASTER_NAME: 'main' }, modes: ['sentinel'] },
  { env: { REDIS_HOST: 'any', REDIS_SENTINEL_PORT: '26379' }, modes: ['plain', 'sentinel'] },
  { env: { URL: 'sentinel://any:26379;sentinel://any:26379' }, modes: ['sentinel'] },
  { env: { SENTINEL_URLS: 'redis://any:26379' }, modes: ['sentinel'] },
  { env: { NODES: '[{"host":"any","port":26379}]' }, modes: ['sentinel'] },
  { env: { URL: 'redis://any:26379', CLIENT_TYPE: 'sentinel' }, modes: ['sentinel'] },
  { env: { URL: 'redis://any:26379' }, modes: ['plain'] },
])('$env has the modes $modes', ({ env, modes }) => {
  expect(routesOf({ env }).map(({ mode }) => mode)).toEqual(modes);
});

test("a program's expression is no password", () => {
  const files = { 'a.py': 'r = Redis(host="sessions", password=secret)' };
  expect(routesOf({ files })).toMatchObject([{ login: { password: { value: null } } }]);
});

test.each<{ change: string; head: App; id: string }>([
  {
    change: 'a mistyped host',
    head: { env: { BROKER: 'redis://sesions' } },
    id: 'client-host-unknown',
  },
  {
    change: 'a full name without a namespace',
    head: { env: { BROKER: 'redis://sessions.svc.cluster.local' } },
    id: 'client-host-unknown',
  },
  {
    change: "the Sentinels' port",
    head: { env: { BROKER: 'redis://any:26379' } },
    id: 'client-mode-wrong',
  },
  {
    change: 'a slash in the password',
    head: { env: { BROKER: 'redis://:a/b@sessions' } },
    id: 'client-password-wrong',
  },
  {
    change: 'a variable in a ConfigMap',
    head: { envFrom: { BROKER: 'redis://:$(PW)@sessions' }, env: { PW: 'sesame' } },
    id: 'client-password-wrong',
  },
])('$change fails the change that brings it, and only warns later', ({ head, id }) => {
  expect(changeOf(sourceOf(spellings['a URL']), sourceOf(head))).toEqual([`error ${id}`]);
  expect(changeOf(sourceOf(head), sourceOf(head))).toEqual([`warning ${id}`]);
});

test("the kubelet's variables of a Service are an address", () => {
  const app = { env: { URL: 'redis://:sesame@$(SESSIONS_SERVICE_HOST):$(SESSIONS_SERVICE_PORT)' } };
  expect(routesOf(app)).toMatchObject([{ addresses: [{ port: 6379, defect: null }] }]);
  expect(changeOf(sourceOf(app), sourceOf(app, { name: 'main' }))).toEqual([
    'error service-removed',
  ]);
});

test('a padded password does not become the name of its setting', () => {
  const routes = routesOf({ files: { 'a.conf': '"c2VzYW1lcw=@sessions:6379"' } });
  expect(routes.map(({ setting }) => setting.label)).toEqual(['file a.conf']);
});

test('a percent-encoded password is valid', () => {
  const [route] = routesOf({ env: { URL: 'redis://:a%2Fb@sessions' } });
  expect([defectOf(route), route.login.password?.value]).toEqual([null, 'a/b']);
});

test.each([
  { spelling: 'a URL', severity: 'error' },
  { spelling: 'an inherited URL', severity: 'warning' },
])('a new blocked client with $spelling gives the severity $severity', ({ spelling, severity }) => {
  const withApps = (...apps) => sourceOf(spellings[spelling], { apps, admits: 'web' });
  expect(changeOf(withApps('web'), withApps('web', 'mailer'))).toEqual([
    `${severity} policy-blocks-client`,
  ]);
});

test("an app with the Sentinels' address in a flag is a client, and no Sentinel", () => {
  const args = ['--sentinel', 'any:26379', '--sentinelmaster', 'main'];
  expect(routesOf({ args })).toMatchObject([{ mode: 'sentinel' }]);
});

test.each([
  { rest: {}, severity: 'error' },
  { rest: { VAULT_PATH: 'shop' }, severity: 'warning' },
])('a password that is replaced by $rest gives the severity $severity', ({ rest, severity }) => {
  const base = sourceOf({ env: { REDIS_HOST: 'sessions', REDIS_PASSWORD: 'sesame' } });
  const head = sourceOf({ env: { REDIS_HOST: 'sessions', ...rest } });
  expect(changeOf(base, head)).toEqual([`${severity} client-password-wrong`]);
});

test.each([{ CELERY_OPTIONS_MASTER_NAME: 'main' }, {}])(
  "a Sentinel's client with %j also needs a policy for the master",
  (name) => {
    const env = { CELERY_BROKER_URL: 'sentinel://any:26379', ...name };
    const under = (...ports) =>
      sourceOf({ env }, { admits: 'web', ports: ports.map((port) => ({ port })) });
    expect(changeOf(sourceOf({ env }), under(26379))).toEqual(['error policy-blocks-client']);
    expect(changeOf(sourceOf({ env }), under(26379, 6379))).toEqual([]);
  },
);

test.each<App>([
  { env: { URL: url }, args: ['wait-for', 'sessions:6379', '--', 'serve'] },
  { env: { URL: url, WAIT_HOSTS: 'sessions:6379' } },
])('of %j, only the URL decides the state', (app) => {
  const source = sourceOf(app);
  const own = { user: null, password: 'sesame', sentinelPassword: null, tls: false, madeUp: [] };
  const [{ routes }] = planTries(routingOfSetup(source), { ...own, ...source });
  expect(routes.map(({ counts }) => counts)).toEqual([true, false]);
});

test("a master's name is found in a variable of options", () => {
  const env = { BROKER_URL: 'sentinel://any:26379', TRANSPORT_OPTIONS: '{"master_name":"main"}' };
  expect(routesOf({ env })).toMatchObject([{ masterName: { value: 'main' } }]);
});

test.each([
  { isOn: 'true', severity: 'warning' },
  { isOn: 'false', severity: 'error' },
])(
  "dropping the servers' port gives the severity $severity if Sentinel is $isOn",
  ({ isOn, severity }) => {
    const env = {
      KV_HOST: 'any',
      KV_PORT: '6379',
      KV_SENTINEL_PORT: '26379',
      KV_MASTER_NAME: 'main',
      KV_SENTINEL_ENABLED: isOn,
    };
    expect(changeOf(sourceOf({ env }), sourceOf({ env }, { anyPorts: [26379] }))[0]).toBe(
      `${severity} service-removed`,
    );
  },
);

test("the Sentinels' password does not count as that of the servers", () => {
  const source = sourceOf({
    env: { KV_SENTINEL_NODES: 'any:26379', KV_SENTINEL_PASSWORD: 'sesame' },
  });
  const own = { user: null, password: 'sesame', sentinelPassword: null, tls: false, madeUp: [] };
  const [{ routes }] = planTries(routingOfSetup(source), { ...own, ...source });
  expect(routes[0].tries).toMatchObject([{ login: { isAssumed: true } }]);
});

test.each([
  { env: { BROKER: '' }, severity: 'error' },
  { env: { BROKER: 'redis://:sesame@:6379/2?timeout=5' }, severity: 'error' },
  { env: { BROKER: 'redis://localhost:6379' }, severity: 'error' },
  { env: { BROKER: 'redis://127.0.0.1:6379', QUEUE: url }, severity: 'warning' },
  { env: { BROKER: '', USE_QUEUE: 'false' }, severity: 'warning' },
  { env: { BROKER: '', QUEUE: url }, severity: 'warning' },
  { env: { BROKER: 'redis://sessions:%!d(float64=6379)' }, severity: 'warning' },
])('an address that becomes $env gives the severity $severity', ({ env, severity }) => {
  expect(changeOf(sourceOf(spellings['a URL']), sourceOf({ env }))).toEqual([
    `${severity} client-host-unknown`,
  ]);
});

test.each([
  { hostNetwork: true },
  { initContainers: [{ name: 'proxy', image: 'tunnel:1', restartPolicy: 'Always' }] },
])('an address that becomes localhost only warns in a pod with %j', (fields) => {
  const head = structuredClone(sourceOf({ env: { BROKER: 'redis://localhost:6379' } }));
  Object.assign(head.leftOut.find(({ kind }) => kind === 'Deployment').spec.template.spec, fields);
  expect(changeOf(sourceOf(spellings['a URL']), head)).toEqual(['warning client-host-unknown']);
});

test('an address that becomes localhost only warns if the change may bring a proxy', () => {
  const env = { BROKER: 'redis://localhost:6379' };
  const injected = structuredClone(sourceOf({ env }));
  const { metadata } = injected.leftOut.find(({ kind }) => kind === 'Deployment').spec.template;
  metadata.annotations = { 'mesh.example.com/inject': 'true' };
  for (const head of [injected, sourceOf({ env, args: ['with-tunnel'] })])
    expect(changeOf(sourceOf(spellings['a URL']), head)).toEqual(['warning client-host-unknown']);
});

describe("a change to a Sentinel's client", () => {
  const env = { REDIS_SENTINELS: 'any:26379', REDIS_PASSWORD: 'sesame' };

  test.each([
    { head: env, needed: null },
    { head: { ...env, REDIS_DB: '2' }, needed: 'install' },
    { head: { ...env, REDIS_READ_HOST: 'sessions' }, needed: 'install' },
    { head: { REDIS_HOST: 'sessions' }, needed: 'run' },
  ])('to $head needs the test $needed', ({ head, needed }) => {
    expect(changedRoutes(sourceOf({ env: head }), sourceOf({ env }), { selector: null }).test).toBe(
      needed,
    );
  });

  test("is stopped if it empties the servers' password", () => {
    expect(changeOf(sourceOf({ env }), sourceOf({ env: { ...env, REDIS_PASSWORD: '' } }))).toEqual([
      'error client-password-wrong',
    ]);
  });

  test('that turns Sentinel off leaves only the other route to try', () => {
    const source = sourceOf({
      env: { ...env, REDIS_SENTINEL_ENABLED: 'false', REDIS_HOST: 'any' },
    });
    const own = { user: null, password: 'sesame', sentinelPassword: null, tls: false, madeUp: [] };
    const [{ routes }] = planTries(routingOfSetup(source), { ...own, ...source });
    expect(routes.map(({ name }) => name)).toEqual(['variable REDIS_HOST']);
  });
});
