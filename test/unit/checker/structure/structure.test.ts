import { describe, expect, test } from 'vitest';
import { judgeStructure } from '../../../../src/checker/structure/structure.ts';
import type { ViolationSpan } from '../../../../src/checker/structure/violation-spans.ts';
import type { CheckId } from '../../../../src/model/verdict/finding.ts';
import type { CheckViolation } from '../../../../src/topology/state.ts';
import { violationText } from '../../../../src/topology/violation-text/violation-text.ts';

/**
 * Goal: every limit in time of the structural checks, to the microsecond. Method: hand-made stretches
 * against a deadline of 60 s, 10 s of health that are needed, and a node timeout of 5 s.
 */
const violation = (
  code: CheckViolation['code'],
  text = `${code} of redis-1`,
  check: CheckViolation['check'] = 'slots-covered',
): CheckViolation => ({
  check,
  code,
  pod: text.split(' ').at(-1) ?? null,
  violation:
    code === 'own-address'
      ? { kind: 'own-address', pod: text, own: 'old:1', right: ['new:1'] }
      : { kind: 'pod-missing', pod: text },
});
/** What people read of one. */
const words = (text: string) => `there is no live pod ${text}`;
const sl = violation('slot-coverage');
const unseen = (pod = 'redis-1') =>
  violation('no-answer', `no view of ${pod}`, 'topology-converged');
const notReady = violation('not-ready', 'not ready: redis-1', 'topology-converged');
const gone = violation('pod-down', 'no live redis-1', 'topology-converged');

/** `[until in seconds, what is wrong]`, without a gap. */
type Part = readonly [untilS: number, ...violation: readonly CheckViolation[]];
const stretchesOf = (parts: readonly Part[], blind = false): ViolationSpan[] =>
  parts.map(([untilS, ...violations], index) => ({
    fromUs: (parts[index - 1]?.[0] ?? 0) * 1e6,
    toUs: untilS * 1e6,
    violations,
    blind,
  }));
const patience = {
  baseUs: 0,
  deadlineUs: 60e6,
  neededUs: 10e6,
  relapseUs: 5e6,
  stalls: [],
  contentUs: 60e6,
};
const judged = (parts: readonly Part[], id: CheckId = 'slots-covered', blind = false) =>
  judgeStructure(id, stretchesOf(parts, blind), patience);

describe('a server that loads its data after a check was stable', () => {
  const loading: CheckViolation = {
    ...unseen(),
    violation: { kind: 'no-answer', server: 'redis-1', status: 'loading', error: null },
  };
  const syncing = violation('slot-coverage', 'link of redis-1', 'replication-restored');
  test('is still recovering while the set-up has not yet been healthy', () => {
    expect(judged([[25, syncing], [32, loading, gone], [60]])).toMatchObject({
      verdict: 'pass',
      observed: 'healthy after 0ms',
    });
  });
  test('may block right before the load, but not without one', () => {
    const blocked: CheckViolation = {
      ...unseen(),
      violation: { kind: 'unreachable', server: 'redis-1', ready: false, error: 'timeout' },
    };
    expect(judged([[25, syncing], [30, blocked], [35, loading], [60]]).verdict).toBe('pass');
    expect(judged([[25, syncing], [30, blocked], [35, syncing], [60]]).verdict).toBe(
      'inconclusive',
    );
  });
  test('is unobserved time once the set-up was healthy, or if it never becomes healthy', () => {
    expect(judged([[25], [32, loading, gone], [60]]).verdict).toBe('inconclusive');
    expect(
      judged([
        [25, syncing],
        [60, loading, gone],
      ]).verdict,
    ).toBe('inconclusive');
  });
  test('excuses neither a violation nor another pod that does not answer', () => {
    expect(judged([[25, syncing], [32, loading, sl], [60]]).verdict).toBe('fail');
    expect(judged([[25, syncing], [32, loading, unseen('redis-2')], [60]]).verdict).toBe(
      'inconclusive',
    );
  });
});

