import { traitsOf } from '../../../fault/catalogue.ts';
import { writeFenceCost } from '../../../model/server-facts.ts';
import { shell } from '../../../model/verdict/fix.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { type Advice, inWorkload } from '../../fixes/advice.ts';
import { askAtStart, inAppCode, persist } from '../../fixes/shared-advice.ts';
import * as snippets from '../../fixes/snippets.ts';
import { isFromFiles } from '../../seen/loss.ts';
import type { Cause } from '../cause.ts';
import type { CauseContext } from '../context.ts';
import { lacks } from '../declared.ts';
import { withoutSurge } from '../lifecycle/surge.ts';
import { writeChecks } from './data-loss.ts';
import { missingPersistence } from './persistence.ts';

const promoteOnlySynced: Advice = {
  summary:
    'Keep a server that restarts from becoming ready, or the master, until it has synced, as the shipped sentinel-claims.yaml does',
  at: inWorkload,
};

const despiteFence: Advice = {
  summary:
    'Route clients through an address that follows the failover. The servers have min-replicas-to-write already, which shortens this window and does not close it',
  at: inWorkload,
};

const waitForReplica: Advice = {
  summary:
    'Where a write must survive, send WAIT after it on the same connection and treat a reply of 0 as unknown; that narrows the loss and does not rule it out',
  snippet: shell("printf 'INCR hits\\nWAIT 1 1000\\n' | redis-cli"),
  at: ['app-workload'],
  withJobs: {
    summary:
      'Where a job must survive, send WAIT after adding it, on the same connection, and add it again after a reply of 0; a worker may then get it twice, and that narrows the loss and does not rule it out',
    at: ['app-workload'],
  },
};

const pauseFirst =
  'Writes must be paused from before the failover until the old master is a replica (CLIENT PAUSE … WRITE), which min-replicas-to-write alone does too late';
const pauseWrites = `${pauseFirst}; if a preStop hook already sends that pause, it failed or ended too soon: check its reply and its timeout`;

const inHook = ['server-pre-stop-hook', ...inWorkload] as const;

/** Without Sentinels there is nobody to ask. */
function ofStart({ topologyVariant }: CauseContext): Advice | null {
  const summary =
    'Let a former master wait at its start until a replica has taken over, and then follow that one';
  return topologyVariant === 'withSentinels' ? null : { ...askAtStart, summary, remedy: null };
}

/** Only what the run did not see in place. */
function ofTwoMasters({ unfenced, followsFailover }: CauseContext, fix: Advice): Advice | null {
  if (!followsFailover) return unfenced ? null : despiteFence;
  const summary = `Set min-replicas-to-write, so that a master without replicas stops accepting writes; ${writeFenceCost}`;
  return unfenced ? { ...fix, summary } : waitForReplica;
}

/** Another pod's files were used, so no setting of the writer's persistence would have helped. */
function ofOtherFiles({ loss, wiped, persistence }: CauseContext): Advice | null {
  if (!loss?.successor || wiped || !persistence?.hasClaim) return null;
  if (loss.successor.server.pod === loss.writer.server.pod) return null;
  const couldSave = persistence.appendOnly || traitsOf(loss.fault).losses === 'none';
  const summary =
    'After a restart of all pods, let the others wait for the last master: a replica must not be promoted before it has synced, as in the shipped hardened set-ups';
  return couldSave ? { summary, at: inWorkload } : null;
}

const checksOfTwoMasters = [...writeChecks, 'single-master', 'endpoint-follows-master'] as const;

