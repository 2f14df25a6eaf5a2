import { expect, test } from 'vitest';
import { answers } from '../../../src/report/answers/answers.ts';
import { headline } from '../../../src/report/answers/headline.ts';
import { beyondTheRun } from '../../../src/report/text/projection-text.ts';
import { factsOf } from '../../../src/report/trend/trend-run.ts';
import { faultOf, reportOf } from '../action/report.ts';

const attempt = (id, aim, isRaceOpen = false) => ({
  ...faultOf({}),
  id,
  return: { when: 'after-election', afterMs: 7000, asMaster: isRaceOpen, isRaceOpen, aim },
});
const attempts = (...aims) => aims.map((aim, at) => attempt(at ? `f1.${at + 1}` : 'f1', aim));

test.each([
  [['missed', 'missed', 'missed'], true],
  [['missed', 'hit'], false],
  [['waited'], false],
  [['handover'], false],
])('after %j, the headline says that the return was not tested: %s', (aims, isSaid) => {
  const text = headline(reportOf({ faults: attempts(...aims) }));
  expect(text.endsWith('; the return during the election was not tested (sample set-up)')).toBe(
    isSaid,
  );
});

test.each(['hit', 'too-slow', undefined])('a second master opens the race after %s', (aim) => {
  const text = (isOpen) => headline(reportOf({ faults: [attempt('f1', aim, isOpen)] }));
  expect(text(true)).toMatch(
    /; the race is open: \S+ came back as a second master \(sample set-up\)$/,
  );
  expect(text(false)).not.toContain('race');
});

test.each([
  [['handover', 'handover'], [/the master hands over$/]],
  [['too-slow'], [/longer to stop and start than the election$/]],
  [['hit'], []],
])('the notes say once why %j left nothing to aim at', (aims, expected) => {
  const lines = beyondTheRun({ faults: attempts(...aims) }).flatMap((section) => section.lines);
  expect(lines).toEqual(expected.map((one) => expect.stringMatching(one)));
});

test('a pass reports an aborted election, also beside one that succeeded', () => {
  const elected = { ...faultOf({}), id: 'f2' };
  const timeline = { ...elected.timeline, failedMs: 5000, promotedMs: null };
  const aborted = { ...faultOf({}), mode: 'restarted', timeline };
  const operations = { ...reportOf({}).operations, longestOutageMs: 2000 };
  const outage = (faults) =>
    answers(reportOf({ operations, faults }), null).find(({ topic }) => topic === 'outage').more;
  for (const faults of [[aborted], [aborted, elected]]) {
    expect(outage(faults)).toContain('an election began and was aborted');
    expect(outage(faults)).not.toContain('no election');
  }
  expect(outage([elected])).not.toContain('aborted');
});

test('an aimed return begins a new series in a trend', () => {
  const question = (faults) => factsOf(reportOf({ faults })).question;
  expect(question(attempts('hit'))).not.toEqual(question([faultOf({})]));
  expect(question(attempts('hit'))).toEqual(question(attempts('missed', 'waited')));
});

test('a hook that does not hand over is in the headline', () => {
  const [missed, handed] = [{ missedHandover: true }, { id: 'f2', handover: true }];
  const text = (...all) =>
    headline(reportOf({ faults: all.map((one) => ({ ...faultOf({}), ...one })) }));
  expect(text(missed)).toMatch(/; the master's preStop hook did not hand over \(sample set-up\)$/);
  expect(text(missed, handed)).toMatch(/did not hand over in 1 fault \(sample set-up\)$/);
  expect(text(handed)).not.toContain('hook');
});
