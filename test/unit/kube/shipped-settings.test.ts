import { expect, test } from 'vitest';
import { shippedManifests } from '../../../src/kube/shipped.ts';

const usual = { nodeTimeoutMs: 5000 };

test.each(['cluster', 'cluster-auth', 'sentinel-claims', 'standalone'] as const)(
  'the claims of %s ask for the StorageClass that is named, else for none',
  async (topology) => {
    const named = await shippedManifests(topology, { ...usual, storageClass: 'fast' });
    expect(named.find(({ kind }) => kind === 'StatefulSet')?.spec).toMatchObject({
      volumeClaimTemplates: [
        { spec: { storageClassName: 'fast', accessModes: ['ReadWriteOnce'] } },
      ],
    });
    expect(JSON.stringify(await shippedManifests(topology, usual))).not.toContain(
      'storageClassName',
    );
  },
);

test('an ACL user whose name looks like a number stays a text', async () => {
  const objects = await shippedManifests('cluster-auth', { ...usual, user: '1001' });
  expect(JSON.stringify(objects)).toContain('{"name":"REDIS_USER","value":"1001"}');
});

test.each([
  ['sentinel', { storageClass: 'fast' }, '--topology sentinel-claims'],
  ['sentinel', { user: 'app' }, 'only --topology cluster-auth'],
  ['cluster-auth', { user: 'app nopass' }, 'expected letters'],
] as const)('%s with %o is refused', async (topology, setting, said) => {
  await expect(shippedManifests(topology, { ...usual, ...setting })).rejects.toThrow(said);
});
