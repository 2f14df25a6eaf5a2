import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { evidenceOf, type RunName, storedRun } from './stored-run.ts';

/** Goal: writes that a fault costs by its nature are counted, allowed where the plan allows them, and fail otherwise. */
function judged(name: RunName, change: (plan: Plan) => Plan = (plan) => plan) {
  const evidence = evidenceOf(storedRun(name));
  const { verdict, findings, operations } = evaluate({ ...evidence, plan: change(evidence.plan) });
  const of = (wanted: string) => findings.flatMap((f) => (f.verdict === wanted ? [f.id] : []));
  return { verdict, lost: operations.lost, failing: of('fail'), inconclusive: of('inconclusive') };
}

const moved = (event: RunEvent, byUs: number) => Object.assign(event, { atUs: event.atUs + byUs });

test('writes to a partitioned master are lost within the window, and fail with --loss strict', () => {
  // The app of that run stayed with the old master for as long as the cut lasted.
  const inconclusive = ['outage-within-budget'];
  expect(judged('partition')).toEqual({
    verdict: 'inconclusive',
    lost: 158,
    failing: [],
    inconclusive,
  });
  const strict = judged('partition', (p) => ({ ...p, assert: { ...p.assert, loss: 'strict' } }));
  expect(strict).toMatchObject({ verdict: 'fail', lost: 158, inconclusive });
  expect(strict.failing).toEqual(['counter-continuity', 'linearizable']);
});

test('writes accepted for longer than allowed fail, or are inconclusive on a stalled host', () => {
  const later = (isBusy: boolean) => {
    const run = storedRun('partition');
    for (const event of run.events) {
      // as if the cut had been 2 s earlier
      if (event.kind === 'fault' && event.stage.startsWith('inject')) moved(event, -2e6);
      if (isBusy) continue;
      if (event.kind === 'host') Object.assign(event, { loopLagMs: 0, runDelay: 0, steal: 0 });
      if (event.kind === 'looks') Object.assign(event, { runDelay: 0 });
      if (event.kind === 'generator') Object.assign(event, { maxLagUs: 0 });
    }
    run.events.sort((a, b) => a.atUs - b.atUs);
    const { findings } = evaluate(evidenceOf(run));
    return findings.find(({ id }) => id === 'counter-continuity');
  };
  expect(later(false)).toMatchObject({ verdict: 'fail', contradiction: 'sure' });
  const busy = later(true);
  expect(busy?.verdict).toBe('inconclusive');
  expect(busy?.observed).toMatch(/cut off should have stopped taking them; .* stalled for/);
});

test('with a ledger or requests missing, only losses that a partition cannot cause fail', () => {
  const run = storedRun('partition');
  const said = (change: Partial<typeof run>) =>
    Object.fromEntries(
      evaluate(evidenceOf({ ...run, ...change })).findings.map(({ id, verdict }) => [id, verdict]),
    );
  const unread = run.events.filter((event) => event.kind !== 'ledger' || event.key !== 'hits');
  const numbered = unread.map((event, index): RunEvent => ({ ...event, seq: index + 1 }));
  expect(said({ events: numbered })).toMatchObject({
    'counter-continuity': 'inconclusive',
    linearizable: 'inconclusive',
  });
  const [cutUs, healedUs] = ['inject', 'released'].map(
    (stage) => run.events.find((e) => e.kind === 'fault' && e.stage === stage)?.atUs ?? 0,
  ) as [number, number];
  const some = run.operations.filter(({ startUs }) => startUs < cutUs || startUs > cutUs + 3e6);
  expect(said({ operations: some }).linearizable).toBe('inconclusive');
  // as if everything of the last seconds before the cut had been lost as well
  const older = run.operations.map((one) =>
    one.key === 'hits' && one.value !== null && one.startUs > healedUs
      ? { ...one, value: one.value - 100 }
      : one,
  );
  expect(said({ events: numbered, operations: older })['counter-continuity']).toBe('fail');
});

test('deleting all servers without volumes loses all data, fails only if claimed, and leaves no gap in the evidence', () => {
  const failing = ['counter-continuity', 'linearizable', 'data-kept'];
  const wiped = { lost: 758, failing, inconclusive: [] };
  expect(judged('wiped-sentinel')).toEqual({ ...wiped, verdict: 'pass' });
  const claimed = judged('wiped-sentinel', (p) => ({
    ...p,
    faults: { ...p.faults, claims: ['one-pod', 'shard'] },
  }));
  expect(claimed).toEqual({ ...wiped, verdict: 'fail' });
});

test('a canary that is still there proves that the storage is: then no claim excuses what is gone beside it', () => {
  const run = storedRun('wiped-sentinel');
  const canaries = run.events.flatMap((event) =>
    event.kind === 'canary' && event.purpose === 'canary' ? [event] : [],
  );
  for (const read of canaries) Object.assign(read, { value: read.expected });
  const { verdict, findings } = evaluate(evidenceOf(run));
  expect(verdict).toBe('fail');
  expect(findings.find(({ id }) => id === 'counter-continuity')).toMatchObject({
    verdict: 'fail',
    contradiction: 'sure',
  });
});
