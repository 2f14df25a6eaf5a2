import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { checkChange } from '../../../src/api.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { lintObjects } from '../../../src/lint/findings.ts';

/** Goal: harm that the files show blocks, and what lint cannot see is neither new nor cured. */

beforeEach(() => {
  const [root, cwd] = [mkdtempSync(join(tmpdir(), 'seen-harm-')), process.cwd()];
  mkdirSync(join(root, 'head'));
  process.chdir(join(root, 'head'));
  return () => {
    process.chdir(cwd);
    rmSync(root, { recursive: true });
  };
});

const redis = (args = '--appendonly, "yes"', env = '[]') => `
apiVersion: v1
kind: Service
metadata: {name: kv, namespace: shop}
spec: {selector: {app: kv}, ports: [{port: 6379}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kv, namespace: shop}
spec:
  serviceName: kv
  selector: {matchLabels: {app: kv}}
  template:
    metadata: {labels: {app: kv}}
    spec:
      containers:
        - name: redis
          image: redis:8.8
          args: [redis-server, --dir, /data, ${args}]
          env: ${env}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`;

const web = (host, port = 6379, ignored = '') => `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop, annotations: {${ignored && `redis-k8s-chaos/lint-ignore: ${ignored}`}}}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - {name: web, image: "web:1", env: [{name: REDIS_HOST, value: ${host}}, {name: REDIS_PORT, value: "${port}"}]}
`;

const nightly = (script, name = 'clear') => `
apiVersion: batch/v1
kind: CronJob
metadata: {name: ${name}, namespace: shop}
spec:
  schedule: "0 3 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: clear, image: "redis:8.8", command: [sh, -c, '${script}']}]
`;

