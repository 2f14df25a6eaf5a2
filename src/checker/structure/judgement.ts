import type { CheckId, Finding } from '../../model/finding.ts';
import type { CheckViolation } from '../../topology/state.ts';
import { violationText } from '../../topology/violation-text/violation-text.ts';
import { type StallEvidence, stallText } from '../guards/host-stalls.ts';
import { ofCheck, type ViolationSpan } from './violation-spans.ts';

export type Judgement = Pick<
  Finding,
  | 'verdict'
  | 'observed'
  | 'evidence'
  | 'symptoms'
  | 'note'
  | 'risks'
  | 'contradiction'
  | 'unanswered'
  | 'starved'
>;

/** By when a check must be green and for how long; times are µs since run start. */
export interface Deadlines {
  readonly baseUs: number;
  readonly deadlineUs: number;
  readonly neededUs: number;
  /**
   * A check that was green for long enough and is then violated for this long in total has failed.
   */
  readonly relapseUs: number;
  /** Does not count towards a relapse. The deadline already allows for it. */
  readonly stalls: StallEvidence['stalls'];
  /**
   * The deadline without any allowance for stalls. What a pod says about itself does not
   * become right by waiting, so it is a failure if it is still wrong then and to the end.
   */
  readonly contentUs: number;
  /** The run took the set-up for recovered and went on to its end, so it was not cut short. */
  readonly isWatchedOut?: boolean;
}

/** Violations that waiting does not mend: a pod's own address or node id. */
export const content: ReadonlySet<CheckViolation['code']> = new Set(['SELF', 'ID']);

/**
 * A failure when the check was violated in these periods; inconclusive when it could only not be
 * seen.
 */
export function judgeViolations(
  id: CheckId,
  parts: readonly ViolationSpan[],
  text: string,
): Judgement {
  const red = parts.findLast((part) => definite(part, id).length > 0);
  if (red) return failed(text, definite(red, id));
  const hidden = parts.flatMap((part) => part.violations.filter(isHiding));
  if (id !== 'topology-converged') {
    return inconclusive(`${text}: not every pod could be asked`, hidden);
  }
  if (parts.some(({ blind }) => blind)) {
    return inconclusive(`${text}: the observer could reach no pod at all`, hidden);
  }
  const [first] = parts;
  const throughout = (first?.violations ?? []).filter(
    ({ code, pod }) =>
      code === 'UNSEEN' &&
      parts.every((part) => part.violations.some((v) => v.code === 'UNSEEN' && v.pod === pod)),
  );
  if (throughout.length === 0) {
    return inconclusive(`${text}: the observer lost sight of pods from time to time`, hidden);
  }
  const reached = throughout.filter((one) => !isCutOff(one));
  return reached.length > 0
    ? failed(text, reached)
    : inconclusive(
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
function isCutOff({ wrong }: CheckViolation): boolean {
  return wrong.kind === 'unreachable' && noWay.has(wrong.error);
}

/** The violations that are certain, without those that only mean that nobody could look. */
export function definite(part: ViolationSpan, id: CheckId): readonly CheckViolation[] {
  return ofCheck(part, id).filter(({ code }) => code !== 'UNSEEN' && code !== 'UNKNOWN');
}

/** Shorter stalls explain nothing, ms. */
const leastStillMs = 100;

/** Undecided, because of a machine that stood still where it did. */
export function inconclusiveFor(
  text: string,
  violations: readonly CheckViolation[],
  stillMs: number,
): Judgement {
  return stillMs < leastStillMs
    ? inconclusive(text, violations)
    : { ...inconclusive(`${text}; ${stallText(stillMs)}`, violations), starved: true };
}

export function isHiding({ code }: CheckViolation): boolean {
  return code === 'RDY' || code === 'UNSEEN' || code === 'UNKNOWN';
}

export function inconclusive(
  observed: string,
  violations: readonly CheckViolation[] = [],
): Judgement {
  const judgement = { verdict: 'inconclusive', observed, evidence: texts(violations) } as const;
  return violations.length > 0 ? { ...judgement, unanswered: true } : judgement;
}

export function failed(text: string, violations: readonly CheckViolation[]): Judgement {
  const evidence = texts(violations);
  const symptoms = violations.map(({ wrong }) => wrong);
  return { verdict: 'fail', observed: `${text}: ${evidence[0] ?? ''}`, evidence, symptoms };
}

function texts(violations: readonly CheckViolation[]): readonly string[] {
  return [...new Set(violations.map(({ wrong }) => violationText(wrong)))].slice(0, 12);
}
