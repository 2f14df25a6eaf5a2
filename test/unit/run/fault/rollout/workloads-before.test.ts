import { expect, test } from 'vitest';
import type { FaultName } from '../../../../../src/model/fault.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import { workloadsBeforeFault } from '../../../../../src/run/fault/rollout/workloads-before.ts';
import { plan } from '../../../checker/script-plan.ts';

const toImages = [{ from: 'redis:7.0', to: 'redis:8.0' }];

function running(image: string, restarted?: string): KubeObject {
  const annotations = { 'redis-k8s-chaos/restarted': restarted };
  const template = {
    ...(restarted === undefined ? {} : { metadata: { annotations } }),
    spec: { containers: [{ name: 'redis', image }] },
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'a' },
    spec: { template },
  };
}

/** The workloads that the next fault sees. */
function after(...names: readonly FaultName[]) {
  const rest = { target: null, awayMs: null, graceSeconds: null, pauseMs: 0, mustFail: [] };
  const steps = [...names, 'noop' as const].map((fault) => ({
    ...rest,
    hold: 'auto' as const,
    fault,
  }));
  const ids = names.map((_, index) => `f${index + 1}`);
  return workloadsBeforeFault(ids, { ...plan.faults, steps, toImages }, [running('redis:7.0')]);
}

test('a fault finds the workloads as those before it left them: an upgrade is never undone', () => {
  expect(after()).toEqual({ workloads: [running('redis:7.0')], toImages });
  expect(after('master-delete', 'scale').workloads).toEqual([running('redis:7.0')]);
  expect(after('rolling-restart')).toEqual({ workloads: [running('redis:7.0', 'f1')], toImages });
  const upgraded = { workloads: [running('redis:8.0', 'f2')], toImages: [] };
  expect(after('noop', 'image-upgrade')).toEqual(upgraded);
  const rolledAgain = { workloads: [running('redis:8.0', 'f3')], toImages: [] };
  expect(after('image-upgrade', 'scale', 'rolling-restart')).toEqual(rolledAgain);
  expect(after('image-upgrade', 'noop', 'image-upgrade')).toEqual(rolledAgain);
});
