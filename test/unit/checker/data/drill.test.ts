import { describe, expect, test } from 'vitest';
import {
  destroyedShards,
  restartFinding,
  restoreFindings,
  restoreWindows,
} from '../../../../src/checker/data/restore.ts';
import type { IndexedFault } from '../../../../src/checker/run-index.ts';
import type { DrillJobEvent } from '../../../../src/model/event/data.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { victim } from '../script-plan.ts';
import { at, indexedFault, initial, request, runIndexOf } from '../small-index.ts';
import { passedFinding } from '../structure/bare-index.ts';

const [low, high] = ['0-99', '100-199'];
const masterOf = (shard: string) => ({ ...victim, shard });
const replicaOf = (shard: string) => ({ ...victim, shard, role: 'slave' }) as const;
const expectation = {
  ...indexedFault().expectation,
  shards: [low, high].map((name) => ({ name, members: ['master', 'replica'] })),
};
const oneServer = { name: 'delete-with-claim', targets: [masterOf(low)] } as const;
const oneShard = { ...oneServer, targets: [masterOf(low), replicaOf(low), masterOf(high)] };

const job = (change: Partial<DrillJobEvent> = {}, ms = 6000) =>
  at(ms, {
    kind: 'drill-job',
    faultId: 'f1',
    task: 'backup',
    object: 'CronJob/backup',
    fromUs: 5e6,
    outcome: 'complete',
    longestGapMs: 60_000,
    lines: [],
    ...change,
  });

interface Drill {
  events?: RunEvent[];
  fault?: Partial<IndexedFault>;
  faults?: Partial<Plan['faults']>;
  assert?: Partial<Plan['assert']>;
  /** For each key, the seconds at which it was written, and those of the writes that came back. */
  written?: Record<string, number[]>;
  restored?: Record<string, number[]>;
  unansweredSecond?: number;
}

/** The keys a and b have a shard each. A backup begins at 5 s, and every claim goes at 10 s. */
function drill({ events = [job()], assert = { restoreLossMs: 66_000 }, ...change }: Drill) {
  const operations = Object.entries({ a: [2, 4, 8, 12], b: [2, 4, 8], ...change.written }).flatMap(
    ([key, seconds]) =>
      seconds.map((second) =>
        request({
          id: `${key}${second}`,
          key,
          startUs: second * 1e6,
          outcome: second === change.unansweredSecond ? 'indeterminate' : 'ok',
        }),
      ),
  );
  const ledgers = Object.entries({ a: [2, 4, 12], b: [2, 4], ...change.restored }).map(
    ([key, seconds]) =>
      at(0, {
        kind: 'ledger',
        key,
        owner: 'n',
        offset: 0,
        entries: seconds.map((second) => `${key}${second}`),
        last: true,
      }),
  );
  const run = runIndexOf(
    [at(0, initial('a', 0)), at(0, initial('b', 100)), ...ledgers, ...events],
    operations,
    (plan) => ({
      ...plan,
      faults: { ...plan.faults, name: 'all-delete-with-claims', ...change.faults },
      assert: { ...plan.assert, ...assert },
    }),
  );
  return {
    ...run,
    faults: [
      indexedFault({
        name: 'all-delete-with-claims',
        targets: [masterOf(low)],
        expectation,
        ...change.fault,
      }),
    ],
  };
}

test.each<[string, Partial<IndexedFault>, string[]]>([
  ['every claim is deleted', {}, [low, high]],
  ['the pods go and their claims stay', { name: 'all-delete' }, []],
  ['the fault is never injected', { injectedUs: null }, []],
  ['a replica keeps its claim', oneServer, []],
  ['only one shard loses every claim', oneShard, [low]],
])('the shards that need a backup if %s', (_, fault, shards) => {
  expect(drill({ fault }).faults.flatMap(destroyedShards)).toEqual(shards);
});

