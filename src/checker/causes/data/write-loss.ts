import type { Span } from '../../../model/duration.ts';
import { shell } from '../../../model/verdict/fix.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { type Advice, inScript, inWorkload } from '../../fixes/advice.ts';
import { inAppCode, persist } from '../../fixes/shared-advice.ts';
import * as snippets from '../../fixes/snippets.ts';
import { ofKind } from '../../run-index.ts';
import { type Cause, has, relatedSymptoms, symptomsOfKind } from '../cause.ts';
import type { CauseContext } from '../context.ts';
import { lacks } from '../declared.ts';
import { withoutSurge } from '../lifecycle/surge.ts';
import { isOnlyCopy, writeChecks } from './data-loss.ts';
import { acknowledgedWithin, lostBeforeMasterEnded, rolledBackAtMasterEnd } from './loss-timing.ts';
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

/** A server that started as a second master, if a lost write was acknowledged while there were two. */
function secondMaster(context: CauseContext): (Span & { readonly pod: string }) | undefined {
  const { before, events = [], twoMasters, topologyVariant, wiped } = context;
  if (topologyVariant !== 'withSentinels' || wiped || !before) return undefined;
  const ranBefore = [...before.views.values()].map(({ server }) => server?.runId);
  const views = ofKind(events, 'view').filter(
    ({ view }) => view.server && !ranBefore.includes(view.server.runId),
  );
  return [...Map.groupBy(views, ({ view }) => view.server?.runId).values()]
    .flatMap(([first]) => {
      if (first?.view.server?.replication.role !== 'master') return [];
      const { atUs, view } = first;
      if (!twoMasters.some(({ fromUs, toUs }) => fromUs <= atUs && atUs <= toUs)) return [];
      return twoMasters
        .filter(({ toUs }) => toUs >= atUs)
        .map(({ toUs }) => ({ pod: view.pod, fromUs: atUs, toUs }));
    })
    .find((span) => acknowledgedWithin(relatedSymptoms(context), [span]));
}

/** Comes before `stale-pod-bootstraps`, because replicas are often not ready during an election. */
export const returnedDuringElection = {
  id: 'returned-during-election',
  checks: [...writeChecks, 'single-master'],
  evidence:
    'With Sentinels, a killed master answered as a master during the election, and a lost write was acknowledged between then and its demotion',
  explanation:
    'The killed master returned during the election and took writes, but the Sentinels still promoted a replica. There were two masters until the old one was demoted and discarded those writes, which no append-only file prevents',
  matches(_, context) {
    const { returns = [], topologyVariant, wiped } = context;
    if (topologyVariant !== 'withSentinels' || wiped) return false;
    const spans = returns.filter(({ when, asMaster }) => when === 'during-election' && asMaster);
    return acknowledgedWithin(relatedSymptoms(context), spans);
  },
  fix: {
    summary:
      "Let the server's own container ask the Sentinels at each start, and wait for the failover while they name this pod; an init container does not run again after a crash",
    remedy: remedies.askSentinelsAtStart,
    at: inScript,
    inVictim: true,
  },
} as const satisfies Cause;

/** Comes before the missing write fence, which would only limit the damage. */
export const restartedAsMaster = {
  id: 'restarted-as-master',
  checks: [...writeChecks, 'single-master'],
  evidence:
    'With Sentinels, a new server process began as a second master, and a lost write was acknowledged before that ended',
  explanation:
    'A server started as a master although the Sentinels had promoted another. Its writes were discarded when they made it a replica',
  matches: (_, context) => secondMaster(context) !== undefined,
  seen: (context) => [
    {
      kind: 'sync',
      summary: `${secondMaster(context)?.pod} started as a master while another server was the master`,
      lines: [],
    },
  ],
  fix: {
    summary:
      "Let the server's own container ask the Sentinels for the master, and start as its replica; an init container does not run again after a crash",
    remedy: remedies.askSentinelsAtStart,
    at: inScript,
    inVictim: true,
  },
} as const satisfies Cause;

