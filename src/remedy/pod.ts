/** Snippets for the pod around a server: its volumes, probes, resources and placement. */

import type { ServerFacts } from '../model/server-facts.ts';
import { redisConf, yaml } from '../model/verdict/fix.ts';
import { directives } from './directives.ts';
import { fields, yamlLines } from './fields.ts';
import {
  addToExisting,
  cliFor,
  extended,
  inContainer,
  inNamedContainer,
  inPodSpec,
  inSpecOf,
  into,
  labelMap,
  loginNote,
  quoted,
  replaced,
} from './forms.ts';
import { type Correction, nothingToPaste, remedy, type Template, template } from './remedy.ts';
import { limitPerMaxmemory } from './settings.ts';

export const claimRequest = (storage: string) => ({
  accessModes: ['ReadWriteOnce'],
  resources: { requests: { storage } },
});

const claimSpec = (size: string) => [
  '    spec:',
  '      accessModes: [ReadWriteOnce]',
  `      resources: { requests: { storage: ${size} } }`,
];

function claimFor(server: ServerFacts): Correction | null {
  const { data, workload, container } = server;
  if (data === null) return null;
  if (data.isPersistent) return nothingToPaste;
  const { name = 'redis-data', size = null } = data.volume ?? {};
  const mount = `{ name: ${name}, mountPath: ${data.folder} }`;
  const snippet = inSpecOf(
    'StatefulSet',
    data.volume
      ? `# remove the volume ${name} from the pod's volumes`
      : `# add to the volumeMounts of the container ${container}: ${mount}`,
    extended(server, 'workload.volumeClaimTemplates'),
    `  - metadata: { name: ${quoted(name)} }`,
    ...claimSpec(size ?? '1Gi'),
  );
  const caveat =
    workload.kind === 'StatefulSet'
      ? 'check the size, and create an existing StatefulSet anew'
      : `first turn the ${workload.kind} into a StatefulSet`;
  return { snippet: into(server, 'workload', snippet), caveat };
}

const exampleClaim = inSpecOf(
  'StatefulSet',
  'volumeClaimTemplates:',
  '  - metadata: { name: data } # mounted at dir, in place of any emptyDir of that name',
  ...claimSpec('1Gi'),
);

export const dataClaim = template(exampleClaim, ({ server }) => claimFor(server));

/** Moves the file to a data volume that outlives the pod, or else gives it one, as fix.patch does. */
export const keepNodesConf = template(exampleClaim, ({ server }) => {
  const { nodesConf, data } = server;
  if (nodesConf === null || data === null) return null;
  if (nodesConf.isPersistent) return nothingToPaste;
  const name = nodesConf.path.split('/').at(-1);
  const moved = `cluster-config-file ${data.folder}/${name}`;
  if (data.isPersistent) {
    const caveat = `scripts that name ${nodesConf.path} must follow it`;
    return { ...directives(server, moved), ...(nodesConf.isRewritten && { caveat }) };
  }
  const claim = claimFor(server);
  return claim && !nodesConf.path.startsWith(`${data.folder}/`)
    ? { ...claim, caveat: `set ${moved} too; ${claim.caveat}` }
    : claim;
});

/** Whichever of the volume and the append-only file is missing. */
export const appendOnly = remedy(
  { id: 'append-only', title: 'Turn on the append-only file' },
  redisConf('# /data is a volume that outlives the pod', 'dir /data', 'appendonly yes'),
  ({ server }) => {
    if (!server.data?.isPersistent) return claimFor(server);
    const note = '# on running servers first CONFIG SET appendonly yes, or they start empty';
    const migration = {
      reason: 'a server that restarts with appendonly and has no such file yet starts empty',
      steps: [
        'Run CONFIG SET appendonly yes on every server',
        'Wait until INFO persistence shows aof_rewrite_in_progress:0, aof_rewrite_scheduled:0 and aof_last_bgrewrite_status:ok',
        'Roll out the change',
      ],
    };
    return { ...directives(server, note, 'appendonly yes'), migration };
  },
);

export const ownVolume = remedy(
  { id: 'fs-group', title: "Set the pod's fsGroup" },
  inPodSpec('securityContext:', '  fsGroup: 999'),
  ({ server }) => {
    if (server.fields.includes('pod.securityContext.fsGroup')) return nothingToPaste;
    const group = server.runAs.group || server.runAs.user || 999;
    return fields(server, { of: 'pod' }, { path: ['securityContext', 'fsGroup'], value: group });
  },
);

interface Probe {
  readonly name: string;
  script(cli: string): string;
  timing(server: ServerFacts | null): readonly string[];
  isThere?(server: ServerFacts): boolean;
}

function probe({ name, script, timing, isThere }: Probe): Template {
  const command = (cli: string) => `    command: [sh, -c, ${quoted(script(cli))}]`;
  const example = inContainer(
    `${name}:`,
    '  exec: # with a password, set REDISCLI_AUTH in env',
    command('redis-cli'),
    ...timing(null),
  );
  return template(example, ({ server }) => {
    if (isThere?.(server)) return nothingToPaste;
    const snippet = inNamedContainer(
      server.container,
      ...loginNote(server),
      replaced(server, `container.${name}`),
      '  exec:',
      command(cliFor(server)),
      ...timing(server),
    );
    return { snippet };
  });
}

