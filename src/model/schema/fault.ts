import { aimResults, faultNames, returnTimes } from './names.ts';
import {
  closedSet,
  count,
  flag,
  list,
  migrated,
  number,
  object,
  oneOf,
  optional,
  orNull,
  text,
} from './nodes.ts';

export const recoveryMode = oneOf(
  ['promoted', 'restarted', 'wiped', 'drifted', 'unrecovered'],
  'How the set-up recovered. promoted: a replica took over; restarted: the master came back with its data; wiped: without it; drifted: other servers form the shards now',
);

const moment = (what: string) =>
  orNull(number(`${what}, ms since run start; null: it did not happen`));

const timeline = object('Moments of one victim', {
  injectedMs: moment('We had injected the fault'),
  lastAckMs: moment(
    'Last success of the observer’s own INCR on the victim’s slots before the outage',
  ),
  stoppedMs: moment('The container’s exit'),
  suspectedMs: moment('A peer first flags the victim as fail?'),
  failedMs: moment('A peer first flags the victim as fail'),
  promotedMs: moment('A replica says that it is now the master of the victim’s slots'),
  switchedMs: migrated(moment('A majority of the Sentinels name the new master')),
  firstAckMs: moment('First success of the observer’s own INCR after the outage'),
  firstOkMs: moment('First success through the LoadBalancer on the victim’s slots'),
  endpointMs: moment('No Service leads to the victim’s old address any more'),
  podReadyMs: moment('The victim’s pod is ready again'),
  redundantMs: moment('As many replicas are in sync as before'),
});

const target = object('The victim, as it was right before the fault', {
  pod: text('Pod name'),
  uid: text('Pod uid'),
  container: optional(text('Container that runs the server')),
  server: optional(text('Id of the server: POD_UID/CONTAINER')),
  shard: optional(orNull(text('Shard that the server belongs to; null: none'))),
  members: optional(
    list(text('Pod name'), 'Pods of that shard, when several masters share one set of Sentinels'),
  ),
  runId: optional(text('run_id of the process; left out in cluster mode')),
  nodeId: orNull(text('Redis node id; null outside cluster mode')),
  ip: text('Pod address'),
  role: oneOf(
    ['master', 'slave', 'sentinel', 'proxy'],
    'Role that it reported; proxy: no server, but in front of them',
  ),
  slots: orNull(
    list(text('Slot range such as 0-5460'), 'Slots it owned; null outside cluster mode'),
  ),
});

const draw = object('A choice that the seed made', {
  of: text('What was chosen from'),
  among: list(text('Pod name'), 'All candidates, sorted'),
  drawn: text('Pod name'),
});

/** The fields of a time in which no write to a key was acknowledged and kept. */
export const survivingGap = {
  key: orNull(text('The key; null: all keys')),
  fromMs: number('Its begin, ms since run start'),
  ms: number('Its length, ms'),
  lost: count('Writes to the key that were acknowledged during it and then lost, number'),
  ended: flag('False when an outage lasted to the end of the load, so that ms is a lower bound'),
};

const served = {
  requests: count('Requests of the load that began in it, number'),
  acknowledged: count('Those that were acknowledged, number'),
  p50Us: orNull(number('Their median latency, µs')),
  p99Us: orNull(number('The 99th percentile of their latency, µs')),
};

const counterSide = (what: string) =>
  object(what, {
    value: number('The acknowledged value'),
    pod: optional(text('The pod of the server that acknowledged it; left out when not known')),
  });

