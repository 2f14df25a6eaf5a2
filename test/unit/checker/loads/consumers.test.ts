import { describe, expect, test } from 'vitest';
import type { LossWindow } from '../../../../src/checker/data/loss-window.ts';
import { loadCheckerOf } from '../../../../src/checker/loads/catalogue.ts';
import { deliveriesOf } from '../../../../src/checker/loads/queue/deliveries.ts';
import type { RunIndex } from '../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { notHeard, notReported, type Operation } from '../../../../src/model/operation.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { fullCache } from '../counter/loss/events.ts';
import { podState, viewEvent } from '../script-cluster.ts';
import { idOf, ipOf, ranges, victim } from '../script-plan.ts';
import { at, indexedFault, initial, lossWindowAt, request, runIndexOf } from '../small-index.ts';
import { overlapPlan, passedFinding } from '../structure/bare-index.ts';

/** A history is a text with one request each second. */
const requests: Record<string, Partial<Operation>> = {
  '.': {}, // processed or heard at once
  w: {}, // a job that waits for the next "."
  L: {}, // a job that Redis lost
  P: {}, // a job that Redis lost after it was processed
  x: { outcome: 'rejected', error: 'CLUSTERDOWN' },
  m: { outcome: 'indeterminate', error: notHeard },
  '?': { outcome: 'indeterminate', error: notReported },
};

interface Options {
  assert?: Partial<Plan['assert']>;
  run?: Partial<RunIndex>;
  events?: RunEvent[];
  without?: RunEvent['kind'];
  each?: Partial<Operation>;
  windows?: LossWindow[];
}

const fault = indexedFault({
  beginUs: 1e6,
  injectedUs: 1e6,
  targets: [{ ...victim, nodeId: 'n' }],
});
const withFault = (change): Options => ({ run: { faults: [{ ...fault, ...change }] } });
/** The first fault is released at 2 s, and the second begins at `second`. */
const twoFaults = (second: number): Options => ({
  run: {
    faults: [
      { ...fault, releasedUs: 2e6, endUs: second * 1e6 },
      { ...fault, id: 'f2', beginUs: second * 1e6 },
    ],
  },
});
const withHole: Options = { run: { historyIncomplete: 'a hole' } };
const noBudget: Options = { assert: { outageBudgetMs: null } };
const report = (second: number, change = {}) =>
  at(second * 1000, { kind: 'deliveries', instance: 'app', first: 0, jobs: [], ...change });

/** The outage budget is 5 s. The consumers get another 10 s after the load. */
function judged(workload: Plan['load']['workload'], history: string, options: Options = {}) {
  const secondsOf = (letters: RegExp) => [...history.matchAll(letters)].map(({ index }) => index);
  const operations = secondsOf(/\S/g).map((second) =>
    request({
      id: `${second}`,
      startUs: second * 1e6,
      node: workload === 'bullmq' ? null : 'n@here',
      ...requests[history[second]],
      ...options.each,
    }),
  );
  const end = history.length + 10;
  const jobs = secondsOf(/[.Pw]/g).flatMap((second) => {
    const done = history[second] === 'w' ? history.indexOf('.', second) : second;
    return done < 0 ? [] : [[`${second}`, (end - done) * 1000]];
  });
  const events = [
    at(0, initial('hits', 100)),
    at(0, { kind: 'clock', offsetUs: 0, errorUs: 0 }),
    at(0, {
      kind: 'ledger',
      key: 'hits',
      owner: 'n',
      offset: 0,
      entries: secondsOf(/[.w]/g).map(String),
      last: true,
    }),
    report(end, { jobs, idleMs: 10_000 }),
  ].filter(({ kind }) => kind !== options.without);
  const run = {
    ...runIndexOf([...events, ...(options.events ?? [])], operations, (plan) => ({
      ...plan,
      load: { ...plan.load, workload, rate: 1 },
      assert: { ...plan.assert, outageBudgetMs: 5000, ...options.assert },
    })),
    historyIncomplete: null,
    faults: [fault],
    ...options.run,
  };
  const analysis = loadCheckerOf(run).analyse(run);
  const result = analysis.check(options.windows ?? [], passedFinding);
  return {
    run,
    ...analysis,
    ...result,
    of: (id: string) => result.findings.find((one) => one.id === id),
  };
}

