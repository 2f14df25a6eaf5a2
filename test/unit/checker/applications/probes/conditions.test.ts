import { expect, test } from 'vitest';
import { finalProbeStates } from '../../../../../src/checker/applications/probes/final-states.ts';
import { measureProbe } from '../../../../../src/checker/applications/probes/measure.ts';
import { probeFindings } from '../../../../../src/checker/applications/probes/probe-recovers.ts';
import { probeResults } from '../../../../../src/checker/applications/probes/probe-results.ts';
import {
  allowanceOf,
  redisOutageOf,
} from '../../../../../src/checker/applications/probes/redis-outage.ts';
import { relapsesOf } from '../../../../../src/checker/applications/probes/relapses.ts';
import { workloadsServingProbe } from '../../../../../src/checker/applications/probes/serving-workloads.ts';
import { triesOf, unsteadyBecause } from '../../../../../src/checker/applications/probes/tries.ts';
import { applyEvidenceSteps } from '../../../../../src/checker/guards/evidence-steps.ts';
import { sentinelTopology } from '../../../../../src/topology/replication/replication.ts';
import { victim } from '../../script-plan.ts';
import {
  notInjected,
  overlapping,
  restart,
  said,
  seconds,
  sketch,
  span,
  us,
  write,
} from '../sketch.ts';
import { down, ofOther, onLostNode, up, worker } from '../workloads/watched.ts';

/** One character for each try; a space is a second without one. */
const answers = {
  '.': { outcome: 'ok' },
  x: { outcome: 'failed', detail: 'no connection' },
  t: { outcome: 'timeout' },
  T: { outcome: 'timeout', takesS: 3 },
  R: { outcome: 'failed', detail: 'READONLY' },
  C: { outcome: 'failed', detail: 'CLUSTERDOWN The cluster is down', status: 500 },
  O: { outcome: 'failed', detail: 'status 429' },
  L: { outcome: 'failed', status: 429 },
  '?': { outcome: 'untried' },
  s: { outcome: 'ok', takesS: 0.5 },
  h: { outcome: 'ok', takesS: 3 },
  '>': { outcome: 'ok', status: 302, location: '/login' },
  '!': { outcome: 'ok', status: 302, location: '/error' },
};

function tryAt(atS, character, pod?) {
  if (character === ' ') return [];
  const { takesS = 0.01, ...answer } = answers[character];
  return { startUs: us(atS), endUs: us(atS + takesS), pod, ...answer };
}
const triesLike = (pattern) => [...pattern].flatMap((character, atS) => tryAt(atS, character));

/** A try in each second from 10.5 s. `{ 20: 'x', 25: '.x' }` fails from 20 s, and every other time from 25 s. */
function tried(patterns, pod?) {
  const parts = Object.entries({ 10: '.', ...patterns });
  const tries = seconds(10, 99).flatMap((atS) => {
    const [fromS, pattern] = parts.findLast(([fromS]) => fromS <= atS);
    return tryAt(atS + 0.5, pattern[(atS - fromS) % pattern.length], pod);
  });
  return [100, { kind: 'probe-tries', probe: 'p', tries }];
}
const ready = (atS, pods, more = {}) => [
  atS,
  { kind: 'probe-tries', probe: 'p', tries: [], pods, ...more },
];
const out = (toS, how = 'x') => ({ 20: how, [toS]: '.' });
const inTime = out(25);

/** With `pods`, the patterns are those of pod b, beside a pod a that is back in time. */
function probed(patterns, { probe, pods, other = inTime, ...given } = {}) {
  const target = { kind: 'exec', workload: 'deployment/worker', command: 'check', container: null };
  const probes = [{ name: 'p', everyMs: 1000, outageBudgetMs: null, target, ...probe }];
  const steps = pods ? [...pods, tried(other, 'a'), tried(patterns, 'b')] : [tried(patterns)];
  return sketch({ ...given, plan: { ...given.plan, probes } }, ...steps);
}

function expectFinding(_, expected, patterns, given = {}) {
  const evidence = probed(patterns, given);
  const { verdict, doubt, symptoms, unanswered, note, exemptions } = applyEvidenceSteps(
    evidence.run,
    probeFindings(evidence).at(-1),
  );
  const how = verdict === 'fail' && (symptoms?.[0].recovered ?? symptoms?.[0].error);
  expect(
    said(doubt ?? verdict, how, unanswered && 'unanswered', note && 'note', exemptions?.[0].type),
  ).toBe(expected);
}

