/**
 * With Parallel, a rollout that begins with the master may take every copy, and any other order
 * spares one. Production's master may be anywhere, so the run moves it to the pod that goes first.
 */
import { findFault } from '../../../fault/catalogue.ts';
import { rollsInParallel } from '../../../fault/pods/rolling-restart.ts';
import { DeadlineError } from '../../../model/errors.ts';
import { attemptId } from '../../../model/event/fault.ts';
import { defaultFault } from '../../../model/fault.ts';
import { moveStep, numberOf, stepOfNumber } from '../../../model/fault-step.ts';
import { isPodOf } from '../../../model/kube/pod.ts';
import { workloadsOf } from '../../../source/parts/wanted-pods.ts';
import { answersIn } from '../../../topology/state.ts';
import type { TopologyContext } from '../../context.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import { type RedisServer, redisServers, sentinelServers } from '../../watch/world.ts';
import { currentObjects } from './applied-upgrade.ts';

/** A Sentinel asks each replica for its priority every 10 s. */
const learnWithinMs = 12_000;
const setting = 'replica-priority';

interface Candidates {
  /** The replica in the pod that goes first, of those that may be promoted. */
  readonly first: RedisServer;
  readonly replicas: readonly RedisServer[];
}

/** Null unless the nth fault is a rollout that would reach a replica that Sentinels may promote before the master. */
function candidatesFor(context: TopologyContext, number: number): Candidates | null {
  const { plan, setup, recorder } = context;
  const { views, pods } = recorder.world;
  const { rollsTo } = findFault(stepOfNumber(plan.faults, number).fault);
  if (number > 0 && !rollsTo) return null;
  const masters = answersIn(recorder.world).sentinels.flatMap(({ masters }) => masters);
  // With several masters, the load may not use the one that this would move.
  if (new Set(masters.map(({ name }) => name)).size !== 1) return null;
  const replicationOf = ({ uid }: RedisServer) => views.get(uid)?.server?.replication;
  const servers = redisServers(context);
  const master = servers.find((one) => replicationOf(one)?.role === 'master');
  const rolled =
    rollsTo === 'to-setup'
      ? (setup.upgrade?.rolled ?? [])
      : workloadsOf({ ...setup, objects: currentObjects(context) });
  const isRolledWithMaster = ({ uid }: RedisServer) =>
    rolled.some(
      (workload) =>
        rollsInParallel(workload) &&
        [uid, master?.uid ?? ''].every((one) => {
          const pod = pods.get(one)?.pod;
          return pod && isPodOf(workload, pod);
        }),
    );
  const first = servers
    .filter((one) => isRolledWithMaster(one) && !replicationOf(one)?.barred)
    .toSorted((a, b) => a.pod.localeCompare(b.pod, 'en', { numeric: true }))
    .at(-1);
  const replicas = servers.filter((one) => one !== master && !replicationOf(one)?.barred);
  return first && replicas.includes(first) ? { first, replicas } : null;
}

interface Moves {
  /** Injects and judges the fault of this number. */
  deleteMaster(number: number): Promise<void>;
  isHealthy(): Promise<boolean>;
}

/** Before the nth fault: deletes the master at most once for each pod, and records it if that fails. */
export async function moveMasterFirst(
  context: TopologyContext,
  number: number,
  { deleteMaster, isHealthy }: Moves,
): Promise<void> {
  const { plan, recorder } = context;
  const obstacleAfter = async (made: number): Promise<string | null> => {
    if (plan.setup.existing) return 'the set-up is an existing one';
    // The required check decides by itself whether the base can take a failover first.
    if (plan.faults.fromBase || plan.faults.isControl) return 'no failover of the base led there';
    if (made >= redisServers(context).length) return `${made} deletions did not lead there`;
    return (await isHealthy()) ? null : 'the set-up was not healthy';
  };
  for (let made = 0; number > 0; made++) {
    const pod = candidatesFor(context, number)?.first.pod;
    if (pod === undefined) return;
    const reason = await obstacleAfter(made);
    if (reason !== null) {
      const faultId = attemptId(recorder.events, number);
      return recorder.record({ kind: 'master-elsewhere', faultId, pod, reason });
    }
    const numbers = recorder.events.flatMap((event) =>
      event.kind === 'fault' ? (numberOf(event.faultId) ?? 0) : [],
    );
    await deleteMaster(Math.min(0, ...new Set(numbers)) - 1);
  }
}

/**
 * Runs the nth fault. If it deletes the master directly before a rollout, the pod that goes first
 * wins the election. That happens only among replicas of one priority, of which chance would pick one.
 */
export async function preferringFirstPod<T>(
  context: TopologyContext,
  number: number,
  fault: () => Promise<T>,
): Promise<T> {
  const { plan, observer, recorder } = context;
  const step = stepOfNumber(plan.faults, number);
  const mayPrefer = step.fault === defaultFault && !plan.setup.existing;
  const found = mayPrefer && candidatesFor(context, step === moveStep ? number : number + 1);
  if (!found || found.replicas.length < 2) return fault();
  const { first, replicas } = found;
  const ask = async ({ address }: RedisServer, ...argv: string[]) => {
    const answer = await observer.ask(address, ['CONFIG', ...argv]);
    return answer.ok ? [answer.reply].flat().map(String).at(-1) : undefined;
  };
  const [usual, ...others] = await Promise.all(replicas.map((one) => ask(one, 'GET', setting)));
  if (!usual || usual === '1' || others.some((one) => one !== usual)) return fault();
  try {
    if (await ask(first, 'SET', setting, '1')) await awaitSentinels(context);
    return await fault();
  } finally {
    await ask(first, 'SET', setting, usual);
    // A Sentinel has its new master save the configuration, and with it our priority.
    if (recorder.world.views.get(first.uid)?.server?.replication.role === 'master')
      await ask(first, 'REWRITE');
  }
}

/** A handover starts its election at once, with the priorities that its Sentinel knows. */
async function awaitSentinels(context: TopologyContext): Promise<void> {
  const name = answersIn(context.recorder.world).sentinels[0]?.masters[0]?.name ?? '';
  const knows = async ({ address }: RedisServer) => {
    const answer = await context.observer.ask(address, ['SENTINEL', 'REPLICAS', name], {
      kind: 'sentinel',
    });
    return !answer.ok || /-priority,1,/.test(String(answer.reply));
  };
  const what = 'the Sentinels to prefer the pod that rolls first';
  await waitExcludingStalls(context, { what, timeoutMs: learnWithinMs, everyMs: 250 }, async () =>
    (await Promise.all(sentinelServers(context).map(knows))).every(Boolean)
      ? { done: true, value: null }
      : { done: false, seen: 'a Sentinel has the old priority' },
  ).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
  });
}
