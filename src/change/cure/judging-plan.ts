/** The plan by which edits are judged: the base's test, applied to the edited set-up. */
import { isDeepStrictEqual } from 'node:util';
import { planField, planFieldIds } from '../../plan/fields.ts';
import type { PlanSource } from '../../plan/plan-source.ts';
import type { PlanFieldId, PlanValues } from '../../plan/plan-values.ts';
import { strictestFirst } from '../compare/weaker-plan.ts';
import type { CureObjection } from './result.ts';

/** These say what is deployed, so they belong to the edits. But production does not read the plan. */
const sourceIds: readonly PlanFieldId[] = [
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
const neutralIds: readonly PlanFieldId[] = [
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
const editableIds = [...sourceIds, ...neutralIds];

export function judgingSettings(base: PlanSource, edited: PlanSource): PlanSource {
  const isEditable = (id: PlanFieldId): boolean =>
    id === 'confine'
      ? edited.values.confine === true || base.values.confine === false
      : editableIds.includes(id);
  const chosen = <Part extends keyof PlanSource>(part: Part) =>
    Object.fromEntries(
      planFieldIds
        .map((id) => [id, (isEditable(id) ? edited : base)[part][id]])
        .filter(([, value]) => value !== undefined),
    ) as PlanSource[Part];
  return { values: chosen('values'), origins: chosen('origins') };
}

/** Later runs use the edited plan, so each change of its test counts unless it is surely stricter. */
export function planObjections(base: PlanValues, edited: PlanValues): readonly CureObjection[] {
  return planFieldIds
    .filter((id) => !neutralIds.includes(id) && !isDeepStrictEqual(base[id], edited[id]))
    .filter((id) => !isStricter[id]?.(base, edited))
    .map((id) => {
      const { path } = planField(id);
      const risk = sourceIds.includes(id)
        ? 'may cure only the test, and not what you deploy'
        : 'may weaken the test';
      return { name: `plan:${path}`, message: `the plan's ${path} changes, which ${risk}` };
    });
}

/** An edit of a script of `setup.render` is no cure, because production may never run that script. */
export function scriptObjections(scripts: readonly string[]): readonly CureObjection[] {
  return scripts.map((file) => ({
    name: `script:${file}`,
    message: `${file}, which setup.render starts, changes, which may cure only the test, and not what you deploy`,
  }));
}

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
    old?.command === now?.command && (old?.watch ?? []).every((one) => now?.watch.includes(one)),
  probes: (old, now) =>
    (old.probes ?? []).every((probe) => now.probes?.some((one) => isDeepStrictEqual(one, probe))),
};
