import type { EventLines } from '../../../model/application/event-lines/event-lines.ts';
import type { EventLineResults, WorkResult } from '../../../model/schema/event-line-results.ts';
import type { CheckExemption } from '../../../model/verdict/exemption.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import type { RunIndex } from '../../run-index.ts';
import { jobsDone } from './jobs-done.ts';
import { type LineEvidence, lineEvidence } from './line-evidence.ts';
import { locksExclusive } from './locks-exclusive.ts';
import { activitiesOf } from './progress-gaps.ts';
import { workResumes } from './work-resumes.ts';

/** The three checks of the event lines, and their figures for the report. */
export function judgeLines(
  run: RunIndex,
  perFault: readonly FaultAccount[],
  lines: EventLines,
): {
  readonly findings: readonly Finding[];
  readonly results: EventLineResults;
  readonly exemptions: readonly CheckExemption[];
} {
  const evidence = lineEvidence(run, perFault, lines);
  const work = workResumes(evidence);
  const jobs = jobsDone(evidence);
  const locks = locksExclusive(evidence);
  return {
    findings: [
      ...work.findings,
      ...(jobs ? [jobs.finding] : []),
      ...(locks ? [locks.finding] : []),
    ],
    exemptions: idleWorkers(evidence, work.results),
    results: {
      lines: lines.size,
      complete: lines.flaws.length === 0 && lines.end !== null,
      jobs: jobs?.counts ?? null,
      locks: locks?.counts ?? null,
      work: work.results,
    },
  };
}

/** The workloads that worked in the run, but have no result in a fault. */
function idleWorkers(
  evidence: LineEvidence,
  results: readonly WorkResult[],
): readonly CheckExemption[] {
  const injected = evidence.run.faults.filter(({ injectedUs }) => injectedUs !== null);
  return activitiesOf(evidence).flatMap(({ name }) =>
    injected
      .filter(({ id }) => !results.some((one) => one.faultId === id && one.workload === name))
      .map(
        ({ id }): CheckExemption => ({
          type: 'no-baseline',
          check: 'work-resumes',
          subject: { kind: 'worker', name },
          reason: 'its work had not begun at the fault, or was over',
          faultId: id,
        }),
      ),
  );
}