describe('a relapse during a severe host stall', () => {
  const still = { ...patience, stalls: [{ fromUs: 25e6, toUs: 45e6, share: 0.8 }] };
  const starved = (id: CheckId, ...violation: readonly CheckViolation[]) =>
    judgeStructure(id, stretchesOf([[25], [60, ...violation]]), still).verdict;
  test('is inconclusive, however much time was left of it', () => {
    expect(judged([[25], [60, sl]]).verdict).toBe('fail');
    expect(starved('slots-covered', sl)).toBe('inconclusive');
    expect(judged([[25], [60, notReady]], 'topology-converged').verdict).toBe('fail');
    expect(starved('topology-converged', notReady)).toBe('inconclusive');
  });
  test('but not two owners, nor an address that is wrong', () => {
    expect(starved('slots-covered', { ...sl, contradiction: true })).toBe('fail');
    expect(starved('slots-covered', sl, { ...sl, contradiction: true })).toBe('fail');
    expect(starved('ip-rewrite', violation('own-address', 'redis-1', 'ip-rewrite'))).toBe('fail');
  });
  test('nor a peer that has the wrong address which a server still announces', () => {
    const right = ['new:1'];
    const own = {
      ...violation('own-address', 'redis-1', 'ip-rewrite'),
      violation: { kind: 'own-address', pod: 'redis-1', own: 'old:1', right },
    };
    const node = { id: 'a', pod: 'redis-1' };
    const peer = (address: string) => ({
      ...violation('peer-address', 'redis-2', 'topology-converged'),
      violation: { kind: 'peer-address', pod: 'redis-2', node, address, right },
    });
    expect(starved('topology-converged', own, peer('old:1'))).toBe('fail');
    expect(starved('topology-converged', peer('old:1'))).toBe('inconclusive');
    expect(starved('topology-converged', own, peer('other:1'))).toBe('inconclusive');
    expect(starved('slots-covered', own, sl)).toBe('inconclusive');
  });
  test('nor one that came after the machine ran again', () => {
    const earlier = { ...patience, stalls: [{ fromUs: 0, toUs: 20e6, share: 1 }] };
    const later = (id: CheckId, violation: CheckViolation) =>
      judgeStructure(id, stretchesOf([[25], [60, violation]]), earlier).verdict;
    expect(later('slots-covered', sl)).toBe('fail');
    expect(later('topology-converged', notReady)).toBe('fail');
  });
  test('a short host stall only takes its own time off', () => {
    const brief = { ...patience, stalls: [{ fromUs: 21e6, toUs: 22e6, share: 1 }] };
    const until = (untilS: number, id: CheckId, ...violation: readonly CheckViolation[]) =>
      judgeStructure(id, stretchesOf([[20], [untilS, ...violation]]), brief).verdict;
    expect(until(26, 'slots-covered', sl)).toBe('fail');
    expect(until(25.9, 'slots-covered', sl)).toBe('inconclusive');
    expect(until(26, 'topology-converged', notReady)).toBe('fail');
    expect(until(25.9, 'topology-converged', notReady)).toBe('inconclusive');
    // but not off an address that is wrong
    const own = [
      violation('own-address', 'own', 'ip-rewrite'),
      violation('peer-address', 'a', 'ip-rewrite'),
    ];
    expect(until(25.9, 'ip-rewrite', ...own)).toBe('fail');
    expect(until(23, 'ip-rewrite', ...own)).toBe('inconclusive');
  });
});

test('a duplicate Sentinel entry fails at the deadline, whatever the stalls', () => {
  const listedTwice: CheckViolation['violation'] = {
    kind: 'listed-twice',
    sentinel: 's',
    name: 'm',
    pod: 'redis-0',
    addresses: ['x:1', 'y:1'],
  };
  const busy = { ...patience, deadlineUs: 200e6 };
  const after = (...parts: readonly Part[]) =>
    judgeStructure('no-ghosts', stretchesOf(parts), busy).verdict;
  const ghost = violation('stale-entries', 'redis-0', 'no-ghosts');
  const twice = { ...ghost, violation: listedTwice };
  expect(after([60, ghost, twice])).toBe('fail');
  expect(after([59, twice])).toBe('inconclusive');
  expect(after([70, ghost])).toBe('inconclusive');
  // it must have stood for the last ten seconds of the time that a machine with enough CPU has
  expect(after([50, ghost], [70, twice])).toBe('fail');
  expect(after([51, ghost], [70, twice])).toBe('inconclusive');
});

test('a wrong address stays a failure when a poll is missed after the deadline', () => {
  const own = violation('own-address', 'redis-1', 'ip-rewrite');
  const after = (...parts: readonly Part[]) =>
    judgeStructure('ip-rewrite', stretchesOf(parts), { ...patience, deadlineUs: 200e6 }).verdict;
  expect(after([62, own], [65, unseen()], [70, own])).toBe('fail');
  expect(after([62, own], [72, unseen()])).toBe('inconclusive');
  expect(after([58, own], [61, unseen()], [70, own])).toBe('inconclusive');
  expect(after([62, own], [65, unseen()], [66])).toBe('inconclusive');
});

