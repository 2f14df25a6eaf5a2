import { expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { prepareSetup } from '../../../../src/run/setup/prepare.ts';
import { partOf } from '../../../../src/source/parts/part.ts';
import { wantedPods } from '../../../../src/source/parts/wanted-pods.ts';
import { plan } from '../../checker/script-plan.ts';

/**
 * Goal: the pods under test are the same whatever their images are mapped to: a local program, or a
 * private registry's name that says nothing. Method: the shipped set-up, prepared.
 */
test.each(['/opt/own/valkey-server', 'registry.example/team/cache:1'])(
  'mapped to %s, the servers are still six',
  async (to) => {
    const images = [{ from: 'redis:8.0', to }];
    const setup = await prepareSetup({ ...plan, setup: { ...plan.setup, images } }, 'r1', {
      namespace: 'default',
      clusterScoped: 'allow',
    });
    expect([wantedPods(setup, 'redis'), wantedPods(setup, 'others')]).toEqual([6, 3]);
    const parts = setup.objects.flatMap((object) => {
      const { template } = (object.spec ?? {}) as { template?: KubeObject };
      return template ? [`${object.metadata.name} ${partOf(template, setup.selector)}`] : [];
    });
    expect(parts.sort()).toEqual([
      'hit-counter app',
      'redis-cluster redis',
      'rkc-observer observer',
    ]);
  },
);

test('an upgrade is from the image that the servers were mapped to', async () => {
  const upgraded = (from: string) => {
    const images = [{ from: 'redis:8.0', to: 'redis:7.0' }];
    const toImages = [{ from, to: 'redis:8.2' }];
    const faults = { ...plan.faults, name: 'image-upgrade', toImages } as const;
    const where = { namespace: 'default', clusterScoped: 'allow' } as const;
    return prepareSetup({ ...plan, faults, setup: { ...plan.setup, images } }, 'r1', where);
  };
  await expect(upgraded('redis:7.0')).resolves.toBeDefined();
  await expect(upgraded('redis:8.0')).rejects.toThrow('redis:8.0=redis:8.2 matches nothing');
});
