import type { WorkloadSymptom } from '../../../model/application/workload.ts';
import { shortened } from '../../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import type { Risk } from '../../../model/verdict/warning.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import { appDisruption } from '../../availability/terminations.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';
import { isUnseen, unseenText } from './doubts.ts';
import { type WorkloadOutcome, workloadOutcomes } from './outcomes.ts';
import { exitText } from './timeline.ts';

/** `app-survives`, once for each fault in which a workload is judged. */
export function survivesFindings({
  run,
  perFault,
}: {
  readonly run: RunIndex;
  readonly perFault: readonly FaultAccount[];
}): readonly Finding[] {
  return perFault.flatMap((account) => findingOf(run, account) ?? []);
}

export const severities = ['fail', 'inconclusive', 'pass', null] as const;

function findingOf(run: RunIndex, account: FaultAccount): Finding | null {
  const judged = workloadOutcomes(run, account)
    .filter(({ verdict }) => verdict !== null)
    .toSorted((a, b) => severities.indexOf(a.verdict) - severities.indexOf(b.verdict));
  const [worst] = judged;
  if (!worst?.verdict) return null;
  const line = ({ timeline, text }: WorkloadOutcome): string => `${timeline.name} ${text}`;
  const failed = judged.filter(({ verdict }) => verdict === 'fail');
  const [first = '', ...others] = judged.map(line);
  const likewise = failed.slice(1).map(({ timeline }) => timeline.name);
  const doubted = judged
    .slice(1)
    .flatMap(({ verdict, timeline }) => (verdict === 'inconclusive' ? timeline.name : []));
  const alsoOpen = doubted.length > 0 ? `; also undecided: ${doubted.join(', ')}` : '';
  const unseen = judged.flatMap(({ timeline }) => (isUnseen(run, timeline) ? timeline.name : []));
  const remark =
    unseen.length === 0
      ? ''
      : `, but ${unseen.join(', ')} ${unseen.length > 1 ? 'were' : 'was'} ${unseenText(run)}`;
  const observed =
    worst.verdict === 'pass' && others.length > 0
      ? `${judged.length} workloads survived${remark}`
      : `${first}${likewise.length > 0 ? `; ${likewise.join(', ')} did not survive either` : ''}${alsoOpen}`;
  const open = judged.filter(({ verdict }) => verdict !== 'pass');
  const doubts = open.map(({ doubt }) => doubt ?? 'ambiguous');
  const doubt = doubts.find((one) => one !== 'stall' && one !== 'election') ?? doubts[0];
  return {
    id: 'app-survives',
    verdict: worst.verdict,
    expected:
      'each Job that ran at the fault completes, and each other workload is ready again by the recovery deadline and stays so',
    observed,
    evidence: shortened([...(worst.evidence ?? lastLines(run, account, worst)), first, ...others]),
    faultId: account.fault.id,
    symptoms: failed.flatMap(symptomOf),
    risks: restartRisks(run, account, judged),
    subjects: (open.length > 0 ? open : judged).map(({ timeline }) => ({
      kind: 'workload',
      name: timeline.name,
    })),
    ...(worst.verdict === 'inconclusive' && { doubt }),
    ...(worst.verdict === 'inconclusive' && doubt === 'stall' && { starved: true }),
  };
}

export function symptomOf({
  timeline,
  declared,
  how,
  error,
}: Pick<WorkloadOutcome, 'timeline' | 'declared' | 'how' | 'error'>): readonly WorkloadSymptom[] {
  if (how === undefined) return [];
  const place = declared?.place;
  return [
    {
      kind: 'workload-down',
      how,
      workload: timeline.name,
      ...(error && { error }),
      ...(place && { place }),
    },
  ];
}

function lastLines(
  { events }: RunIndex,
  { fault }: FaultAccount,
  { timeline, verdict }: WorkloadOutcome,
): readonly string[] {
  const exit = timeline.exits.at(-1);
  const log = ofKind(events, 'workload-log').findLast(
    ({ faultId, pod, container }) =>
      faultId === fault.id && pod === exit?.pod && container === exit.container,
  );
  return log && verdict !== 'pass' ? log.lines.map((line) => `${log.pod}: ${line}`) : [];
}

function restartRisks(
  run: RunIndex,
  { fault }: FaultAccount,
  outcomes: readonly WorkloadOutcome[],
): readonly Risk[] {
  return outcomes.flatMap(({ timeline, verdict }): readonly Risk[] => {
    const exit = timeline.exits.at(-1);
    if (verdict !== 'pass' || exit === undefined) return [];
    // The app under load has a warning of its own.
    const app = appDisruption(run, fault);
    if (app?.kind === 'restarted' && timeline.exits.some(({ pod }) => pod === app.pod)) return [];
    const message = `${timeline.name} had to be restarted after a fault: ${exitText(exit)}. Kubernetes waits longer before each restart, so a longer outage may stop it for minutes`;
    return [{ id: 'workload-restarted', message, subject: timeline.name }];
  });
}
