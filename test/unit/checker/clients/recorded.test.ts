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

test('a client that never comes back fails that fault, and the later ones show nothing', () => {
  const run = storedRun('clients');
  const faultUs = 1000 * (run.report.faults[0]?.timeline.injectedMs ?? 0);
  const file = 'clients/redis-py/history.ndjson';
  const history = (run.files[file] ?? '').replaceAll(/^.+$/gm, (line) => {
    const operation = JSON.parse(line) as Operation;
    const failed = { outcome: 'indeterminate', value: null, error: 'timeout', node: null };
    return JSON.stringify({ ...operation, ...(operation.startUs > faultUs && failed) });
  });
  const report = checked({ ...run, files: { ...run.files, [file]: history } });
  expect(clientOf(report, 'redis-py')).toMatchObject({ verdict: 'fail', recovered: false });
  expect(verdicts(report, 'redis-py')).toEqual([
    'master-delete fail',
    'blackhole inconclusive',
    'stall inconclusive',
  ]);
});