const stall = (...stall) => ({ stall });
const silent = (releaseS) => ({ name: 'blackhole', releaseS });
const ownBudget = (seconds) => ({ probe: { outageBudgetMs: seconds * 1000 } });
const fullDisk = {
  name: 'disk-full',
  promotedS: null,
  releaseS: 25,
  recoveredS: 62,
  steps: [restart(60, 62)],
};
const delay = { name: 'delay', writableS: 20, promotedS: null, recoveredS: 70 };
const together = { second: {}, plan: { faults: overlapping } };
const url = (more = {}) => ({ probe: { target: { kind: 'url', service: 'web', ...more } } });

// biome-ignore format: one case in each line
test.each([
  ['is back in time', 'pass', inTime],
  ['is back after a fault that may have missed', 'unobserved', inTime, { landed: 'inconclusive' }],
  ['is late', 'fail late', out(40)],
  ['is late, and a later fault never came', 'fail late', out(40), { second: notInjected }],
  ['is late in the first of two overlapping faults', 'fail late', out(40), together],
  ['was late in the fault before', 'pass', out(57), { second: {} }],
  ['has one success since the fault before', 'ambiguous', out(59), { second: {} }],
  ['has just begun to work before the second fault', 'ambiguous', { 10: 'x', 50: '.x', 58: '.' }, { second: {} }],
  ['was unsteady until just before the fault', 'ambiguous', { 14: 'x', 18: '.' }],
  ['failed before the fault in a stall', 'stall', { 17: 'x' }, stall(16, 20)],
  ['failed before that stall too', 'ambiguous', { 12: 'x' }, stall(16, 20)],
  ['was rate-limited in that stall', 'ambiguous', { 17: 'L' }, stall(16, 20)],
  ['was refused once in that stall', 'ambiguous', { 17: 'x', 19: 'R' }, stall(16, 20)],
  ['was refused twice before the fault', 'fail READONLY', { 18: 'R' }],
  ['was refused, and then failed otherwise', 'ambiguous', { 15: 'R', 19: 'x' }],
  ['was refused before the second fault', 'ambiguous', { 50: 'R' }, { second: {} }],
  ['was never tried', 'unobserved', { 10: '?' }],
  ['is late by a guessed budget', 'unobserved', out(40), { run: { timingKnown: false } }],
  ['is late by its own budget', 'fail late', out(40), { run: { timingKnown: false }, ...ownBudget(10) }],
  ['is late after a single success', 'fail late', { 10: 'x', 19: '.', ...out(40) }],
  ['is late just after a Redis in time', 'fail late', out(32), { writableS: 29 }],
  ['is late long after a Redis over its own budget', 'fail late', out(40), ownBudget(2)],
  ['is back with the release', 'fail at-release', out(41), silent(40)],
  ['is back just before the release', 'fail late', out(39), silent(39.515)],
  ['is not tried around the release', 'fail late', { 20: 'x', 35: '?', 41: '.' }, silent(40)],
  ['fails only after the release', 'fail late', { 40: 'x', 44: '.' }, { ...silent(40), ...ownBudget(2) }],
  ['is back when a master that answered is healed', 'fail late', out(41), { name: 'disk-full', releaseS: 40 }],
  ['is back with an early release', 'ambiguous', out(28), silent(27)],
  ['is only not tried at an early release', 'pass note', out(28, ' '), silent(27)],
  ["is out until the run's restart", 'fail never', out(63), fullDisk],
  ['is late before that restart', 'fail late', out(50), fullDisk],
  ['is late after it', 'fail late', { 60: 'x', 90: '.' }, fullDisk],
  ['fails on and off until that restart', 'fail partly', { 20: '.x', 60: '.' }, fullDisk],
  ['fails on and off for a moment after it', 'pass', { 62: '.x', 72: '.' }, fullDisk],
  ['fails once before it, and once at the end', 'ambiguous', { 40: 'x', 41: '.', 97: 'x', 98: '.' }, fullDisk],
  ['fails just before it, and on and off after it', 'fail partly', { 58: 'x', 59: '.', 62: '.x' }, fullDisk],
  ['fails on and off in a mild delay', 'fail partly', { 20: '.x', 60: '.' }, delay],
  ['does so in a severe delay', 'pass', { 20: '.x', 60: '.' }, { ...delay, fault: { traits: { budgetsFromHealing: true } } }],
  ['does so in a delay beside another fault', 'pass', { 20: '.x', 50: '.' }, { ...delay, ...together }],
  ['does so until Redis has recovered', 'pass', { 20: '.x', 60: '.' }, { recoveredS: 70 }],
  ['does so while Redis never recovers', 'pass', { 20: '.x', 60: '.' }, { recoveredS: null }],
  ['does so in a stall', 'stall', { 20: '.x' }, stall(30, 90)],
  ['is refused on and off in a stall', 'fail partly', { 20: '.R' }, stall(30, 90)],
  ['fails near the end, after a long stall', 'stall', { 97: 'x', 98: '.' }, stall(30, 90)],
  ['fails near the end, in a short stall', 'stall', { ...inTime, 97: 'x', 98: '.' }, stall(96, 98)],
  ['is refused near the end, after a long stall', 'ambiguous', { 96: 'xR', 98: '.' }, stall(30, 90)],
  ['is late in a stall', 'stall', out(35), stall(25, 35)],
  ['is late in a stall, and rate-limited later', 'ambiguous', { ...out(35), 60: 'L', 61: '.' }, stall(25, 35)],
  ['is rate-limited after its recovery', 'ambiguous', { ...inTime, 40: 'L' }],
  ['is rate-limited instead of recovering', 'fail late', out(40, 'L')],
  ['is rate-limited for good', 'fail never', { 20: 'L' }],
  ['was rate-limited at its start too', 'ambiguous', { 10: 'L', 11: '.', 40: 'L' }],
  ['is rate-limited in the second fault', 'fail late', { 60: 'L', 80: '.' }, { second: {} }],
  ['is rate-limited once, and then fails', 'fail never', { 40: 'L', 41: 'x' }],
  ['is not tried after Redis is back', 'unobserved', { 24: '?' }, ownBudget(90)],
  ['is down like Redis', 'unobserved unanswered', { 20: 'x' }, { writableS: null }],
  ['never notices the fault', 'pass note', {}],
  ['has no outage to notice', 'pass', {}, { writableS: 20 }],
  ['is slow in the fault', 'pass', out(25, 's')],
  ['only ever redirects', 'ambiguous', { 10: '>' }, url()],
  ['redirects as the plan expects', 'pass note', { 10: '>' }, url({ status: 302 })],
  ['redirects only at times', 'pass note', { 10: '>.' }],
  ['redirects, and fails in the fault', 'pass', { 10: '>', 20: 'x', 25: '>' }],
  ['redirects, and fails only long after it', 'ambiguous', { 10: '>', 50: 'x', 51: '>' }],
  ['redirects, and fails only before it', 'ambiguous', { 10: '>', 19: 'x', 20: '>' }],
  ['redirects, and is only not tried in it', 'ambiguous', { 10: '>', 20: '?', 22: '>' }],
  ['redirects elsewhere in the fault', 'pass', { 10: '>', 20: '!', 25: '>' }],
  ['redirects elsewhere beyond the budget', 'ambiguous', { 10: '>', 20: '!', 40: '>' }],
  ['redirects elsewhere to the end, within the budget', 'ambiguous', { 10: '>', 20: '!' }, ownBudget(90)],
  ['was refused, and then found the cluster down', 'ambiguous', { 15: 'R', 19: 'C' }],
  ['gets status 500 after its recovery', 'fail never', { 40: 'C' }],
  ['is rate-limited in a release that recorded no status', 'ambiguous', { 40: 'O' }],
  ['fails, and is then rate-limited', 'fail never', { 20: 'x', 27: 'L' }],
  ['is rate-limited only in the outage', 'pass', out(25, 'L')],
  ['is late, and rate-limited later', 'fail late', { ...out(40), 60: 'L' }],
  ['hangs in a stall, and then succeeds', 'pass', out(21, 'h'), stall(19, 30)],
  ['redirects, and failed in the fault before', 'pass', { 10: '>', 20: 'x', 25: '>' }, { second: {} }],
  ["fails on and off for a moment after a restart that follows its outage", 'pass', { ...inTime, 62: '.x', 72: '.' }, fullDisk],
  ['fails on and off only while the disk is full', 'pass', { 20: '.x', 57: '.' }, { ...fullDisk, releaseS: 57 }],
])('a probe that %s gives "%s"', expectFinding);

