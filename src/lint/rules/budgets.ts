/** Disruption budgets that each look careful, and still let every copy of some keys be evicted. */

import { stringify } from 'yaml';
import type { Origin } from '../../kube/resolved/origin.ts';
import { cachedByObject, groupByEach, sum } from '../../model/collections.ts';
import { asMap, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { matchesSelector } from '../../model/kube/label-selector.ts';
import { replicasOf } from '../../model/kube/workload.ts';
import { yaml } from '../../model/verdict/fix.ts';
import { type Reached, reachedBy } from '../../source/parts/redis-service.ts';
import { withoutComments } from '../../source/server/texts.ts';
import { valueGoal } from '../exact-goals.ts';
import type { Problem } from '../rule.ts';
import { type LintRule, wordsOf } from '../rule.ts';
import { mayBeReplica, type Namespace, objectsAround, type Subject } from '../subject.ts';

/** Servers that hold copies of each other's keys. */
interface Copies {
  readonly servers: readonly Subject[];
  /** The smallest shard has at most this many pods. */
  readonly shardPods: number;
}

/** `redis-cli --cluster create` refuses fewer. */
const minMasters = 3;

function podsOf(servers: readonly Subject[]): number {
  const byWorkload = new Map(servers.map(({ workload, replicas }) => [workload, replicas]));
  return [...byWorkload.values()].reduce<number>((sum, pods) => sum + (pods ?? Number.NaN), 0);
}

/** The scripts of a namespace that form a cluster. */
function formingScripts({ objects }: Namespace): readonly string[] {
  return objects
    .flatMap(({ data, spec }) => [...Object.values(asMap(data)), JSON.stringify(spec)])
    .map((text) => withoutComments(String(text)))
    .filter((text) => /cluster\W{1,3}(create|add-node|meet|replicate)\b/i.test(text));
}

/**
 * One workload, or two that are one cluster, as leaders and followers are. Of three or more, each may
 * be a shard, which its own budget protects.
 */
function clusterCopies(namespace: Namespace): readonly Copies[] {
  const servers = namespace.servers.filter(({ isCluster }) => isCluster);
  const [first, second] = servers;
  if (first === undefined || servers.length > 2 || namespace.clusterWorkloads > servers.length)
    return [];
  const scripts = formingScripts(namespace);
  const isNamedIn = (script: string, { workload }: Subject) =>
    script.split(/[^a-z\d-]+/).some((word) => word.replace(/-\d*$/, '') === workload.metadata.name);
  const isOne =
    second === undefined ||
    first.selectedBy.some((one) => one.kind === 'Service' && second.selectedBy.includes(one)) ||
    (scripts.length === 1 && servers.every((one) => isNamedIn(scripts.join(), one)));
  if (!isOne) return [];
  const counts = [...scripts.join(' ').matchAll(/--cluster-replicas\W{1,3}(\d+)\b/g)];
  // With add-node or replicate, replicas join after the creation.
  const isCreatedWhole = counts.length > 0 && !/add-node|replicate\b/i.test(scripts.join(' '));
  const shardPods = isCreatedWhole
    ? 1 + Math.max(...counts.map(([, count]) => Number(count)))
    : Math.floor(podsOf(servers) / minMasters);
  return [{ servers, shardPods }];
}

/** Groups each master's workload with the workloads that replicate it or share its Sentinels. */
function replicationCopies({ servers: all }: Namespace): readonly Copies[] {
  const servers = all.filter(({ kind, isCluster }) => kind === 'data' && !isCluster);
  const byName = groupByEach(servers, ({ workload, selectedBy }) =>
    [workload, ...selectedBy.filter(({ kind }) => kind === 'Service')].map(
      ({ metadata }) => metadata.name,
    ),
  );
  const groups = new Map(servers.map((server) => [server, new Set([server])]));
  const unplaced: Subject[] = [];
  for (const server of servers) {
    const host = wordsOf(server, 'replicaof')[0]?.split('.')[0] ?? '';
    const followed = byName.get(host) ?? byName.get(host.replace(/-\d+$/, '')) ?? [];
    const related = [...followed, ...server.sentinels.flatMap(({ watched }) => watched)];
    const replicaOf = server.setting('replicaof');
    if (related.length === 0 && replicaOf.state !== 'default') unplaced.push(server);
    const group = groups.get(server) ?? new Set();
    for (const member of related.flatMap((one) => [...(groups.get(one) ?? [])])) {
      groups.set(member, group.add(member));
    }
  }
  return (
    [...new Set(groups.values())]
      .map((group) => [...group])
      .filter((group) => group.some(mayBeReplica))
      // A server whose master is not known may be a further copy of any other.
      .filter((group) => unplaced.every((one) => group.includes(one)))
      // The master of a fixed replica is elsewhere, or under a name that we do not know.
      .filter((group) => !group.every((one) => one.setting('replicaof').state === 'set'))
      .map((group) => ({ servers: group, shardPods: podsOf(group) }))
  );
}

/** Each group of copies by its first server, so that it is judged once. */
const copiesByServer = cachedByObject((namespace: Namespace) => {
  const all = [...clusterCopies(namespace), ...replicationCopies(namespace)];
  return new Map(all.map((copies) => [copies.servers[0], copies]));
});

export function budgetsOf({ selectedBy, labels }: Subject): readonly KubeObject[] {
  return selectedBy.filter(
    ({ kind, spec }) =>
      kind === 'PodDisruptionBudget' && matchesSelector(asMap(spec).selector, labels),
  );
}

/** The workloads whose pods a budget counts. Those of a Job soon end. */
export function countedBy(budget: KubeObject, objects: readonly KubeObject[]): readonly Reached[] {
  return reachedBy(objects, budget).filter(({ workload }) => !/Job$/.test(workload.kind));
}

/** How many healthy pods a budget allows to be evicted. Both percentages are rounded up. */
export function allowedBy({ spec }: KubeObject, pods: number): number {
  const { maxUnavailable, minAvailable } = asMap(spec);
  const count = (value: unknown) =>
    String(value).endsWith('%')
      ? Math.ceil((Number.parseInt(String(value), 10) * pods) / 100)
      : Number(value);
  if ((maxUnavailable ?? null) !== null) return count(maxUnavailable);
  return (minAvailable ?? null) === null ? 0 : Math.max(0, pods - count(minAvailable));
}

/** How many of the servers' pods may be evicted at once; null when the budgets do not say. */
function evictable(servers: readonly Subject[], objects: readonly KubeObject[]) {
  // A pod with two budgets cannot be evicted, and several without any are another rule's matter.
  if (servers.some((one) => budgetsOf(one).length > 1)) return null;
  const byBudget = Map.groupBy(servers, (one) => budgetsOf(one)[0]);
  if (byBudget.get(undefined)?.some(({ replicas }) => replicas !== 1)) return null;
  let pods = 0;
  const others: Reached[] = [];
  for (const [budget, own] of byBudget) {
    const counted = budget ? countedBy(budget, objects) : [];
    others.push(...counted.filter(({ part }) => part !== 'server'));
    const all = sum(counted.map(({ workload }) => replicasOf(workload)));
    const allowed = budget ? allowedBy(budget, all) : podsOf(own);
    pods += Math.min(podsOf(own), allowed);
  }
  const budgets = [...byBudget.keys()].filter((budget) => budget !== undefined);
  return budgets.length > 0 ? { pods, budgets, others } : null;
}

/** A selector for the pods of these servers and no others; null when their labels allow none. */
function selectorFor(
  servers: readonly Subject[],
  budget: KubeObject,
  { objects }: Namespace,
): JsonMap | null {
  const workloads = servers.map(({ workload }) => workload);
  const [first = {}, ...rest] = workloads.map((one) =>
    asMap(valueAt(one, ['spec', 'selector', 'matchLabels'])),
  );
  const matchExpressions = Object.keys(first)
    .filter((key) => rest.every((labels) => key in labels))
    .map((key) => {
      const values = [...new Set([first, ...rest].map((labels) => String(labels[key])))];
      return { key, operator: 'In', values };
    });
  const selectsOther = reachedBy(objects, budget, { matchExpressions }).some(
    ({ workload }) => !workloads.includes(workload),
  );
  return matchExpressions.length === 0 || selectsOther ? null : { matchExpressions };
}

function oneBudget(
  { servers }: Copies,
  budgets: readonly KubeObject[],
  namespace: Namespace,
): Pick<Problem, 'correction' | 'snippet'> {
  const [first] = budgets;
  const coversAll = budgets.length === 1 && servers.every((one) => budgetsOf(one).length === 1);
  const selector = coversAll
    ? asMap(first?.spec).selector
    : first && selectorFor(servers, first, namespace);
  if (first === undefined || selector === null) return { correction: {} };
  const budget = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: first.metadata.name, namespace: first.metadata.namespace },
    spec: { maxUnavailable: 1, selector },
  };
  const snippet = yaml(
    `# in place of the ${namesOf(budgets)}`,
    stringify(budget, { version: '1.1', lineWidth: 0 }).trimEnd(),
  );
  // No goal removes an object.
  if (budgets.length > 1)
    return { snippet, correction: { question: `Which of the ${namesOf(budgets)} may go?` } };
  const goals = Object.entries({ ...budget.spec, minAvailable: undefined }).map(([field, value]) =>
    valueGoal({ object: first, path: ['spec', field] }, value),
  );
  return { correction: { goals } };
}

