import { probeTargetText } from '../../../model/application/probes/probe.ts';
import { lengthMs } from '../../../model/duration.ts';
import type { TypeOf } from '../../../model/schema/nodes.ts';
import type { probeResult } from '../../../model/schema/probe-results.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { wasAffected } from './affected.ts';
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
          .sort((a, b) => worstFirstRank(a) - worstFirstRank(b));
        const figures = measure ? figuresOf(measure) : unmeasured;
        return finding ? [{ finding, figures: { faultId, ...figures } }] : [];
      })
      .sort(
        (a, b) =>
          worstFirstRank(a.finding) - worstFirstRank(b.finding) ||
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

function worstFirstRank({ verdict, expectedRed, decidedBy }: Finding): number {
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
