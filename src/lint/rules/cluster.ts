import { posix } from 'node:path';
import { isPersistent, mountAt } from '../../kube/resolved/mounts.ts';
import { below } from '../../kube/resolved/origin.ts';
import { podAddress } from '../../model/text/shell.ts';
import { plainWord } from '../../model/text/shell-word.ts';
import { shell } from '../../model/verdict/fix.ts';
import * as remedies from '../../remedy/remedies.ts';
import {
  announcesNoIp,
  ephemeralNodesConf,
  failingReadOfNodesConf,
  nodesConfOf,
  requiresFullCoverage,
  soleSedRewrite,
  unexpandedDirectives,
} from '../../source/server/mistakes.ts';
import { settingValue } from '../../source/server/server.ts';
import { replacementGoals } from '../exact-goals.ts';
import { isDefault, type LintRule, originOf } from '../rule.ts';
import { sedEdit } from '../sed.ts';
import { hasSeveralPods, redundancyOf, type Subject } from '../subject.ts';

/** The path of nodes.conf, if a pod comes back with that file and with another IP address. */
function keptStateFile(server: Subject): string | null {
  const file = nodesConfOf(server);
  const { container } = server;
  return file !== null && isPersistent(container, file) && !container.pod.hostNetwork ? file : null;
}

const creates = /cluster\W{1,3}(create|addslots)/i;

const [oldIp, peerIp, newIp] = ['10.11.12.13', '10.11.12.14', '10.21.22.23'];
const nodeLine = (ip: string, flags: string) =>
  `${'a'.repeat(40)} ${ip}:6379@16379 ${flags} - 0 0 1 connected 0-5460`;
const addressIn = (line: string) => line.split(' ')[1]?.replace(/:\d+@.*/, '');

