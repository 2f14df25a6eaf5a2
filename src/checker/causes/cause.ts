import type { CheckId, Diagnostic } from '../../model/verdict/finding.ts';
import type { Symptom } from '../../model/verdict/symptom.ts';
import type { Advice } from '../fixes/advice.ts';
import type { CauseContext } from './context.ts';

/** One entry of the catalogue. Texts have no final period. */
export type Cause = CauseBody & (Shown | Guess);

/** The evidence shows the defect that the fix corrects. */
interface Shown {
  /** That evidence, in words. */
  readonly shownBy: string;
  /** For a run with only a part of that evidence: what would decide. The cause is then a guess. */
  doubt?(context: CauseContext): string | null;
}

/** Another defect could leave the same evidence. */
interface Guess {
  readonly suggestedBy: string;
  /** Completes "To decide, …". */
  readonly toDecide: string;
}

interface CauseBody {
  /** Kebab-case. Reports store the id, so it never changes. */
  readonly id: string;
  /** The checks whose failure this cause can explain. */
  readonly checks: readonly CheckId[];
  /** What went wrong, claiming no more than the evidence shows. */
  readonly explanation: string;
  /** Replaces the failed check's headline, where that would name only a consequence. */
  readonly headline?: string;
  /**
   * Whether the evidence is there. A string is a match too: a sentence with this run's details.
   * Left out for a cause that `causesOfLoss` chooses, whose sentence is its `detail`.
   */
  matches?: Matcher;
  detail?(context: CauseContext): string | null;
  /** The evidence of a match that no pod's state shows. It leads the finding's diagnostics. */
  seen?(context: CauseContext, symptoms: readonly Symptom[]): readonly Diagnostic[];
  /** The one container that the cause is about, where another may fail for a reason of its own. */
  server?(
    context: CauseContext,
  ): { readonly workload: string; readonly container: string } | undefined;
  /** What to change, whatever else the evidence says. The docs and `explain` show it. */
  readonly fix: Advice;
  /** The fix without the remedies that this run's evidence rules out; null when it rules out none. */
  narrow?(context: CauseContext, fix: Advice, symptoms: readonly Symptom[]): Advice | null;
}

export type Matcher = (symptoms: readonly Symptom[], context: CauseContext) => boolean | string;

/** The checks that fail when Redis does not serve the app, whatever the reason. */
export const checksOfService = [
  'outage-within-budget',
  'probe-recovers',
  'work-resumes',
  'app-consumers-resume',
] as const satisfies readonly CheckId[];

/** The checks that fail when a set-up with Sentinels does not recover. */
export const checksOfSentinels = [
  'topology-converged',
  'replication-restored',
  'single-master',
  'sentinels-agree',
  'no-ghosts',
  'endpoint-follows-master',
] as const satisfies readonly CheckId[];

export function symptomsOfKind<T extends Symptom, K extends T['kind']>(
  symptoms: readonly T[],
  kind: K,
): readonly (T & { readonly kind: K })[] {
  return symptoms.filter((symptom): symptom is T & { readonly kind: K } => symptom.kind === kind);
}

export function has(symptoms: readonly Symptom[], ...kinds: readonly Symptom['kind'][]): boolean {
  return symptoms.some(({ kind }) => kinds.includes(kind));
}

/** Matches any symptom of these kinds. */
export function anySymptom(...kinds: readonly Symptom['kind'][]): Matcher {
  return (symptoms) => has(symptoms, ...kinds);
}

/** Matches the first symptom, which is the one that the finding reports. */
export function firstSymptom(kind: Symptom['kind']): Matcher {
  return ([symptom]) => symptom?.kind === kind;
}

/** The symptoms of all checks of the same fault and of the whole run. */
export function relatedSymptoms({ findings }: CauseContext): readonly Symptom[] {
  return findings.flatMap(({ symptoms = [] }) => symptoms);
}

export function hasFailed({ findings }: CauseContext, check: CheckId): boolean {
  return findings.some(({ id, verdict }) => id === check && verdict === 'fail');
}
