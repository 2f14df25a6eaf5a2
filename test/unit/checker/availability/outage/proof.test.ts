/** Goal: each piece of evidence that a verdict on an outage needs decides by itself. */

import { describe, expect, test } from 'vitest';
import { faultOutage } from '../../../../../src/checker/availability/fault-account.ts';
import { wholeBudget } from '../../../../../src/checker/availability/outage/allowance.ts';
import {
  refusalIn,
  requestsIn,
} from '../../../../../src/checker/availability/outage/failed-requests.ts';
import { finalPageStates } from '../../../../../src/checker/availability/outage/final-page.ts';
import { judgeOutages } from '../../../../../src/checker/availability/outage/judge-outages.ts';
import { withOpenEnd } from '../../../../../src/checker/availability/outage/open-end.ts';
import { outageFinding } from '../../../../../src/checker/availability/outage/outage.ts';
import { withPersistentErrors } from '../../../../../src/checker/availability/outage/persistent-errors.ts';
import { servedAgain } from '../../../../../src/checker/availability/outage/served-again.ts';
import { unwritableKeys } from '../../../../../src/checker/availability/outage/victim-downtime.ts';
import { applyEvidenceSteps } from '../../../../../src/checker/guards/evidence-steps.ts';
import { sentinelView } from '../../../topology/replication-world.ts';
import {
  event,
  generator,
  heldUntil,
  master,
  pressure,
  replica,
  restart,
  scene,
  span,
  steps,
  times,
  view,
} from '../scene.ts';
import { masterAt, noPromotion, unseenMoments } from '../victim/sentinel-index.ts';
import { passed, refused, served, silent, still } from './requests.ts';

const drain = event(60, 'phase', { name: 'drain', edge: 'begin' });
const counts = (second, errorCounts, pod = 'redis-0') =>
  event(second, 'error-counts', { pod, runId: pod, errorCounts });
const errors = (count, error, second, key = 'hits') => refused(key, error, times(count, second));
const outUntil = (second) => ({ requests: silent('hits', 10, second) });

/** The verdict, or for an inconclusive one its doubt. */
function resultOf(run, finding) {
  const weighed = finding && applyEvidenceSteps(run, finding);
  return weighed && (weighed.verdict === 'inconclusive' ? weighed.doubt : weighed.verdict);
}

