/** Both sides of a change, read once. A change holds secrets, so it must not be printed. */

import type { LintSource } from '../lint/lint.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Plan } from '../model/plan.ts';
import type { PlanSource } from '../plan/plan-source.ts';
import type { Source } from '../source/source.ts';
import type { NewImages } from '../source/upgrade/image-changes.ts';
import type { ChangedRoutes } from './compare/changed-routes.ts';
import type { RenderEdits } from './compare/render-edits.ts';

export interface Side {
  /** With paths from the side's own root. */
  readonly plan: Plan;
  /** The plan file and the flags that gave the plan. */
  readonly settings: PlanSource;
  readonly source: Source;
  readonly forLint: LintSource;
}

interface Outcome {
  /** Null only when nothing that a run reads differs from the base. */
  readonly whyRun: string | null;
  readonly from: BaseSetup | Skip;
  /** What changes, if no run could tell that from the base. */
  readonly harmless?: string;
  /** Only where a side has `setup.render`. */
  readonly edits?: RenderEdits;
  /** Whether watched files change while the rendering of Redis does not. */
  readonly isUnfollowed?: boolean;
  /** The changed files that production applies and a run does not. */
  readonly unappliedEdits?: readonly string[];
  /** The images that only the pull request has. */
  readonly newImages?: NewImages;
  /** The fields by which the plan may be weaker than the base's. */
  readonly weakened?: readonly string[];
  /** Two renderings of a changed set-up, which differ in what a chart draws anew. */
  readonly renderings?: readonly [readonly KubeObject[], readonly KubeObject[]];
}

export interface ComparedChange extends Outcome {
  readonly head: Side;
  readonly base: Side;
  readonly routes: ChangedRoutes;
}

interface UncomparedChange extends Outcome {
  readonly head: Side | { readonly error: unknown };
  readonly base: null;
  readonly from: Skip;
}

export type Change = ComparedChange | UncomparedChange;

export interface BaseSetup {
  /** The images that the pull request no longer uses. */
  readonly droppedImages: readonly string[];
  /** The images for which the embedded provider has no stand-in. */
  readonly imagesForKind: readonly string[];
  /** Whether the change reaches a template that reads the cluster or the release's history. */
  readonly needsHelm: boolean;
}

/** Why the upgrade is skipped. The level is `warning` if a change may go untested. */
export interface Skip {
  readonly level: 'notice' | 'warning';
  readonly why: string;
}
