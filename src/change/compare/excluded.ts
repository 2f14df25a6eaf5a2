/** What the required check says about the workloads that the plan's `exclude` leaves out. */
import { isDeepStrictEqual } from 'node:util';
import type { Plan } from '../../model/plan.ts';
import { allObjects } from '../../source/select/left-out.ts';
import { excludedParts, requireNamed } from '../../source/select/plan-selection.ts';
import type { Change } from '../change.ts';
import type { ChangeState } from '../context.ts';

/** @throws UsageError for a name that neither side has */
export function noteExcluded(plan: Plan, { head, base }: Change, state: ChangeState): void {
  if ('error' in head) return;
  const { exclude = [] } = plan.setup;
  const sources = [head.source, ...(base ? [base.source] : [])];
  requireNamed('exclude', exclude, sources.flatMap(allObjects));
  for (const name of exclude) {
    const [now = [], old = now] = sources.map((source) => excludedParts(plan, source, name));
    if (isDeepStrictEqual(old, now)) continue;
    state.notTested(
      now.length === 0
        ? `${name} is removed; take it out of exclude too, or later checks refuse the name`
        : `${name} or an object that it uses changes, but exclude leaves it out`,
    );
  }
}
