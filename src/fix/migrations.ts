import { isComparison } from '../lint/catalogue.ts';
import type { LintResult } from '../lint/result.ts';
import type { MadeChange } from '../patch/ports.ts';
import type { FixMigration } from './result.ts';

/** The migrations that the remedies state, or else those that a comparison of the objects shows. */
export function migrationsOf(
  changes: readonly MadeChange[],
  { findings, suppressed }: LintResult,
): readonly FixMigration[] {
  const stated = changes.flatMap(({ proposals: [{ workload }], correction: { migration } }) =>
    migration ? { ...migration, reason: `${workload}: ${migration.reason}` } : [],
  );
  // An annotation was written for an earlier change, so it does not excuse this one.
  const shown = [...findings, ...suppressed]
    .filter(isComparison)
    .map(({ message, fix }) => ({ reason: message, steps: [fix.summary] }));
  return [
    ...new Map((stated.length > 0 ? stated : shown).map((one) => [one.reason, one])).values(),
  ];
}