/** Why single acknowledged writes are missing. These come after the loss of whole keys. */
export const writeLossCauses = [
  {
    id: 'handover-without-write-pause',
    checks: writeChecks,
    evidence:
      "A lost write was acknowledged between a replica's promotion and the old master's exit",
    explanation:
      'A replica was promoted while the old master was still running, and clients that stayed connected kept writing to the old one. Those writes are lost',
    matches: (symptoms, context) =>
      acknowledgedWithin([...symptoms, ...relatedSymptoms(context)], context.handovers),
    fix: {
      summary: pauseWrites,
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
    evidence: 'The master that acknowledged a lost write was replaced, and no fault targeted it',
    explanation:
      "There was a second failover that the fault does not explain, and the old master's last acknowledged writes were lost in it",
    matches: (_, context) =>
      symptomsOfKind(relatedSymptoms(context), 'lost').some(({ replaced }) => replaced),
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
    evidence:
      'A replaced master acknowledged writes during the same fault, or a lost write was acknowledged while there were two masters',
    explanation:
      'Two masters accepted writes: clients still reached one that had been replaced. Its writes were discarded when it became a replica or stopped',
    matches: (symptoms, context) =>
      context.findings.some(
        ({ verdict, symptoms = [] }) => verdict === 'fail' && has(symptoms, 'wrote-to-old-master'),
      ) || acknowledgedWithin([...symptoms, ...relatedSymptoms(context)], context.twoMasters),
    fix: {
      summary:
        'Route clients through an address that follows the failover, and let a master without replicas refuse writes',
      remedy: remedies.fence,
      at: inWorkload,
    },
    narrow: (context) => withoutSurge(context) ?? (context.unfenced ? null : despiteFence),
  },
  {
    id: 'app-counts-without-redis',
    checks: writeChecks,
    evidence: 'The app returned new values while the key had no master, and the counter lacks them',
    explanation:
      'The app returned new values while no master could store them, and never wrote them to Redis',
    matches: (_, context) =>
      symptomsOfKind(relatedSymptoms(context), 'rolled-back').some(({ uncounted }) => uncounted),
    fix: inAppCode(
      'Return an error while Redis is unavailable, or write those increments afterwards',
    ),
  },
  {
    id: 'counter-rolled-back',
    checks: writeChecks,
    evidence: 'The counter continued from an older value after its master was lost',
    explanation:
      'The counter lost its last increments: the server that became master had older data',
    matches: (_, context) => rolledBackAtMasterEnd(relatedSymptoms(context), context),
    fix: waitForReplica,
    // WAIT cannot help where no running replica took over.
    narrow: (context) =>
      context.restartedFromDisk ? (missingPersistence(context) ?? persist) : null,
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
    fix: inAppCode(
      'Return what INCR on the master returns, or an error: not a cached value, a read from a replica, or a value that the app computes and stores with SET',
    ),
  },
  {
    id: 'replicated-write-lost',
    checks: writeChecks,
    evidence: 'A replica had the lost write before its master stopped',
    explanation:
      'A replica had the write before its master stopped, and a server with older data became master',
    matches: (symptoms) => symptomsOfKind(symptoms, 'lost').some(({ copied }) => copied),
    fix: {
      ...persist,
      summary:
        'Turn on appendonly and keep its file on a volume, and check the lag of the other replicas',
    },
    narrow(context) {
      const advice = context.restartedFromDisk ? missingPersistence(context) : null;
      return advice ?? (context.persistence?.appendOnly ? promoteOnlySynced : null);
    },
  },
  {
    id: 'write-lost-without-failover',
    checks: writeChecks,
    evidence: 'Later writes to the same server survived, with no fault in between',
    explanation: 'Later writes to the same server survived, so the fault did not lose this one',
    matches: (symptoms, context) => {
      // Prefer the symptoms of counter-continuity: no other check records whether later writes
      // survived.
      const own = context.findings.find(({ id }) => id === 'counter-continuity')?.symptoms;
      const lost = symptomsOfKind(own ?? symptoms, 'lost');
      return has(symptoms, 'lost') && lost.length > 0 && lost.every(({ followed }) => followed);
    },
    fix: inAppCode(
      'Check that the app acknowledges a write only after Redis has, and that nothing deletes it',
    ),
  },
  {
    id: 'unsaved-writes-lost',
    checks: writeChecks,
    evidence: 'A shard of one server lost writes that were acknowledged before it stopped',
    explanation: 'The server restarted without its last writes, and there is no other copy',
    matches: (symptoms, context) => isOnlyCopy(context) && lostBeforeMasterEnded(symptoms, context),
    fix: persist,
    narrow: missingPersistence,
  },
  {
    id: 'restarted-from-older-files',
    checks: [...writeChecks, 'data-kept'],
    evidence:
      'A lost write was acknowledged before its master stopped, and no replica that kept running took over',
    explanation:
      'The shard restarted from files that lacked its last writes. Replicas do not prevent that: they restart too, or sync from the restarted master',
    matches: (symptoms, context) =>
      context.restartedFromDisk &&
      lostBeforeMasterEnded(
        has(symptoms, 'key-missing') ? relatedSymptoms(context) : symptoms,
        context,
      ),
    fix: persist,
    narrow: missingPersistence,
  },
  {
    id: 'asynchronous-replication',
    checks: writeChecks,
    evidence: 'A lost write was acknowledged before its master stopped or was replaced',
    explanation:
      'Redis acknowledges a write before its replica has it, and the last writes of the old master were never replicated',
    matches: lostBeforeMasterEnded,
    fix: waitForReplica,
  },
] as const satisfies readonly Cause[];
