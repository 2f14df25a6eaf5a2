import { randomInt } from 'node:crypto';
import { findFault } from '../../fault/catalogue.ts';
import type { Plan } from '../../model/plan.ts';
import { parsePlan } from '../../plan/parse.ts';
import type { PlanSource } from '../../plan/plan-source.ts';
import { resolvePlan } from '../../plan/resolve.ts';
import { inputLabel, readInputText } from '../../platform/input-text.ts';

/**
 * Combines the plan file with flags or inputs into one plan.
 * @throws UsageError with its position in the file
 */
export async function planFrom(
  planPath: string | null,
  flags: PlanSource,
  provider: 'auto' | 'kind',
  signal?: AbortSignal,
): Promise<Plan> {
  const text = planPath === null ? null : await readInputText(planPath, 'the plan', signal);
  const file = text === null || planPath === null ? null : parsePlan(text, inputLabel(planPath));
  return resolvePlan(file, flags, {
    seed: randomInt(2 ** 32),
    provider,
    traits: {
      aims: (fault) => findFault(fault).aims ?? 'master',
      overlaps: (fault) => findFault(fault).overlaps,
    },
  });
}
