/** Tells the workloads that a change is meant for from those that it would only happen to reach. */
import { objectName } from '../kube/manifest-source.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Goal } from '../remedy/goal.ts';
import type { Correction, Proposal } from '../remedy/remedy.ts';
import { serversOf } from '../source/server/server.ts';
import type { Source } from '../source/source.ts';
import { holds, objectFor, readGoal } from './goals/read-goal.ts';
import { type Reach, reachOf } from './reach.ts';
import { fieldOf } from './side-effects.ts';

/** One goal of a proposal, and what else is proposed for these objects. */
export interface Purpose {
  readonly proposal: Proposal;
  readonly goal: Goal;
  /** A function, because it runs lint and few changes reach a second workload. */
  proposals(): readonly Proposal[];
}

export interface Impact extends Omit<Reach, 'affected'> {
  /** The affected workloads for which nothing proposes this change. */
  readonly bystanders: readonly KubeObject[];
  /** The proposals for other workloads that the change meets, wholly or in part. */
  readonly shared: readonly Proposal[];
}

export function impactOf(
  { proposal, goal, proposals }: Purpose,
  before: Source,
  after: Source,
  random: ReadonlySet<string>,
): Impact {
  // A random word in a file that the goal may edit would hide that edit.
  const editable = (random.size > 0 ? readGoal(goal, before.objects).mayChange : [])
    .filter(({ object }) => object.kind === 'ConfigMap')
    .map(fieldOf);
  const ignored = new Set([...random].filter((field) => !editable.includes(field)));
  const { affected, restarted, changesSecret } = reachOf(before, after, ignored);
  const isOther = (workload: KubeObject): boolean => !isFor(workload, proposal, goal, after);
  const others = affected.filter(isOther);
  const candidates = others.length > 0 ? [proposal, ...proposals()] : [];
  const asking = others.map((workload) =>
    candidates.find((one) =>
      patchableGoals(one)
        .flat()
        .some(
          (own) => isFor(workload, one, own, after) && !holds(own, before) && holds(own, after),
        ),
    ),
  );
  return {
    bystanders: others.filter((_, at) => asking[at] === undefined),
    shared: asking.flatMap((one) => (one === undefined || one === proposal ? [] : one)),
    restarted: restarted.filter(isOther),
    changesSecret,
  };
}

/** The goals of each of a proposal's corrections; none if the owner has to decide. */
export function patchableGoals({ correction }: Proposal): readonly (readonly Goal[])[] {
  if (correction.question !== undefined) return [];
  const all: (readonly Goal[])[] = [];
  for (let one: Correction | undefined = correction; one; one = one.otherwise)
    if (one.question === undefined && one.goals?.length) all.push(one.goals);
  return all;
}

function isFor(workload: KubeObject, proposal: Proposal, goal: Goal, { objects }: Source): boolean {
  if ('server' in goal) return objectFor(goal.server.workload, objects) === workload;
  const object = objectFor(goal.object, objects);
  if (object === workload) return true;
  // A finding about a budget is about all the servers that it is to cover.
  if (object?.kind === 'PodDisruptionBudget')
    return serversOf(objects).some((server) => server.workload === workload);
  const namespaces = new Set([object, workload].flatMap((one) => one?.metadata.namespace ?? []));
  const isNamed = workload.metadata.name === proposal.workload && objects.includes(workload);
  return isNamed && namespaces.size < 2;
}

export function sharingQuestion(bystanders: readonly KubeObject[]): string {
  const names = [...new Set(bystanders.map(objectName))].join(', ');
  return `The change would also reach ${names}. Is it meant to apply there too?`;
}
