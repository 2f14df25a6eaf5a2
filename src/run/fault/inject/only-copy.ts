import { tooFewVotes } from '../../../checker/availability/votes.ts';
import { findFault } from '../../../fault/catalogue.ts';
import { randomOfFault } from '../../../fault/draw.ts';
import { InfrastructureError, UsageError } from '../../../model/errors.ts';
import { defaultFault, type FaultTarget, masteredShard } from '../../../model/fault.ts';
import { type FaultStep, isAimed, stepsOf } from '../../../model/fault-step.ts';
import { workloadOf } from '../../../model/kube/pod.ts';
import type { Plan } from '../../../model/plan.ts';
import { parseInfo } from '../../../redis/info.ts';
import { persistenceFailures } from '../../../redis/persistence-failures.ts';
import { promotionCandidates } from '../../../redis/promotion-bars.ts';
import { mayLoseDataOnRestart, outlivesPod } from '../../../source/parts/restart-data-loss.ts';
import { workloadsOf } from '../../../source/parts/wanted-pods.ts';
import { answersIn, type WorldState } from '../../../topology/state.ts';
import type { Topology } from '../../../topology/topology.ts';
import type { TopologyContext } from '../../context.ts';
import { serverOf } from '../../watch/world.ts';

/** The part of the run's context that this guard needs. */
export interface OnlyCopyContext extends Pick<TopologyContext, 'plan' | 'topology'> {
  readonly recorder: Pick<TopologyContext['recorder'], 'world'>;
  readonly setup: Pick<TopologyContext['setup'], 'objects' | 'selector' | 'redisPorts'>;
  readonly observer: Pick<TopologyContext['observer'], 'ask'>;
}

type Step = Pick<FaultStep, 'fault' | 'hold' | 'return'>;

/** Whether the step deletes a master with real data although the user did not give that data up. */
export function isUnasked(plan: Plan, step: Step): boolean {
  return deletesRealMaster(plan, step) && plan.assert.loss !== 'any';
}

function deletesRealMaster({ setup }: Plan, { fault }: Step): boolean {
  return setup.existing === true && fault === defaultFault;
}

/**
 * Refuses a plan that may destroy the data of an existing set-up, before anything is written. The
 * default target depends on keys that are not chosen yet, so every master is judged then.
 * @throws UsageError
 */
export async function refuseDataLoss(context: OnlyCopyContext): Promise<void> {
  for (const step of stepsOf(context.plan.faults)) {
    if (!deletesRealMaster(context.plan, step)) continue;
    const risk = await dataLossRisk(context, step, possibleTargets(context, step));
    if (risk !== null) throw new UsageError(risk);
  }
}

function possibleTargets(
  { plan, topology, recorder: { world } }: OnlyCopyContext,
  { fault, target }: FaultStep,
): readonly FaultTarget[] {
  const isFixed = target !== null && ['pod', 'master-of', 'master-of-slot'].includes(target.kind);
  if (!isFixed) return topology.targets(world);
  try {
    return findFault(fault).choose({
      topology,
      world,
      target,
      key: '',
      proxy: null,
      number: 1,
      turn: 1,
      random: randomOfFault(plan.seed, 1),
      recordDraw: () => {},
    });
  } catch (error) {
    // An earlier step may make it a master; it is judged when its turn comes.
    if (error instanceof InfrastructureError) return [];
    throw error;
  }
}

/**
 * Why the step must not hit these servers now, with the ways out; null when it may. A master that
 * returns empty and is still the master has its replicas copy the empty data set.
 */
export async function dataLossRisk(
  context: OnlyCopyContext,
  step: Step,
  targets: readonly FaultTarget[],
): Promise<string | null> {
  if (!deletesRealMaster(context.plan, step)) return null;
  for (const master of targets.filter((target) => masteredShard(target) !== null)) {
    const persistence = await persistenceOf(context, master);
    const [failure] = persistenceFailures(persistence);
    if (failure !== undefined && !context.plan.faults.named) {
      return `${master.pod} may not start again once it is deleted, because ${failure}. Repair its disk, or use --assert-only to check it without a fault. To delete it all the same, name the fault: --fault ${step.fault}, or --only held-delete in a suite`;
    }
    if (!isUnasked(context.plan, step)) continue;
    const noTakeover = whyNoTakeover(context.topology, context.recorder.world, step, master);
    if (noTakeover === null) continue;
    const notDurable = await whyNotDurable(context, master, persistence);
    if (notDurable === null) continue;
    return `deleting ${master.pod} may destroy the only copy of its data: ${notDurable}, and ${noTakeover}. Use --assert-only to check it without a fault, or --loss any if its data may go`;
  }
  return null;
}

