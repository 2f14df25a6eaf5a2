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

/** The run with redis-py timing out from the first fault on, on the victim's shard or on all. */
function neverBack(shards: 'victim' | 'all'): Report {
  const run = storedRun('clients');
  const [fault] = run.report.faults;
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
  return checked({ ...run, files: { ...run.files, [file]: history.join('') } });
}

test('a client that never comes back fails that fault, and the later ones show nothing', () => {
  const report = neverBack('victim');
  expect(clientOf(report, 'redis-py')).toMatchObject({ verdict: 'fail', recovered: false });
  expect(verdicts(report, 'redis-py')).toEqual([
    'master-delete fail',
    'blackhole inconclusive',
    'stall inconclusive',
  ]);
});

test('silence on all shards is inconclusive under the CPU pressure of this recording', () => {
  const client = clientOf(neverBack('all'), 'redis-py');
  expect(client).toMatchObject({ verdict: 'inconclusive', recovered: false });
  expect(client?.reason).toContain('give the machine more CPU');
});
