/** What goes wrong with Sentinels when a second pod is lost before the first has recovered. */
import { formatMs } from '../../../model/duration.ts';
import { majorityOf } from '../../../model/server-facts.ts';
import { sentinelConf, shell } from '../../../model/verdict/fix.ts';
import type { SentinelMaster } from '../../../model/view.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { advance, liveServerPods, podUidOf, type WorldState } from '../../../topology/state.ts';
import {
  type Advice,
  atSentinelSetting,
  inScript,
  inSentinelScript,
  inWorkload,
} from '../../fixes/advice.ts';
import { ofKind } from '../../run-index.ts';
import { crashed } from '../../structure/pod-trouble.ts';
import { type Cause, checksOfSentinels, checksOfService, has } from '../cause.ts';
import { type CauseContext, masterPeriods } from '../context.ts';
import { writeChecks } from '../data/data-loss.ts';

/** The pods whose Sentinels have not started, if an election cannot do without them. */
function missingVoters({ world, before, events = [] }: CauseContext): readonly string[] {
  const sentinels = [...world.sentinels.values()].flatMap(({ sentinel }) => sentinel ?? []);
  const down = sentinels
    .flatMap(({ masters }) => masters)
    .find(({ flags }) => flags.includes('s_down'));
  if (!before || !down || runningMaster(world)) return [];
  const answered = [...before.sentinels.values(), ...ofKind(events, 'view').map(({ view }) => view)]
    .filter(({ status }) => status !== 'unreachable')
    .map(({ uid }) => uid);
  const silent = [...world.sentinels.keys()].filter((id) => !answered.includes(id)).map(podUidOf);
  const waiting = liveServerPods(world).filter(
    (pod) =>
      silent.includes(pod.uid) &&
      !crashed(pod) &&
      pod.containers.some(({ state }) => state === 'running'),
  );
  const lacking = majorityOf(down.sentinels.length + 1) - sentinels.length;
  return lacking > 0 && waiting.length >= lacking ? waiting.map(({ name }) => name) : [];
}

/** The master's pod, which may be terminating, as during a handover. */
function runningMaster({ views }: WorldState): string | undefined {
  return [...views.values()].find(({ server }) => server?.replication.role === 'master')?.pod;
}

export function bootstrapBesideSurvivor(context: CauseContext): string | false {
  const { before, events = [] } = context;
  if (!before || before.sentinels.size === 0) return false;
  const all = masterPeriods(context);
  for (const [at, { server, followed, fromUs: startUs }] of all.entries()) {
    const { pod } = server;
    const isFirstRole = followed === null && server.startUs === startUs;
    if (!isFirstRole || startUs < 0 || all[at - 1]?.server.pod === pod) continue;
    const world = events.filter(({ atUs }) => atUs < startUs).reduce(advance, before);
    const isReady = (id: string): boolean => world.pods.get(podUidOf(id))?.pod.ready === true;
    const survivor = [...world.views.values()].find(
      ({ uid, server }) =>
        server?.replication.role === 'slave' &&
        !isReady(uid) &&
        before.views.get(uid)?.server?.runId === server.runId,
    );
    // With the Sentinel of a ready pod to ask, readiness hid nothing.
    const isHidden = ![...world.sentinels.values()].some(
      (one) => one.sentinel && one.pod !== pod && isReady(one.uid),
    );
    if (survivor && isHidden)
      return `${pod} started as a master while ${survivor.pod} was not ready`;
  }
  return false;
}

/**
 * Whether the failover leader is reconfiguring an unreachable replica while a live replica still
 * waits.
 */
function waitsForLostReplica({ flags, replicas }: SentinelMaster): boolean {
  const hasAny = (own: readonly string[], ...wanted: string[]): boolean =>
    wanted.some((flag) => own.includes(flag));
  return (
    flags.includes('failover_in_progress') &&
    replicas.some((one) => one.flags.join() === 'slave') &&
    replicas.some(
      (one) =>
        hasAny(one.flags, 'reconf_sent', 'reconf_inprog') &&
        hasAny(one.flags, 'disconnected', 's_down'),
    )
  );
}

/** A healthy replica's turn takes about this long too, ms. */
const usualTurnMs = 1000;

function waitedMs({ events = [] }: CauseContext): number {
  const views = ofKind(events, 'view');
  return views.reduce((sum, { view, atUs }, index) => {
    if (!view.sentinel?.masters.some(waitsForLostReplica)) return sum;
    const next = views.slice(index + 1).find((one) => one.view.uid === view.uid) ?? events.at(-1);
    return sum + ((next?.atUs ?? atUs) - atUs) / 1000;
  }, 0);
}

const waitInHook: Advice = {
  summary:
    'Request a failover only once a replica has synced, and let the grace period allow for that wait',
  snippet: shell(
    '# in the preStop hook of the master, before it asks for the failover',
    "until redis-cli info replication | grep -q 'state=online,offset=[1-9]'; do sleep 0.2; done",
  ),
  at: ['server-pre-stop-hook', ...inWorkload],
  inVictim: true,
};

