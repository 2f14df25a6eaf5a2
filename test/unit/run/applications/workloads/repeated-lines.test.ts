import { expect, test } from 'vitest';
import { timelinesOf } from '../../../../../src/checker/applications/workloads/timeline.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { WorkloadContext } from '../../../../../src/run/applications/workloads/await-proof.ts';
import { logBaseline } from '../../../../../src/run/applications/workloads/log-baseline.ts';
import {
  recordLastLines,
  recordRepeatedLines,
} from '../../../../../src/run/applications/workloads/repeated-lines.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { workerPod } from '../../../checker/applications/workload-pods.ts';
import { steppedClock } from './stepped-clock.ts';

type LineAt = (second: number) => string | false;

const name = 'Deployment/worker';
const livenessProbe = { httpGet: { path: '/live' }, initialDelaySeconds: 20 };
const object = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'worker' },
  spec: { template: { spec: { containers: [{ name: 'main', livenessProbe }] } } },
};

/** The fault comes at 12 s, the wait begins at 30 s, and its deadline is at 60 s. */
async function watched(
  lineAt: LineAt,
  isConnectedAt = (second: number) => second <= 12,
  record = recordRepeatedLines,
) {
  const clock = steppedClock();
  const nowS = () => clock.wallMs() / 1000;
  const recorder = openRecorder(clock, 0, { write() {} } as unknown as NdjsonWriter);
  const servers = () => {
    const workloads = isConnectedAt(nowS()) ? [{ workload: name, pods: 1, connections: 1 }] : [];
    return [{ pod: 'redis-0', role: 'master' as const, workloads, unknownAddresses: 0 }];
  };
  const sleep = async (ms: number) => {
    clock.advance(ms);
    recorder.record({ kind: 'connections-recovered', servers: servers() });
  };
  const logs = async () =>
    Array.from({ length: nowS() + 1 }, (_, s) => `${lineAt(s) || ''}\n`).join('');
  const context = {
    recorder,
    clock: { ...clock, sleep },
    signal: new AbortController().signal,
    progress: { status() {} },
    redact: (text: string) => text.replaceAll('swordfish', '***'),
    provider: { logs },
  } as unknown as WorkloadContext;
  recorder.record(workerPod());
  const baseline = logBaseline(context, [{ object, workload: { name, names: 'Service redis' } }]);
  for (; nowS() < 12; clock.advance(1000)) await baseline.poll();
  await baseline.refresh();
  const fault = { faultId: 'f1', name: 'master-delete', hold: 'auto', stage: 'inject' } as const;
  recorder.record({ kind: 'fault', ...fault, targets: [], predicted: null, detail: '' });
  recorder.record({ kind: 'connections-before', faultId: 'f1', servers: servers() });
  await sleep(18_000);
  // As before a second fault, which must not add to the baseline.
  await baseline.refresh();
  const clients = () => timelinesOf(recorder.events, { fromUs: 0, toUs: Infinity });
  await record(context, { faultId: 'f1', deadlineUs: 60e6, baseline, clients });
  const lines = recorder.events.flatMap((one) =>
    one.kind === 'workload-repeats' ? one.lines : [],
  );
  return { lines, endS: nowS() };
}

const stuck: LineAt = (s) => (s > 12 ? `job ${s} postponed (swordfish)` : `job ${s} done`);

test('quotes a new line that lasts beyond the deadline, without secrets', async () => {
  expect(await watched(stuck)).toEqual({ lines: ['job 61 postponed (***)'], endS: 61 });
});

test.each<[string, LineAt]>([
  ['the client also logged before Redis was up', (s) => (s < 2 || s > 12) && 'postponed'],
  ['comes every five seconds', (s) => s > 12 && s % 5 === 0 && 'postponed'],
  ['has a new id each time', (s) => s > 12 && `${(s * 2654435761).toString(16)} postponed`],
  ['stands between heartbeats', (s) => (s > 12 && s % 2 ? 'postponed' : 'alive')],
])('finds a line that %s', async (_, lineAt) => {
  expect((await watched(lineAt)).lines).toEqual([expect.stringContaining('postponed')]);
});

test.each<[string, LineAt]>([
  ['is silent', () => false],
  ['has an access log', (s) => `GET /ready 200 |${s > 12 ? '   1.5ms' : '900µs'}`],
  ['logs a delayed liveness probe', (s) => s > 20 && '"GET /live HTTP/1.1" 200'],
  ['logs its start again', (s) => s % 20 === 0 && s < 30 && 'starting'],
  ['logged errors only in the outage', (s) => s > 12 && s < 20 && 'postponed'],
])('lets an idle client go before the deadline if it %s', async (_, lineAt) => {
  const { lines, endS } = await watched(lineAt);
  expect(lines).toEqual([]);
  expect(endS).toBeLessThan(40);
});

test('takes no heartbeat for a new line, whatever its period and phase', async () => {
  for (let period = 1; period <= 20; period++) {
    for (let phase = 0; phase < period; phase++) {
      const { lines } = await watched((s) => s % period === phase && 'alive');
      expect(lines, `every ${period} s from ${phase} s`).toEqual([]);
    }
  }
});

test.each<[string, (second: number) => boolean]>([
  ['is behind a proxy', () => false],
  ['stays connected', () => true],
  ['reconnects just before the deadline', (s) => s <= 12 || s > 58],
])('does not count the line of a client that %s', async (_, isConnectedAt) => {
  expect((await watched(stuck, isConnectedAt)).lines).toEqual([]);
});

test.each<[string, LineAt, number]>([
  ['a new line', stuck, 1],
  ['an error of Redis from the start', () => 'WRONGTYPE Operation against a key', 1],
  ['errors that ended', (s) => s > 12 && s < 29 && 'Connection is closed.', 0],
  ['its usual line', (s) => `job ${s} done`, 0],
])('the last look at a connected client with %s', async (_, lineAt, count) => {
  expect((await watched(lineAt, () => true, recordLastLines)).lines).toHaveLength(count);
});
