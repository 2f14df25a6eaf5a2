import { expect, test } from 'vitest';
import { finalWorkerStates } from '../../../../../src/checker/applications/event-lines/final-states.ts';
import { canRedisHaveLost } from '../../../../../src/checker/applications/event-lines/job-loss.ts';
import {
  longestJobUs,
  spanAround,
} from '../../../../../src/checker/applications/event-lines/jobs.ts';
import { jobsDone } from '../../../../../src/checker/applications/event-lines/jobs-done.ts';
import { judgeLines } from '../../../../../src/checker/applications/event-lines/judge-lines.ts';
import { lineEvidence } from '../../../../../src/checker/applications/event-lines/line-evidence.ts';
import { errorBetween } from '../../../../../src/checker/applications/event-lines/line-index.ts';
import { locksExclusive } from '../../../../../src/checker/applications/event-lines/locks-exclusive.ts';
import {
  activitiesOf,
  progressGaps,
} from '../../../../../src/checker/applications/event-lines/progress-gaps.ts';
import {
  printersOf,
  workerSubjects,
} from '../../../../../src/checker/applications/event-lines/subjects.ts';
import {
  wasRemoved,
  workResumes,
} from '../../../../../src/checker/applications/event-lines/work-resumes.ts';
import { serverView } from '../../../topology/replication-world.ts';
import { lossWindowAt } from '../../small-index.ts';
import { notInjected, restart, said, seconds, sketch, span, us } from '../sketch.ts';
import { ofOther, up, worker } from '../workloads/watched.ts';
import { gap, linesOf } from './printed.ts';

// Times are seconds. Jobs count until 90 s, and the lines are read until 100 s.
const line = (atS, pod, event, id, leaseS?) => [
  Math.round(atS * 1000),
  pod,
  event,
  id,
  leaseS && leaseS * 1000,
];
const never = Infinity;
/** Once a second from 10 s to the fault, and again from `backS`. */
const ticks = (backS = 26, endS = 99) => [...seconds(10, 19), ...seconds(backS, endS)];
/** A worker that stands still in this period. */
const stands =
  (toS, fromS = 20) =>
  (atS) =>
    atS < fromS ? atS + 0.1 : Math.max(atS + 0.1, toS + atS / 1000);
const jobs = (
  times = ticks(),
  { doneS = stands(0), from = 'web-1', by = 'worker-1', queue = '' } = {},
) =>
  times.flatMap((atS) => {
    const id = `${queue}${from}-${by}-${atS}`;
    return [
      line(atS, from, 'enqueued', id),
      ...(doneS(atS) <= 100 ? [line(doneS(atS), by, 'done', id)] : []),
    ];
  });
const late = (toS, fromS?) => jobs(ticks(), { doneS: stands(toS, fromS) });
const undone = (atS, from = 'web-1') => line(atS, from, 'enqueued', `undone-${atS}`);
const started = (atS, enqueuedS, by = 'worker-1') =>
  line(atS, by, 'started', `undone-${enqueuedS}`);
const hold = (fromS, toS, pod = 'locker-1', lock = 'report', leaseS = 0.5) => [
  line(fromS, pod, 'acquired', lock, leaseS ?? undefined),
  ...(toS === never ? [] : [line(toS, pod, 'released', lock)]),
];
const locks = (times = ticks(), ...how) => times.flatMap((atS) => hold(atS, atS + 0.1, ...how));
const renewals = (times, pod) => times.flatMap((atS) => hold(atS, never, pod, 'report', 2));
const missing = (name, fromS, toS, more = {}) => ({
  flaws: [{ ...gap(name, fromS * 1000, toS * 1000), ...more }],
});
const untimed = (name) => ({
  clocks: [1000, null].map((errorUs) => ({ errorUs, withinUs: 1000 })),
  clockOf: (pod) => Number(pod === name),
});
const loss = (loss) => ({ plan: { assert: { loss } } });
const window = (more = {}) => ({ windows: [lossWindowAt({ ...span(19, 20), ...more })] });
const stallDoubt = { doubt: { fromUs: 0, text: 'the host stalled' } };
const unrecorded = { copiedAt: () => ({ copied: 'unknown' }) };
const redisDown = { writableS: null, recoveredS: null };

function evidenceOf(lines, { windows, ...given } = {}) {
  const { run, perFault } = sketch(given);
  return { ...lineEvidence(run, perFault, linesOf(lines, given)), ...(windows && { windows }) };
}