const both = ready(5, ['a', 'b']);
const twoPods = { pods: [both] };
const inTurns = { ...url(), pods: [both, tried(inTime)] };
const leaves = (atS) => ({ pods: [both, ready(atS, ['a'])] });
const joins = (atS) => ({ pods: [ready(5, ['a']), ready(atS, ['a', 'b'])] });

// biome-ignore format: one case in each line
test.each([
  ['is back in time', 'pass', inTime, twoPods],
  ['is late', 'fail late', out(40), twoPods],
  ['is late after one failure before the fault', 'fail late', { 19: 'x', 40: '.' }, twoPods],
  ['failed before the fault', 'ambiguous', { 18: 'x', 25: '.' }, twoPods],
  ['was not tried just before the fault', 'pass', { 18: '?', ...inTime }, twoPods],
  ['was not tried for long before the fault', 'pass', { 11: ' ', ...inTime }, twoPods],
  ['was refused before the fault', 'fail READONLY', { 18: 'R', 20: '.' }, twoPods],
  ['failed, and left before the fault', 'pass', { 10: 'x', 13: ' ' }, leaves(13)],
  ['fails, and leaves in time', 'pass', { 20: 'x', 24: ' ' }, leaves(24)],
  ['fails, and leaves late', 'fail never', { 20: 'x', 40: ' ' }, leaves(40)],
  ['leaves in time, and returns', 'pass', { 20: 'x', 24: ' ', 50: '.' }, { pods: [both, ready(24, ['a']), ready(50, ['a', 'b'])] }],
  ['fails, and stays without another try', 'ambiguous', { 20: 'x', 24: ' ' }, { ...twoPods, ...ownBudget(90) }],
  ['is never tried', 'unobserved', { 10: ' ' }, { ...twoPods, ...ownBudget(90) }],
  ['joins just before the end', 'pass', { 10: ' ' }, joins(98)],
  ['joins, and cannot be tried', 'unobserved', { 10: ' ', 98: '?' }, joins(98)],
  ['fails once near the end', 'pass', { 95: 'x', 96: '.' }, twoPods],
  ['has no turn until the release', 'ambiguous', out(28, ' '), { ...twoPods, ...silent(27) }],
  ['has a turn before the release', 'pass', { 22: ' ', 28: '.' }, { ...twoPods, ...silent(27) }],
  ['is one of too many', 'pass note unwatched', inTime, { pods: [ready(5, ['a', 'b'], { podsLeftOut: 1 })] }],
  ["is listed only by another probe", 'pass', { 10: ' ' }, { pods: [ready(5, ['a', 'b'], { probe: 'other' })] }],
  ['alone notices the fault, in a stall', 'pass', out(25, 't'), { ...twoPods, other: {}, ...stall(19, 30) }],
  ['failed before the fault in a stall, beside one that is not tried', 'unobserved', { 18: 'x', 25: '.' }, { ...twoPods, other: { 50: '?' }, ...stall(16, 20) }],
  ['recovers, and fails again until the release', 'ambiguous', { 27: 'x', 31: '.' }, { ...twoPods, ...silent(30) }],
  ['does so within one turn of a URL probe', 'pass', { 27: 'x', 31: '.' }, { ...inTurns, ...silent(30) }],
  ['fails in every turn from the promotion to the release', 'ambiguous', { 25: 'x', 28: '.' }, { ...inTurns, ...silent(27) }],
])('a second pod that %s gives "%s"', expectFinding);

