import type { EventLines } from '../../../model/application/event-lines/event-lines.ts';
import type { EventLineResults } from '../../../model/schema/event-line-results.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import type { RunIndex } from '../../run-index.ts';
import { jobsDone } from './jobs-done.ts';
import { lineEvidence } from './line-evidence.ts';
import { locksExclusive } from './locks-exclusive.ts';
import { workResumes } from './work-resumes.ts';

/** The three checks of the event lines, and their figures for the report. */
export function judgeLines(
  run: RunIndex,
  perFault: readonly FaultAccount[],
  lines: EventLines,
): { readonly findings: readonly Finding[]; readonly results: EventLineResults } {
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
    results: {
      lines: lines.size,
      complete: lines.flaws.length === 0 && lines.end !== null,
      jobs: jobs?.counts ?? null,
      locks: locks?.counts ?? null,
      work: work.results,
    },
  };
}
