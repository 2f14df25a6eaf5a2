import { expect, test } from 'vitest';
import type { KubeConnection } from '../../../../src/kube/client/connection.ts';
import { podRuns } from '../../../../src/provider/kubeconfig/pod-runs.ts';

/** Our own pod has this status for four simulated minutes, and is ready then. */
function waitThrough(status: object): Promise<void> {
  let second = 0;
  const sleep = async () => {
    second++;
  };
  const ready = { conditions: [{ type: 'Ready', status: 'True' }] };
  const sendPersistently = async () =>
    JSON.stringify({ metadata: { name: 'reaper' }, status: second < 240 ? status : ready });
  const connection = { sendPersistently } as unknown as KubeConnection;
  const clock = { nowUs: () => second * 1e6, wallMs: () => 0, sleep };
  return podRuns(connection, 'ns', 'reaper', new AbortController().signal, clock);
}
const pullError = (message: string) => ({
  containerStatuses: [
    { image: 'node:26-slim', state: { waiting: { reason: 'ErrImagePull', message } } },
  ],
});

test('waits for a new node and for a retried pull', async () => {
  const unschedulable = { conditions: [{ type: 'PodScheduled', status: 'False' }] };
  await expect(waitThrough(unschedulable)).resolves.toBeUndefined();
  await expect(waitThrough(pullError('503 Service Unavailable'))).resolves.toBeUndefined();
});

test('gives up on an image that the registry does not have, and says how to map it', async () => {
  await expect(waitThrough(pullError('node:26-slim: not found'))).rejects.toThrow(
    /reaper cannot start: .*--image node:26-slim=/,
  );
});

test('waits for an injected init container, unless that container crashes', async () => {
  const withInit = (state: object) => ({
    initContainerStatuses: [{ state }],
    containerStatuses: [{ state: { waiting: { reason: 'PodInitializing' } } }],
  });
  await expect(waitThrough(withInit({ running: {} }))).resolves.toBeUndefined();
  await expect(waitThrough(withInit({ waiting: { reason: 'CrashLoopBackOff' } }))).rejects.toThrow(
    'reaper cannot start: CrashLoopBackOff',
  );
});
