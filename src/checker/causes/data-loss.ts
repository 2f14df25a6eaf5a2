import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import { upgradeFault } from '../../model/fault.ts';
import {
  anySymptom,
  type Cause,
  has,
  hasFailed,
  relatedSymptoms,
  symptomsOfKind,
} from './cause.ts';
import { affectedShards, type CauseContext } from './context.ts';
import { acknowledgedWithin, lostBeforeMasterEnded, rolledBackAtMasterEnd } from './loss-timing.ts';
import { differenceText } from './promoted-replica.ts';

const writeChecks = ['counter-continuity', 'linearizable', 'jobs-processed'] as const;
const checks = [...writeChecks, 'data-kept'] as const;

function isOnlyCopy({ fault }: CauseContext): boolean {
  const shards = affectedShards(fault);
  return shards.length > 0 && shards.every(({ members }) => members.length === 1);
}

/** Why acknowledged writes or keys are missing. */
export const dataLossCauses: readonly Cause[] = [
  {
    id: 'new-master-evicts',
    checks: ['data-kept'],
    evidence: 'The new master evicted keys that the old one had room for',
    explanation:
      'The new master has a smaller maxmemory than the old one. A replica ignores its limit, so that shows only when it is promoted or restarted',
    matches: (symptoms, context) =>
      has(symptoms, 'evicted') &&
      (differenceText(context, ({ about }) => about.startsWith('maxmemory')) || true),
  },
  {
    id: 'keys-deleted-elsewhere',
    checks,
    evidence:
      'The fault hit one pod, the topology recovered, and keys of several shards are missing',
    explanation:
      'Keys are missing from shards that the fault did not touch, so something else removed them',
    matches: (_, context) => {
      const { fault } = context;
      if (fault && traitsOf(fault.name).class !== 'one-pod') return false;
      if (hasFailed(context, 'topology-converged') || hasFailed(context, 'one-owner')) return false;
      const missing = symptomsOfKind(relatedSymptoms(context), 'key-missing');
      return new Set(missing.flatMap(({ owner }) => owner ?? [])).size > 1;
    },
  },
  {
    id: 'slots-reassigned',
    checks,
    evidence: 'A missing key now belongs to a master of another shard',
    explanation:
      "The lost master's slots were assigned to a master of another shard, which never had their keys. Redis never does that by itself",
    matches: (_, context) =>
      symptomsOfKind(relatedSymptoms(context), 'key-missing').some(({ moved }) => moved),
  },
  {
    id: 'writable-replica',
    checks: writeChecks,
    evidence: 'A replica accepts writes, values repeat or decrease, and no key is missing',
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
  },
  {
    id: 'key-overwritten',
    checks,
    evidence: 'A master that kept running returned a lower value than before',
    explanation:
      'The server that had acknowledged the higher value kept running and then returned a lower one, so something other than the fault deleted or overwrote the key',
    matches: (symptoms, context) =>
      has([...symptoms, ...relatedSymptoms(context)], 'decreased-without-restart'),
  },
  {
    id: 'all-copies-stopped',
    checks,
    evidence: 'A shard lost its data, and servers that the fault did not target were stopped too',
    explanation:
      'Healthy servers that the fault did not target were stopped from outside. They held the data in memory only, so it was lost with them',
    matches: (_, context) => context.wiped && has(relatedSymptoms(context), 'others-killed'),
  },
  {
    id: 'killed-after-grace-period',
    checks,
    evidence: 'The victim outlived its grace period, and data from before its end is missing',
    explanation:
      'The server did not stop on SIGTERM and was killed at the end of its grace period, so it could not save its data',
    matches: (symptoms, context) =>
      context.killed !== null &&
      (context.wiped ||
        (lostBeforeMasterEnded(symptoms, context) && context.handovers.length === 0)) &&
      `${context.killed.pod} was killed after ${formatMs(context.killed.afterMs)}`,
  },
  {
    id: 'replacement-started-early',
    checks,
    evidence: 'A shard lost its data, and the new pod answered over 2 s before the old one exited',
    explanation:
      'The new server started while the old one was still terminating, so it could not load what the old one saved on exit',
    matches: (_, { wiped, overlapped }) => wiped && overlapped,
  },
  {
    id: 'empty-after-upgrade',
    checks,
    evidence: 'A shard of one server came back empty from an upgrade',
    explanation: 'The server came back empty with the new set-up, and there is no other copy',
    matches: (_, context) =>
      context.fault?.name === upgradeFault && context.wiped && isOnlyCopy(context),
  },
  {
    id: 'only-copy-not-persisted',
    checks,
    evidence: 'A shard of one server came back empty',
    explanation: 'The server came back empty, and there is no other copy',
    matches: (_, context) => context.wiped && isOnlyCopy(context),
  },
  {
    id: 'empty-replica-promoted',
    checks,
    evidence: 'A shard lost its data, and its replica was promoted',
    explanation: 'A replica that did not have the data was promoted',
    matches: (_, { wiped, promoted }) => wiped && promoted,
  },
  {
    id: 'master-restarted-empty',
    checks,
    evidence: 'A shard lost its data, and no replica was promoted before its master was back',
    explanation:
      'The master came back empty before a replica took over, and its replicas synced the empty data set',
    matches: (_, { wiped }) => wiped,
  },
  {
    id: 'incomplete-replica-promoted',
    checks: ['data-kept'],
    evidence: 'Sampled keys without a TTL are missing, and no client removed them',
    explanation: 'The current master lacks keys that the old one had, so its copy was incomplete',
    matches: anySymptom('sample-missing'),
  },
  {
    id: 'handover-without-write-pause',
    checks: writeChecks,
    evidence:
      "A lost write was acknowledged between a replica's promotion and the old master's exit",
    explanation:
      'A replica was promoted while the old master was still running, and clients that stayed connected kept writing to the old one. Those writes are lost',
    matches: (symptoms, context) =>
      acknowledgedWithin([...symptoms, ...relatedSymptoms(context)], context.handovers),
  },
  {
    id: 'unplanned-failover',
    checks: writeChecks,
    evidence: 'The master that acknowledged a lost write was replaced, and no fault targeted it',
    explanation:
      "There was a second failover that the fault does not explain, and the old master's last acknowledged writes were lost in it",
    matches: (_, context) =>
      symptomsOfKind(relatedSymptoms(context), 'lost').some(({ replaced }) => replaced),
  },
  {
    id: 'writes-to-old-master',
    checks: writeChecks,
    evidence:
      'A replaced master acknowledged writes during the same fault, or a lost write was acknowledged while there were two masters',
    explanation:
      'Two masters accepted writes: clients still reached one that had been replaced. Its writes were discarded when it became a replica',
    matches: (symptoms, context) =>
      context.findings.some(
        ({ verdict, symptoms = [] }) => verdict === 'fail' && has(symptoms, 'wrote-to-old-master'),
      ) || acknowledgedWithin([...symptoms, ...relatedSymptoms(context)], context.twoMasters),
  },
  {
    id: 'app-counts-without-redis',
    checks: writeChecks,
    evidence: 'The app returned new values while the key had no master, and the counter lacks them',
    explanation:
      'The app returned new values while no master could store them, and never wrote them to Redis',
    matches: (_, context) =>
      symptomsOfKind(relatedSymptoms(context), 'rolled-back').some(({ uncounted }) => uncounted),
  },
  {
    id: 'counter-rolled-back',
    checks: writeChecks,
    evidence: 'The counter continued from an older value after its master was lost',
    explanation:
      'The counter lost its last increments: the server that became master had older data',
    matches: (_, context) => rolledBackAtMasterEnd(relatedSymptoms(context), context),
  },
  {
    id: 'app-returns-duplicate-values',
    checks: writeChecks,
    evidence: 'Two requests got the same value, and no lost write explains it',
    explanation:
      'Two requests got the same value, so the app does not return the result of one atomic increment',
    matches: (symptoms, { findings }) => {
      const order = findings.find(({ id }) => id === 'linearizable')?.symptoms ?? [];
      const first = symptoms[0]?.kind;
      // Where values also decrease, the first contradiction in the history points to the cause.
      return (
        first === 'duplicate-value' ||
        (first === 'inconsistent-values' &&
          order[0]?.kind === 'duplicate-value' &&
          !has([...symptoms, ...order], 'lost'))
      );
    },
  },
  {
    id: 'replicated-write-lost',
    checks: writeChecks,
    evidence: 'A replica had the lost write before its master stopped',
    explanation:
      'A replica had the write before its master stopped, and a server with older data became master',
    matches: (symptoms) => symptomsOfKind(symptoms, 'lost').some(({ copied }) => copied),
  },
  {
    id: 'write-lost-without-failover',
    checks: writeChecks,
    evidence: 'Later writes to the same server survived, with no fault in between',
    explanation: 'Later writes to the same server survived, so the fault did not lose this one',
    matches: (symptoms, context) => {
      // Only counter-continuity looks for later writes.
      const own = context.findings.find(({ id }) => id === 'counter-continuity')?.symptoms;
      const lost = symptomsOfKind(own ?? symptoms, 'lost');
      return has(symptoms, 'lost') && lost.length > 0 && lost.every(({ followed }) => followed);
    },
  },
  {
    id: 'unsaved-writes-lost',
    checks: writeChecks,
    evidence: 'A shard of one server lost writes that were acknowledged before it stopped',
    explanation: 'The server restarted without its last writes, and there is no other copy',
    matches: (symptoms, context) => isOnlyCopy(context) && lostBeforeMasterEnded(symptoms, context),
  },
  {
    id: 'asynchronous-replication',
    checks: writeChecks,
    evidence: 'A lost write was acknowledged before its master stopped or was replaced',
    explanation:
      'Redis acknowledges a write before its replica has it, and the last writes of the old master were never replicated',
    matches: lostBeforeMasterEnded,
  },
];