test('a pod that joins in the second fault is not measured in the first', () => {
  const evidence = probed({ 10: ' ', 70: '.' }, { ...joins(70), second: {} });
  expect(
    measureProbe(evidence, evidence.run.plan.probes[0]).map(({ pods }) => pods.length),
  ).toEqual([1, 2]);
});

// biome-ignore format: one case in each line
test.each([
  ['a pod that waits for its turn', 'fail', twoPods],
  ['a probe without turns', 'inconclusive', {}],
])('20 s of timeouts with pauses of 2 s give %s the verdict %s', (_, verdict, given) => {
  expect(probeFindings(probed(out(40, 'T    '), given))[0].verdict).toBe(verdict);
});

const fromBase = { plan: { faults: { fromBase: true } } };
const added = { 10: 'x', 30: '.' };

// biome-ignore format: one case in each line
test.each([
  ['works afterwards', 'pass no-baseline', added],
  ['worked once in the base', 'ambiguous', { 11: 'x', 30: '.' }],
  ['timed out in the base', 'pass no-baseline', { ...added, 10: 't' }],
  ['timed out there in a stall', 'stall', { ...added, 10: 't' }, stall(5, 20)],
  ['failed there in a stall', 'pass no-baseline', added, stall(5, 20)],
  ['is a URL that could not be tried there', 'unobserved', { ...added, 10: '?' }, url()],
  ['is a URL that failed there', 'pass no-baseline', added, url()],
  ['works while Redis takes no writes', 'unobserved', added, { writableS: null }],
  ['works while Redis has not recovered', 'unobserved', added, { recoveredS: null }],
  ['worked only before the recovery', 'ambiguous', { 10: 'x', 22: '.', 29: ' ' }],
  ['works only in its last try', 'ambiguous', { 10: 'x', 99: '.' }],
  ['is rate-limited', 'ambiguous', { 10: 'L' }],
  ['fails in a stall', 'stall', { 10: 'x' }, stall(30, 90)],
  ['is refused in a stall', 'fail', { 10: 'R' }, stall(30, 90)],
  ['fails in one pod', 'fail', { 10: 'x' }, { ...twoPods, other: added }],
  ['failed in a pod that is gone', 'pass no-baseline', { 10: 'x', 30: ' ' }, { ...leaves(30), other: added }],
  ['has no try in a new pod', 'pass no-baseline', { 10: ' ' }, { ...joins(99), other: added }],
  ['has one success in a new pod', 'pass no-baseline', { 10: ' ', 99: '.' }, { ...joins(99), other: added }],
])('a pull request\'s new probe that %s gives "%s"', (_, expected, patterns, given = {}) => {
  expectFinding(_, expected, patterns, { ...fromBase, ...given });
});

