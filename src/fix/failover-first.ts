/** In production the master has moved, so a rollout is tested after a failover where there can be one. */
import { defaultFault } from '../model/fault.ts';
import type { Plan } from '../model/plan.ts';
import { checkTraits } from '../model/verdict/checks.ts';
import { withFailoverFirst } from '../run/suite/choice.ts';
import { failuresOf, type Trial } from './trial.ts';

export function canFailOver({ servers, report }: Trial): boolean {
  const isManaged = /^(cluster|sentinel)/.test(report.environment.topology);
  return isManaged && servers.some(({ role }) => role === 'replica');
}

/** No rollout can follow a failover from which the set-up does not recover. */
export function staysBrokenAfterFailover(trial: Trial): boolean {
  const [first] = trial.report.faults;
  return (
    first?.name === defaultFault &&
    first.hold !== 'none' &&
    failuresOf(trial).some(
      ({ id, faultId }) =>
        faultId === first.id && ['precondition', 'structure'].includes(checkTraits[id].breaks),
    )
  );
}

export function afterFailover(plan: Plan): Plan {
  const { faults } = withFailoverFirst(plan);
  return { ...plan, faults: { ...faults, keepGoing: true } };
}

/** Whether the run ended with its failover, before any rollout. */
export function endedWithFailover({ report: { faults } }: Trial): boolean {
  return faults.length > 0 && faults.every(({ name }) => name === defaultFault);
}

/** The failover hits the old files, so what fails in it says nothing of the patch. */
export function withoutFailover(trial: Trial): Trial {
  const { report } = trial;
  const [first] = report.faults;
  if (first?.name !== defaultFault || endedWithFailover(trial)) return trial;
  const ofFailover = failuresOf(trial).filter(({ faultId }) => faultId === first.id);
  if (report.verdict !== 'fail' || ofFailover.length === 0) return trial;
  const checks = report.checks.filter((check) => !ofFailover.includes(check));
  const [worst] = ['fail', 'inconclusive'].flatMap((verdict) =>
    checks.filter((check) => check.verdict === verdict && !check.expectedRed),
  );
  const reasons = worst ? [`${worst.id}: ${worst.observed}`] : [];
  return { ...trial, report: { ...report, checks, verdict: worst?.verdict ?? 'pass', reasons } };
}
