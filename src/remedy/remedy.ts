import type { Anchor } from '../model/event/places.ts';
import type { ServerFacts } from '../model/server-facts.ts';
import type { Snippet } from '../model/verdict/fix.ts';
import type { Goal } from './goal.ts';

/** The set-up that a remedy is written for. */
export interface OwnSetup {
  /** The server or Sentinel that has the defect. */
  readonly server: ServerFacts;
  /** All servers and Sentinels of its set-up. */
  readonly servers: readonly ServerFacts[];
  /** The workloads of the fault's victims. */
  readonly victimWorkloads: readonly string[];
  readonly outageBudgetMs: number | null;
}

/** Where a snippet goes. The workload itself is the last anchor. */
export interface Destination {
  readonly workload: string;
  readonly at: readonly Anchor[];
}

/** It has a destination if the set-up decides its form, so that the catalogue cannot know it. */
export interface PlacedSnippet extends Snippet {
  readonly destination?: Destination;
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
    | 'other';
  readonly reason: string;
  /** What is known to go wrong, for an owner who has to plan the steps. */
  readonly trap?: string;
}

/** A remedy, written for one server. */
export interface Correction {
  /** A patch meets all of them or none. Without any, there is nothing to patch. */
  readonly goals?: readonly Goal[];
  /** The goals as text to paste; null where the set-up has all that it would propose. */
  readonly snippet: PlacedSnippet | null;
  /** What the goals change, where the remedy's title does not say it. */
  readonly title?: string;
  /** Replaces the fix's summary. */
  readonly summary?: string;
  /** Is added to the fix's summary. */
  readonly caveat?: string;
  readonly migration?: Hazard;
  /** What only the owner can decide. The goals then serve to find the place, and are not patched. */
  readonly question?: string;
  /** A question, unless a run failed for this mistake: the run with the patch then answers it. */
  readonly doubt?: string;
  /** The next best correction, for files in which these goals cannot be met. */
  readonly otherwise?: Correction;
}

/** An example, and how to write it for a set-up; null where the manifests show too little for that. */
export interface Template extends Snippet {
  write(setup: OwnSetup): Correction | null;
}

export function template(example: Snippet, write: Template['write']): Template {
  return { ...example, write };
}

export interface RemedyName {
  /** Kebab-case. Reports store it, so it never changes. */
  readonly id: string;
  /** What it changes: one imperative sentence without a final period. */
  readonly title: string;
}

/** The one correction of a mistake. It has no goals for a server without that mistake. */
export interface Remedy extends Template, RemedyName {}

export function remedy(name: RemedyName, example: Snippet, write: Template['write']): Remedy {
  return { ...name, ...example, write };
}

export function isRemedy(value: unknown): value is Remedy {
  return typeof value === 'object' && value !== null && 'id' in value && 'write' in value;
}

/** A correction with the finding that asks for it. */
export interface Proposal {
  readonly source: 'lint' | 'cause' | 'warning';
  /** Of the lint rule, the cause or the warning. */
  readonly id: string;
  /** Lint's finding is an error. */
  readonly isError?: boolean;
  /** What is wrong, as the finding says it. */
  readonly reason: string;
  /** The name of the server's workload. */
  readonly workload: string;
  /** What it changes, unless the correction has a title of its own. */
  readonly title: string;
  readonly correction: Correction;
}

/** Both at once. Only one snippet can be shown, so `also` says in words what the second one does. */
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

export function written(snippet: Snippet | null): Correction | null {
  return snippet && { snippet };
}

export const nothingToPaste: Correction = { snippet: null };
