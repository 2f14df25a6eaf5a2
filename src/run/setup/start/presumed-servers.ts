/** Leaves out the workloads that only a name suggested as servers, once they have shown to be none. */

import { clientName } from '../../../model/application/pairing.ts';
import { workloadNameOf } from '../../../model/application/workload.ts';
import { changesReplicaCount } from '../../../model/event/fault.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import type { Plan } from '../../../model/plan.ts';
import { authorityOf } from '../../../redis/address.ts';
import { isServerWord } from '../../../redis/outcome.ts';
import { withPartLabel } from '../../../source/parts/part.ts';
import { serversIn } from '../../../source/parts/redis-service.ts';
import { isKnownToServers } from '../../../source/parts/server-groups.ts';
import type { PreparedUpgrade, Setup } from '../../../source/setup.ts';
import { nameOf } from '../../../source/upgrade/rollout.ts';
import { livePods } from '../../../topology/state.ts';
import type { ObservedContext } from '../../context.ts';
import { serverOf } from '../../watch/world.ts';
import { listeningPorts } from './listening.ts';

type IsServer = (workload: KubeObject) => boolean;

/**
 * Call it when the servers' time to answer is over. The pods then count as any other workload's.
 * @returns null unless some server answers, and every silent pod is of such a workload
 */
export async function withoutPresumedServers(
  context: ObservedContext,
): Promise<ObservedContext | null> {
  const { plan, recorder, progress } = context;
  const { presumed } = context.setup;
  const all = livePods(recorder.world);
  const silent = all.filter(({ uid }) => !recorder.world.views.get(uid)?.server);
  const names = [...new Set(silent.map(workloadNameOf))];
  if (!presumed || names.length === 0 || silent.length === all.length) return null;
  if (!names.every((name) => presumed.has(name))) return null;
  const pods = all.filter((pod) => names.includes(workloadNameOf(pod)));
  for (const pod of pods) if (!(await runsNoServer(context, pod))) return null;

  for (const name of names) presumed.set(name, 'other');
  for (const { name, uid } of pods) {
    const pod = recorder.world.pods.get(uid)?.pod;
    // The evidence about a server ends with its pod.
    recorder.record({ kind: 'pod-gone', name, uid });
    if (pod) recorder.record({ kind: 'pod', pod, part: 'other' });
  }
  const text = `not tested as a Redis server: ${names.join(', ')}, because only the image suggested a server there, and the pods stayed ready without answering; for a server, declare its containerPort or name the servers with --selector`;
  recorder.record({ kind: 'note', text });
  progress.say(text);
  const rest = withOtherWorkloads(context, (one) => !names.includes(clientName(one)));
  const setup = { ...rest, remarks: [...rest.remarks, text] };
  context.onSetupChange?.({ plan, setup });
  return { ...context, setup };
}

/** Whether the pod has stayed ready, no server knows it, and none of its ports may be a server's. */
async function runsNoServer(context: ObservedContext, pod: PodState): Promise<boolean> {
  const { setup, observer, recorder } = context;
  const states = recorder.events.flatMap((one) =>
    one.kind === 'pod' && one.pod.uid === pod.uid ? one.pod : [],
  );
  const isSteady =
    pod.ready &&
    pod.containers.every(({ restarts }) => restarts === 0) &&
    states.slice(states.findIndex(({ ready }) => ready)).every(({ ready }) => ready);
  const hasAnswered = recorder.events.some(
    (one) => one.kind === 'view' && one.view.uid === pod.uid && one.view.status !== 'unreachable',
  );
  const server = serverOf(pod, setup.redisPorts);
  if (!server || !isSteady || hasAnswered || isKnownToServers(setup.objects, recorder.world, pod))
    return false;
  const listening = await listeningPorts(context, server);
  if (!listening || [...listening.open, ...listening.loopback].includes(server.port)) return false;
  const mayServe = async (port: number): Promise<boolean> => {
    const address = authorityOf({ host: server.ip, port });
    const answer = await observer.ask(address, ['PING'], { auth: false, tls: false });
    return answer.ok || isServerWord(answer.error.class) || (await observer.greet(address)).tls;
  };
  return !(await Promise.all(listening.open.map(mayServe))).includes(true);
}

function withOtherWorkloads({ plan, setup }: ObservedContext, isServer: IsServer): Setup {
  const relabelled = (objects: readonly KubeObject[]) =>
    objects.flatMap((one) => (isServer(one) ? one : withPartLabel([one], 'other')));
  const ofClients = ({ clientSource: source }: Pick<Setup, 'clientSource'>) =>
    source && { clientSource: { ...source, redis: source.redis.filter(isServer) } };
  const upgrade = setup.upgrade && rollingAsOthers(plan, setup.upgrade, isServer);
  return {
    ...setup,
    ...ofClients(setup),
    objects: relabelled(setup.objects),
    applied: relabelled(setup.applied),
    ...(upgrade && { upgrade: { ...upgrade, ...ofClients(upgrade) } }),
  };
}

/** The upgrade's objects keep their label, because another one would replace the pods. */
function rollingAsOthers(
  { faults }: Plan,
  upgrade: PreparedUpgrade,
  isServer: IsServer,
): PreparedUpgrade {
  const rolled = upgrade.rolled.filter(isServer);
  const others = upgrade.rolled.filter((one) => !isServer(one));
  const moved = { ...upgrade, rolled, rolledOthers: [...upgrade.rolledOthers, ...others] };
  if (others.length === 0 || rolled.length > 0 || changesReplicaCount(upgrade.resize)) return moved;
  // As in any upgrade that affects no server, a restart shows whether the servers still start.
  const servers = faults.skipsOwnRestart ? [] : serversIn(upgrade.objects).filter(isServer);
  return {
    ...moved,
    affectsServers: false,
    rolled: servers,
    restarted: [...upgrade.restarted, ...servers.map(nameOf)],
    deferred: upgrade.deferred?.length ? [...upgrade.deferred, ...servers] : [],
  };
}
