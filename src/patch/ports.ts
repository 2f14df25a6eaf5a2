/** The interfaces between the patch engine, its writers and its callers. */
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
  /** Replaces the set of changed files, so passing an earlier `texts` undoes later edits. */
  keep(texts: Texts): void;
  /** Compares the kept edits, plus `trial`, with the user's files as they were copied. */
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
  /** Another goal of the correction edits a shared base, which must not get half a correction. */
  readonly prefersBase?: boolean;
}

/** One way in which the files might meet a goal. */
export interface Candidate {
  /** Only the files that the candidate changes. */
  readonly texts: Texts;
  readonly place: Place;
  /** The line that the user wrote for the field, where `place` may be a patch of it. */
  readonly fieldPlace?: Place;
  /** The other overlays that an edit of a shared base reaches. */
  readonly untestedOverlays?: readonly string[];
  /** What to paste at `place`, if the remedy's own snippet does not fit there. */
  readonly snippet?: Snippet;
  /** Effects that the user should know of and that the rendered objects do not show. */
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
  /** Lint's proposals. If a change causes new findings, their proposals are applied with it. */
  followUps(objects: readonly KubeObject[]): readonly Proposal[];
  readonly redact: Redact;
  /** Called before each of `proposals` is attempted, also one that then needs no edit. */
  onProposal?(proposal: Proposal): void;
}

export interface MadeChange {
  /** The proposal behind this change, then any other proposals that the change resolves. */
  readonly proposals: readonly [Proposal, ...Proposal[]];
  /** The first proposal's correction, or a fallback from its `otherwise`. */
  readonly correction: Correction;
  /** In the user's own files. */
  readonly written: readonly Omit<Candidate, 'texts' | 'sideEffects'>[];
  /**
   * One line each for other changes to the servers' workloads, other pods that restart, and
   * overlays that the change misses or reaches untested.
   */
  readonly sideEffects: readonly string[];
}

export interface LeftProposal {
  readonly proposal: Proposal;
  /** The owner's question, or why no writer served. */
  readonly reason: string;
}

export interface PatchResult {
  /** The changes that this call applied to the draft. */
  readonly changes: readonly MadeChange[];
  readonly left: readonly LeftProposal[];
  /** What the draft renders now. */
  readonly source: Source;
  /** All that the draft has kept, for `git apply`; empty without a change. */
  readonly diff: string;
  /** The files of the diff, from the root of their repository. */
  readonly files: readonly string[];
}