// biome-ignore format: one case in each line
test.each([
  ['was late', /^works/, out(40)],
  ['never worked', /^$/, { 10: 'x' }],
  ['was unsteady', /^$/, { 10: '.x' }],
  ['saw no fault', /^$/, {}, notInjected],
  ['is still out', /^fails had no success/, { 20: 'x' }],
  ['is still out after its pod lost power', /^unknown/, { 20: 'x' }, { name: 'node-stop', steps: [up(2, 0, onLostNode)] }],
  ['fails on and off', /^fails kept failing/, { 20: 'x.' }],
  ['has stopped doing so', /^works/, { 20: 'x.', 80: '.' }],
  ['failed its last try', /^works/, { 99: 'x' }],
  ['failed its last two', /^unknown/, { 98: 'x' }],
  ['was not tried for longer than the budget', /^unknown/, { 80: ' ' }],
  ['was not tried since the release', /^unknown/, { 95: '?' }, { releaseS: 96 }],
  ['is still out in one pod', /^fails in pod b/, { 19: 'x', 35: ' ' }, twoPods],
  ['is still out in a pod that was not tried before', /^fails in pod b/, { 10: '?', 20: 'x', 35: ' ' }, twoPods],
  ['was out in a pod that has left', /^works/, { 20: 'x', 50: ' ' }, leaves(50)],
  ['was out in one pod before any fault', /^works/, { 18: 'x', 20: ' ' }, twoPods],
  ['has no try yet in a new pod', /^works/, { 10: ' ' }, joins(98)],
])('at the end, a probe that %s is %s', (_, expected, patterns, given = {}) => {
  const { run, perFault } = probed(patterns, given);
  expect(said(finalProbeStates(run, perFault).flatMap(({ state, text }) => [state, text]))).toMatch(expected);
});

const once = (atS, how = 'x') => ({ [atS]: how, [atS + 1]: '.' });

