import { expect, test } from 'vitest';
import type { EventBody } from '../../../../../src/model/event.ts';
import type { ContainerState } from '../../../../../src/model/kube/pod.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { RunContext } from '../../../../../src/run/context.ts';
import { throwIfFormingPodFailed } from '../../../../../src/run/setup/start/ready.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { podOf } from '../../../topology/replication-world.ts';

/** A Sentinel pod that does not start is reported with its own cause, not as unreachable. */
const container = (change: Partial<ContainerState>): ContainerState => ({
  name: 'sentinel',
  image: 'redis:8',
  state: 'waiting',
  reason: null,
  message: null,
  exitCode: null,
  restarts: 0,
  ready: false,
  lastExit: null,
  ...change,
});
const configured = container({
  name: 'config',
  state: 'terminated',
  reason: 'Completed',
  exitCode: 0,
});

async function told(
  part: Extract<EventBody, { kind: 'pod' }>['part'],
  ...containers: readonly ContainerState[]
): Promise<readonly (string | undefined)[]> {
  const clock = { nowUs: () => 0, wallMs: () => 0, sleep: () => Promise.resolve() };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  recorder.record({ kind: 'pod', part, pod: podOf(0, { ready: false, containers }) });
  const provider = {
    name: 'kind',
    logs: (_: string, name: string) => Promise.resolve(`last word of ${name}\n`),
  };
  const { signal } = new AbortController();
  const context = { recorder, provider, signal, setup: { objects: [] } };
  const error = await throwIfFormingPodFailed(context as unknown as RunContext).then(
    () => undefined,
    (thrown: Error) => thrown,
  );
  const lines = recorder.events.flatMap((event) => (event.kind === 'pod-log' ? event.lines : []));
  return [error?.name, error?.message, ...lines];
}

const looping = container({
  reason: 'CrashLoopBackOff',
  restarts: 4,
  lastExit: { reason: 'Error', exitCode: 1 },
});

test('a crashing Sentinel fails the set-up, with only its own log', async () => {
  expect(await told('sentinel', configured, looping)).toEqual([
    'SetupBroken',
    'pod redis-0: sentinel crashed: Error, exit code 1, 4 restarts',
    'last word of sentinel',
  ]);
});

test('a Sentinel whose image cannot be pulled is an infrastructure error', async () => {
  const [name, message] = await told('sentinel', container({ reason: 'ImagePullBackOff' }));
  expect(name).toBe('InfrastructureError');
  expect(message).toContain('image redis:8 cannot be pulled');
});

test('ignores running Sentinels and other pods', async () => {
  const running = container({ state: 'running', ready: true, restarts: 3 });
  expect(await told('sentinel', configured, running)).toEqual([undefined, undefined]);
  expect(await told('other', looping)).toEqual([undefined, undefined]);
});
