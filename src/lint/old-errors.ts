import { UsageError } from '../model/errors.ts';
import type { Source } from '../source/source.ts';
import { isComparison, isOfRelease } from './catalogue.ts';
import { lintObjects } from './findings.ts';
import type { LintFinding } from './result.ts';

/** The findings of a base by itself, also those that it suppresses. A wrong annotation there must not block its repair. */
export function findingsOfBase(base: Source, selector: string | null): readonly LintFinding[] {
  try {
    const rest = { leftOut: base.leftOut, namespace: base.chart?.release.namespace };
    const { findings, suppressed } = lintObjects(base.objects, { selector, rest });
    return [...findings, ...suppressed];
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}

/**
 * Marks the errors that the base has too. Each error of the base covers one of its rule: that of
 * the same object, or else any, because the object may have been renamed.
 */
export function withOldErrors(
  findings: readonly LintFinding[],
  ofBase: () => readonly LintFinding[],
): readonly LintFinding[] {
  const isOwnError = (one: LintFinding) =>
    one.severity === 'error' && !one.isNew && !isOfRelease(one) && !isComparison(one);
  const unpaired = new Set(findings.filter(isOwnError));
  const old = new Set(unpaired.size > 0 ? ofBase().filter(isOwnError) : []);
  const ruleOf = ({ id }: LintFinding) => id;
  for (const keyOf of [(one: LintFinding) => `${one.id} ${one.fix.place.object}`, ruleOf])
    for (const one of unpaired) {
      const same = [...old].find((other) => keyOf(other) === keyOf(one));
      if (same && old.delete(same)) unpaired.delete(one);
    }
  return findings.map((one) =>
    isOwnError(one) && !unpaired.has(one) ? { ...one, isOldError: true } : one,
  );
}
