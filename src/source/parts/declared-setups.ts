import { objectName } from '../../kube/manifest-source.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { replicasOf } from '../../model/kube/workload.ts';
import type { Plan } from '../../model/plan.ts';
import { isConfiguredWith } from '../routes/hosts.ts';
import { likelyLines } from '../server/likely.ts';
import { type Server, serversOf, settingValue } from '../server/server.ts';
import { mountedFiles, withoutComments } from '../server/texts.ts';
import type { Setup } from '../setup.ts';
import { dataServerOf } from './declared-servers.ts';
import { markedPart, maySelect, podOf, serversIn } from './redis-service.ts';
import { selectorAdvice, selectorOf } from './server-groups.ts';
import { hostNamesOf, serverWorkloads } from './workloads.ts';

/** Servers that belong together according to the manifests. */
export interface DeclaredSetup {
  /** The value for `--selector`; null when its pods have no label of their own. */
  readonly selector: string | null;
  readonly workloads: readonly KubeObject[];
  readonly servers: number;
  readonly isCluster: boolean;
}

type Group = readonly KubeObject[];

/** redis-cli creates no cluster of fewer masters. */
const minClusterSize = 3;

/**
 * The set-ups among these objects, by the rules that a run applies to running servers
 * (server-groups.ts). Servers may still join by means that the manifests do not show.
 */
export function separateSetups(
  objects: readonly KubeObject[],
  redis: readonly KubeObject[] = serverWorkloads(objects, null).redis,
): readonly DeclaredSetup[] {
  const running = redis.filter((workload) => replicasOf(workload) > 0);
  const says = (name: string) => (workload: KubeObject) => {
    const server = dataServerOf(objects, workload);
    return (
      server !== null &&
      likelyLines(server, name).some(({ words }) => words[0]?.toLowerCase() !== 'no')
    );
  };
  const isCluster = (group: Group) => group.some(says('cluster-enabled'));
  const linked = linkedGroups(objects, running);
  const clusters = linked.filter(isCluster);
  const isOneCluster = clusters.filter((group) => sizeOf(group) >= minClusterSize).length < 2;
  const complete =
    isOneCluster && clusters.length > 1
      ? [clusters.flat(), ...linked.filter((group) => !clusters.includes(group))]
      : linked;
  // Replicas of a master that has no name here are no set-up of their own.
  const withMaster = complete.filter((group) => !group.every(says('replicaof')));
  const groups = withMaster.length > 1 ? withMaster : [running].filter(({ length }) => length > 0);
  const labelled = (workloads: Group) =>
    workloads.map((one) => ({ labels: podOf(one).metadata?.labels ?? {} }));
  const workloads = objects.filter((one) => podTemplatePath(one) !== null && one.kind !== 'Job');
  return groups.map((group) => {
    const apartFrom = (all: Group) =>
      selectorOf(labelled(group), labelled(all.filter((one) => !group.includes(one))));
    return {
      selector: apartFrom(workloads) ?? apartFrom(redis),
      workloads: group,
      servers: sizeOf(group),
      isCluster: isCluster(group),
    };
  });
}

/** Two workloads are linked by a Service that selects both, or by a server, Sentinel or Job that names both. */
function linkedGroups(objects: readonly KubeObject[], redis: Group): readonly Group[] {
  if (redis.length < 2) return redis.map((one) => [one]);
  const namedBy = namedServers(objects, redis);
  const { sentinels } = serverWorkloads(objects, null);
  const links: Group[] = [
    ...redis.map((one) => [one, ...namedBy(one)]),
    // A Sentinel that names no server computes their hosts, and may watch all of them.
    ...sentinels.map((one) =>
      redis.includes(one) || namedBy(one).length > 0 ? namedBy(one) : redis,
    ),
    ...objects.filter(({ kind }) => kind === 'Job').map(namedBy),
    ...objects.map((service) => redis.filter((one) => maySelect(objects, service, one))),
  ];
  let groups: readonly Group[] = redis.map((one) => [one]);
  for (const link of links) {
    const joined = groups.filter((group) => group.some((one) => link.includes(one)));
    groups = groups.flatMap((group) =>
      group === joined[0] ? [joined.flat()] : joined.includes(group) ? [] : [group],
    );
  }
  return groups;
}