describe('jobs-processed', () => {
  const window = (change: Partial<LossWindow> = {}): Options => ({
    windows: [lossWindowAt({ fromUs: 1e6, toUs: 2e6, ...change })],
  });
  const processed = (history: string, options?: Options) =>
    judged('queue', history, options).of('jobs-processed');
  const cache = { events: [fullCache()] };
  const anyLoss: Options = { assert: { loss: 'any' } };

  test.each<[string, string, string, Options?]>([
    ['only a rejected job is not processed', 'pass', '.x.'],
    ['there is no load', 'inconclusive', ''],
    ['requests are missing from the history', 'inconclusive', '...', withHole],
    ['processed jobs share an id', 'inconclusive', '...', { each: { id: '0' } }],
    ['a job stays in Redis', 'fail', '..w'],
    ['a job may have stayed in an unread queue', 'inconclusive', '..w', { without: 'ledger' }],
    ['a job is lost in the window', 'pass', '.L..', window()],
    ['a job is lost after the window', 'fail', '...L', window()],
    [
      'another server acknowledged the lost job',
      'fail',
      '.L..',
      { ...window(), each: { node: 'm@there' } },
    ],
    ['the clocks were never compared', 'inconclusive', '.L..', { ...window(), without: 'clock' }],
    ['a full cache loses the whole queue', 'inconclusive', 'LL.', cache],
    ['it does so under --loss any', 'pass', 'LL.', { ...cache, ...anyLoss }],
    ['a full cache loses only later jobs', 'fail', '.L.', cache],
    ['a full cache acknowledged no job', 'pass', 'xx', cache],
    [
      'the fault emptied the cache',
      'fail',
      'LL.',
      { events: [fullCache(), fullCache({ stage: 'after', keys: 1 })] },
    ],
    ['a server with room loses the whole queue', 'fail', 'LL.'],
  ])('%s: %s', (_, verdict, history, options) => {
    expect(processed(history, options)?.verdict).toBe(verdict);
  });

  const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
  const cluster = [0, 1, 2, 3, 4, 5].flatMap((index) => [
    at(0, { kind: 'pod', part: 'redis', pod: podState(index, ipOf(0)) }),
    at(0, viewEvent(index, 0, now)),
  ]);
  const [target] = fault.targets;
  test.each<[string, string, Options]>([
    [
      "the queue's master was one of several victims",
      'pass',
      { run: { faults: [indexedFault(), { ...fault, targets: [victim, target] }] } },
    ],
    ['the window had ended', 'fail', window({ fromUs: 0, toUs: 1 })],
    ["the window is another server's", 'fail', window({ node: 'm' })],
    ['the victim was a replica', 'fail', withFault({ targets: [{ ...target, role: 'slave' }] })],
    [
      'the victim had another shard',
      'fail',
      withFault({ targets: [{ ...target, slots: [ranges[1]] }] }),
    ],
    [
      "an earlier master's window had ended",
      'pass',
      {
        ...withFault({ targets: [victim, target] }),
        windows: [lossWindowAt({ node: victim.nodeId }), ...window().windows],
      },
    ],
    ['a stall cost its master the role', 'pass', { events: cluster, ...window({ node: idOf(0) }) }],
    [
      'a stall cost another master the role',
      'fail',
      { events: cluster, ...window({ node: idOf(1) }) },
    ],
  ])('BullMQ loses a job, and %s: %s', (_, verdict, options) => {
    expect(judged('bullmq', '.L.', { ...window(), ...options }).of('jobs-processed')?.verdict).toBe(
      verdict,
    );
  });

  test('a waiting job is in doubt only if deliveries are missing, or the host stalled in the wait', () => {
    expect(processed('..w')).not.toHaveProperty('missingEvidence');
    expect(processed('..w')?.dependsOnHost).toMatchObject([
      { period: { fromUs: 3e6, toUs: 13e6 } },
    ]);
    expect(processed('..w', { without: 'deliveries' })).toHaveProperty('missingEvidence');
    expect(processed('..w', { without: 'deliveries' })).not.toHaveProperty('dependsOnHost');
  });

  test.each([
    ['a failure', {}],
    ['a loss in the window', window()],
    ['--loss any', anyLoss],
  ])('%s mentions processed jobs only if some were lost', (_, options) => {
    expect(JSON.stringify(processed('.PL.', options))).toContain('1 of the lost jobs had been');
    expect(JSON.stringify(processed('.LL.', options))).not.toContain('of the lost jobs');
  });

  test('--loss any is declared only if a job was lost', () => {
    expect(['.L.', '...'].map((history) => processed(history, anyLoss)?.dataLoss)).toEqual([
      'allowed',
      undefined,
    ]);
  });

  test('a job that a replica had copied is not excused by the window', () => {
    const copied = window({ copiedAt: () => ({ copied: 'yes', by: 'redis-3' }) });
    expect(processed('.L.L', copied)?.symptoms).toMatchObject([
      { copied: true },
      { copied: false },
    ]);
  });
});

