import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { hasFailedFault } from '../../../../src/checker/undecided.ts';
import type { FaultPlan } from '../../../../src/model/fault-step.ts';
import { systemClock } from '../../../../src/platform/clock.ts';
import type { NdjsonWriter } from '../../../../src/platform/ndjson/writer.ts';
import { summaryMarkdown } from '../../../../src/report/summary-markdown.ts';
import { summaryText } from '../../../../src/report/summary-text.ts';
import { type LeaveOutContext, leaveOutRemaining } from '../../../../src/run/fault/leave-out.ts';
import { openRecorder } from '../../../../src/run/watch/recorder.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import { listOf } from '../../topology/listed-faults.ts';
import { recordedFault, recordedHistory } from './recorded-fault.ts';

const broken = recordedFault('no-rewrite');

/** Asks after the recording's one fault, as if it were the first of three by default. */
async function asked({ report, events }: typeof broken, faults: Partial<FaultPlan> = {}) {
  const clock = { ...systemClock, nowUs: () => events.at(-1)?.atUs ?? 0 };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  for (const event of events) recorder.record(event, event.atUs);
  const plan = { ...report.plan, faults: { ...report.plan.faults, failovers: null, ...faults } };
  const { topology } = report.environment;
  const context = { plan, recorder, state: {}, setup: { topology }, progress: { say: () => {} } };
  const isLeftOut = await leaveOutRemaining(
    context as unknown as LeaveOutContext,
    1,
    listOf(plan, sentinelTopology),
  );
  return { isLeftOut, evidence: { plan, topology, events: recorder.events, operations: [] } };
}

test('a set-up that failed and stays broken is spared the rest, and the report says so', async () => {
  const { isLeftOut, evidence } = await asked(broken);
  expect(isLeftOut).toBe(true);
  const { verdict, leftOut = '', findings } = evaluate(evidence);
  expect(verdict).toBe('fail');
  expect(leftOut).toMatch(/^2 of the 3 default failovers were left out, .*--keep-going runs them$/);
  const unasked = (await asked(broken, { failovers: 1 })).evidence;
  expect(findings).toEqual(evaluate(unasked).findings);
  const report = { ...broken.report, leftOut };
  expect(summaryText(report, 'report')).toContain('2 of the 3 default failovers were left out');
  expect(summaryMarkdown(report)).toContain('2 of the 3 default failovers were left out');
});

test.for<Partial<FaultPlan>>([
  { keepGoing: true },
  { failovers: 3 },
  { minutes: 5 },
  { claims: [] },
])('nothing is left out with %j', async (faults) => {
  expect((await asked(broken, faults)).isLeftOut).toBe(false);
});

test('a crash loop is proven, although the host stalled throughout the recovery', async () => {
  expect((await asked(recordedFault('sentinel-appends-config'))).isLeftOut).toBe(true);
});

test('nothing is left out after a recovery, or while the failure is unproven', async () => {
  expect((await asked(recordedFault('control-sentinels-restart'))).isLeftOut).toBe(false);
  const waitUs = broken.events.find((one) => one.kind === 'phase' && one.name === 'recover')?.atUs;
  const events = broken.events.filter(({ atUs }) => atUs < (waitUs ?? 0) + 5e6);
  expect((await asked({ ...broken, events })).isLeftOut).toBe(false);
});

test.each([
  ['no-rewrite', true],
  ['control-sentinels-restart', false],
])('under load, %s has a failed fault: %s', async (name, hasFailed) => {
  const { evidence } = await asked(recordedFault(name), { failovers: 1 });
  expect(hasFailedFault({ ...evidence, operations: recordedHistory(name) })).toBe(hasFailed);
});
