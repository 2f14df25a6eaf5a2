import { expect, test } from 'vitest';
import { recordedEvidence } from '../../../../scripts/known-bad/recordings.ts';
import { evaluate } from '../../../../src/checker/evaluate.ts';

/** A recorded run with readings, each of which may have a refusal of its last server or of another pod. */
function judged(name, ...readings) {
  return judgedWith(recordedEvidence(name), readings);
}

function judgedWith(evidence, readings) {
  const { pod } = evidence.events.findLast((one) => one.kind === 'pod' && one.part === 'redis');
  const server = { name: pod.name, uid: pod.uid, workload: 'redis', runs: false };
  const events = readings.map(({ gaps = [], of }) => ({
    atUs: 0,
    kind: 'confinement',
    gaps,
    refused:
      of === undefined ? [] : [{ host: '192.0.2.1', port: 443, pod: of && { ...server, ...of } }],
  }));
  return evaluate({ ...evidence, events: [...events, ...evidence.events] });
}

const other = { name: 'web', uid: 'web', workload: 'web' };

test.each([
  ['a server that does not start', 'not-executable', [{ of: {} }], 'inconclusive'],
  [
    'a start script that goes on trying',
    'not-executable',
    [{ of: { runs: true } }],
    'inconclusive',
  ],
  ['another pod that does not start', 'not-executable', [{ of: other }], 'inconclusive'],
  ['no refusal', 'not-executable', [{}], 'fail'],
  ['a pod that runs', 'not-executable', [{ of: { ...other, runs: true } }], 'fail'],
  ['a pod that is gone', 'not-executable', [{ of: null }], 'fail'],
  ['a directive that Redis refuses', 'unknown-directive', [{ of: {} }], 'fail'],
  ['another cause at the start', 'no-replicas', [{ of: {} }], 'fail'],
  ['another cause after a fault', 'no-rewrite', [{ of: {} }], 'fail'],
  ['a healthy set-up', 'control-single', [{ of: {} }], 'pass'],
])('with %s, %s is judged rightly', (_, name, readings, verdict) => {
  const result = judged(name, ...readings);
  expect(result.verdict).toBe(verdict);
  expect(/provider\.confine .* 192\.0\.2\.1:443/.test(result.reasons.join())).toBe(
    verdict === 'inconclusive',
  );
});

test('the result keeps what a stopped node forgot, and a gap is never confined', () => {
  const refused = [{ address: '192.0.2.1:443', pods: ['web'] }];
  const closed = judged('control-single', { of: other }, {});
  expect(closed.confinement).toEqual({ confined: true, gaps: [], refused });
  expect(closed.warnings.map(({ id }) => id)).not.toContain('not-confined');
  const open = judged('control-single', {}, { gaps: ['a gap'] });
  expect(open.confinement).toEqual({ confined: false, gaps: ['a gap'], refused: [] });
  expect(open.warnings.map(({ id }) => id)).toContain('not-confined');
  expect(judged('control-single').confinement).toBeUndefined();
});

test.each([
  ['of that server', [{ of: {} }], 'inconclusive'],
  ['of another pod', [{ of: other }], 'fail'],
  ['in spite of which the server ran before', [{ of: { runs: true } }, { of: {} }], 'fail'],
])('a container that crashes after a fault, with a refusal %s', (_, readings, verdict) => {
  // Without its log, nothing shows why the container crashes.
  const evidence = recordedEvidence('sentinel-appends-config');
  const events = evidence.events.map((one) =>
    one.kind === 'log-excerpt' ? { ...one, lines: [] } : one,
  );
  const { findings } = judgedWith({ ...evidence, events }, readings);
  expect(findings.find(({ id }) => id === 'topology-converged').verdict).toBe(verdict);
});
