import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { measure } from '../../../bench/lint.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { lintObjects } from '../../../src/lint/findings.ts';

/** Goal: lint finds the defects of the known-bad set-ups, and says nothing false of healthy ones. */

const root = join(import.meta.dirname, '../../../manifests');
const namesIn = (folder: string) =>
  readdirSync(join(root, folder)).flatMap((file) => /^(.*)\.yaml$/.exec(file)?.[1] ?? []);

function findingsIn(name: string) {
  const file = join(root, `${name}.yaml`);
  return lintObjects(parseManifests(readFileSync(file, 'utf8'), file)).findings;
}

const idsIn = (name: string) =>
  findingsIn(name)
    .map(({ id }) => id)
    .sort();
const hasError = (name: string) => findingsIn(name).some(({ severity }) => severity === 'error');

/** known-bad/all-pods is this cluster, and fails --fault all-delete: nothing sends CLUSTER MEET. */
const regroup = 'cluster-cannot-regroup';
/** The readiness probe is PING, which a replica answers while it waits for its full sync. */
const ready = 'ready-before-sync';
/** The two Sentinels in pods of their own may share a node, and be drained together. */
const unprotected = ['no-disruption-budget', 'pods-not-spread'];

const healthy: Readonly<Record<string, readonly string[]>> = {
  cluster: [regroup, ready],
  'cluster-auth': [regroup, ready],
  'cluster-tls': [regroup, ready],
  'cluster-dns': [ready],
  'known-bad/healthy-hit-counter': [regroup, ready],
  'known-bad/healthy-lone-sentinels': unprotected,
  'known-bad/healthy-password': [regroup, ready],
};

test.each([
  ...namesIn('.'),
  ...namesIn('known-bad')
    .filter((name) => name.startsWith('healthy-'))
    .map((name) => `known-bad/${name}`),
])('%s has only its true findings', (name) => {
  expect(idsIn(name)).toEqual(healthy[name] ?? []);
  expect(hasError(name)).toBe(false);
});

/** The rule that names the defect, and then any other that the edit makes true. */
const detected: Readonly<Record<string, readonly string[]>> = {
  'all-pods': [regroup],
  'empty-dir': ['nodes-conf-not-persistent', 'data-not-persistent'],
  'every-address': ['address-rewrite-wrong'],
  'full-coverage': ['full-coverage-required'],
  'literal-announced-address': ['variable-not-expanded'],
  'literal-placeholder': ['address-rewrite-wrong'],
  'masterauth-missing': ['masterauth-missing'],
  'missing-file': ['nodes-conf-required-at-first-start'],
  'never-synced-replica': ['acl-denies-replication'],
  'no-persistence': ['persistence-off'],
  'no-replicas': ['cluster-too-small'],
  'no-rewrite': ['address-not-announced'],
  'nodes-conf-outside-volume': ['nodes-conf-not-persistent'],
  'not-executable': ['script-not-executable'],
  'sentinel-exporter-without-password': ['exporter-without-password'],
  'sentinel-ghosts': ['sentinel-identity-changes'],
  'sentinel-labels-one-alone': ['labeller-misses-pods'],
  'sentinel-no-fence': ['no-write-fence'],
  'sentinel-plain-start': ['start-ignores-sentinels'],
  'sentinel-quorum-of-all': ['quorum-needs-every-sentinel'],
  'sentinel-service-over-all': ['master-service-selects-replicas'],
  'sentinel-slow-hook': ['pause-without-handover'],
  'sentinel-unready-without-master': ['rollout-deletes-unready-replicas'],
  'sentinel-without-password': ['sentinel-without-password'],
  'standalone-impatient-liveness': ['liveness-kills-slow'],
  'standalone-killed-on-slow-disk': ['liveness-kills-slow'],
  'standalone-no-persistence': ['persistence-off'],
  'three-octets': ['address-rewrite-wrong'],
  'unknown-directive': ['misspelt-directive', 'full-coverage-required'],
};

/** What lint says of these is true, but not their defect. */
const missed: Readonly<Record<string, readonly string[]>> = {
  // A script sets the password under a condition.
  'password-once': [],
  'password-rotated': [],
  'sentinel-masterauth-on-replicas': [],
  // The script is right at its first start.
  'sentinel-appends-config': [],
  // Two scripts wait for each other.
  'sentinel-waits-for-master': [],
  // A script derives the id from the pod's name.
  'sentinel-deployment': unprotected,
  // awk changes the setting on its way into the file.
  'sentinel-waits-too-long': [],
  // The defect is in JavaScript.
  'sentinel-labels-by-role': ['no-write-fence'],
  'sentinel-naive-proxy': ['no-write-fence'],
  // Only a loss of DNS shows the defect.
  'standalone-liveness-needs-dns': ['liveness-kills-slow'],
  // Only a disk fault shows the defect.
  'standalone-liveness-wants-pong': [],
  'standalone-no-sync-on-rewrite': [],
};

test.each(Object.entries({ ...detected, ...missed }))('known-bad/%s has %j', (name, ids) => {
  const inherited = [regroup, ready].filter(
    (id) => !ids.includes(id) && !/^(sentinel|standalone)/.test(name),
  );
  expect(idsIn(`known-bad/${name}`).filter((id) => !inherited.includes(id))).toEqual(
    ids.toSorted(),
  );
});

/** These fail only with a fault or a timing that a default run does not assure. */
const onlyWarned = [
  'all-pods',
  'full-coverage',
  'no-persistence',
  'sentinel-no-fence',
  'sentinel-plain-start',
  'sentinel-unready-without-master',
  'standalone-impatient-liveness',
  'standalone-killed-on-slow-disk',
];

test('a detected defect is an error if it surely fails a default run', () => {
  const withoutError = Object.keys({ ...detected, ...missed }).filter(
    (name) => !hasError(`known-bad/${name}`),
  );
  expect(withoutError).toEqual([...onlyWarned, ...Object.keys(missed)]);
});

test('lint finds two thirds of the known-bad set-ups whose defect is not in the app or a backup', () => {
  const wrong = namesIn('known-bad').filter(
    (name) => !/^(healthy|hit-counter|backup|restore)-/.test(name),
  );
  expect(Object.keys({ ...detected, ...missed }).sort()).toEqual(wrong.sort());
  expect(Object.keys(detected).length / wrong.length).toBeGreaterThanOrEqual(2 / 3);
});

test('the benchmark lints separate set-ups, each with the findings of its original', () => {
  expect(measure(36)).toMatchObject({ objects: 36, servers: 8, findings: 4 });
});