test.each<[string, Drill, number[][]]>([
  ['the writes since the backup began', {}, [[5, 10]]],
  ['its own duration with a sidecar', { events: [], assert: { restoreLossMs: 3000 } }, [[7, 10]]],
  [
    "nothing more for another fault's restore",
    { events: [job(), job({ task: 'restore', faultId: 'f2' })] },
    [[5, 10]],
  ],
  [
    'the writes until a restore Job ends',
    { events: [job(), job({ task: 'restore' }, 14_000)] },
    [
      [5, 10],
      [10, 14],
    ],
  ],
  ['nothing if it is not set', { assert: {} }, []],
  ['nothing if a replica keeps its claim', { fault: oneServer }, []],
])('restoreLoss excuses %s', (_, change, seconds) => {
  const run = drill(change);
  const [fault] = run.faults;
  const victims = fault.targets.map((target) => ({ target, moments: { stoppedUs: null } }));
  expect(
    restoreWindows(run, { fault, victims }).map(({ fromUs, toUs }) => [fromUs / 1e6, toUs / 1e6]),
  ).toEqual(seconds);
});

describe('backup-restored', () => {
  const all = [2, 4, 8];

  test.each<[string, string, Drill, string]>([
    ['the age and the schedule fit restoreLoss', 'pass', {}, 'between two backups'],
    ['one shard has an older backup', 'fail', { restored: { b: [2] } }, 'may be lost'],
    [
      'that shard was not destroyed',
      'pass',
      { restored: { b: [2] }, fault: oneShard },
      'may be lost',
    ],
    [
      'the newest restored write was never acknowledged',
      'fail',
      { unansweredSecond: 4 },
      'may be lost',
    ],
    ['only a write after the fault is recent', 'fail', { restored: { a: [2, 12] } }, 'may be lost'],
    ['the CronJob is suspended', 'fail', { events: [job({ longestGapMs: null })] }, 'suspended'],
    [
      'a backup is named without restoreLoss',
      'pass',
      { assert: {}, faults: { backup: 'backup' } },
      'old',
    ],
    [
      'a sidecar makes the backup',
      'pass',
      { events: [], assert: { restoreLossMs: 7000 } },
      'not judged',
    ],
    [
      'one key has no write from before the backup',
      'inconclusive',
      { written: { b: [6, 8] }, restored: { b: [6] } },
      'older than the backup',
    ],
    ['no write is older than restoreLoss', 'inconclusive', { events: [] }, 'older than \\d'],
    ['no ledger dates the backup', 'inconclusive', { restored: { a: [], b: [] } }, 'no known age'],
    [
      'even the last writes came back',
      'inconclusive',
      { restored: { a: all, b: all } },
      'while the pods stopped',
    ],
    [
      'the last writes of only one key came back',
      'pass',
      { restored: { a: all } },
      'between two backups',
    ],
    [
      'the other key was never written',
      'inconclusive',
      { written: { b: [] }, restored: { a: all, b: [] } },
      'no write was older',
    ],
    [
      'a replica kept the data',
      'inconclusive',
      { fault: oneServer, events: [job(), job({ faultId: 'f2' })] },
      'no restore was shown',
    ],
  ])('%s: %s', (_, verdict, change, words) => {
    expect(restoreFindings(drill(change), [])).toMatchObject([
      { verdict, observed: expect.stringMatching(words) },
    ]);
  });

  test.each<[string, Drill]>([
    ['a plan that promises nothing', { assert: {} }],
    [
      'a plan without a drill',
      { assert: {}, faults: { name: 'delete-with-claim' }, restored: { a: all, b: all } },
    ],
    ['a fault that needed no backup', { fault: oneServer, events: [job({ faultId: 'f2' })] }],
  ])('is left out for %s', (_, change) => {
    expect(restoreFindings(drill(change), [])).toEqual([]);
  });

  test.each([
    ['data-kept', 'fail', 0],
    ['data-kept', 'inconclusive', 1],
    ['one-owner', 'fail', 1],
  ] as const)('beside %s with %s there are %i findings', (id, verdict, count) => {
    expect(
      restoreFindings(drill({}), [passedFinding, { ...passedFinding, id, verdict }]),
    ).toHaveLength(count);
  });

  test.each([
    ['backup', 'failed', 'backup-failed', undefined, false],
    ['backup', 'running', 'backup-unfinished', undefined, true],
    ['restore', 'failed', 'restore-failed', 'f1', false],
  ] as const)('a %s that is %s fails as %s', (task, outcome, kind, faultId, mayBeStalled) => {
    const [finding] = restoreFindings(drill({ events: [job({ task, outcome })] }), []);
    expect(finding).toMatchObject({ verdict: 'fail', symptoms: [{ kind }] });
    expect([finding.faultId, 'dependsOnHost' in finding]).toEqual([faultId, mayBeStalled]);
  });
});

