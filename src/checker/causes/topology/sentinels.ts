import { writeFenceCost } from '../../../model/server-facts.ts';
import { sentinelConf, shell } from '../../../model/verdict/fix.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import * as remedies from '../../../remedy/remedies.ts';
import {
  type Advice,
  atSentinelSetting,
  atSetting,
  inConfig,
  inSentinelScript,
  inWorkload,
  sentinelWorkload,
} from '../../fixes/advice.ts';
import { routeBySentinels, useHostNames } from '../../fixes/shared-advice.ts';
import * as snippets from '../../fixes/snippets.ts';
import { anySymptom, type Cause, has, symptomsOfKind } from '../cause.ts';
import { type CauseContext, isUnreached } from '../context.ts';

const checkMonitor = 'Check the address in sentinel monitor';

const waitForLiveMaster: Advice = {
  summary:
    "Let a Sentinel's start script wait until the master that it will monitor answers as a master, because during a failover its peers still name the old one",
  at: inSentinelScript,
};

/**
 * A dead address that only some Sentinels monitor. They learn of replicas and peers through their
 * master, so it explains their incomplete lists, and the reads through them that get no answer.
 */
function leftBehind(symptoms: readonly Symptom[], { check, findings, violations }: CauseContext) {
  const isUnread =
    check === 'one-owner' &&
    symptoms.length === 0 &&
    !findings.some(({ id, contradiction }) => id === check && contradiction);
  const listing = symptoms.flatMap((one) =>
    one.kind === 'replica-count' || one.kind === 'sentinel-count' ? one.sentinel : [],
  );
  return (
    symptomsOfKind(symptoms, 'named-astray').find(({ by }) => by) ??
    symptomsOfKind(violations, 'named-astray').find(({ by }) =>
      by?.some((one) => isUnread || listing.includes(one)),
    )
  );
}

function monitored({ world }: CauseContext) {
  return [...world.sentinels.values()].flatMap(({ sentinel }) => sentinel?.masters ?? []);
}

function missesMaster(context: CauseContext): boolean {
  return monitored(context).some(isUnreached);
}

function areTooFew(context: CauseContext): boolean {
  return monitored(context).some(({ quorum }) => quorum > context.world.sentinels.size);
}

