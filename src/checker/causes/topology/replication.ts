import { redisConf, shell } from '../../../model/verdict/fix.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import { authorityOf } from '../../../redis/address.ts';
import * as remedies from '../../../remedy/remedies.ts';
import type { WorldState } from '../../../topology/state.ts';
import { type Link, linksOf } from '../../diagnostics/links.ts';
import { isConnectFailure, syncRefusal } from '../../diagnostics/server-log.ts';
import { type Advice, atSetting, inScript, inWorkload } from '../../fixes/advice.ts';
import { addReplica } from '../../fixes/shared-advice.ts';
import { anySymptom, type Cause, checksOfService, has, symptomsOfKind } from '../cause.ts';
import { type CauseContext, masterPeriods } from '../context.ts';
import { monitorAnnouncedName, nameByService, nameInMonitor } from './one-name.ts';

const checks = ['replication-restored'] as const;
const checksOfLink = [...checks, 'topology-converged'] as const;

function replicasIn({ views }: WorldState) {
  return [...views.values()]
    .flatMap(({ server }) => server?.replication ?? [])
    .filter(({ role }) => role === 'slave');
}

function syncLines({ diagnosis }: CauseContext): readonly string[] {
  return diagnosis.syncs.flatMap(({ lines }) => lines);
}

/** The remedy only adds missing directives, and would call those right that the log shows to be wrong. */
function adviceForRefusal(context: CauseContext): Advice | undefined {
  const { advice, despiteMasterauth: summary } = syncRefusal(syncLines(context)) ?? {};
  const servers = context.servers?.filter(({ kind }) => kind === 'data') ?? [];
  const isSet =
    servers.length > 0 &&
    servers.every(
      ({ settings, login = 'none' }) =>
        settings.masterauth && (settings.requirepass || login !== 'none'),
    );
  return summary && isSet ? { summary, at: ['directive masterauth', ...inScript] } : advice;
}

/** A replica logs a refused login at every attempt, so a log with other failures rules that out. */
function hasReplicaLog({ diagnosis }: CauseContext): boolean {
  return diagnosis.syncs.some(({ role, lines }) => role === 'replica' && lines.length > 0);
}

/**
 * Adds the broken links of unready pods, because a readiness probe may require the link. An unready
 * pod with a sound link shows that the probe fails for another reason.
 */
function withLinksOfUnready(
  symptoms: readonly Symptom[],
  { violations }: CauseContext,
): readonly Symptom[] {
  const broken = (['link-down', 'dials-elsewhere', 'follows-itself'] as const).flatMap((kind) =>
    symptomsOfKind(violations, kind),
  );
  const links = symptomsOfKind(symptoms, 'pod-not-ready').map(({ pod, reason }) =>
    broken.filter((link) => link.pod === pod && !reason),
  );
  return links.every(({ length }) => length > 0) ? [...symptoms, ...links.flat()] : symptoms;
}

/** Before a fault, and for a replica that refuses the observer, only its log shows the link. */
function isUnreadyWithoutSync(symptoms: readonly Symptom[], { diagnosis }: CauseContext): boolean {
  const unready = symptomsOfKind(symptoms, 'pod-not-ready').map(({ pod }) => pod);
  return diagnosis.syncs.some(({ pod, lines }) => unready.includes(pod) && syncRefusal(lines));
}

/** An address to which no replica has ever connected, other than a running server's own. */
function unusableMasterAddress({
  fault,
  world,
  diagnosis,
  topologyVariant,
}: CauseContext): string | null {
  if (fault !== null || topologyVariant === 'inCluster') return null;
  const links = linksOf(world).filter(({ purpose }) => purpose === 'replication');
  const addressOf = ({ ip, port }: Link) => authorityOf({ host: ip, port });
  const usable = [
    ...links.filter(({ isUp }) => isUp).map(addressOf),
    ...[...world.views.values()].map(({ address }) => address),
  ];
  const failing = links.filter(({ from }) =>
    diagnosis.syncs.some(({ pod, lines }) => pod === from.name && lines.every(isConnectFailure)),
  );
  return failing.map(addressOf).find((address) => !usable.includes(address)) ?? null;
}

const correctMasterAddress: Advice = {
  summary:
    "Give replicaof the master's port, and a name that leads to it from the replica's pod, such as its pod's name under a headless Service that exists",
  at: ['setting replicaof', ...inWorkload],
};

const readReplicaLog = "Correct what the replica's log names as the reason why the sync fails";

