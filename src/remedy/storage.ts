/** Remedies that keep a server's files over the end of its pod. */
import type { DataFacts, ServerFacts } from '../model/server-facts.ts';
import { redisConf } from '../model/verdict/fix.ts';
import { advisedClaimGib } from '../rules/claim-size.ts';
import { directives, ownValue } from './directives.ts';
import { fieldLines, fields } from './fields.ts';
import { inNamedContainer, inPodSpec, inSpecOf, into } from './forms.ts';
import { type Correction, type Migration, nothingToPaste, remedy, together } from './remedy.ts';
import { limitPerMaxmemory } from './settings.ts';
import { asStatefulSet, beforeDeletion, renameNote, statefulSetSnippet } from './workload.ts';

export const claimRequest = (storage: string) => ({
  accessModes: ['ReadWriteOnce'],
  resources: { requests: { storage } },
});

const claimLines = (server: ServerFacts | null, name: string, size: string) =>
  fieldLines(server, 'workload', [
    {
      kind: 'entry',
      path: ['volumeClaimTemplates'],
      value: { metadata: { name }, spec: claimRequest(size) },
    },
  ]);

/** Room for both kinds of file. Null where the manifests have no figure to go by. */
function claimSize({ maxmemoryBytes, memoryLimitBytes, data }: ServerFacts): string | null {
  const sizeFor = (bytes: number) =>
    `${advisedClaimGib(bytes, { appendOnly: true, snapshots: true })}Gi`;
  if (maxmemoryBytes) return sizeFor(maxmemoryBytes);
  return (
    data?.volume?.size ?? (memoryLimitBytes ? sizeFor(memoryLimitBytes / limitPerMaxmemory) : null)
  );
}

export function movedData({ nodesConf }: ServerFacts, ...replace: readonly string[]): Migration {
  return {
    reason: 'the data folder moves to a claim, and its files do not follow',
    steps: [
      'Stop the writers, and copy the data of each master with redis-cli --rdb',
      ...replace,
      `Apply the change${nodesConf?.isPersistent === false ? ', and form the cluster anew' : ''}`,
      'Load each copy into a temporary server without appendonly, which would ignore it',
      nodesConf
        ? 'Move its keys with redis-cli --cluster import'
        : 'Move its keys to the new master with MIGRATE',
      'Compare DBSIZE, and start the writers',
    ],
  };
}

function mountOwnClaim(
  server: ServerFacts,
  { folder, volume }: DataFacts,
  name: string,
): Correction {
  const snippet = inNamedContainer(
    server.container,
    ...(volume ? [`# remove any other mount at ${folder}`] : []),
    ...fieldLines(server, 'container', [
      { kind: 'entry', path: ['volumeMounts'], value: { name, mountPath: folder } },
    ]),
  );
  return {
    title: `Mount the claim ${name} at ${folder}`,
    goals: [{ kind: 'claim', server, folder, name, size: null }],
    snippet: into(server, 'workload', snippet),
    migration: movedData(server),
  };
}

function newClaim(server: ServerFacts, { folder, volume }: DataFacts): Correction {
  const { workload, container } = server;
  const [name, ownSize] = [volume?.name ?? 'redis-data', claimSize(server)];
  const size = ownSize ?? '1Gi';
  const snippet = inSpecOf(
    'StatefulSet',
    ...renameNote(workload.name),
    volume
      ? `# remove the volume ${name} from the pod's volumes`
      : `# add to the volumeMounts of the container ${container}: { name: ${name}, mountPath: ${folder} }`,
    ...claimLines(server, name, size),
  );
  const checkSize = ownSize
    ? []
    : [
        'Check that the claim is three times as large as that copy, so that a rewrite fits beside the old files',
      ];
  const claim = {
    title: `Keep ${folder} on a claim`,
    goals: [{ kind: 'claim', server, folder, name, size }],
    snippet: into(server, 'workload', snippet),
    migration: movedData(
      server,
      ...checkSize,
      ...beforeDeletion(workload),
      `Delete the ${workload.kind} ${workload.name}`,
    ),
  } satisfies Correction;
  if (workload.kind === 'StatefulSet')
    return { ...claim, caveat: 'check the size, and create an existing StatefulSet anew' };
  return {
    ...claim,
    title: `Run the server in a StatefulSet, with ${folder} on a claim`,
    goals: [{ kind: 'stateful-set', server }, ...claim.goals],
    caveat: `first turn the ${workload.kind} into a StatefulSet`,
    otherwise: claim,
  };
}

function claimFor(server: ServerFacts): Correction | null {
  const { data } = server;
  if (data === null) return null;
  if (data.isPersistent) return nothingToPaste;
  const [own, another] = data.claims ?? [];
  if (own === undefined) return newClaim(server, data);
  const question = `Which of the claims ${data.claims?.join(' and ')} is meant for the data?`;
  return { ...mountOwnClaim(server, data, own), ...(another && { question }) };
}

const exampleClaim = inSpecOf(
  'StatefulSet',
  '# mounted at dir, in place of any emptyDir of that name',
  ...claimLines(null, 'data', '1Gi'),
);

