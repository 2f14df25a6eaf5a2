/** What the run with the edits shows beside the base's. */

import { firstAttemptOf } from '../../model/fault-step.ts';
import type { Report } from '../../model/report.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { failuresIn, isSameFailure } from '../../trials/failures.ts';
import type { Trial } from '../../trials/trial.ts';
import type { CureFailure, CureResult } from './result.ts';

export function compareFailures(before: Trial, after: Trial): readonly CureFailure[] {
  const [old, now] = [failuresIn(before.report), failuresIn(after.report)];
  const entry = (
    { id, cause, headline, observed }: Finding,
    state: CureFailure['state'],
  ): CureFailure => ({
    check: id,
    cause: cause?.id ?? null,
    ...(cause?.toDecide && { toDecide: cause.toDecide }),
    message: headline ?? observed,
    state,
  });
  const hasPassed = ({ id }: Finding): boolean => {
    const same = after.report.checks.filter((one) => one.id === id);
    return (
      after.report.verdict === 'pass' ||
      (same.length > 0 && same.every(({ verdict }) => verdict === 'pass'))
    );
  };
  const all = [
    ...now.map((one) =>
      entry(one.finding, old.some((other) => isSameFailure(other, one)) ? 'old' : 'new'),
    ),
    ...old
      .filter((one) => !now.some((other) => isSameFailure(one, other)))
      .map((one) => entry(one.finding, hasPassed(one.finding) ? 'gone' : 'unchecked')),
  ];
  return [...new Map(all.map((one) => [[one.check, one.cause, one.state].join(), one])).values()];
}

export function whichFailure(failures: readonly CureFailure[]): string {
  const has = (wanted: CureFailure['state']) => failures.some(({ state }) => state === wanted);
  if (has('old'))
    return `the base's failure remains${has('new') ? ', and there is a new one' : ''}`;
  return has('unchecked')
    ? "there is a new failure, which may hide the base's"
    : "the base's failure is gone, and this one is new";
}

/** The last attempt decides a fault, and each of its targets must pass. */
export function faultsPassed({ faults }: Report): NonNullable<CureResult['faults']> {
  const all = [...Map.groupBy(faults, ({ id }) => firstAttemptOf(id)).values()];
  const passed = all.filter((same) =>
    same.every(
      ({ id, verdict }) => verdict === 'pass' || (verdict !== 'fail' && id !== same.at(-1)?.id),
    ),
  );
  return { passed: passed.length, injected: all.length };
}
