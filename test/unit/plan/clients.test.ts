import { describe, expect, test } from 'vitest';
import { UsageError } from '../../../src/model/errors.ts';
import { faultsText, leastFaults } from '../../../src/model/fault-step.ts';
import { formatPlan } from '../../../src/plan/format.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { readPlanOptions } from '../../../src/plan/plan-source.ts';
import type { PlanFieldId } from '../../../src/plan/plan-values.ts';
import { resolvePlan } from '../../../src/plan/resolve.ts';
import { listOf } from '../topology/listed-faults.ts';

type Flags = Partial<Record<PlanFieldId, string>>;

function resolve(flags: Flags, file = '') {
  const options = Object.entries(flags).map(([id, text]) => ({
    id: id as PlanFieldId,
    label: `--${id}`,
    texts: text.split(' '),
  }));
  const fromFile = file === '' ? null : parsePlan(file, 'p.yaml');
  return resolvePlan(fromFile, readPlanOptions(options), { seed: 1, provider: 'auto', traits: {} });
}

const inFile = (item: string) => `workload:\n  clients:\n    - jedis\n    - ${item}\n`;

describe('--client', () => {
  test('takes a library several times, with presets and versions', () => {
    expect(resolve({ clients: 'ioredis ioredis:tuned@5.11.1,all:tuned' }).load.clients).toEqual([
      { name: 'ioredis', tuned: false },
      { name: 'ioredis', tuned: true, version: '5.11.1' },
      { name: 'all', tuned: true },
    ]);
  });

  test.each<[Flags, string]>([
    [{ clients: 'ioreids' }, 'unknown client ioreids; did you mean ioredis?'],
    [{ clients: 'ioredis:fast' }, 'expected a list, each NAME[:tuned][@VERSION]'],
    [{ clients: 'ioredis@../x' }, 'expected a list'],
    [{ clients: 'ioredis ioredis' }, 'ioredis is given twice'],
    [{ clients: 'none ioredis' }, 'none stands alone'],
    [{ clients: 'all@1.0.0' }, 'belong to one library'],
    [{ clients: 'ioredis', assertOnly: 'true' }, 'assert-only sends no load'],
    [{ clients: 'ioredis', workload: 'bullmq' }, 'BullMQ brings its own client'],
  ])('refuses %j', (flags, message) => {
    expect(() => resolve(flags)).toThrow(UsageError);
    expect(() => resolve(flags)).toThrow(message);
  });
});

describe('clients in a plan file', () => {
  test.each([
    ['{name: ioredis, options: {noSuchOption: 1}}', "has no option 'noSuchOption'"],
    ['{name: ioredis, option: {}}', 'did you mean options?'],
    ['{name: ioredis, options: 3}', 'expected a map, got 3'],
    ['{options: {}}', 'expected a client with a name'],
  ])('%s is refused with its line', (item, message) => {
    expect(() => resolve({}, inFile(item))).toThrow(
      expect.objectContaining({
        message: expect.stringContaining(message),
        position: expect.objectContaining({ line: 4 }),
      }),
    );
  });

  test.each<[Flags, string]>([
    [{}, ''],
    [{ clients: 'none' }, ''],
    [{ clients: 'all lettuce:tuned@7.1.0', failovers: '2' }, ''],
    [{}, inFile('{name: "ioredis:tuned", options: {slotsRefreshInterval: 500}}')],
  ])('the written plan asks for the same run: %j %s', (flags, file) => {
    const plan = resolve(flags, file);
    expect(resolve({}, formatPlan(plan))).toEqual(plan);
  });
});

describe('the faults of a run with clients', () => {
  test.each<[Flags, string, number]>([
    [{}, 'master-delete, blackhole, stall, process-kill', 4],
    [{ crash: 'false' }, 'master-delete, blackhole, stall', 3],
    [{ topology: 'sentinel', failovers: '2' }, 'master-delete, blackhole, stall', 6],
    [{ provider: 'kubeconfig', allowContext: 'test' }, 'master-delete', 1],
    [{ fault: 'stall', failovers: '1' }, 'stall', 1],
    [{ clients: 'none', failovers: '1' }, 'master-delete', 1],
  ])('%j: %s', (flags, names, count) => {
    const list = listOf(resolve({ clients: 'jedis', ...flags }));
    expect([faultsText(list), leastFaults(list)]).toEqual([names, count]);
  });
});

describe('the informational client', () => {
  test('is in the default run of a shipped topology, whose faults stay', () => {
    const plan = resolve({ topology: 'sentinel' });
    expect(plan.load.clients).toEqual([{ name: 'ioredis', tuned: true, informational: true }]);
    expect(plan.faults).toEqual(resolve({ topology: 'sentinel', clients: 'none' }).faults);
  });

  test.each<Flags>([
    { clients: 'none' },
    { fault: 'master-delete' },
    { beside: 'process-kill' },
    { manifests: 'k8s/' },
    { assertOnly: 'true' },
    { workload: 'queue' },
  ])('is left out with %j', (flags) => {
    expect(resolve(flags).load.clients).toBeUndefined();
  });
});