test('an address that goes wrong late fails after a whole deadline, whatever the stalls', () => {
  const own = violation('own-address', 'redis-1', 'ip-rewrite');
  const after = (...parts: readonly Part[]) =>
    judgeStructure('ip-rewrite', stretchesOf(parts), { ...patience, deadlineUs: 200e6 }).verdict;
  expect(after([50, own], [55], [115, own])).toBe('fail');
  expect(after([70, gone], [130, own])).toBe('fail');
  expect(after([70, gone], [129, own])).toBe('inconclusive');
  expect(after([70, gone], [90, own], [100, unseen()], [140, own])).toBe('inconclusive');
  expect(after([70, gone], [140, own], [150])).toBe('pass');
});

test("an upgrade's recovery is timed from its second step", () => {
  const upgrade = { ...patience, deadlineUs: 200e6, contentUs: 200e6, withinMs: 60_000 };
  const observed = (more: object) =>
    judgeStructure('slots-covered', stretchesOf([[83, sl], [99]]), { ...upgrade, ...more })
      .observed;
  expect(observed({ secondStepUs: 80e6 })).toBe('healthy after 3.0s of the second step');
  expect(observed({})).toContain('1m23s (the deadline began when the last pod was replaced)');
});

test('two owners are a contradiction when they stay to the end for a node timeout', () => {
  const until = (untilS: number) =>
    judged([
      [61, sl],
      [untilS, sl, { ...sl, contradiction: true }],
    ]);
  expect(until(66)).toMatchObject({ verdict: 'fail', contradiction: 'sure' });
  expect(until(65.9)).toMatchObject({ verdict: 'fail' });
  expect(until(65.9).contradiction).toBeUndefined();
});

describe('until the check is stable', () => {
  test.each<[name: string, parts: readonly Part[], verdict: string, observed: string]>([
    ['nothing', [], 'inconclusive', 'nothing was observed after the fault'],
    ['healthy for 10 s', [[10]], 'pass', 'healthy after 0ms'],
    [
      'healthy for less',
      [[9.999999]],
      'inconclusive',
      'healthy, but observed for only 10.0s before the run ended',
    ],
    ['begun at the deadline', [[60, sl], [70]], 'pass', 'healthy after 1m0s'],
    [
      'begun after it',
      [[60.000001, sl], [75]],
      'fail',
      'healthy only after 1m0s: there is no live pod slot-coverage of redis-1',
    ],
    [
      'begun before it and not watched for long enough',
      [[55, sl], [62]],
      'inconclusive',
      'healthy, but observed for only 7.0s before the run ended',
    ],
    [
      'begun at it and not watched for long enough',
      [[60, sl], [62]],
      'inconclusive',
      'healthy, but observed for only 2.0s before the run ended',
    ],
    [
      'begun after it and not watched for long enough',
      [[61, sl], [66]],
      'fail',
      'not healthy after 1m6s: there is no live pod slot-coverage of redis-1',
    ],
    [
      'unhealthy and not watched to the deadline',
      [[59.999999, sl]],
      'inconclusive',
      'the run observed only 60.0s, and it was not healthy then',
    ],
    [
      'unhealthy to the deadline',
      [[60, sl]],
      'fail',
      'not healthy after 1m0s: there is no live pod slot-coverage of redis-1',
    ],
    [
      'healthy for too short, then unhealthy',
      [[9], [61, sl]],
      'fail',
      'not healthy after 1m1s: there is no live pod slot-coverage of redis-1',
    ],
    [
      'healthy for too short, then unhealthy for less than the deadline',
      [[9], [59, sl]],
      'inconclusive',
      'the run observed only 59.0s, and it was not healthy then',
    ],
  ])('%s', (_, parts, verdict, observed) => {
    expect(judged(parts)).toMatchObject({ verdict, observed });
  });

  test('what was wrong last is the evidence of a run that ended early', () => {
    const other = violation('slot-coverage', 'slot-coverage of redis-2');
    expect(
      judged([
        [20, other],
        [30, sl, sl],
      ]).evidence,
    ).toEqual([words('slot-coverage of redis-1')]);
  });

  test('caps evidence at 12 distinct lines', () => {
    const many = Array.from({ length: 13 }, (_, index) =>
      violation('slot-coverage', `slot-coverage of redis-${index}`),
    );
    expect(judged([[60, ...many]]).evidence).toEqual(
      many.slice(0, 12).map(({ violation }) => violationText(violation)),
    );
  });

  test('only what stands in the last ten seconds before the deadline is its failure', () => {
    const hidden = 'not healthy after 1m10s: not every pod answered';
    expect(
      judged([
        [50, sl],
        [70, unseen()],
      ]),
    ).toMatchObject({
      verdict: 'inconclusive',
      observed: hidden,
      evidence: [words('no view of redis-1')],
    });
    expect(
      judged([
        [50.000001, sl],
        [70, unseen()],
      ]).verdict,
    ).toBe('fail');
    expect(
      judged([
        [60, unseen()],
        [70, sl],
      ]).verdict,
    ).toBe('fail');
    expect(
      judged([
        [60.000001, unseen()],
        [70, sl],
      ]).observed,
    ).toBe(hidden);
  });

  test('a missing or unobserved pod hides every check; another check’s failure hides none', () => {
    expect(judged([[20, gone]]).verdict).toBe('inconclusive');
    expect(judged([[20, unseen()]]).verdict).toBe('inconclusive');
    expect(judged([[20, notReady]]).verdict).toBe('pass');
    expect(judged([[20, violation('own-address', 'own', 'ip-rewrite')]]).verdict).toBe('pass');
    expect(judged([[20, notReady]], 'topology-converged').verdict).toBe('inconclusive');
  });
});

