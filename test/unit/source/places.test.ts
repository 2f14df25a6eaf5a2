import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { entries } from '../../../scripts/known-bad/entries.ts';
import { knownBadFolder } from '../../../scripts/known-bad/manifests.ts';
import type { CauseId } from '../../../src/checker/causes/catalogue.ts';
import { fixOf } from '../../../src/checker/fixes/fix.ts';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { lintProposals } from '../../../src/lint/proposals.ts';
import { draftFixes } from '../../../src/patch/draft-fixes.ts';
import { prepareSetup } from '../../../src/run/setup/prepare.ts';
import { placesOf } from '../../../src/source/places.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { factsOfServers } from '../../../src/source/server-facts.ts';
import { adviceOf } from '../checker/causes/build-context.ts';

async function prepared(...flags: readonly string[]) {
  const invocation = parseArguments(['run', '--provider', 'embedded', ...flags]);
  if (invocation.command !== 'run') throw new Error('no run');
  const plan = await planFrom(null, invocation.flags, 'auto');
  return prepareSetup(plan, 'rtest', { namespace: 'ns', clusterScoped: 'allow' });
}

function fileWith(text: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'rkc-places-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, 'redis.yaml'), text);
  return join(folder, 'redis.yaml');
}

/** A part of the line that the fix's anchor points at; or the object, where the cause does not tell a line. */
const expected: Readonly<Record<string, string | { readonly object: string } | null>> = {
  'no-rewrite': 'start.sh: |',
  'three-octets': 'sed -E -i',
  'literal-placeholder': ' {POD_IP}/',
  'every-address': 'sed -E -i',
  'empty-dir': '- name: data',
  'nodes-conf-outside-volume': 'cluster-config-file /run/redis/nodes.conf',
  'no-persistence': 'appendonly no',
  'no-replicas': 'replicas: 3',
  'never-synced-replica': { object: 'StatefulSet redis-cluster' },
  'masterauth-missing': '- name: redis',
  'password-once': "|| printf 'requirepass",
  'full-coverage': 'cluster-require-full-coverage yes',
  'all-pods': 'update-node.sh: |',
  'unknown-directive': { object: 'StatefulSet redis-cluster' },
  'literal-announced-address': 'cluster-announce-ip $(POD_IP)',
  'hit-counter-retries': { object: 'Deployment hit-counter' },
  'standalone-no-persistence': 'appendonly no',
  'sentinel-plain-start': 'redis.sh: |',
  'sentinel-ghosts': 'sentinel.sh: |',
  'sentinel-quorum-of-all': "printf 'sentinel monitor",
  'sentinel-waits-too-long': 'down-after-milliseconds mymaster 30000',
  'sentinel-without-password': "printf 'sentinel monitor",
  'sentinel-service-over-all': 'selector:',
  'sentinel-slow-hook': 'preStop:',
  'sentinel-no-fence': 'min-replicas-to-write 0',
  'sentinel-naive-proxy': null,
  'sentinel-exporter-without-password': '- name: exporter',
};

test.each(Object.entries(expected))('the fix of %s is at %j', async (name, wanted) => {
  const entry = entries.find((one) => one.name === name);
  if (!entry) throw new Error(`there is no entry ${name}`);
  const { cause, fault, base = 'cluster' } = entry;
  const file = join(knownBadFolder, `${name}.yaml`);
  const setup = await prepared('--manifests', file, ...fault);
  const { place } = fixOf(adviceOf(cause as CauseId), {
    places: placesOf(setup),
    servers: factsOfServers(setup),
    victimWorkloads: [],
    hasPassword: fault.includes('--auth'),
    topologyVariant:
      base === 'sentinel' ? 'withSentinels' : base === 'standalone' ? null : 'inCluster',
  });
  if (wanted === null) return expect(place).toBeUndefined();
  expect(place).toMatchObject({ file, ...(typeof wanted === 'object' && wanted) });
  const line = readFileSync(file, 'utf8').split('\n')[(place?.line ?? 0) - 1];
  expect(line).toContain(typeof wanted === 'string' ? wanted : 'apiVersion:');
});

test.each(['no-rewrite', 'literal-announced-address'])(
  "the edits of %s move its fix to the container's arguments",
  async (name) => {
    const file = join(knownBadFolder, `${name}.yaml`);
    const plan = await planFrom(null, { values: { manifests: file }, origins: {} }, 'kind');
    const where = { namespace: 'default', clusterScoped: 'allow' } as const;
    const fixes = await draftFixes(
      { plan, where, signal: new AbortController().signal },
      (objects) => [
        {
          fix: { summary: '' },
          proposals: lintProposals(objects).filter(({ isError }) => isError),
        },
      ],
      (text) => text,
    );
    const { place, snippet } = fixes?.[0] ?? {};
    expect(readFileSync(file, 'utf8').split('\n')[(place?.line ?? 0) - 1]).toContain('args:');
    expect(snippet?.text).toContain('- --cluster-announce-ip');
  },
);

const withArgument = `apiVersion: v1
kind: ConfigMap
metadata: { name: redis }
data:
  redis.conf: |
    # maxclients 5
    maxmemory 1mb
    requirepass hunter2hunter2
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: redis }
spec:
  selector: { matchLabels: { app: redis } }
  template:
    metadata: { labels: { app: redis } }
    spec:
      volumes: [{ name: conf, configMap: { name: redis } }]
      containers:
        - name: redis
          image: redis:8.0
          volumeMounts: [{ name: conf, mountPath: /conf }]
          args:
            - /conf/redis.conf
            - --maxmemory
            - 2mb
---
apiVersion: v1
kind: Service
metadata: { name: redis }
spec: { selector: { app: redis }, ports: [{ port: 6379 }] }
---
apiVersion: v1
kind: Secret
metadata: { name: auth }
stringData: { password: hunter2hunter2 }
`;
const withPassword = ['--auth', 'secret:auth/password'];

test('an argument wins over the file, a comment sets nothing, and no value is recorded', async () => {
  const places = placesOf(await prepared('--manifests', fileWith(withArgument), ...withPassword));
  const linesOf = (wanted: string) =>
    places.filter(({ anchor }) => anchor === wanted).map(({ place }) => place.line);
  expect(linesOf('setting maxmemory')).toEqual([25]);
  expect(linesOf('setting maxclients')).toEqual([]);
  expect(linesOf('setting requirepass')).toEqual([8]);
  expect(JSON.stringify(places)).not.toContain('hunter2');
});

test("what an operator made is placed at the user's custom resource", async () => {
  const setup = await prepared('--manifests', fileWith(withArgument), ...withPassword);
  const text = 'apiVersion: example.com/v1\nkind: Cache\nmetadata: { name: shop }\n';
  const file = fileWith(text);
  const owners = new Map(
    setup.objects.map(({ kind, metadata }) => [`${kind} ${metadata.name}`, 'Cache shop']),
  );
  const places = placesOf({ ...setup, owners, before: parseManifests(text, file) });
  expect([...new Set(places.map(({ place }) => JSON.stringify(place)))]).toEqual([
    JSON.stringify({ object: 'Cache shop', file, line: 1 }),
  ]);
});

test('a shipped set-up has objects and no files', async () => {
  const places = placesOf(await prepared());
  expect(places).toContainEqual({
    anchor: 'server-workload',
    workload: 'redis-cluster',
    place: { object: 'StatefulSet redis-cluster' },
  });
  expect(places.filter(({ place }) => place.file !== undefined)).toEqual([]);
});
