import type { Candidates } from '../../../redis/promotion-bars.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { barredVictims, tooFewMasters, tooFewVotes } from '../../availability/votes.ts';
import { isNoGoodReplica } from '../../diagnostics/server-log.ts';
import {
  type Advice,
  atSentinelSetting,
  atSetting,
  inWorkload,
  sentinelWorkload,
} from '../../fixes/advice.ts';
import { addReplica } from '../../fixes/shared-advice.ts';
import {
  anySymptom,
  type Cause,
  has,
  hasFailed,
  type Matcher,
  relatedSymptoms,
  symptomsOfKind,
} from '../cause.ts';
import { affectedShards, type CauseContext } from '../context.ts';
import { lacksSetting } from '../declared.ts';

const checks = ['promotion'] as const;
const checksOfBar = [...checks, 'replica-eligible', 'outage-within-budget'] as const;

const leaveTilt: Advice = {
  summary:
    'With resolve-hostnames a slow DNS lookup blocks a Sentinel, so check the search domains and upstream servers or announce stable addresses; also check its CPU limit and the disk under sentinel.conf',
  remedy: remedies.fewerLookups,
  at: sentinelWorkload,
};

const keepMajority: Advice = {
  summary:
    'Run so many Sentinels that a majority and the quorum outlive these pods (five for two), or give them pods of their own on other nodes',
  at: sentinelWorkload,
};

function withoutLookups(context: CauseContext): Advice | null {
  const summary =
    "Check the Sentinels' CPU and the disk under sentinel.conf, which block them when slow";
  return lacksSetting(context, 'sentinel resolve-hostnames')
    ? { ...leaveTilt, summary, remedy: null }
    : null;
}

/** Why no replica was promoted. */
export const promotionCauses = [
  {
    id: 'no-replica-in-sync',
    checks,
    shownBy: "The victim's shard had no replica in sync before the fault",
    explanation: 'There was no replica in sync to take over',
    matches: (_, { fault }) => affectedShards(fault).some(({ replicas }) => replicas === 0),
    fix: addReplica,
  },
  {
    id: 'replica-no-failover',
    checks: checksOfBar,
    shownBy: 'Every replica of the master has the flag nofailover',
    explanation:
      'The replicas are configured never to take over: cluster-replica-no-failover is yes',
    matches: barredBy('cluster-replica-no-failover yes'),
    fix: {
      summary: 'Set cluster-replica-no-failover no on at least one replica of each master',
      remedy: remedies.allowFailover,
      at: atSetting('cluster-replica-no-failover'),
    },
  },
  {
    id: 'sentinel-quorum-lost',
    checks: [...checks, 'replica-eligible'],
    shownBy:
      "Fewer Sentinels survive the fault, or the loss of the master's pod, than an election needs",
    explanation: 'Too few Sentinels were left to elect a leader for the failover',
    matches: (symptoms, { fault }) =>
      has(symptoms, 'too-few-votes') || ((fault && tooFewVotes(fault)) ?? false),
    fix: {
      summary:
        'Lower the quorum if it needs every Sentinel (with three, set it to 2); if fewer than three pods run a Sentinel, add more',
      remedy: remedies.quorumOfTwo,
      rest: 'Run the Sentinels in enough pods that a majority outlives the fault',
      at: atSentinelSetting('monitor'),
    },
    narrow: ({ fault }) => (fault?.traits?.joint ? keepMajority : null),
  },
  {
    id: 'replica-priority-zero',
    checks: checksOfBar,
    shownBy: 'The Sentinels list every replica of the master with priority 0',
    explanation: 'No replica may take over: the replica-priority of each is 0',
    matches: barredBy('replica-priority 0'),
    fix: {
      summary: 'Give at least one replica a replica-priority above 0',
      remedy: remedies.allowPromotion,
      at: atSetting('replica-priority'),
    },
  },
  {
    id: 'master-majority-lost',
    checks,
    shownBy: 'The fault left no majority of the masters',
    explanation: 'Too few masters were left to elect a replica',
    matches: (_, { fault }) => (fault && tooFewMasters(fault)) ?? false,
    fix: {
      summary:
        'Run at least three masters, and spread them so that one failure leaves most of them',
      remedy: remedies.spreadOverNodesAndZones,
      at: inWorkload,
    },
  },
  {
    id: 'replicas-too-stale',
    checks,
    shownBy: 'Sentinels were in TILT mode, and then logged -failover-abort-no-good-slave',
    explanation:
      'The Sentinels were in TILT mode, and marked the master as down only afterwards. By then its replicas had been without it for more than ten times down-after-milliseconds, so they promote none of them',
    matches: (symptoms, { repeats = [] }) =>
      has(symptoms, 'tilt') && repeats.some(({ text }) => isNoGoodReplica(text)),
    fix: {
      summary:
        'Let the Sentinels use stable addresses instead of host names, or raise down-after-milliseconds to a tenth of the longest block that they must survive',
      precondition: 'shown',
      at: atSentinelSetting('down-after-milliseconds'),
    },
  },
  {
    id: 'sentinel-tilt',
    checks,
    suggestedBy: 'Sentinels were in TILT mode during the fault, while this machine kept running',
    toDecide: "time a DNS lookup in a Sentinel's pod, and see whether its CPU is throttled",
    explanation:
      'The Sentinels were repeatedly blocked for seconds. Each time they enter TILT mode and start no failover for 30 s',
    matches: anySymptom('tilt'),
    fix: leaveTilt,
    narrow: withoutLookups,
  },
  {
    id: 'promotion-refused',
    checks,
    suggestedBy: 'Sentinels promoted nothing, and a replica counted EXECABORT',
    toDecide:
      "send SLAVEOF, CONFIG REWRITE and CLIENT KILL to a test replica as the Sentinels' user",
    explanation:
      'A replica aborted transactions. A Sentinel promotes with one that has SLAVEOF, CONFIG REWRITE and CLIENT KILL, so one of these is probably renamed or denied',
    matches: (_, { fault, topologyVariant, diagnosis }) =>
      topologyVariant === 'withSentinels' &&
      diagnosis.errors.some(
        ({ name, pods }) =>
          name === 'EXECABORT' &&
          pods.some((pod) => !fault?.targets.some((one) => one.pod === pod)),
      ),
    fix: {
      summary:
        "Remove the rename-command of these commands, and allow them to the Sentinels' user; restrict your apps with an ACL user instead",
      precondition: 'shown',
      at: atSetting('rename-command'),
    },
  },
  {
    id: 'sentinel-tilt-stale-replica',
    checks: ['replication-restored'],
    shownBy:
      'A replication link is down, and the Sentinels were in TILT mode during the same fault',
    explanation: 'The Sentinels were in TILT mode, in which they reconfigure no replica',
    matches: (symptoms, context) =>
      has(symptoms, 'link-down') && has(relatedSymptoms(context), 'tilt'),
    fix: leaveTilt,
    narrow: withoutLookups,
  },
] as const satisfies readonly Cause[];

/** A bar also explains the outage of a pod that was not held, whose promotion is not judged. */
function barredBy(setting: Candidates['setting']): Matcher {
  return (symptoms, context) => {
    const { check, fault } = context;
    if (check === 'outage-within-budget' && hasFailed(context, 'promotion')) return false;
    const ofFault = fault ? barredVictims(fault) : [];
    return [...symptomsOfKind(symptoms, 'replicas-barred'), ...ofFault].some(
      (one) => one.setting === setting,
    );
  };
}
