import { traitsOf } from '../../../fault/catalogue.ts';
import { formatMs } from '../../../model/duration.ts';
import { shell } from '../../../model/verdict/fix.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { type Advice, atSetting, inConfig, inScript, inWorkload } from '../../fixes/advice.ts';
import { persist } from '../../fixes/shared-advice.ts';
import * as snippets from '../../fixes/snippets.ts';
import { type Cause, has, hasFailed, relatedSymptoms, symptomsOfKind } from '../cause.ts';
import type { CauseContext } from '../context.ts';
import { findWhatStops, ofServers, whoStopped, without } from '../declared.ts';
import { withoutSurge } from '../lifecycle/surge.ts';
import { differenceText } from '../topology/promoted-replica.ts';
import { missingPersistence } from './persistence.ts';

export const writeChecks = ['counter-continuity', 'linearizable', 'jobs-processed'] as const;
const checks = [...writeChecks, 'data-kept'] as const;

/** Whether the check failed for data that is gone. */
export function isOfLostData(symptoms: readonly Symptom[], context: CauseContext): boolean {
  if (symptomsOfKind(symptoms, 'job-not-done').some(({ how }) => how === 'in-loss-window'))
    return true;
  const all = [...symptoms, ...relatedSymptoms(context)];
  return (
    checks.some((id) => id === context.check) &&
    !has(symptoms, 'consumer-stopped') &&
    (context.wiped || has(all, 'lost', 'rolled-back', 'key-missing', 'sample-missing', 'evicted'))
  );
}

const waitForOldPod: Advice = {
  summary:
    'Run the server in a StatefulSet with the same claim, which waits for the old pod to end; the strategy Recreate waits only in a rollout, and not after a delete or an eviction',
  remedy: remedies.waitForOldPod,
  at: inWorkload,
  inVictim: true,
};

const snapshotAtStop: Advice = {
  summary:
    'If the old set-up survives --fault rolling-restart, look for a change of dir, appendfilename, the volume or appendonly; a server that starts with appendonly newly off ignores its append-only file, so keep it on, or set a save point before the rollout',
  precondition: 'asks-to-look',
  snippet: shell(
    "redis-cli config set save '300 1' # the server then writes a snapshot as it stops",
  ),
  at: inWorkload,
  inVictim: true,
};