export function namesOf(budgets: readonly KubeObject[]): string {
  const names = budgets.map(({ metadata }) => metadata.name).join(' and ');
  return `PodDisruptionBudget${budgets.length > 1 ? 's' : ''} ${names}`;
}

export function limitOrigin(budget: KubeObject): Origin {
  const field = 'maxUnavailable' in asMap(budget.spec) ? 'maxUnavailable' : 'minAvailable';
  return { object: budget, path: ['spec', field] };
}

export const budgetRules: readonly LintRule[] = [
  {
    id: 'budgets-allow-whole-shard',
    description: 'the disruption budgets let a master and all its replicas be evicted at once',
    severity: 'warning',
    fix: {
      summary: 'Cover masters and replicas with one PodDisruptionBudget that lets one pod go',
      snippet: yaml(
        '# in place of the existing budgets',
        'apiVersion: policy/v1',
        'kind: PodDisruptionBudget',
        'metadata: {name: redis}',
        'spec:',
        '  maxUnavailable: 1',
        '  selector: {matchLabels: {app: redis}}',
      ),
    },
    confirm: '--nodes 3 --fault node-drain',
    of: 'data',
    check(server, _, leftOut) {
      const copies = copiesByServer(server.namespace).get(server);
      const found =
        copies && copies.shardPods > 1
          ? evictable(copies.servers, objectsAround(server, leftOut))
          : null;
      const [budget] = found?.budgets ?? [];
      if (!copies || !found || !budget || !(found.pods >= copies.shardPods)) return null;
      const others = found.others.map(({ workload }) => workload.metadata.name).join(' and ');
      const also =
        others &&
        `, which ${found.budgets.length > 1 ? 'count' : 'counts'} the pods of ${others} too`;
      return {
        origin: limitOrigin(budget),
        message: `with the ${namesOf(found.budgets)}${also}, ${found.pods} of the ${podsOf(copies.servers)} servers may be evicted at once, so a drain may take a master together with all its replicas`,
        ...oneBudget(copies, found.budgets, server.namespace),
      };
    },
  },
];
