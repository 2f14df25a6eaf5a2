import { valueAt } from '../../model/json-value.ts';
import { majorityOf, writeFenceCost } from '../../model/server-facts.ts';
import * as remedies from '../../remedy/remedies.ts';
import { asksPeers, needsEverySentinel, writeFenceOffBy } from '../../source/server/mistakes.ts';
import { secondStart } from '../../source/server/second-start.ts';
import { isDefault, type LintRule, originOf, wordsOf } from '../rule.ts';
import { whenBesideServer, whenMasterReturnsEmpty, whenQuorumIsLost } from '../severity.ts';
import { redundancyOf, type Subject } from '../subject.ts';

/** Sentinel's own default. */
const slowDetectionMs = 30_000;

/** A hook may hand over in a deletion, and a silent master needs an election all the same. */
function electingFault({ watched }: Subject): string {
  const hasHook = watched
    .flatMap(({ containers }) => containers)
    .some(({ spec }) => valueAt(spec, ['lifecycle', 'preStop']));
  return hasHook ? '--fault blackhole' : '--fault master-delete';
}

export const sentinelRules: readonly LintRule[] = [
  {
    id: 'sentinels-without-replica',
    severity: 'error',
    description: 'Sentinels watch a master that has no replica',
    fix: { summary: 'Run at least one replica of the master, or remove the Sentinels' },
    confirm: '--fault master-delete',
    of: 'data',
    check(server) {
      if (server.setting('replicaof').state === 'set') return null;
      const { replicas, elector } = redundancyOf(server);
      if (elector !== 'sentinel' || replicas !== 'no') return null;
      return {
        origin: { object: server.workload, path: ['spec', 'replicas'] },
        message: 'this is the only server, so the Sentinels have no replica to promote',
      };
    },
  },
  {
    id: 'quorum-needs-every-sentinel',
    severity: whenQuorumIsLost,
    description: 'the loss of one Sentinel leaves too few for the quorum or for a majority',
    fix: {
      summary: 'Run at least three Sentinels, with a quorum of a bare majority',
      remedy: remedies.quorumOfTwo,
    },
    confirm: '--fault master-delete',
    of: 'sentinel',
    check(server) {
      const [master = null, , , quorum] = wordsOf(server, 'sentinel monitor');
      const pods = server.namespace.sentinelPods(master);
      if (!pods || !needsEverySentinel(Number(quorum), pods)) return null;
      const majority = majorityOf(pods);
      const needed = Math.max(majority, Number(quorum) || 0);
      return {
        origin:
          needed > majority
            ? originOf(server, 'sentinel monitor')
            : { object: server.workload, path: ['spec', 'replicas'] },
        confirm: electingFault(server),
        message: `a failover needs ${needed} of ${pods} Sentinels, so there is none while one of their pods is down`,
      };
    },
  },
  {
    id: 'sentinel-identity-changes',
    severity: whenBesideServer,
    description: 'a Sentinel comes back with a new id and a new address',
    fix: {
      summary: "Derive the Sentinel's id from the pod's name",
      remedy: remedies.stableSentinelId,
    },
    confirm: '--fault master-delete',
    of: 'sentinel',
    check(server) {
      const { settings, container, watched } = server;
      const announced = server.setting('sentinel announce-ip');
      const moves =
        announced.state === 'default' || (announced.state === 'set' && announced.isPodAddress);
      if (!moves || !isDefault(server, 'sentinel myid') || container.pod.hostNetwork) return null;
      const isReset = [server, ...watched].some((one) => one.management.maySend('reset-sentinel'));
      if (!settings.file?.startsWith('/') || isReset) return null;
      const second = secondStart(server, settings.file, 'pod');
      if (second.file !== 'replaced') return null;
      return {
        origin: originOf(server, 'sentinel monitor'),
        message: `${second.by ? 'the start replaces the file that has the id, so ' : ''}each restart leaves a stale entry in the other Sentinels, and those count towards the majority of later elections`,
        ...(!whenBesideServer.isError(server) && { confirm: '--fault sentinel-delete' }),
      };
    },
  },
  {
    id: 'slow-failure-detection',
    severity: 'warning',
    description: 'down-after-milliseconds is 30 s or more',
    fix: {
      summary: 'Lower down-after-milliseconds to what your outage budget allows',
      remedy: remedies.lowerDownAfter,
    },
    confirm: '--fault master-delete --outage-budget 15s',
    of: 'sentinel',
    check(server) {
      const name = 'sentinel down-after-milliseconds';
      const isUnset = isDefault(server, name) && server.setting('sentinel monitor').state === 'set';
      const ms = isUnset ? slowDetectionMs : Number(wordsOf(server, name)[1]);
      if (!(ms >= slowDetectionMs)) return null;
      return {
        origin: originOf(server, isUnset ? 'sentinel monitor' : name),
        confirm: `${electingFault(server)} --outage-budget 15s`,
        message: `when the master fails, writes stop for at least ${ms / 1000} s${isUnset ? ", Sentinel's default" : ''}`,
      };
    },
  },
  {
    id: 'start-ignores-sentinels',
    severity: whenMasterReturnsEmpty,
    description: 'a server takes its role at the start without asking who the master is',
    fix: {
      summary:
        'Ask the Sentinels for the master before the start, and wait for the failover while that master does not answer',
      remedy: remedies.askSentinelsAtStart,
    },
    confirm: '--fault master-delete --hold none',
    of: 'data',
    check(server) {
      const { sentinels, beforeStart, settings, launch } = server;
      if (sentinels.length === 0 || settings.isOpaque || !beforeStart.isComplete || !launch)
        return null;
      // A configuration on a claim keeps the role, because Sentinel has it rewritten.
      if (settings.file !== null && secondStart(server, settings.file, 'pod').file !== 'replaced')
        return null;
      if (asksPeers(server) || server.setting('replicaof').state === 'set') return null;
      return {
        origin: launch.origin,
        message:
          'the first master starts as a master again, even after a failover or without its data, which the replicas then copy',
      };
    },
  },
  {
    id: 'no-write-fence',
    severity: 'warning',
    description: 'a master that Sentinels can replace takes writes without any replica',
    fix: {
      summary: `Let a master refuse writes once no replica follows it; ${writeFenceCost}`,
      remedy: remedies.fence,
    },
    confirm: '--fault process-pause',
    of: 'data',
    check(server) {
      const name = server.sentinels.length === 0 ? null : writeFenceOffBy(server);
      if (name === null) return null;
      return {
        origin: originOf(server, name),
        message: `${name} is 0: a master that was replaced while cut off or paused acknowledges writes that are then discarded`,
      };
    },
  },
];
