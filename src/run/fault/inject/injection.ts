import type { Injection, Peer } from '../../../fault/fault.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import { type FaultTarget, masteredShard } from '../../../model/fault.ts';
import { keySlot } from '../../../redis/slot.ts';
import { companionsOf } from '../../../source/parts/services/proxy.ts';
import { workloadsOf } from '../../../source/parts/wanted-pods.ts';
import { operatorsIn } from '../../../source/parts/workloads.ts';
import { podUidOf } from '../../../topology/state.ts';
import type { TopologyContext } from '../../context.ts';
import type { AimedFault } from '../../injected-fault.ts';
import type { RunKeys } from '../../keys.ts';
import { type RedisServer, redisServers, sentinelServers, serverIn } from '../../watch/world.ts';
import { dataClaimOf } from '../disk/durability.ts';
import { currentPassword } from '../rollout/applied-upgrade.ts';
import { companionsBeforeFault, workloadsBeforeFault } from '../rollout/workloads-before.ts';
import { findClients } from './client-outage.ts';
import { runningContainers } from './container-restarts.ts';

/** What a fault needs to act: the provider, Redis commands, and the servers' locations. */
export function injectionOf(
  context: TopologyContext,
  { load }: RunKeys,
  { id, step, targets, dose }: Pick<AimedFault, 'id' | 'step' | 'targets' | 'dose'>,
  { healAfterMs }: Pick<Injection, 'healAfterMs'>,
): Injection {
  const { observer, runId, topology, provider, plan, setup, signal } = context;
  const { user } = setup;
  const password = currentPassword(context);
  const earlierIds = context.recorder.events.flatMap((event) =>
    event.kind === 'fault' && event.stage === 'inject' && event.faultId !== id ? event.faultId : [],
  );
  const operators = [
    ...operatorsIn(setup.objects, plan.faults.operator ?? null),
    ...(setup.operators ?? []),
  ];
  const armed = new Map<string, readonly (readonly string[])[]>();
  const keyOf = (target: FaultTarget) =>
    topology.keyFor(`rkc:${runId}:none:`, masteredShard(target) ?? '');
  return {
    provider,
    targets,
    hold: step.hold,
    besideOthers: step.overlap === true && !plan.setup.existing,
    dose,
    graceSeconds: step.graceSeconds,
    nodeOf: (target) => nodeNameOf(context, target),
    containerOf: (target) =>
      target.role === 'sentinel' && target.container !== undefined
        ? target.container
        : serverOfTarget(context, target).container,
    claimOf: (target) => dataClaimOf(context, target),
    runningContainersOf: ({ uid }) => runningContainers(context.recorder.world.pods.get(uid)?.pod),
    servers: () => ({ topology, world: context.recorder.world }),
    portOf: (target) => serverOfTarget(context, target).port,
    peersOf: (target) => peersOf(context, target),
    observerPod: () => observerPodOf(context),
    ...workloadsBeforeFault(earlierIds, plan.faults, workloadsOf(setup), setup.upgrade),
    companions: companionsBeforeFault(earlierIds, plan.faults, companionsOf(setup), setup.upgrade),
    rollout: setup.upgrade,
    operators,
    findClients: () => findClients(context, operators),
    faultId: id,
    healAfterMs,
    signal,
    keyOf,
    busyKeyOf(target) {
      const shard = masteredShard(target);
      const busy = load.find((one) => shard !== null && topology.covers(shard, one));
      const key = busy ?? keyOf(target);
      return { key, slot: keySlot(key) };
    },
    migrateAuth:
      password === null ? [] : user === null ? ['AUTH', password] : ['AUTH2', user, password],
    async ask(target, argv, timeoutMs) {
      const isSentinel = target.role === 'sentinel';
      const { address } = (isSentinel ? sentinelOfTarget : serverOfTarget)(context, target);
      const options = {
        ...(timeoutMs === undefined ? {} : { timeoutMs }),
        ...(isSentinel ? { kind: 'sentinel' as const } : {}),
      };
      const answer = await observer.ask(address, argv, options);
      if (answer.ok) return answer.reply;
      const reason = `${answer.error.class}: ${answer.error.message}`;
      throw new InfrastructureError(
        `${target.pod} refuses ${argv.slice(0, 2).join(' ')}: ${reason}`,
      );
    },
    async arm(target, argvs) {
      armed.set(serverOfTarget(context, target).address, argvs);
      await observer.setUndos(
        [...armed].flatMap(([address, undo]) =>
          undo.length > 0 ? [{ address, argvs: undo, afterMs: healAfterMs }] : [],
        ),
      );
    },
  };
}

function nodeNameOf({ recorder }: TopologyContext, target: FaultTarget): string {
  const node = recorder.world.pods.get(target.uid)?.pod.nodeName;
  if (node) return node;
  throw new InfrastructureError(`pod ${target.pod} is on no node`);
}

function observerPodOf({ recorder }: TopologyContext): Peer['pod'] {
  for (const { pod } of recorder.world.pods.values()) {
    if (pod.labels.app === 'rkc-observer' && !pod.terminating)
      return { name: pod.name, uid: pod.uid };
  }
  throw new InfrastructureError("the observer's pod is gone");
}

function serverOfTarget(context: TopologyContext, target: FaultTarget): RedisServer {
  const server = serverIn(context, target);
  if (server) return server;
  throw new InfrastructureError(`pod ${target.pod} has no container that runs a Redis server`);
}

function sentinelOfTarget(context: TopologyContext, target: FaultTarget): RedisServer {
  const sentinel = sentinelServers(context).find(({ uid }) => uid === target.server);
  if (sentinel) return sentinel;
  throw new InfrastructureError(`pod ${target.pod} has no container that runs a Sentinel`);
}

function peersOf(context: TopologyContext, target: FaultTarget): readonly Peer[] {
  return [...redisServers(context), ...sentinelServers(context)].flatMap(({ pod, uid, ip }) => {
    const podUid = podUidOf(uid);
    return podUid === target.uid ? [] : [{ pod: { name: pod, uid: podUid }, ip }];
  });
}
