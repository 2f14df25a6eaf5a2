import { describe, expect, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { isOfClient } from '../../../src/lint/catalogue.ts';
import { lintObjects } from '../../../src/lint/findings.ts';
import { selectRedis } from '../../../src/source/select/select-redis.ts';
import { externalSecret, secret } from './releases.ts';

/** Goal: a client's mistake is an error only where the manifests prove it. The app is left out. */

const object = (kind: string, name: string, rest: object) =>
  JSON.stringify({
    apiVersion: /Set|Deployment/.test(kind) ? 'apps/v1' : 'v1',
    kind,
    metadata: { name },
    ...rest,
  });
const service = (name: string, spec: object) =>
  object('Service', name, { spec: { selector: { app: 'kv' }, ports: [{ port: 6379 }], ...spec } });
const template = (app: string, spec: object) => ({
  selector: { matchLabels: { app } },
  template: { metadata: { labels: { app } }, spec },
});
const key = (name: string, from = 'login') => ({ secretKeyRef: { name: from, key: name } });

type Env = Readonly<Record<string, string | object>>;
const envOf = (env: Env) =>
  Object.entries(env).map(([name, value]) =>
    typeof value === 'string' ? { name, value } : { name, valueFrom: value },
  );

function redis(flags = '', env: Env = {}, ...beside: object[]): string[] {
  const command = `redis-server ${flags}`.trim().split(' ');
  const containers = [{ name: 'redis', image: 'redis:7.0', command, env: envOf(env) }, ...beside];
  return [
    object('StatefulSet', 'kv', {
      spec: { serviceName: 'pods', replicas: 3, ...template('kv', { containers }) },
    }),
    service('kv', {}),
    service('pods', { clusterIP: 'None' }),
  ];
}

function sentinel(name: string, edit = ':'): string[] {
  const script = `echo "sentinel monitor ${name} kv-0.pods 6379 2" > /tmp/s.conf\n${edit}\nexec redis-sentinel /tmp/s.conf`;
  return redis('', {}, { name: 'sentinel', image: 'redis:7.0', command: ['sh', '-c', script] });
}

function releaseOf(env: Env, others: readonly string[]) {
  const volumeMounts = [{ name: 'config', mountPath: '/config' }];
  const containers = [{ name: 'shop', image: 'shop:1', env: envOf(env), volumeMounts }];
  const volumes = [{ name: 'config', configMap: { name: 'shop' } }];
  const app = object('Deployment', 'shop', { spec: template('shop', { containers, volumes }) });
  return selectRedis(parseManifests([app, ...others].join('\n---\n'), 'all.yaml'));
}

function findingsOf(env: Env, others: readonly string[], old?: ReturnType<typeof releaseOf>) {
  const { kept, leftOut } = releaseOf(env, others);
  const before = old && { previous: old.kept, previousRest: old };
  return lintObjects(kept, { rest: { leftOut }, ...before }).findings.filter(isOfClient);
}

type Case = [env: Env, severity: 'error' | 'warning' | null, others?: string[]];

function cases(id: string, usual: string[], all: Case[]): void {
  describe(id, () => {
    test.for(all)('%j gives %s', ([env, severity, others = usual]) => {
      expect(findingsOf(env, others).map((one) => [one.id, one.severity])).toEqual(
        severity ? [[id, severity]] : [],
      );
    });
  });
}

const file = (text: string) => [
  ...redis(),
  object('ConfigMap', 'shop', { data: { 'app.yaml': text } }),
];
const tunnel = object('Deployment', 'tunnel', {
  spec: template('kv', { containers: [{ name: 'tunnel', image: 'tunnel:1' }] }),
});
const mapped = [...redis(), service('front', { ports: [{ port: 7000, targetPort: 6379 }] })];

const leadingTo = (targetPort: unknown, ...beside: object[]) => [
  ...redis('', {}, ...beside),
  service('front', { ports: [{ port: 6379, targetPort }] }),
];
const sidecar = { name: 'tunnel', image: 'tunnel:1' };

cases('client-port-wrong', redis(), [
  [{ REDIS_HOST: 'front' }, 'error', leadingTo(6380)],
  [{ REDIS_URL: 'redis://front:6379' }, 'error', leadingTo('redis')],
  [{ REDIS_HOST: 'front' }, null, leadingTo(6379)],
  [{ REDIS_HOST: 'kv' }, null, leadingTo(6380)],
  [{ REDIS_HOST: 'front' }, null, leadingTo(6380, sidecar)],
  [
    { REDIS_HOST: 'front' },
    null,
    leadingTo('in', { ...sidecar, ports: [{ name: 'in', containerPort: 7 }] }),
  ],
  [{ REDIS_URL: 'redis://kv:6379/0' }, null],
  [{ REDIS_URL: 'redis://kv:6380/0' }, 'error'],
  [{ CACHE_URL: 'redis://kv:6379/0', QUEUE_URL: 'redis://kv:6380/1' }, 'error'],
  [{ STORE: 'kv:6380,password=a@b' }, 'error'],
  [{ CACHE_HOST: 'kv', CACHE_PORT: '6380' }, 'error'],
  [{ CACHE_HOST: 'kv', PORT: '8080', DB_PORT: '5432' }, null],
  [{ REDIS_HOST: 'kv', REDIS_PORT: '6380', REDIS_TLS_PORT: '6379' }, 'warning'],
  [{ REDIS_SERVICE: 'kv', REDIS_PORT: '6380' }, 'error'],
  // The port may go with another host, unless that has its own or lacks this one too.
  [{ REDIS_HOST: 'kv', REDIS_PORT: '26379', SENTINEL_URL: 'queue.example.com' }, 'warning'],
  [{ REDIS_HOST: 'kv', REDIS_PORT: '6380', QUEUE_REDIS_HOST: 'queue.example.com' }, 'warning'],
  [{ REDIS_HOST: 'kv', REDIS_PORT: '6380', SENTINEL_URL: 'queue.example.com:26379' }, 'error'],
  [{ REDIS_HOST: 'kv', REDIS_PORT: '6380', QUEUE_URL: 'redis://queue.example.com' }, 'error'],
  [{ REDIS_HOST: 'kv', REDIS_PORT: '6380', QUEUE_REDIS_HOST: 'kv' }, 'error'],
  [{ REDIS_HOST: 'kv', REDIS_PORT: '6380', DB_HOST: 'db.example.com' }, 'error'],
  [{ REDIS_HOST: 'kv:6380', QUEUE_REDIS_HOST: 'queue.example.com' }, 'error'],
  [{ URL: 'redis://pods:6380' }, 'warning', [...redis(), tunnel]],
  [{ P: '6380', URL: 'redis://kv:$(P)' }, 'error'],
  [{ URL: 'redis://kv:$(UNKNOWN)' }, null],
  [{ URL: 'redis://kv:6380/x@cache.example.com' }, null],
  [{ URL: 'redis://kv.example.com:6380' }, null],
  [{ URL: 'redis://kv.shop.svc.cluster.local:6380' }, 'warning'],
  [{ URL: 'http://kv:9121', IMAGE: 'kv:7' }, null],
  [{ URL: 'redis://kv-0.pods:6380' }, 'error'],
  [{ URL: 'redis://pods:6380' }, null, redis('--port 6380')],
  [{ URL: 'redis://pods:6380' }, 'warning', redis('', {}, { name: 'tunnel', image: 'tunnel:1' })],
  [{ URL: 'redis://front:7000' }, null, mapped],
  [{ URL: 'redis://front' }, 'error', mapped],
  [{ REDIS_NODES: 'kv:6379,kv:6380' }, 'warning'],
  [{ REDIS_HOST: 'kv', REDIS_SENTINELS: 'kv:26379' }, 'warning'],
  [{ REDIS_URL: 'redis://kv:6380', REDIS_ENABLED: 'false' }, 'warning'],
  [{ REDIS_URL: 'redis://kv:6380', REDIS_TLS_ENABLED: 'false' }, 'error'],
  [{}, 'error', file('url: redis://kv:6380')],
  [{}, null, file('url: redis://kv:6379 # was redis://kv:6380')],
  [{ REDIS_URL: key('url') }, 'warning', file('url: redis://kv:6380')],
]);

cases('client-host-unknown', redis(), [
  [{ REDIS_HOST: 'kv-2.pods' }, null],
  [{ REDIS_HOST: 'kv-3.pods' }, 'error'],
  [{ REDIS_HOST: 'kv-0.kv' }, 'error'],
  [{ REDIS_NODES: 'kv-2.pods:6379,kv-3.pods:6379' }, 'warning'],
  [{ REDIS_HOST: 'kw' }, 'warning'],
  [{ REDIS_HOST: 'localhost' }, null],
  [{ REDIS_IS_SENTINEL: 'true', REDIS_SENTINEL_SERVICE: 'main' }, null],
  [{ CACHE_STORE: 'redis', DB_HOST: 'postgres' }, null],
]);

cases('client-mode-wrong', redis(), [
  [{ URL: 'rediss://kv:6379' }, 'error'],
  [{ URL: 'rediss://kv:6379' }, null, redis('--port 0 --tls-port 6379')],
  [{ URL: 'sentinel://kv:6379' }, 'error'],
  [{ REDIS_SENTINELS: 'kv:6379' }, 'warning'],
  [{ URL: 'redis+cluster://kv:6379' }, 'error'],
  [{ URL: 'redis+cluster://kv:6379/0' }, null, redis('--cluster-enabled yes')],
  [{ URL: 'redis://kv:6379/2' }, 'error', redis('--cluster-enabled yes')],
  [{ URL: 'redis://kv:6379/2' }, null],
]);

const asking = (name: string) => ({ REDIS_SENTINELS: 'pods:26379', REDIS_MASTER_NAME: name });
cases('client-master-name-wrong', sentinel('main'), [
  [asking('main'), null],
  [asking('mymaster'), 'error'],
  [asking('mymaster'), null, sentinel('$NAME')],
  [asking('mymaster'), null, sentinel('main', 'sed -i s/main/mymaster/ /tmp/s.conf')],
  [{ ...asking('main'), QUEUE_MASTER_NAME: 'queue' }, null],
  [{ ...asking('mymaster'), REDIS_SENTINELS: 'cache.example.com:26379' }, null],
  [{ URL: 'redis+sentinel://kv-0.pods:26379,kv-1.pods:26379/main/0' }, null],
  [{ URL: 'redis+sentinel://kv-0.pods:26379,kv-1.pods:26379/other/0' }, 'error'],
  [{ STORE: 'pods:26379,serviceName=other' }, 'error'],
]);

const locked = redis('--requirepass $(PASSWORD)', { PASSWORD: key('password') });
const withSecret = [...locked, secret('password: first, db: second')];
const sending = (password: string | object) => ({ REDIS_HOST: 'kv', REDIS_PASSWORD: password });
cases('client-password-wrong', withSecret, [
  [sending(key('password')), null],
  [sending(key('redis-password')), 'error'],
  [sending(key('redis-password')), 'error', [...locked, externalSecret]],
  [sending(key('db')), 'error'],
  [sending(key('password', 'other')), null],
  [
    sending(key('password', 'other')),
    'warning',
    [...withSecret, secret('password: x').replace('login', 'other')],
  ],
  [{ REDIS_HOST: 'kv', DB_PASSWORD: key('db') }, null],
  [{ REDIS_HOST: 'kv', REDIS_TLS_PASSWORD: key('db') }, null],
  [{ HOST: 'kv', AUTH_PASSWORD: key('db') }, null],
  [{ SERVER_HOST: 'kv', SERVER_PASSWORD: key('db') }, 'error'],
  [sending('<path:kv#password>'), null],
  [sending('second'), 'error', redis('--requirepass first')],
  [sending('second'), null, redis('--requirepass first --user shop on >second')],
  [{ URL: 'redis://:a%40b@kv' }, null, redis('--requirepass a@b')],
  [{ URL: 'redis://:second@kv' }, 'error', redis('--requirepass first')],
]);

test("no finding quotes a password or a Secret's text", () => {
  const findings = [
    ...findingsOf({ URL: 'redis://:hidden1@kv' }, redis('--requirepass hidden2')),
    ...findingsOf({ URL: key('url') }, [...redis(), secret('url: "redis://hidden3"')]),
  ];
  expect(findings).toHaveLength(2);
  expect(JSON.stringify(findings)).not.toContain('hidden');
});

cases('client-mode-wrong', redis('--databases 3'), [
  [{ REDIS_URL: 'redis://kv:6379/3' }, 'error'],
  [{ REDIS_URL: 'redis://kv:6379/2' }, null],
]);

cases('client-password-wrong', redis('--requirepass sesame'), [
  [{ REDIS_URL: 'redis://:$(PW)@kv:6379', PW: 'sesame' }, 'error'],
  [{ PW: 'sesame', REDIS_URL: 'redis://:$(PW)@kv:6379' }, null],
]);

test.each([
  [{ REDIS_URL: 'redis://:a#b@kv:6379' }, /^Percent-encode/],
  [{ REDIS_URL: 'redis://:$(PW)@kv:6379', PW: 'first' }, /^Define the variable/],
  [sending(key('redis-password')), /^Add the key redis-password/],
  [sending(key('db')), /^Read the Secret and the key/],
])('the fix for %j answers that very mistake', (env, advice) => {
  expect(findingsOf(env, withSecret)[0].fix.summary).toMatch(advice);
});

test('a client without a password gets a warning from the change that leaves it so', () => {
  const [bare, locked] = [{ REDIS_HOST: 'kv' }, redis('--requirepass sesame')];
  const withPassword = { ...bare, REDIS_PASSWORD: 'sesame' };
  const warning = [{ id: 'client-password-wrong', severity: 'warning', isNew: true }];
  expect(findingsOf(bare, locked, releaseOf(bare, redis()))).toMatchObject(warning);
  expect(findingsOf(bare, locked, releaseOf(withPassword, locked))).toMatchObject(warning);
  expect(findingsOf(withPassword, locked, releaseOf(bare, redis()))).toEqual([]);
  expect(findingsOf(bare, locked, releaseOf(bare, locked))).toEqual([]);
  expect(findingsOf(bare, locked)).toEqual([]);
});

describe("a client's former route", () => {
  const release = (name, container) => {
    const containers = [{ name, image: 'shop:1', ...container }];
    const app = object('Deployment', name, { spec: template(name, { containers }) });
    return selectRedis(parseManifests([app, ...redis()].join('\n---\n'), 'all.yaml'));
  };
  const compared = (old, { kept, leftOut }) =>
    lintObjects(kept, { rest: { leftOut }, previous: old.kept, previousRest: old })
      .findings.filter(isOfClient)
      .map(({ id, severity }) => `${id} ${severity}`);

  test.each([
    'redis-cli -h kv role; redis-cli -h $H --rdb /tmp/copy',
    'redis-cli -h $H role; redis-cli -h kv ping',
    'copy redis://kv:6379 redis://cache.example.com:6379',
  ])('is the same address in the unchanged script %s', (script) => {
    const side = () => release('backup', { command: ['sh', '-c', script] });
    expect(compared(side(), side())).toEqual([]);
  });

  test.each([
    [{ image: 'shop:2' }, 'web-redis', ['client-host-unknown warning']],
    [{ image: 'shop:2' }, 'kv', []],
    [{ args: ['work'] }, 'web-redis', ['client-host-unknown warning']],
    [{ image: 'other:1' }, 'web-redis', ['client-host-unknown warning']],
  ])('after a rename with %j and the host %s gives %j', (program, host, found) => {
    const old = release('shop', { env: envOf({ REDIS_HOST: 'kv' }) });
    expect(compared(old, release('web', { ...program, env: envOf({ REDIS_HOST: host }) }))).toEqual(
      found,
    );
  });

  test('is none after a split into two workloads', () => {
    const [old, web, worker] = [
      ['shop', 'kv'],
      ['web', 'kv'],
      ['worker', 'queue-redis'],
    ].map(([name, host]) => release(name, { env: envOf({ REDIS_HOST: host }) }));
    const split = { kept: web.kept, leftOut: [...web.leftOut, ...worker.leftOut] };
    expect(compared(old, split)).toEqual(['client-host-unknown warning']);
  });
});
