import type { Diagnosis } from '../../../model/verdict/diagnosis.ts';
import type { CheckId, Finding } from '../../../model/verdict/finding.ts';
import { workloadsServingProbe } from '../../applications/probes/serving-workloads.ts';
import type { RunIndex } from '../../run-index.ts';
import type { CauseContext } from '../context.ts';

const applicationChecks: readonly CheckId[] = [
  'app-survives',
  'probe-recovers',
  'work-resumes',
  'jobs-done',
  'locks-exclusive',
];

/**
 * The part of a fault's diagnosis that concerns a failure of the user's application: without other
 * workloads that run again, and without Redis's error counts, which do not say who got the errors.
 * Any other failure gets all of it.
 */
export function diagnosisFor(
  { plan }: Pick<RunIndex, 'plan'>,
  finding: Finding,
  {
    diagnosis,
    fault,
    stalledWorkload,
  }: Pick<CauseContext, 'diagnosis' | 'fault' | 'stalledWorkload'>,
): Diagnosis {
  if (!applicationChecks.includes(finding.id)) return diagnosis;
  const target = plan.probes?.find(({ name }) => name === finding.probe)?.target;
  const subjects = [
    ...(finding.symptoms ?? []).flatMap((one) => ('workload' in one && one.workload) || []),
    ...(target && fault ? workloadsServingProbe(fault, target) : []),
    ...(stalledWorkload?.workload ? [stalledWorkload.workload] : []),
  ].map((name) => name.slice(name.indexOf('/') + 1));
  const exits = diagnosis.exits.filter(
    ({ part, workload, runsAgain }) =>
      part === 'redis' || part === 'sentinel' || !runsAgain || subjects.includes(workload),
  );
  return { ...diagnosis, exits, errors: [] };
}