// biome-ignore format: one case in each line
test.each([
  ['nothing', 'pass', []],
  ['a job in a loss window', 'pass allowed', [undone(19.5)], window()],
  ['a job before it', 'fail passed-over', [undone(18.5)], window()],
  ['a job after it', 'fail passed-over', [undone(20.5)], window()],
  ['a job in it, by an unknown clock', 'unobserved', [undone(19.5)], { ...window(), ...untimed('web-1') }],
  ['a job in it, with --loss strict', 'fail in-loss-window', [undone(19.5)], { ...window(), ...loss('strict') }],
  ['a job in it that a replica had', 'fail passed-over', [undone(19.5)], window({ copiedAt: () => ({ copied: 'yes' }) })],
  ['a job in it that a replica may have had', 'unobserved', [undone(19.5)], window(unrecorded)],
  ['the same with --loss strict', 'fail in-loss-window', [undone(19.5)], { ...window(unrecorded), ...loss('strict') }],
  ['a job in it that was first enqueued earlier', 'fail passed-over', [undone(19.5), line(15, 'web-2', 'enqueued', 'undone-19.5'), line(19.6, 'web-3', 'enqueued', 'undone-19.5')], window()],
  ['a started job, while a replica followed', 'ambiguous', [undone(19.5), started(19.6, 19.5)], window({ replicatingUntilUs: us(20) })],
  ['a started job, after the replicas were cut off', 'pass allowed', [undone(19.5), started(19.6, 19.5)], window({ replicatingUntilUs: us(19) })],
  ['a job in the part of a window that a stall added', 'stall starved', [undone(19.5)], window(stallDoubt)],
  ['a job before that part', 'pass allowed', [undone(19.5)], window({ doubt: { fromUs: us(19.8) } })],
  ['a job in that part, beside missing lines', 'unobserved', [undone(19.5)], { ...window(stallDoubt), ...missing('web', 40, 41) }],
  ['a job in that part, then one that nobody does', 'unobserved', [undone(19.5), undone(50, 'zoo-1')], window(stallDoubt)],
  ['a job that nobody does, then one in that part', 'unobserved', [undone(19.5), undone(15, 'api-1')], window(stallDoubt)],
  ['a job before the recovery, with --loss any', 'pass allowed loss-allowed', [undone(29)], loss('any')],
  ['a job after it', 'fail passed-over', [undone(31)], loss('any')],
  ['nothing, with --loss any', 'pass', [], loss('any')],
  ['a job before a fault that never came', 'fail passed-over f1', [undone(31)], { ...loss('any'), second: notInjected }],
  ['a job in the first of two faults', 'fail passed-over f1', [undone(15)], { second: {} }],
  ['an allowed job, and one in the second fault', 'fail passed-over f2', [undone(19.5), undone(50)], { ...window(), second: {} }],
  ['a job, while Redis is down', 'unobserved unanswered', [undone(15)], redisDown],
  ['a job that was started long ago', 'fail started', [undone(15), started(16, 15)]],
  ['a job that was just started again', 'ambiguous', [undone(15), started(16, 15), started(99, 15, 'worker-2'), started(17, 15, 'worker-3')]],
  ['the same beside missing lines', 'ambiguous', [undone(15), started(99, 15)], missing('web', 40, 41)],
  ['a job that one of two workers never reached', 'fail waiting host', [...jobs([12], { by: 'spare-1' }), undone(15)]],
  ['such a job after one that both passed over', 'fail passed-over', [...jobs([12], { by: 'spare-1' }), undone(15), undone(11, 'web-2')]],
  ['a job, beside missing lines of a locker', 'fail passed-over', [undone(15), ...locks([12])], missing('locker', 40, 41)],
  ['a job, beside a malformed line of it', 'unobserved', [undone(15), ...locks([12])], missing('locker', 40, 41, { kind: 'malformed' })],
  ['a job, beside an unread workload', 'unobserved', [undone(15)], missing('unread', 40, 41)],
  ['a job, beside lines that are missing after the last read', 'fail passed-over', [undone(15)], missing('worker', 101, 102)],
  ['a job that nobody started, while a replica followed', 'pass allowed', [undone(19.5)], window({ replicatingUntilUs: us(20) })],
  ['a job that Redis could lose, beside missing done lines', 'pass allowed', [undone(19.5)], { ...window(), ...missing('worker', 40, 41) }],
])('jobs-done: leaving undone %s gives "%s"', (_, expected, lines, given = {}) => {
  const { finding } = jobsDone(evidenceOf([...jobs(), ...lines], given));
  const { verdict, doubt, starved, unanswered, dataLoss, exemptions, symptoms, faultId, dependsOnHost } = finding;
  expect(said(doubt ?? verdict, starved && 'starved', unanswered && 'unanswered', dataLoss, exemptions?.[0].type, symptoms?.[0].how, faultId, dependsOnHost && 'host')).toBe(expected);
});

const subjects = (...names) =>
  names.map((name) => ({ kind: 'worker', name: `Deployment/${name}` }));

// biome-ignore format: one case in each line
test.each([
  ['a job that was done twice', [line(50, 'worker-1', 'done', 'web-1-worker-1-10')], { note: '1 job was done more than once' }],
  ['an allowed job', [undone(19.5)], { observed: expect.stringMatching(/^1 of 75 /), evidence: [expect.stringMatching(/loss window of f1, and not done/)] }],
  ['twelve undone jobs', seconds(40, 51).map((atS) => undone(atS)), { evidence: expect.arrayContaining(['and 2 more']) }],
  ['a producer without a worker', [undone(19.5), undone(50, 'api-1')], { subjects: subjects('api') }],
  ['two workers', [...jobs([60], { by: 'spare-1' }), undone(50)], { symptoms: [{ workload: null }] }],
  ['an ID that is used again', [line(50, 'web-1', 'enqueued', 'web-1-worker-1-10')], { subjects: subjects('worker', 'web') }],
])('jobs-done reports %s', (_, lines, expected) => {
  expect(jobsDone(evidenceOf([...jobs(), ...lines], window())).finding).toMatchObject(expected);
});

test.each([
  [89, 'pass'],
  [91, 'inconclusive'],
])('jobs-done: a single job at %i s gives %s', (atS, verdict) => {
  const { finding } = jobsDone(evidenceOf(jobs([atS])));
  expect([finding.verdict, finding.note]).toEqual([verdict, undefined]);
});

test('any of several loss windows may have taken a job', () => {
  const windows = ['yes', 'unknown', 'no'].map((copied) =>
    lossWindowAt({ copiedAt: () => ({ copied }) }),
  );
  const job = { atUs: 150, errorUs: 0, wasStarted: false };
  expect([1, 2, 3].map((count) => canRedisHaveLost(windows.slice(0, count), job).possible)).toEqual(
    ['no', 'unknown', 'yes'],
  );
});

const paused = (releaseS) => ({ name: 'process-pause', releaseS });

