import { expect, test } from 'vitest';
import type { Injection } from '../../../../src/fault/fault.ts';
import { imageUpgrade } from '../../../../src/fault/pods/image-upgrade.ts';
import { withRestartAnnotation } from '../../../../src/fault/pods/rolling-restart.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';

const running = (image: string, kind = 'StatefulSet'): KubeObject => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name: 'redis' },
  spec: { replicas: 6, template: { spec: { containers: [{ name: 'redis', image }] } } },
});
const toImages = [{ from: 'redis:8.0', to: 'redis:8.2' }];

test('applies the same workload with the new image', async () => {
  const applied: KubeObject[] = [];
  const provider = { apply: async (objects: readonly KubeObject[]) => applied.push(...objects) };
  const given = { provider, workloads: [running('redis:8.0')], toImages, faultId: 'f1' };
  expect(await imageUpgrade.inject(given as unknown as Injection)).toEqual([]);
  expect(applied).toEqual([withRestartAnnotation(running('redis:8.2'), 'f1')]);
});

test('is refused without an image, with an unused one, or when the workload cannot roll', () => {
  const why = (image: string, to = toImages, kind = 'StatefulSet') =>
    imageUpgrade.unmetRequirement?.({
      workloads: [running(image, kind)],
      toImages: to,
      operators: [],
    });
  expect(why('redis:8.0')).toBeNull();
  expect(why('redis:8.0', [])).toContain('--to-image');
  expect(() => why('redis:7')).toThrow('matches nothing');
  expect(why('redis:8.0', toImages, 'Deployment')).toBeNull();
  expect(why('redis:8.0', toImages, 'ReplicaSet')).toContain('ReplicaSet redis is neither');
});
