import { formatMs } from '../../model/duration.ts';
import type { CheckId } from '../../model/finding.ts';
import type { CheckViolation } from '../../topology/state.ts';
import { noCoverage } from '../guards/coverage.ts';
import { stalledDuring, stalledMs } from '../guards/host-stalls.ts';
import type { RunIndex } from '../run-index.ts';
import {
  content,
  type Deadlines,
  definite,
  inconclusive,
  inconclusiveFor,
  isHiding,
  type Judgement,
  judgeViolations,
} from './judgement.ts';
import { judgeRest } from './relapse.ts';
import { ofCheck, runsOf, type ViolationSpan } from './violation-spans.ts';

/** A second master, a ghost and a stale Service: no part of a recovery that is over. */
const leftOver: ReadonlySet<CheckViolation['wrong']['kind']> = new Set([
  'too-many-masters',
  'sentinel-count',
  'service-astray',
]);

/**
 * Judges one structural check over the time after a fault. Green means that nothing was violated
 * while every pod was there and answered. If a pod could not be asked, the state is unknown,
 * neither green nor violated.
 */
export function judgeStructure(
  id: CheckId,
  parts: readonly ViolationSpan[],
  patience: Deadlines,
): Judgement {
  const judgement = judge(id, parts, patience);
  return judgement.verdict === 'fail' && contradictsAtTheEnd(id, parts, patience)
    ? { ...judgement, contradiction: 'sure' }
    : judgement;
}

/**
 * There were two owners to the end, for longer than a failover or views of different moments can
 * explain.
 */
function contradictsAtTheEnd(
  id: CheckId,
  parts: readonly ViolationSpan[],
  { relapseUs }: Deadlines,
): boolean {
  const last = parts.findLastIndex((part) => !ofCheck(part, id).some((v) => v.contradiction));
  const tail = parts.slice(last + 1);
  return (tail.at(-1)?.toUs ?? 0) - (tail[0]?.fromUs ?? 0) >= relapseUs;
}

function judge(id: CheckId, parts: readonly ViolationSpan[], patience: Deadlines): Judgement {
  const { baseUs, deadlineUs, neededUs } = patience;
  const last = parts.at(-1);
  if (!last) return inconclusive('nothing was observed after the fault');
  const endUs = last.toUs;
  const after = (us: number) => formatMs((us - baseUs) / 1000);
  const runs = runsOf(parts, (part) => isGreen(part, id));
  const greens = runs.filter(({ value }) => value);
  const lasts = (run: { fromUs: number; toUs: number }) => run.toUs - run.fromUs >= neededUs;
  const lasting = greens.find((run) => run.fromUs <= deadlineUs && lasts(run));

  if (lasting) return judgeRest(id, parts, lasting.toUs, patience, after(lasting.fromUs));
  const latest = greens.at(-1);
  if (latest && latest.toUs >= endUs && latest.fromUs <= deadlineUs) {
    const watched = formatMs((latest.toUs - latest.fromUs) / 1000);
    return inconclusive(`green, but watched for only ${watched} of it before the run ended`);
  }
  if (endUs < deadlineUs) {
    const standing = parts.filter(({ toUs }) => toUs > patience.contentUs - neededUs);
    // Nor does a Sentinel ever forget that it takes one server for two.
    const wrong = (part: ViolationSpan) =>
      definite(part, id).some(
        ({ code, wrong: { kind } }) => content.has(code) || kind === 'listed-twice',
      );
    if (endUs >= patience.contentUs && standing.every(wrong)) {
      return judgeViolations(id, standing, `not green after ${after(endUs)}`);
    }
    const lastUs = endUs - patience.relapseUs;
    const tail = parts.filter(({ toUs }) => toUs > lastUs);
    const isLeft = (part: ViolationSpan) =>
      definite(part, id).some((one) => leftOver.has(one.wrong.kind));
    if (patience.isWatchedOut && tail.every(isLeft) && !stalledDuring(patience, baseUs, endUs)) {
      return judgeViolations(
        id,
        tail,
        `not green after ${after(endUs)}, when the recovery was over`,
      );
    }
    const text = `the run looked for only ${after(endUs)}, and it was not green then`;
    return inconclusiveFor(text, last.violations, stalledMs(patience, baseUs, endUs));
  }
  const late = greens.find(lasts);
  const text = late ? `green only after ${after(late.fromUs)}` : `not green after ${after(endUs)}`;
  // Violations at the deadline count. Those that came and went long before it were part of the
  // recovery.
  const around = parts.filter(
    (part) => part.toUs > deadlineUs - neededUs && part.fromUs <= deadlineUs,
  );
  return judgeViolations(id, around, text);
}

/** A check is green only if there is proof that somebody looked all the time. */
export function withCoverage(
  { coverage: proof }: Pick<RunIndex, 'coverage'>,
  judgement: Judgement,
): Judgement {
  return proof === null && judgement.verdict === 'pass' ? inconclusive(noCoverage) : judgement;
}

function isGreen(part: ViolationSpan, id: CheckId): boolean {
  return part.violations.every((violation) => violation.check !== id && !isHiding(violation));
}