describe('an outage from 10 s on, with a budget of 10 s', () => {
  const refusing = (error) => ({
    fault: { after: { probes: new Map([['p', { key: 'p', ok: false, error }]]) } },
  });
  const numbered = { events: [{ ...drain, seq: 1 }] };
  const twoKeys = (until) => ({ requests: [silent('hits', 10, until), silent('k1', 1, 2)] });
  const lostShard = { fault: { name: 'shard-delete' }, budgetMs: 10_000 };
  const unwritable = { fault: heldUntil(18), moments: { promotedUs: 12e6, lastAckUs: 10e6 } };
  const stalled = { ...unwritable, stalls: [still(12, 17)] };
  const election = {
    more: [view(15, sentinelView(1, 1, { configEpoch: 3 }))],
    moments: { promotedUs: 20e6 },
  };
  const answering = (...answers) => ({
    requests: [silent('hits', 10, 19), silent('k1', 1, 2), ...answers],
  });
  // biome-ignore format: one case in each line
  test.each([
    ['ends at 19 s', {}, 'pass'],
    ['has no load', { load: null }, 'unobserved'],
    ['has a load that was cut short', { events: [] }, 'unobserved'],
    ['has a load that was cut short in a later fault', { events: [], next: {} }, 'pass'],
    ['ends, but Redis refuses the observer', refusing('OOM'), 'ambiguous'],
    ['ends, but the observer gets no answer', refusing('timeout'), 'unobserved'],
    ['ends at 21 s', { ...outUntil(21), ...numbered }, 'fail'],
    ['is too long in an incomplete history', { ...outUntil(21), ...numbered, historyIncomplete: 'cut' }, 'unobserved'],
    ['is too long in a report without numbered events', { ...outUntil(21), historyIncomplete: 'cut' }, 'fail'],
    ['is too long by less than the clock error', { ...twoKeys(21), generators: generator({}, 1e6) }, 'unobserved'],
    ['is too long by the clock error and a stall', { ...twoKeys(24), generators: generator({}, 1e6), stalls: [still(12, 15)] }, 'stall'],
    ['is too long by more than the clock error', { ...twoKeys(23), generators: generator({}, 1e6) }, 'fail'],
    ['is too long after a failed election', { ...election, ...twoKeys(21) }, 'election'],
    ['is too long after an election, with a replica among the victims', { ...election, ...outUntil(21), fault: { targets: [master, replica] } }, 'election'],
    ['is too long after an election before the fault', { ...election, ...outUntil(21), fault: { beginUs: 16e6 } }, 'fail'],
    ["is followed by another key's, which no election explains", { ...election, requests: [silent('hits', 10, 21), silent('k1', 30, 45)] }, 'fail'],
    ['ends in a hold that was too short', { fault: heldUntil(20), moments: { promotedUs: 18e6 } }, 'unobserved'],
    ['exceeds a guessed budget', { ...outUntil(21), timingKnown: false }, 'unobserved'],
    ["exceeds the user's budget, whatever the timeout", { ...outUntil(21), timingKnown: false, budgetMs: 10_000 }, 'fail'],
    ['is too long while another key is rate-limited', { requests: [...twoKeys(30).requests, errors(1, 'http-429', 15, 'k1')] }, 'fail'],
    ['is rate-limited, and other requests went unreported', { requests: [silent('hits', 10, 30), errors(1, 'http-429', 15), refused('hits', 'generator-lost', [11, 29])] }, 'ambiguous'],
    ['concerns only a lost shard', { ...lostShard, ...twoKeys(40) }, 'pass'],
    ['concerns a spared shard', { ...lostShard, requests: silent('k1', 10, 40) }, 'fail'],
    ['concerns a key of an unknown shard', { ...lostShard, requests: silent('k1', 10, 40), slotOf: new Map() }, null],
    ['concerns one of two lost shards', { ...lostShard, ...twoKeys(40), fault: { name: 'shard-delete', targets: [master, masterAt(1, { shard: 'b' })] } }, null],
    ['lasts until the release', unwritable, 'fail'],
    ['lasts until the release of two masters', { ...unwritable, fault: { ...heldUntil(18), targets: [master, masterAt(1, { shard: 'b' })] } }, 'fail'],
    ["spares one of the victim's keys", { ...unwritable, ...twoKeys(19), covers: () => true }, 'pass'],
    ['lasts until the release in a report without --away', { ...unwritable, awayMs: 0 }, 'pass'],
    ['outlasts a fault without a hold', { ...unwritable, fault: { releaseUs: 18e6 } }, 'pass'],
    ['ends with a promotion after the release', { ...unwritable, fault: heldUntil(11) }, 'pass'],
    ['has five NOREPLICAS during a stall', { ...stalled, ...answering(errors(5, 'NOREPLICAS', 13)) }, 'fail'],
    ['has them in a brief hold', { ...stalled, fault: heldUntil(14), ...answering(errors(5, 'NOREPLICAS', 13)) }, 'stall'],
    ['has them after the release', { ...stalled, ...answering(errors(5, 'NOREPLICAS', 18.5)) }, 'stall'],
    ['has them on another shard', { ...stalled, ...answering(errors(5, 'NOREPLICAS', 13, 'k1')) }, 'stall'],
    ['has timeouts during a stall', { ...stalled, ...answering(errors(5, 'timeout', 13)) }, 'stall'],
  ])('%s', (_, change, result) => {
    const { run, fault, moments } = scene(outUntil(19), { events: [drain] }, change);
    expect(resultOf(run, outageFinding(run, fault, moments))).toBe(result);
  });

  // biome-ignore format: one case in each line
  test.each([
    ['it ended', {}, 20_000],
    ['only the release ended it', { fault: heldUntil(29), moments: { promotedUs: 15e6 } }, undefined],
    ["another key's outage never ended", { requests: [silent('hits', 10, 30), silent('k1', 45, 61)] }, undefined],
  ])('the budget that would fit if %s', (_, change, neededMs) => {
    const { run, fault, moments } = scene(outUntil(30), change);
    const { verdict, neededBudgetMs } = outageFinding(run, fault, moments);
    expect([verdict, neededBudgetMs]).toEqual(['fail', neededMs]);
  });

  test('a key that nobody asked for is not unwritable', () => {
    const keys = (reportedUntilUs) => {
      const { run, fault } = scene(outUntil(19), { generators: generator({ reportedUntilUs }) });
      return unwritableKeys(run, fault, span(12, 18));
    };
    expect([keys(18e6), keys(13e6)]).toEqual([['hits'], []]);
  });
});

