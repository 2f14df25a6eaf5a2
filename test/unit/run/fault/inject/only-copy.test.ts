import { describe, expect, test } from 'vitest';
import { UsageError } from '../../../../../src/model/errors.ts';
import { stepsOf } from '../../../../../src/model/fault-step.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import type { ContainerState } from '../../../../../src/model/kube/pod.ts';
import { formatPlan } from '../../../../../src/plan/format.ts';
import type { PlanValues } from '../../../../../src/plan/plan-values.ts';
import { resolvePlan } from '../../../../../src/plan/resolve.ts';
import {
  dataLossRisk,
  type OnlyCopyContext,
  refuseDataLoss,
} from '../../../../../src/run/fault/inject/only-copy.ts';
import { topologyOf } from '../../../../../src/topology/catalogue.ts';
import type { WorldState } from '../../../../../src/topology/state.ts';
import { changed, saying, silenced, viewOf, well } from '../../../topology/cluster-world.ts';
import { podOf, sentinelView, unreachable, worldOf } from '../../../topology/replication-world.ts';

const planOf = (values: PlanValues = {}) =>
  resolvePlan(
    null,
    {
      values: { provider: 'kubeconfig', allowContext: 'c', existing: true, ...values },
      origins: {},
    },
    { seed: 7, provider: 'auto', traits: {} },
  );

function statefulSet({ claim = true, command = 'redis-server' } = {}): KubeObject {
  const container = {
    name: 'redis',
    image: 'redis:8.0',
    command: ['sh', '-c', command],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const volumes = claim ? [] : [{ name: 'data', emptyDir: {} }];
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'redis' },
    spec: {
      template: { metadata: { labels: {} }, spec: { containers: [container], volumes } },
      volumeClaimTemplates: claim ? [{ metadata: { name: 'data' } }] : [],
    },
  };
}

interface Given {
  readonly topology?: Parameters<typeof topologyOf>[0];
  readonly world?: WorldState;
  readonly values?: PlanValues;
  /** The reply to INFO; null for no answer. */
  readonly info?: string | null;
  /** Null when CONFIG is refused. */
  readonly dir?: string | null;
  readonly objects?: readonly KubeObject[];
}

/** By default three servers without persistence, each beside a Sentinel. */
function contextOf({
  topology = 'sentinel',
  world = worldOf(),
  values,
  info = 'aof_enabled:0\r\n',
  dir = '/data',
  objects = [statefulSet()],
}: Given): OnlyCopyContext {
  const containers = [{ name: 'redis', image: 'redis:8.0' } as ContainerState];
  const pods = [...world.pods].map(
    ([uid, entry]) => [uid, { ...entry, pod: { ...entry.pod, containers } }] as const,
  );
  const ask = async (_: string, [command]: readonly string[]) => {
    const reply = command === 'INFO' ? info && `# Persistence\r\n${info}` : dir && ['dir', dir];
    return reply === null ? { ok: false } : { ok: true, reply };
  };
  return {
    plan: planOf(values),
    topology: topologyOf(topology),
    recorder: { world: { ...world, pods: new Map(pods) } },
    setup: { objects, selector: [], redisPorts: new Map([['redis', 6379]]) },
    observer: { ask },
  } as unknown as OnlyCopyContext;
}

function withLinkDown(world: WorldState, ...indices: readonly number[]): WorldState {
  const views = new Map(world.views);
  for (const { server, ...view } of indices.map((index) => viewOf(index, world))) {
    const replication = { ...server.replication, masterLink: 'down' as const };
    views.set(view.uid, { ...view, server: { ...server, replication } });
  }
  return { ...world, views };
}

function withPriorityZero(...indices: readonly number[]): WorldState {
  const replicas = sentinelView(0, 0).sentinel?.masters[0]?.replicas.map((entry, at) =>
    indices.includes(at + 1) ? { ...entry, barred: true as const } : entry,
  );
  const sentinels = [0, 1, 2].map((index) => sentinelView(index, 0, { replicas: replicas ?? [] }));
  return worldOf(0, { sentinels });
}

const withoutSentinels = (...indices: readonly number[]) =>
  worldOf(0, { sentinels: indices.map((index) => unreachable(sentinelView(index, 0))) });
const plain = { topology: 'standalone', world: { ...worldOf(), sentinels: new Map() } } as const;
const durable = { ...plain, info: 'aof_enabled:1\r\naof_last_write_status:ok\r\n' };
const rewriteFailed = 'aof_enabled:1\r\naof_last_bgrewrite_status:err\r\n';
const servers = topologyOf('cluster').targets(well);
const indexOf = (role: string) => Number(servers.find((one) => one.role === role)?.uid.slice(-1));
const masters = servers.filter(({ role }) => role === 'master');
const noFailover = saying(indexOf('slave'), { flags: ['myself', 'slave', 'nofailover'] });
/** The third master has no slots, so it has no vote. */
const twoVoters = [0, 1, 2, 3, 4, 5].reduce(
  (world, index) =>
    changed(
      index,
      ({ nodes }) => ({
        nodes: nodes.map((node) =>
          node.id === masters[2]?.nodeId ? { ...node, slots: [] } : node,
        ),
      }),
      world,
    ),
  well,
);

