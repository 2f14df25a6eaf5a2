/** Remedies for the kind of a workload, the number of its pods and the order of their starts. */
import type { ServerFacts } from '../model/server-facts.ts';
import { yaml } from '../model/verdict/fix.ts';
import { type Field, fieldLines, fields } from './fields.ts';
import { inSpecOf, into, podsOf } from './forms.ts';
import { type Correction, nothingToPaste, remedy } from './remedy.ts';

/** A pod's revision label has 63 characters, for this name, a dash and a hash of up to ten. */
const maxStatefulSetName = 52;

export function fitsStatefulSet(name: string): boolean {
  return name.length <= maxStatefulSetName && !name.includes('.');
}

/** For a workload that is to become a StatefulSet. */
export function renameNote(name: string): readonly string[] {
  return fitsStatefulSet(name)
    ? []
    : [`# rename it: a StatefulSet's name has at most ${maxStatefulSetName} characters and no dot`];
}

/** The steps before a workload is deleted, so that a StatefulSet can take its place. */
export function beforeDeletion({ kind }: ServerFacts['workload']): readonly string[] {
  const references = `Correct what refers to the ${kind} by its kind, such as Flux's healthChecks`;
  return [
    ...(kind === 'StatefulSet' ? [] : [references]),
    `Suspend Flux or Argo CD's self-heal until you apply the change, or it recreates the old ${kind}`,
  ];
}

export const statefulSetSnippet = (service: string, ...notes: readonly string[]) =>
  yaml(
    '# in the Deployment; remove strategy and progressDeadlineSeconds from its spec',
    ...notes,
    'kind: StatefulSet',
    'spec: # add to the existing one',
    `  serviceName: ${service}`,
  );

export function asStatefulSet(server: ServerFacts): Correction {
  const { name } = server.workload;
  return {
    goals: [{ kind: 'stateful-set', server }],
    snippet: into(
      server,
      'workload',
      statefulSetSnippet(server.service ?? name, ...renameNote(name)),
    ),
    migration: {
      reason:
        'the StatefulSet is a new object, whose pods would run beside those of the Deployment',
      steps: [
        ...beforeDeletion(server.workload),
        `Delete the Deployment ${name} with --cascade=foreground, which waits for its pods to end`,
        'Apply the change',
      ],
    },
  };
}

const recreateStrategy: Field = {
  path: ['strategy'],
  value: { type: 'Recreate', rollingUpdate: null },
  note: 'null removes the old settings, except in a server-side apply',
};

/** Server-side apply keeps the defaults of the old strategy, which Recreate forbids. */
export function beforeRecreate(deployment: string, namespace?: string | null): string {
  // Charts are rendered for `default` when nothing names a namespace, so that one is not known.
  const known = namespace && namespace !== 'default' ? namespace : 'NAMESPACE';
  const patch = JSON.stringify({ spec: { strategy: recreateStrategy.value } });
  return `if you deploy with server-side apply (Flux, Helm 4), first run this, which restarts nothing, though a later helm rollback may need --force-conflicts: kubectl patch deployment ${deployment} -n ${known} -p '${patch}'`;
}

export const recreate = remedy(
  { id: 'recreate', title: 'Stop the old pod first, with the strategy Recreate' },
  inSpecOf('Deployment', ...fieldLines(null, 'workload', [recreateStrategy])),
  // It would stop several pods all at once.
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
  ({ server }) => {
    if (!server.startsInOrder) return null;
    const migration = {
      reason: 'podManagementPolicy is immutable',
      steps: [
        `Delete the StatefulSet ${server.workload.name} with --cascade=orphan, which keeps its pods`,
        'Apply the change',
      ],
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
    if (!(podsOf(setup, 'data') < 6)) return nothingToPaste;
    const migration = {
      reason: 'new pods do not join a running cluster by themselves',
      steps: [
        'Apply the change',
        'Add each new pod with redis-cli --cluster add-node --cluster-slave',
      ],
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
    return Number(server.replicas) > 1 ? { ...replicasOf(server, 1), question } : nothingToPaste;
  },
);