test.each([
  [
    'follow each other',
    [report(1, { jobs: [['a', 0]] }), report(2, { first: 1, idleMs: 0 })],
    [],
    null,
  ],
  [
    'skip a delivery',
    [report(1), report(2, { first: 1, idleMs: 0 })],
    [[1e6, 2e6]],
    'not recorded',
  ],
  [
    'come from two processes',
    [report(1), report(2, { instance: 'new', idleMs: 0 })],
    [[1e6, 2e6]],
    'restarted',
  ],
  ['end before the load', [report(1)], [[1e6, Infinity]], 'not read after the load'],
])("what is unobserved if the app's reports %s", (_, events, spans, words) => {
  const { unobserved, incomplete } = deliveriesOf(runIndexOf(events));
  expect(unobserved.map(({ fromUs, toUs }) => [fromUs, toUs])).toEqual(spans);
  expect(incomplete).toEqual(words && expect.stringContaining(words));
});

test('neither a redelivery nor a foreign job shows that a consumer works', () => {
  const run = runIndexOf(
    [
      report(3, {
        jobs: [
          ['a', 2000],
          ['a', 1000],
          ['foreign', 0],
        ],
      }),
    ],
    [request()],
  );
  expect([...deliveriesOf(run).processedUs('hits')]).toEqual([1e6]);
});

