import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { neverStarts } from '../../../../src/expectations/never-starts.ts';
import type { ContainerState, PodState } from '../../../../src/model/kube/pod.ts';
import type { ProviderName } from '../../../../src/model/plan.ts';
import { systemClock } from '../../../../src/platform/clock.ts';
import type { NdjsonWriter } from '../../../../src/platform/ndjson/writer.ts';
import type { RunContext } from '../../../../src/run/context.ts';
import { throwIfNeverStarts } from '../../../../src/run/setup/start/ready.ts';
import { startFailureOf } from '../../../../src/run/setup/start/start-failure.ts';
import { openRecorder } from '../../../../src/run/watch/recorder.ts';
import { watchRefusedStarts } from '../../../../src/run/watch/refused-starts.ts';
import { podState } from '../../checker/script-cluster.ts';
import { ipOf } from '../../checker/script-plan.ts';

const refusal = (line: string) =>
  `*** FATAL CONFIG FILE ERROR ***\n>>> '${line}'\nBad directive or wrong number of arguments\n`;
const misspelt = refusal('apendonly yes');
const volumeMounts = [{ name: 'settings' }];

type Status = readonly [state: ContainerState['state'], restarts: number];

/** Shows the watcher these statuses of a container whose instances have these logs. */
async function watched(
  name: ProviderName,
  logs: readonly string[],
  statuses: readonly Status[],
  others: readonly object[] = [],
  restartsDuringRead = 0,
) {
  const recorder = openRecorder(systemClock, 0, { write: () => {} } as unknown as NdjsonWriter);
  let pod: PodState = podState(0, ipOf(0));
  const context = {
    recorder,
    signal: new AbortController().signal,
    provider: {
      name,
      list: async () => [
        {
          kind: 'Pod',
          metadata: { name: pod.name, uid: pod.uid },
          status: {
            containerStatuses: pod.containers.map(({ name, state, restarts }) => ({
              name,
              state: { [state]: {} },
              restartCount: restarts + restartsDuringRead,
            })),
          },
          spec: { containers: [{ name: pod.containers[0]?.name, volumeMounts }, ...others] },
        },
      ],
      logs: async (_pod: string, _container: string, { previous }: { previous: boolean }) => {
        const { state, restarts = 0 } = pod.containers[0] ?? {};
        const isLast = !previous || (state === 'waiting' && name !== 'embedded');
        return logs[isLast ? restarts : restarts - 1] ?? '';
      },
    },
  } as unknown as RunContext;
  using _watch = watchRefusedStarts(context);
  for (const [state, restarts] of statuses) {
    const containers = pod.containers.map((container) => ({
      ...container,
      state,
      restarts,
      ready: false,
      exitCode: state === 'terminated' ? 1 : null,
      lastExit: restarts > 0 ? { reason: 'Error', exitCode: 1 } : null,
    }));
    pod = { ...pod, ready: false, containers };
    recorder.record({ kind: 'pod', part: 'redis', pod });
    await setImmediate();
  }
  return { context, pod, proof: neverStarts(recorder.events, pod) };
}

const twoExits: readonly Status[] = [
  ['terminated', 0],
  ['waiting', 1],
];

test('the second identical exit ends the wait for the start', async () => {
  const { context, proof } = await watched('kind', [misspelt, misspelt], twoExits);
  expect(proof).toMatchObject({ restarts: 1, reason: 'refuses the directive apendonly' });
  await expect(throwIfNeverStarts(context)).rejects.toMatchObject({
    name: 'SetupBroken',
    message: expect.stringContaining('1 restart; its log says that it can never start'),
  });
});

test('identical exits prove nothing while a sidecar can write the settings', async () => {
  const sidecar = { name: 'writer', volumeMounts };
  expect((await watched('kind', [misspelt, misspelt], twoExits, [sidecar])).proof).toBeNull();
});

test('one exit, or two that differ, prove nothing', async () => {
  expect((await watched('kind', [misspelt], [['terminated', 0]])).proof).toBeNull();
  const { context } = await watched('kind', [refusal('port a'), refusal('port b')], twoExits);
  await expect(throwIfNeverStarts(context)).resolves.toBeUndefined();
});

test('the one log that a kubelet has during a back-off does not count twice', async () => {
  const logs = [misspelt, misspelt];
  expect((await watched('kind', logs, [['waiting', 1]])).proof).toBeNull();
  expect((await watched('embedded', logs, [['waiting', 1]])).proof).not.toBeNull();
});

test('a log whose request a restart overtook proves nothing', async () => {
  expect((await watched('embedded', [misspelt, misspelt], twoExits, [], 1)).proof).toBeNull();
});

test('the proof lapses with a later start, and does not hold for an operator’s pod', async () => {
  const logs = [misspelt, misspelt, 'Killed'];
  expect((await watched('kind', logs, [...twoExits, ['running', 2]])).proof).toBeNull();
  expect((await watched('kind', logs, [...twoExits, ['waiting', 2]])).proof).toBeNull();
  const { context, pod } = await watched('kind', logs, twoExits);
  const owned = { ...pod, owner: { kind: 'RedisCluster', name: 'cache' } };
  expect(neverStarts(context.recorder.events, owned)).toBeNull();
});

test('a third instance has time to get ready, unless it exits too', async () => {
  const graceMs = async (status: Status) =>
    startFailureOf((await watched('kind', [], [status])).pod, 'kind')?.lastsMs;
  expect(await graceMs(['running', 2])).toBeGreaterThan(0);
  expect(await graceMs(['waiting', 2])).toBe(0);
});