const liveness: Probe = {
  name: 'livenessProbe',
  script: (cli) => `${cli} ping | grep -qE "PONG|LOADING|MASTERDOWN|MISCONF"`,
  timing: () => ['  timeoutSeconds: 5', '  failureThreshold: 6'],
};

export const livenessOnFullDisk = probe(liveness);

export const tolerantLiveness = probe({
  ...liveness,
  isThere: ({ probes }) => probes.livenessAcceptsLoading,
});

export const patientStartup = probe({
  name: 'startupProbe',
  script: (cli) => `${cli} ping | grep -qE "PONG|MASTERDOWN"`,
  timing(server) {
    const minutes = Math.max(10, Math.ceil((2 * (server?.probes.startupSeconds ?? 0)) / 60));
    return [
      '  periodSeconds: 5',
      '  timeoutSeconds: 5',
      `  failureThreshold: ${minutes * 12} # ${minutes} minutes; the liveness probe waits for it`,
    ];
  },
});

/** A master that loads its data has the role already, and only PING says LOADING. */
export const readyInSync = probe({
  name: 'readinessProbe',
  script: (cli) =>
    `${cli} ping | grep -q PONG && ${cli} info replication | grep -qE "^(role:master|master_link_status:up)"`,
  timing: () => ['  periodSeconds: 2', '  timeoutSeconds: 5'],
  isThere: ({ probes }) => probes.readinessWaitsForSync,
});

export const memoryForFork = template(
  inContainer(
    'resources: # for maxmemory 1gb: a fork may double the memory',
    '  limits: { memory: 2Gi }',
  ),
  ({ server }) => {
    const bytes = limitPerMaxmemory * (server.maxmemoryBytes ?? 0);
    // Without maxmemory, any size of ours could be below the set-up's own.
    if (server.memoryLimitBytes === null || bytes <= server.memoryLimitBytes) return nothingToPaste;
    const snippet = inNamedContainer(
      server.container,
      extended(server, 'container.resources'),
      '  limits:',
      `    memory: ${Math.ceil(bytes / 2 ** 20)}Mi # a fork may double the memory`,
    );
    return { snippet };
  },
);

const passwordEntry = (name: string, key: string) => [
  '  - name: REDIS_PASSWORD',
  `    valueFrom: { secretKeyRef: { name: ${quoted(name)}, key: ${quoted(key)} } }`,
];

export const exporterPassword = template(
  inContainer('env:', ...passwordEntry('redis-auth', 'password')),
  ({ server: { exporter, password } }) => {
    if (exporter === null) return null;
    if (exporter.hasPassword) return nothingToPaste;
    const { name = 'redis-auth', key = 'password' } = password?.secret ?? {};
    const snippet = inNamedContainer(
      exporter.container,
      ...(password?.secret ? [] : ["# first put the servers' password in this Secret"]),
      exporter.hasEnv ? `env: ${addToExisting}` : 'env:',
      ...passwordEntry(name, key),
    );
    return { snippet };
  },
);

const topologyKeys = { node: 'kubernetes.io/hostname', zone: 'topology.kubernetes.io/zone' };
type Domain = keyof typeof topologyKeys;

/** It binds nothing, so that a cluster with few nodes still runs every pod. */
export const spreadConstraint = (topologyKey: string, matchLabels: ServerFacts['labels']) => ({
  topologyKey,
  maxSkew: 1,
  whenUnsatisfiable: 'ScheduleAnyway',
  labelSelector: { matchLabels },
});

const constraints = (domains: readonly Domain[], labels: string) =>
  domains.flatMap((domain) => [
    `  - topologyKey: ${topologyKeys[domain]}${domain === 'zone' ? ' # a node without this label gets no pod' : ''}`,
    '    maxSkew: 1',
    '    whenUnsatisfiable: DoNotSchedule',
    `    labelSelector: { matchLabels: ${labels} }`,
  ]);

export const spreadOver = (...domains: readonly Domain[]): Template =>
  template(
    inPodSpec('topologySpreadConstraints:', ...constraints(domains, '{ app: redis }')),
    ({ server }) => {
      const missing = domains.filter((domain) => !server.spreadKeys.includes(topologyKeys[domain]));
      if (missing.length === 0) {
        const caveat =
          'the pods have such constraints, which bind only with whenUnsatisfiable: DoNotSchedule and enough nodes';
        return { snippet: null, caveat };
      }
      const key = extended(server, 'pod.topologySpreadConstraints');
      return { snippet: inPodSpec(key, ...constraints(missing, labelMap(server))) };
    },
  );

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
    return {
      goals: [{ kind: 'budget', server, object }],
      snippet: yaml('# a new object', ...yamlLines(object)),
    };
  },
);
