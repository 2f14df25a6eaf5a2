import { describe, expect, test } from 'vitest';
import { designReplacement } from '../../../src/fix/replacement/design.ts';
import { readOldSetup } from '../../../src/fix/replacement/old-setup.ts';
import { objectName } from '../../../src/kube/manifest-source.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { shippedText } from '../../../src/kube/shipped.ts';
import { lintObjects } from '../../../src/lint/findings.ts';
import { hiding } from '../../../src/redact/filter.ts';
import {
  clusterSetup,
  config,
  password,
  sentinelSetup,
  service,
  textOf,
} from '../../support/hand-written.ts';

/** Goal: a replacement keeps what clients see, and says what it does not keep. */

const objectsOf = (all) => parseManifests(textOf(all), 'old.yaml');
const read = (objects) => readOldSetup({ objects, remarks: [] }, null);

async function replace(all) {
  const objects = objectsOf(all);
  const old = read(objects);
  const design = designReplacement(old, await shippedText(`${old.kind}-hardened`), hiding(objects));
  const made = parseManifests(design.text, 'replacement.yaml');
  const find = (name) => made.find((one) => objectName(one) === name);
  const { spec } = made.find(({ kind }) => kind === 'StatefulSet');
  const conf = made[0].data['redis.conf'].split('\n');
  return { ...design, made, find, spec, conf, pod: spec.template.spec, old: objects };
}

describe('the replacement of a Sentinel set-up', async () => {
  const { made, find, spec, pod, text, rest, replaced, dropped, old } = await replace([
    ...sentinelSetup(),
    config(),
  ]);

  test("has the Sentinels' names and port, the master's name and the Secret", () => {
    expect([find('StatefulSet watch').spec.serviceName, spec.replicas]).toEqual(['watch', 3]);
    expect(find('Service sentinels').spec.ports).toEqual([{ port: 26379, targetPort: 'sentinel' }]);
    expect(pod.containers[1].ports).toEqual([{ name: 'sentinel', containerPort: 5000 }]);
    expect(pod.containers[0].env).toEqual(
      expect.arrayContaining([
        { name: 'MASTER_NAME', value: 'shop' },
        {
          name: 'REDISCLI_AUTH',
          valueFrom: { secretKeyRef: { name: 'shop-login', key: 'secret' } },
        },
      ]),
    );
    expect(text).not.toContain(password);
    expect(dropped).toContain('the pod names such as store-0.store');
  });

  test('has claims and a label that no old pod has', () => {
    expect(spec.volumeClaimTemplates).toMatchObject([
      {
        metadata: { name: 'hardened' },
        spec: { storageClassName: 'standard', resources: { requests: { storage: '3Gi' } } },
      },
    ]);
    for (const { spec } of made.filter(({ kind }) => kind === 'Service'))
      expect(spec.selector).toEqual({ 'hardened-redis': 'watch' });
  });

  test('leaves the client and the Secret, in which lint then finds nothing', () => {
    expect(rest.map(objectName)).toEqual(['Secret shop-login', 'Deployment web']);
    expect(replaced.map(objectName)).toContain('ConfigMap store');
    expect(lintObjects([...made, ...rest]).findings).toEqual([]);
  });

  test('gets the advice about new claims from a comparison with the old set-up', () => {
    const { findings } = lintObjects([...made, ...rest], { previous: old, hasBase: true });
    const ofData = findings.filter(({ id }) => /immutable|claims-left/.test(id));
    expect(ofData.length).toBeGreaterThan(0);
    for (const { fix } of ofData)
      expect(fix.summary).toMatch(/^The hardened set-up needs new claims/);
  });

  test('is not replaced again', () => expect(read(made)).toBeNull());
});

test.each([
  ['stay open if only the servers had a password', '', {}, false],
  ['keep their password', 'requirepass x\n', {}, true],
  ['get one together with the servers', '', { command: ['redis-server'], env: [] }, true],
])('the Sentinels %s', async (_, line, parts, hasPassword) => {
  const files = config();
  files.data['sentinel.conf'] += line;
  const { made } = await replace([...sentinelSetup(parts), files]);
  expect(made[0].data['sentinel.sh'].includes('requirepass')).toBe(hasPassword);
});

test('the Sentinels get the password if their configuration is missing', async () => {
  const { made } = await replace(sentinelSetup());
  expect(made[0].data['sentinel.sh']).toContain('requirepass');
});

