import { formatMs, momentText } from '../../model/duration.ts';
import type { CheckId, Finding } from '../../model/finding.ts';
import type { Violation } from '../../topology/state.ts';
import { wrongText } from '../../topology/wrong-text/wrong-text.ts';
import { noProof } from '../guards/proof.ts';
import { lostMs, type Starving, starvedIn, starvedText } from '../guards/starved.ts';
import type { RunStory } from '../run-story.ts';
import { ofCheck, runsOf, type Stretch } from './stretches.ts';

export type Judgement = Pick<
  Finding,
  | 'verdict'
  | 'observed'
  | 'evidence'
  | 'signs'
  | 'note'
  | 'contradiction'
  | 'unanswered'
  | 'starved'
>;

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

/** By when a check must be green and for how long; times are µs since run start. */
interface Patience {
  readonly baseUs: number;
  readonly deadlineUs: number;
  readonly neededUs: number;
  /**
   * A check that was green for long enough and is then violated for this long in total has failed.
   */
  readonly relapseUs: number;
  /** Does not count towards a relapse. The deadline already allows for it. */
  readonly standstills: Starving['standstills'];
  /**
   * The deadline without any allowance for standstills. What a pod says about itself does not
   * become right by waiting, so it is a failure if it is still wrong then and to the end.
   */
  readonly contentUs: number;
  /** The run took the set-up for recovered and went on to its end, so it was not cut short. */
  readonly isWatchedOut?: boolean;
}

/** Violations that waiting does not mend: a pod's own address or node id. */
const content: ReadonlySet<Violation['code']> = new Set(['SELF', 'ID']);

/** A second master, a ghost and a stale Service: no part of a recovery that is over. */
const leftOver: ReadonlySet<Violation['wrong']['kind']> = new Set([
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
  parts: readonly Stretch[],
  patience: Patience,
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
  parts: readonly Stretch[],
  { relapseUs }: Patience,
): boolean {
  const last = parts.findLastIndex((part) => !ofCheck(part, id).some((v) => v.contradiction));
  const tail = parts.slice(last + 1);
  return (tail.at(-1)?.toUs ?? 0) - (tail[0]?.fromUs ?? 0) >= relapseUs;
}

function judge(id: CheckId, parts: readonly Stretch[], patience: Patience): Judgement {
  const { baseUs, deadlineUs, neededUs } = patience;
  const last = parts.at(-1);
  if (!last) return undecided('nothing was observed after the fault');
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
    return undecided(`green, but watched for only ${watched} of it before the run ended`);
  }
  if (endUs < deadlineUs) {
    const standing = parts.filter(({ toUs }) => toUs > patience.contentUs - neededUs);
    // Nor does a Sentinel ever forget that it takes one server for two.
    const wrong = (part: Stretch) =>
      definite(part, id).some(
        ({ code, wrong: { kind } }) => content.has(code) || kind === 'listed-twice',
      );
    if (endUs >= patience.contentUs && standing.every(wrong)) {
      return decideRed(id, standing, `not green after ${after(endUs)}`);
    }
    const lastUs = endUs - patience.relapseUs;
    const tail = parts.filter(({ toUs }) => toUs > lastUs);
    const isLeft = (part: Stretch) =>
      definite(part, id).some((one) => leftOver.has(one.wrong.kind));
    if (patience.isWatchedOut && tail.every(isLeft) && !starvedIn(patience, baseUs, endUs)) {
      return decideRed(id, tail, `not green after ${after(endUs)}, when the recovery was over`);
    }
    const text = `the run looked for only ${after(endUs)}, and it was not green then`;
    return undecidedFor(text, last.violations, lostMs(patience, baseUs, endUs));
  }
  const late = greens.find(lasts);
  const text = late ? `green only after ${after(late.fromUs)}` : `not green after ${after(endUs)}`;
  // Violations at the deadline count. Those that came and went long before it were part of the
  // recovery.
  const around = parts.filter(
    (part) => part.toUs > deadlineUs - neededUs && part.fromUs <= deadlineUs,
  );
  return decideRed(id, around, text);
}

/** A check is green only if there is proof that somebody looked all the time. */
export function withProof({ proof }: Pick<RunStory, 'proof'>, judgement: Judgement): Judgement {
  return proof === null && judgement.verdict === 'pass' ? undecided(noProof) : judgement;
}

/**
 * Judges the time after a lasting green period, which must stay green until the evidence ends. A
 * relapse as long as the node timeout is a failure even if it healed again; a shorter one leaves
 * the check undecided. A relapse passes, with a note, only if it may come from the way of looking
 * and a lasting green period followed: up to 1 s in total (the views of two pods are taken at
 * different moments), or up to 2 s without a view (which `load-sufficient` also allows).
 */