describe('Redis takes writes again at 20 s', () => {
  const joint = { traits: { joint: true } };
  const all = { name: 'all-delete', targets: [master, replica] };
  const flaky = [served('hits', steps(0, 60)), refused('hits', 'http-500', steps(20, 39, 0.5))];
  const openEnded = [served('hits', steps(0, 55)), errors(5, 'timeout', 57)];
  // biome-ignore format: one case in each line
  test.each([
    ['all pods were deleted, and the app is back 14 s later', { fault: all, ...outUntil(34) }, null],
    ['it is back 16 s later, before the replicas', { fault: all, ...outUntil(36), recoveredUs: 50e6 }, 'fail'],
    ['it is back 16 s later', { fault: all, ...outUntil(36) }, 'fail'],
    ['it is never back', { fault: all, ...outUntil(61) }, 'fail'],
    ['it is never back on a stalled host', { fault: all, ...outUntil(61), stalls: [still(30, 40)] }, null],
    ['its generator ends too soon to tell', { fault: all, ...outUntil(61), generators: generator({ reportedUntilUs: 30e6 }) }, null],
    ['a single server has no key of the load', { ...noPromotion, requests: silent('k1', 1, 2) }, null],
    ['a joint group has no budget', { fault: joint, ...outUntil(34) }, null],
    ["a joint group exceeds the user's budget", { fault: joint, ...outUntil(34), budgetMs: 20_000 }, 'fail'],
    ['a joint group is judged with its first fault', { fault: joint, ...outUntil(61), beside: { beginUs: 9e6 } }, null],
    ['another overlapping fault is judged by itself', { ...outUntil(34), beside: { beginUs: 9e6 } }, 'fail'],
    ["the app never finds a joint group's second victim", { fault: { ...joint, targets: [replica] }, ...outUntil(61), beside: joint }, 'fail'],
    ['a joint group keeps a new master from taking writes', { fault: { ...joint, ...heldUntil(19) }, moments: { promotedUs: 12e6, lastAckUs: 10e6 }, ...outUntil(20), budgetMs: 20_000 }, 'pass'],
    ['a single fault does so', { fault: heldUntil(19), moments: { promotedUs: 12e6, lastAckUs: 10e6 }, ...outUntil(20), budgetMs: 20_000 }, 'fail'],
    ['the last fault ends in an outage', { requests: openEnded }, 'ambiguous'],
    ['a joint group ends in an outage', { fault: joint, beside: joint, requests: openEnded, budgetMs: 20_000 }, 'ambiguous'],
    ['a later fault ends in an outage', { beside: {}, requests: openEnded }, 'pass'],
    ['errors end by themselves', { requests: flaky }, 'pass'],
    ["only the run's restart ends them", { requests: flaky, more: [restart(40, 41, { watchedFromUs: 20e6 })] }, 'fail'],
  ])('%s', (_, change, result) => {
    const { run, fault, victims: [first, ...others] } = scene({ events: [drain], moments: { firstAckUs: 20e6 } }, change);
    const victims = [first, ...others.map((one) => ({ ...one, moments: unseenMoments }))];
    expect(resultOf(run, faultOutage(run, { fault, victims, recovery: { recoveredUs: change.recoveredUs ?? 20e6 } }))).toBe(result);
  });
});

