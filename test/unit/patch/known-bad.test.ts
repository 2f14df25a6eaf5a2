import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { bases } from '../../../scripts/known-bad/bases.ts';
import { entries } from '../../../scripts/known-bad/entries.ts';
import { knownBadFolder } from '../../../scripts/known-bad/manifests.ts';
import { replay } from '../../../scripts/known-bad/recordings.ts';
import { patchedRepository } from './repository.ts';

const rewrite = String.raw`"/myself/s/^([^ ]+) [^ ,]*:([0-9]+)/\1 $POD_IP:\2/"`;
const announce = '/conf/redis.conf, --cluster-announce-ip, $(POD_IP)]';

/** Every set-up that is wrong in its manifests, with what its patch adds; null for no patch. */
const added: Readonly<Record<string, string | null>> = {
  'no-rewrite': announce,
  'three-octets': rewrite,
  'literal-placeholder': rewrite,
  'every-address': rewrite,
  'empty-dir': '  volumeClaimTemplates:\n    - metadata:\n        name: data\n',
  'nodes-conf-outside-volume': 'value: /data/nodes.conf',
  'no-persistence': '    appendonly yes',
  'no-replicas': '  replicas: 6',
  'never-synced-replica': null,
  'masterauth-missing': '--masterauth, $(REDIS_PASSWORD)]',
  'password-rotated': null,
  'password-once': null,
  'full-coverage': '    cluster-require-full-coverage no',
  'all-pods': null,
  'unknown-directive': '    cluster-require-full-coverage no',
  'missing-file': '[ ! -s /data/nodes.conf ] || sed',
  'not-executable': 'defaultMode: 0555',
  'literal-announced-address': announce,
  'standalone-no-persistence': '    appendonly yes',
  'standalone-impatient-liveness': 'timeoutSeconds: 5',
  'standalone-liveness-needs-dns': 'PONG|LOADING',
  'standalone-liveness-wants-pong': 'PONG|LOADING',
  'standalone-killed-on-slow-disk': 'timeoutSeconds: 5',
  'standalone-no-sync-on-rewrite': '    no-appendfsync-on-rewrite no',
  'sentinel-plain-start': null,
  'sentinel-ghosts': 'sentinel myid %s',
  'sentinel-deployment': null,
  'sentinel-quorum-of-all': '"$master" 2\n',
  'sentinel-waits-too-long': 'down-after-milliseconds mymaster 3000\n',
  'sentinel-without-password': 'sentinel auth-pass mymaster "%s"',
  'sentinel-service-over-all': null,
  'sentinel-labels-one-alone': '[redis-0, redis-1, redis-2]',
  'sentinel-labels-by-role': null,
  'sentinel-slow-hook': null,
  'sentinel-unready-without-master': 'master_link_down_since_seconds',
  'sentinel-no-fence': '    min-replicas-to-write 1',
  'sentinel-naive-proxy': '    min-replicas-to-write 1',
  'sentinel-exporter-without-password': '          env:\n            - name: REDIS_PASSWORD\n',
  'sentinel-masterauth-on-replicas': null,
  'sentinel-appends-config': null,
  'sentinel-waits-for-master': null,
  'backup-never-ends': null,
  'restore-ignored-snapshot': null,
  'restore-wrong-slots': null,
};
/** The causes that a patch leaves. Only that of the proxy does not follow from the corrected one. */
const left: Readonly<Record<string, readonly (string | undefined)[]>> = {
  'every-address': ['all-addresses-changed'],
  'sentinel-naive-proxy': ['routed-to-old-master'],
};
const inManifests = entries.filter(({ app }) => app === undefined);

test('at least half of the set-ups that are wrong in their manifests get a patch', () => {
  expect(Object.keys(added)).toEqual(inManifests.map(({ name }) => name));
  expect(Object.values(added).filter(Boolean).length * 2).toBeGreaterThanOrEqual(
    inManifests.length,
  );
});

test.each(inManifests)('the patch for the recorded run of $name', async (entry) => {
  const { name, base = 'cluster', fault } = entry;
  const text = readFileSync(join(knownBadFolder, `${name}.yaml`), 'utf8');
  const { patch, applied } = await patchedRepository(
    { 'k8s/redis.yaml': text },
    replay(name).judged.checks,
    ['--form', bases[base].form, ...fault],
  );
  if (added[name] === null) return expect(patch).toBeNull();
  expect(patch?.report.files).toEqual(['k8s/redis.yaml']);
  expect(patch?.report.notAddressed?.map(({ cause }) => cause)).toEqual(left[name] ?? []);
  expect(patch?.diff).not.toContain('only-for-tests');
  const after = (await applied())['k8s/redis.yaml'] ?? '';
  expect(text).not.toContain(added[name]);
  expect(after).toContain(added[name]);
  expect(after.match(/#.*/g)).toEqual(text.match(/#.*/g));
});
