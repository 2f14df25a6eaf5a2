import { InfrastructureError } from '../model/errors.ts';
import { type FaultName, type FaultTarget, masteredShard } from '../model/fault.ts';
import { type AimedRole, roleOf, type TargetSpec, targetText } from '../model/target.ts';
import { coversSlot } from '../redis/slot.ts';
import { drawTarget } from './draw.ts';
import type { Choice, Servers } from './fault.ts';
import { sentinelTargets } from './sentinel-targets.ts';

/**
 * Every data server, the targeted master first.
 * @throws InfrastructureError when no reachable server fits
 */
export function everyServer(choice: Choice, fault: FaultName): readonly FaultTarget[] {
  const first = aimedMaster(choice, fault);
  return [first, ...allTargets(choice).filter(({ uid }) => uid !== first.uid)];
}

/** Every data server that answers, by pod name. */
export function allTargets({ topology, world }: Servers): readonly FaultTarget[] {
  return topology.targets(world);
}

/** The masters that own data, in the order of their shards. */
export function masterTargets({ topology, world }: Choice): readonly FaultTarget[] {
  const targets = topology.targets(world);
  return topology
    .owners(world)
    .flatMap(({ pod }) => targets.find(({ uid }) => uid === pod.uid) ?? []);
}

/** The replicas that say that they follow this master, by pod name. */
export function replicasOf(choice: Servers, master: FaultTarget): readonly FaultTarget[] {
  const shard = masteredShard(master);
  return shard === null
    ? []
    : allTargets(choice).filter((target) => target.role === 'slave' && target.shard === shard);
}

/**
 * The master that the fault targets: the one that the plan names, or the master of the run's key.
 * @throws InfrastructureError when no reachable server fits
 */
export function aimedMaster(choice: Choice, fault: FaultName): FaultTarget {
  const target = aimedServer(choice, fault, 'master');
  if (target.role === 'master') return target;
  throw new InfrastructureError(
    `${fault}: ${target.pod}, which is ${targetSpecText(choice)}, is a replica now; expected a master`,
  );
}

/**
 * The replica that the fault targets: the one that the plan names, or a replica of the master of
 * the run's key.
 * @throws InfrastructureError when no reachable server fits
 */
export function aimedReplica(choice: Choice, fault: FaultName): FaultTarget {
  const { target: spec } = choice;
  if (spec !== null && roleOf(spec) !== 'master') {
    const target = aimedServer(choice, fault, 'replica');
    if (target.role === 'slave') return target;
    throw new InfrastructureError(
      `${fault}: ${target.pod}, which is ${targetSpecText(choice)}, is a master now; expected a replica`,
    );
  }
  const master = aimedServer(choice, fault);
  const free = replicasOf(choice, master).filter(({ uid }) => !choice.alreadyHit?.has(uid));
  // A joint group spares the first pod, which start scripts and OrderedReady treat specially.
  const replica = free.at(choice.joint ? -1 : 0);
  if (replica) return replica;
  throw new InfrastructureError(
    `${fault}: no reachable pod is a replica of ${master.pod}, ${targetSpecText(choice)}; expected one after forming`,
  );
}

/**
 * The server that the fault targets. `role` says among which servers `random` draws.
 * @throws InfrastructureError when no reachable server fits
 */
export function aimedServer(
  choice: Choice,
  fault: FaultName,
  role: AimedRole = 'either',
): FaultTarget {
  const spec = choice.target ?? { kind: 'master-of', key: choice.key };
  const target = resolveTarget(choice, spec, { fault, role });
  if (target) return target;
  throw new InfrastructureError(
    `${fault}: no reachable server is ${targetSpecText(choice)}; expected one after forming, there are ${serversText(choice)}`,
  );
}

interface TargetContext {
  readonly fault: FaultName;
  readonly role: AimedRole;
}

function resolveTarget(
  choice: Choice,
  spec: TargetSpec,
  { fault, role }: TargetContext,
): FaultTarget | undefined {
  switch (spec.kind) {
    case 'master-of':
      return masterOf(choice, spec.key);
    case 'master-of-slot':
      return masterOfSlot(choice, spec.slot, fault);
    case 'replica-of':
      return replicaOf(choice, masterOf(choice, spec.key));
    case 'replica-of-slot':
      return replicaOf(choice, masterOfSlot(choice, spec.slot, fault));
    case 'any-master':
      return anyOf(choice, 'master');
    case 'each-master':
      return nextMaster(choice);
    case 'any-replica':
      return anyOf(choice, 'replica');
    case 'random':
      return anyOf(choice, role);
    case 'sentinel':
      return drawOne(choice, 'Sentinels', sentinelTargets(choice.world));
    case 'pod':
      return allTargets(choice).find(({ pod }) => pod === spec.name);
    default:
      return spec satisfies never;
  }
}

function masterOf(choice: Choice, key: string): FaultTarget | undefined {
  const owner = choice.topology.ownerOf(choice.world, key);
  return allTargets(choice).find(({ uid }) => uid === owner?.pod.uid);
}

/** @throws InfrastructureError when the set-up has no slots */
function masterOfSlot(choice: Choice, slot: number, fault: FaultName): FaultTarget | undefined {
  const masters = masterTargets(choice);
  if (masters.length > 0 && masters.every(({ slots }) => slots === null)) {
    throw new InfrastructureError(
      `${fault}: a ${choice.topology.displayName} has no slots, so no server is ${targetSpecText(choice)}; use master-of:KEY or any-master`,
    );
  }
  return masters.find(({ slots }) => slots?.some((range) => coversSlot(range, slot)));
}

function replicaOf(choice: Choice, master: FaultTarget | undefined): FaultTarget | undefined {
  return master && drawOne(choice, `replicas of ${master.pod}`, replicasOf(choice, master));
}

/** Round robin over the masters, starting with that of the run's key. */
function nextMaster(choice: Choice): FaultTarget | undefined {
  const masters = masterTargets(choice);
  const first = masters.findIndex(({ uid }) => uid === masterOf(choice, choice.key)?.uid);
  return masters[(Math.max(first, 0) + choice.turn - 1) % masters.length];
}

function anyOf(choice: Choice, role: AimedRole): FaultTarget | undefined {
  if (role === 'master') return drawOne(choice, 'masters', masterTargets(choice));
  const all = allTargets(choice);
  if (role === 'either') return drawOne(choice, 'servers', all);
  return drawOne(
    choice,
    'replicas',
    all.filter((target) => target.role === 'slave'),
  );
}

/** A single candidate is not recorded as a draw. */
function drawOne(
  choice: Choice,
  of: string,
  targets: readonly FaultTarget[],
): FaultTarget | undefined {
  const [first, ...others] = targets.filter(({ uid }) => !choice.alreadyHit?.has(uid));
  if (!first || others.length === 0) return first;
  const { target, draw } = drawTarget(choice.random, of, [first, ...others]);
  choice.recordDraw(draw);
  return target;
}

function targetSpecText({ target, key }: Choice): string {
  return target === null ? `the master of the key ${key}` : targetText(target);
}

function serversText(choice: Choice): string {
  const all = allTargets(choice).map(
    ({ pod, role }) => `${pod} (${role === 'master' ? 'master' : 'replica'})`,
  );
  return all.length === 0 ? 'none that answers' : all.join(', ');
}