/** Why single acknowledged writes are missing. loss-causes.ts chooses among them. */
export const writeLossCauses = [
  {
    id: 'returned-during-election',
    checks: checksOfTwoMasters,
    shownBy:
      'A process that started as a master during the fault acknowledged the lost writes, and an election then replaced it',
    explanation:
      'The old master started as a master again and took writes, but a replica was still promoted. The old one then had to discard those writes, which no append-only file prevents',
    fix: askAtStart,
    narrow: ofStart,
  },
  {
    id: 'restarted-as-master',
    checks: checksOfTwoMasters,
    shownBy: 'A process that started as a second master acknowledged the lost writes',
    explanation:
      'A server started as a master although another had that role. Its writes are discarded when it becomes a replica',
    fix: askAtStart,
    narrow: ofStart,
  },
  {
    id: 'handover-without-write-pause',
    checks: checksOfTwoMasters,
    shownBy:
      "A lost write was acknowledged between a replica's promotion and the old master's exit",
    explanation:
      'A replica was promoted while the old master was still running, and clients that stayed connected kept writing to the old one. Those writes are lost',
    fix: {
      summary: pauseWrites,
      precondition: 'shown',
      snippet: shell(
        '# needs Redis 6.2; it pauses writes until a replica has all of them',
        'redis-cli failover timeout 5000',
      ),
      at: inHook,
      inVictim: true,
      inCluster: {
        summary:
          'Request the failover with CLUSTER FAILOVER, which pauses writes first, but not with FORCE or TAKEOVER',
        snippet: shell(
          '# the shipped cluster-handover.yaml has a whole preStop hook',
          'redis-cli -h "$REPLICA" cluster failover',
        ),
        at: inHook,
        inVictim: true,
      },
      withSentinels: {
        summary: pauseWrites,
        precondition: 'shown',
        snippet: snippets.pausedHandover,
        at: inHook,
        inVictim: true,
      },
    },
    narrow: (context, fix) =>
      lacks(context, 'preStop', context.victimWorkloads)
        ? {
            ...fix,
            summary: pauseFirst,
            withSentinels: { ...fix, ...fix.withSentinels, summary: pauseFirst },
          }
        : null,
  },
  {
    id: 'unplanned-failover',
    checks: writeChecks,
    shownBy: 'The master that acknowledged a lost write was replaced, and no fault targeted it',
    explanation:
      "There was a second failover that the fault does not explain, and the old master's last acknowledged writes were lost in it",
    fix: {
      summary:
        'The logs of the servers and Sentinels say whether it was requested or followed a timeout: remove the request, or raise the timeout',
      snippet: shell('# in the report folder', "grep -riE 'failover|sdown|failing' logs"),
      at: [],
    },
  },
  {
    id: 'writes-to-old-master',
    checks: writeChecks,
    shownBy: 'A master acknowledged a lost write while its successor was a master too',
    explanation:
      'Two masters accepted writes: clients still reached one that had been replaced. Its writes were discarded when it became a replica or stopped',
    fix: {
      summary:
        'Route clients through an address that follows the failover, and let a master without replicas refuse writes',
      remedy: remedies.fence,
      rest: 'Route clients through an address that follows the failover',
      at: inWorkload,
    },
    narrow: (context, fix) => withoutSurge(context) ?? ofTwoMasters(context, fix),
  },
  {
    id: 'app-counts-without-redis',
    checks: writeChecks,
    shownBy: 'The app returned new values while the key had no master, and the counter lacks them',
    explanation:
      'The app returned new values while no master could store them, and never wrote them to Redis',
    fix: inAppCode(
      'Return an error while Redis is unavailable, or write those increments afterwards',
    ),
  },
  {
    id: 'counter-rolled-back',
    checks: writeChecks,
    shownBy: 'The counter continued from an older value after its master was lost',
    explanation:
      'The counter lost its last increments: the server that became master had older data',
    fix: waitForReplica,
    // WAIT cannot help where no running replica took over.
    narrow: (context) =>
      context.loss && isFromFiles(context.loss) ? (missingPersistence(context) ?? persist) : null,
  },
  {
    id: 'app-returns-duplicate-values',
    checks: writeChecks,
    suggestedBy: 'Two requests got the same value, and no lost write explains it',
    toDecide: "watch the app's commands with MONITOR on each server",
    explanation:
      'Two requests got the same value, so the app does not return the result of one atomic increment',
    fix: inAppCode(
      'Return what INCR on the master returns, or an error: not a cached value, a read from a replica, or a value that the app computes and stores with SET',
    ),
  },
  {
    id: 'replicated-write-lost',
    checks: writeChecks,
    shownBy: 'A replica had the lost write before its master stopped',
    explanation:
      'A replica had the write before its master stopped, and a server with older data became master',
    fix: {
      ...persist,
      summary:
        'Turn on appendonly and keep its file on a volume, and check the lag of the other replicas',
    },
    narrow(context) {
      const advice = context.loss && isFromFiles(context.loss) ? missingPersistence(context) : null;
      return advice ?? (context.persistence?.appendOnly ? promoteOnlySynced : null);
    },
  },
  {
    id: 'write-lost-without-failover',
    checks: writeChecks,
    suggestedBy: 'Later writes to the same server survived, with no fault in between',
    toDecide: "watch the app's commands with MONITOR on each server",
    explanation: 'Later writes to the same server survived, so the fault did not lose this one',
    fix: inAppCode(
      'Check that the app acknowledges a write only after Redis has, and that nothing deletes it',
    ),
  },
  {
    id: 'unsaved-writes-lost',
    checks: writeChecks,
    shownBy: 'A shard of one server lost writes that were acknowledged before it stopped',
    explanation: 'The server restarted without its last writes, and there is no other copy',
    fix: persist,
    narrow: missingPersistence,
  },
  {
    id: 'restarted-from-older-files',
    checks: [...writeChecks, 'data-kept'],
    shownBy:
      'A lost write was acknowledged before its master stopped, and no replica that kept running took over',
    explanation:
      'The shard restarted from files that lacked its last writes. Replicas do not prevent that: they restart too, or sync from the restarted master',
    fix: persist,
    narrow: (context) => ofOtherFiles(context) ?? missingPersistence(context),
  },
  {
    id: 'asynchronous-replication',
    checks: writeChecks,
    shownBy: 'A lost write was acknowledged before its master stopped or was replaced',
    explanation:
      'Redis acknowledges a write before its replica has it, and the last writes of the old master were never replicated',
    fix: waitForReplica,
  },
] as const satisfies readonly Cause[];