export const clusterRules: readonly LintRule[] = [
  {
    id: 'address-not-announced',
    severity: 'error',
    description: "a cluster node neither announces its pod's address nor rewrites it in nodes.conf",
    fix: {
      summary: "Announce the pod's IP address at every start",
      remedy: remedies.announcePodIp,
    },
    confirm: '--fault master-delete',
    of: 'data',
    check(server) {
      const file = keptStateFile(server);
      const { inPod, launch, container } = server;
      if (file === null || !inPod.isComplete) return null;
      if (!announcesNoIp(server) || !isDefault(server, 'cluster-announce-hostname')) return null;
      const name = posix.basename(file);
      const touches = inPod.steps.some(
        (step) => step !== launch && [step.text, ...step.words].join().includes(name),
      );
      if (touches || inPod.text.includes('myself') || server.management.maySend('meet'))
        return null;
      return {
        origin: launch?.origin ?? container.origin,
        message: `a pod that comes back with a new IP address still has the old one in ${file}, and sends clients there`,
      };
    },
  },
  {
    id: 'address-rewrite-wrong',
    severity: 'error',
    description:
      "the sed command for nodes.conf writes a wrong address, or changes other nodes' too",
    fix: {
      summary: 'Replace the whole address, and only in the line with the flag myself',
      remedy: remedies.rewriteOwnAddress,
    },
    confirm: '--fault master-delete',
    of: 'data',
    check(server) {
      const file = keptStateFile(server);
      const step = soleSedRewrite(server);
      if (file === null || step === null) return null;
      const edit = sedEdit(step.words.slice(1).map((word) => word.replaceAll(podAddress, newIp)));
      if (edit === null) return null;
      const own = addressIn(edit(nodeLine(oldIp, 'myself,master')));
      const { origin } = step;
      if (addressIn(edit(nodeLine(peerIp, 'master'))) === newIp) {
        return { origin, message: `this gives every node in ${file} the address of this pod` };
      }
      // Redis rediscovers an empty address, and an announced IP overrides the address in the file.
      if (!own || own === oldIp || own === newIp || !announcesNoIp(server)) return null;
      return {
        origin,
        message: `in a pod at ${newIp}, this turns the node's address ${oldIp} into ${own}`,
      };
    },
  },
  {
    id: 'nodes-conf-not-persistent',
    severity: 'error',
    description: 'nodes.conf is not on a volume that outlives the pod',
    fix: {
      summary: 'Keep cluster-config-file on a volume from volumeClaimTemplates',
      remedy: remedies.keepNodesConf,
    },
    confirm: '--fault master-delete',
    of: 'data',
    check(server) {
      const file = ephemeralNodesConf(server);
      if (file === null) return null;
      // Such a set-up replaces its nodes on purpose, or links the file to a volume.
      if (server.management.maySend('forget') || /\bln\s/i.test(server.inPod.text)) return null;
      const isMoved = settingValue(server, 'cluster-config-file')?.startsWith('/');
      const volume = isMoved ? null : mountAt(server.container, file);
      return {
        origin: volume?.origin ?? originOf(server, 'cluster-config-file'),
        message: `${file} is lost with the pod, which comes back as a new node outside the cluster`,
      };
    },
  },
  {
    id: 'nodes-conf-required-at-first-start',
    severity: 'error',
    description: 'a start script with set -e reads nodes.conf, which the first start does not have',
    fix: {
      summary: 'Read nodes.conf only if it exists',
      snippet: shell('[ ! -s /data/nodes.conf ] || COMMAND'),
    },
    confirm: '--fault noop',
    of: 'data',
    check(server) {
      const step = failingReadOfNodesConf(server);
      if (step === null) return null;
      const file = plainWord(nodesConfOf(server));
      const guard = `[ ! -s ${file ?? 'FILE'} ] ||`;
      const [command = ''] = step.text.trim().split('\n');
      return {
        origin: step.origin,
        correction: {
          goals: file ? replacementGoals(step.origin, command, `${guard} ${command}`) : [],
        },
        message: `${step.program} fails while there is no ${nodesConfOf(server)}, and set -e ends the script`,
      };
    },
  },
  {
    id: 'cluster-cannot-regroup',
    severity: 'warning',
    description: 'nothing introduces the nodes to each other when all pods have new addresses',
    fix: {
      summary:
        'After each start, send CLUSTER MEET to the peers by their DNS names, as the shipped cluster-dns.yaml does',
      remedy: remedies.meetPeers,
    },
    confirm: '--fault all-delete --claims one-pod,all',
    of: 'data',
    check(server) {
      const { inPod, management, container } = server;
      const announced = server.setting('cluster-announce-ip');
      const moves =
        announced.state === 'default' ||
        (announced.state === 'set' && announced.isPodAddress) ||
        unexpandedDirectives(server).some(({ name }) => name === 'cluster-announce-ip');
      if (!moves || keptStateFile(server) === null || !hasSeveralPods(server)) return null;
      const looksUp = /\b(getent|nslookup|dig|kubectl|curl)\b/.test(inPod.text);
      if (!inPod.isComplete || looksUp || management.maySend('meet')) return null;
      return {
        origin: container.origin,
        message:
          'when all pods restart at once, each node knows only the old IP addresses of the others, and the cluster stays down',
      };
    },
  },
  {
    id: 'cluster-too-small',
    severity: 'error',
    description:
      'a cluster has fewer than the six pods that three masters with a replica each need',
    fix: {
      summary: 'Run at least three masters with one replica each',
      remedy: remedies.sixPods,
    },
    confirm: '--fault master-delete',
    of: 'data',
    check(server) {
      const { isCluster, replicas, namespace, workload } = server;
      if (!isCluster || namespace.clusterWorkloads > 1 || !hasSeveralPods(server)) return null;
      if (redundancyOf(server).replicas === 'yes') return null;
      return {
        origin: below({ object: workload, path: [] }, 'spec', 'replicas'),
        ...(namespace.mentions(creates) && {
          correction: (setup) => ({
            ...remedies.replicasOf(setup.server, 6),
            question: 'Does the script that forms the cluster make replicas of the new pods?',
          }),
        }),
        message: `with ${replicas} pods, a master has no replica, or too few masters are left to elect one`,
      };
    },
  },
  {
    id: 'full-coverage-required',
    severity: 'warning',
    description: 'one shard without a master stops the whole cluster',
    fix: {
      summary: 'Let the other shards go on serving',
      remedy: remedies.partialCoverage,
    },
    confirm: '--fault shard-delete --outage-budget 3s --claims one-pod,shard --away 10s',
    of: 'data',
    check(server) {
      const name = 'cluster-require-full-coverage';
      if (!requiresFullCoverage(server)) return null;
      return {
        origin: originOf(server, name),
        message: `${name} is yes${isDefault(server, name) ? ' by default' : ''}: while one shard has no master, all shards answer CLUSTERDOWN`,
      };
    },
  },
];
