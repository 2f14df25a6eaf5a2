import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import { anySymptom, type Cause, hasFailed, symptomsOfKind } from './cause.ts';
import { promotedReplicaCauses } from './promoted-replica.ts';
import { wasSignalled } from './terminations.ts';
import { tooFewMasters } from './votes.ts';

const checks = ['outage-within-budget'] as const;

function persistentErrors(by: 'silence' | 'replica'): Cause['matches'] {
  return (symptoms) => symptomsOfKind(symptoms, 'persistent-errors')[0]?.by === by;
}

function appRestarted(bySignal: boolean): Cause['matches'] {
  return (_, { app }) =>
    app?.kind === 'restarted' &&
    wasSignalled(app.exitCode) === bySignal &&
    `${app.pod} exited with code ${app.exitCode ?? 'unknown'}`;
}

/** Why the write outage exceeded its budget. */
export const outageCauses: readonly Cause[] = [
  {
    id: 'app-never-served',
    checks,
    evidence: 'No request was acknowledged before the fault',
    explanation: 'The app acknowledged no request, even before the fault',
    matches: (_, { findings }) =>
      findings.some(
        ({ id, symptoms = [] }) =>
          id === 'load-sufficient' &&
          symptomsOfKind(symptoms, 'too-few-before')[0]?.acknowledged === 0,
      ),
  },
  {
    id: 'new-master-needs-replica',
    checks,
    evidence: 'After the promotion no write was accepted while the victim was down',
    explanation:
      'The new master accepts no writes while a member of its shard is missing, so the shard is down for as long as the pod is, however soon a replica takes over',
    matches: anySymptom('no-writes-while-degraded'),
  },
  {
    id: 'master-needs-replica',
    checks,
    evidence: 'The master kept running, and answered NOREPLICAS while its replica was down',
    explanation:
      'The master rejects writes while a replica is missing (min-replicas-to-write), so the shard is down for as long as the replica is',
    matches: anySymptom('no-writes-without-replica'),
  },
  {
    id: 'full-coverage-required',
    checks,
    evidence:
      'A whole shard was down, a majority of the masters was left, and they reported cluster_state:fail',
    explanation:
      'The shards that still had their masters stopped too: cluster-require-full-coverage is yes, which is the default',
    matches: (_, { fault, clusterDown }) =>
      fault !== null &&
      traitsOf(fault.name).class === 'shard' &&
      clusterDown &&
      tooFewMasters(fault) === null,
  },
  {
    id: 'no-promotion',
    checks,
    evidence: 'The promotion check failed for the same fault',
    explanation: 'No replica was promoted, so writes had to wait for the pod to come back',
    matches: (_, context) => hasFailed(context, 'promotion'),
  },
  {
    id: 'slow-prestop-hook',
    checks,
    evidence:
      'The victim has a preStop hook, writes stopped over 2 s before it exited, and the rest of the outage was within the budget',
    explanation:
      'Writes stopped long before the old master exited: its preStop hook blocks clients and waits, which makes the outage longer than a crash would',
    matches: anySymptom('outage-before-exit'),
  },
  {
    id: 'slow-failure-detection',
    checks,
    evidence: "Detecting the master's failure alone took longer than --outage-budget",
    explanation: "The master's failure was detected too late for the outage budget",
    matches: (_, { detectionMs, outageBudgetMs, fault }) =>
      detectionMs !== null &&
      outageBudgetMs !== null &&
      detectionMs > outageBudgetMs &&
      `Detection took ${formatMs(detectionMs)} (${fault?.expectation.sentinels ? 'down-after-milliseconds' : 'cluster-node-timeout'})`,
  },
  {
    id: 'app-requests-hang',
    checks,
    evidence: 'After Redis recovered, a share of the requests keeps getting no answer',
    explanation: 'Redis recovered, but some requests to the app still get no answer',
    matches: persistentErrors('silence'),
  },
  {
    id: 'app-writes-to-replica',
    checks,
    evidence: 'After Redis recovered, a share of the requests keeps failing with READONLY',
    explanation:
      "Redis recovered, but some of the app's connections lead to a replica, which rejects writes (READONLY)",
    matches: persistentErrors('replica'),
  },
  ...promotedReplicaCauses,
  {
    id: 'app-restarted',
    checks,
    evidence: 'During the fault a container of the app restarted with exit code 0, 137 or 143',
    explanation: "The app's own pods were restarted during the fault",
    matches: appRestarted(true),
  },
  {
    id: 'app-crashed',
    checks,
    evidence: 'During the fault a container of the app restarted with another exit code',
    explanation: "The app's own pods crashed during the fault",
    matches: appRestarted(false),
  },
  {
    id: 'app-not-ready',
    checks,
    evidence: "The app's Service had no endpoint for at least half of the outage",
    explanation: 'No pod of the app was ready, so its Service had nowhere to send requests',
    matches: (_, { app }) => app?.kind === 'out-of-service' && `That lasted ${formatMs(app.forMs)}`,
  },
  {
    id: 'app-waits-for-old-master',
    checks,
    evidence: 'The new master accepted writes, and the app served none until the victim was back',
    explanation:
      'A replica took over and accepted writes, but the app served no request until the lost server was back',
    matches: anySymptom('outage-until-return'),
  },
  {
    id: 'app-never-recovers',
    checks,
    evidence: 'A master accepted writes again, and the app kept failing until the load ended',
    explanation: 'A master accepted writes again, but the app did not recover',
    matches: anySymptom('outage-after-return'),
  },
];