/** Sentinels that disagree or list the wrong servers, and clients that do not reach the master. */
export const sentinelCauses = [
  {
    id: 'duplicate-sentinel-id',
    checks: ['topology-formed', 'sentinels-agree'],
    shownBy: 'Several Sentinels report the same id',
    explanation:
      'Several Sentinels have the same id, so each mistakes the others for itself. None can get a majority, and no replica is ever promoted',
    matches: anySymptom('same-sentinel-id'),
    fix: {
      summary: 'Do not copy sentinel myid with the rest of the configuration',
      remedy: remedies.stableSentinelId,
      at: atSentinelSetting('myid'),
    },
  },
  {
    id: 'sentinel-master-names-differ',
    checks: ['topology-formed'],
    shownBy: 'A Sentinel does not know a master name that another monitors',
    explanation:
      'The Sentinels monitor the master under different names, so they do not discover each other and none gets a majority',
    matches: anySymptom('knows-no-master'),
    fix: {
      summary: 'Use the same name in every sentinel monitor',
      at: atSentinelSetting('monitor'),
    },
  },
  {
    id: 'sentinel-channel-denied',
    checks: ['topology-formed'],
    shownBy: "A server's ACL LOG has a denial of the Sentinels' channel",
    explanation:
      'The Sentinels find each other through the channel `__sentinel__:hello` on the servers, and their user may not use it',
    matches: (symptoms, { diagnosis: { deniesHello: [pod] = [] } }) =>
      pod !== undefined &&
      has(symptoms, 'below-quorum', 'sentinel-count') &&
      `${pod} has denied it`,
    fix: {
      summary:
        "Add `&__sentinel__:hello`, +subscribe and +publish to the line of the Sentinels' user on every server; from Redis 7.0 on, a user has no channel unless its line names one",
      precondition: 'shown',
      at: ['directive user', ...inConfig],
    },
  },
  {
    id: 'sentinels-below-quorum',
    checks: ['topology-formed'],
    shownBy: 'A Sentinel reaches fewer Sentinels than its quorum',
    explanation:
      'The Sentinels reach fewer of each other than their quorum requires, so they can never replace a master',
    // Sentinels find each other only after they have resolved their master, connected and logged in.
    matches: (symptoms, context) =>
      has(symptoms, 'below-quorum') && (areTooFew(context) || !missesMaster(context)),
    doubt: (context) =>
      areTooFew(context)
        ? null
        : 'compare the master and the addresses in SENTINEL MASTER and SENTINEL SENTINELS on each Sentinel',
    fix: {
      summary:
        'Run at least as many Sentinels as the quorum, and let each announce an address that the others can reach',
      remedy: remedies.quorumOfTwo,
      rest: 'Let all Sentinels monitor the same server, through which they find each other, and announce addresses that the others can reach',
      at: sentinelWorkload,
    },
  },
  {
    id: 'sentinel-cannot-reach-master',
    checks: ['topology-formed'],
    shownBy: 'Before the fault a Sentinel flags its master as down or disconnected',
    explanation: 'The Sentinels get no valid answer from the master that they monitor',
    matches: (_, context) =>
      missesMaster(context) && (!context.hasPassword || 'The servers require a password'),
    seen: (context) => {
      const summary = wrongMonitor(context)?.seen;
      return summary ? [{ kind: 'address', summary, lines: [] }] : [];
    },
    narrow: (context) => {
      const summary = wrongMonitor(context)?.fix;
      return summary ? { summary, at: atSentinelSetting('monitor') } : null;
    },
    doubt: (context) =>
      wrongMonitor(context)
        ? null
        : "send PING from a Sentinel's pod, with the address and password of its configuration",
    fix: {
      summary: checkMonitor,
      remedy: remedies.sentinelHostNames,
      rest: checkMonitor,
      at: atSentinelSetting('monitor'),
      withPassword: {
        summary:
          "Give the Sentinels the servers' password with sentinel auth-pass, and check the address in sentinel monitor",
        remedy: remedies.sentinelPassword,
        rest: `${checkMonitor}, and the password in sentinel auth-pass`,
        at: atSentinelSetting('monitor'),
      },
    },
  },
  {
    id: 'sentinel-names-old-address',
    checks: ['sentinels-agree', 'no-ghosts', 'one-owner'],
    shownBy: 'The master that a Sentinel names is no live pod',
    explanation:
      'Sentinels send clients to an address that no Redis pod has any more: they know servers by address, and a recreated pod has a new one',
    matches: (symptoms, context) => {
      const lost = leftBehind(symptoms, context);
      if (!lost) return has(symptoms, 'named-astray');
      return `Unlike the others, ${lost.by?.join(' and ')} still ${lost.by?.length === 1 ? 'monitors' : 'monitor'} the dead address ${lost.who}`;
    },
    fix: useHostNames,
    narrow: (context, _, symptoms) => (leftBehind(symptoms, context) ? waitForLiveMaster : null),
  },
  {
    id: 'sentinel-monitors-nothing',
    checks: ['sentinels-agree', 'no-ghosts', 'one-owner'],
    shownBy: 'After the fault, a Sentinel answers and lists no master',
    explanation:
      'A Sentinel came back without its sentinel monitor line. It is ready and has no vote, so further restarts leave no quorum',
    matches: (_, { world, violations }) =>
      has(violations, 'knows-no-master', 'no-sentinel-knows') &&
      [...world.sentinels.values()].some(({ sentinel }) => sentinel?.masters.length === 0),
    fix: {
      summary:
        "Let each Sentinel's start script write sentinel monitor for the master that its peers or the servers name, or keep its file on a claim, because what a Job or a person sets once is lost with the pod",
      at: inSentinelScript,
    },
  },
  {
    id: 'sentinel-names-replica',
    checks: ['sentinels-agree', 'no-ghosts', 'one-owner'],
    shownBy: "After the fault replaced a Sentinel's pod, a Sentinel names a replica as the master",
    explanation:
      'A Sentinel stays with the old master, which is a replica now, so its clients cannot write',
    matches: (_, { violations }) => has(violations, 'named-replica'),
    doubt: ({ world, before }) =>
      [...world.sentinels.keys()].some((uid) => !before?.sentinels.has(uid))
        ? null
        : "read in that Sentinel's log which master it began with, because its pod is not new",
    fix: {
      summary:
        "Let a Sentinel's start script wait until DNS answers, and then monitor the server that its peers name or that reports the master role, because a Sentinel that cannot resolve a new master's name keeps the old one",
      at: inSentinelScript,
    },
  },
  {
    id: 'sentinel-failover-missing',
    checks: ['sentinels-agree'],
    shownBy: 'A Sentinel flags the master s_down, and no replica was promoted during this fault',
    explanation: 'The Sentinels see that the master is down, and have not replaced it',
    matches: (symptoms, { promoted }) =>
      !promoted &&
      symptomsOfKind(symptoms, 'master-flags').some(({ flags }) => flags.includes('s_down')),
    fix: {
      summary:
        'Ask a Sentinel whether it has a quorum and a replica that it may promote; its log names the reason of a -failover-abort',
      snippet: shell(
        'redis-cli -p 26379 sentinel ckquorum mymaster',
        'redis-cli -p 26379 sentinel replicas mymaster',
      ),
      at: sentinelWorkload,
    },
  },
  {
    id: 'replica-unknown-to-sentinel',
    checks: ['no-ghosts'],
    suggestedBy: 'A Sentinel lists fewer live replicas than there are',
    toDecide: 'compare the master and the addresses in SENTINEL MASTER on each Sentinel',
    explanation:
      'A Sentinel does not know every replica, and never promotes one that it does not know',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'replica-count').some(
        ({ knows, there, astray }) => knows - astray.length < there,
      ),
    fix: {
      summary:
        'Let every replica follow the master itself and announce an address of its own, because the Sentinels learn of replicas from the master',
      remedy: remedies.announceHostName,
      at: inWorkload,
    },
  },
  {
    id: 'stale-sentinel-entries',
    checks: ['no-ghosts'],
    shownBy: 'A Sentinel lists a Sentinel that no longer exists',
    explanation:
      'The Sentinels still list a Sentinel that is gone. Stale entries count towards the majority that the next election needs',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'sentinel-count').some(
        ({ knows, there, astray = [] }) => knows > there || astray.length > 0,
      ),
    fix: {
      summary: 'Give each Sentinel a stable id and name, or each restart leaves an entry behind',
      remedy: remedies.stableSentinelId,
      at: ['sentinel myid', ...inSentinelScript],
    },
  },
  {
    id: 'sentinel-unknown-to-peers',
    checks: ['no-ghosts'],
    suggestedBy: 'A Sentinel lists fewer Sentinels than there are',
    toDecide: 'compare the master and the addresses in SENTINEL MASTER on each Sentinel',
    explanation: 'A Sentinel does not know all the others, and an unknown one has no vote',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'sentinel-count').some(({ knows, there }) => knows < there),
    fix: {
      summary:
        'Make sure that all Sentinels monitor the same master and announce reachable addresses',
      precondition: ({ settings }, reported) =>
        settings['sentinel announce-hostnames']?.value === 'yes' ||
        reported.some((one) => one['sentinel announce-hostnames'] === 'yes')
          ? 'they announce host names already'
          : null,
      rest: 'Make sure that all Sentinels monitor the same master, and that their names resolve',
      snippet: sentinelConf(
        '# needs Redis 6.2; each Sentinel announces the name of its own pod',
        'sentinel resolve-hostnames yes',
        'sentinel announce-hostnames yes',
        'sentinel announce-ip sentinel-0.sentinel',
      ),
      at: sentinelWorkload,
    },
  },
  {
    id: 'old-master-not-fenced',
    checks: ['single-master'],
    shownBy: 'A replaced master acknowledged writes, and min-replicas-to-write is not set',
    explanation:
      'Nothing stops a replaced master that does not know it yet, so clients that stay connected to it write data that will be discarded',
    fix: {
      summary: `Set min-replicas-to-write, so that a replaced master stops accepting writes; ${writeFenceCost}`,
      remedy: remedies.fence,
      at: atSetting('min-replicas-to-write'),
    },
  },
  {
    id: 'routed-to-old-master',
    checks: ['endpoint-follows-master'],
    shownBy: "A replaced master acknowledged writes that were sent to the master's address",
    explanation:
      'Clients are routed to a master that has been replaced and still reports the master role',
    fix: routeBySentinels,
  },
  {
    id: 'routed-to-non-master',
    checks: ['endpoint-follows-master'],
    shownBy: "Clients of the master's address reach another server after the failover",
    explanation:
      'Clients are routed to a server that is not the master, although all servers and Sentinels agree on the master',
    matches: anySymptom('routed-to-non-master'),
    fix: {
      ...routeBySentinels,
      summary:
        'Let the proxy or Service follow the master that the Sentinels name, and close its connections to the old one',
    },
  },
  {
    id: 'service-selects-replicas',
    checks: ['endpoint-follows-master'],
    shownBy: "The master's Service has several endpoints",
    explanation:
      'The Service selects more pods than the master, so some connections reach a replica, which rejects writes (READONLY)',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'service-astray').some(({ addresses }) => addresses.length > 1),
    fix: {
      summary: 'Select only the master, by a label that follows the failover',
      precondition: 'shown',
      snippet: snippets.selectMaster,
      at: ['master-service'],
    },
    narrow: inNamedService,
  },
  {
    id: 'service-not-updated',
    checks: ['endpoint-follows-master'],
    shownBy: "The master's Service has no endpoint, or one that is not the master",
    explanation:
      'The Service does not lead to the master: its selector names a fixed pod, or a label that did not follow the failover',
    matches: anySymptom('service-astray'),
    fix: {
      summary:
        'Select the master by a role label, and not by its pod; if the Service does, check the log of whatever sets that label, and that its service account may patch every Redis pod, or the Service if it moves the selector',
      snippet: shell(
        'kubectl auth can-i patch pod/redis-1 --as system:serviceaccount:NAMESPACE:ACCOUNT',
      ),
      at: inWorkload,
    },
    narrow: inNamedService,
  },
] as const satisfies readonly Cause[];

