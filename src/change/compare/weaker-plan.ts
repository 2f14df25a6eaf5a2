/** Which changes of a plan may weaken its test. Any does, unless it is surely stricter. */
import { isDeepStrictEqual } from 'node:util';
import { planFieldIds } from '../../plan/fields.ts';
import type { PlanFieldId, PlanValues } from '../../plan/plan-values.ts';

export const unconfinedText =
  'this change weakens the plan: with provider.confine: false, the pods of later tests can reach production. Its own runs stay confined, as the base is. If the set-up needs the network, first merge a change that only turns the field off, which needs no run';

/** These say what is deployed. But production does not read the plan. */
export const sourceIds: readonly PlanFieldId[] = [
  'manifests',
  'render',
  'chart',
  'repo',
  'chartVersion',
  'values',
  'set',
  'setString',
  'setFile',
];
/** Plan fields that cannot weaken the test: how to reach the servers, and what to report where. */
export const neutralIds: readonly PlanFieldId[] = [
  'auth',
  'authUser',
  'sentinelAuth',
  'tls',
  'tlsClient',
  'container',
  'serverPort',
  'assumes',
  'apiVersion',
  'reportDir',
  'compress',
  'keep',
];

export function weakenedFields(old: PlanValues, now: PlanValues): readonly PlanFieldId[] {
  return planFieldIds
    .filter((id) => !neutralIds.includes(id) && !isDeepStrictEqual(old[id], now[id]))
    .filter((id) => !isStricter[id]?.(old, now));
}

const strictestFirst = ['strict', 'window', 'any'];
const isWithin = (some: readonly unknown[] = [], all: readonly unknown[] = []): boolean =>
  some.every((one) => all.some((other) => isDeepStrictEqual(one, other)));

const isStricter: Partial<Record<PlanFieldId, (old: PlanValues, now: PlanValues) => boolean>> = {
  confine: (old, now) => now.confine !== false || old.confine === false,
  // Beside chosen faults the field adds none, and lets a lone server lose more.
  crash: (old, now) =>
    now.crash
      ? !(now.fault ?? now.steps ?? now.beside)
      : now.crash !== false || old.crash === false,
  loss: (old, now) =>
    strictestFirst.indexOf(now.loss ?? 'window') <= strictestFirst.indexOf(old.loss ?? 'window'),
  outageBudgetMs: (old, now) => Number(now.outageBudgetMs) < Number(old.outageBudgetMs),
  greenWithinMs: (old, now) => Number(now.greenWithinMs) < Number(old.greenWithinMs),
  restoreLossMs: (old, now) => (now.restoreLossMs ?? -1) < (old.restoreLossMs ?? -1),
  failovers: (old, now) => Number(now.failovers) > Number(old.failovers),
  repetitions: (old, now) => Number(now.repetitions) > Number(old.repetitions),
  render: ({ render: old }, { render: now }) =>
    old?.command === now?.command && isWithin(old?.watch, now?.watch),
  exclude: (old, now) => isWithin(now.exclude, old.exclude),
  probes: (old, now) => isWithin(old.probes, now.probes),
  // A suite may infer the claim all, unless the claims are written.
  claims: (old, now) => isWithin(old.claims ?? ['one-pod', 'all'], now.claims ?? ['one-pod']),
};