describe('after a stable period', () => {
  const relapse = (...parts: readonly Part[]) => judged([[20], ...parts]);
  test.each<[name: string, parts: readonly Part[], verdict: string]>([
    ['unhealthy for a node timeout', [[25, sl], [60]], 'fail'],
    ['unhealthy for less', [[24.999999, sl], [60]], 'inconclusive'],
    ['unhealthy for 1 s', [[21, sl], [60]], 'pass'],
    ['unhealthy for more than 1 s', [[21.000001, sl], [60]], 'inconclusive'],
    ['unhealthy for 1 s in two parts', [[20.5, sl], [40], [40.5, sl], [60]], 'pass'],
    [
      'unhealthy for more than 1 s in two parts',
      [[20.5, sl], [40], [40.6, sl], [60]],
      'inconclusive',
    ],
    ['unhealthy for a node timeout in two parts', [[23, sl], [40], [42, sl], [60]], 'fail'],
    ['out of sight for 2 s', [[22, unseen()], [60]], 'pass'],
    ['out of sight for more than 2 s', [[22.000001, unseen()], [60]], 'inconclusive'],
    ['out of sight for a node timeout', [[25, unseen()], [60]], 'inconclusive'],
    ['briefly unhealthy and out of sight, 2 s together', [[21, sl], [22, unseen()], [60]], 'pass'],
    ['the same and more', [[21, sl], [22.1, unseen()], [60]], 'inconclusive'],
    ['unhealthy for 1 s, and healthy for 10 s then', [[21, sl], [31]], 'pass'],
    ['unhealthy for 1 s, and healthy for less then', [[21, sl], [30.999999]], 'inconclusive'],
    [
      'unhealthy and out of sight at the end, a node timeout',
      [
        [22, sl],
        [25, unseen()],
      ],
      'fail',
    ],
    [
      'unhealthy and out of sight at the end, less',
      [
        [22, sl],
        [24.9, unseen()],
      ],
      'inconclusive',
    ],
    ['out of sight at the end', [[26, unseen()]], 'inconclusive'],
    ['a pod not there for a node timeout', [[25, gone], [60]], 'inconclusive'],
    ['not ready', [[60, notReady]], 'pass'],
    ['another check’s violation', [[60, violation('own-address', 'own', 'ip-rewrite')]], 'pass'],
  ])('%s', (_, parts, verdict) => {
    expect(relapse(...parts).verdict).toBe(verdict);
  });

  test('reports a relapse’s start, length and end', () => {
    expect(relapse([23, sl], [60])).toEqual({
      verdict: 'inconclusive',
      doubt: 'ambiguous',
      observed:
        'healthy after 0ms, then unhealthy for 3.0s from 20.000 s on, healthy again for the last 37.0s',
      evidence: [words('slot-coverage of redis-1')],
      unanswered: true,
    });
    expect(relapse([22, sl]).observed).toBe(
      'healthy after 0ms, then unhealthy for 2.0s from 20.000 s on, not healthy at the end',
    );
    const text =
      'healthy after 0ms, then unhealthy for 1.0s from 20.000 s on, healthy again for the last 39.0s';
    expect(relapse([21, sl], [60])).toEqual({
      verdict: 'pass',
      observed: text,
      evidence: [],
      note: text,
    });
    expect(relapse([20.076, sl], [60])).toEqual({
      verdict: 'pass',
      observed: expect.stringContaining('unhealthy for 76ms'),
      evidence: [],
    });
    expect(relapse([60, notReady])).toEqual({
      verdict: 'pass',
      observed: 'healthy after 0ms',
      evidence: [],
    });
  });

  test('a pod that is not ready at the end fails from a node timeout on', () => {
    const until = (untilS: number) => judged([[20], [untilS, notReady]], 'topology-converged');
    expect([until(25).verdict, until(24.999999).verdict]).toEqual(['fail', 'pass']);
  });
  test('what is wrong with a pod counts also while it is not ready', () => {
    expect(judged([[20], [26, gone, notReady], [60]], 'topology-converged').verdict).toBe('fail');
  });
  test('a late kubelet probe on an unobserved pod does not fail', () => {
    const late = judged([[20], [26, notReady, unseen()], [60]], 'topology-converged');
    expect(late.verdict).toBe('inconclusive');
  });
});

