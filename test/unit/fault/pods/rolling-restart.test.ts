import { describe, expect, test } from 'vitest';
import type { Injection } from '../../../../src/fault/fault.ts';
import { rollingRestart } from '../../../../src/fault/pods/rolling-restart.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';

const set = (kind: string, spec: object): KubeObject =>
  ({ apiVersion: 'apps/v1', kind, metadata: { name: 'redis' }, spec }) as KubeObject;

describe('a rolling restart', () => {
  test('changes an annotation of the pod template, another one for each fault, and nothing else', async () => {
    const applied: KubeObject[] = [];
    const template = {
      metadata: { labels: { a: 'b' }, annotations: { c: 'd' } },
      spec: { e: 'f' },
    };
    const strike = (faultId: string) =>
      rollingRestart.inject({
        provider: { apply: async (objects: readonly KubeObject[]) => applied.push(...objects) },
        workloads: [set('StatefulSet', { replicas: 6, template })],
        faultId,
        signal: AbortSignal.timeout(1000),
      } as unknown as Injection);
    expect(await strike('f1')).toEqual([]);
    await strike('f2');
    const rolled = (value: string) => {
      const annotations = { c: 'd', 'redis-k8s-chaos/restarted': value };
      const metadata = { labels: { a: 'b' }, annotations };
      return set('StatefulSet', { replicas: 6, template: { metadata, spec: { e: 'f' } } });
    };
    expect(applied).toEqual([rolled('f1'), rolled('f2')]);
  });

  test.each([
    ['StatefulSet', { updateStrategy: { type: 'OnDelete' } }, 'OnDelete'],
    ['StatefulSet', { updateStrategy: { rollingUpdate: { partition: 3 } } }, 'partition 3'],
    ['Deployment', { paused: true }, 'Deployment redis to roll, which is paused'],
    ['ReplicaSet', {}, 'ReplicaSet redis is neither'],
  ])('is not for a %s with %o', (kind, spec, why) => {
    const workloads = [set('StatefulSet', {}), set(kind, spec)];
    expect(rollingRestart.unmetRequirement?.({ workloads, toImages: [], operators: [] })).toContain(
      why,
    );
  });

  test.each([{}, { strategy: { type: 'Recreate' } }])('is for a Deployment with %o', (spec) => {
    const workloads = [set('Deployment', spec)];
    expect(
      rollingRestart.unmetRequirement?.({ workloads, toImages: [], operators: [] }),
    ).toBeNull();
  });

  test('is for a StatefulSet that rolls all its pods', () => {
    const updateStrategy = { type: 'RollingUpdate', rollingUpdate: { partition: 0 } };
    const workloads = [set('StatefulSet', { updateStrategy })];
    expect(
      rollingRestart.unmetRequirement?.({ workloads, toImages: [], operators: [] }),
    ).toBeNull();
  });
});