// biome-ignore format: one case in each line
test.each([
  ['a paused master', paused(40), [span(20, 21), span(40, 100)]],
  ['one that is paused to the end', paused(100), [span(20, 21)]],
  ['one that is paused for a moment', paused(20.5), [span(20, 100)]],
  ['one that still answers', { name: 'partition', releaseS: 23 }, [span(20, 28.5)]],
  ['one whose packets are dropped', { name: 'blackhole', releaseS: 40 }, [span(19, 21)]],
  ['any master in a joint group', { ...paused(40), fault: { traits: { joint: true } }, steps: [[1, { kind: 'view', view: serverView(1, null) }]] }, [span(18.5, 30)]],
])('the loss window of %s has only the time in which it could acknowledge', (_, given, windows) => {
  expect(evidenceOf([], given).windows).toMatchObject(windows);
});

/** Each workload that does not pass, and the doubt of the finding. */
function expectWork(_, expected, lines, given = {}) {
  const { findings, results } = workResumes(evidenceOf(lines.flat(), given));
  const { doubt, unanswered, faultId } = findings.at(-1) ?? {};
  const open = results.filter((one) => one.verdict !== 'pass' && one.faultId === faultId);
  const parts = open.map(({ workload, verdict }) => `${workload.split('/')[1]}:${verdict}`);
  expect(said(parts, doubt, unanswered && 'unanswered') || (faultId ? 'pass' : 'nothing')).toBe(
    expected,
  );
}

const enqueues = (times, from?) => times.map((atS) => undone(atS, from));
const batch = (times, more = {}) => jobs(times, { from: 'batch-1', ...more });
const twice = [...ticks(26, 59), ...seconds(66, 99)];
const elsewhere = { from: 'api-1', by: 'mailer-1' };

// biome-ignore format: one case in each line
test.each([
  ['resumes', 'pass', [jobs()]],
  ['resumes, but is not read to the end', 'web:inconclusive worker:inconclusive unobserved', [jobs()], { end: null }],
  ['resumes, with one unknown clock', 'worker:inconclusive unobserved', [jobs(), jobs([50], { by: 'worker-2' })], untimed('worker-2')],
  ['resumes beside an unread workload', 'unobserved', [jobs()], missing('unread', 5, 6)],
  ['resumes beside one that is unread only later', 'pass', [jobs()], missing('unread', 50, 51)],
  ['resumes after a malformed line', 'unobserved', [jobs()], missing('worker', 5, 6, { kind: 'malformed' })],
  ['resumes after a missing line', 'pass', [jobs()], missing('worker', 5, 6)],
  ['is late', 'worker:fail', [late(40)]],
  ['is late beside an unread workload', 'worker:fail', [late(40)], missing('unread', 5, 6)],
  ['is late while its lines are missing', 'worker:inconclusive unobserved', [late(40)], missing('worker', 20, 40)],
  ["is late while another worker's lines are missing", 'worker:fail', [late(40), jobs(ticks(), elsewhere)], missing('mailer', 20, 40)],
  ['stops while those are missing', 'worker:inconclusive unobserved', [late(never), jobs(ticks(), elsewhere)], missing('mailer', 20, 100)],
  ['is late after a single job', 'worker:inconclusive ambiguous', [jobs([19, ...seconds(26, 99)], { doneS: stands(40) })]],
  ['is late after a burst of jobs', 'worker:fail', [jobs([19, 19.1, ...seconds(26, 99)], { doneS: stands(40) })]],
  ['stood still before the fault', 'worker:inconclusive ambiguous', [late(never, 13)]],
  ['is a Job, and leaves jobs waiting', 'batch:fail', [jobs(ticks(), { by: 'batch-1', doneS: stands(never, 50) })]],
  ['stands still long after the recovery', 'worker:fail', [late(70, 50)]],
  ['is idle long after it, and then a little slow', 'pass', [jobs(ticks(), { by: 'spare-1' }), jobs(ticks(26, 30)), jobs([60], { doneS: stands(66) })]],
  ['is idle for long', 'pass', [batch(ticks(26, 40))]],
  ['is idle while enqueued lines are missing', 'worker:inconclusive unobserved', [jobs(ticks(), { by: 'spare-1' }), jobs(ticks(60))], missing('web', 40, 41)],
  ['is idle, with such lines missing later', 'pass', [jobs(ticks(), { by: 'spare-1' }), jobs(ticks(60))], missing('web', 70, 71)],
  ['leaves its jobs to another', 'pass', [jobs(ticks(never)), jobs(ticks(), { by: 'spare-1' })]],
  ['gets no job, while that of another producer does', 'worker:inconclusive unobserved unanswered', [batch([10, 11]), jobs(ticks(), elsewhere)]],
  ['leaves a job from the outage and a later one', 'worker:fail', [batch(ticks(never)), enqueues([22, 27], 'batch-1')]],
  ['leaves only jobs that Redis may have lost', 'worker:inconclusive unobserved unanswered', [batch(ticks(never)), enqueues([22, 27], 'batch-1')], window(span(26, 28))],
  ["leaves another producer's jobs", 'pass', [batch(ticks(26, 40)), enqueues(ticks(), 'api-1')]],
  ['rarely gets a job, and leaves one', 'worker:fail', [batch([1, 19, 26, 44, 62, 80]), enqueues([81], 'batch-1')]],
  ['rarely gets a job, and leaves one that may be for another', 'worker:inconclusive ambiguous', [batch([1, 19, 26, 44, 62, 80]), enqueues([81], 'batch-1'), batch([85], { by: 'spare-1' })]],
  ['resumes with the release', 'worker:inconclusive ambiguous', [late(28)], { releaseS: 27 }],
  ['gets its first job after the release', 'pass', [jobs(ticks(), { by: 'spare-1' }), jobs(ticks(28))], { releaseS: 27 }],
  ['resumes with a late Redis', 'pass', [jobs(ticks(41))], { writableS: 40, outage: 'fail' }],
  ['begins only after the fault', 'nothing', [jobs(seconds(26, 99))]],
  ['resumes after both faults', 'pass', [jobs(twice)], { second: {} }],
  ['is late only in the fault before', 'pass', [jobs(twice, { doneS: stands(40) })], { second: {} }],
  ['is late in the second fault', 'worker:fail', [jobs(twice, { doneS: stands(80, 60) })], { second: {} }],
  ['is late, with lines missing earlier and then', 'worker:inconclusive unobserved', [late(40)], { flaws: [gap('worker', 1, 2), gap('worker', 20_000, 40_000)] }],
  ['leaves its jobs to another, with a last one just enqueued', 'pass', [jobs(ticks(never)), jobs(ticks(), { by: 'spare-1' }), enqueues([99.5])]],
  ['leaves its jobs to another, while one waits', 'worker:inconclusive unobserved', [jobs(ticks(never)), jobs(ticks(), { by: 'spare-1' }), enqueues([50.5])], { plan: { assert: { outageBudgetMs: 90_000 } } }],
])('work-resumes: a worker that %s gives "%s"', expectWork);