const unreplicated = ['lonely-slots', 'lonely-master', 'no-replicas'] as const;

const followMasterByName: Advice = {
  summary:
    'Let replicas follow their master by a host name that survives a restart, and let Sentinels replace a master that is gone',
  precondition: 'shown',
  snippet: redisConf('replicaof redis-0.redis 6379'),
  at: ['setting replicaof', ...inWorkload],
  inCluster: {
    summary:
      "Bring the master's pod back with its nodes.conf, and introduce its address with CLUSTER MEET at each start",
    remedy: remedies.meetPeers,
    at: inScript,
  },
  withSentinels: {
    summary:
      'Let each server ask the Sentinels for the master when it starts, and announce a host name by which they can reconfigure it',
    remedy: remedies.askSentinelsAtStart,
    at: inScript,
  },
};

/** Replicas that are missing or do not replicate. */
export const replicationCauses = [
  {
    id: 'server-listed-twice',
    checks: [...checksOfLink, 'no-ghosts', 'topology-formed'],
    shownBy: 'A Sentinel lists one pod under two addresses',
    explanation:
      'The Sentinels know one server under two names, such as its host name and its address, and treat it as two. When they promote it they also make it a replica of itself, and then no server accepts writes',
    matches: (symptoms, context) =>
      has(symptoms, 'listed-twice') ||
      (has(withLinksOfUnready(symptoms, context), 'follows-itself') &&
        has(context.violations, 'listed-twice')),
    fix: {
      summary:
        "Set replica-announce-ip to the pod's host name, spelled as in sentinel monitor, so that it has only one name",
      remedy: remedies.announceHostName,
      rest: nameInMonitor(),
      at: ['setting replica-announce-ip', ...inScript],
    },
    seen: ({ violations }) =>
      symptomsOfKind(violations, 'listed-twice')
        .filter(({ addresses }) => new Set(addresses).size > 1)
        .slice(0, 1)
        .map(({ sentinel, pod, addresses }) => ({
          kind: 'address',
          summary: `${sentinel} lists ${pod} under these names`,
          lines: addresses,
        })),
    narrow: (context, fix) =>
      monitorAnnouncedName(context) ??
      nameByService(context) ??
      (symptomsOfKind(context.violations, 'listed-twice').some(({ addresses }) =>
        addresses.some((name) => name.includes('.svc.')),
      )
        ? { ...fix, remedy: remedies.announceFullName }
        : null),
  },
  {
    id: 'replica-of-itself',
    checks: checksOfLink,
    shownBy: 'A server replicates from its own address',
    explanation:
      'A server was made a replica of itself, so it accepts no writes and receives no data',
    matches: (symptoms, context) => has(withLinksOfUnready(symptoms, context), 'follows-itself'),
    fix: {
      summary:
        'The start script must handle the case that the master it is told about is its own pod',
      snippet: shell(
        "# SELF is this pod's name or address, in the same form as $master",
        '[ "$master" = "$SELF" ] || set -- --replicaof "$master" 6379',
        'exec redis-server /conf/redis.conf "$@"',
      ),
      at: inScript,
    },
  },
  {
    id: 'replica-has-old-master-address',
    checks: checksOfLink,
    shownBy: 'After the fault a replica connects to an address that its master does not have',
    explanation:
      "The replica still connects to its master's old address. When both were down together, Redis never tells it the new one",
    matches: (symptoms, context) =>
      context.fault !== null && has(withLinksOfUnready(symptoms, context), 'dials-elsewhere'),
    fix: {
      summary: "Introduce the master's new address with CLUSTER MEET at each start",
      remedy: remedies.meetPeers,
      at: inScript,
    },
  },
  {
    id: 'replica-follows-missing-master',
    checks: checksOfLink,
    shownBy: "A replica's link is down, and its master's address leads to no live pod",
    explanation:
      'The replica connects to an address that no Redis pod has any more, and was not given the new master',
    matches: (symptoms, context) =>
      symptomsOfKind(withLinksOfUnready(symptoms, context), 'link-down').some(
        ({ astray }) => astray,
      ),
    fix: followMasterByName,
  },
  {
    id: 'maxclients-reached',
    checks: [
      ...checks,
      ...checksOfService,
      'topology-formed',
      'topology-converged',
      'app-survives',
      'metrics',
    ],
    shownBy: 'A server answered "max number of clients reached"',
    explanation:
      'The servers are at maxclients, so they reject every new connection, from replicas too',
    matches: (_, { atMaxClients }) => atMaxClients,
    fix: {
      summary: 'Reuse or close connections in the app, or raise maxclients',
      remedy: remedies.moreClients,
      rest: 'Reuse or close connections in the app',
      at: atSetting('maxclients'),
    },
  },
  {
    id: 'replica-follows-dead-master',
    checks: checksOfLink,
    shownBy: "A replica's link is down, and its master is unreachable",
    explanation: 'The replica still follows a master that does not answer, and was given no other',
    matches: (symptoms, context) =>
      symptomsOfKind(withLinksOfUnready(symptoms, context), 'link-down').some(({ master }) =>
        symptomsOfKind(context.violations, 'unreachable').some(
          ({ server }) => server === (typeof master === 'string' ? master : master.pod),
        ),
      ),
    fix: followMasterByName,
  },
  {
    id: 'replica-cannot-sync',
    checks: [...checks, 'topology-formed', 'topology-converged'],
    shownBy: "A replica's link to its master stays down",
    explanation: 'A replica cannot sync from its master, so it cannot replace it',
    matches: (symptoms, context) => {
      const isDown =
        has(withLinksOfUnready(symptoms, context), 'link-down') ||
        isUnreadyWithoutSync(symptoms, context) ||
        (has(symptoms, ...unreplicated) &&
          replicasIn(context.world).some(({ masterLink }) => masterLink === 'down'));
      if (!isDown) return false;
      const reason = syncRefusal(syncLines(context));
      if (reason) return `It ${reason.text}`;
      const address = unusableMasterAddress(context);
      if (address !== null) return `It cannot connect to ${address}`;
      return !context.hasPassword || hasReplicaLog(context) || 'The servers require a password';
    },
    doubt: (context) =>
      syncRefusal(syncLines(context)) || unusableMasterAddress(context)
        ? null
        : "read the replica's log for its master's reply",
    fix: {
      summary: readReplicaLog,
      snippet: shell('# in the report folder', "grep -riE 'master|sync' logs"),
      at: inWorkload,
      withPassword: {
        summary:
          "Set masterauth on every server to the servers' password; if you have done so already, the replica's log says why the sync fails",
        remedy: remedies.samePassword,
        rest: readReplicaLog,
        at: ['requirepass-without-masterauth', ...inWorkload],
      },
    },
    narrow: (context, { summary, snippet = null, at }) =>
      adviceForRefusal(context) ??
      (unusableMasterAddress(context) === null ? null : correctMasterAddress) ??
      (hasReplicaLog(context) ? { summary, snippet, at } : null),
  },
  {
    id: 'no-replicas',
    checks: ['topology-formed'],
    shownBy: 'A master has no replica, and no replica has its link down',
    explanation: 'A master has no replica, so nothing can replace it',
    matches: anySymptom(...unreplicated),
    fix: addReplica,
  },
  {
    id: 'independent-masters',
    checks: ['topology-formed'],
    shownBy: 'Several pods of one workload are masters before the fault',
    explanation: 'The pods are separate Redis servers, not copies of one',
    matches: anySymptom('too-many-masters'),
    fix: {
      summary:
        'Run one pod, because each has its own data; or connect the servers with replicaof, Sentinels or cluster mode, and let the Service for writes lead only to a master',
      remedy: remedies.oneServer,
      at: ['server-replicas', ...inWorkload],
      withSentinels: {
        summary: 'Start every pod but the master as a replica of the one that the Sentinels name',
        remedy: remedies.askSentinelsAtStart,
        at: inWorkload,
      },
    },
  },
  {
    id: 'old-master-not-demoted',
    checks: [...checks, 'single-master'],
    shownBy:
      'A replica was promoted, and there are more masters at the end of the fault than before it',
    explanation:
      'Split brain: the old master is not a replica of the new one, so both accept writes, and those of one are lost when it becomes a replica',
    matches: (symptoms, { violations }) =>
      has([...symptoms, ...violations], 'too-many-masters') &&
      !has(symptoms, 'wrote-to-old-master'),
    doubt: (context) =>
      context.events && !masterPeriods(context).some(({ followed }) => followed)
        ? 'read the logs of the masters and of whatever should choose one, because the run saw no promotion'
        : null,
    fix: {
      summary:
        'The start script must ask who the master is now, instead of always starting as master',
      remedy: remedies.askSentinelsAtStart,
      at: inScript,
      inVictim: true,
    },
    narrow: ({ topologyVariant }, fix) =>
      topologyVariant === 'withSentinels' ? null : { ...fix, remedy: null },
  },
] as const satisfies readonly Cause[];
