import type { ServerFacts } from '../model/server-facts.ts';
import type { SettingFinding } from '../model/setting-rules.ts';
import type { Snippet } from '../model/verdict/fix.ts';
import type { Goal } from './goal.ts';

/** The set-up that a remedy is written for. */
export interface OwnSetup {
  /** The server or Sentinel that has the defect. */
  readonly server: ServerFacts;
  /** All servers and Sentinels of the set-up. */
  readonly servers: readonly ServerFacts[];
  /** The workloads of the fault's victims. */
  readonly victimWorkloads: readonly string[];
  readonly outageBudgetMs: number | null;
}

/** Why a change cannot simply be rolled out. Texts have no final period. */
export interface Hazard {
  /**
   * Decides which migration fits. `pod-replaced`: the files stay, but the old pod may not save.
   * No tested procedure covers `other`.
   */
  readonly kind:
    | 'files-left-behind'
    | 'pod-replaced'
    | 'append-only'
    | 'immutable-field'
    | 'new-password'
    | 'pods-go-together'
    | 'other';
  readonly reason: string;
  /** What is known to go wrong, for an owner who has to plan the steps. */
  readonly trap?: string;
}

/** A remedy, written for one server. */
export interface Correction {
  /** A patch meets all goals or none. Without goals, there is nothing to patch. */
  readonly goals?: readonly Goal[];
  /** What the manifests have already, so that the change is no advice: `the right maxclients`. */
  readonly inForce?: string;
  /** The directives behind `inForce`, which a run may have seen with other values. */
  readonly lines?: readonly string[];
  /** The manifests show too little for goals, so the fix has the remedy's example. */
  readonly showsExample?: true;
  /** What the goals change, where the remedy's title does not say it. */
  readonly title?: string;
  /** Replaces the fix's summary. */
  readonly summary?: string;
  /** Is added to the fix's summary. */
  readonly caveat?: string;
  readonly migration?: Hazard;
  /** What only the owner can decide. The goals then give the snippet and its place, and are not patched. */
  readonly question?: string;
  /** A question, unless a run failed for this mistake: the run with the patch then answers it. */
  readonly doubt?: string;
  /** The next best correction, for files in which these goals cannot be met. */
  readonly otherwise?: Correction;
}

export interface RemedyName {
  /** Kebab-case. Reports store the id, so it never changes. */
  readonly id: string;
  /** What the remedy changes: one imperative sentence without a final period. */
  readonly title: string;
}

/** How to correct a mistake. Yields no goals for a server without that mistake. */
export interface Remedy extends RemedyName {
  /** For `explain`, and for a set-up whose manifests show too little. */
  readonly example: Snippet;
  /** The change works only if the Sentinels know the master. */
  readonly asksSentinels?: true;
  /** Null where the manifests show too little. */
  write(setup: OwnSetup): Correction | null;
}

export function remedy(name: RemedyName, example: Snippet, write: Remedy['write']): Remedy {
  return { ...name, example, write };
}

export function isRemedy(value: unknown): value is Remedy {
  return typeof value === 'object' && value !== null && 'id' in value && 'write' in value;
}

/** Puts a server that the finding names first. If the remedy can correct no such server, drops the others. */
export function namedFirst(
  { write }: Remedy,
  named: readonly OwnSetup[],
  all: readonly OwnSetup[],
): readonly OwnSetup[] {
  const first = named.find((setup) => {
    const { goals = [], question } = write(setup) ?? {};
    return goals.length > 0 && question === undefined;
  });
  return first ? [first, ...all.filter(({ server }) => server !== first.server)] : named;
}

/** A correction with the finding that asks for it. */
export interface Proposal {
  readonly source: 'lint' | 'cause' | 'warning';
  /** The id of the lint rule, cause or warning. */
  readonly id: string;
  /** Lint's finding is an error. */
  readonly isError?: boolean;
  /** What is wrong, as the finding says it. */
  readonly reason: string;
  /** The name of the server's workload. */
  readonly workload: string;
  /** The server's container, for a finding of lint. */
  readonly container?: string;
  /** What the proposal changes, unless the correction has a title of its own. */
  readonly title: string;
  readonly correction: Correction;
}

/** A goal may quote a secret, so a run records the finding without its proposal. */
export interface ProposedFinding extends SettingFinding {
  readonly proposal: Proposal | null;
}

/** Both at once. `also` adds the second correction to the fix's summary. */
export function together(main: Correction, second: Correction, also: string): Correction {
  if (!second.goals?.length) return main;
  return {
    ...(second.question && { question: second.question }),
    ...main,
    goals: [...(main.goals ?? []), ...second.goals],
    caveat: main.caveat ? `${also}; ${main.caveat}` : also,
    ...(main.otherwise && { otherwise: together(main.otherwise, second, also) }),
  };
}

export const nothingToChange: Correction = {};
