import { traitsOf } from '../../fault/catalogue.ts';
import type { Symptom } from '../../model/symptom.ts';
import type { IndexedFault } from '../run-index.ts';
import { affectedShards, any, type Causes, type Circumstances, ofKind } from './circumstances.ts';
import { appText } from './ends.ts';
import { full } from './full-servers.ts';
import { blockedSentinels } from './sentinels.ts';
import { hopeless, tooFewMasters, tooFewVotes } from './votes.ts';

export const othersKilled =
  'Healthy servers that the fault did not aim at were ended from outside: most often by the kubelet, because their liveness probe fails during a fail-over (one that asks for cluster_state does), or always (one without the password does)';

/** Causes of missing promotions and long outages. */
export const outageCauses: Causes = {
  promotion: [
    (_, { fault }) =>
      affectedShards(fault).some(({ replicas }) => replicas === 0)
        ? 'There was no replica in sync to take over'
        : null,
    (_, { fault }) =>
      fault && neverStands(fault)
        ? 'Its replica is told never to take over: cluster-replica-no-failover is yes'
        : null,
    (_, { findings }) =>
      findings.some(({ symptoms = [] }) => symptoms.some(({ kind }) => kind === 'others-killed'))
        ? othersKilled
        : null,
    (_, { fault }) =>
      fault ? (tooFewVotes(fault) ?? hopeless(fault) ?? tooFewMasters(fault)) : null,
    any(['tilt'], blockedSentinels),
    (_, { fault }) =>
      fault?.expectation.sentinels
        ? 'The Sentinels put nobody in its place: fewer of them saw it down than their quorum, none was elected by the majority of all that they list (ghosts count), or no replica was fit (its link was down for too long, its priority is 0), or the servers refuse what a Sentinel tells them (CONFIG or REPLICAOF renamed, or denied by an ACL)'
        : 'The replica did not stand for election or got no majority: its data was too old, its link to the master was down, or the other masters could not be reached',
  ],
  'outage-within-budget': [
    (_, circumstances) =>
      neverServed(circumstances)
        ? 'Not one request was acknowledged, even before the fault: the app does not get through to Redis (a client that does not follow MOVED, a wrong host or password), or its page shows no number'
        : null,
    full,
    any(
      ['no-writes-while-degraded'],
      'The new master takes no write while one of its shard is missing (min-replicas-to-write answers NOREPLICAS, a quorum is not met): the shard is down for as long as the pod is, however soon a replica takes over',
    ),
    any(
      ['no-writes-without-replica'],
      'The master was there, and takes no write while a replica of its shard is missing (min-replicas-to-write answers NOREPLICAS): the shard is down for as long as the replica is',
    ),
    (_, { fault }) =>
      fault && traitsOf(fault.name).class === 'shard'
        ? 'The shards that still had their masters stopped too: cluster-require-full-coverage is yes, which is the default'
        : null,
    (_, { findings }) =>
      findings.some(({ id, verdict }) => id === 'promotion' && verdict === 'fail')
        ? 'Nothing was promoted, so the writes waited for the pod to come back'
        : null,
    any(
      ['outage-before-exit'],
      'The writes stopped long before the old master did: its preStop hook pauses or refuses the clients and waits, which makes the outage longer than a crash would (--beside process-kill compares the two)',
    ),
    turnedAway,
    (_, { app }) => (app ? appText(app) : null),
    any(
      ['outage-until-return'],
      'A replica took over and took writes, and the app served nobody until the lost server was back: its client knows that server alone (one pod’s own name), does not ask who the master is now, or too seldom (go-redis 9.24 by default: every 60 s), or wants each write on a replica too (WAIT)',
    ),
    any(
      ['outage-after-return'],
      'There was a master that took writes, and the app did not find it again: it stays connected to a replica that refuses its writes (READONLY), goes on dialling an address that it learnt once (one pod’s own name, the master of before), asks for the present one too seldom (go-redis 9.24 by default: every 60 s), calls a script that only the old master had loaded (EVALSHA), or gave up connecting',
    ),
    () =>
      'Redis, or the clients that still dial the old address, took longer to recover than predicted',
  ],
};

/** Why a part of the visitors is not served although the servers are whole. */
function turnedAway(symptoms: readonly Symptom[]): string | null {
  const [symptom] = ofKind(symptoms, 'persistent-errors');
  if (!symptom) return null;
  const all = 'The servers are whole, and a part of the visitors is turned away all the same: ';
  if (symptom.by === 'silence') {
    return `${all}one of the app’s pods, or some of its connections, wait without an end for a server that is gone (a client without a time-out, or one that keeps its commands until it is connected again)`;
  }
  const replica =
    'some of the app’s connections lead to a replica, which takes no writes (READONLY), by a Service over all pods or because they were made before the failover and are kept';
  return symptom.by === 'replica'
    ? `${all}${replica}`
    : `${all}one of the app’s pods did not come through the fault, or ${replica}`;
}

/**
 * Whether no replica of any victim will stand for election, as they say themselves (`nofailover`).
 */
function neverStands({ targets, before }: IndexedFault): boolean {
  const own = [...before.views.values()].flatMap(
    ({ server }) => server?.nodes.find(({ flags }) => flags.includes('myself')) ?? [],
  );
  const replicas = own.filter(({ masterId }) =>
    targets.some(({ nodeId }) => nodeId !== null && nodeId === masterId),
  );
  return replicas.length > 0 && replicas.every(({ flags }) => flags.includes('nofailover'));
}

/** Whether no request was acknowledged before the fault. */
function neverServed({ findings }: Circumstances): boolean {
  return findings.some(({ id, symptoms: [symptom] = [] }) => {
    const few = id === 'load-sufficient' && symptom?.kind === 'too-few-before';
    return few && symptom.acknowledged === 0;
  });
}