describe('the restart after a restore', () => {
  const claimed: Drill = { faults: { claims: ['all'] } };
  const cache: Drill = { assert: { loss: 'any' } };
  const lone: Drill = { fault: { expectation: { ...expectation, nodeCount: 1 } } };
  const shard = (value: string, wasOnClaim: boolean | null = false) => ({
    pod: 'redis-0',
    value,
    wasOnClaim,
  });
  const [kept, lost, reverted, unread] = ['kept', 'lost', 'reverted', 'unread'].map((value) =>
    shard(value),
  );
  const restart = (outcome, canaries, change: Drill) =>
    restartFinding(
      drill({ ...change, events: [at(0, { kind: 'drill-restart', outcome, canaries })] }),
    );

  test.each([
    ['every shard keeps its write', ['pass'], [kept, kept], claimed],
    ['one shard loses its write', ['pass', 'unclaimed-loss'], [kept, lost], {}],
    ['one shard loses its write under --claims all', ['fail'], [kept, lost], claimed],
    ['one shard reverts under --claims all', ['fail'], [kept, reverted], claimed],
    [
      'a cache loses its write under --claims all',
      ['pass', 'loss-allowed'],
      [lost],
      { ...claimed, ...cache },
    ],
    ['one shard reverts a write on its claim', ['fail'], [reverted, shard('reverted', true)], {}],
    [
      'a cache reverts a write on its claim',
      ['pass', 'unclaimed-loss'],
      [shard('reverted', true)],
      cache,
    ],
    [
      'a write on a claim is lost, not reverted',
      ['pass', 'unclaimed-loss'],
      [shard('lost', true)],
      {},
    ],
    ['a write that no claim had is reverted', ['pass', 'unclaimed-loss'], [reverted], {}],
    [
      'one shard does not tell what it had saved',
      ['inconclusive'],
      [reverted, shard('reverted', null)],
      {},
    ],
    ['one shard cannot be read', ['inconclusive'], [kept, unread], claimed],
  ])('%s: %j', (_, expected, canaries, change) => {
    const { verdict, exemptions = [] } = restart('recovered', canaries, change) ?? {};
    expect([verdict, ...exemptions.map(({ type }) => type)]).toEqual(expected);
  });

  test.each([
    ['several servers', 'pass', unread, {}],
    ['several servers under --claims all', 'fail', kept, claimed],
    ['a lone server', 'fail', unread, lone],
    ['a lone server that claims nothing', 'pass', unread, { ...lone, faults: { claims: [] } }],
  ])('no recovery of %s: %s', (_, verdict, canary, change) => {
    expect(restart('unrecovered', [canary], change)?.verdict).toBe(verdict);
  });

  test('is inconclusive if it was skipped, unless the plan expects a failure', () => {
    expect(restart('skipped', [], {})?.verdict).toBe('inconclusive');
    expect(restart('skipped', [], { assert: { mustFail: ['data-kept'] } })).toBeNull();
    expect(restartFinding(drill({}))).toBeNull();
  });
});
