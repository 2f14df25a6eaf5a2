import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { declaredSentinel } from '../../../src/source/parts/declared-servers.ts';
import { hiddenRefusal } from '../../../src/source/target/embedded-obstacle.ts';
import { objectsWith } from '../lint/build.ts';

const shipped = (name, from, to) =>
  parseManifests(readFileSync(`manifests/${name}.yaml`, 'utf8').replaceAll(from, to), name);
const conf = ['cluster-enabled yes'];
const hiding = ['exec redis-server /conf/redis.conf $(cat /data/flags)'];

test.each([
  ['redis:8.12', { conf }, true],
  ['redis', { conf }, true],
  ['redis:8.12', { conf, script: hiding }, true],
  ['redis:8.12', { conf: [...conf, 'cluster-bus-port-protected-mode no'], script: hiding }, false],
  ['redis:8.12', {}, false],
  ['redis:8.12', { conf: ['cluster-enabled no'], script: hiding }, false],
  ['redis:8.10', { conf }, false],
])(
  'embedded gives no verdict where %s may exit at its protected bus: %j',
  async (image, parts, refuses) => {
    const why = await hiddenRefusal(objectsWith({ ...parts, container: { image } }));
    expect(why?.includes('cluster bus has no TLS') ?? false).toBe(refuses);
  },
);

test.each(['cluster', 'cluster-auth', 'cluster-dns', 'cluster-handover', 'cluster-hardened'])(
  'the shipped %s has no such obstacle on Redis 8.12',
  async (name) => {
    expect(await hiddenRefusal(shipped(name, /image: redis:\S+/g, 'image: redis:8.12'))).toBeNull();
  },
);

test('a Sentinel that a script starts has the port that its container declares', () => {
  const objects = shipped('sentinel-hardened', '26379', '5000');
  const workload = objects.find(({ kind }) => kind === 'StatefulSet');
  expect(declaredSentinel(objects, workload)?.port).toBe(5000);
});
