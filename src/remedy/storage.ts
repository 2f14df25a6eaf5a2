/** Remedies that keep a server's files over the end of its pod. */

import { advisedClaimGib } from '../expectations/claim-size.ts';
import type { DataFacts, ServerFacts } from '../model/server-facts.ts';
import { redisConf, yaml } from '../model/verdict/fix.ts';
import { directives, ownValue } from './directives.ts';
import { fields, yamlLines } from './fields.ts';
import { inPodSpec, inSpecOf } from './forms.ts';
import { type Correction, type Hazard, nothingToChange, remedy, together } from './remedy.ts';
import { limitPerMaxmemory } from './settings.ts';
import { asStatefulSet, nameLimit } from './workload.ts';

export const claimRequest = (storage: string) => ({
  accessModes: ['ReadWriteOnce'],
  resources: { requests: { storage } },
});

/** Room for both kinds of file. Null where the manifests have no figure to go by. */
function claimSize({ maxmemoryBytes, memoryLimitBytes, data }: ServerFacts): string | null {
  const sizeFor = (bytes: number) =>
    `${advisedClaimGib(bytes, { appendOnly: true, snapshots: true })}Gi`;
  if (maxmemoryBytes) return sizeFor(maxmemoryBytes);
  return (
    data?.volume?.size ?? (memoryLimitBytes ? sizeFor(memoryLimitBytes / limitPerMaxmemory) : null)
  );
}

export function movedData({ nodesConf }: ServerFacts): Hazard {
  return {
    kind: 'files-left-behind',
    reason: 'the data folder moves to a claim, and its files do not follow',
    ...(nodesConf?.isPersistent === false && {
      trap: 'nodes.conf stays behind too, so each replaced pod starts outside the cluster',
    }),
  };
}

function mountOwnClaim(server: ServerFacts, { folder }: DataFacts, name: string): Correction {
  return {
    title: `Mount the claim ${name} at ${folder}`,
    goals: [{ kind: 'claim', server, folder, name, size: null }],
    migration: movedData(server),
  };
}

function newClaim(server: ServerFacts, { folder, volume }: DataFacts): Correction {
  const { workload } = server;
  const [name, size] = [volume?.name ?? 'redis-data', claimSize(server) ?? '1Gi'];
  const claim = {
    title: `Keep ${folder} on a claim`,
    goals: [{ kind: 'claim', server, folder, name, size }],
    migration: movedData(server),
  } satisfies Correction;
  if (workload.kind === 'StatefulSet')
    return { ...claim, caveat: 'check the size, and create an existing StatefulSet anew' };
  return {
    ...claim,
    title: `Run the server in a StatefulSet, with ${folder} on a claim`,
    goals: [{ kind: 'stateful-set', server }, ...claim.goals],
    caveat: `first turn the ${workload.kind} into a StatefulSet${nameLimit(workload.name)}`,
    otherwise: claim,
  };
}

function claimFor(server: ServerFacts): Correction | null {
  const { data } = server;
  if (data === null) return null;
  if (data.isPersistent) return nothingToChange;
  const [own, another] = data.claims ?? [];
  if (own === undefined) return newClaim(server, data);
  const question = `Which of the claims ${data.claims?.join(' and ')} is meant for the data?`;
  return { ...mountOwnClaim(server, data, own), ...(another && { question }) };
}

const exampleClaim = inSpecOf(
  'StatefulSet',
  '# mounted at dir, in place of any emptyDir of that name',
  ...yamlLines({
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimRequest('1Gi') }],
  }),
);

export const dataClaim = remedy(
  { id: 'data-claim', title: 'Keep the data folder on a claim' },
  exampleClaim,
  ({ server }) => claimFor(server),
);

const movedNodesConf: Hazard = {
  kind: 'other',
  reason: 'a node that starts without its nodes.conf is outside the cluster',
  trap: 'A copy of nodes.conf has stale addresses as soon as another pod is replaced, and the last node then stays outside the cluster. Each pod needs its copy directly before its own restart, or CLUSTER MEET afterwards',
};