test.each([
  ['redis:8.0', 'Retain', []],
  ['redis:6.2', 'Retain', []],
  ['redis:8.0', 'Delete', [/^Kubernetes deletes the old claims.*StatefulSet store.*set Retain/]],
  ['example.com/own/valkey:9.0', 'Retain', [/^redis:\S+ cannot load a copy from example.com/]],
  ['example.com/cache:1', 'Retain', [/may be unable to load a copy/]],
])('a move from %s, whose claims have whenDeleted: %s, has the cautions %j', async (...row) => {
  const [image, whenDeleted, expected] = row;
  const all = sentinelSetup({ image });
  all[1].spec.persistentVolumeClaimRetentionPolicy = { whenDeleted };
  const { cautions } = await replace([...all, config()]);
  expect(cautions).toEqual(expected.map((one) => expect.stringMatching(one)));
});

test('a password in the files reaches the run, and the file only names a Secret', async () => {
  const parts = { command: ['redis-server', '/conf/redis.conf'], env: [] };
  const { text, rest, notes } = await replace([
    ...sentinelSetup(parts),
    config('requirepass spelled-out-here'),
  ]);
  expect(text + notes.join()).not.toContain('spelled-out-here');
  expect(notes[0]).toMatch(/Secret watch-auth; .* the present password/);
  expect(rest.at(-1).stringData).toEqual({ password: 'spelled-out-here' });
});

test("the Sentinels' port is kept where only their container declares it", async () => {
  expect((await replace(sentinelSetup())).pod.containers[1].ports[0].containerPort).toBe(5000);
});

test('a Service for the master alone is dropped, because it would lead to replicas', async () => {
  const first = service('writes', { 'statefulset.kubernetes.io/pod-name': 'store-0' }, [
    { port: 6379 },
  ]);
  const { find, dropped } = await replace([...sentinelSetup(), config(), first]);
  expect([find('Service writes'), find('Service store')?.kind]).toEqual([undefined, 'Service']);
  expect(dropped).toContain('Service writes');
});

test('the Service of an only server is dropped too', async () => {
  const [login, store, ...rest] = sentinelSetup();
  const { dropped } = await replace([
    login,
    { ...store, spec: { ...store.spec, replicas: 1 } },
    ...rest,
  ]);
  expect(dropped).toContain('Service store');
});

test('a server that the Sentinels do not watch is left alone', async () => {
  const pod = {
    metadata: { labels: { app: 'dev' } },
    spec: { containers: [{ name: 'dev', image: 'redis:8.0' }] },
  };
  const spec = { selector: { matchLabels: pod.metadata.labels }, template: pod };
  const single = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'dev' }, spec };
  const { rest, spec: made } = await replace([...sentinelSetup(), config(), single]);
  expect([rest.map(objectName).at(-1), made.replicas]).toEqual(['Deployment dev', 3]);
});

test('a Service keeps its annotations, except for one with a secret', async () => {
  const outside = service('outside', { app: 'watch' }, [{ port: 5000 }]);
  outside.metadata.annotations = {
    internal: 'true',
    login: password,
    'api-token': '9f8e7d6c5b4a39281706f5e4d3c2b1a0',
  };
  const { find, dropped } = await replace([...sentinelSetup(), outside]);
  expect(dropped).toContain('the annotation api-token of Service outside, which may be a secret');
  expect(find('Service outside').metadata.annotations).toEqual({ internal: 'true' });
});

