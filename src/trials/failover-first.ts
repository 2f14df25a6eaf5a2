/** In production the master has moved, so a rollout is tested after a failover where there can be one. */

import type { FreshInstallEvent } from '../model/event/settings.ts';
import { defaultFault } from '../model/fault.ts';
import { faultId, firstAttemptOf } from '../model/fault-step.ts';
import type { Plan } from '../model/plan.ts';
import { electorOf, hasElectableReplica } from '../model/redundancy.ts';
import type { Report } from '../model/report.ts';
import { checkTraits } from '../model/verdict/checks.ts';
import type { Finding } from '../model/verdict/finding.ts';
import { mayReturnEarly } from '../report/text/return-text.ts';
import { rolloutStep, type StepOf } from './failures.ts';
import { withFailoverFirst } from './suite/choice.ts';
import { failuresOf, type Reported, type Trial, withoutFindings } from './trial.ts';
import type { PlannedUpgrade } from './upgrade-from-base.ts';

export function hasManagedFailover({ environment }: Report): boolean {
  return ['sentinel', 'cluster'].includes(electorOf(environment.topology));
}

export function wouldElect({ servers, report }: Pick<Trial, 'servers' | 'report'>): boolean {
  return hasElectableReplica(servers, report.environment.topology);
}

export interface EarlierRuns {
  /** A run of the old files. */
  readonly before?: Trial | undefined;
  /** Whether a run of the old files has failed a deletion of the master. */
  readonly hasFailedDeletion?: boolean;
  /** The fresh install of the new files: its report once it has ended, and its servers. */
  readonly fresh?: Report;
  readonly freshInstall?: FreshInstallEvent | undefined;
  /** What stands in for those until then. */
  readonly elects?: boolean;
}

/** Decides by the best evidence at hand. */
export function startsAfterFailover(upgrade: PlannedUpgrade, runs: EarlierRuns): boolean {
  const { before, fresh } = runs;
  if (runs.hasFailedDeletion) return false;
  if (before) return wouldElect(before) && !staysBrokenAfterFailover(before);
  if (upgrade.expectsElection !== null) return upgrade.expectsElection;
  // Where scripts hide the base's topology, the head's is the best guess.
  if (fresh)
    return hasManagedFailover(fresh) && fresh.faults.some(({ mode }) => mode === 'promoted');
  return runs.elects ?? false;
}

/** No rollout can follow a failover from which the set-up does not recover. */
function staysBrokenAfterFailover(trial: Reported): boolean {
  const [first] = trial.report.faults;
  return (
    first?.name === defaultFault &&
    !mayReturnEarly(first) &&
    failuresOf(trial).some(
      ({ id, faultId }) =>
        faultId === first.id && ['precondition', 'structure'].includes(checkTraits[id].breaks),
    )
  );
}

export function afterFailover(plan: Plan, keepGoing = true): Plan {
  const { faults } = withFailoverFirst(plan);
  return { ...plan, faults: { ...faults, keepGoing } };
}

const isFirst = (id: string | undefined): boolean => firstAttemptOf(id ?? '') === faultId(1);

export function isOfFailover({ faultId, faultIds }: Finding): boolean {
  return (faultIds ?? [faultId]).every(isFirst);
}

/** A rollout's run has one step. The failover before it hits the old files, and counts for nobody. */
export function stepsOfRollout({ report }: Reported): StepOf {
  const hasFailover = report.faultList.steps[0]?.fault === defaultFault;
  return (id) => (hasFailover && isFirst(id) ? null : { step: rolloutStep, rank: 1 });
}

/** A rollout that replaces no pod has no victim, so only its checks show it. */
export function reachedRollout({ report: { faults, checks } }: Reported): boolean {
  return (
    faults.some(({ name }) => name !== defaultFault) ||
    checks.some((one) => one.faultId === faultId(2))
  );
}

/** The failover hits the old files, so what fails in it says nothing of the new ones. */
export function withoutFailover<T extends Reported>(trial: T): T {
  if (trial.report.faults[0]?.name !== defaultFault || !reachedRollout(trial)) return trial;
  return withoutFindings(trial, failuresOf(trial).filter(isOfFailover));
}
