import type { EventOf } from '../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { type FaultStep, stepsOf } from '../../../../src/model/fault-step.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import type { CheckId } from '../../../../src/model/verdict/finding.ts';
import { plan, victim } from '../script-plan.ts';

/** A plan of several master deletes. */
export const inSteps = (...changes: Partial<FaultStep>[]): Plan => ({
  ...plan,
  faults: {
    ...plan.faults,
    steps: changes.map((change) => ({ ...stepsOf(plan.faults)[0], ...change })),
  },
});

export const mustFail = (...checks: CheckId[]): Plan => ({
  ...plan,
  assert: { ...plan.assert, mustFail: checks },
});

export type Stage = EventOf<'fault'>;

/** Of `f1`, a master delete without a hold. */
export const stage = (ms: number, name: Stage['stage'], change: Partial<Stage> = {}): RunEvent => ({
  atUs: ms * 1000,
  kind: 'fault',
  faultId: 'f1',
  name: 'master-delete',
  hold: 'none',
  stage: name,
  targets: [victim],
  predicted: null,
  detail: name,
  ...change,
});
