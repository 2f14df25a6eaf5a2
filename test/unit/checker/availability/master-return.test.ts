import { describe, expect, test } from 'vitest';
import { masterReturn, wasRaceSeen } from '../../../../src/checker/availability/master-return.ts';
import { budgetOf } from '../../../../src/checker/availability/outage/budget.ts';
import { beyondTheRun } from '../../../../src/report/text/projection-text.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import { sentinelTiming } from '../../../../src/topology/replication/timing.ts';
import { listOf } from '../../topology/listed-faults.ts';
import { podOf, serverView, worldOf } from '../../topology/replication-world.ts';
import { plan } from '../script-plan.ts';
import { at, indexedFault, noMoments, runIndexOf } from '../small-index.ts';

const elected = { failedUs: 12e6, promotedUs: 12.3e6, switchedUs: 13e6 };
const noElection = { failedUs: null, promotedUs: null, switchedUs: null };

/** The master is killed at 10 s. */
function returned(atMs, moments, { silenceMs = 1500, name = 'process-kill', runId = 'new' } = {}) {
  const old = serverView(0, null);
  const events = [at(atMs, { kind: 'view', view: { ...old, server: { ...old.server, runId } } })];
  const run = {
    events,
    faultList: listOf(plan),
    timing: sentinelTiming({ silenceMs, known: true }),
  };
  const fault = indexedFault({ name, before: worldOf(0) });
  return masterReturn(run, fault, { pod: old.pod, uid: old.uid, role: 'master' }, moments);
}

test.each([
  [10_500, 'before-election', noElection],
  [10_500, 'before-election', elected],
  [11_400, 'during-election', elected],
  [12_800, 'during-election', elected],
  [12_800, 'during-election', { ...noElection, failedUs: 12e6 }],
  [13_100, 'after-election', elected],
])('an answer at %d ms is %s', (atMs, when, moments) => {
  expect(returned(atMs, moments)).toMatchObject({ when, afterMs: atMs - 10_000, asMaster: true });
});

test('only a new process after a kill or a deletion is a return', () => {
  expect(returned(10_500, elected, { runId: 'run-0' })).toBeNull();
  expect(returned(10_500, elected, { name: 'node-stop' })).toBeNull();
});

test.each([
  ['is a master when the Sentinels declare it down', true, 10_500, null, 12e6],
  ['is back before they notice', false, 10_500, null, null],
  ['is back as a replica', false, 10_500, 1, 12e6],
  ['waits until their election has failed', false, 30_000, null, 12e6],
])(
  'in a rollout without a promotion, the master %s, so the race is open: %s',
  (_, isOpen, atMs, master, failedUs) => {
    const old = serverView(0, master);
    const view = { ...old, server: { ...old.server, runId: 'new' } };
    const fault = indexedFault({ name: 'rolling-restart', before: worldOf(0) });
    const run = { ...runIndexOf([]), events: [at(atMs, { kind: 'view', view })], faults: [fault] };
    const target = { pod: old.pod, uid: old.uid, role: 'master' };
    expect(wasRaceSeen(run, fault, target, { ...noElection, failedUs })).toBe(isOpen);
  },
);

test('the result calls the race open only with a short detection time', () => {
  const lines = (silenceMs) =>
    beyondTheRun({ faults: [{ id: 'f1', return: returned(10_500, noElection, { silenceMs }) }] })[0]
      .lines;
  const sentence = 'the master returned before any election (after 500ms)';
  expect(lines(30_000)).toEqual([sentence]);
  expect(lines(1500)).toEqual([
    sentence,
    expect.stringMatching(/^the race is open.*return: during-election/),
  ]);
});

test('the result says when the master missed the time of its step', () => {
  const late = { ...returned(14_000, elected), planned: 'during-election' };
  expect(beyondTheRun({ faults: [{ id: 'f1', return: late }] })[0].lines[0]).toContain(
    'after the election, although the step has return: during-election',
  );
});

test.each([null, 2000])(
  'a budget of %s grows by the time that the step kept the master down',
  (outageBudgetMs) => {
    const run = runIndexOf([], [], (one) => ({
      ...one,
      assert: { ...one.assert, outageBudgetMs },
    }));
    const budget = (more) => {
      const fault = indexedFault({ name: 'process-kill', ...more });
      return budgetOf({ ...run, faults: [fault] }, fault, noMoments);
    };
    expect(budget({ keptDownMs: 2500 }) - budget({})).toBe(2500);
  },
);