function judgeRest(
  id: CheckId,
  parts: readonly Stretch[],
  fromUs: number,
  patience: Patience,
  greenAfter: string,
): Judgement {
  const { neededUs, relapseUs } = patience;
  const rest = parts.filter((part) => part.toUs > fromUs);
  const lasting = unreadyToTheEnd(id, rest, patience, greenAfter);
  if (lasting) return lasting;
  const away = rest.filter((part) => !staysGreen(part, id));
  if (away.length === 0)
    return { verdict: 'pass', observed: `green after ${greenAfter}`, evidence: [] };
  const lengthUs = (some: readonly Stretch[]) =>
    some.reduce((sum, part) => sum + part.toUs - part.fromUs, 0);
  const red = away.filter((part) => definite(part, id).some(({ code }) => code !== 'NRDY'));
  const starved = starvedIn(patience, away[0]?.fromUs ?? 0, away.at(-1)?.toUs ?? 0);
  const unexplainedUs = (some: readonly Stretch[]) =>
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
  if (unexplainedUs(red) >= relapseUs) return decideRed(id, red, text);
  const tail = rest.slice(rest.findLastIndex((part) => staysGreen(part, id)) + 1);
  if (unexplainedUs(tail) >= relapseUs) return decideRed(id, tail, text);
  const brief = lengthUs(red) <= transientUs && lengthUs(away) <= outOfSightUs;
  if (!brief || endUs - backUs < neededUs) {
    return undecidedFor(
      text,
      away.flatMap(({ violations }) => violations),
      lostMs(patience, away[0]?.fromUs ?? 0, backUs),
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
  rest: readonly Stretch[],
  patience: Patience,
  greenAfter: string,
): Judgement | null {
  if (id !== 'topology-converged') return null;
  const unready = ({ violations }: Stretch) => violations.filter(({ code }) => code === 'NRDY');
  const tail = rest.slice(rest.findLastIndex((part) => unready(part).length === 0) + 1);
  const lengthUs = tail.reduce((sum, { fromUs, toUs }) => sum + toUs - fromUs, 0);
  if (lengthUs < patience.relapseUs) return null;
  const text = `green after ${greenAfter}, then not ready for the last ${formatMs(lengthUs / 1000)}`;
  const stillUs = tail.reduce(
    (sum, { fromUs, toUs }) => sum + lostMs(patience, fromUs, toUs) * 1000,
    0,
  );
  const violations = tail.flatMap(unready);
  const starved = starvedIn(patience, tail[0]?.fromUs ?? 0, tail.at(-1)?.toUs ?? 0);
  return !starved && lengthUs - stillUs >= patience.relapseUs
    ? failed(text, violations)
    : undecidedFor(text, violations, stillUs / 1000);
}

/**
 * A failure when the check was violated in these periods; inconclusive when it could only not be
 * seen.
 */
function decideRed(id: CheckId, parts: readonly Stretch[], text: string): Judgement {
  const red = parts.findLast((part) => definite(part, id).length > 0);
  if (red) return failed(text, definite(red, id));
  const hidden = parts.flatMap((part) => part.violations.filter(isHiding));
  if (id !== 'topology-converged') {
    return undecided(`${text}: not every pod could be asked`, hidden);
  }
  if (parts.some(({ blind }) => blind)) {
    return undecided(`${text}: the observer could reach no pod at all`, hidden);
  }
  const [first] = parts;
  const throughout = (first?.violations ?? []).filter(
    ({ code, pod }) =>
      code === 'UNSEEN' &&
      parts.every((part) => part.violations.some((v) => v.code === 'UNSEEN' && v.pod === pod)),
  );
  return throughout.length > 0
    ? failed(text, throughout)
    : undecided(`${text}: the observer lost sight of pods from time to time`, hidden);
}

/** The violations that are certain, without those that only mean that nobody could look. */
function definite(part: Stretch, id: CheckId): readonly Violation[] {
  return ofCheck(part, id).filter(({ code }) => code !== 'UNSEEN' && code !== 'UNKNOWN');
}

/**
 * Whether a machine that stood still for much of the time may explain all violations: servers that
 * were taken for dead, a Sentinel that does not trust its clock, and the time to mend it. It never
 * explains two owners.
 */
function mayBeSlow(part: Stretch, id: CheckId): boolean {
  return definite(part, id).every(
    ({ code, contradiction }) => !contradiction && !content.has(code),
  );
}

/**
 * How much of a period no standstill of the machine explains, µs. Standstills never explain wrong
 * content.
 */
function unexplained(part: Stretch, id: CheckId, patience: Patience): number {
  const { fromUs, toUs } = part;
  if (definite(part, id).some(({ code }) => content.has(code))) return toUs - fromUs;
  return toUs - fromUs - lostMs(patience, fromUs, toUs) * 1000;
}

/** Shorter standstills explain nothing, ms. */
const leastStillMs = 100;

/** Undecided, because of a machine that stood still where it did. */
function undecidedFor(text: string, violations: readonly Violation[], stillMs: number): Judgement {
  return stillMs < leastStillMs
    ? undecided(text, violations)
    : { ...undecided(`${text}; ${starvedText(stillMs)}`, violations), starved: true };
}

function isGreen(part: Stretch, id: CheckId): boolean {
  return part.violations.every((violation) => violation.check !== id && !isHiding(violation));
}

/**
 * After a lasting green period, a pod that answers and agrees with all others has not relapsed only
 * because a kubelet probe timed out, which happens first on a busy host.
 */
function staysGreen(part: Stretch, id: CheckId): boolean {
  return part.violations.every(
    (violation) => violation.code === 'NRDY' || (violation.check !== id && !isHiding(violation)),
  );
}

function isHiding({ code }: Violation): boolean {
  return code === 'RDY' || code === 'UNSEEN' || code === 'UNKNOWN';
}

function undecided(observed: string, violations: readonly Violation[] = []): Judgement {
  const judgement = { verdict: 'inconclusive', observed, evidence: texts(violations) } as const;
  return violations.length > 0 ? { ...judgement, unanswered: true } : judgement;
}

function failed(text: string, violations: readonly Violation[]): Judgement {
  const evidence = texts(violations);
  const signs = violations.map(({ wrong }) => wrong);
  return { verdict: 'fail', observed: `${text}: ${evidence[0] ?? ''}`, evidence, signs };
}

function texts(violations: readonly Violation[]): readonly string[] {
  return [...new Set(violations.map(({ wrong }) => wrongText(wrong)))].slice(0, 12);
}