/** Moves the file to a data volume that outlives the pod, or else gives it one. */
export const keepNodesConf = remedy(
  { id: 'keep-nodes-conf', title: 'Keep nodes.conf on the data volume' },
  exampleClaim,
  ({ server }) => {
    const { nodesConf, data } = server;
    if (nodesConf === null || data === null) return null;
    if (nodesConf.isPersistent) return { inForce: `${nodesConf.path} on a claim` };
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
  const migration: Hazard = {
    kind: 'append-only',
    reason: 'a server that restarts with appendonly and has no such file yet starts empty',
  };
  const { inForce, ...set } = directives(server, 'appendonly yes');
  const question =
    'Does the start restore a snapshot? With appendonly, the server would ignore it and start empty';
  return {
    ...set,
    ...(inForce && server.data?.isPersistent && { inForce: 'appendonly and a claim' }),
    ...(inForce && !server.data?.isPersistent && { caveat: 'appendonly is on already' }),
    title: appendOnlyTitle,
    migration,
    ...(set.goals && server.data?.mayBeRestored && { question }),
  };
}

/** Where no value of a chart sets appendonly, the snapshot that a server saves at its end may do. */
function withAppendOnly(claim: Correction, file: Correction, alone = claim): Correction {
  if (!file.goals?.length) return claim;
  return {
    ...together(claim, file, 'set appendonly yes too'),
    title: `${claim.title}, and turn on appendonly`,
    otherwise: claim.otherwise ? withAppendOnly(claim.otherwise, file, alone) : alone,
  };
}

/** Whichever of the volume and the append-only file is missing. */
export const appendOnly = remedy(
  { id: 'append-only', title: appendOnlyTitle },
  redisConf('appendonly yes'),
  ({ server, servers }) => {
    // A replica that nothing promotes gets its data from the master again, so it needs no new claim.
    const staysReplica =
      server.settings.replicaof?.value && servers.every(({ kind }) => kind === 'data');
    if (staysReplica && !server.data?.isPersistent) return nothingToChange;
    const [claim, file] = [claimFor(server), turnOnAppendOnly(server)];
    const doubt = 'Is the data meant to be kept? The start may remove its files';
    return {
      ...(claim?.goals ? withAppendOnly(claim, file) : file),
      ...(server.isCache &&
        ownValue(server, 'appendonly') !== 'yes' && {
          question: 'Is this a cache, as its eviction policy suggests? Then pass --loss any',
        }),
      ...(server.data?.mayBeCleared && { doubt }),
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
  yaml(
    '# in the Deployment; remove strategy and progressDeadlineSeconds from its spec',
    'kind: StatefulSet',
    'spec: # add to the existing one',
    '  serviceName: redis',
  ),
  ({ server }) => {
    if (server.workload.kind !== 'Deployment') return nothingToChange;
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

const whichIds = `Does your cluster allow the id ${imageUserId}, and does fsGroup reach the volume? OpenShift refuses that id, and a hostPath stays root's`;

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
      ownVolume.write(setup) ?? nothingToChange,
      `set fsGroup: ${setup.server.runAs.group || imageUserId} in the pod's securityContext too`,
    );
    if (setup.server.start?.form === 'arguments') return { ...both, doubt: whichIds };
    // The script runs as root, and may write where the image's user cannot.
    const instead = `if the start script needs root, set only fsGroup, to the image's group (${imageUserId}, or 1000 on Alpine)`;
    return {
      ...both,
      doubt: whichIds,
      question: 'Does the start script work without root?',
      caveat: both.caveat ? `${both.caveat}; ${instead}` : instead,
    };
  },
);

export const ownVolume = remedy(
  { id: 'fs-group', title: "Set the pod's fsGroup" },
  inPodSpec('securityContext:', '  fsGroup: 999'),
  ({ server }) => {
    if (server.fields.includes('pod.securityContext.fsGroup')) return { inForce: 'an fsGroup' };
    const own = server.runAs.group || server.runAs.user;
    const field = { path: ['securityContext', 'fsGroup'], value: own || imageUserId };
    return { ...fields(server, { of: 'pod' }, field), ...(!own && { doubt: whichIds }) };
  },
);