// biome-ignore format: one case in each line
test.each([
  ['a later stand-still', jobs(twice, { doneS: stands(80, 60) }), {}, 'fail'],
  ['a missing last read', jobs(twice), { end: null }, 'inconclusive'],
  ['a later backlog', [...jobs(twice), ...jobs(twice, { doneS: stands(91, 60), queue: 'second' })], {}, 'inconclusive'],
])('work-resumes: %s leaves the first fault its pass', (_, lines, given, last) => {
  expect(workResumes(evidenceOf(lines, { second: {}, ...given })).findings).toMatchObject([{ verdict: 'pass' }, { verdict: last }]);
});

const awaited = (doneS) => jobs([19.5], { doneS: () => doneS });

// biome-ignore format: one case in each line
test.each([
  ['is late', 'web:fail', [enqueues(ticks(40))]],
  ['stops in the fault', 'web:fail', [enqueues(ticks(never))]],
  ['stops with Redis', 'web:inconclusive ambiguous unanswered', [enqueues(ticks(never))], redisDown],
  ['stops after the recovery', 'web:inconclusive ambiguous', [enqueues(ticks(26, 50))]],
  ['pauses after the recovery', 'web:fail', [enqueues([...ticks(26, 50), ...seconds(70, 99)])]],
  ['had finished before the fault', 'nothing', [enqueues([10, 11])]],
  ['had paused before the fault', 'web:inconclusive ambiguous', [enqueues([10, 11, ...seconds(26, 99)])]],
  ['stopped in the fault before', 'web:inconclusive ambiguous', [enqueues(ticks(never))], { second: {} }],
  ['is a Job that finished between the faults', 'pass', [enqueues(ticks(26, 40), 'batch-1')], { second: {} }],
  ['is a Job that is late', 'batch:fail', [enqueues(ticks(40), 'batch-1')]],
  ['is a Job that ends in the fault', 'batch:inconclusive ambiguous', [enqueues(ticks(never), 'batch-1')]],
  ['is not back at an early last read', 'web:inconclusive unobserved', [enqueues(ticks(never))], { end: { readUs: us(28) } }],
  ['pauses over the release as it always does', 'pass', [enqueues(seconds(1, 99, 9))], { releaseS: 27 }],
  ['is late, so that its worker is idle', 'web:fail worker:inconclusive', [jobs(ticks(40))]],
  ['is late, while another keeps its worker busy', 'web:fail', [jobs(ticks(40)), jobs(ticks(), { from: 'api-1' })]],
  ['is late beside an unrelated idle worker', 'api:fail', [enqueues(ticks(40), 'api-1'), jobs(ticks(60)), jobs(ticks(), { by: 'spare-1' })]],
  ['waits for its late worker', 'worker:fail web:inconclusive', [jobs(ticks(41)), awaited(40)]],
  ['is out for much longer than its worker', 'web:fail worker:fail', [jobs(ticks(70)), awaited(40)]],
  ['is late after a worker in time', 'web:fail', [jobs(ticks(33)), awaited(28)]],
  ['is late beside an unrelated late worker', 'api:fail worker:fail', [enqueues(ticks(41), 'api-1'), late(40)]],
  ['does its own jobs, and is late', 'web:fail web:inconclusive', [jobs(ticks(40), { by: 'web-1' })]],
  ['does its own jobs, and does them late', 'web:fail', [jobs(ticks(), { by: 'web-1', doneS: stands(40) })]],
  ['is late in a stall, beside another doubt', 'api:inconclusive web:inconclusive unobserved', [enqueues(ticks(40)), enqueues(ticks(), 'api-1')], { stall: [25, 40], ...untimed('api-1') }],
  ['is late in a stall, so that its worker is idle', 'web:inconclusive worker:inconclusive', [jobs(ticks(40))], { stall: [25, 40] }],
  ['is late, and pauses for longer in the end', 'web:fail', [enqueues(ticks(40, 50))]],
])('work-resumes: a producer that %s gives "%s"', expectWork);

const leased = (times) => locks(times, 'locker-1', 'report', 20);
const leasedUntil = (backS) => leased([...seconds(10, 18), ...seconds(backS, 99)]);