/** The fix at the Service that the failed check names. Old versions did not record its place. */
function inNamedService(
  { places }: CauseContext,
  fix: Advice,
  symptoms: readonly Symptom[],
): Advice | null {
  const [astray] = symptomsOfKind(symptoms, 'service-astray');
  const found = places.find(
    ({ anchor, workload }) => anchor === 'service' && workload === astray?.service,
  );
  return found ? { ...fix, place: found.place } : null;
}

/** What is wrong with a monitored address, if the servers' own addresses show that. */
function wrongMonitor({ world, servers = [] }: CauseContext): { seen: string; fix: string } | null {
  const ports = [...world.views.values()].flatMap(({ server, address }) =>
    server ? Number(address?.split(':').at(-1)) : [],
  );
  const lost = [...world.sentinels.values()]
    .flatMap(({ sentinel }) => sentinel?.masters ?? [])
    .filter(({ flags }) => flags.includes('disconnected'));
  const master = lost.find(({ port }) => !ports.includes(port));
  if (master && ports[0])
    return {
      seen: `the Sentinels cannot connect to ${master.ip}:${master.port}, and the servers answer on port ${ports[0]}`,
      fix: 'Give sentinel monitor the port on which the servers answer',
    };
  // A Sentinel has no address for a name that it has never resolved.
  if (!lost.some(({ ip }) => ip === '')) return null;
  const name = servers.flatMap(({ script }) => script?.monitor?.[1] ?? [])[0] || 'the host';
  const data = servers.find(({ kind, podDomain }) => kind === 'data' && podDomain?.isHeadless);
  const example = data ? `, such as ${data.workload.name}-0.${data.podDomain?.name}` : '';
  return {
    seen: `the Sentinels cannot resolve ${name} in sentinel monitor`,
    fix: `Give sentinel monitor a name that leads to the first master's pod${example}`,
  };
}