export const dataClaim = remedy(
  { id: 'data-claim', title: 'Keep the data folder on a claim' },
  exampleClaim,
  ({ server }) => claimFor(server),
);

const movedNodesConf: Migration = {
  reason: 'a node that starts without its nodes.conf is outside the cluster',
  steps: ['In each pod, copy nodes.conf to its new path', 'Roll out the change'],
};

/** Moves the file to a data volume that outlives the pod, or else gives it one. */
export const keepNodesConf = remedy(
  { id: 'keep-nodes-conf', title: 'Keep nodes.conf on the data volume' },
  exampleClaim,
  ({ server }) => {
    const { nodesConf, data } = server;
    if (nodesConf === null || data === null) return null;
    if (nodesConf.isPersistent) return nothingToPaste;
    const line = `cluster-config-file ${data.folder}/${nodesConf.path.split('/').at(-1)}`;
    const moved = directives(server, line);
    if (data.isPersistent) {
      const caveat = `scripts that name ${nodesConf.path} must follow it`;
      return { ...moved, migration: movedNodesConf, ...(nodesConf.isRewritten && { caveat }) };
    }
    const claim = claimFor(server);
    return claim && !nodesConf.path.startsWith(`${data.folder}/`)
      ? together(claim, moved, `set ${line} too`)
      : claim;
  },
);

const appendOnlyTitle = 'Turn on appendonly';

function turnOnAppendOnly(server: ServerFacts): Correction {
  const note = '# on running servers first CONFIG SET appendonly yes, or they start empty';
  const migration = {
    reason: 'a server that restarts with appendonly and has no such file yet starts empty',
    steps: [
      'Run CONFIG SET appendonly yes on every server; where CONFIG is disabled, stop the writers and run BGREWRITEAOF',
      'Wait until INFO persistence shows aof_rewrite_in_progress:0, aof_rewrite_scheduled:0 and aof_last_bgrewrite_status:ok',
      'Roll out the change',
    ],
  };
  return { ...directives(server, note, 'appendonly yes'), title: appendOnlyTitle, migration };
}

/** Whichever of the volume and the append-only file is missing. */
export const appendOnly = remedy(
  { id: 'append-only', title: appendOnlyTitle },
  redisConf('appendonly yes'),
  ({ server }) => {
    const [claim, file] = [claimFor(server), turnOnAppendOnly(server)];
    const question = 'Is the data meant to be kept? The start removes files';
    return {
      ...(claim?.goals ? together(claim, file, 'set appendonly yes too') : file),
      ...(claim?.goals && file.goals && { title: `${claim.title}, and turn on appendonly` }),
      ...(server.isCache &&
        ownValue(server, 'appendonly') !== 'yes' && {
          question: 'Is this a cache, as its eviction policy suggests? Then pass --loss any',
        }),
      ...(server.data?.mayBeCleared && { question }),
      // The file alone would be lost with the pod too.
      ...(claim === null &&
        server.hasClaim === false && {
          question: 'Which folder has the data? It needs a claim, and the manifests do not show it',
          caveat: 'also mount a claim at the folder that CONFIG GET dir shows',
        }),
    };
  },
);

/** With an append-only file the pods may still overlap, but the new one needs no last snapshot. */
export const waitForOldPod = remedy(
  { id: 'wait-for-old-pod', title: 'Run the server in a StatefulSet with the same claim' },
  statefulSetSnippet('redis'),
  ({ server }) => {
    if (server.workload.kind !== 'Deployment') return nothingToPaste;
    const question = 'Should each pod have a claim of its own, or should only one pod run?';
    return {
      ...asStatefulSet(server),
      ...(Number(server.replicas) > 1 && { question }),
      ...(ownValue(server, 'appendonly') !== 'yes' && { otherwise: turnOnAppendOnly(server) }),
    };
  },
);

/** The official images' user. Their entry point clears groups, so fsGroup alone would not do. */
const imageUserId = 999;

export const runAsImageUser = remedy(
  { id: 'run-as-image-user', title: "Start the server as the image's user, with an fsGroup" },
  inPodSpec('securityContext:', `  runAsUser: ${imageUserId}`, `  fsGroup: ${imageUserId}`),
  (setup) => {
    if (setup.server.runAs.user) return ownVolume.write(setup);
    // On the container, because others in the pod may need root.
    const ids = ['runAsUser', ...(setup.server.runAs.group === null ? ['runAsGroup'] : [])];
    const user = fields(
      setup.server,
      { of: 'container' },
      ...ids.map((id) => ({ path: ['securityContext', id], value: imageUserId })),
    );
    const both = together(
      user,
      ownVolume.write(setup) ?? nothingToPaste,
      `set fsGroup: ${setup.server.runAs.group || imageUserId} in the pod's securityContext too`,
    );
    if (setup.server.start?.form === 'arguments') return both;
    // The script runs as root, and may write where the image's user cannot.
    const instead = `if the start script needs root, set only fsGroup, to the image's group (${imageUserId}, or 1000 on Alpine)`;
    return {
      ...both,
      question: 'Does the start script work without root?',
      caveat: both.caveat ? `${both.caveat}; ${instead}` : instead,
    };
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