function write(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

async function check(base, head, options = {}) {
  for (const [side, texts] of Object.entries({ base, head }))
    write(`../${side}/k8s/all.yaml`, texts.join('\n---\n'));
  const usual = { manifests: 'k8s', onlyRedis: true, base: '../base', lintOnly: true };
  const result = await checkChange({ ...usual, failOn: 'failure', ...options });
  const { findings } = result.lint;
  const said = (id) =>
    findings.filter((one) => one.id === id).map(({ blocks }) => (blocks ? 'blocks' : 'warns'));
  return { ...result, said };
}

describe('a new nightly command', () => {
  const flush = nightly('redis-cli -h kv FLUSHALL');
  const cache = redis('--maxmemory, 64mb, --maxmemory-policy, allkeys-lru');
  // biome-ignore format: one case in each line
  test.each([
    ['FLUSHALL', 'blocks', [redis()], [redis(), flush]],
    ['FLUSHDB', 'blocks', [redis()], [redis(), nightly('redis-cli -h kv flushdb async')]],
    ['FLUSHDB of another database', 'warns', [redis()], [redis(), nightly('redis-cli -h kv -n 2 flushdb')]],
    ['FLUSHDB of database 0', 'blocks', [redis()], [redis(), nightly('redis-cli -h kv.shop.svc.cluster.local -n 0 flushdb')]],
    ['FLUSHDB by a URL', 'blocks', [redis()], [redis(), nightly('redis-cli -u redis://kv:6379/0 flushdb')]],
    ['FLUSHALL through a pipe', 'blocks', [redis()], [redis(), nightly('echo flushall | redis-cli -h kv-0.kv')]],
    ["FLUSHALL to the script's variable", 'blocks', [redis()], [redis(), nightly('H=kv; redis-cli -h $H flushall')]],
    ['a FLUSHDB that moves to database 0', 'blocks', [redis(), nightly('redis-cli -h kv -n 2 flushdb')], [redis(), nightly('redis-cli -h kv flushdb')]],
    ['a FLUSHALL that moves to this Redis', 'blocks', [redis(), nightly('redis-cli -h cache.other.svc FLUSHALL')], [redis(), flush]],
    ['a FLUSHALL that was a comment', 'blocks', [redis(), nightly('# redis-cli -h kv FLUSHALL')], [redis(), flush]],
    ['FLUSHALL after a # in quotes', 'blocks', [redis()], [redis(), nightly('redis-cli -h kv -a "a # b" FLUSHALL')]],
    ['FLUSHALL after a password that begins with #', 'blocks', [redis()], [redis(), nightly('$').replace(/\[sh, .*'\]/, '[redis-cli, -h, kv, -a, "#pw", FLUSHALL]')]],
    ['FLUSHALL after a # in nested quotes', 'blocks', [redis()], [redis(), nightly('echo "$(sed "s/ #.*//")"; redis-cli -h kv FLUSHALL')]],
    ['FLUSHALL in another namespace', 'warns', [redis()], [redis(), nightly('redis-cli -h kv.staging.svc FLUSHALL')]],
    ['FLUSHALL of a scratch server', 'warns', [redis()], [redis(), nightly('redis-cli -h kv --rdb a; redis-cli -p 7000 flushall')]],
    ['a search for FLUSHALL in a reply', 'warns', [redis()], [redis(), nightly('redis-cli -h kv info | grep -i flushall')]],
    ['FLUSHALL to a cache', 'warns', [cache], [cache, flush]],
    ['FLUSHALL to a server that saves nothing', 'warns', [redis('--save, ""')], [redis('--save, ""'), flush]],
    ['FLUSHALL with loss: any', 'warns', [redis()], [redis(), flush], { loss: 'any' }],
    ['FLUSHALL to a hidden host', 'warns', [redis()], [redis(), nightly('redis-cli -u $URL FLUSHALL')]],
    ['a renamed FLUSHALL', 'warns', [redis(), flush], [redis(), nightly('redis-cli -h kv FLUSHALL', 'wipe')]],
    ['an ACL that denies FLUSHALL', 'warns', [redis()], [redis(), nightly('redis-cli -h kv acl setuser app -flushall')]],
  ])('%s %s', async (_, outcome, base, head, options = {}) => {
    expect((await check(base, head, options)).said('destructive-command-added')).toEqual([outcome]);
  });

  test.each([
    '# redis-cli -h kv FLUSHALL',
    'redis-cli -h kv BGSAVE  # before any FLUSHALL',
    'true;# redis-cli -h kv FLUSHALL',
  ])('is not the comment in %s', async (script) => {
    const { said } = await check([redis()], [redis(), nightly(script)]);
    expect(said('destructive-command-added')).toEqual([]);
  });
});

describe("a client's host", () => {
  // biome-ignore format: one case in each line
  test.each([
    ['kv.shop.svc', 'kv.shpo.svc', 'shop', ['error']],
    ['kv.shop.svc', 'kv.shpo.svc', undefined, ['warning']],
    ['kv.shpo.svc', 'kv.shop.svc', 'shop', []],
    ['kv', 'kv.shop.svc', undefined, []],
    ['kv.shop.svc', 'kv.shop.svc.cluster.local', undefined, []],
  ])('from %s to %s, where only the release has namespace %s: %j', (from, to, namespace, expected) => {
    const side = (host) =>
      parseManifests([redis(), web(host)].join('---').replaceAll(', namespace: shop', ''), 'all.yaml');
    const rest = { namespace };
    const { findings } = lintObjects(side(to), { previous: side(from), hasBase: true, rest, previousRest: rest });
    expect(findings.filter(({ id }) => id === 'client-host-unknown').map((one) => one.severity)).toEqual(expected);
  });

  const moved = (from, to) => check([redis(), web(from)], [redis(), web(to)]);

  test('blocks in a misspelt namespace of a URL that takes its place', async () => {
    const byUrl = web('kv').replace(
      /env: .*/,
      'env: [{name: REDIS_URL, value: "redis://kv.shpo.svc:6379"}]}',
    );
    const { said } = await check([redis(), web('kv.shop.svc')], [redis(), byUrl]);
    expect(said('client-host-unknown')).toEqual(['blocks']);
  });

  test('blocks in the default namespace, where the repository has nothing', async () => {
    const { said } = await moved('kv.shop.svc', 'kv.default.svc');
    expect(said('client-host-unknown')).toEqual(['blocks']);
  });
  test.each([
    ['kv.shop.svc.cluster.local', 'kv.shopp.svc.cluster.local', 'blocks'],
    ['kv', 'kv.shopp.svc', 'blocks'],
    ['kv.shop', 'kv.shopp', 'blocks'],
    ['kv', 'kv.internal', 'warns'],
    ['kv.shop.svc', 'sessions.data.svc', 'warns'],
    ['kv.shop.svc', 'kv.example.com', 'warns'],
  ])('that goes from %s to %s %s', async (from, to, outcome) => {
    expect((await moved(from, to)).said('client-host-unknown')).toEqual([outcome]);
  });

  test.each([
    ['other/kustomization.yaml', 'namespace: data'],
    ['base/namespaces.yaml', 'kind: Namespace\nmetadata: {name: data}'],
    ['clusters/data/redis.yaml', '{}'],
  ])('only warns in a namespace that %s knows', async (path, text) => {
    expect((await moved('kv.shop.svc', 'kv.data.svc')).blocks).toBe(true);
    write(path, text);
    expect((await moved('kv.shop.svc', 'kv.data.svc')).said('client-host-unknown')).toEqual([
      'warns',
    ]);
  });
});

// biome-ignore format: one case in each line
test.each([
  ['behind a repaired host', web('kw', 6380), web('kv', 6380), false],
  ['that comes with the repair', web('kw', 6379), web('kv', 6380), true],
  ['behind a host that worked elsewhere', web('kv.example.com', 6380), web('kv', 6380), true],
  ['behind a host that was said to exist', web('kw', 6380, 'client-host-unknown'), web('kv', 6380), true],
  ['that the base suppresses', web('kv', 6380, 'client-port-wrong'), web('kv', 6380, 'client-port-wrong'), false],
  ["under the suppression of another", web('kv', 6380, 'client-port-wrong'), web('kv', 6381, 'client-port-wrong'), true],
  ['whose suppression gets a new reason', web('kv', 6380, 'client-port-wrong'), web('kv', 6381, 'client-port-wrong (a proxy)'), false],
])('a wrong port %s', async (_, base, head, blocks) => {
  expect((await check([redis(), base], [redis(), head])).blocks).toBe(blocks);
});

test.each([
  ['a visible repair', redis('--save, "", --appendonly, "yes"'), ['persistence-off']],
  [
    'a setting that moves into a Secret',
    redis(
      '--save, "", --appendonly, $(AOF)',
      '[{name: AOF, valueFrom: {secretKeyRef: {name: kv, key: aof}}}]',
    ),
    [],
  ],
])('%s cures %j', async (_, head, cured) => {
  const base = redis('--save, "", --appendonly, "no"');
  expect((await check([base], [head])).curedFacts).toEqual(cured);
});
