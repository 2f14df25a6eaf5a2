import type { CheckId, Finding } from '../../model/finding.ts';
import type { Violation } from '../../topology/state.ts';
import { wrongText } from '../../topology/wrong-text/wrong-text.ts';
import { type Starving, starvedText } from '../guards/starved.ts';
import { ofCheck, type Stretch } from './stretches.ts';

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

/** By when a check must be green and for how long; times are µs since run start. */
export interface Patience {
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
export const content: ReadonlySet<Violation['code']> = new Set(['SELF', 'ID']);

/**
 * A failure when the check was violated in these periods; inconclusive when it could only not be
 * seen.
 */
export function decideRed(id: CheckId, parts: readonly Stretch[], text: string): Judgement {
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
  if (throughout.length === 0) {
    return undecided(`${text}: the observer lost sight of pods from time to time`, hidden);
  }
  const reached = throughout.filter((one) => !isCutOff(one));
  return reached.length > 0
    ? failed(text, reached)
    : undecided(
        `${text}: ${texts(throughout)[0]}, while its peers miss nothing; look for a NetworkPolicy or a route between the observer's node and that pod`,
        hidden,
      );
}

/** The errors of a connection on which no packet came back from the pod. */
const noWay: ReadonlySet<string | null> = new Set([
  'connect-timeout',
  'EHOSTUNREACH',
  'ENETUNREACH',
]);

/**
 * Whether the way to a server may be at fault and not the server. A connection that is refused, or
 * taken and never answered, has reached the pod.
 */
function isCutOff({ wrong }: Violation): boolean {
  return wrong.kind === 'unreachable' && noWay.has(wrong.error);
}

/** The violations that are certain, without those that only mean that nobody could look. */
export function definite(part: Stretch, id: CheckId): readonly Violation[] {
  return ofCheck(part, id).filter(({ code }) => code !== 'UNSEEN' && code !== 'UNKNOWN');
}

/** Shorter standstills explain nothing, ms. */
const leastStillMs = 100;

/** Undecided, because of a machine that stood still where it did. */
export function undecidedFor(
  text: string,
  violations: readonly Violation[],
  stillMs: number,
): Judgement {
  return stillMs < leastStillMs
    ? undecided(text, violations)
    : { ...undecided(`${text}; ${starvedText(stillMs)}`, violations), starved: true };
}

export function isHiding({ code }: Violation): boolean {
  return code === 'RDY' || code === 'UNSEEN' || code === 'UNKNOWN';
}

export function undecided(observed: string, violations: readonly Violation[] = []): Judgement {
  const judgement = { verdict: 'inconclusive', observed, evidence: texts(violations) } as const;
  return violations.length > 0 ? { ...judgement, unanswered: true } : judgement;
}

export function failed(text: string, violations: readonly Violation[]): Judgement {
  const evidence = texts(violations);
  const signs = violations.map(({ wrong }) => wrong);
  return { verdict: 'fail', observed: `${text}: ${evidence[0] ?? ''}`, evidence, signs };
}

function texts(violations: readonly Violation[]): readonly string[] {
  return [...new Set(violations.map(({ wrong }) => wrongText(wrong)))].slice(0, 12);
}
