import { podTemplatePath } from '../../kube/pod-template.ts';
import { below } from '../../kube/resolved/origin.ts';
import { asList, asMap, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { matchesSelector } from '../../model/kube/label-selector.ts';
import type { BudgetGoal, Goal, SpreadGoal, ValueGoal } from '../../remedy/goal.ts';
import { preferApart } from '../../remedy/pod.ts';
import { namespacesIn, type Server } from '../../source/server/server.ts';
import { readValue } from './fields.ts';
import { type Reading, stateOf } from './reading.ts';

export function readSpread(
  { server, topologyKey }: SpreadGoal,
  { container, labels }: Server,
): Reading {
  const { pod, podOrigin } = container;
  const { path, value: item } = preferApart(topologyKey, server.labels);
  const constraints = asList(pod.topologySpreadConstraints).map(asMap);
  const isMet = [
    ...constraints.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === 'ScheduleAnyway'),
    ...asList(valueAt(pod, path)).map((one) => asMap(asMap(one).podAffinityTerm)),
  ].some((one) => one.topologyKey === topologyKey && matchesSelector(one.labelSelector, labels));
  const origin = below(podOrigin, ...path);
  return {
    state: stateOf(isMet),
    edits: [{ kind: 'append', origin, item }],
    mayChange: [origin, below(podOrigin, 'topologySpreadConstraints')],
  };
}

export function readBudget(
  { object }: BudgetGoal,
  { workload, labels, replicas }: Server,
  objects: readonly KubeObject[],
): Reading {
  const namespaceOf = namespacesIn(objects);
  const near = objects.filter((one) => namespaceOf(one) === namespaceOf(workload));
  const budgets = near.filter(({ kind }) => kind === object.kind);
  const covers = ({ spec }: KubeObject, pod: JsonMap) => matchesSelector(asMap(spec).selector, pod);
  const own = budgets.filter((one) => covers(one, labels));
  const { maxUnavailable = null, minAvailable = null } = asMap(own[0]?.spec);
  const letsOneGo =
    minAvailable === null
      ? maxUnavailable === 1
      : maxUnavailable === null && minAvailable === Number(replicas) - 1;
  // A pod with two budgets cannot be evicted at all.
  const overlaps = near.some((one) => {
    const path = podTemplatePath(one);
    const pod = path && asMap(valueAt(one, [...path, 'metadata', 'labels']));
    return pod && covers(object, pod) && budgets.some((other) => covers(other, pod));
  });
  const isTaken = budgets.some(({ metadata }) => metadata.name === object.metadata.name);
  return {
    state: stateOf(own.length === 1 && letsOneGo),
    edits: overlaps || isTaken ? null : [{ kind: 'create', object, beside: workload }],
    mayChange: own.map((one) => ({ object: one, path: [] })),
  };
}

/** Whether a goal sets how many pods an existing budget lets go. */
export function limitsBudget(goal: Goal): boolean {
  return (
    goal.kind === 'value' &&
    goal.object.kind === 'PodDisruptionBudget' &&
    goal.path.join() === 'spec,maxUnavailable' &&
    goal.value !== undefined
  );
}

/** The API server refuses a budget with both numbers, so one edit has to exchange them. */
export function readBudgetLimit(goal: ValueGoal, budget: KubeObject): Reading {
  const other = { ...goal, path: ['spec', 'minAvailable'], value: undefined };
  const both = [goal, other].map((one) => readValue(one, budget));
  return {
    state: stateOf(both.every(({ state }) => state === 'met')),
    edits: both.flatMap(({ edits }) => edits ?? []),
    mayChange: both.flatMap(({ mayChange }) => mayChange),
  };
}
