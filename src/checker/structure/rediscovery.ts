import { formatMs, momentText, type Span } from '../../model/duration.ts';
import type { CheckId } from '../../model/finding.ts';
import type { CheckViolation } from '../../topology/state.ts';
import { type StallEvidence, stalledMs } from '../guards/host-stalls.ts';
import { inconclusive, type Judgement } from './judgement.ts';
import { runsOf, type ViolationSpan } from './violation-spans.ts';

/**
 * After `SENTINEL RESET` a Sentinel finds the replicas with its next INFO (every 10 s) and its peers
 * with their next hello (every 2 s).
 */
const rediscoveryMs = 12_000;

/** A period in which one Sentinel listed too few servers, and nobody who is gone. */
interface Rediscovery extends Span {
  readonly sentinel: string;
}

/**
 * Judges the time after a check was stable without the rediscovery that follows `SENTINEL RESET`,
 * which operators send to remove stale entries. A Sentinel that listed everybody forgets nobody in
 * any other way while it runs. One that takes longer than a rediscovery is judged as usual.
 */
export function allowingRediscovery(
  id: CheckId,
  parts: readonly ViolationSpan[],
  stalls: StallEvidence,
  judge: (parts: readonly ViolationSpan[]) => Judgement,
): Judgement {
  const allowed = rediscoveries(parts).filter(
    ({ fromUs, toUs }) => (toUs - fromUs) / 1000 - stalledMs(stalls, fromUs, toUs) <= rediscoveryMs,
  );
  const affecting = new Set<Rediscovery>();
  const judgement = judge(
    parts.map((part) => ({
      ...part,
      violations: part.violations.filter((violation) => {
        const sentinel = forgetful(violation, part);
        const during = allowed.find(
          (one) => one.sentinel === sentinel && one.fromUs <= part.fromUs && part.toUs <= one.toUs,
        );
        if (during && violation.check === id) affecting.add(during);
        return during === undefined;
      }),
    })),
  );
  if (judgement.verdict !== 'pass' || affecting.size === 0) return judgement;
  const periods = [...affecting];
  const who = [...new Set(periods.map(({ sentinel }) => sentinel))].join(', ');
  const firstUs = Math.min(...periods.map(({ fromUs }) => fromUs));
  const forgot = `${who} forgot replicas or other Sentinels at ${momentText(firstUs)}, as after SENTINEL RESET`;
  if (periods.some(({ toUs }) => toUs === parts.at(-1)?.toUs)) {
    return inconclusive(
      `${judgement.observed}; ${forgot}, and the run ended before all were found`,
    );
  }
  const longestMs = Math.max(...periods.map(({ fromUs, toUs }) => toUs - fromUs)) / 1000;
  const message = `${forgot}, and found them again within ${formatMs(longestMs)}; a failover in that time may find no replica or no quorum`;
  return { ...judgement, risks: [...(judgement.risks ?? []), { id: 'sentinel-reset', message }] };
}

function rediscoveries(parts: readonly ViolationSpan[]): readonly Rediscovery[] {
  const inPart = (part: ViolationSpan) =>
    part.violations.flatMap((one) => forgetful(one, part) ?? []);
  return [...new Set(parts.flatMap(inPart))].flatMap((sentinel) =>
    runsOf(parts, (part) => inPart(part).includes(sentinel))
      .filter(({ value }) => value)
      .map(({ fromUs, toUs }) => ({ sentinel, fromUs, toUs })),
  );
}

/** The Sentinel whose incomplete lists explain the violation; null when they do not. */
function forgetful({ wrong }: CheckViolation, part: ViolationSpan): string | null {
  if (wrong.kind === 'sentinel-count' || wrong.kind === 'replica-count') {
    return wrong.knows < wrong.there && wrong.astray?.length === 0 ? wrong.sentinel : null;
  }
  if (wrong.kind !== 'below-quorum') return null;
  const lacksPeers = part.violations.some(
    (other) => other.wrong.kind === 'sentinel-count' && forgetful(other, part) === wrong.sentinel,
  );
  return lacksPeers ? wrong.sentinel : null;
}