describe('deleting a master of an existing set-up', () => {
  test.each<[string, Given]>([
    ['Sentinels will promote a replica', {}],
    ['a cluster will promote a replica', { topology: 'cluster', world: well }],
    ['one of two replicas is in sync', { world: withLinkDown(worldOf(), 1) }],
    ['one of two replicas may be promoted', { world: withPriorityZero(1) }],
    ['it has an append-only file on a claim', durable],
    [
      'the fault is named, and its data may go',
      { ...plain, values: { fault: 'master-delete', loss: 'any' } },
    ],
    ['another fault is named', { ...plain, values: { fault: 'all-delete' } }],
    [
      'its disk fails, and the fault is named',
      { info: rewriteFailed, values: { fault: 'master-delete' } },
    ],
    ['its data may go', { ...plain, values: { loss: 'any' } }],
    ['the run deployed it', { ...plain, values: { existing: false } }],
    [
      'the target is not the master at risk',
      {
        topology: 'cluster',
        world: noFailover,
        values: { target: { kind: 'pod', name: masters[1]?.pod ?? '' } },
      },
    ],
  ])('is allowed when %s', async (_, given) => {
    await expect(refuseDataLoss(contextOf(given))).resolves.toBeUndefined();
  });

  const deployed = podOf(0, { owner: { kind: 'ReplicaSet', name: 'redis' } });
  test.each<[string, Given]>([
    ['no append-only file (aof_enabled:0), and there is no Sentinel', plain],
    ['--hold none', { values: { hold: 'none' } }],
    ['no StatefulSet owns it', { world: worldOf(0, { pods: [deployed] }) }],
    ['no replica in sync', { world: withLinkDown(worldOf(), 1, 2) }],
    ['eligible for promotion', { world: withPriorityZero(1, 2) }],
    ['eligible for promotion', { world: withLinkDown(withPriorityZero(1), 2) }],
    ['eligible for promotion', { topology: 'cluster', world: noFailover }],
    ['only 1 of 3 masters', { topology: 'cluster', world: silenced(indexOf('master')) }],
    ['only 1 of 2 masters', { topology: 'cluster', world: twoVoters }],
    ['2 votes', { world: withoutSentinels(1) }],
    ['all that answer run in redis-0', { world: withoutSentinels(1, 2) }],
    ['no Sentinel that watches it answers', { world: withoutSentinels(0, 1, 2) }],
    ['/data go with the pod', { ...durable, objects: [statefulSet({ claim: false })] }],
    ['/tmp go with the pod', { ...durable, dir: '/tmp' }],
    ['a script', { ...durable, objects: [statefulSet({ command: 'rm /data/*; redis-server' })] }],
    ['not known whether /data outlives', { ...durable, objects: [] }],
    ['did not say where', { ...durable, dir: null }],
    ['did not say whether', { ...plain, info: null }],
    ['may not start again', { info: rewriteFailed }],
    ['aof_last_bgrewrite_status:err', { info: rewriteFailed, values: { loss: 'any' } }],
    ['rdb_last_bgsave_status:err', { info: 'aof_enabled:0\r\nrdb_last_bgsave_status:err\r\n' }],
    [
      'aof_last_write_status:err',
      { ...plain, info: 'aof_enabled:1\r\naof_last_write_status:err\r\n' },
    ],
    ['name the fault', { info: rewriteFailed, values: { beside: 'replica-delete' } }],
    ['--loss any', { ...plain, values: { fault: 'master-delete' } }],
    ['--loss any', { ...plain, values: { steps: [{ fault: 'master-delete' }] } }],
  ])('is refused: %s', async (reason, given) => {
    const refusal = refuseDataLoss(contextOf(given));
    await expect(refusal).rejects.toThrow(UsageError);
    await expect(refusal).rejects.toThrow(reason);
  });

  test('is judged by the state before each fault', async () => {
    const riskIn = (world: WorldState) => {
      const context = contextOf({ world });
      const master = context.topology.targets(world).filter(({ role }) => role === 'master');
      return dataLossRisk(context, stepsOf(context.plan.faults)[0], master);
    };
    expect(await riskIn(worldOf(1))).toBeNull();
    expect(await riskIn(withLinkDown(worldOf(1), 0, 2))).toMatch(/^deleting redis-1 may destroy/);
  });

  test('the plan file of a run names the fault only if the user did', () => {
    expect(formatPlan(planOf())).not.toContain('master-delete');
    expect(formatPlan(planOf({ fault: 'master-delete' }))).toContain('name: master-delete');
  });
});
