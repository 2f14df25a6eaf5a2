import type { Memory, ShardMemory } from '../../expectations/capacity.ts';
import { memoryLimitBytes } from '../../kube/validation/quantity.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import { parseInfo } from '../../redis/info.ts';
import { workloadsOf } from '../../source/parts/wanted-pods.ts';
import { redisContainer } from '../../source/server/signs.ts';
import type { TopologyContext } from '../context.ts';
import type { Server, ShardServers } from './servers.ts';

/** Null when the server does not report its memory. */
export async function memoryOf(
  context: TopologyContext,
  server: Server,
  master: boolean,
): Promise<Memory | null> {
  const answer = await context.observer.ask(server.address, ['INFO']);
  const info = parseInfo(answer.ok ? String(answer.reply) : '');
  const field = (name: string, section = 'memory') => Number(info.get(section)?.get(name) ?? 0);
  if (!(field('used_memory') > 0)) return null;
  return {
    server,
    master,
    usedBytes: field('used_memory') - field('mem_not_counted_for_evict'),
    residentBytes: Math.max(field('used_memory'), field('used_memory_rss')),
    maxmemoryBytes: field('maxmemory'),
    containerBytes: containerLimitBytes(context, server),
    machineBytes: field('total_system_memory'),
    evictedKeys: field('evicted_keys', 'stats'),
  };
}

/** Null when one of the shard's servers does not report its memory. */
export async function shardMemoryOf(
  context: TopologyContext,
  { master, replicas }: ShardServers,
): Promise<ShardMemory | null> {
  const all = await Promise.all(
    [master, ...replicas].map((server) => memoryOf(context, server, server === master)),
  );
  return all.every((memory) => memory !== null) ? all : null;
}

interface PodTemplate extends KubeObject {
  readonly spec: {
    readonly containers?: readonly { readonly name: string }[];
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
  return memoryLimitBytes(container);
}