export const twoPodCauses = [
  {
    id: 'sentinels-wait-for-master',
    checks: [...checksOfSentinels, ...checksOfService],
    shownBy:
      'There is no master, too few Sentinels answer for an election, and those in the new, running pods never have',
    explanation:
      'The Sentinels of the new pods did not start while there was no master, and without their votes no replica can become one',
    matches: (_, context) => {
      const pods = missingVoters(context);
      return pods.length > 0 && `No Sentinel answers in ${pods.join(', ')}`;
    },
    fix: {
      summary:
        'Start each Sentinel on the master that a peer names, even if that master is down, and list the other pods with sentinel known-replica, as the shipped sentinel.yaml does',
      precondition: 'shown',
      at: inSentinelScript,
    },
  },
  {
    id: 'stale-pod-bootstraps',
    checks: [...checksOfSentinels, ...writeChecks, 'data-kept'],
    shownBy:
      "A pod that was not the last master restarted as a master, while a surviving replica and the other Sentinels' pods were not ready",
    explanation:
      'A pod with old data made itself the master. The surviving replica was not ready without its master, and by default a Service hides such a pod and its Sentinel',
    matches: (_, context) => !context.loss && bootstrapBesideSurvivor(context),
    detail: (context) => bootstrapBesideSurvivor(context) || null,
    fix: {
      summary:
        'Keep a replica that has synced ready while its master is down, or let a starting pod ask the Sentinel of every pod, ready or not',
      remedy: remedies.readyWithoutMaster,
      at: inWorkload,
    },
    narrow: ({ servers = [] }) =>
      servers.some(({ kind, script }) => kind === 'data' && script?.asksPeers === false)
        ? {
            at: inScript,
            summary: remedies.askSentinelsAtStart.title,
            remedy: remedies.askSentinelsAtStart,
          }
        : null,
  },
  {
    id: 'handover-to-unsynced-replica',
    checks: [...writeChecks, 'data-kept'],
    shownBy:
      'Data is missing, and a restarted replica whose link was never seen up was promoted; it had run beside the old master, or the faults were a joint group',
    explanation:
      'A replica took over that had restarted and not yet synced, so the writes that this replica lacked are lost',
    detail: ({ loss }) => `That was ${loss?.successor?.server.pod}`,
    fix: {
      summary:
        'Make a replica ready only once it has synced, so that a rollout or a disruption budget waits for that',
      remedy: remedies.readyInSync,
      at: inWorkload,
    },
    narrow: ({ servers = [] }) =>
      servers.some(({ probes }) => probes.readinessWaitsForSync || probes.readinessNeedsMaster)
        ? waitInHook
        : null,
  },
  {
    id: 'replica-of-former-master-promoted',
    checks: [...writeChecks, 'data-kept'],
    shownBy:
      'Data is missing, and a second failover promoted a replica that still followed the master from before the first',
    explanation:
      'A replica took over that had never been pointed to the last master, so all writes to that master are lost',
    detail: ({ loss }) => `That was ${loss?.successor?.server.pod}`,
    fix: {
      summary:
        'Let a rollout wait between two pods until every replica follows the new master, for example with minReadySeconds',
      precondition: ({ fields }) =>
        fields.includes('workload.minReadySeconds')
          ? 'the workload has minReadySeconds already'
          : null,
      rest: 'Let a rollout wait longer between two pods, until every replica follows the new master',
      at: inWorkload,
    },
  },
  {
    id: 'failover-waits-for-lost-replica',
    checks: ['outage-within-budget', 'replication-restored'],
    shownBy:
      'For over 1 s the leader of a failover waited for a replica that it could not reach, and left a live one with the old master',
    explanation:
      'The leading Sentinel points only parallel-syncs replicas at a time to the new master, and a lost replica kept the others waiting',
    matches: (symptoms, context) => {
      // The wait ends, so it does not explain an app that never recovers.
      if (has(symptoms, 'outage-after-return', 'persistent-errors')) return false;
      const ms = waitedMs(context);
      const isOfLink = context.check === 'replication-restored';
      if (isOfLink && (ms < 5 * usualTurnMs || !has(symptoms, 'link-down'))) return false;
      return ms > usualTurnMs && `That lasted ${formatMs(ms)}`;
    },
    fix: {
      summary:
        'Raise sentinel parallel-syncs to the number of replicas that the Sentinels list, stale entries included; all may then sync at once',
      precondition: 'shown',
      at: atSentinelSetting('parallel-syncs'),
    },
    narrow: ({ events = [] }, fix) => {
      const counts = ofKind(events, 'view')
        .flatMap(({ view }) => view.sentinel?.masters.filter(waitsForLostReplica) ?? [])
        .map(({ replicas }) => replicas.length);
      return {
        ...fix,
        snippet: sentinelConf(`sentinel parallel-syncs mymaster ${Math.max(...counts)}`),
      };
    },
  },
] as const satisfies readonly Cause[];