describe('consumers-resume', () => {
  const allServers = { ...noBudget, ...withFault({ name: 'all-delete' }) };
  const restartAt = (second: number) => ({ events: [report(second, { instance: 'old' })] });

  test.each<[string, string, string, Options?]>([
    ['a pause is within the budget', 'pass', '..www...'],
    ['a pause exceeds the budget', 'fail', '..wwwwwww...'],
    ['no job could be added during the pause', 'pass', '..xxxxxxx...'],
    ['jobs were added for 2 s around an outage', 'pass', '..wxxxxxxww...'],
    ['a shorter pause exceeds the budget after a long outage', 'fail', '..xxxxxxxxxx..wwwwwww..'],
    ['the last jobs still wait 10 s after the load', 'fail', '..wwwww'],
    ['the outage lasts to the end', 'inconclusive', '..xxxxxxx'],
    ['the load ends within the slack and two requests', 'pass', '..xxxx'],
    ['the last request is rejected', 'pass', '....x'],
    ['the app restarts early in the pause', 'inconclusive', '..wwwwwww...', restartAt(3)],
    ['the app restarts after the load', 'pass', '....', restartAt(5)],
    ['there is no load', 'inconclusive', ''],
    ['a pause of 15 s follows a failover', 'fail', `..${'w'.repeat(14)}..`, noBudget],
    [
      'a pause of 15 s follows a fault without a budget',
      'pass',
      `..${'w'.repeat(14)}..`,
      allServers,
    ],
    ['a pause of 18 s follows such a fault', 'fail', `..${'w'.repeat(17)}..`, allServers],
    ['jobs were added for only 7 s of that pause', 'pass', '..xxxxxxxxxxwwwwwwww..', allServers],
  ])('%s: %s', (_, verdict, history, options) => {
    expect(judged('queue', history, options).of('consumers-resume')?.verdict).toBe(verdict);
  });

  // biome-ignore format: one case in each line
  test.each([
    ['master-delete', true],
    ['all-delete', false],
  ])('an unknown node timeout puts a long pause after %s in doubt: %s', (name, isInDoubt) => {
    const run = { ...withFault({ name }).run, timingKnown: false };
    const found = judged('queue', `..${'w'.repeat(20)}..`, { ...noBudget, run }).of('consumers-resume');
    expect([found.verdict, 'missingEvidence' in found]).toEqual(['fail', isInDoubt]);
  });

  test('a pause at the end of the load passes only if a job is processed after it', () => {
    const verdict = (history: string) =>
      judged('queue', history, { assert: { outageBudgetMs: 60_000 } }).of('consumers-resume')
        ?.verdict;
    expect(['..wwwwww.', '..wwwwwww'].map(verdict)).toEqual(['pass', 'inconclusive']);
  });

  test('an open pause is put down to Redis only if no job could be added', () => {
    const unanswered = (history: string) =>
      judged('queue', history).of('consumers-resume')?.unanswered;
    expect(['..xxxxxxx', '..wxxxxxx'].map(unanswered)).toEqual([true, undefined]);
  });

  test('a restart of the app before a fault leaves that fault judged', () => {
    const events = [report(1, { instance: 'old' }), report(2)];
    const { findings } = judged('queue', '........', { ...twoFaults(4), events });
    expect(findings.slice(1).map(({ verdict }) => verdict)).toEqual(['inconclusive', 'pass']);
  });

  test.each<[string, string, object[], Options?]>([
    ['an outage that leaves no job waiting', '..xxx', [{ consumerPauseMs: 3000, unprocessed: 0 }]],
    ['a pause that ends', '..ww...', [{ consumerPauseMs: 3000, unprocessed: 0 }]],
    [
      'jobs that wait until the last report',
      '..www',
      [{ consumerPauseMs: 14_000, unprocessed: 3 }],
    ],
    [
      'an unread queue',
      '..www',
      [{ consumerPauseMs: 14_000, unprocessed: 0 }],
      { without: 'ledger' },
    ],
    ['a restart after the load', '..www', [{ consumerPauseMs: 3000 }], restartAt(6)],
    ['a restart during the fault', '..www', [{}], restartAt(2)],
    [
      'two faults',
      '..wwwww',
      [
        { consumerPauseMs: 3000, unprocessed: 2 },
        { consumerPauseMs: 13_000, unprocessed: 3 },
      ],
      twoFaults(4),
    ],
    ['no load', '', [{}]],
  ])("each fault's figures with %s", (_, history, figures, options) => {
    const { run, consumers } = judged('queue', history, options);
    expect(run.faults.map(consumers)).toEqual(figures);
  });
});

