import type { Diagnosis } from '../../../model/verdict/diagnosis.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { applicationChecks } from '../../../model/verdict/subject.ts';
import type { StalledWorkload } from '../../applications/connections/stalled-workload.ts';
import { workloadsServingProbe } from '../../applications/probes/serving-workloads.ts';
import type { FixContext } from '../../fixes/fix.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';

interface Circumstances extends Pick<FixContext, 'libraryUsers'> {
  readonly diagnosis: Diagnosis;
  readonly fault: IndexedFault | null;
  readonly stalledWorkload?: StalledWorkload | null;
}

/**
 * The part of a fault's diagnosis that concerns a failure of the user's application: what the pods
 * of its subjects said. Any other failure gets all of it.
 */
export function diagnosisFor(
  { plan }: Pick<RunIndex, 'plan'>,
  finding: Finding,
  { diagnosis, fault, stalledWorkload, libraryUsers = [] }: Circumstances,
): Diagnosis {
  if (!applicationChecks.includes(finding.id)) return diagnosis;
  const target = plan.probes?.find(({ name }) => name === finding.probe)?.target;
  // Any client may own a channel or a group, and errors such as NOGROUP say why it stopped.
  const isOfConsumer = finding.id === 'app-consumers-resume';
  const failed = (finding.symptoms ?? []).flatMap(
    (one) => ('workload' in one && one.workload) || [],
  );
  const names = [
    // The subjects of app-survives include the workloads that are only in doubt.
    ...(finding.subjects ?? []).flatMap(({ kind, name }) =>
      kind === 'worker' || (kind === 'workload' && failed.length === 0) ? name : [],
    ),
    ...failed,
    ...(target && fault ? workloadsServingProbe(fault, target) : []),
    ...(stalledWorkload?.workload ? [stalledWorkload.workload] : []),
    ...(isOfConsumer ? libraryUsers.map(({ workload }) => workload) : []),
  ];
  const isOwn = ({ workload }: { readonly workload: string }): boolean =>
    names.some((name) => name.endsWith(`/${workload}`));
  return {
    exits: diagnosis.exits.filter(isOwn),
    blocked: diagnosis.blocked.filter(isOwn),
    syncs: [],
    errors: isOfConsumer ? diagnosis.errors : [],
    addresses: [],
    ...(diagnosis.repeats && { repeats: diagnosis.repeats.filter(isOwn) }),
  };
}