// biome-ignore format: one case in each line
test.each([
  ['fails once in the fault', true, once(21)],
  ['fails once before it too', false, { ...once(15), ...once(21) }],
  ['fails once long after it too', false, { ...once(21), ...once(60) }],
  ['fails once before it, and times out in it', true, { ...once(15), ...once(21, 't') }],
  ['fails twice in a row', true, { 60: 'x', 62: '.' }],
  ['fails once in a stall', true, once(21), stall(20, 30)],
  ['times out in a stall', false, out(25, 't'), stall(19, 30)],
  ['hangs once', true, once(21, 'h')],
  ['is slow three times', true, out(23, 's')],
  ['is slow, but not in a row', false, out(30, 's.')],
  ['is as slow later', false, { ...out(23, 's'), 60: 's', 63: '.' }],
  ['is slow in a stall', false, out(30, 's'), stall(19, 30)],
  ['is quick again while the stall lasts', true, out(30, 's'), stall(19, 40)],
  ['is mostly quick in that stall', false, out(23, 's'), stall(19, 40)],
  ['fails in one pod', true, inTime, { ...twoPods, other: {} }],
])('a probe that %s is shown to use Redis: %s', (_, usesRedis, patterns, given = {}) => {
  expect(probeResults(probed(patterns, given), [])).toMatchObject([{ usesRedis, verdict: 'inconclusive' }]);
});

// biome-ignore format: one case in each line
test.each([
  ['two passes', 'f2', {}, {}],
  ['a doubt and a pass', 'f1', { verdict: 'inconclusive' }, {}],
  ['a failure and a doubt', 'f1', { verdict: 'fail' }, { verdict: 'inconclusive' }],
  ['a pass and an expected failure', 'f1', { verdict: 'fail', expectedRed: true }, {}],
  ['a doubt and an expected failure', 'f1', { verdict: 'inconclusive' }, { verdict: 'fail', expectedRed: true }],
  ['a doubt that a repeat decided', 'f2', { verdict: 'inconclusive', decidedBy: 'f2' }, {}],
  ["another probe's failure", 'f2', { verdict: 'fail', probe: 'other' }, {}],
])("after %s, the probe's row shows %s", (_, faultId, ...changes) => {
  const findings = changes.map((change, at) => ({ probe: 'p', faultId: `f${at + 1}`, verdict: 'pass', ...change }));
  expect(probeResults(probed({ ...inTime, 60: 'x', 68: '.' }, { second: {} }), findings)).toMatchObject([{ faultId }]);
});

// biome-ignore format: one case in each line
test.each([
  ['no failure', 'redisOutageMs', {}],
  ['a single relapse', 'lastError redisOutageMs', once(50)],
  ['lasting relapses', 'intermittent lastError redisOutageMs', { 20: 'x.' }],
  ['a Redis that stays down', 'afterRedis', {}, { writableS: null }],
  ['answers of several pods', 'pods redisOutageMs statuses', { 10: '>' }, { ...twoPods, other: {} }],
])('with %s, the row has the optional fields %s', (_, expected, patterns, given = {}) => {
  const evidence = probed(patterns, given);
  const [{ redisOutageMs, ...row }] = probeResults(evidence, probeFindings(evidence));
  const fields = ['afterRedis', 'excused', 'intermittent', 'lastError', 'pods', 'statuses'].filter((key) => key in row);
  expect(said([...fields, redisOutageMs && 'redisOutageMs'].sort())).toBe(expected);
});

// biome-ignore format: one case in each line
test.each([
  ['no outage', /succeeded in all 81 tries/, false, {}],
  ['tries that could not be made', /could not be tried/, false, out(40, '?')],
  ['missing tries', /too far apart/, false, out(40, ' ')],
  ['the error before the release', /no connection \(before the fault ended\)$/, true, { 20: 'x', 40: 'R', 41: '.' }, silent(40)],
  ['the last error without a recovery', /READONLY$/, true, { 20: 'x', 91: 'R' }, silent(90)],
  ['the only pod without its name', /budget 10.0s\)$/, true, { 10: ' ' }, { pods: [ready(5, ['a'])] }],
  ['the worst pod', /b was out longest/, true, out(28), twoPods],
  ['pods that were late together', /probe p took/, true, out(40), { ...twoPods, other: out(40) }],
  ['a pod that was later still', /probe p in pod b took/, true, { 20: 'x', 50: '.' }, { ...twoPods, other: { 20: 'x', 35: '.', 36: ' ', 50: '.' } }],
])('the finding describes %s', (_, text, listsOutages, patterns, given = {}) => {
  const [{ observed, evidence }] = probeFindings(probed(patterns, given));
  expect(observed).toMatch(text);
  expect(evidence.length > 0).toBe(listsOutages);
});