// biome-ignore format: one case in each line
test.each([
  ['is late', 'locker:fail', [locks(ticks(40))]],
  ['waits for another workload', 'pass', [locks(ticks(40)), hold(21, 39, 'other-1', 'report', 60)]],
  ['waits for its own', 'locker:fail', [locks(ticks(40)), hold(19.5, 39, 'locker-2', 'report', 90)]],
  ['waits for the lease of its own', 'pass', [locks(ticks(40)), hold(19.5, never, 'locker-2', 'report', 20)]],
  ['is late while another lock is held', 'locker:fail', [locks(ticks(40)), locks([9], 'locker-1', 'mail'), hold(21, 39, 'other-1', 'mail', 60)]],
  ['stops while another lock is held', 'locker:fail', [locks(ticks(never)), hold(26, never, 'other-1', 'mail', 90)]],
  ['gets a lock that is still held', 'locker:fail', [locks(ticks(40)), hold(21, 70, 'other-1', 'report', 60)]],
  ['stops while a working leader has the lock', 'pass', [locks(ticks(never)), renewals(seconds(26, 99), 'other-1')]],
  ['stops, although the leader gave the lock up', 'locker:fail', [locks(ticks(never)), renewals(seconds(26, 50), 'other-1')]],
  ['stops while a silent leader has the lock', 'locker:inconclusive unobserved unanswered', [locks(ticks(never)), hold(21, never, 'other-1', 'report', 90)]],
  ["is late while another's lines are missing", 'locker:inconclusive unobserved', [locks(ticks(40)), locks([50], 'other-1')], missing('other', 20, 40)],
  ['is back one lease after the fault', 'locker:inconclusive ambiguous', [leasedUntil(40)]],
  ['is back one lease after the second', 'locker:inconclusive ambiguous', [leased([...ticks(26, 58), ...seconds(80, 99)])], { second: {} }],
  ['is back well before that', 'locker:fail', [leasedUntil(35)]],
  ['is back well after that', 'locker:fail', [leasedUntil(45)]],
  ['pauses only after it got the lock again', 'locker:fail', [leasedUntil(40), leased([26])]],
])('work-resumes: a contender that %s gives "%s"', expectWork);

const steady = enqueues(ticks());
const beside = (times, pod = 'web-2') => enqueues(times, pod);
const busy = beside(seconds(10, 19.9, 0.125));
const stoppedAt = (atS, name = 'web-2') => ({ steps: [up(atS, 0, { name, terminating: true })] });
const powerLoss = { name: 'node-stop', fault: { traits: { losses: 'none' } } };
const doubted = 'web:inconclusive ambiguous';

// biome-ignore format: one case in each line
test.each([
  ['stops in the fault', doubted, [beside(ticks(never))]],
  ['hangs until the release', 'web:fail', [beside(ticks(51))], { releaseS: 50 }],
  ['hangs until long after the release', doubted, [beside(ticks(90))], { releaseS: 50 }],
  ['stops for good, with a late release', doubted, [beside(ticks(never))], { releaseS: 90 }],
  ['hangs until the release, beside one that stops', 'web:fail', [beside(ticks(never)), beside(ticks(51), 'web-3')], { releaseS: 50 }],
  ['hangs until a release within the budget', doubted, [beside(ticks(51))], { releaseS: 50, plan: { assert: { outageBudgetMs: 60_000 } } }],
  ['is back within the budget', 'pass', [beside(ticks(51))], { plan: { assert: { outageBudgetMs: 60_000 } } }],
  ['stopped well before the fault', 'pass', [beside(seconds(10, 16))]],
  ['stops after the recovery', 'pass', [beside(ticks(26, 40))]],
  ['printed too few lines before the fault', 'pass', [beside([16, 17, 18, 19, 26])]],
  ['may be silent by chance', 'pass', [beside([...seconds(15, 19), ...seconds(35, 99)])]],
  ['has a successor', 'pass', [beside(ticks(never)), beside(seconds(30, 34), 'web-3')]],
  ['has one with too few lines', doubted, [beside(ticks(never)), beside([30], 'web-3')]],
  ['is late although a new pod came', doubted, [beside(ticks(70)), beside(seconds(30, 34), 'web-3')]],
  ['hands its work over', 'pass', [beside(ticks(never)), beside(seconds(26.5, 99), 'web-1')]],
  ['is deleted', 'pass', [beside(ticks(never))], stoppedAt(21)],
  ['stops while another is deleted', doubted, [beside(ticks(never))], stoppedAt(21, 'web-3')],
  ['has the name of a pod that was deleted before', doubted, [beside(ticks(never))], stoppedAt(5)],
  ['is deleted only after its pause', doubted, [beside(ticks(70))], stoppedAt(99)],
  ['stops, and keeps running', doubted, [beside(ticks(never))], { steps: [up(21, 0, { name: 'web-2' })] }],
  ['stops, while the others are late', 'web:fail', [beside(ticks(never))], { plan: { assert: { outageBudgetMs: 4000 } }, writableS: 22 }],
  ['is late, but back before the release', doubted, [beside(ticks(51))], { releaseS: 60 }],
  ['loses power', 'pass', [beside(ticks(never))], { ...powerLoss, steps: [up(2, 0, { name: 'web-2', nodeName: 'node-1' })] }],
  ['stops while only the master loses power', doubted, [beside(ticks(never))], powerLoss],
  ['is back with the release, 4 s after Redis', doubted, [busy, beside(seconds(29, 99))], { releaseS: 27 }],
  ['is back with the release, 2.5 s after Redis', 'pass', [busy, beside(seconds(27.5, 99))], { releaseS: 27 }],
  ['is back in time, and pauses after the recovery', 'pass', [busy, beside([...seconds(29, 50), ...seconds(70, 99)])]],
])('work-resumes: one pod of a producer that %s gives "%s"', (_, expected, lines, given = {}) => {
  expectWork(_, expected, [steady, ...lines], given);
});

const mail = locks(ticks(never), 'locker-1', 'mail');
const queue = (doneS, times = ticks()) => jobs(times, { doneS, queue: 'second' });
const backlog = 'worker:inconclusive ambiguous';

