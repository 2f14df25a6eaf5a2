import type { ProbeTry } from '../../../model/application/probes/events.ts';
import { probeTargetText } from '../../../model/application/probes/probe.ts';
import { lengthMs } from '../../../model/duration.ts';
import type { TypeOf } from '../../../model/schema/nodes.ts';
import type { probeResult } from '../../../model/schema/probe-results.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import type { RunIndex } from '../../run-index.ts';
import { hasNoticed, isDueToStall } from './doubts.ts';
import { isMeasured, type Measured, measureProbe, type ProbeEvidence } from './measure.ts';
import { longest } from './outages.ts';
import { triesOf } from './tries.ts';

export type ProbeResult = TypeOf<typeof probeResult>;
type Figures = Omit<ProbeResult, 'name' | 'target' | 'verdict' | 'reason'>;

const unmeasured: Figures = {
  outageMs: null,
  outageAtMostMs: null,
  budgetMs: null,
  redisOutageMs: null,
};

/** One result for each probe of the plan, from the findings after all verdict steps. */
export function probeResults(
  evidence: ProbeEvidence,
  findings: readonly Finding[],
): readonly ProbeResult[] {
  return (evidence.run.plan.probes ?? []).map((probe): ProbeResult => {
    const { name, target } = probe;
    const tries = triesOf(evidence.run, name);
    const statuses = [...new Set(tries.flatMap(({ status }) => status ?? []))];
    const tried = [...new Set(tries.flatMap(({ pod }) => pod ?? []))].sort();
    const measures = measureProbe(evidence, probe);
    const usesRedis = measures
      .flatMap(({ whole, pods }) => [whole, ...pods])
      .some((one) => isMeasured(one) && wasAffected(evidence.run, one));
    const about = {
      name,
      target: probeTargetText(target),
      usesRedis,
      ...(statuses.length > 0 && { statuses }),
      ...(tried.length > 0 && { pods: tried }),
    };
    const [worst] = measures
      .flatMap(({ whole, pods }) => {
        const faultId = whole.account.fault.id;
        const measure = longest([whole, ...pods].filter(isMeasured), (one) => one.worst.proven);
        const [finding] = findings
          .filter((one) => one.probe === name && one.faultId === faultId)
          .sort((a, b) => rankOf(a) - rankOf(b));
        const figures = measure ? figuresOf(measure) : unmeasured;
        return finding ? [{ finding, figures: { faultId, ...figures } }] : [];
      })
      .sort(
        (a, b) =>
          rankOf(a.finding) - rankOf(b.finding) ||
          (b.figures.outageMs ?? 0) - (a.figures.outageMs ?? 0),
      );
    if (!worst) {
      return { ...about, verdict: 'inconclusive', reason: 'no fault was injected', ...unmeasured };
    }
    const { verdict, observed, expectedRed } = worst.finding;
    const excused = expectedRed && { excused: true };
    return { ...about, verdict, ...excused, reason: observed, ...worst.figures };
  });
}

/** An app may break only once Redis is back. A single failed try at that time may be chance. */
function wasAffected(run: RunIndex, measured: Measured): boolean {
  return (
    hasNoticed(run, measured) ||
    wasSlowed(run, measured) ||
    measured.worst.failures.filter((one) => !isDueToStall(run, one)).length > 1
  );
}

/** Scheduling alone makes a try this much slower, µs. */
const jitterUs = 100_000;
/** Fewer tries may be slow or quick by chance. */
const leastTries = 3;

/** A page that falls back after a timeout never fails, but is slow during the fault and hardly after it. */
function wasSlowed(run: RunIndex, { tries, baseline, redis }: Measured): boolean {
  const isSlow = ({ startUs, endUs }: ProbeTry): boolean =>
    endUs - startUs > 2 * baseline.slowestUs + jitterUs;
  const { during = [], after = [] } = Object.groupBy(tries, ({ startUs }) =>
    startUs <= (redis.faultOverUs ?? Infinity) ? 'during' : 'after',
  );
  const slow = during.filter(isSlow);
  if (slow.length < leastTries || slow.length <= after.filter(isSlow).length) return false;
  if (slow.filter((one) => !isDueToStall(run, one)).length >= leastTries) return true;
  // A busy host does not explain it if the probe was quick again while the host stayed busy.
  const quick = after.filter((one) => !isSlow(one) && isDueToStall(run, one));
  return slow.length > during.length / 2 && quick.length >= leastTries;
}

function rankOf({ verdict, expectedRed, decidedBy }: Finding): number {
  if (verdict === 'pass' || decidedBy !== undefined) return 4;
  return (verdict === 'fail' ? 0 : 1) + (expectedRed ? 2 : 0);
}

function figuresOf({ outages, worst, relapses, allowance, redis, lastError }: Measured): Figures {
  const atMostMs = outages.reduce((ms, { possible }) => Math.max(ms, lengthMs(possible)), 0);
  const isOpen = outages.some(({ recovered, failures }) => !recovered && failures.length > 0);
  return {
    outageMs: Math.round(lengthMs(worst.proven)),
    outageAtMostMs: isOpen ? null : Math.round(atMostMs),
    ...(relapses !== null && relapses.kind !== 'over' && { intermittent: true }),
    budgetMs: Math.round(allowance.budgetMs),
    ...(allowance.kind !== 'whole' && { afterRedis: true }),
    redisOutageMs: redis.writableUs === null ? null : Math.round(redis.longestMs),
    ...(lastError !== null && { lastError }),
  };
}