describe('40 requests fail between 20 and 60 s', () => {
  const failed = errors(40, 'http-500', 30);
  const alsoEarlier = { requests: [errors(40, 'http-500', 12), failed] };
  const readOnly = { ...alsoEarlier, events: [counts(50, { READONLY: 40 })] };
  const few = { requests: errors(12, 'http-500', 30) };
  // biome-ignore format: one case in each line
  test.each([
    ['Redis counted as many', {}, 'OOM'],
    ['Redis counted less than half', { events: [counts(50, { OOM: 19 })] }, undefined],
    ['Redis counted far more', { events: [counts(50, { OOM: 900 })] }, 'OOM'],
    ['only a few failed, as Redis counted', few, 'OOM'],
    ['only a few failed, and Redis counted far more', { ...few, events: [counts(50, { OOM: 900 })] }, undefined],
    ['the answers name the error', { requests: errors(40, 'MISCONF', 30) }, 'MISCONF'],
    ['one answer names another error', { requests: [failed, errors(1, 'MISCONF', 30)] }, 'OOM'],
    ...['timeout', 'http-429', 'http-503-retry-after', 'generator-late', 'generator-lost'].map((error) => [`they end with ${error}`, { requests: errors(40, error, 30) }, undefined]),
    ['Redis counted such errors while the app worked', { more: [counts(9, { OOM: 4 })] }, undefined],
    ['the app failed then too', { more: [counts(9, { OOM: 4 })], requests: [errors(1, 'http-500', 5), failed] }, 'OOM'],
    ['the count was read after the last fault', { fault: { endUs: 45e6 } }, 'OOM'],
    ['the count was read in the next fault', { fault: { endUs: 45e6 }, next: {} }, undefined],
    ['as many failed during the failover', alsoEarlier, 'OOM'],
    ['as many failed while the fault refused writes', { ...alsoEarlier, fault: { name: 'maxmemory', ...heldUntil(18) } }, undefined],
    ['the failover explains the READONLY', { ...readOnly, fault: { releaseUs: 18e6 } }, undefined],
    ['the server with READONLY was held then', { ...readOnly, fault: { ...heldUntil(18), targets: [master, replica] } }, 'READONLY'],
    ['that server was a held replica', { ...readOnly, fault: { ...heldUntil(18), targets: [{ ...master, role: 'slave' }] } }, undefined],
    ['a running server counted READONLY too', { ...readOnly, fault: heldUntil(18), more: [counts(50, { READONLY: 5 }, 'redis-1')] }, undefined],
  ])('the refusal that explains them if %s', (_, change, error) => {
    const { run, fault } = scene({ requests: failed, events: [counts(50, { OOM: 40 })] }, change);
    expect(refusalIn(run, fault, span(20, 60), 10)?.symptom.error).toBe(error);
  });

  test('before the first fault, the errors of a warm-up explain no later ones', () => {
    const error = (warmUp) => {
      const requests = [errors(warmUp, 'http-500', 1), errors(40, 'http-500', 6)];
      return refusalIn(scene({ requests, events: [counts(9, { OOM: 40 })] }).run, null, span(5, 10))
        ?.symptom.error;
    };
    expect([error(0), error(40)]).toEqual(['OOM', undefined]);
  });

  test('a request that is still open is not counted', () => {
    const { history } = scene({ requests: failed }).run;
    expect([29e6, 30e6].map((byUs) => requestsIn(history, 0, 60e6, byUs).asked)).toEqual([0, 40]);
  });
});

const servedUntil = (second, ...rest) => ({
  requests: [served('hits', steps(0, second)), ...rest],
});
const endingWith = (count, error) => servedUntil(55, errors(count, error, 57));

// biome-ignore format: one case in each line
test.each([
  ['five timeouts', {}, {}, 'ambiguous'],
  ['four timeouts', endingWith(4, 'timeout'), {}, 'pass'],
  ['timeouts in the last second only', servedUntil(59, errors(5, 'timeout', 59.5)), {}, 'pass'],
  ['timeouts of a key that is still served', servedUntil(55, errors(5, 'timeout', 57, 'k1'), served('k1', [60])), {}, 'pass'],
  ['a rate limit', endingWith(5, 'http-429'), {}, 'pass'],
  ['requests that went unreported', endingWith(5, 'generator-lost'), {}, 'pass'],
  ['no known end', { load: null }, {}, 'pass'],
  ["timeouts in the next fault", { next: {} }, {}, 'pass'],
  ['a lost generator', { generators: generator({ unreported: 1 }) }, {}, 'pass'],
  ['OOM', endingWith(30, 'OOM'), {}, 'fail'],
  ['READONLY, as in any failover', endingWith(30, 'READONLY'), {}, 'ambiguous'],
  ['timeouts after an undecided outage', {}, { verdict: 'inconclusive', doubt: 'election' }, 'election'],
  ['timeouts after an unproven pass', {}, { missingEvidence: 'cut', doubt: 'unobserved' }, 'unobserved'],
])('a load that ends with %s', (_, change, earlier, result) => {
  const { run, fault } = scene(endingWith(5, 'timeout'), change);
  expect(resultOf(run, withOpenEnd(run, fault, { ...passed, ...earlier }))).toBe(result);
});

