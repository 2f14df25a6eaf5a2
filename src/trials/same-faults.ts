/** Whether a pass with the patch answers a run without it. */

import { firstAttemptOf, isMove, withList } from '../model/fault-step.ts';
import type { Plan } from '../model/plan.ts';
import { checkTraits } from '../model/verdict/checks.ts';
import type { Finding } from '../model/verdict/finding.ts';
import { namedKinds } from './failures.ts';
import {
  failuresOf,
  type Objection,
  type Review,
  type RunPlan,
  requirePass,
  type Trial,
} from './trial.ts';

type Named = Pick<Trial, 'name' | 'report'>;

/** A run adapts its faults to the set-up: it holds a StatefulSet's pod down, but not a Deployment's. */
export async function withSameFaults(
  trial: Trial,
  passed: Trial,
  patched: Plan,
  run: RunPlan,
): Promise<Review> {
  if (missedFaults(trial, passed).length === 0) return compareRuns(trial, passed);
  if (failuresOf(trial).length === 0) {
    const note = `${passed.name} met other faults than ${trial.name}, so their outages cannot be compared: only ${trial.name} had ${missedFaults(trial, passed).join(', ')}`;
    return { ...compareRuns(trial, passed), notes: [note] };
  }
  const again = await run(
    {
      name: `faults-of-${trial.name}`,
      purpose: 'the patched files with the very faults that failed',
    },
    { ...patched, faults: withList(trial.report.plan.faults, trial.report.faultList) },
  );
  if (again.report.verdict !== 'pass') return requirePass(again);
  const note = `${passed.name} met other faults than ${trial.name}, so compare the figures of ${again.name}`;
  return { ...compareRuns(trial, again), notes: [note] };
}

/** A patch must not pass by meeting a milder fault, or by taking something out of the checks' sight. */
export function compareRuns(earlier: Named, passed: Named): Review {
  const hasFailed = failuresOf(earlier).length > 0;
  const missed = (hasFailed ? missedFaults(earlier, passed) : []).map((fault) =>
    undecided(`${earlier.name} failed with ${fault}, which ${passed.name} did not inject`),
  );
  const ofChecks = earlier.report.checks.flatMap((check) => compareCheck(check, passed) ?? []);
  return { objections: [...missed, ...ofChecks] };
}

/** The faults of a run that the later run lacks. Pods and shards may have other names by then. */
function missedFaults(earlier: Named, later: Named): readonly string[] {
  const faultsOf = ({ report }: Named): readonly string[] =>
    report.faults
      .filter(({ id }) => !isMove(id))
      .map(
        ({ id, name, hold, target: { role }, return: returned }) =>
          `${firstAttemptOf(id)} (${name} of a ${role === 'slave' ? 'replica' : role}, ${returned?.aim ? 'aimed at the election' : `hold ${hold}`}, on ${report.environment.provider})`,
      );
  const injected = faultsOf(later);
  return [...new Set(faultsOf(earlier))].filter((fault) => !injected.includes(fault));
}

function compareCheck(old: Finding, { name, report }: Named): Objection | null {
  if (old.expectedRed || old.verdict === 'inconclusive') return null;
  const all = report.checks.filter(
    ({ id, client, probe }) => id === old.id && client === old.client && probe === old.probe,
  );
  const same = all.filter(
    ({ faultId = '' }) => firstAttemptOf(faultId) === firstAttemptOf(old.faultId ?? ''),
  );
  if (same.some(({ verdict }) => verdict === 'fail'))
    return {
      verdict: 'fail',
      reason: `${old.id} fails in ${name}, and only the plan's claims excuse that`,
    };
  const passes = all.filter(({ verdict }) => verdict === 'pass');
  const shown = passes.flatMap(({ subjects = [] }) => subjects.map((one) => one.name));
  const unseen = old.subjects?.find(
    (one) => namedKinds.includes(one.kind) && !shown.includes(one.name),
  );
  if (unseen)
    return undecided(`${name} does not show that the ${unseen.kind} ${unseen.name} works`);
  if (old.verdict === 'pass') return null;
  // A repair may make a check of the structure needless, but none of what users notice.
  if (passes.length === 0 && ['data', 'service'].includes(checkTraits[old.id].breaks))
    return undecided(`${old.id} failed before, and ${name} did not check it`);
  return report.plan.assert.loss !== 'any' && same.some(({ dataLoss }) => dataLoss)
    ? undecided(`${old.id} failed before, and data is still missing in ${name}`)
    : null;
}

function undecided(reason: string): Objection {
  return { verdict: 'inconclusive', reason };
}