/** Why no replica in sync will replace the master before it returns; null when one will. Pure. */
export function whyNoTakeover(
  topology: Topology,
  world: WorldState,
  step: Step,
  master: FaultTarget,
): string | null {
  const { fault, hold } = step;
  const shard = masteredShard(master);
  const shards = topology.shards(world);
  const inSync = topology
    .targets(world)
    .filter((target) => target.role === 'slave' && target.shard === shard)
    .filter(({ uid }) => world.views.get(uid)?.server?.replication.masterLink === 'up');
  if (inSync.length === 0) return 'it has no replica in sync';
  if (topology.timing(topology.defaults).promotion === null) {
    return 'there is no Sentinel to promote a replica';
  }
  if (world.pods.get(master.uid)?.pod.owner?.kind !== 'StatefulSet') {
    return 'it cannot be held down until a replica is promoted, because no StatefulSet owns it';
  }
  if (hold === 'none') return 'with --hold none it may return before a replica is promoted';
  if (isAimed(step)) return 'it is to return before a replica is promoted';
  const state = { name: fault, targets: [master], before: world };
  const candidates = promotionCandidates(answersIn(world)).find(
    (one) => one.master === (master.nodeId ?? shard),
  );
  if (candidates && candidates.barred.length >= inSync.length) {
    return `no replica in sync is known to be eligible for promotion (${candidates.setting})`;
  }
  if (master.nodeId !== null) {
    const voters = shards.filter(({ name }) => name !== shard).length;
    const listed = world.views.get(master.uid)?.server?.nodes ?? [];
    const all = Math.max(shards.length, listed.filter(({ slots }) => slots.length > 0).length);
    return voters * 2 > all
      ? null
      : `only ${voters} of ${all} masters could vote for its replica, which is no majority`;
  }
  const isWatched = [...world.sentinels.values()].some(({ sentinel }) =>
    sentinel?.masters.some(({ name }) => name === shard),
  );
  if (!isWatched) return 'no Sentinel that watches it answers';
  const shortfall = tooFewVotes(state) ?? allSentinelsInPod(world, master);
  return shortfall && `too few Sentinels would be left to promote a replica (${shortfall})`;
}

/** `tooFewVotes` asks the survivors what an election needs, so it needs one. */
function allSentinelsInPod(world: WorldState, { uid, pod }: FaultTarget): string | null {
  const answering = [...world.sentinels.values()].filter(({ sentinel }) => sentinel !== undefined);
  return answering.every((view) => view.uid.startsWith(`${uid}/`))
    ? `all that answer run in ${pod}`
    : null;
}

/** The fields of the server's INFO persistence; none when it does not answer. */
async function persistenceOf(
  { observer, recorder, setup }: OnlyCopyContext,
  { uid }: FaultTarget,
): Promise<ReadonlyMap<string, string>> {
  const pod = recorder.world.pods.get(uid)?.pod;
  const server = pod && serverOf(pod, setup.redisPorts);
  const info = server && (await observer.ask(server.address, ['INFO', 'persistence']));
  return (info?.ok ? parseInfo(String(info.reply)).get('persistence') : null) ?? new Map();
}

/** Why the server may return without its data; null only when it is known to keep it. */
async function whyNotDurable(
  context: OnlyCopyContext,
  master: FaultTarget,
  persistence: ReadonlyMap<string, string>,
): Promise<string | null> {
  const { observer, recorder, setup } = context;
  const pod = recorder.world.pods.get(master.uid)?.pod;
  const server = pod && serverOf(pod, setup.redisPorts);
  const aof = persistence.get('aof_enabled');
  if (!server || !pod || aof === undefined)
    return 'it did not say whether it has an append-only file';
  if (aof === '0') return 'it has no append-only file (aof_enabled:0)';
  const config = await observer.ask(server.address, ['CONFIG', 'GET', 'dir']);
  const dir: unknown = config.ok && Array.isArray(config.reply) ? config.reply[1] : null;
  if (typeof dir !== 'string') return 'it did not say where its files are (CONFIG GET dir)';
  const workload = workloadsOf(setup).find(({ metadata }) => metadata.name === workloadOf(pod));
  const isKept = outlivesPod(workload, server.container, dir);
  if (isKept === null) return `it is not known whether ${dir} outlives the pod`;
  if (!isKept) return `its files in ${dir} go with the pod`;
  const disk = { aof: true, dataFolder: dir, stateFolder: null };
  return mayLoseDataOnRestart(disk, setup.objects, workload, server.container)
    ? 'a script of its pod may remove its data (rm, FLUSHALL or NOSAVE)'
    : null;
}