describe('a deletion that is aimed at the election', () => {
  const view = (ms, one) => at(ms, { kind: 'view', view: one });
  const anew = (master) => {
    const old = serverView(0, master);
    return { ...old, uid: 'new', server: { ...old.server, runId: 'new' } };
  };
  const started = (ms) =>
    at(ms, { kind: 'pod', pod: podOf(0, { uid: 'new', containers: [{ state: 'running' }] }) });

  /** The master is deleted at 10 s, and redis-1 is promoted at 12.3 s. */
  function aimed(
    events,
    { moments = elected, keptDownMs = 1000, stoppedMs = 10_100, later = [] } = {},
  ) {
    const before = worldOf(0);
    const expectation = sentinelTopology.expect(before);
    const targets = sentinelTopology.targets(before).filter(({ role }) => role === 'master');
    const fault = indexedFault({
      return: 'during-election',
      targets,
      before,
      expectation,
      keptDownMs,
    });
    const all = [
      view(0, serverView(1, 0)),
      view(stoppedMs, { ...serverView(0, null), status: 'unreachable', server: null }),
      ...(moments.promotedUs ? [view(12_300, serverView(1, null))] : []),
      ...events,
    ].sort((a, b) => a.atUs - b.atUs);
    const timing = sentinelTiming({ silenceMs: 2000, known: true });
    const faults = [fault, ...later.map((one) => ({ ...one, targets }))];
    const run = { ...runIndexOf([]), events: all, timing, topology: sentinelTopology, faults };
    return masterReturn(run, fault, targets[0], moments);
  }

  test.each([
    ['hit', 'answers during the election', [view(12_200, anew(null))], {}],
    ['missed', 'answers long before it', [view(10_600, anew(null))], {}],
    ['missed', 'prevents it', [view(11_900, anew(null))], { moments: noElection }],
    [
      'missed',
      'has it aborted',
      [view(12_200, anew(null))],
      { moments: { ...noElection, failedUs: 12e6 } },
    ],
    ['waited', 'starts in time and waits', [started(12_000), view(14_000, anew(1))], {}],
    ['missed', 'starts in time and is only slow', [started(12_000), view(14_000, anew(null))], {}],
    ['missed', 'starts late', [started(13_500), view(14_000, anew(1))], {}],
    [
      'too-slow',
      'starts late without any hold',
      [started(13_500), view(14_000, anew(1))],
      { keptDownMs: 0 },
    ],
    ['handover', 'had handed over', [view(14_000, anew(1))], { stoppedMs: 13_000 }],
  ])('is %s if the server %s', (aim, _, events, how) => {
    expect(aimed(events, how)).toMatchObject({ planned: 'during-election', aim });
  });

  /** A further deletion at 110 s, whose pod is created and answers at these times after it. */
  function further(createdMs, answerMs, promotedMs) {
    const back = { ...anew(promotedMs ? 1 : null), uid: 'next' };
    const events = [
      at(110_000 + createdMs, { kind: 'pod', pod: podOf(0, { uid: 'next' }) }),
      view(110_000 + answerMs, back),
      ...(promotedMs ? [view(110_000 + promotedMs, serverView(1, null))] : []),
    ];
    const before = worldOf(0);
    const expectation = sentinelTopology.expect(before);
    const span = { id: 'f2', beginUs: 110e6, injectedUs: 110e6, endUs: 200e6 };
    return { events, fault: indexedFault({ ...span, before, expectation }) };
  }

  test.each([
    ['missed', 'takes as long after a promotion', further(10_000, 12_000, 3000)],
    ['missed', 'sleeps as long and then stays the master', further(100, 2100, null)],
    ['waited', 'is quick after a promotion', further(10_000, 10_600, 3000)],
    ['waited', 'outwaits the election from its earliest start', further(100, 4000, 3000)],
  ])('is %s if a later start %s', (aim, _, later) => {
    const events = [started(12_000), view(14_000, anew(1)), ...later.events];
    expect(aimed(events, { later: [later.fault] }).aim).toBe(aim);
  });

  test('leaves the race open only after a second master', () => {
    expect(aimed([view(14_000, anew(null)), view(24_000, anew(1))]).isRaceOpen).toBe(true);
    expect(aimed([view(14_000, anew(1))]).isRaceOpen).toBe(false);
  });
});