describe('the replacement of a Cluster', () => {
  const cluster = (lines = [], parts = {}, ...others) =>
    replace([...clusterSetup(parts), config('cluster-enabled yes', ...lines), ...others]);

  test('keeps the names, and is formed by commands that use them', async () => {
    const { find, text, made, rest } = await cluster();
    expect(find('Service entry').spec.ports).toEqual([{ port: 7000, targetPort: 'client' }]);
    expect(find('Service store').spec.clusterIP).toBe('None');
    expect(text).toMatch(/-l hardened-redis=store .*exec -i store-0 /s);
    expect(text).not.toContain('redis-cluster');
    expect(lintObjects([...made, ...rest]).findings).toEqual([]);
  });

  test('is made without its configuration too, by the port of the bus', () => {
    expect(read(objectsOf(clusterSetup())).kind).toBe('cluster');
    expect(read(objectsOf(clusterSetup({ ports: [{ containerPort: 6379 }] })))).toBeNull();
  });

  test('carries the directives that do not conflict, and names the others', async () => {
    const carried = ['timeout 300', 'notify-keyspace-events Ex', 'maxmemory-policy volatile-lru'];
    const lost = ['appendonly no', 'rename-command CONFIG ""', 'no-such-directive 1', 'tls-port 1'];
    const { conf, dropped } = await cluster([...carried, ...lost]);
    expect([...carried, ...lost].filter((line) => conf.includes(line))).toEqual(carried);
    expect(dropped).toEqual([
      'TLS',
      'your values of appendonly, rename-command, no-such-directive',
    ]);
  });

  test.each([
    [[], 'maxmemory 128mb', '256Mi'],
    [['maxmemory 100mb'], 'maxmemory 100mb', '256Mi'],
    [['maxmemory 1gb'], 'maxmemory 1024mb', '2048Mi'],
  ])('with %j has %s and the limit %s', async (lines, line, memory) => {
    const { conf, pod } = await cluster(lines);
    expect([conf.includes(line), pod.containers[0].resources.limits]).toEqual([true, { memory }]);
  });

  test.each([
    ['valkey/valkey:8.1', 'valkey/valkey:8.1'],
    ['redis:6.2', 'redis:8.8'],
    ['redis/redis-stack-server:7.4.0-v1', 'redis:8.8'],
  ])('of the image %s has %s', async (image, expected) => {
    const { pod, dropped } = await cluster([], { image });
    expect([pod.containers[0].image, dropped.join().includes(image)]).toEqual([
      expected,
      image !== expected,
    ]);
  });

  test('keeps the placement, and names a sidecar', async () => {
    const placement = { nodeSelector: { fast: 'yes' }, tolerations: [{ operator: 'Exists' }] };
    const sidecars = [{ name: 'logs', image: 'busybox' }];
    const { pod, dropped } = await cluster([], { pod: placement, sidecars });
    expect(pod).toMatchObject(placement);
    expect(dropped).toEqual(['the container logs of StatefulSet store']);
  });

  test("admits no further client where the user's policy isolates the pods", async () => {
    const spec = {
      podSelector: {},
      ingress: [{ from: [{ podSelector: { matchLabels: { app: 'web' } } }] }],
    };
    const policy = {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'in' },
      spec,
    };
    const peers = { from: [{ podSelector: { matchLabels: { 'hardened-redis': 'store' } } }] };
    const [open, guarded] = [await cluster(), await cluster([], {}, policy)];
    expect(guarded.find('NetworkPolicy store-hardened').spec.ingress).toEqual([peers]);
    expect(open.find('NetworkPolicy store-hardened').spec.ingress[0]).toEqual({
      ports: [{ port: 6379 }],
    });
  });
});

describe('what a replacement tells the user to remove', () => {
  const deployment = (name, container) => ({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: {
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name } },
        spec: { containers: [{ name, ...container }] },
      },
    },
  });
  const behindService = (name, container) => [
    deployment(name, container),
    service(name, { app: name }, [{ port: 6379 }]),
  ];
  const cache = behindService('thumbnails', { image: 'redis:8.8' });
  const proxyTo = (host) =>
    behindService('proxy', {
      image: 'example.com/relay:1',
      env: [{ name: 'UPSTREAM', value: `${host}:6379` }],
    });
  const worker = deployment('worker', {
    image: 'example.com/worker:1',
    env: [{ name: 'REDIS_URL', value: 'redis://proxy:6379' }],
  });
  async function designFor(tested, leftOut = []) {
    const source = { objects: objectsOf([...clusterSetup(), ...tested]), remarks: [] };
    const old = readOldSetup({ ...source, leftOut: objectsOf(leftOut) }, 'app=store');
    const design = designReplacement(old, await shippedText('cluster-hardened'), (text) => text);
    return { ...design, removed: design.replaced.map(objectName).join() };
  }

  test('has neither another Redis nor its proxy', async () => {
    const { removed, dropped } = await designFor([...cache, ...proxyTo('thumbnails')]);
    expect(removed).toContain('StatefulSet store');
    expect([removed, ...dropped].join()).not.toMatch(/thumbnails|proxy/);
  });

  test('has nothing that the run left out', async () => {
    expect((await designFor([], proxyTo('elsewhere'))).removed).not.toContain('proxy');
  });

  test('has no disruption budget that covers other pods too', async () => {
    const budget = (name, matchLabels) => ({
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name },
      spec: { maxUnavailable: 1, selector: { matchLabels } },
    });
    const { removed } = await designFor([budget('own', { app: 'store' }), budget('all', {})]);
    expect(removed.match(/PodDisruptionBudget \w+/g)).toEqual(['PodDisruptionBudget own']);
  });

  test('has its own proxy, whose clients are named', async () => {
    const { removed, clients } = await designFor(proxyTo('store'), [worker]);
    expect(removed).toContain('Service proxy');
    expect(clients).toEqual(['Deployment worker names Service proxy, which goes']);
  });
});
