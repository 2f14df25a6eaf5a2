import { formatMs, momentText } from '../../model/duration.ts';
import type { CheckId } from '../../model/finding.ts';
import { stalledDuring, stalledMs } from '../guards/host-stalls.ts';
import {
  content,
  type Deadlines,
  definite,
  failed,
  inconclusiveFor,
  isHiding,
  type Judgement,
  judgeViolations,
} from './judgement.ts';
import { allowingRediscovery } from './rediscovery.ts';
import type { ViolationSpan } from './violation-spans.ts';

/**
 * After a lasting green period, violations of this length in total may only come from views of
 * different moments, µs.
 */
const transientUs = 1_000_000;
/**
 * After a lasting green period, this much time without a view may be a single look that timed out,
 * µs.
 */
const outOfSightUs = 2_000_000;

/**
 * Judges the time after a lasting green period, which must stay green until the evidence ends. A
 * relapse as long as the node timeout is a failure even if it healed again; a shorter one leaves
 * the check undecided. A relapse passes, with a note, only if it may come from the way of looking
 * and a lasting green period followed: up to 1 s in total (the views of two pods are taken at
 * different moments), or up to 2 s without a view (which `load-sufficient` also allows).
 */
export function judgeRest(
  id: CheckId,
  parts: readonly ViolationSpan[],
  fromUs: number,
  patience: Deadlines,
  greenAfter: string,
): Judgement {
  const rest = parts.filter((part) => part.toUs > fromUs);
  return allowingRediscovery(id, rest, patience, (judged) =>
    judgeRelapse(id, judged, fromUs, patience, greenAfter),
  );
}

function judgeRelapse(
  id: CheckId,
  rest: readonly ViolationSpan[],
  fromUs: number,
  patience: Deadlines,
  greenAfter: string,
): Judgement {
  const { neededUs, relapseUs } = patience;
  const lasting = unreadyToTheEnd(id, rest, patience, greenAfter);
  if (lasting) return lasting;
  const away = rest.filter((part) => !staysGreen(part, id));
  if (away.length === 0)
    return { verdict: 'pass', observed: `green after ${greenAfter}`, evidence: [] };
  const lengthUs = (some: readonly ViolationSpan[]) =>
    some.reduce((sum, part) => sum + part.toUs - part.fromUs, 0);
  const red = away.filter((part) => definite(part, id).some(({ code }) => code !== 'NRDY'));
  const starved = stalledDuring(patience, away[0]?.fromUs ?? 0, away.at(-1)?.toUs ?? 0);
  const unexplainedUs = (some: readonly ViolationSpan[]) =>
    some.reduce(
      (sum, part) => sum + (starved && mayBeSlow(part, id) ? 0 : unexplained(part, id, patience)),
      0,
    );
  const endUs = rest.at(-1)?.toUs ?? fromUs;
  const backUs = away.at(-1)?.toUs ?? fromUs;
  const again =
    backUs < endUs
      ? `green again for the last ${formatMs((endUs - backUs) / 1000)}`
      : 'not green at the end';
  const text = `green after ${greenAfter}, then not for ${formatMs(lengthUs(away) / 1000)} from ${momentText(away[0]?.fromUs ?? 0)} on, ${again}`;
  if (unexplainedUs(red) >= relapseUs) return judgeViolations(id, red, text);
  const tail = rest.slice(rest.findLastIndex((part) => staysGreen(part, id)) + 1);
  if (unexplainedUs(tail) >= relapseUs) return judgeViolations(id, tail, text);
  const brief = lengthUs(red) <= transientUs && lengthUs(away) <= outOfSightUs;
  if (!brief || endUs - backUs < neededUs) {
    return inconclusiveFor(
      text,
      away.flatMap(({ violations }) => violations),
      stalledMs(patience, away[0]?.fromUs ?? 0, backUs),
    );
  }
  return { verdict: 'pass', observed: text, evidence: [], note: text };
}

/**
 * A single probe that timed out is no relapse. But a pod that Kubernetes does not call ready for a
 * whole node timeout and to the end has not recovered. Null when every pod became ready again.
 */
function unreadyToTheEnd(
  id: CheckId,
  rest: readonly ViolationSpan[],
  patience: Deadlines,
  greenAfter: string,
): Judgement | null {
  if (id !== 'topology-converged') return null;
  const unready = ({ violations }: ViolationSpan) =>
    violations.filter(({ code }) => code === 'NRDY');
  const tail = rest.slice(rest.findLastIndex((part) => unready(part).length === 0) + 1);
  const lengthUs = tail.reduce((sum, { fromUs, toUs }) => sum + toUs - fromUs, 0);
  if (lengthUs < patience.relapseUs) return null;
  const text = `green after ${greenAfter}, then not ready for the last ${formatMs(lengthUs / 1000)}`;
  const stillUs = tail.reduce(
    (sum, { fromUs, toUs }) => sum + stalledMs(patience, fromUs, toUs) * 1000,
    0,
  );
  const violations = tail.flatMap(unready);
  const starved = stalledDuring(patience, tail[0]?.fromUs ?? 0, tail.at(-1)?.toUs ?? 0);
  return !starved && lengthUs - stillUs >= patience.relapseUs
    ? failed(text, violations)
    : inconclusiveFor(text, violations, stillUs / 1000);
}

/**
 * Whether a machine that stood still for much of the time may explain all violations: servers that
 * were taken for dead, a Sentinel that does not trust its clock, and the time to mend it. It never
 * explains two owners.
 */
function mayBeSlow(part: ViolationSpan, id: CheckId): boolean {
  return definite(part, id).every(
    ({ code, contradiction }) => !contradiction && !content.has(code),
  );
}

/**
 * How much of a period no standstill of the machine explains, µs. Standstills never explain wrong
 * content.
 */
function unexplained(part: ViolationSpan, id: CheckId, patience: Deadlines): number {
  const { fromUs, toUs } = part;
  if (definite(part, id).some(({ code }) => content.has(code))) return toUs - fromUs;
  return toUs - fromUs - stalledMs(patience, fromUs, toUs) * 1000;
}

/**
 * After a lasting green period, a pod that answers and agrees with all others has not relapsed only
 * because a kubelet probe timed out, which happens first on a busy host.
 */
function staysGreen(part: ViolationSpan, id: CheckId): boolean {
  return part.violations.every(
    (violation) => violation.code === 'NRDY' || (violation.check !== id && !isHiding(violation)),
  );
}
