import type { Finding } from '../../model/finding.ts';
import type { HostDependency } from '../../model/host-dependency.ts';
import {
  isUnderCpuPressure,
  stalledDuring,
  stalledMs,
  stallText,
  unexplainedOutageMs,
} from '../guards/host-stalls.ts';
import type { RunIndex } from '../run-index.ts';

type HostEvidence = Pick<RunIndex, 'stalls' | 'events' | 'timing'>;

/** Makes a failure inconclusive if the host stalled in a period that the failure depends on. */
export function withHostStall(run: HostEvidence, finding: Finding): Finding {
  if (finding.verdict !== 'fail') return finding;
  const [reason] = (finding.dependsOnHost ?? []).flatMap((one) => stallReason(run, one) ?? []);
  if (reason === undefined) return finding;
  return { ...inconclusive(finding, `${finding.observed}; ${reason}`), starved: true };
}

/** Makes a finding inconclusive if its check lacked evidence that the result depends on. */
export function withMissingEvidence(finding: Finding): Finding {
  const { verdict, observed, missingEvidence } = finding;
  if (missingEvidence === undefined || verdict === 'inconclusive') return finding;
  return inconclusive(
    finding,
    verdict === 'fail' ? `${observed}; ${missingEvidence}` : missingEvidence,
  );
}

/** The finding after both steps, for a check that has to choose between two observations. */
export function weighed(run: HostEvidence, finding: Finding): Finding {
  return withMissingEvidence(withHostStall(run, finding));
}

/** Symptoms and notes describe a result that no longer stands, so they are dropped. */
function inconclusive({ symptoms: _, note: __, ...finding }: Finding, observed: string): Finding {
  return { ...finding, verdict: 'inconclusive', observed };
}

/** How the host explains a failure; null if it does not. */
function stallReason(run: HostEvidence, dependency: HostDependency): string | null {
  switch (dependency.kind) {
    case 'deadline': {
      const { period, slackMs } = dependency;
      const ms = stalledMs(run, period.fromUs, period.toUs);
      return ms > slackMs ? stallText(ms) : null;
    }
    case 'share': {
      const { period, share, name } = dependency;
      if (!stalledDuring(run, period.fromUs, period.toUs, share)) return null;
      return stallText(stalledMs(run, period.fromUs, period.toUs), name);
    }
    case 'cpu-pressure':
      return isUnderCpuPressure(run, dependency.period)
        ? `the host was under CPU pressure throughout, which may have starved the ${dependency.process}; give the machine more CPU`
        : null;
    case 'outage': {
      const { gaps, budgetMs, stalls } = dependency;
      const [longest] = gaps;
      const host = { stalls, timing: run.timing };
      const fits = gaps.every((gap) => unexplainedOutageMs(host, gap, budgetMs) <= budgetMs);
      return longest && fits ? stallText(stalledMs(host, longest.fromUs, longest.toUs)) : null;
    }
  }
}
