import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { isComparison } from '../../../src/lint/catalogue.ts';
import { comparisonContext, lintObjects } from '../../../src/lint/findings.ts';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { renderChart } from '../../../src/source/render/chart.ts';
import { mounts, objectsWith, onClaim, type Parts } from './build.ts';
import { store } from './releases.ts';

/** Goal: a server under a new name is compared with the one whose claim or job it takes over. */

type Case = [name: string, before: Parts, after: Parts, findings: string[]];

function check(...[, before, after, expected]: Case): void {
  const { findings } = lintObjects(objectsWith(after), { previous: objectsWith(before) });
  // No pod here waits for the old one; that rule has its own cases.
  const found = findings
    .filter((one) => isComparison(one) && one.id !== 'takeover-overlaps')
    .map(({ id, severity }) => `${severity} ${id}`);
  expect(found.toSorted()).toEqual(expected);
}

const heir = (parts: Parts = {}, claim = 'data-redis-0'): Parts => ({
  ...onClaim(claim),
  name: 'valkey',
  ...parts,
});
const aof = { conf: ['appendonly yes', 'save ""'] };
const valkey = { container: { image: 'valkey/valkey:8.1' } };
const mounted = (mount: object): Parts => ({
  container: { volumeMounts: [mounts[0], { ...mounts[1], ...mount }] },
});
const limited = (memory: string): Parts => ({ container: { resources: { limits: { memory } } } });
const left = 'error claims-left-behind';
const lessDurable = 'warning replacement-less-durable';

describe('a new workload on the old claim', () => {
  const watched = { sentinel: ['sentinel monitor main redis-0.redis 6379 2'], replicas: 3 };
  test.each<Case>([
    ['nothing else changes', aof, heir(aof), []],
    ['another format', {}, heir(valkey), ['error older-server-on-newer-data']],
    ['appendonly on', {}, heir(aof), ['error appendonly-switched-on']],
    ['appendonly off', aof, heir(), ['error appendonly-switched-off', lessDurable]],
    ['a subPath', {}, heir(mounted({ subPath: 'a' })), ['error data-folder-changed']],
    [
      'another mount path',
      {},
      heir({ ...mounted({ mountPath: '/db' }), conf: ['dir /db', ...aof.conf] }),
      ['error appendonly-switched-on'],
    ],
    ["the claim of the Sentinels' second pod", watched, heir({}, 'data-redis-1'), []],
    [
      'another format on that claim',
      watched,
      heir(valkey, 'data-redis-1'),
      ['error older-server-on-newer-data'],
    ],
    ['one claim of a cluster', { conf: ['cluster-enabled yes'], replicas: 3 }, heir(), [left]],
  ])('%s', check);

  test.each([heir({ ...aof, replicas: 0 }), { ...aof, name: 'valkey' }])(
    'a workload that was already there is compared with the server that wrote the files (%#)',
    (waiting) => {
      const [, ...others] = objectsWith(waiting);
      const previous = objectsWith({ container: { command: ['redis-server'] }, ...aof, others });
      const { findings } = lintObjects(objectsWith(heir(aof)), { previous });
      expect(findings.map(({ id }) => id)).toContain('appendonly-switched-on');
    },
  );
});

describe('the only server is replaced without its claim', () => {
  const fresh = (parts: Parts = {}): Parts => ({ name: 'valkey', ...parts });
  test.each<Case>([
    ['it inherits no files', {}, fresh({ ...valkey, ...aof }), [left]],
    ['without appendonly', aof, fresh(), [left, lessDurable]],
    [
      'without a volume',
      {},
      fresh({ container: { volumeMounts: [mounts[0]] } }),
      [left, lessDurable],
    ],
    ['with hidden settings', aof, fresh({ conf: ['include /opt/more.conf'] }), [left]],
    [
      'with less memory',
      limited('1Gi'),
      fresh(limited('128Mi')),
      [left, 'warning replacement-has-less-memory'],
    ],
    ['with the same memory', limited('1Gi'), fresh(limited('1024Mi')), [left]],
    ['without a limit', limited('1Gi'), fresh(), [left]],
    ['a server that stays is no replacement', limited('1Gi'), limited('128Mi'), []],
  ])('%s', check);
});