export const fault = object('One victim of one fault', {
  id: text('Fault id'),
  repeats: optional(text('The id of the undecided or missed attempt that this one repeats')),
  untimed: optional(
    flag(
      'Another attempt decided its outage, so `operations` leaves its times out; `attempts` has them',
    ),
  ),
  name: oneOf(faultNames, 'Fault'),
  hold: oneOf(['auto', 'none'], 'Whether the pod was kept down'),
  target,
  zone: optional(text('For a zone outage: the zone that was powered off')),
  mode: recoveryMode,
  joint: optional(flag('True in a joint group of faults, whose class is majority')),
  handover: optional(
    flag(
      'The master was replaced on purpose when it was told to stop. Failure detection was not tested, and predictedMs does not apply',
    ),
  ),
  missedHandover: optional(
    flag('The master’s preStop hook has a failover command, and no failover began'),
  ),
  return: optional(
    object(
      'For a killed or deleted master that a replica could replace: its first answer afterwards',
      {
        when: oneOf(returnTimes, 'When it answered; before-election also if no election followed'),
        planned: optional(oneOf(returnTimes, 'When the step was to bring it back')),
        aim: optional(
          oneOf(
            aimResults,
            'For a deletion that is aimed at the election. hit: the server answered during it; waited: its pod started on time, and the server itself waited; missed: the return was not tested; handover, too-slow: the master handed over, or even a pod that is not held returns later',
          ),
        ),
        afterMs: number('Time since the fault, ms'),
        asMaster: flag('Whether it answered as a master'),
        isRaceOpen: flag(
          'Whether another return may end differently. After a kill: the failure detection is about as fast as a kubelet’s restart. After a deletion: the server came back as a second master',
        ),
      },
    ),
  ),
  isRaceOpen: optional(
    flag(
      'The server came back as a second master, or in a rollout as one that the Sentinels set out to replace',
    ),
  ),
  missed: optional(
    flag(
      'The fault did not hit this target, as when a rollout stops before it. Its mode does not apply',
    ),
  ),
  podsDown: optional(
    count(
      'In a rollout: the pods of its workload that were down once this one was deleted, number',
    ),
  ),
  removed: optional(flag('An upgrade removed this pod by lowering a replica count')),
  timeline,
  releasedMs: optional(
    number('For a victim that the run kept down: when the run let it return, ms since run start'),
  ),
  counter: optional(
    object('For a master: one of its counters on both sides of the fault', {
      key: text('The key'),
      before: counterSide('The last value before the outage, or before another server answered'),
      after: counterSide('The first value after that'),
    }),
  ),
  fullSyncs: optional(
    object(
      'For a victim that returned as a replica: the full syncs that its master served, if any',
      {
        master: text('The pod of that master'),
        count: count('The rise of its sync_full, number'),
      },
    ),
  ),
  outageMs: optional(
    number(
      'The fault’s longest gap between writes to a key, ms; left out unless the run had a handover to compare it with',
    ),
  ),
  survivingGap: optional(
    object(
      'The fault’s longest gap between surviving writes; left out unless it has lost writes in it',
      survivingGap,
    ),
  ),
  impact: optional(
    object('What this fault cost the load; left out without load', {
      lostWrites: orNull(count('Acknowledged writes that it lost, number; null: not known')),
      outageMs: number('Its longest gap between surviving writes to a key, ms'),
      heldMs: optional(number('The part of that gap in which the run kept the fault in force, ms')),
      isOngoing: optional(flag('The gap lasted to the end of the load')),
    }),
  ),
  dose: optional(
    object('For the first victim of a fault with parameters: those, and the load under them', {
      durationMs: number('Planned duration, ms'),
      strength: optional(text('Planned strength with its unit, such as 200ms or 30%')),
      baseline: object('The time before the first fault', served),
      during: object('The time in which the fault was active', served),
    }),
  ),
  rpo: optional(
    object('For a power loss: what it cost, beside what the server’s settings promised', {
      lost: orNull(count('Acknowledged writes that were lost, number; null: not known')),
      measuredMs: orNull(number('From the first lost write to the last, ms; null: not known')),
      promisedMs: orNull(number('The most that the disk may lose, ms; null: no limit is known')),
      promise: text('The setting and its promise, in words'),
    }),
  ),
  writeFence: optional(
    object('For a master that was cut off: the setting that makes it refuse writes', {
      setting: oneOf(['min-replicas-max-lag', 'cluster-node-timeout'], 'Its name'),
      ms: optional(orNull(number('Its value, ms; null: it is not in effect; left out: unknown'))),
    }),
  ),
  predictedMs: orNull(
    object('Predicted promotion, counted from the container’s exit', {
      lowMs: number('Lower end, ms'),
      highMs: number('Upper end, ms'),
    }),
  ),
  oldIp: orNull(text('Address of the pod before')),
  newIp: orNull(text('Address of the pod after')),
  verdict: optional(
    closedSet(
      ['pass', 'fail', 'inconclusive'],
      'The worst result of the checks of this fault, and of the data that it lost or changed',
    ),
  ),
  draws: optional(list(draw, 'The choices that the seed made')),
});