/** Why keys, or all the data of a shard, are missing or changed. */
export const dataLossCauses = [
  {
    id: 'new-master-evicts',
    checks: ['data-kept'],
    shownBy: 'The new master evicted keys that the old one had room for',
    explanation:
      'The new master has a smaller maxmemory than the old one. A replica ignores its limit, so that shows only when it is promoted or restarted',
    matches: (symptoms, context) =>
      has(symptoms, 'evicted') &&
      (differenceText(context, ({ about }) => about.startsWith('maxmemory')) || true),
    fix: {
      summary: 'Give every server of a shard the same maxmemory, in its configuration file',
      remedy: remedies.sameMaxmemory,
      at: inConfig,
    },
  },
  {
    id: 'keys-deleted-elsewhere',
    checks,
    suggestedBy:
      'The fault hit one pod, the topology recovered, and keys of several shards are missing',
    toDecide: 'compare INFO commandstats and evicted_keys before and after the fault',
    explanation:
      'Keys are missing from shards that the fault did not touch, so something else removed them',
    matches: (_, context) => {
      const { fault } = context;
      if (fault && traitsOf(fault.name).class !== 'one-pod') return false;
      // A rollout takes one pod at a time, but reaches every shard.
      if (fault && fault.targets.length > 1 && context.wiped) return false;
      if (hasFailed(context, 'topology-converged') || hasFailed(context, 'one-owner')) return false;
      const missing = symptomsOfKind(relatedSymptoms(context), 'key-missing');
      return new Set(missing.flatMap(({ owner }) => owner ?? [])).size > 1;
    },
    fix: {
      summary:
        'Check maxmemory-policy and expiry times, and look for FLUSHALL in sidecars, hooks and jobs',
      precondition: 'asks-to-look',
      snippet: snippets.commandCounts,
      at: [],
    },
  },
  {
    id: 'slots-reassigned',
    checks,
    shownBy: 'A missing key now belongs to a master of another shard',
    explanation:
      "A master's slots were assigned to a master of another shard, which never had their keys. Redis never does that by itself",
    matches: (_, context) =>
      symptomsOfKind(relatedSymptoms(context), 'key-missing').some(({ moved }) => moved),
    fix: {
      summary:
        'Look for redis-cli --cluster fix, CLUSTER ADDSLOTS or SETSLOT in sidecars, jobs and operators, and let them wait for the replica, or move the keys with the slots (--cluster rebalance)',
      snippet: shell("grep -rniE 'cluster +(fix|addslots|setslot)' ."),
      at: [],
    },
  },
  {
    id: 'writable-replica',
    checks: writeChecks,
    suggestedBy: 'A replica accepts writes, values repeat or decrease, and no key is missing',
    toDecide: "watch the app's commands with MONITOR on each server",
    explanation:
      'The replicas accept writes (replica-read-only no). Writes that the app sends to one never reach the master, and are gone after the next full sync',
    matches: (symptoms, context) => {
      const all = [...symptoms, ...relatedSymptoms(context)];
      return (
        context.writableReplica &&
        (has(all, 'decreased-without-restart') ||
          (has(all, 'duplicate-value') && !has(all, 'rolled-back'))) &&
        !has(all, 'key-missing') &&
        !context.wiped
      );
    },
    fix: {
      summary: 'Set replica-read-only yes, and route the app to the master',
      remedy: remedies.readOnlyReplicas,
      rest: 'Route the app to the master, and look for a CONFIG SET that makes replicas writable',
      at: atSetting('replica-read-only'),
    },
  },
  {
    id: 'key-overwritten',
    checks,
    shownBy: 'A master that kept running returned a lower value than before',
    explanation:
      'A server returned a lower value than it had acknowledged, with no restart between those two requests, so something other than the fault deleted or overwrote the key',
    matches: (symptoms, context) =>
      has([...symptoms, ...relatedSymptoms(context)], 'decreased-without-restart'),
    fix: {
      summary:
        'Look for FLUSHALL, DEL or SET by other clients, and check expiry times and maxmemory-policy',
      precondition: 'asks-to-look',
      snippet: snippets.commandCounts,
      at: [],
    },
  },
  {
    id: 'all-copies-stopped',
    checks,
    shownBy: 'A shard lost its data, and servers that the fault did not target were stopped too',
    explanation:
      "Healthy servers that the fault did not target were stopped from outside, and the shard's data was gone afterwards",
    doubt: whoStopped,
    fix: {
      summary: 'Check their liveness probe: it must pass during a failover',
      remedy: remedies.tolerantLiveness,
      at: ['server-liveness-probe', ...inWorkload],
    },
    narrow: without('livenessProbe', ofServers, findWhatStops),
  },
  {
    id: 'killed-after-grace-period',
    checks,
    shownBy: 'The victim outlived its grace period, and data from before its end is missing',
    explanation:
      'The server did not stop on SIGTERM and was killed at the end of its grace period, so it could not save its data',
    detail: ({ killed }) => killed && `${killed.pod} was killed after ${formatMs(killed.afterMs)}`,
    fix: {
      summary:
        'Start the server with exec, so that it receives SIGTERM, and check its log for a failed shutdown',
      remedy: remedies.execServer,
      rest: "Check the server's log for a failed shutdown, and the preStop hook for a wait that outlasts the grace period",
      at: inScript,
      inVictim: true,
    },
    narrow: ({ isUpgrade }) =>
      isUpgrade
        ? {
            summary:
              'The killed pod ran the old release, which no edit reaches, so stop the writers and save the data before this rollout. Later rollouts need a server that receives SIGTERM',
            at: [],
          }
        : null,
  },
  {
    id: 'replacement-started-early',
    checks,
    shownBy:
      'A shard lost its data, and the new pod answered over 2 s before the old one exited, or ran while the old one was saving to their claim',
    explanation:
      'The new server started while the old one was still terminating, so it could not load what the old one saved on exit',
    fix: {
      summary:
        'Use a StatefulSet with a volume: unlike a Deployment, it waits for the old pod to end',
      remedy: remedies.dataClaim,
      at: inWorkload,
      inVictim: true,
    },
    // In a rollout both pods take writes, so the append-only file that may stand in for a StatefulSet would not help.
    narrow: (context) =>
      context.persistence?.hasClaim ? (withoutSurge(context) ?? waitForOldPod) : null,
  },
  {
    id: 'empty-after-upgrade',
    checks,
    suggestedBy: 'A shard of one server came back empty from an upgrade',
    toDecide: 'compare the files in the data directory with the new settings',
    explanation: 'The server came back empty with the new set-up, and there is no other copy',
    fix: {
      summary:
        'If the old set-up survives --fault rolling-restart, look for a change of dir, dbfilename, the volume or appendonly; a server loads only the kind of file that appendonly selects, so before the rollout run CONFIG SET appendonly yes if you turn it on, or CONFIG SET save if you turn it off',
      precondition: 'asks-to-look',
      snippet: shell(
        'redis-cli config set appendonly yes',
        "redis-cli info persistence | grep -E 'aof_enabled|aof_rewrite_(in_progress|scheduled)' # roll out only on 1, 0 and 0",
      ),
      at: inWorkload,
      inVictim: true,
    },
    narrow: ({ persistence }) => (persistence?.appendOnly ? snapshotAtStop : null),
  },
  {
    id: 'only-copy-not-persisted',
    checks,
    shownBy: 'A shard of one server came back empty',
    explanation: 'The server came back empty, and there is no other copy',
    fix: persist,
    narrow: missingPersistence,
  },
  {
    id: 'no-copy-persisted',
    checks,
    shownBy: 'A shard lost its data, no replica outlived its master, and its master had no claim',
    explanation: 'All copies stopped at once, and the data was on no volume that outlives a pod',
    fix: persist,
    narrow: missingPersistence,
  },
  {
    id: 'empty-replica-promoted',
    checks,
    shownBy: 'A shard lost its data, and its replica was promoted',
    explanation: 'A replica that did not have the data was promoted',
    fix: {
      summary:
        'Let replicas keep their data on a volume, and let a pod become ready only once it is in sync, so that a rollout waits for it',
      remedy: remedies.readyInSync,
      at: inWorkload,
    },
  },
  {
    id: 'master-restarted-empty',
    checks,
    shownBy: 'A shard lost its data, and no replica was promoted before its master was back',
    explanation:
      'The master came back empty before a replica took over, and its replicas synced the empty data set',
    fix: {
      ...persist,
      withSentinels: {
        summary:
          'Let a master that lost its data wait at its start until the Sentinels name another, or keep its data with appendonly on a volume that outlives the pod',
        remedy: remedies.askSentinelsAtStart,
        otherwise: remedies.appendOnly,
        at: inScript,
        inVictim: true,
      },
    },
    narrow: (context) =>
      context.topologyVariant === 'withSentinels' ? null : missingPersistence(context),
  },
  {
    id: 'incomplete-replica-promoted',
    checks: ['data-kept'],
    suggestedBy: 'Sampled keys without a TTL are missing, and no client removed them',
    toDecide: 'compare INFO commandstats and evicted_keys before and after the fault',
    explanation: 'The current master lacks keys that the old one had, so its copy was incomplete',
    fix: {
      summary: 'Keep replica-read-only and replica-ignore-maxmemory at yes',
      remedy: remedies.exactReplicas,
      at: inConfig,
    },
  },
] as const satisfies readonly Cause[];
