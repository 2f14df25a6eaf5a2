import { InfrastructureError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { systemClock } from '../../platform/clock.ts';
import { waitFor } from '../../platform/wait.ts';
import { inNamespace } from '../../provider/in-namespace.ts';
import type { Fault, Hold, Injection } from '../fault.ts';
import { aimedMaster } from '../targets.ts';
import { deletePods } from './delete-pods.ts';

const stopTimeoutMs = 60_000;

/**
 * Scales the operator to zero, deletes the key's master meanwhile, and brings the operator back
 * once a replica has taken over. The set-up has changed since the operator left: this shows whether
 * it then resets the Sentinels, creates a second master or starts from scratch.
 */
export const operatorAway: Fault = {
  name: 'operator-away',
  victimWas: 'deleted while the operator was down',
  summary:
    'Deletes the master while its operator is scaled down to zero, and brings the operator back afterwards',
  class: 'one-pod',
  ends: 'exit',
  losses: 'none',
  takeover: 'when-held',
  refusesWrites: false,
  shownBy: 'uid-gone',
  needs: () => ['workload-scale'],
  unmetRequirement: ({ operators, workloads }) => unmetRequirement(operators, workloads),
  choose: (choice) => [aimedMaster(choice, 'operator-away')],
  async inject(injection) {
    const operatorHold = await scaleToZero(injection);
    try {
      // The pod is released first, so that the returning operator finds it missing.
      return [...(await deletePods({ ...injection, ownerAway: true })), operatorHold];
    } catch (error) {
      await operatorHold.release(AbortSignal.timeout(stopTimeoutMs)).catch(() => {}); // else its undo is journalled
      throw error;
    }
  },
  // At least as long as a hold, because a plain delete may be over before any replica is promoted.
  lastsMs: ({ silenceMs, promotion }) => (promotion?.highMs ?? 2 * silenceMs) + silenceMs,
  releasesWithinMs: 30_000,
};

function unmetRequirement(
  operators: readonly KubeObject[],
  workloads: readonly KubeObject[],
): string | null {
  const [first, ...others] = operators;
  if (!first) {
    return 'scales an operator down, and there is none: no Deployment beside the servers or in the namespace of a step has a service account that may create pods or StatefulSets';
  }
  if (others.length > 0) {
    const names = operators.map(({ metadata }) => metadata.name).join(', ');
    return `scales the operator down, and several Deployments could be it (${names}): name it with --operator NAME`;
  }
  const replaced = workloads.find(({ kind }) => ['Deployment', 'ReplicaSet'].includes(kind));
  return replaced
    ? `keeps the master down while the operator is down, but ${replaced.kind} ${replaced.metadata.name} replaces the pod at once by itself`
    : null;
}

async function scaleToZero({ provider: run, operators, signal }: Injection): Promise<Hold> {
  const [operator] = operators;
  const provider = inNamespace(run, operator?.metadata.namespace ?? run.namespace) ?? run;
  if (!operator || !provider.scale) {
    throw new InfrastructureError(`operator-away: ${provider.name} has no operator to scale`);
  }
  const { name } = operator.metadata;
  const scaled = await provider.scale(name, 0, signal);
  const hold: Hold = { what: `operator ${name}`, release: (until) => scaled.restore(until) };
  try {
    await untilStopped(provider, operator, signal);
  } catch (error) {
    await hold.release(AbortSignal.timeout(stopTimeoutMs)).catch(() => {});
    throw error;
  }
  return hold;
}

/** A pod that is still terminating may still act. */
async function untilStopped(
  provider: Injection['provider'],
  { metadata: { name }, spec }: KubeObject,
  signal: AbortSignal,
): Promise<void> {
  const { selector } = spec as { selector: { matchLabels?: Readonly<Record<string, string>> } };
  const labels = Object.entries(selector.matchLabels ?? {}).map(
    ([key, value]) => `${key}=${value}`,
  );
  const wait = { what: `operator ${name} to stop`, timeoutMs: stopTimeoutMs, everyMs: 100 };
  await waitFor({ ...wait, signal, clock: systemClock }, async () => {
    const pods = await provider.list('Pod', labels.join(','), signal);
    return pods.length === 0
      ? { done: true, value: undefined }
      : { done: false, seen: `${pods.length} of its pods remain` };
  });
}
