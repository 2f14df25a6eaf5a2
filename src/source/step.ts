import type { Release } from '../kube/helm/release.ts';
import type { HiddenChanges } from '../model/event/fault.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { AwaitedObject } from '../model/plan.ts';
import type { RenderedChart } from './render/chart.ts';

/** A step of the plan, ready to be carried out. */
export interface PreparedStep {
  /** The name in messages: `step 1 (operator.yaml)`. */
  readonly called: string;
  /** The step's own, or the run's. */
  readonly namespace: string;
  readonly objects: readonly KubeObject[];
  /** The same with the images that the user's files name. */
  readonly unmapped: readonly KubeObject[];
  /** The chart that some or all of the objects are from. */
  readonly chart?: StepChart;
  readonly command: string | null;
  readonly waitFor: readonly AwaitedObject[];
}

/** The chart of a step, or of the set-up. */
export interface StepChart {
  readonly rendered: RenderedChart;
  readonly namespace: string;
  /** With `--only-redis`: filters the chart's objects after Helm has rendered the chart again. */
  readonly select?: (live: RenderedChart) => RenderedChart;
  /** Gives objects the run's labels and images. */
  readonly finish: (objects: readonly KubeObject[]) => readonly KubeObject[];
}

/** A step of the plan, or the set-up itself, on both sides of an upgrade. */
export interface StepChange {
  readonly old: PreparedStep;
  readonly next: PreparedStep;
}

/** An upgrade whose servers an operator rolls. */
export interface OperatorChange {
  /** Only the steps that differ, in their order. */
  readonly steps: readonly StepChange[];
  /** All that the new set-up and its steps declare. */
  readonly next: {
    readonly objects: readonly KubeObject[];
    readonly leftOut?: readonly KubeObject[];
    readonly releases?: readonly Release[];
  };
  readonly hidden: HiddenChanges;
}
