import { expect, test } from 'vitest';
import { answers } from '../../../src/report/answers/answers.ts';
import { doneText, modeName, victimsWere } from '../../../src/report/text/fault-text.ts';
import { checked, storedRun } from '../checker/stored/stored-run.ts';

/** The stored run of `two-masters`, in which the first fault also aims at a pod that it never hits. */
function withUntouchedTarget() {
  const run = storedRun('two-masters');
  const hit = run.report.faults.map(({ target }) => target.pod);
  const { pod } = run.events.find(
    (event) =>
      event.kind === 'pod' && /^redis/.test(event.pod.name) && !hit.includes(event.pod.name),
  );
  const target = { pod: pod.name, uid: pod.uid, nodeId: null, ip: '', role: 'slave', slots: [] };
  const events = run.events.map((event) => {
    if (event.kind !== 'fault') return event;
    if (event.stage === 'inject') return { ...event, targets: [...event.targets, target] };
    return event;
  });
  const at = events.findLastIndex(({ stage }) => stage === 'landed');
  const missed = { ...events[at], stage: 'missed', targets: [target] };
  return {
    name: pod.name,
    report: checked({ ...run, events: events.toSpliced(at + 1, 0, missed) }),
  };
}

const targetAnswer = (report) => answers(report, null).find(({ topic }) => topic === 'target');

test('a target that the fault never hit is not called restarted', () => {
  const { name, report } = withUntouchedTarget();
  const missed = report.faults.filter((fault) => fault.missed);
  expect(missed.map((fault) => [fault.target.pod, modeName(fault)])).toEqual([[name, 'not hit']]);
  expect(targetAnswer(report).more).toMatch(/^two-masters hit only \S+ and \S+$/);
});

test('a fault that hit every target has none missed', () => {
  const report = checked(storedRun('two-masters'));
  expect(report.faults.map((fault) => fault.missed)).toEqual([undefined, undefined]);
  expect(targetAnswer(report).more).not.toContain('only');
});

test.each([
  [0, 'upgraded, 2 at once'],
  [1, 'upgraded or removed'],
  [2, 'removed by a scale-in'],
])('an upgrade that removes %d of its two targets: they were %s', (count, words) => {
  const run = storedRun('two-masters');
  const removed = run.report.faults.slice(0, count).map(({ target }) => target.pod);
  const resize = { addedServers: [], addedSentinels: [], removed };
  const rollout = { kind: 'rollout', refusal: null, changes: [], restarted: [], resize };
  const events = run.events.flatMap((event) => {
    if (event.kind !== 'fault') return [event];
    const { atUs, faultId, stage } = event;
    const own = { ...event, name: 'upgrade' };
    return stage === 'inject' ? [own, { ...rollout, atUs, faultId }] : [own];
  });
  const report = checked({ ...run, events });
  expect(doneText(report)).toContain(words);
  expect(targetAnswer(report).more).toBe(words);
});

test('a rollout that replaced no pod has upgraded none', () => {
  const [record] = storedRun('two-masters').report.faults;
  const missed = { ...record, name: 'upgrade', missed: true };
  expect(victimsWere('upgrade', [missed])).toBe('not replaced by the rollout');
});
