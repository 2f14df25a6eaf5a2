import type { StartSymptom, Symptom } from '../../model/symptom.ts';
import { livePods } from '../../topology/state.ts';
import { crashed } from '../structure/pod-trouble.ts';
import { crashSymptom } from '../structure/start-symptoms.ts';
import { placeholder, tellsNone } from './addresses.ts';
import { any, type Cause, type Causes, ofKind } from './circumstances.ts';
import { sameId } from './sentinels.ts';

type Crash = Extract<StartSymptom, { kind: 'crash-loop' }>['how'];

/** What each way to end again and again points to, the most telling first. */
const crashes: readonly (readonly [how: Crash, why: string])[] = [
  [
    'ended',
    'A server stops again and again without an error: the kubelet stops it (a failing liveness probe or postStart hook), or the start script ends instead of becoming the server',
  ],
  [
    'memory',
    'A container needs more memory than its limit, so the kernel kills it: raise the limit, or set maxmemory well below it',
  ],
  [
    'stopped',
    'The kubelet stops a server again and again (exit code 137 is SIGKILL, 143 is SIGTERM): its liveness probe or postStart hook fails, or begins before the server can answer',
  ],
  [
    'failed',
    'A pod crashes again and again. Its reason and last log lines say why (a failing start script, an unknown directive, a wrong address to bind)',
  ],
];

function crashText(symptoms: readonly Symptom[]): string | null {
  const hows = ofKind(symptoms, 'crash-loop').map(({ how }) => how);
  return crashes.find(([how]) => hows.includes(how))?.[1] ?? null;
}

/** Recognises a pod that cannot start any more after a fault. */
export const crashesSince: Cause = (_, { wrong, fault }) => {
  const unready = ofKind(wrong, 'pod-not-ready').map(({ pod }) => pod);
  const pods = fault ? livePods(fault.after).filter(({ name }) => unready.includes(name)) : [];
  return crashText(pods.flatMap((pod) => crashed(pod) ?? []).map(crashSymptom));
};

/** Recognises a container that runs, and in which nobody listens. */
const notStarted: Cause = (symptoms) =>
  symptoms.some((symptom) => symptom.kind === 'unreachable' && symptom.error === 'ECONNREFUSED')
    ? 'The container runs, and no Redis server listens in it: its start script waits for something that never comes, and its last log lines may say for what. Often that is its own name: a headless Service gives names only to ready pods, unless publishNotReadyAddresses is true. A NetworkPolicy that forbids DNS does the same to every name'
    : null;

const protectedMode: Cause = (symptoms) =>
  symptoms.some((symptom) => symptom.kind === 'no-answer' && symptom.error?.startsWith('DENIED'))
    ? 'A server turns away everybody outside its own pod: protected-mode is yes and there is no password. Give it one (requirepass), or set protected-mode to no'
    : null;

/** Recognises a server that answers, although Kubernetes never calls its pod ready. */
const neverReady: Cause = (symptoms) =>
  symptoms.some(
    (symptom) => symptom.kind === 'pod-not-ready' && symptom.phase === 'Running' && !symptom.reason,
  )
    ? 'The server answers, and its pod is never ready: the readiness probe fails for good (it has no password, or waits for a state that does not come), or a container beside the server is not ready'
    : null;

const refusalCauses = {
  OOM: 'Redis is at its maxmemory and may evict nothing, so it refuses every write: raise maxmemory (replication buffers count too), or choose a maxmemory-policy that evicts',
  MISCONF:
    'Redis cannot save to its data folder, so it refuses every write: the volume is full or read-only, or belongs to another user',
  NOREPLICAS:
    'The master has fewer replicas in sync than min-replicas-to-write asks for, so it refuses every write: lower that setting, or add replicas',
} as const;

const writesRefused: Cause = (symptoms) => {
  const [refused] = ofKind(symptoms, 'writes-refused');
  return refused ? refusalCauses[refused.error] : null;
};

const operatorDidNotForm: Cause = (symptoms) => {
  const [symptom] = ofKind(symptoms, 'operator-did-not-form');
  return symptom
    ? `The operator of ${symptom.owner} owns the pods and did not join them into a cluster: see its log and the resource's status. If forming is not its job, --form tool does it`
    : null;
};

const crlfScript: Cause = (symptoms) => {
  const [symptom] = ofKind(symptoms, 'crlf-script');
  return symptom
    ? `${symptom.script} has CRLF line ends, and the kernel and the shell take the CR for a part of each line's last word. Save it with LF (dos2unix, or eol=lf in .gitattributes)`
    : null;
};

/** Causes why a set-up did not form. */
export const startCauses: Causes = {
  'topology-formed': [
    crlfScript,
    writesRefused,
    any(
      ['bus-protected'],
      'Redis refuses to start a cluster node whose bus has no TLS (cluster-bus-port-protected-mode, on by default in newer Redis 8). Set tls-cluster yes, or set cluster-bus-port-protected-mode no where only trusted pods reach the bus port. Older Redis and Valkey reject that option',
    ),
    any(
      ['lonely-slots', 'lonely-master', 'link-down', 'no-replicas'],
      'A master without a replica in sync cannot be replaced: there are no replicas, or they cannot copy from it (masterauth missing, an access rule, a closed port)',
    ),
    crashText,
    operatorDidNotForm,
    any(
      ['command-missing'],
      'The servers do not know a command that every client needs: it was renamed or removed (rename-command)',
    ),
    any(
      ['too-many-masters'],
      'More pods of a StatefulSet or Deployment are separate Redis servers and not copies of one. They need replicaof, Sentinels or cluster mode to belong together',
    ),
    any(
      ['too-few-servers'],
      'There are fewer Redis pods than a cluster needs: three masters, each with a replica that can take over',
    ),
    tellsNone,
    placeholder,
    any(
      ['clients-astray', 'own-address'],
      'The servers announce an address (cluster-announce-ip, -port or -hostname) that does not lead back to them, and clients are sent there',
    ),
    any(['same-sentinel-id'], sameId),
    any(
      ['knows-no-master'],
      'The Sentinels do not all watch the master under the same name (the one in sentinel monitor). Those with different names do not know each other, so none gets a majority',
    ),
    any(
      ['below-quorum'],
      'The Sentinels reach fewer of each other than their quorum needs, so none of them can ever replace a master: there are too few, or something keeps them apart (a NetworkPolicy that does not let port 26379 in, an announced address that leads nowhere)',
    ),
    any(
      [
        'sentinels-unformed',
        'sentinel-unseen',
        'follows-unnamed',
        'sentinels-disagree',
        'no-sentinel-knows',
        'sentinel-count',
        'master-flags',
        'named-astray',
        'named-replica',
      ],
      'The Sentinels and the servers never agreed on a master: the Sentinels watch an address where nobody is or use a wrong password, or each server believes that it is the master',
    ),
    any(
      ['space-in-address'],
      'The address that the servers announce (cluster-announce-ip) has a blank in it, and nobody can dial that: hostname -I ends with one, and lists every address of the pod. Announce the first word alone, or status.podIP',
    ),
    any(
      ['no-slots-assigned'],
      'The nodes know each other, and none got slots: something introduced them (CLUSTER MEET) before or instead of redis-cli --cluster create, which refuses nodes that know others already. Let it wait for the cluster, or give out the slots itself (CLUSTER ADDSLOTSRANGE)',
    ),
    any(
      ['unformed'],
      'The nodes could not be joined into a cluster: they announce an address at which the others cannot reach them, or the bus port is closed',
    ),
    protectedMode,
    notStarted,
    neverReady,
  ],
};