describe("a queue's totals", () => {
  test.each<[string, boolean, Options]>([
    ['everything was read', true, {}],
    ['requests are missing', false, withHole],
    ['two jobs share an id', false, { each: { id: '0' } }],
    ['a second queue is unread', false, { events: [at(0, initial('other', 200))] }],
  ])('are exact if %s: %s', (_, isExact, options) => {
    const { totals, knowsAllLosses, findings } = judged('queue', '...', options);
    expect([totals().lostExact, knowsAllLosses(findings)]).toEqual([isExact, isExact]);
  });

  test('know every loss although the consumers are in doubt', () => {
    const { knowsAllLosses, findings } = judged('queue', '..xxxxxxx');
    expect(knowsAllLosses(findings)).toBe(true);
  });

  test('have a longest pause only with a load and all its deliveries', () => {
    const pauseMs = (history: string, options?: Options) =>
      judged('queue', history, options).totals().jobs?.longestPauseMs;
    expect([pauseMs('.ww..'), pauseMs(''), pauseMs('.ww..', { without: 'deliveries' })]).toEqual([
      3000,
      null,
      null,
    ]);
  });

  test.each([
    ['during the first fault', 'f1', '.L....'],
    ['after its release', 'f2', '...L..'],
    ['during the second fault', 'f2', '.....L'],
  ])('put a job that was added %s down to %s', (_, id, history) => {
    expect([...judged('queue', history, twoFaults(4)).rollbacks]).toMatchObject([{ id }]);
  });

  test('name the lost jobs and the first waiting one for jobs-processed alone', () => {
    const { witnesses } = judged('queue', '.Lww');
    expect([witnesses('jobs-processed'), witnesses('data-kept')]).toEqual([[1, 2], []]);
  });
});

describe('subscribers-resume', () => {
  const heard = (history: string, options?: Options) =>
    judged('pubsub', history, options).of('subscribers-resume');
  const deafAfterOutage = '..xxxxmmmmm..';
  const overlapping = {
    plan: {
      ...overlapPlan,
      load: { ...overlapPlan.load, workload: 'pubsub' },
      assert: { loss: 'window', outageBudgetMs: 5000 },
    },
    faults: [fault, { ...fault, id: 'f2', name: 'shard-delete' }],
  } as const;

  test.each<[string, string, string, Options?]>([
    ['a silence is within the budget', 'pass', '..mmm..'],
    ['a long silence has 4 s of missed messages', 'fail', deafAfterOutage],
    ['a long silence has 3 s of missed messages', 'pass', '..xxxxmmmmx..'],
    ['missed messages alternate with refusals', 'pass', '..mxmxmxmxmxm..'],
    [
      'the 4 s follow a fault without a failover',
      'pass',
      deafAfterOutage,
      withFault({ name: 'shard-delete' }),
    ],
    ['such a fault overlaps a failover', 'pass', deafAfterOutage, { run: overlapping }],
    ['6 s follow such a fault', 'fail', '..mmmmmmm..', withFault({ name: 'shard-delete' })],
    ['the silence belongs to the next fault', 'pass', '....mmmmmmm..', twoFaults(3)],
    ['the last 4 s are silent', 'inconclusive', '..xxxx'],
    ['the last 2 s are silent', 'pass', '..xx'],
    ['a lost generator did not report the last 4 s', 'pass', '..????'],
    ['nothing was heard since the fault', 'inconclusive', '.x'],
  ])('%s: %s', (_, verdict, history, options) => {
    expect(heard(history, options)?.verdict).toBe(verdict);
  });

  test("a lone server's outage does not count against its subscriber", () => {
    const timing = { ...runIndexOf([]).timing, promotion: null };
    expect(heard(deafAfterOutage, { run: { timing } })?.verdict).toBe('pass');
  });

  test.each(['...', deafAfterOutage])('%s is in doubt only if requests are missing', (history) => {
    expect(heard(history)).not.toHaveProperty('missingEvidence');
    expect(heard(history, withHole)?.missingEvidence).toBe('a hole');
  });

  test('a failure is in doubt if the budget is a guess', () => {
    expect(
      heard(`..${'m'.repeat(20)}.`, { ...noBudget, run: { timingKnown: false } }),
    ).toHaveProperty('missingEvidence');
  });

  test('a refused message is not a missed one', () => {
    const { of, totals } = judged('pubsub', '..xmm.');
    expect(of('subscribers-resume')?.observed).toContain('2 of 4 published messages');
    expect(totals().missedMessages).toBe(2);
  });
});

test.each(['queue', 'pubsub'] as const)(
  '%s: a fault that was never injected has no finding',
  (workload) => {
    const { findings } = judged(workload, '...', withFault({ injectedUs: null }));
    expect(findings.filter(({ faultId }) => faultId)).toEqual([]);
  },
);