describe('pods that are unobserved for too long', () => {
  const blinded = (parts: readonly Part[], blind = false) =>
    judged(parts, 'topology-converged', blind);
  test('one and the same pod fails, as Kubernetes calls it ready', () => {
    expect(
      blinded([
        [55, unseen(), unseen('redis-2')],
        [70, unseen()],
      ]),
    ).toEqual({
      verdict: 'fail',
      observed: 'not healthy after 1m10s: there is no live pod no view of redis-1',
      symptoms: [unseen().violation],
      evidence: [words('no view of redis-1')],
    });
  });
  test('are inconclusive when different pods are unreachable in turn', () => {
    expect(
      blinded([
        [55, unseen()],
        [70, unseen('redis-2')],
      ]),
    ).toMatchObject({
      verdict: 'inconclusive',
      observed: 'not healthy after 1m10s: pods were intermittently unreachable for the observer',
      evidence: [words('no view of redis-1'), words('no view of redis-2')],
    });
  });
  test('are inconclusive when no pod is reachable', () => {
    expect(blinded([[70, unseen()]], true)).toMatchObject({
      verdict: 'inconclusive',
      observed: 'not healthy after 1m10s: the observer could reach no pod at all',
      evidence: [words('no view of redis-1')],
    });
  });
  test('a single pod is inconclusive if the observer reached no pod for part of the time', () => {
    const parts = stretchesOf([
      [55, unseen()],
      [70, unseen()],
    ]).map((part, index) => ({ ...part, blind: index === 0 }));
    expect(judgeStructure('topology-converged', parts, patience).verdict).toBe('inconclusive');
  });
  test('another check only says that it could not be asked', () => {
    expect(judged([[70, unseen()]]).observed).toBe(
      'not healthy after 1m10s: not every pod answered',
    );
  });
  test('a pod that is not there fails', () => {
    expect(blinded([[70, gone]])).toMatchObject({
      verdict: 'fail',
      observed: 'not healthy after 1m10s: there is no live pod no live redis-1',
    });
  });
});

describe('a Service that loses the master every 7 s, in a run that ends before its deadline', () => {
  const id = 'endpoint-follows-master';
  const astray: CheckViolation = {
    ...violation('master-service', 'redis-1', id),
    violation: { kind: 'service-astray', service: 'kv', addresses: [], pod: 'redis-1', ips: [] },
  };
  const flaps = (count: number, ...wrong: CheckViolation[]): Part[] =>
    Array.from({ length: count }, (_, at): Part[] => [[7 * at + 5], [7 * at + 7, ...wrong]]).flat();
  const stall = (fromS: number, toS: number) => [
    { fromUs: fromS * 1e6, toUs: toS * 1e6, share: 1 },
  ];
  const judged = (parts: Part[], stalls = stall(0, 0)) =>
    judgeStructure(id, stretchesOf(parts), { ...patience, stalls });

  test('is not charged to another undecided check', () => {
    const deadlines = { ...patience, neededUs: 40e6 };
    const other = (parts: Part[]) => judgeStructure('slots-covered', stretchesOf(parts), deadlines);
    expect(other(flaps(5, astray))).toEqual({ ...other([[35]]), verdict: 'inconclusive' });
  });
  test('fails although the host stalled once', () => {
    expect(judged(flaps(5, astray), stall(1, 2))).toMatchObject({
      verdict: 'fail',
      observed: expect.stringContaining('keeps losing the master, 4 times'),
    });
  });
  test.each([
    ['on a stalled host', flaps(5, astray), stall(0, 35), 'inconclusive'],
    ['after two relapses', flaps(2, astray), [], 'inconclusive'],
    ['while a pod does not answer', flaps(5, astray, unseen()), [], 'inconclusive'],
    ['once it has settled', [...flaps(5, astray), [50] as const], [], 'pass'],
  ])('does not fail %s', (_, parts, stalls, verdict) => {
    expect(judged(parts, stalls).verdict).toBe(verdict);
  });
});
