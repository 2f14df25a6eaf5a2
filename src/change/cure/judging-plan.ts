/** The plan by which edits are judged: the base's test, applied to the edited set-up. */
import { planField, planFieldIds } from '../../plan/fields.ts';
import type { PlanSource } from '../../plan/plan-source.ts';
import type { PlanFieldId, PlanValues } from '../../plan/plan-values.ts';
import { neutralIds, sourceIds, weakenedFields } from '../compare/weaker-plan.ts';
import type { CureObjection } from './result.ts';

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
  return weakenedFields(base, edited).map((id) => {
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