const calm = '.'.repeat(20);

// The budget ends with the tenth try.
// biome-ignore format: one case in each line
test.each([
  ['xxx', undefined],
  ['.x.x.x.....', 'over'],
  ['.x.x.x....', 'doubtful'],
  ['.x.x.......x.....', 'over'],
  ['.x.x....x..x.....', 'doubtful'],
  ['.........x.x.x.....', 'lasting'],
  ['...........x.x.....', 'doubtful'],
  ['...........xxx.....', 'over'],
  ['.xxxxxxxxxx.....', 'over'],
  [`.x${calm}x.x.x.....`, 'over'],
])('relapses like %s are %s', (pattern, kind) => {
  const budget = { dueUs: us(10), budgetUs: us(10) };
  expect(relapsesOf(triesLike(pattern), budget, { failures: 0, successes: 10 })?.kind).toBe(kind);
});

// biome-ignore format: one case in each line
test.each([
  ['.........x', true],
  ['........xx', false],
  ['........??', true],
  ['.x.x......', true],
  ['.x.x.x....', false],
])('a probe like %s is steady before the fault: %s', (pattern, expected) => {
  expect(unsteadyBecause(triesLike(pattern), us(20), false) === null).toBe(expected);
});

test("a try takes over the error only of its own probe's last try with the same outcome", () => {
  const tries = [answers.R, { outcome: 'failed' }, answers.t];
  const events = ['p', 'other'].map((probe) => ({ kind: 'probe-tries', probe, tries }));
  expect(triesOf({ events }, 'p').map(({ detail }) => detail)).toEqual([
    'READONLY',
    'READONLY',
    undefined,
  ]);
});

const again = (fromS, toS) => ({ steps: [write(fromS, false), write(toS, true)] });
const rollout = (faultId) => [21, { kind: 'rollout', faultId }];

// biome-ignore format: one case in each line
test.each([
  ['one outage', 25, 30, 5, { steps: [write(22, false), write(23, true, 'other')] }],
  ['a blip after the recovery', 25, 30, 5, again(50, 51)],
  ['a blip before it', 28, 30, 5, again(27, 28)],
  ['a second long outage', 56, 56, 6, again(50, 56)],
  ['only a late blip', 51, 51, 1, { ...again(50, 51), writableS: 20 }],
  ["an outage in the run's restart", 56, 56, 5, { steps: [...again(50, 56).steps, restart(50, 55)] }],
  ['no return', null, null, 80, { writableS: null }],
  ['no recovery', 25, null, 5, { recoveredS: null }],
  ['a promotion while the victim is held', 25, 25, 5, { releaseS: 28, steps: [rollout('f0')] }],
  ['the same with two victims', 25, 30, 5, { releaseS: 28, fault: { targets: [victim, victim] } }],
  ['the same beside another fault', 25, 30, 5, { releaseS: 28, ...together }],
  ['the same in a rollout', 25, 30, 5, { releaseS: 28, steps: [rollout('f0'), rollout('f1')] }],
  ['no victim', 25, 30, 5, { fault: { targets: [] } }],
])('after %s, Redis is writable at %s s, the fault is over at %s s, and the outage took %i s', (_, writableS, overS, longestS, given) => {
  const { run, account } = sketch(given);
  expect(redisOutageOf(run, account)).toMatchObject({ writableUs: us(writableS), faultOverUs: us(overS), longestMs: longestS * 1000, refusedMs: null });
});

const usersApp = { steps: [[1, { kind: 'app', own: false }]] };
const planned = { plan: { assert: { outageBudgetMs: 8000 } } };
const single = { run: { timing: { promotion: null } } };
const traits = (traits) => ({ fault: { traits } });
const slowReadiness = {
  run: { allowance: { podMs: 5000 } },
  steps: [
    [2, { ...down(2)[1], part: 'sentinel' }],
    [28, { kind: 'endpoint', service: 'kv', addresses: ['10.0.9.1'] }],
  ],
};