// biome-ignore format: one case in each line
test.each([
  ['a lock that is dropped, while another gets busier', 'locker:inconclusive ambiguous', [locks(), locks(seconds(26.5, 99)), mail]],
  ['a lock that another workload keeps', 'pass', [locks(), mail, hold(21, never, 'other-1', 'mail', 90)]],
  ['a queue that stands until the release', 'worker:fail', [jobs(), queue(stands(51))], { releaseS: 50 }],
  ['the same with missing lines', backlog, [jobs(), queue(stands(51))], { releaseS: 50, ...missing('worker', 30, 31) }],
  ['a queue that stands until an early release', backlog, [jobs(), queue(stands(35.5))], { releaseS: 35 }],
  ['a queue that is back in time', 'pass', [jobs(), queue(stands(35.5))]],
  ["a queue that stands until the run's restart", backlog, [jobs(), queue(stands(35.5))], { steps: [restart(34, 35, 25)] }],
  ['a queue that is back before that restart', 'pass', [jobs(), queue(stands(35.5))], { steps: [restart(40, 41, 25)] }],
  ['a queue that waits only with that restart', 'pass', [jobs(), queue(stands(35.5))], { steps: [restart(27, 35, 25)] }],
  ['a queue that is late', backlog, [jobs(), queue(stands(51))]],
  ['a queue that was late in the fault before', 'pass', [jobs(), queue(stands(51))], { second: {} }],
  ['a few late jobs', 'pass', [jobs(), queue(stands(51), [26, 27, 28, 29])]],
  ['late jobs that do not pile up', 'pass', [jobs(), queue((atS) => atS + 11, seconds(26, 80, 12))]],
  ['jobs that wait as long again later', 'pass', [jobs(), queue(stands(51)), queue(stands(90), [60.5])]],
  ['jobs that waited as long before the fault', 'pass', [jobs(), queue(stands(51)), queue(() => 40, [10.5])]],
  ['long jobs that are started at once', 'pass', [jobs(), ...seconds(26, 35).map((atS) => [undone(atS), started(atS, atS), line(51, 'worker-1', 'done', `undone-${atS}`)])]],
  ['a whole worker that is slow over the release', 'pass', [jobs(ticks(), { doneS: stands(34, 27) }), queue(stands(0), [28.5, 30.5, 32.5])], { releaseS: 33.5 }],
])('work-resumes: %s gives "%s"', expectWork);

const text = (pattern) => expect.stringMatching(pattern);
const count = (length) => expect.objectContaining({ length });

// biome-ignore format: one case in each line
test.each([
  ['a worker in time', jobs(), {}, { subjects: subjects('worker', 'web'), observed: text(/no job for 7.0s$/) }, { waitedMs: null, budgetMs: 10_000, resumed: true }],
  ['a late worker', late(40), {}, { evidence: count(4), symptoms: [{ afterRelease: false }] }, { waitedMs: 14_026, resumed: true }],
  ['a worker that stops', late(never, 50), {}, { evidence: count(3) }, { resumed: false }],
  ['a worker without a producer', late(40).filter((one) => one[2] === 'done'), {}, { observed: text(/no job for 20.9s; no pod/) }, { waitedMs: null }],
  ['an idle worker', batch([10, 11]), {}, { observed: text(/no job waited/) }, { resumed: false }],
  ['a spared worker', [...jobs(ticks(never)), ...jobs(ticks(), { by: 'spare-1' })], {}, { subjects: subjects('spare', 'web') }, {}],
  ['a rescue by the release', late(41), paused(40), { symptoms: [{ afterRelease: true }] }, {}],
  ['no rescue by it', late(never), paused(40), { symptoms: [{ afterRelease: false }] }, {}],
  ['a master that answered', late(41), { name: 'disk-full', releaseS: 40 }, { symptoms: [{ afterRelease: false }] }, {}],
  ['a late Redis', enqueues(ticks(41)), { writableS: 40, outage: 'fail' }, { observed: text(/from when Redis was back\)$/) }, { budgetMs: null }],
  ['a short pause without a budget', steady, { name: 'all-delete' }, { observed: text(/7.0s$/) }, { budgetMs: null }],
  ['a Redis that stays down', enqueues(ticks(never)), redisDown, { observed: text(/^Redis did not become/) }, {}],
  ['a Redis that stays up', steady, { writableS: 20 }, { observed: text(/^Redis stayed/) }, {}],
  ['an unread workload', steady, missing('unread', 5, 6), { subjects: subjects('unread') }, {}],
  ['unread logs', steady, missing('', 5, 6, { workload: null }), { subjects: subjects('web') }, {}],
  ['a return before it', late(35), paused(40), { symptoms: [{ afterRelease: false }] }, {}],
  ['a pod that a short hold leaves open', [...steady, ...beside(ticks(51))], { releaseS: 50, plan: { assert: { outageBudgetMs: 60_000 } } }, { observed: text(/set --away/) }, {}],
  ['a queue that a short hold leaves open', [...jobs(), ...queue(stands(35.5))], { releaseS: 35 }, { observed: text(/set --away/) }, {}],
  ['a late queue', [...jobs(), ...queue(stands(51))], {}, { observed: text(/one of its queues/) }, {}],
])('work-resumes reports %s', (_, lines, given, finding, row) => {
  const { findings, results } = workResumes(evidenceOf(lines, given));
  expect([findings[0], results[0]]).toMatchObject([finding, row]);
});

// biome-ignore format: one case in each line
test.each([
  ['a worker in time', false, jobs()],
  ['a slow producer', false, enqueues(seconds(1, 99, 14))],
  ['a worker that was idle beyond the budget', true, [...jobs(ticks(60)), ...jobs(ticks(), { by: 'spare-1' })]],
])('work-resumes has a note on %s: %s', (_, expected, lines) => {
  expect('note' in workResumes(evidenceOf(lines)).findings[0]).toBe(expected);
});

const secondPod = (times) => jobs(times, { by: 'worker-2' });

// biome-ignore format: one case in each line
test.each([
  ['stops in the fault', 1, ticks(never)],
  ['pauses while few jobs come', 0, ticks(35)],
  ['begins after the fault', 0, [26]],
  ['has missing lines', 0, ticks(never), { flaws: [gap('worker', 1, 2), gap('worker', 40_000, 41_000)] }],
  ['had missing lines earlier', 1, ticks(never), missing('worker', 1, 2)],
  ["stops while the producer's lines are missing", 1, ticks(never), missing('web', 40, 41)],
])("a worker's second pod that %s gets %i warnings", (_, warnings, times, given = {}) => {
  expect(workResumes(evidenceOf([...jobs(), ...secondPod(times)], given)).findings[0].risks).toHaveLength(warnings);
});

