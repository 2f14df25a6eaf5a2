import { traitsOf } from '../../../fault/catalogue.ts';
import { formatMs } from '../../../model/duration.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { wasSignalled } from '../../availability/terminations.ts';
import { tooFewMasters } from '../../availability/votes.ts';
import {
  type Advice,
  atSentinelSetting,
  atSetting,
  inApp,
  inWorkload,
} from '../../fixes/advice.ts';
import { inAppCode } from '../../fixes/shared-advice.ts';
import * as snippets from '../../fixes/snippets.ts';
import { ofKind } from '../../run-index.ts';
import { readySooner } from '../../warnings/services.ts';
import { anySymptom, type Cause, has, hasFailed, type Matcher, symptomsOfKind } from '../cause.ts';
import type { CauseContext } from '../context.ts';
import { findWhatStops, ofApp, without } from '../declared.ts';
import { promotedReplicaCauses } from '../topology/promoted-replica.ts';
import { clientGaveUp, proxyMissesMaster, proxyNeedsDns } from './network.ts';
import { refusedWith, serverErrorCauses } from './server-errors.ts';
import { standStillCauses, withDiscovery } from './stand-still.ts';

const handOverInHook =
  'Let the preStop hook request a failover instead of only waiting, as in the shipped cluster-handover.yaml and sentinel-handover.yaml, or remove it';

const checks = ['outage-within-budget'] as const;

function persistentErrors(by: 'silence' | 'replica'): Matcher {
  return (symptoms) => symptomsOfKind(symptoms, 'persistent-errors')[0]?.by === by;
}

function appRestarted(bySignal: boolean): Matcher {
  return (_, { app }) =>
    app?.kind === 'restarted' &&
    wasSignalled(app.exitCode) === bySignal &&
    `${app.pod} exited with code ${app.exitCode ?? 'unknown'}`;
}

const discoverMaster =
  "Configure the app's client to discover the current master, and to refresh that after an error";

const reconnectOnReadOnly = inAppCode(
  'Connect through an address that leads only to the master, and reconnect on READONLY',
);

const spareReplica: Advice = {
  summary:
    'Keep min-replicas-to-write below the number of replicas (NOREPLICAS): add a replica, or lower it',
  remedy: remedies.lowerFence,
  at: atSetting('min-replicas-to-write'),
};

/** A shorter repl-diskless-sync-delay alone would also open the fence of a master that is being replaced. */
const failOverInstead: Advice = {
  summary:
    'Let a restarted master wait until a replica has taken over, as the hardened set-ups do, or raise the budget by the repl-diskless-sync-delay that postpones each full sync',
  at: inWorkload,
  inVictim: true,
};

function isFencedAfterRestart({ promoted, diagnosis, fault }: CauseContext): boolean {
  const [most] = diagnosis.errors.toSorted((a, b) => b.count - a.count);
  const isOfVictim = fault?.targets.some(({ pod }) => most?.pods.includes(pod)) === true;
  return (
    !promoted && most?.name === 'NOREPLICAS' && isOfVictim && traitsOf(fault.name).ends === 'exit'
  );
}

const lowerTimeout = 'Lower the timeout after which a master counts as down, or raise the budget';

/** Where the servers' own count of errors says what the app meets, only that remedy is left. */
function byErrors({ frequentErrors }: CauseContext): Advice | null {
  const names = frequentErrors.map(({ name }) => name);
  if (names.includes('READONLY')) return reconnectOnReadOnly;
  return names.includes('MOVED')
    ? inAppCode('Let the client follow MOVED and refresh its slot map when it gets one')
    : null;
}

