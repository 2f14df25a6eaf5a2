/** Remedies for the kind of a workload, the number of its pods and the order of their starts. */

import { allowsNoEviction, type ServerFacts } from '../model/server-facts.ts';
import { exampleLines, type Field, fields } from './fields.ts';
import { inSpecOf, podsOf } from './forms.ts';
import type { Goal } from './goal.ts';
import { readyWithoutMaster } from './probes.ts';
import { type Correction, type Hazard, nothingToChange, remedy } from './remedy.ts';

/** A pod's revision label has 63 characters, for this name, a dash and a hash of up to ten. */
const maxStatefulSetName = 52;

export function fitsStatefulSet(name: string): boolean {
  return name.length <= maxStatefulSetName && !name.includes('.');
}

/** For a workload that is to become a StatefulSet. */
export function nameLimit(name: string): string {
  return fitsStatefulSet(name)
    ? ''
    : `, whose name has at most ${maxStatefulSetName} characters and no dot`;
}

const newDataWorkload: Hazard = {
  kind: 'pod-replaced',
  reason: 'the StatefulSet is a new object, whose pods would run beside those of the Deployment',
};

const newSentinelWorkload: Hazard = {
  ...newDataWorkload,
  kind: 'other',
  trap: 'A new Sentinel believes its file. Unless the server in sentinel monitor is the master when the last old Sentinel ends, clients are sent to a replica',
};

export function asStatefulSet(server: ServerFacts): Correction {
  const { name } = server.workload;
  return {
    goals: [{ kind: 'stateful-set', server }],
    ...(!fitsStatefulSet(name) && { caveat: `rename it for the StatefulSet${nameLimit(name)}` }),
    migration: server.kind === 'data' ? newDataWorkload : newSentinelWorkload,
  };
}

const recreateStrategy: Field = {
  path: ['strategy'],
  value: { type: 'Recreate', rollingUpdate: null },
};

/** Charts are rendered for `default` when nothing names a namespace, so that one is not known. */
export function namedNamespace(namespace?: string | null): string | null {
  return namespace && namespace !== 'default' ? namespace : null;
}

/** Server-side apply keeps the defaults of the old strategy, which Recreate forbids. */
export function beforeRecreate(deployment: string, namespace?: string | null): string {
  const known = namedNamespace(namespace) ?? 'NAMESPACE';
  const patch = JSON.stringify({ spec: { strategy: recreateStrategy.value } });
  return `if you deploy with server-side apply (Flux, Helm 4), first run this, which restarts nothing, though a later helm rollback may need --force-conflicts: kubectl patch deployment ${deployment} -n ${known} -p '${patch}'`;
}

export const recreate = remedy(
  { id: 'recreate', title: 'Stop the old pod first, with the strategy Recreate' },
  inSpecOf('Deployment', ...exampleLines(recreateStrategy)),
  // With several replicas, Recreate would stop all pods at once.
  ({ server }) =>
    server.workload.kind === 'Deployment' && server.replicas === 1
      ? {
          ...fields(server, { of: 'workload' }, recreateStrategy),
          caveat: beforeRecreate(server.workload.name, server.workload.namespace),
        }
      : null,
);

export const parallelStart = remedy(
  { id: 'parallel-start', title: 'Start the pods in parallel' },
  inSpecOf('StatefulSet', 'podManagementPolicy: Parallel'),
  (setup) => {
    const { server } = setup;
    if (!server.startsInOrder) return null;
    // With such a probe, Parallel would let a rollout delete the replicas with their master.
    if (server.probes.readinessNeedsMaster) {
      const { title, write } = readyWithoutMaster;
      return { ...write(setup), title, summary: title };
    }
    const migration: Hazard = {
      kind: 'immutable-field',
      reason: 'podManagementPolicy is immutable',
    };
    return {
      ...fields(server, { of: 'workload' }, { path: ['podManagementPolicy'], value: 'Parallel' }),
      migration,
    };
  },
);

export const replicasOf = (server: ServerFacts, value: number) =>
  fields(server, { of: 'workload' }, { path: ['replicas'], value });

export const sixPods = remedy(
  { id: 'six-pods', title: 'Run six pods, so that each of three masters can have a replica' },
  inSpecOf('StatefulSet', 'replicas: 6'),
  (setup) => {
    if (!(podsOf(setup, 'data') < 6)) return nothingToChange;
    const migration: Hazard = {
      kind: 'other',
      reason: 'new pods do not join a running cluster by themselves',
      trap: 'A master has no replica until a new pod has been added to the cluster as one',
    };
    return { ...replicasOf(setup.server, 6), migration };
  },
);

export const oneServer = remedy(
  { id: 'one-server', title: 'Run one pod' },
  inSpecOf('StatefulSet', 'replicas: 1'),
  ({ server }) => {
    const question =
      'Is one server enough, and may the keys that only the other pods have be lost?';
    if (!(Number(server.replicas) > 1)) return nothingToChange;
    const blocking = server.budgets?.filter((one) => allowsNoEviction(one.minAvailable, 1)) ?? [];
    const relaxed = blocking.flatMap(({ name }): Goal[] => {
      const object = { kind: 'PodDisruptionBudget', name, namespace: server.workload.namespace };
      return [
        { kind: 'value', object, path: ['spec', 'minAvailable'], value: undefined },
        { kind: 'value', object, path: ['spec', 'maxUnavailable'], value: 1 },
      ];
    });
    const caveat = `with one pod, PodDisruptionBudget ${blocking[0]?.name} needs maxUnavailable: 1 in place of minAvailable, or it blocks every drain`;
    const goals = [...replicasOf(server, 1).goals, ...relaxed];
    return { goals, question, ...(blocking.length > 0 && { caveat }) };
  },
);
