import { expect, test } from 'vitest';
import type { NdjsonWriter } from '../../../../src/platform/ndjson/writer.ts';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { recordFailedHooks, recordStopHooks } from '../../../../src/run/evidence/stop-hooks.ts';
import { openRecorder } from '../../../../src/run/watch/recorder.ts';
import { masterAt } from '../../checker/availability/victim/sentinel-index.ts';
import { podOf } from '../../topology/replication-world.ts';

/** The lines recorded for each failed hook of redis-0, whose hook only the running pod shows. */
async function recorded(message: string, kubeletLog?: string, uid = 'uid-0') {
  const clock = { nowUs: () => 0, wallMs: () => 0, sleep: async () => {} };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  recorder.record({ kind: 'pod', part: 'redis', pod: podOf(0) });
  const containers = [{ name: 'redis', lifecycle: { preStop: {} } }];
  const pod = { kind: 'Pod', metadata: { uid: 'uid-0' }, spec: { containers } };
  const involvedObject = { uid, fieldPath: 'spec.containers{redis}' };
  const event = { reason: 'FailedPreStopHook', message, involvedObject };
  const provider = {
    list: async (kind: string) => [kind === 'Pod' ? pod : event],
    ...(kubeletLog !== undefined && { kubeletLog: async () => kubeletLog }),
  };
  const redact = (text: string) => text.replaceAll('s3cret-word', '***');
  const { signal } = new AbortController();
  const setup = { objects: [] };
  const context = { recorder, provider, setup, redact, signal } as unknown as TopologyContext;
  await recordStopHooks(context);
  const fault = { faultId: 'f1', name: 'master-delete', hold: 'auto', stage: 'inject' } as const;
  recorder.record({ kind: 'fault', ...fault, targets: [masterAt(0)], predicted: null, detail: '' });
  await recordFailedHooks(context, 'f1');
  return recorder.events.flatMap((one) => (one.kind === 'hook-failed' ? [one.lines] : []));
}

test('keeps the last lines of the output, and redacts them before they are cut', async () => {
  const long = `${'x'.repeat(295)}s3cret-word and more`;
  expect(await recorded(`PreStopHook failed: 1\n2\n3\n4\n5\n${long}`)).toEqual([
    ['2', '3', '4', '5', `${'x'.repeat(295)}*** a…`],
  ]);
});

test("reads the output from the kubelet's log, without the command", async () => {
  const entry = (error: string, uid: string) =>
    `E0101 00:00:00.000000 1 kuberuntime_container.go:1] "PreStop hook failed" err=${error} pod="ns/redis-0" podUID="${uid}" containerName="redis"\n`;
  const other = entry(`"command 'false' exited with 9: "`, 'uid-1');
  const lines = entry(`<\n\tcommand 'sh -c a\n\tb' exited with 1: refused\n\tgave up\n >`, 'uid-0');
  expect(await recorded('PreStopHook failed', other + lines + other)).toEqual([
    ['exited with 1: refused', 'gave up'],
  ]);
  const quoted = entry(`"command 'a' exited with 2: no \\"b\\""`, 'uid-0');
  expect(await recorded('PreStopHook failed', quoted)).toEqual([['exited with 2: no "b"']]);
});

test("records the failure without output where the kubelet's log is out of reach", async () => {
  expect(await recorded('PreStopHook failed')).toEqual([[]]);
});

test('ignores the hooks of pods that the fault did not target', async () => {
  expect(await recorded('PreStopHook failed: 1', undefined, 'uid-1')).toEqual([]);
});
