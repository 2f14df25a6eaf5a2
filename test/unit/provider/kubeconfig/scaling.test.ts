import { expect, test } from 'vitest';
import type { KubeConnection } from '../../../../src/kube/client/connection.ts';
import { createScaling } from '../../../../src/provider/kubeconfig/scaling.ts';

/** Goal: somebody's Deployment is asked for another number of pods, and has its own again. Method: a made-up API. */
const { signal } = new AbortController();

function cluster(replicas: number) {
  const told: string[] = [];
  const state = { replicas };
  const connection = {
    context: 'here',
    async sendPersistently({
      method,
      path,
      body,
    }: {
      method: string;
      path: string;
      body?: unknown;
    }) {
      expect(path).toBe('/apis/apps/v1/namespaces/ns/deployments/operator/scale');
      if (method === 'PATCH') {
        state.replicas = (body as { spec: { replicas: number } }).spec.replicas;
        told.push(`asked for ${state.replicas}`);
      }
      return JSON.stringify({ spec: state });
    },
  } as unknown as KubeConnection;
  const undo = {
    record: async () => {
      told.push('undo recorded');
      return 'u1';
    },
    done: async () => void told.push('undo struck out'),
  };
  const target = { kubeconfig: null, context: 'here' };
  const options = { provider: 'kind', namespace: 'ns', target, undo } as const;
  return { scaling: createScaling(connection, options), state, told };
}

test('the undo is recorded before the action, and restores the previous count once', async () => {
  const { scaling, told } = cluster(2);
  const scaled = await scaling.scale('operator', 0, signal);
  expect(scaled.before).toBe(2);
  expect(await scaled.restore(signal)).toBeNull();
  expect(await scaled.restore(signal)).toBeNull();
  await scaling.restoreAll(signal);
  expect(told).toEqual(['undo recorded', 'asked for 0', 'asked for 2', 'undo struck out']);
});

test('a replica count that was changed externally since is kept, and reported', async () => {
  const { scaling, state } = cluster(1);
  const scaled = await scaling.scale('operator', 0, signal);
  state.replicas = 3;
  expect(await scaled.restore(signal)).toBe('it was scaled to 3 outside this run');
  expect(state.replicas).toBe(3);
});

test('a workload that is still scaled down is restored at the end', async () => {
  const { scaling, state } = cluster(1);
  await scaling.scale('operator', 0, signal);
  await scaling.restoreAll(signal);
  expect(state.replicas).toBe(1);
});