describe('claim-missing', () => {
  const missing = 'error claim-missing';
  const declared = (annotations: object = {}): Parts => ({
    ...onClaim('files'),
    others: [
      {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: 'files', annotations },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
      },
    ],
  });
  const deleting = (when: string): Parts => ({
    workload: { persistentVolumeClaimRetentionPolicy: { [when]: 'Delete' } },
  });
  const beside = (old: Parts): Parts =>
    heir({ others: objectsWith({ ...old, replicas: 0 }).slice(1) });
  test.each<Case>([
    ['a mistyped name', {}, heir({}, 'data-redis'), [missing, left]],
    ['an ordinal that no pod had', {}, heir({}, 'data-redis-1'), [missing, left]],
    ['a new claim of the release', {}, heir(declared()), [left]],
    ['a claim that only production has', onClaim('files'), heir({}, 'files'), []],
    ['a claim that stays declared', declared(), heir(declared()), []],
    ['a deleted claim', declared(), onClaim('files'), [missing]],
    ...Object.entries({
      'helm.sh/resource-policy': 'keep',
      'argocd.argoproj.io/sync-options': 'Delete=false,Prune=false',
      'kustomize.toolkit.fluxcd.io/prune': 'disabled',
    }).map(
      ([key, value]): Case => [
        key,
        declared({ [key]: value }),
        heir({}, 'files'),
        ['warning claim-missing'],
      ],
    ),
    ['a claim that goes with its StatefulSet', deleting('whenDeleted'), heir(), [missing]],
    ['a claim that goes with its pod', {}, beside(deleting('whenScaled')), [missing]],
    [
      'an old StatefulSet at 0 replicas',
      deleting('whenDeleted'),
      beside(deleting('whenDeleted')),
      [],
    ],
  ])('%s', check);

  test.each([
    { before: {}, fate: 'the data is left behind' },
    { before: declared(), fate: 'Helm or a sync that prunes deletes it' },
    { before: deleting('whenDeleted'), fate: 'Kubernetes deletes that claim' },
  ])('claims-left-behind says that $fate', ({ before, fate }) => {
    const { findings } = lintObjects(objectsWith({ name: 'valkey' }), {
      previous: objectsWith(before),
    });
    expect(findings.find(({ id }) => id === 'claims-left-behind')?.message).toContain(fate);
  });

  test('claims-left-behind says so too of a StatefulSet that must be created again', () => {
    const next = objectsWith({});
    next.find(({ kind }) => kind === 'StatefulSet').spec.volumeClaimTemplates[0].metadata.name =
      'new';
    const { findings } = lintObjects(next, { previous: objectsWith(deleting('whenDeleted')) });
    expect(findings.find(({ id }) => id === 'claims-left-behind')?.message).toContain(
      'has whenDeleted: Delete',
    );
  });
});

test.each([
  ['', 1],
  [', namespace: other', 0],
])('a quota that is left out counts in its own namespace only (%#)', (namespace, count) => {
  const quota = `{apiVersion: v1, kind: ResourceQuota, metadata: {name: team${namespace}}, spec: {hard: {pods: '0'}}}`;
  const rest = { leftOut: parseManifests(quota, 'quota.yaml') };
  const { findings } = lintObjects(objectsWith({}), { rest });
  expect(findings.filter(({ id }) => id === 'quota-too-small')).toHaveLength(count);
});

describe.runIf(await findOnPath('helm', process.env))('values-of-removed-subchart', () => {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-replacement-'));
  afterAll(() => rmSync(dir, { recursive: true, force: true }));

  function shop(subchart: string, key: string, template = ''): ReturnType<typeof renderChart> {
    const path = mkdtempSync(join(dir, 'shop'));
    const files = {
      'Chart.yaml': '{apiVersion: v2, name: shop, version: 1.0.0}',
      'prod.yaml': `${key}:\n  memory: 1Gi`,
      'templates/NOTES.txt': template,
      [`charts/${subchart}/Chart.yaml`]: `{apiVersion: v2, name: ${subchart}, version: 1.0.0}`,
      [`charts/${subchart}/templates/all.yaml`]: store,
    };
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(path, name)), { recursive: true });
      writeFileSync(join(path, name), text);
    }
    return renderChart({ path, namespace: 'default', values: [join(path, 'prod.yaml')] });
  }

  test.each<[string, Parameters<typeof shop>, number[]]>([
    ['values under the old key', ['valkey', 'redis'], [2]],
    ['values that moved', ['valkey', 'valkey'], []],
    ['a subchart that stays', ['redis', 'redis'], []],
    ['a value that the parent reads', ['valkey', 'redis', '{{ .Values.redis.memory }}'], []],
    ['a map that the parent reads', ['valkey', 'redis', '{{ toYaml .Values.redis }}'], []],
  ])('%s', async (_, after, lines) => {
    const [old, next] = [await shop('redis', 'redis'), await shop(...after)];
    const { findings } = lintObjects(next.objects, comparisonContext(next, old));
    expect(findings.filter(isComparison).map(({ fix }) => fix.place)).toMatchObject(
      lines.map((line) => ({ file: expect.stringContaining('prod.yaml'), line })),
    );
  });
});