// biome-ignore format: one case in each line
test.each([
  ['a failover', 'whole 10', {}],
  ['a Redis that is late', 'redis-late 10 from 40', { writableS: 40, outage: 'fail' }],
  ['a Redis that may be late', 'redis-late 10 from 40', { writableS: 40, outage: 'inconclusive' }],
  ['a long outage that its own check allows', 'suspended 15 from 40', { writableS: 40 }],
  ['a long outage without a budget', 'suspended 15 from 40', { writableS: 40, outage: null }],
  ["the same with the probe's own budget", 'whole 2', { writableS: 40, outage: null }, 2000],
  ['a short outage that is undecided', 'whole 10', { outage: 'inconclusive' }],
  ['a built-in app that is late', 'redis-late 10 from 100', { outage: 'fail' }],
  ["a user's app that is late", 'whole 10', { outage: 'fail', ...usersApp }],
  ['the loss of all servers', 'suspended 15 from 25', { name: 'all-delete' }],
  ['the same with --outage-budget', 'whole 8', { name: 'all-delete', ...planned }],
  ['a failover beside that loss', 'suspended 15 from 25', { ...together, second: { name: 'all-delete' } }],
  ['the loss of a single server', 'suspended 15 from 25', single],
  ['a mild fault of it', 'whole 15', { ...single, ...traits({ tolerated: true }) }],
  ['a mild fault that refuses writes', 'suspended 15 from 25', { ...single, ...traits({ tolerated: true, refusesWrites: true }) }],
  ['a mild fault beside a loss', 'suspended 15 from 25', { ...single, ...together, ...traits({ tolerated: true }) }],
  ['a full disk without a failover', 'suspended 15 from 50', { name: 'disk-full', releaseS: 50, promotedS: null }],
  ['a full disk with one', 'whole 10', { name: 'disk-full', releaseS: 50 }],
  ['a full disk with one, and a restart', 'whole 10 restart', { name: 'disk-full', releaseS: 50, steps: [restart(60, 62)] }],
  ['a full disk with a late one', 'suspended 15 from 40', { name: 'disk-full', releaseS: 50, writableS: 40 }],
  ['a full disk with an unpredicted one', 'suspended 15 from 25', { name: 'disk-full', releaseS: 50, ...single }],
  ['a Service that follows 3 s later', 'whole 13', slowReadiness],
  ['the same with --outage-budget', 'whole 8', { ...slowReadiness, ...planned }],
  ['a full disk, and an outage in the restart', 'suspended 15 from 25 restart', { ...fullDisk, steps: [...fullDisk.steps, ...again(60, 62).steps] }],
])('the budget in seconds after %s is "%s"', (_, expected, given, outageBudgetMs = null) => {
  const { run, account } = sketch(given);
  const { kind, budgetMs, fromUs, restart } = allowanceOf(run, account, redisOutageOf(run, account), { outageBudgetMs });
  expect(said(kind, budgetMs / 1000, fromUs > 0 && `from ${fromUs / 1e6}`, restart && 'restart')).toBe(expected);
});

// biome-ignore format: one case in each line
test.each([
  [{ kind: 'url', service: 'web.shop.svc' }, [worker]],
  [{ kind: 'url', service: 'other' }, []],
  [{ kind: 'image' }, []],
])('a probe of %j is served by the ready pods of %j', (target, expected) => {
  const endpoint = [3, { kind: 'endpoint', service: 'web', addresses: ['10.0.9.1'] }];
  expect(workloadsServingProbe(sketch({}, up(2), down(2, 0, ofOther), endpoint).fault, target)).toEqual(expected);
});

// biome-ignore format: one case in each line
test.each([
  ['--outage-budget leaves out', null, span(20, 24)],
  ["a probe's own budget covers", 2000, null],
])('%s the time for which the run holds a single server', (_, outageBudgetMs, hold) => {
  const { run, account } = sketch({ ...silent(24), ...planned, run: { ...single.run, topology: sentinelTopology } });
  expect(allowanceOf(run, account, redisOutageOf(run, account), { outageBudgetMs }).hold ?? null).toEqual(hold);
});