test('refusals at the end replace no failure, and add no finding where none applies', () => {
  const { run, fault } = scene(endingWith(30, 'OOM'));
  const findings = [{ ...passed, verdict: 'fail' }, null];
  expect(findings.map((finding) => withOpenEnd(run, fault, finding))).toEqual(findings);
});

/** Errors beside served requests, at 25, 45 and 55 s unless other moments are given. */
const mixed = (count, error, ok, seconds = [25, 45, 55]) =>
  seconds.flatMap((second) => [errors(count, error, second), served('hits', times(ok, second))]);
const always = [5, 25, 45, 55];

// biome-ignore format: one case in each line
test.each([
  ['is served', {}, 'works'],
  ['saw no fault', { fault: { injectedUs: null } }, undefined],
  ['has a Redis that never recovered', { recoveredUs: null }, undefined],
  ['has a key that was first served after the fault', servedUntil(60, served('k1', [30])), 'works'],
  ['has a key that was last served before the recovery', servedUntil(60, served('k1', [5])), 'unknown'],
  ['has just begun to get OOM', endingWith(30, 'OOM'), 'fails'],
  ['gets timeouts in its last second', servedUntil(59, errors(31, 'timeout', 59.5)), 'works'],
  ['is rate-limited in its last second', servedUntil(59, errors(31, 'http-429', 59.5)), 'works'],
  ['gets errors in its last second', servedUntil(59, errors(31, 'http-500', 59.5)), 'unknown'],
  ['gets as many 503 as before the fault', servedUntil(60, ...mixed(10, 'http-503', 0, always)), 'unknown'],
])('the final state of a page that %s', (_, { recoveredUs = 20e6, ...change }, state) => {
  const { run, fault } = scene(servedUntil(60), change);
  expect(finalPageStates(run, [{ fault, recovery: { recoveredUs } }])[0]?.state).toBe(state);
});

const busy = { events: [pressure(50)] };
const confirmed = { events: [counts(59, { OOM: 20 })] };
// biome-ignore format: one case in each line
test.each([
  ['many errors on a busy host', mixed(10, 'http-500', 10), busy, 'fail'],
  ['few errors', mixed(10, 'http-500', 100), {}, 'fail'],
  ['few errors on a busy host', mixed(10, 'http-500', 100), busy, 'stall'],
  ['few errors after a stall', mixed(10, 'http-500', 100), { stalls: [still(20, 30)] }, 'stall'],
  ['few READONLY among errors on a busy host', [...mixed(10, 'http-500', 100), errors(1, 'READONLY', 25)], busy, 'fail'],
  ['timeouts and one READONLY on a busy host', [...mixed(10, 'timeout', 10), errors(1, 'READONLY', 25)], busy, 'stall'],
  ['many errors on a busy host after a stall', mixed(10, 'http-500', 10), { ...busy, stalls: [still(20, 30)] }, 'stall'],
  ['many errors for a moment after a stall', mixed(10, 'http-500', 10, [21, 25, 27]), { fault: { endUs: 28e6 }, stalls: [still(20, 23)] }, 'stall'],
  ['rare errors that Redis counted', mixed(6, 'http-500', 10), confirmed, 'fail'],
  ['such errors that end', [...mixed(6, 'http-500', 10, [25, 45]), served('hits', [55])], confirmed, 'pass'],
  ['such errors that hardly occur at first', [...mixed(6, 'http-500', 10, [45, 55]), errors(2, 'http-500', 25)], confirmed, 'pass'],
  ['such errors as before the fault', mixed(6, 'http-500', 10, always), confirmed, 'pass'],
  ['timeouts as before the fault', mixed(10, 'timeout', 10, always), {}, 'ambiguous'],
  ['500 as before the fault', mixed(10, 'http-500', 10, always), {}, 'fail'],
  ['503 as before the fault, beside new timeouts', [...mixed(10, 'http-503', 10, always), ...mixed(10, 'timeout', 0)], {}, 'ambiguous'],
  ['503 as before the fault, which Redis counted', mixed(10, 'http-503', 10, always), { events: [counts(59, { OOM: 30 })] }, 'fail'],
  ['503 as before the fault, beside new errors', [...mixed(10, 'http-503', 10, always), ...mixed(10, 'http-500', 0)], {}, 'fail'],
  ['429', mixed(10, 'http-429', 10), {}, 'pass'],
  ['Retry-After as before the fault', mixed(10, 'http-503-retry-after', 10, always), {}, 'pass'],
  ['Retry-After only since the fault', mixed(10, 'http-503-retry-after', 10), {}, 'fail'],
])('after a recovery at 20 s, %s', (_, requests, change, result) => {
  const { run, fault } = scene({ requests }, change);
  expect(resultOf(run, withPersistentErrors(run, fault, { recoveredUs: 20e6 }, passed))).toBe(result);
});

