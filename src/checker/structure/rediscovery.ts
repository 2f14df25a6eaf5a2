import { formatMs, momentText, type Span } from '../../model/duration.ts';
import type { CheckId } from '../../model/verdict/finding.ts';
import type { CheckViolation } from '../../topology/state.ts';
import { type StallEvidence, stalledMs } from '../guards/host-stalls.ts';
import { inconclusive, type Judgement } from './judgement.ts';
import { runsOf, type ViolationSpan } from './violation-spans.ts';

/**
 * After `SENTINEL RESET` a Sentinel finds the replicas with its next INFO (every 10 s) and its peers
 * with their next hello (every 2 s).
 */
const rediscoveryMs = 12_000;

/** A period in which one Sentinel listed too few servers, and no stale ones. */
interface Rediscovery extends Span {
  readonly sentinel: string;
}

/**
 * Judges the time after a check was stable without the rediscovery that follows `SENTINEL RESET`,
 * which operators send to remove stale entries. A running Sentinel drops entries in no other way.
 * One that takes longer than a rediscovery is judged as usual.
 */
export function allowingRediscovery(
  id: CheckId,
  spans: readonly ViolationSpan[],
  stalls: StallEvidence,
  judge: (spans: readonly ViolationSpan[]) => Judgement,
): Judgement {
  const allowed = rediscoveries(spans).filter(
    ({ fromUs, toUs }) => (toUs - fromUs) / 1000 - stalledMs(stalls, fromUs, toUs) <= rediscoveryMs,
  );
  const affecting = new Set<Rediscovery>();
  const judgement = judge(
    spans.map((span) => ({
      ...span,
      violations: span.violations.filter((violation) => {
        const sentinel = rediscoveringSentinel(violation, span);
        const during = allowed.find(
          (one) => one.sentinel === sentinel && one.fromUs <= span.fromUs && span.toUs <= one.toUs,
        );
        if (during && violation.check === id) affecting.add(during);
        return during === undefined;
      }),
    })),
  );
  if (judgement.verdict !== 'pass' || affecting.size === 0) return judgement;
  const periods = [...affecting];
  const who = [...new Set(periods.map(({ sentinel }) => sentinel))];
  const firstUs = Math.min(...periods.map(({ fromUs }) => fromUs));
  const forgot = `${who.join(', ')} forgot replicas or other Sentinels at ${momentText(firstUs)}, as after SENTINEL RESET`;
  if (periods.some(({ toUs }) => toUs === spans.at(-1)?.toUs)) {
    return inconclusive(
      `${judgement.observed}; ${forgot}, and the run ended before all were found`,
    );
  }
  const longestMs = Math.max(...periods.map(({ fromUs, toUs }) => toUs - fromUs)) / 1000;
  const message = `${forgot}, and found them again within ${formatMs(longestMs)}; a failover in that time may find no replica or no quorum`;
  const risks = who.map((subject) => ({ id: 'sentinel-reset', message, subject }) as const);
  return { ...judgement, risks: [...(judgement.risks ?? []), ...risks] };
}

/** Whether a span that ends so long after the set-up was last healthy may be a rediscovery alone. */
export function mayBeRediscovery(span: ViolationSpan, unhealthyMs: number): boolean {
  return (
    unhealthyMs <= rediscoveryMs &&
    span.violations.every((one) => rediscoveringSentinel(one, span) !== null)
  );
}

function rediscoveries(spans: readonly ViolationSpan[]): readonly Rediscovery[] {
  const sentinelsIn = (span: ViolationSpan) =>
    span.violations.flatMap((one) => rediscoveringSentinel(one, span) ?? []);
  return [...new Set(spans.flatMap(sentinelsIn))].flatMap((sentinel) =>
    runsOf(spans, (span) => sentinelsIn(span).includes(sentinel))
      .filter(({ value }) => value)
      .map(({ fromUs, toUs }) => ({ sentinel, fromUs, toUs })),
  );
}

/** The Sentinel whose incomplete lists explain the violation; null when they do not. */
function rediscoveringSentinel(
  { violation: detail }: CheckViolation,
  span: ViolationSpan,
): string | null {
  if (detail.kind === 'sentinel-count' || detail.kind === 'replica-count') {
    return detail.knows < detail.there && detail.astray?.length === 0 ? detail.sentinel : null;
  }
  if (detail.kind !== 'below-quorum') return null;
  const lacksPeers = span.violations.some(
    (other) =>
      other.violation.kind === 'sentinel-count' &&
      rediscoveringSentinel(other, span) === detail.sentinel,
  );
  return lacksPeers ? detail.sentinel : null;
}
