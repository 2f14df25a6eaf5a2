/** Remedies for the resources and the placement of a server's pods. */
import type { ServerFacts } from '../model/server-facts.ts';
import { kubeQuantity } from '../model/size.ts';
import { yaml } from '../model/verdict/fix.ts';
import { exampleLines, type Field, fields, yamlLines } from './fields.ts';
import { inContainer, inPodSpec } from './forms.ts';
import { type Correction, nothingToChange, type Remedy, remedy } from './remedy.ts';
import { limitPerMaxmemory } from './settings.ts';

/** A missing request would rise with the limit, and the pod might then fit no node. */
export function raisedLimit(
  server: ServerFacts,
  resource: string,
  from: string,
  to: string,
): Correction {
  const hasRequest = server.fields.includes(`container.resources.requests.${resource}`);
  const request = hasRequest ? [] : [{ path: ['resources', 'requests', resource], value: from }];
  return {
    ...fields(server, { of: 'container' }, ...request, {
      path: ['resources', 'limits', resource],
      value: to,
    }),
    caveat: "the request stays, so the pod's QoS class is Burstable",
    ...(server.hasResourceCaps && {
      question: `Does the namespace's LimitRange or ResourceQuota allow a limit of ${to}?`,
    }),
  };
}

export const memoryForFork = remedy(
  { id: 'memory-for-fork', title: 'Raise the memory limit to twice maxmemory' },
  inContainer(
    'resources: # for maxmemory 1gb: a fork may double the memory',
    '  limits: { memory: 2Gi }',
  ),
  ({ server }) => {
    const { maxmemoryBytes, memoryLimitBytes } = server;
    const bytes = limitPerMaxmemory * (maxmemoryBytes ?? 0);
    // Without maxmemory, any size of ours could be below the set-up's own.
    if (memoryLimitBytes === null || bytes <= memoryLimitBytes) return nothingToChange;
    return raisedLimit(server, 'memory', kubeQuantity(memoryLimitBytes), kubeQuantity(bytes));
  },
);

const preferredTerms = [
  'affinity',
  'podAntiAffinity',
  'preferredDuringSchedulingIgnoredDuringExecution',
];

/**
 * Only a preference, so that a cluster with few nodes still runs every pod. A spread constraint
 * would replace the scheduler's defaults, and be ignored on nodes without a zone.
 */
export const preferApart = (topologyKey: string, matchLabels: ServerFacts['labels']): Field => ({
  kind: 'entry',
  path: preferredTerms,
  value: { weight: 100, podAffinityTerm: { topologyKey, labelSelector: { matchLabels } } },
});

const topologyKeys = { nodes: 'kubernetes.io/hostname', zones: 'topology.kubernetes.io/zone' };

function spreadOver(...domains: readonly (keyof typeof topologyKeys)[]): Remedy {
  const keys = domains.map((domain) => topologyKeys[domain]);
  const terms = keys.map((key) => preferApart(key, { app: 'redis' }).value);
  const example = inPodSpec(...exampleLines({ path: preferredTerms, value: terms }));
  const name = {
    id: `spread-over-${domains.join('-and-')}`,
    title: `Let the pods prefer different ${domains.join(' and ')}`,
  };
  return remedy(name, example, ({ server }) => {
    const missing = keys.filter((key) => !server.spreadKeys.includes(key));
    if (missing.length === 0) {
      return {
        caveat:
          'the pods have such rules, which bind only if they are required and there are enough nodes',
      };
    }
    const goals = missing.map((topologyKey) => ({ kind: 'spread', server, topologyKey }) as const);
    // A single pod has none of its own labels to keep away from.
    return Number(server.replicas) > 1 ? { goals } : { showsExample: true };
  });
}

export const spreadOverNodes = spreadOver('nodes');
export const spreadOverZones = spreadOver('zones');
export const spreadOverNodesAndZones = spreadOver('nodes', 'zones');

const budget = (name: string, namespace: string | null, matchLabels: ServerFacts['labels']) => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name, ...(namespace !== null && { namespace }) },
  spec: { maxUnavailable: 1, selector: { matchLabels } },
});

export const disruptionBudget = remedy(
  { id: 'disruption-budget', title: 'Add a PodDisruptionBudget that lets one pod go at a time' },
  yaml('# a new object', ...yamlLines(budget('redis', null, { app: 'redis' }))),
  ({ server }) => {
    const object = budget(server.workload.name, server.workload.namespace, server.labels);
    return { goals: [{ kind: 'budget', server, object }] };
  },
);