// biome-ignore format: one case in each line
test.each([
  ['timeout', [], [{ kind: 'persistent-errors', by: 'silence' }], /recovery$/],
  ['OOM', [], [{ kind: 'persistent-errors' }, { kind: 'requests-refused', error: 'OOM' }], /recovery$/],
  ['http-500', [counts(59, { OOM: 30 })], [{ kind: 'persistent-errors' }, { kind: 'requests-refused', error: 'OOM' }], /30 OOM errors/],
])('lasting answers of %s name what Redis did, once', (error, events, symptoms, text) => {
  const { run, fault } = scene({ requests: mixed(10, error, 10), events });
  expect(withPersistentErrors(run, fault, { recoveredUs: 20e6 }, null)).toEqual(expect.objectContaining({ symptoms, observed: expect.stringMatching(text) }));
});

describe('the outage of another subject', () => {
  const out = (from, to, change = {}) => ({
    atLeast: span(from, to),
    atMost: span(from, to),
    recovered: true,
    ...change,
  });
  function judged(outages, { writableUs = 14e6, ...change } = {}) {
    const { run, fault, victims } = scene({ moments: { promotedUs: 14e6 } }, change);
    const redis = { victims, findings: [], writableUs };
    return judgeOutages(run, { fault, redis, allowance: wholeBudget(10_000) }, outages);
  }

  // biome-ignore format: one case in each line
  test.each([
    ['is short', out(10, 15), []],
    ['is short and open', out(10, 19, { recovered: false }), ['redis-down', 'unrecovered']],
    ['may be long', out(30, 45, { atLeast: null }), ['redis-down', 'imprecise']],
  ])('the doubts if Redis never took writes again, and the outage %s', (_, outage, kinds) => {
    const { doubts } = judged([outage], { writableUs: null, fault: heldUntil(18) });
    expect(doubts.map(({ kind }) => kind)).toEqual(kinds);
  });

  test('outlasted the hold only if it ended after the release', () => {
    const outlasted = (second) =>
      judged([out(10, 30)], { fault: heldUntil(second) }).overrun.outlastedHold;
    expect([outlasted(29), outlasted(31)]).toEqual([true, false]);
  });

  test('has no excuse if one of two ended with a refusal', () => {
    const { overrun } = judged([out(10, 22), out(30, 42, { refused: true })]);
    expect(overrun.conditions.dependsOnHost).toEqual([]);
  });

  test('is not excused by a stall in which the load was served', () => {
    const stalls = (requests) =>
      judged([out(10, 22)], { requests, stalls: [still(11, 14)] }).overrun.conditions
        .dependsOnHost[0].stalls;
    expect([stalls([]), stalls(served('hits', steps(10, 15, 0.25)))]).toEqual([
      [still(11, 14)],
      [],
    ]);
  });
});

test("the load's own outage keeps a stall in which requests were served", () => {
  const stalls = [still(11, 14)];
  const { run, fault } = scene({ requests: served('hits', steps(10, 15, 0.25)), stalls });
  const outage = { atLeast: span(10, 22), atMost: span(10, 22), recovered: true };
  const { overrun } = judgeOutages(run, { fault, allowance: wholeBudget(10_000) }, [outage]);
  expect(overrun.conditions.dependsOnHost).toMatchObject([{ stalls }]);
});

// biome-ignore format: one case in each line
test.each([
  ['nothing explains it', 'fail', {}],
  ['the host stalled for 2 s', 'pass', { stalls: [still(22, 24)] }],
  ['the clocks may differ by 2 s', 'pass', { generators: generator({}, 2e6) }],
  ['the next fault began earlier', undefined, { untilUs: 30e6 }],
])('an app is served 16 s after its master is back, and %s: %s', (_, verdict, { untilUs = 60e6, ...change }) => {
  const { run, fault } = scene(outUntil(36), change);
  expect(servedAgain(run, fault, { firstAckUs: 20e6 }, untilUs)?.verdict).toBe(verdict);
});
