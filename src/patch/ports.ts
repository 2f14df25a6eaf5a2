/** What the engine, its writers and its callers know of each other. */
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Plan } from '../model/plan.ts';
import type { Place, Snippet } from '../model/verdict/fix.ts';
import type { Redact } from '../redact/redact.ts';
import type { Goal } from '../remedy/goal.ts';
import type { Correction, Proposal } from '../remedy/remedy.ts';
import type { Source } from '../source/source.ts';
import type { ObjectEdit } from './edits.ts';

/** The whole text of each changed or new file, by its path in the draft. It may contain secrets. */
export type Texts = ReadonlyMap<string, string>;

export interface FileChange {
  /** From the root of the repository. */
  readonly path: string;
  /** Null for a new file. */
  readonly before: string | null;
  readonly after: string;
}

/** A private copy of the files that a plan reads. Every path here and in its objects is the copy's. */
export interface Draft {
  /** The user's plan on the copy, which a run can take. */
  readonly plan: Plan;
  /** The real path of the user's repository, or without Git the working folder. */
  readonly root: string;
  /** What has been kept so far. */
  readonly texts: Texts;
  /** Null for a file that is absent or must not be edited: encrypted, downloaded, outside the repository. */
  read(path: string): string | null;
  /** Why a file must not be edited, such as `is encrypted`; null if it may be. */
  whyReadOnly(path: string): string | null;
  /** The objects with `trial` on top of what is kept; null when they are refused. Keeps nothing. Equal arguments share a rendering. */
  render(
    trial?: Texts,
    setup?: Partial<Plan['setup'] & { namespace: string }>,
  ): Promise<Source | null>;
  /** Makes exactly these the changed files, so that an earlier `texts` undoes what came after it. */
  keep(texts: Texts): void;
  /** What is kept, with `trial` on top, against the user's files as they were copied. */
  changes(trial?: Texts): readonly FileChange[];
  /** The real path of the user's own file for a path of the copy. */
  originalOf(path: string): string;
  remove(): void;
}

export interface WriterTask {
  readonly draft: Draft;
  /** What the draft renders now. */
  readonly source: Source;
  readonly goal: Goal;
  /** The edits of `source.objects` that meet the goal; null where none is known, as for a hidden setting. */
  readonly edits: readonly ObjectEdit[] | null;
}

/** One way in which the files might meet a goal. */
export interface Candidate {
  /** Only the files that it changes. */
  readonly texts: Texts;
  readonly place: Place;
  /** What to paste at that place, where the remedy's own snippet does not fit it. */
  readonly snippet?: Snippet;
  /** What the owner should know of it that the rendered objects do not show. */
  readonly sideEffects?: readonly string[];
}

/** Yields the best candidate first, and none for files of another form. The engine renders and judges. */
export type Writer = (task: WriterTask) => AsyncIterable<Candidate> | Iterable<Candidate>;

export interface PatchInput {
  readonly draft: Draft;
  readonly proposals: readonly Proposal[];
  /** The changes of earlier calls on this draft, whose goals must stay met. */
  readonly earlier: readonly MadeChange[];
  /** A key for each thing that lint objects to or cannot read. A change may add none. */
  findings(objects: readonly KubeObject[]): ReadonlySet<string>;
  /** Lint's proposals. Those for the findings that a change brings are made together with it. */
  followUps(objects: readonly KubeObject[]): readonly Proposal[];
  readonly redact: Redact;
  /** Called before each of `proposals` is attempted, also one that then needs no edit. */
  onProposal?(proposal: Proposal): void;
}

export interface MadeChange {
  /** The one that it was made for, and then those that it settles too. */
  readonly proposals: readonly [Proposal, ...Proposal[]];
  /** That of the first proposal, or one of its `otherwise`. */
  readonly correction: Correction;
  /** In the user's own files. */
  readonly written: readonly Omit<Candidate, 'texts' | 'sideEffects'>[];
  /** What else it changes in the servers' workloads, which other pods it restarts and which overlays it misses, one line each. */
  readonly sideEffects: readonly string[];
}

export interface LeftProposal {
  readonly proposal: Proposal;
  /** The owner's question, or why no writer served. */
  readonly reason: string;
}

export interface PatchResult {
  /** Those of this call. The draft has kept them. */
  readonly changes: readonly MadeChange[];
  readonly left: readonly LeftProposal[];
  /** What the draft renders now. */
  readonly source: Source;
  /** All that the draft has kept, for `git apply`; empty without a change. */
  readonly diff: string;
  /** The files of the diff, from the root of their repository. */
  readonly files: readonly string[];
}
