import type { EventLines } from '../../model/application/event-lines/event-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { FinalState } from '../../model/verdict/subject.ts';
import { finalConsumerStates } from '../availability/app-consumers.ts';
import type { FaultAccount } from '../availability/fault-account.ts';
import { finalPageStates } from '../availability/outage/final-page.ts';
import type { RunIndex } from '../run-index.ts';
import { finalWorkerStates } from './event-lines/final-states.ts';
import { withFailedWatchers } from './failed-watchers.ts';
import { withRestartNote } from './powered-off.ts';
import { finalProbeStates } from './probes/final-states.ts';
import { probeFindings } from './probes/probe-recovers.ts';
import { finalWorkloadStates } from './workloads/final-states.ts';
import { unlessStuck } from './workloads/proof-of-work.ts';
import { survivesFindings } from './workloads/survives.ts';

/** What the checks of the user's own application are judged against. */
export interface ApplicationEvidence {
  readonly run: RunIndex;
  readonly perFault: readonly FaultAccount[];
}

/**
 * The findings about the user's own application; none in a run that watched none.
 * @param ofLines those of the event lines, which are judged together with their figures
 */
export function judgeApplications(
  evidence: ApplicationEvidence,
  ofLines: readonly Finding[] = [],
): readonly Finding[] {
  const checks: readonly ((evidence: ApplicationEvidence) => readonly Finding[])[] = [
    survivesFindings,
    probeFindings,
  ];
  const findings = checks.flatMap((check) => check(evidence));
  const noted = [...findings, ...ofLines].map((one) => withRestartNote(evidence.run, one));
  return withFailedWatchers(evidence.run, noted);
}

/**
 * The state after the last fault of each subject that worked before the first. There is none when
 * Redis itself did not recover, which its own checks report.
 */
export function finalStates(
  { run, perFault }: ApplicationEvidence,
  eventLines?: EventLines,
): readonly FinalState[] {
  const last = perFault.findLast(({ fault }) => fault.injectedUs !== null);
  if (last === undefined || last.recovery.recoveredUs === null) return [];
  const ofWork = [
    ...finalProbeStates(run, perFault),
    ...finalWorkerStates(run, perFault, eventLines),
  ];
  return [
    ...finalPageStates(run, perFault),
    ...finalConsumerStates(run),
    ...finalWorkloadStates(run, perFault).map((one) => unlessStuck(run, one, ofWork)),
    ...ofWork,
  ];
}