const declares = (name, upgraded) => [
  19,
  { kind: 'workloads', workloads: [{ name: 'x' }, { name, upgraded }] },
];
const removal = { name: 'upgrade', steps: [declares(worker, true), declares('x')] };

// biome-ignore format: one case in each line
test.each([
  ['no pod is left', true, { ...removal, second: {} }, [up(2, 0, ofOther)]],
  ['its last pod terminates', true, removal, [up(21, 0, { terminating: true })]],
  ['a pod is left', false, removal, [up(2)]],
  ['the upgrade changes another', false, { name: 'upgrade' }, [declares('y', true)]],
  ['the upgrade comes later', false, { steps: removal.steps, second: { name: 'upgrade' } }, []],
])('an upgrade has removed a worker if %s: %s', (_, expected, given, steps) => {
  const { run, fault } = sketch(given, ...steps);
  expect(wasRemoved(run, fault, worker)).toBe(expected);
});

const pods = (...names) => ({ steps: names.map((name) => up(2, 0, { name })) });
const oldLeader = renewals(ticks(never), 'worker-1');

// biome-ignore format: one case in each line
test.each([
  ['works', 'works', [jobs()]],
  ['saw no fault', undefined, [jobs()], notInjected],
  ['began after the fault', undefined, [jobs(seconds(26, 99))]],
  ['was removed', undefined, [late(never)], removal],
  ['stopped', 'fails', [late(never)]],
  ['stopped, with a guessed budget', 'unknown', [late(never)], { run: { timingKnown: false } }],
  ['stopped a moment ago', 'unknown', [late(never, 94)]],
  ['has an unknown clock', 'unknown', [jobs()], untimed('worker-1')],
  ['does jobs, but gets no lock', 'fails', [jobs(), oldLeader]],
  ['has a silent pod', 'unknown', [jobs(), secondPod(ticks(never))], pods('worker-1', 'worker-2')],
  ['has replaced that pod', 'works', [jobs(), secondPod(ticks(never))], pods('worker-1')],
  ['has a pod that worked only after the fault', 'works', [jobs(), secondPod([26])]],
  ['has a pod that stopped later', 'unknown', [jobs(), secondPod(ticks(26, 50))]],
  ['has a pod that missed few jobs', 'works', [jobs(), secondPod(ticks(26, 85)), jobs(ticks(), elsewhere)]],
  ['has a pod that missed few jobs, but all since the fault', 'unknown', [batch(ticks(26, 28)), batch([19], { by: 'worker-2' })]],
  ['has a pod that was always slow', 'works', [jobs(), secondPod([1, 19, 60])]],
  ['has a standby', 'works', [oldLeader, renewals(seconds(26, 99), 'worker-2'), locks([95, 96], 'other-1', 'mail')]],
  ['has a pod that never gets a free lock', 'unknown', [oldLeader, locks(seconds(26, 99), 'worker-2')]],
  ['has a silent pod that keeps its lock', 'unknown', [jobs(), secondPod(ticks(never)), hold(21, never, 'worker-2', 'report', 90)]],
  ['has a silent pod whose lock another keeps', 'works', [jobs(), secondPod(ticks(never)), hold(21, 22, 'worker-2'), hold(26, never, 'other-1', 'report', 90)]],
  ['has a silent pod whose lock is free again', 'unknown', [jobs(), secondPod(ticks(never)), hold(21, 22, 'worker-2'), hold(26, 27, 'other-1')]],
])('at the end, a worker that %s is %s', (_, expected, lines, given = {}) => {
  const { run, perFault } = sketch(given);
  const states = finalWorkerStates(run, perFault, linesOf(lines.flat(), given));
  expect(states.find(({ subject }) => subject.name === worker)?.state).toBe(expected);
});

const overlap = (atS) => [
  ...hold(atS, atS + 2, 'a-1', 'mail', 5),
  ...hold(atS + 1, atS + 2, 'b-1', 'mail', 5),
];
const inTurn = [...hold(40, 41, 'a-1', 'mail'), ...hold(42, 43, 'b-1', 'mail')];
const stalledTakeover = { stall: [30, 40], run: { takeovers: [{ ...span(40, 45), text: '' }] } };

// biome-ignore format: one case in each line
test.each([
  ['one holder', 'pass note locker', []],
  ['one holder with an unknown clock', 'pass note locker', [], untimed('locker-1')],
  ['two in turn', 'pass a b locker', inTurn],
  ['two in turn, the first with an unknown clock', 'unobserved a b locker', inTurn, untimed('a-1')],
  ['two in turn, the second with one', 'unobserved a b locker', inTurn, untimed('b-1')],
  ['no last read', 'unobserved locker', [], { end: null }],
  ['an overlap', 'fail sure a b', overlap(40)],
  ['an overlap after the loss of every copy', 'fail f2 a b', overlap(70), { second: { name: 'all-delete' } }],
  ['an overlap before it', 'fail sure a b', overlap(40), { second: { name: 'all-delete' } }],
  ["an overlap, while a holder's lines are missing", 'unobserved a b', overlap(40), missing('a', 40, 41)],
  ["an overlap, while anyone's may be", 'unobserved a b', overlap(40), missing('', 40, 41, { workload: null })],
  ["an overlap, while a third one's are", 'fail sure a b', overlap(40), missing('locker', 40, 41)],
  ['an overlap in a failover that a stall caused', 'stall a b', overlap(40), stalledTakeover],
  ['the same without a last read', 'unobserved a b', overlap(40), { ...stalledTakeover, end: null }],
  ['an overlap after that failover', 'fail sure a b', overlap(50), stalledTakeover],
  ['a doubtful overlap within a sure one', 'fail sure a c b', [...overlap(40), ...hold(40.5, 42, 'c-1', 'mail', 5)], untimed('c-1')],
  ['a grant that came after its lease', 'pass a b locker', [...hold(40, 42, 'a-1', 'mail', 5), ...hold(41, 42, 'b-1', 'mail', 0)]],
  ['a new grant after an expired lease', 'pass a b locker', [...hold(38, never, 'b-1', 'mail'), ...inTurn]],
])('locks-exclusive: %s gives "%s"', (_, expected, lines, given = {}) => {
  const { verdict, doubt, note, contradiction, faultId, subjects } = locksExclusive(evidenceOf([...locks([10, 30]), ...lines], given)).finding;
  expect(said(doubt ?? verdict, note && 'note', contradiction, faultId, subjects.map(({ name }) => name.split('/')[1]))).toBe(expected);
});