/** For a workload, the servers whose host names are in its configuration. */
function namedServers(
  objects: readonly KubeObject[],
  redis: Group,
): (workload: KubeObject) => Group {
  const hosts = redis.map((server) => hostNamesOf(objects, server));
  return (workload) =>
    redis.filter((_, index) => isConfiguredWith(objects, workload, hosts[index] ?? []));
}

function sizeOf(group: Group): number {
  return group.reduce((sum, workload) => sum + replicasOf(workload), 0);
}

/**
 * Checks that the manifests hold one set-up, or that the plan selects one.
 * @returns a warning, where only the running servers can tell
 * @throws UsageError with a selector for each set-up, where nothing could join them
 */
export function checkOneSetup(
  plan: Pick<Plan, 'setup'>,
  { objects, shipped, existing }: Pick<Setup, 'objects' | 'shipped' | 'existing'>,
): readonly string[] {
  if (shipped || existing !== null || plan.setup.selector !== null) return [];
  const found = separateSetups(objects, serversIn(objects));
  if (found.length < 2) return [];
  const lines = found.map(({ selector, workloads, servers, isCluster }) => {
    const what = `${servers} ${servers === 1 ? 'server' : 'servers'}${isCluster ? ' in cluster mode' : ''}`;
    return `${selectorAdvice(selector)}: ${what} (${workloads.map(objectName).join(', ')})`;
  });
  if (stayApart(withoutOurPods(objects), found)) {
    throw new UsageError(
      `there are ${found.length} separate Redis set-ups, and a run tests one; name it by its selector:\n  ${lines.join('\n  ')}`,
      { kind: 'several-setups' },
    );
  }
  return [
    `the manifests seem to hold ${found.length} separate Redis set-ups; unless their servers join, a run ends with exit code 64 and asks for one of: ${lines.join('; ')}`,
  ];
}

/** Our app and observer name the servers, and their code every command, but they join nothing. */
function withoutOurPods(objects: readonly KubeObject[]): readonly KubeObject[] {
  const ours = objects.filter((object) => ['app', 'observer'].includes(markedPart(object) ?? ''));
  const code = ours.flatMap((one) => mountedFiles(objects, one)).map(({ origin }) => origin.object);
  return objects.filter((object) => !ours.includes(object) && !code.includes(object));
}

/** Commands and settings by which one server comes to follow or to know another. */
const joining = /replicaof|slaveof|sentinel|cluster[\s"',]+(create|meet|add-node)\b/i;

/** Whether two of the set-ups surely start with masters of their own, and nothing can join them. */
function stayApart(objects: readonly KubeObject[], found: readonly DeclaredSetup[]): boolean {
  const text = JSON.stringify(
    objects.filter(({ kind }) => kind !== 'Secret').map(({ spec, data }) => [spec, data]),
    (_, value: unknown) => (typeof value === 'string' ? withoutComments(value) : value),
  );
  const servers = serversOf(objects);
  const modes = found.map(({ workloads }) => {
    const all = workloads.map((workload) =>
      modeOf(servers.find((one) => one.workload === workload)),
    );
    return new Set(all).size === 1 ? (all[0] ?? null) : null;
  });
  const count = (mode: string) => modes.filter((one) => one === mode).length;
  // A cluster node takes no REPLICAOF, and meets no server that is not one.
  if (count('cluster') > 0 && count('master') > 0) return !/replicaof|slaveof|sentinel/i.test(text);
  if (joining.test(text) || (count('master') < 2 && count('cluster') < 2)) return false;
  // A program that knows two of them, or may look them up, could be their controller.
  const redis = found.flatMap(({ workloads }) => workloads);
  const namedBy = namedServers(objects, redis);
  return !objects.some(
    (object) =>
      isCustomResource(object) ||
      object.kind.endsWith('RoleBinding') ||
      (podTemplatePath(object) !== null && !redis.includes(object) && namedBy(object).length > 1),
  );
}

/** How a server surely starts; null when a script or an image may decide otherwise. */
function modeOf(server: Server | undefined): 'cluster' | 'master' | null {
  if (!server?.launch || server.setting('replicaof').state !== 'default') return null;
  const enabled = settingValue(server, 'cluster-enabled');
  return enabled === null ? null : enabled ? 'cluster' : 'master';
}
