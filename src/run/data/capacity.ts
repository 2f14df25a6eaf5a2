import { oneUnit, quantityOf } from '../../kube/validation/quantity.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import { workloadOf } from '../../model/pod.ts';
import { formatBytes } from '../../model/size.ts';
import { parseInfo } from '../../redis/info.ts';
import type { TopologyContext } from '../context.ts';
import { redisContainer } from '../setup/servers/server-container.ts';
import { workloadsOf } from '../setup/servers/wanted-pods.ts';
import type { Server, ShardServers } from './servers.ts';

/** One bound on what a server can hold. */
export interface Limit {
  readonly pod: string;
  readonly name: 'maxmemory' | 'memory limit';
  readonly limitBytes: number;
  readonly usedBytes: number;
  /** A replica ignores its `maxmemory` until it is promoted. */
  readonly enforced: boolean;
}

/** Redis's memory for a byte of the data set, with its own overhead. */
const footprint = 1.15;
/** The share of the free memory that the default set may take. */
const defaultShare = 0.1;

/** The limits of a shard's servers; null when one of them does not report its memory. */
export async function limitsOf(
  context: TopologyContext,
  { master, replicas }: ShardServers,
): Promise<readonly Limit[] | null> {
  const limits: Limit[] = [];
  for (const server of [master, ...replicas]) {
    const answer = await context.observer.ask(server.address, ['INFO', 'memory']);
    const memory = answer.ok ? parseInfo(String(answer.reply)).get('memory') : undefined;
    const usedBytes = Number(memory?.get('used_memory'));
    if (!Number.isFinite(usedBytes)) return null;
    const add = (name: Limit['name'], limitBytes: number, enforced: boolean) => {
      if (limitBytes > 0) limits.push({ pod: server.pod, name, limitBytes, usedBytes, enforced });
    };
    add('maxmemory', Number(memory?.get('maxmemory')), server === master);
    add('memory limit', containerLimitBytes(context, server), true);
  }
  return limits;
}

/** Why this much data cannot fit into a shard; null when it can. */
export function doesNotFit(limits: readonly Limit[], shardBytes: number): string | null {
  const neededBytes = Math.round(shardBytes * footprint);
  const limit = limits.find((one) => one.enforced && neededBytes > freeBytes(one));
  return limit
    ? `its share needs about ${formatBytes(neededBytes)} on ${limit.pod}, which has ${freeText(limit)}`
    : null;
}

/** How much of the default set a shard may get, and the limit that decides it. */
export function defaultRoom(
  limits: readonly Limit[],
): { readonly bytes: number; readonly reason: string } | null {
  const [tightest] = limits.toSorted((a, b) => freeBytes(a) - freeBytes(b));
  if (!tightest) return null;
  return {
    bytes: (freeBytes(tightest) * defaultShare) / footprint,
    reason: `${tightest.pod} has ${freeText(tightest)}`,
  };
}

function freeBytes({ limitBytes, usedBytes }: Limit): number {
  return Math.max(0, limitBytes - usedBytes);
}

function freeText(limit: Limit): string {
  return `${formatBytes(freeBytes(limit))} free under its ${limit.name} of ${formatBytes(limit.limitBytes)}`;
}

interface PodTemplate extends KubeObject {
  readonly spec: {
    readonly containers?: readonly {
      readonly name: string;
      readonly resources?: { readonly limits?: { readonly memory?: unknown } };
    }[];
  };
}

/** 0 when there is none, or when the manifests do not have the pod's workload. */
function containerLimitBytes({ setup, recorder, plan }: TopologyContext, { uid }: Server): number {
  const pod = recorder.world.pods.get(uid)?.pod;
  const workload = workloadsOf(setup).find(
    ({ metadata }) => pod && metadata.name === workloadOf(pod),
  );
  if (!workload) return 0;
  const { template } = workload.spec as { readonly template: PodTemplate };
  const name = plan.setup.container ?? redisContainer(template)?.name;
  const container = template.spec.containers?.find((one) => one.name === name);
  return Number((quantityOf(container?.resources?.limits?.memory) ?? 0n) / oneUnit);
}