test('locks-exclusive shows ten overlaps, and counts the rest', () => {
  const { evidence } = locksExclusive(evidenceOf(seconds(40, 73, 3).flatMap(overlap))).finding;
  expect(evidence.slice(10)).toEqual(['and 2 more']);
});

// biome-ignore format: one case in each line
test.each([
  ['all lines', true, ['f1'], { second: {} }],
  ['a fault that never came', true, ['f1'], { second: notInjected }],
  ['missing lines', false, ['f1'], missing('web', 1, 2)],
  ['no last read', false, ['f1'], { end: null }],
])('with %s, the lines are complete: %s; a late starter is not judged in %j', (_, complete, faultIds, given) => {
  const { run, perFault } = sketch(given);
  expect(judgeLines(run, perFault, linesOf([...steady, ...locks(seconds(40, 99))], given))).toMatchObject({
    results: { complete },
    exemptions: faultIds.map((faultId) => ({ faultId, subject: { name: 'Deployment/locker' } })),
  });
});

// biome-ignore format: one case in each line
test.each([
  ['a job that it does later', 35, jobs([35], { doneS: () => 50 })],
  ['a job from before the pause', 30, jobs([28], { doneS: () => 50 })],
  ['a job from after the pause', null, jobs([45])],
  ['a job that a newer one overtook', null, jobs([9], { doneS: () => 50 })],
  ['a job that another worker did', null, jobs([35], { by: 'zoo-1' })],
  ['a job that nobody did', 35, [undone(35)]],
  ['such a job from the outage', null, [undone(22)]],
  ['such a job of another producer', null, [undone(35, 'api-1')]],
])("in a worker's pause from 30 to 40 s, %s waits from %s s", (_, sinceS, lines) => {
  const [{ waiting }] = activitiesOf(evidenceOf([...jobs([10]), ...lines]));
  expect(waiting(1, span(30, 40)).sinceUs).toBe(us(sinceS));
});

// biome-ignore format: one case in each line
test.each([
  ['before the fault', 30, 18],
  ['while Redis is away', 37, 22],
  ['after Redis is back', 32, 32],
])('a lock with a lease until 37 s that is released %s is free from %i s', (_, sinceS, releasedS) => {
  const [{ waiting }] = activitiesOf(evidenceOf([...locks([10, 40]), ...hold(17, releasedS, 'other-1', 'report', 20)]));
  expect(waiting(1, span(30, 40)).sinceUs).toBe(us(sinceS));
});

// biome-ignore format: one case in each line
test.each([
  ['only the longest of short gaps', [9, 12, 14, 16, 18, 20], [{ ...span(9, 12), isOpen: false }]],
  ['every long gap, cut at the end', [5, 15, 30, 50], [{ ...span(5, 15), isOpen: false }, { ...span(15, 20), isOpen: true }]],
  ['no gap before the first line', [21, 30], []],
])('the period from 10 to 20 s has %s', (_, times, gaps) => {
  expect(progressGaps({ atUs: Float64Array.from(times, us) }, span(10, 20), us(3))).toMatchObject(gaps);
});

// biome-ignore format: one case in each line
test.each([
  ['the same clock', 1, [0, 0]],
  ['the same unmeasured clock', 1, [2, 2]],
  ['two clocks', 30, [0, 1]],
  ['an unmeasured first clock', null, [2, 0]],
  ['an unmeasured second clock', null, [0, 2]],
  ['an unrecorded first clock', null, [3, 0]],
  ['an unrecorded second clock', null, [0, 3]],
])('the error between lines with %s is %s µs', (_, expectedUs, used) => {
  const clocks = [10, 20, null].map((errorUs) => ({ errorUs, withinUs: 1 }));
  expect(errorBetween({ clocks, sources: used.map((clock) => ({ clock })) }, 0, 1)).toBe(expectedUs);
});

test('a job lasts from its last start until it is done', () => {
  const lines = [
    started(11, 10),
    started(14, 10),
    line(16, 'worker-1', 'done', 'undone-10'),
    line(50, 'worker-1', 'acquired', 'undone-10'),
  ];
  const evidence = evidenceOf(lines);
  expect(longestJobUs(evidence.index, evidence.jobs)).toBe(us(2));
  expect([...evidence.jobs.timesDone]).toEqual([1]);
});

test('a clock error widens a period at both ends', () => {
  expect([8, 9, 21, 22].filter((atS) => spanAround([span(10, 20)], us(atS), us(1)))).toEqual([
    9, 21,
  ]);
});

test('only a workload that printed the event after a moment is a subject, and only once', () => {
  const { index } = evidenceOf([...jobs([10, 30]), undone(25, 'api-1')]);
  const names = printersOf(index, 'enqueued', us(25));
  expect(workerSubjects([...names, undefined, ...names])).toEqual(subjects('web'));
});
