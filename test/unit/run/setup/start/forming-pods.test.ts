import { expect, test } from 'vitest';
import { InfrastructureError } from '../../../../../src/model/errors.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { RunContext } from '../../../../../src/run/context.ts';
import { throwIfFormingPodFailed } from '../../../../../src/run/setup/start/ready.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { podState } from '../../../checker/script-cluster.ts';
import { ipOf } from '../../../checker/script-plan.ts';

function workload(kind: string, name: string, command: readonly string[]) {
  const spec = { containers: [{ name, image: 'redis:8.0', command }] };
  return { apiVersion: 'v1', kind, metadata: { name }, spec: { template: { spec } } };
}

const objects = [
  workload('StatefulSet', 'redis', ['redis-server']),
  workload('Job', 'create', ['sh', '-c', 'redis-cli --cluster create redis-0.redis:6379']),
  workload('Job', 'report', ['sh', '-c', 'echo hello']),
];

function afterDeadline(job: string, change: object) {
  const clock = { nowUs: () => 0, wallMs: () => 0, sleep: async () => {} };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  const owner = { kind: 'Job', name: job };
  const pod = { ...podState(0, ipOf(0)), name: `${job}-x1`, owner, ready: false, ...change };
  recorder.record({ kind: 'pod', part: 'other', pod });
  const context = { recorder, provider: { name: 'kind' }, setup: { objects } };
  return throwIfFormingPodFailed(context as unknown as RunContext);
}

const unschedulable = { nodeName: null, reason: 'Unschedulable: anti-affinity', containers: [] };

test('a forming Job without a node is an error of the infrastructure', async () => {
  const error = await afterDeadline('create', unschedulable).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(InfrastructureError);
  expect(error.message).toMatch(/^pod create-x1 cannot start: Unschedulable.*--nodes N/);
});

test('another Job without a node excuses nothing', async () => {
  await expect(afterDeadline('report', unschedulable)).resolves.toBeUndefined();
});

test('a forming Job that crashes is left to the checks', async () => {
  const containers = podState(0, ipOf(0)).containers.map((one) => ({
    ...one,
    ready: false,
    restarts: 3,
  }));
  await expect(afterDeadline('create', { containers })).resolves.toBeUndefined();
});
