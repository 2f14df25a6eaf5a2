/** What a remedy wants of the rendered objects. A goal says nothing of files, and holds no secret. */
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { ServerFacts } from '../model/server-facts.ts';
import type { YamlPath } from '../model/yaml/document.ts';
import type { ScriptGoal } from './script-goal.ts';

export type Goal =
  | SettingGoal
  | FieldGoal
  | ClaimGoal
  | StatefulSetGoal
  | SpreadGoal
  | BudgetGoal
  | PeersGoal
  | ValueGoal
  | LineGoal
  | ScriptGoal;

interface OfServer {
  /**
   * The facts when the remedy was written. The workload and container names identify the server.
   */
  readonly server: ServerFacts;
}

/** A variable of the container. */
export interface Variable {
  readonly name: string;
  /**
   * The downward API field for the variable, such as `status.podIP`; null if the container already
   * defines the variable.
   */
  readonly fieldPath: string | null;
}

/** Stands in a setting's value for the variable that is given with it. */
export const variableMark = '\u0000';

/** A directive is in force. */
export interface SettingGoal extends OfServer {
  readonly kind: 'setting';
  /** `appendonly`, `sentinel down-after-milliseconds` */
  readonly name: string;
  /** The rest of the directive's line: `yes`, `mymaster 5000`. */
  readonly value: string;
  readonly variable?: Variable;
}

/** A field has exactly this value; with `entry`, it is a list that has this item. */
export interface FieldGoal extends OfServer {
  readonly kind: 'field' | 'entry';
  /** `pod` and `workload` mean their `spec`. */
  readonly of: 'container' | 'pod' | 'workload';
  /** Another container of the pod than the server's. */
  readonly container?: string;
  readonly path: readonly string[];
  readonly value: unknown;
  /** Accepts another way to the same end, such as a chart's own startup probe. */
  isAlsoMet?(now: ServerFacts): boolean;
}

/** The folder is on a claim. */
export interface ClaimGoal extends OfServer {
  readonly kind: 'claim';
  readonly folder: string;
  /** The volume's name, where the writer can choose it. */
  readonly name: string;
  /** What a new claim requests; null where the pod has this claim, and only its mount is missing. */
  readonly size: string | null;
  /** Nothing needs the claim where it is mounted now. */
  readonly movesMount?: true;
}

/** A StatefulSet of the same name runs the pods of this Deployment. */
export interface StatefulSetGoal extends OfServer {
  readonly kind: 'stateful-set';
}

/** The pods prefer to be apart, by a spread constraint or an anti-affinity that binds nothing. */
export interface SpreadGoal extends OfServer {
  readonly kind: 'spread';
  readonly topologyKey: string;
}

/** Exactly one PodDisruptionBudget covers the pods, and lets one go at a time. */
export interface BudgetGoal extends OfServer {
  readonly kind: 'budget';
  /** The budget to add, where the writer can choose it. */
  readonly object: KubeObject;
}

/** No NetworkPolicy of the server's pods blocks a link to or from these servers. */
interface PeersGoal extends OfServer {
  readonly kind: 'peers';
  readonly peers: readonly ServerFacts[];
}

export interface ObjectRef {
  readonly kind: string;
  readonly name: string;
  readonly namespace: string | null;
}

export function refTo({ kind, metadata }: KubeObject): ObjectRef {
  return { kind, name: metadata.name, namespace: metadata.namespace ?? null };
}

/** A path of any object has this value; with undefined, it is absent. */
export interface ValueGoal {
  readonly kind: 'value';
  readonly object: ObjectRef;
  readonly path: YamlPath;
  readonly value: unknown;
}

/** A text has other lines in place of one. Only this goal may quote a secret. */
export interface LineGoal {
  readonly kind: 'line';
  readonly object: ObjectRef;
  readonly path: YamlPath;
  readonly from: string;
  readonly to: readonly string[];
}