/** Why the write outage exceeded its budget. */
export const outageCauses = [
  {
    id: 'app-never-served',
    checks,
    suggestedBy: 'No request was acknowledged before the fault',
    toDecide: "read the client's log for its last command and error",
    explanation: 'The app acknowledged no request, even before the fault',
    matches: (_, { findings }) =>
      findings.some(
        ({ id, symptoms = [] }) =>
          id === 'load-sufficient' &&
          symptomsOfKind(symptoms, 'too-few-before')[0]?.acknowledged === 0,
      ),
    fix: inAppCode(
      "Check the app's Redis host and credentials, that its client follows MOVED in a cluster, and that its page shows the number",
    ),
  },
  {
    id: 'new-master-needs-replica',
    checks,
    shownBy:
      'After the promotion no write was accepted while the victim was down, and a server answered NOREPLICAS',
    explanation:
      'The new master accepts no writes while a member of its shard is missing, so the shard is down for as long as the pod is, however soon a replica takes over',
    matches: (symptoms, { diagnosis, events = [] }) =>
      has(symptoms, 'no-writes-while-degraded') &&
      (diagnosis.errors.some(({ name }) => name === 'NOREPLICAS') ||
        ofKind(events, 'probe').some(({ error }) => error?.includes('NOREPLICAS'))),
    fix: spareReplica,
  },
  {
    id: 'master-needs-replica',
    checks,
    shownBy: 'The master kept its role, and answered NOREPLICAS while it had no replica in sync',
    explanation:
      'The master rejects writes while a replica is missing (min-replicas-to-write), so the shard is down for as long as the replica is',
    matches: (symptoms, context) =>
      has(symptoms, 'no-writes-without-replica') ||
      (symptoms.length === 0 &&
        isFencedAfterRestart(context) &&
        'Here the master restarted, and refused writes until its replicas had synced again'),
    fix: spareReplica,
    narrow: (_, __, symptoms) => (symptoms.length === 0 ? failOverInstead : null),
  },
  {
    id: 'full-coverage-required',
    checks,
    shownBy:
      'A whole shard was down, a majority of the masters was left, and they reported cluster_state:fail',
    explanation:
      'The shards that still had their masters stopped too: cluster-require-full-coverage is yes, which is the default',
    matches: (_, { fault, clusterDown }) =>
      fault !== null &&
      traitsOf(fault.name).class === 'shard' &&
      clusterDown &&
      tooFewMasters(fault) === null,
    fix: {
      summary: 'Set cluster-require-full-coverage no, so that the other shards keep serving',
      remedy: remedies.partialCoverage,
      at: atSetting('cluster-require-full-coverage'),
    },
  },
  {
    id: 'no-promotion',
    checks,
    shownBy: 'The promotion check failed for the same fault',
    explanation: 'No replica was promoted, so writes had to wait for the pod to come back',
    matches: (_, context) => hasFailed(context, 'promotion'),
    fix: {
      summary: 'Apply the fix of the failed promotion check, of which this outage is the result',
      at: [],
    },
  },
  {
    id: 'slow-prestop-hook',
    checks,
    shownBy:
      'The victim has a preStop hook, writes stopped over 2 s before it exited, and the rest of the outage was within the budget',
    explanation:
      'Writes stopped long before the old master exited: its preStop hook blocks clients and waits, which makes the outage longer than a crash would',
    matches: anySymptom('outage-before-exit'),
    fix: {
      summary: `${handOverInHook}; --beside process-kill compares a stop with the hook and one without`,
      precondition: 'shown',
      ifGiven: { flag: '--beside', summary: handOverInHook },
      at: ['server-pre-stop-hook', ...inWorkload],
      inVictim: true,
    },
  },
  {
    id: 'slow-failure-detection',
    checks,
    shownBy:
      "Detecting the master's failure alone took longer than --outage-budget, or an upgrade raised the timeout and the outage fits the new one",
    explanation: "The master's failure was detected too late for the outage budget",
    matches: (_, { detectionMs, outageBudgetMs, raisedTimeout, fault }) => {
      const setting = fault?.expectation.sentinels
        ? 'down-after-milliseconds'
        : 'cluster-node-timeout';
      if (raisedTimeout)
        return `The upgrade raises ${setting} from ${formatMs(raisedTimeout.fromMs)} to ${formatMs(raisedTimeout.toMs)}, and its budget follows the old value`;
      return (
        detectionMs !== null &&
        outageBudgetMs !== null &&
        detectionMs > outageBudgetMs &&
        `Detection took ${formatMs(detectionMs)} (${setting})`
      );
    },
    fix: {
      summary: lowerTimeout,
      remedy: remedies.lowerNodeTimeout,
      at: atSetting('cluster-node-timeout'),
      withSentinels: {
        summary: lowerTimeout,
        remedy: remedies.lowerDownAfter,
        at: atSentinelSetting('down-after-milliseconds'),
      },
    },
  },
  {
    id: 'slow-readiness',
    checks: [...checks, 'probe-recovers'],
    shownBy:
      "The outage ended when the server's pod became ready, and that wait was most of it or broke the budget",
    explanation:
      'The server took writes, but clients could not reach it until its probes had passed',
    matches: (symptoms) => {
      const [wait] = symptomsOfKind(symptoms, 'outage-until-ready');
      return (
        wait !== undefined &&
        `Service ${wait.service} waited ${formatMs(wait.forMs)} for ${wait.pod} to be ready`
      );
    },
    fix: readySooner,
  },
  proxyNeedsDns,
  proxyMissesMaster,
  clientGaveUp,
  {
    id: 'app-requests-hang',
    checks,
    suggestedBy: 'After Redis recovered, a share of the requests keeps getting no answer',
    toDecide: "read the client's log for its last command and error",
    explanation: 'Redis recovered, but some requests to the app still get no answer',
    matches: persistentErrors('silence'),
    fix: inAppCode(
      "Give the app's client a command timeout, and do not let it queue commands without limit while it is disconnected",
    ),
  },
  {
    id: 'app-writes-to-replica',
    checks: [...checks, 'topology-formed', 'probe-recovers'],
    shownBy:
      'A share of the requests keeps failing, and the app or Redis reports READONLY for them',
    explanation: "Some of the app's connections lead to a replica, which rejects writes (READONLY)",
    matches: (symptoms, context) =>
      persistentErrors('replica')(symptoms, context) ||
      (has(symptoms, 'persistent-errors', 'requests-refused') &&
        refusedWith('READONLY')(symptoms, context)),
    fix: reconnectOnReadOnly,
  },
  ...promotedReplicaCauses,
  ...serverErrorCauses,
  {
    id: 'app-restarted',
    checks,
    suggestedBy: 'During the fault a container of the app restarted with exit code 0, 137 or 143',
    toDecide: "see whether the pod's log or Events name Redis as the reason",
    explanation: "The app's own pods were restarted during the fault",
    matches: appRestarted(true),
    fix: {
      summary: "Check the app's liveness probe: it must not fail while Redis fails over",
      precondition: 'asks-to-look',
      snippet: snippets.appProbe('liveness'),
      at: ['app-liveness-probe', ...inApp],
    },
    narrow: without('livenessProbe', ofApp, findWhatStops),
  },
  {
    id: 'app-crashed',
    checks,
    suggestedBy: 'During the fault a container of the app restarted with another exit code',
    toDecide: "see whether the pod's log or Events name Redis as the reason",
    explanation: "The app's own pods crashed during the fault",
    matches: appRestarted(false),
    fix: inAppCode('An error from Redis should fail one request, not the whole process'),
  },
  {
    id: 'app-not-ready',
    checks,
    shownBy: "The app's Service had no endpoint for at least half of the outage",
    explanation: 'No pod of the app was ready, so its Service had nowhere to send requests',
    // While Redis takes no writes, a ready app would serve none either.
    matches: (symptoms, { app }) =>
      !has(symptoms, 'no-writes-while-degraded') &&
      app?.kind === 'out-of-service' &&
      `That lasted ${formatMs(app.forMs)}`,
    fix: {
      summary: "Check the app's readiness probe: it must not fail on every pod when Redis does",
      precondition: 'asks-to-look',
      snippet: snippets.appProbe('readiness'),
      at: ['app-readiness-probe', ...inApp],
    },
    narrow: without('readinessProbe', ofApp, "See the app's Events and logs for why no pod ran"),
  },
  ...standStillCauses,
  {
    id: 'app-waits-for-old-master',
    checks,
    suggestedBy:
      'The new master accepted writes, and the app served none until the victim was back',
    toDecide: "read the client's log for its last command and error",
    explanation:
      'A replica took over and accepted writes, but the app served no request until the lost server was back',
    matches: anySymptom('outage-until-return'),
    fix: inAppCode(`${discoverMaster}; if it uses WAIT, the new master needs a replica too`),
    narrow: (context) => byErrors(context) ?? withDiscovery(context),
  },
  {
    id: 'app-never-recovers',
    checks,
    suggestedBy: 'A master accepted writes again, and the app kept failing until the load ended',
    toDecide: "read the client's log for its last command and error",
    explanation: 'A master accepted writes again, but the app did not recover',
    matches: anySymptom('outage-after-return'),
    fix: inAppCode(`${discoverMaster}; it must also keep reconnecting`),
    narrow: (context) =>
      byErrors(context) ??
      withDiscovery(context) ??
      // A single server has no other master to discover.
      (context.fault?.expectation.nodeCount === 1
        ? inAppCode(
            "Let the app's client keep reconnecting, and look the host name up again each time",
          )
        : null),
  },
] as const satisfies readonly Cause[];
