import type { Span } from '../../model/duration.ts';
import type { CheckId, Finding } from '../../model/verdict/finding.ts';
import type { CheckViolation } from '../../topology/state.ts';
import { violationText } from '../../topology/violation-text/violation-text.ts';
import { type StallEvidence, stallText } from '../guards/host-stalls.ts';
import type { Repairers } from './stall-rules.ts';
import { type ViolationSpan, violationsOfCheck } from './violation-spans.ts';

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
  | 'doubt'
>;

/** By when a check must hold and for how long; times are µs since run start. */
export interface Deadlines {
  readonly baseUs: number;
  readonly deadlineUs: number;
  readonly neededUs: number;
  /** A check that was stable and is then violated for this long in total has failed. */
  readonly relapseUs: number;
  /** Does not count towards a relapse. The deadline already allows for it. */
  readonly stalls: StallEvidence['stalls'];
  /**
   * The deadline without any allowance for stalls. A violation that more time cannot cure is a
   * failure if it is there then and to the end.
   */
  readonly contentUs: number;
  /** What may yet end a violation; left out when that is unknown. */
  readonly repairers?: Repairers;
  /** The run considered the set-up recovered and ran to its end, so it was not cut short. */
  readonly isWatchedOut?: boolean;
  /** The deadline's length as the finding states it, ms. */
  readonly withinMs?: number;
  /** When an upgrade's second step began, from which its recovery is timed. */
  readonly secondStepUs?: number;
  /** The one restart of a server that had returned, from its last answer to its next one. */
  readonly restart?: Span & { readonly pod: string };
}

/**
 * A failure when the check was violated in these periods; inconclusive when it was merely
 * unobserved.
 */
export function judgeViolations(
  id: CheckId,
  spans: readonly ViolationSpan[],
  text: string,
): Judgement {
  const lastViolated = spans.findLast((span) => definiteViolations(span, id).length > 0);
  if (lastViolated) return failed(text, definiteViolations(lastViolated, id));
  const unobserved = spans.flatMap((span) => span.violations.filter(hidesState));
  if (id !== 'topology-converged') {
    return inconclusive(`${text}: not every pod answered`, unobserved);
  }
  if (spans.some(({ blind }) => blind)) {
    return inconclusive(`${text}: the observer could reach no pod at all`, unobserved);
  }
  const [first] = spans;
  const throughout = (first?.violations ?? []).filter(
    ({ code, pod }) =>
      code === 'no-answer' &&
      spans.every((span) => span.violations.some((v) => v.code === 'no-answer' && v.pod === pod)),
  );
  if (throughout.length === 0) {
    return inconclusive(
      `${text}: pods were intermittently unreachable for the observer`,
      unobserved,
    );
  }
  const reached = throughout.filter((one) => !isCutOff(one));
  return reached.length > 0
    ? failed(text, reached)
    : inconclusive(
        `${text}: ${violationTexts(throughout)[0]}, while its peers reach it; look for a NetworkPolicy or a route between the observer's node and that pod`,
        unobserved,
      );
}

/** The errors of a connection on which no packet came back from the pod. */
export const networkErrors: ReadonlySet<string | null> = new Set([
  'connect-timeout',
  'EHOSTUNREACH',
  'ENETUNREACH',
]);

/**
 * Whether the network path to a server may be at fault and not the server. A connection that is
 * refused, or taken and never answered, has reached the pod.
 */
function isCutOff({ violation }: CheckViolation): boolean {
  return violation.kind === 'unreachable' && networkErrors.has(violation.error);
}

/** The violations that are certain, without those that only mean a lack of observation. */
export function definiteViolations(span: ViolationSpan, id: CheckId): readonly CheckViolation[] {
  return violationsOfCheck(span, id).filter(
    ({ code }) => code !== 'no-answer' && code !== 'unobserved',
  );
}

/** Shorter stalls explain nothing, ms. */
const minStallMs = 100;

/** Inconclusive, naming the host stall if there was one. */
export function inconclusiveFor(
  text: string,
  violations: readonly CheckViolation[],
  stallMs: number,
): Judgement {
  return stallMs < minStallMs
    ? {
        ...inconclusive(text, violations),
        doubt: violations.every(hidesState) ? 'unobserved' : 'ambiguous',
      }
    : {
        ...inconclusive(`${text}; ${stallText(stallMs)}`, violations),
        starved: true,
        doubt: 'stall',
      };
}

export function hidesState({ code }: CheckViolation): boolean {
  return code === 'pod-down' || code === 'no-answer' || code === 'unobserved';
}

export function inconclusive(
  observed: string,
  violations: readonly CheckViolation[] = [],
): Judgement {
  const judgement = {
    verdict: 'inconclusive',
    doubt: 'unobserved',
    observed,
    evidence: violationTexts(violations),
  } as const;
  return violations.length > 0 ? { ...judgement, unanswered: true } : judgement;
}

export function failed(text: string, violations: readonly CheckViolation[]): Judgement {
  const evidence = violationTexts(violations);
  const symptoms = violations.map(({ violation }) => violation);
  return { verdict: 'fail', observed: `${text}: ${evidence[0] ?? ''}`, evidence, symptoms };
}

function violationTexts(violations: readonly CheckViolation[]): readonly string[] {
  return [...new Set(violations.map(({ violation }) => violationText(violation)))].slice(0, 12);
}
