import { lengthMs, type Span } from '../../model/duration.ts';
import type { CheckId, Doubt, Finding } from '../../model/verdict/finding.ts';
import type { HostDependency } from '../../model/verdict/host-dependency.ts';
import { clears, reasonOf } from '../excuses.ts';
import type { RunIndex } from '../run-index.ts';
import { isUnderCpuPressure, stalledMs, stallText, unexplainedOutageMs } from './host-stalls.ts';

type HostEvidence = Pick<RunIndex, 'stalls' | 'events' | 'timing'>;

/** Makes a failure inconclusive if the host stalled in a period that the failure depends on. */
export function withHostStall(run: HostEvidence, finding: Finding): Finding {
  if (finding.verdict !== 'fail') return finding;
  const stall = (finding.dependsOnHost ?? [])
    .flatMap((dependency) => stallOf(run, dependency) ?? [])
    .find((extent) => clears('stall', reasonOf(finding), extent));
  if (stall === undefined) return finding;
  const observed = `${finding.observed}; ${stall.text}`;
  return { ...inconclusive(finding, observed), starved: true, doubt: 'stall' };
}

/** Makes a finding inconclusive if its check lacked evidence that the result depends on. */
export function withMissingEvidence(finding: Finding): Finding {
  const { verdict, observed, missingEvidence } = finding;
  if (missingEvidence === undefined || verdict === 'inconclusive') return finding;
  return inconclusive(
    { doubt: 'unobserved', ...finding },
    verdict === 'fail' ? `${observed}; ${missingEvidence}` : missingEvidence,
  );
}

/** The finding after both steps, for a check that has to choose between two observations. */
export function applyEvidenceSteps(run: HostEvidence, finding: Finding): Finding {
  return withMissingEvidence(withHostStall(run, finding));
}

/** The doubt of a check, which a result that depends on that check inherits. */
export function doubtOfCheck(
  run: HostEvidence,
  findings: readonly Finding[],
  check: CheckId,
): Doubt {
  const finding = findings.find(({ id }) => id === check);
  const { doubt, starved } = finding ? applyEvidenceSteps(run, finding) : {};
  return doubt ?? (starved ? 'stall' : 'unobserved');
}

/** Symptoms and notes describe a result that no longer stands, so they are dropped. */
function inconclusive({ symptoms: _, note: __, ...finding }: Finding, observed: string): Finding {
  return { ...finding, verdict: 'inconclusive', observed };
}

/** How much time the host took away, and how much would explain the failure. */
interface Stall {
  readonly stalledMs: number;
  readonly neededMs: number;
  readonly text: string;
}

function stallOf(run: HostEvidence, dependency: HostDependency): Stall | null {
  const within = ({ fromUs, toUs }: Span, neededMs: number, name?: string): Stall => {
    const ms = stalledMs(run, fromUs, toUs);
    return { stalledMs: ms, neededMs, text: stallText(ms, name) };
  };
  switch (dependency.kind) {
    case 'deadline':
      // The stalls must exceed the slack, and they are measured in whole microseconds.
      return within(dependency.period, dependency.slackMs + 0.0005);
    case 'share': {
      const { period, share, name } = dependency;
      return within(period, share * lengthMs(period), name);
    }
    case 'cpu-pressure': {
      const { period, process } = dependency;
      const text = `the host was under CPU pressure throughout, which may have starved the ${process}; give the machine more CPU`;
      const ms = lengthMs(period);
      return { stalledMs: isUnderCpuPressure(run, period) ? ms : 0, neededMs: ms, text };
    }
    case 'outage': {
      const { gaps, budgetMs, stalls } = dependency;
      const host = { stalls, timing: run.timing };
      const restMs = (gap: Span): number => unexplainedOutageMs(host, gap, budgetMs);
      // The longest gap stands for all, unless another one stays over the budget.
      const gap = gaps.find((one) => restMs(one) > budgetMs) ?? gaps[0];
      if (gap === undefined) return null;
      return {
        stalledMs: lengthMs(gap) - restMs(gap),
        neededMs: lengthMs(gap) - budgetMs,
        text: stallText(stalledMs(host, gap.fromUs, gap.toUs)),
      };
    }
  }
}
