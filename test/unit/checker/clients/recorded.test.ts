import { expect, test } from 'vitest';
import type { Operation } from '../../../../src/model/operation.ts';
import type { Report } from '../../../../src/model/report.ts';
import { checked, storedRun } from '../stored/stored-run.ts';

const clientOf = ({ clients }: Report, id: string) => clients?.find((one) => one.id === id);
const verdicts = (report: Report, id: string) =>
  clientOf(report, id)?.faults.map(({ name, verdict }) => `${name} ${verdict}`);

test('a silent loss separates real libraries that a delete and a stall do not', () => {
  const report = checked(storedRun('clients'));
  expect(verdicts(report, 'ioredis')).toEqual([
    'master-delete pass',
    'blackhole fail',
    'stall pass',
  ]);
  const ioredis = clientOf(report, 'ioredis');
  expect(ioredis?.symptoms.map(({ id }) => id)).toEqual(['dead-socket', 'offline-queue']);
  expect(ioredis?.advice).toContain('only after the old master was back');
  expect(clientOf(report, 'redis-py')).toMatchObject({ verdict: 'pass', lost: 0, duplicates: 0 });
  expect(report.trials.red.count).toBe(0);
});

/** The run with redis-py timing out from the blackhole on, on the victim's shard or on all. */
function neverBack(shards: 'victim' | 'all', cpuPressure: number): Report {
  const run = storedRun('clients');
  const fault = run.report.faults.find(({ name }) => name === 'blackhole');
  const faultUs = 1000 * (fault?.timeline.injectedMs ?? 0);
  const file = 'clients/redis-py/history.ndjson';
  const lines = (run.files[file] ?? '').trim().split('\n');
  const operations = lines.map((line) => JSON.parse(line) as Operation);
  const hit = operations.find(({ node }) => node === fault?.target.nodeId)?.key;
  const failed = { outcome: 'indeterminate', value: null, error: 'timeout', node: null };
  const history = operations.map((operation) => {
    const fails = operation.startUs > faultUs && (shards === 'all' || operation.key === hit);
    return `${JSON.stringify({ ...operation, ...(fails && failed) })}\n`;
  });
  // The recording's own host stalls would excuse the outage.
  const events = run.events.map((event) => {
    if (event.kind === 'host')
      return { ...event, cpuPressure, steal: 0, loopLagMs: 0, runDelay: 0 };
    if (event.kind === 'generator') return { ...event, maxLagUs: 0 };
    return event.kind === 'looks' ? { ...event, runDelay: 0 } : event;
  });
  return checked({ ...run, events, files: { ...run.files, [file]: history.join('') } });
}

test('a client that never comes back fails that fault, and the later ones show nothing', () => {
  const report = neverBack('victim', 1);
  expect(clientOf(report, 'redis-py')).toMatchObject({ verdict: 'fail', recovered: false });
  expect(verdicts(report, 'redis-py')).toEqual([
    'master-delete pass',
    'blackhole fail',
    'stall inconclusive',
  ]);
});

test('silence on all shards fails, unless CPU pressure may have starved the client', () => {
  const calm = clientOf(neverBack('all', 0), 'redis-py');
  expect(calm).toMatchObject({ verdict: 'fail', healthyShardsStalled: true });
  const client = clientOf(neverBack('all', 1), 'redis-py');
  expect(client).toMatchObject({ verdict: 'inconclusive', recovered: false });
  expect(client?.reason).toContain('give the machine more CPU');
});
