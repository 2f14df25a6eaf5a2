import { mayWrite } from '../../kube/accounts.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { groupOf } from '../../kube/object-facts.ts';
import {
  indexOf,
  indexSource,
  isEncrypted,
  type SourceIndex,
} from '../../kube/resolved/objects.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { roleServices } from '../parts/services/role-services.ts';
import { sidecarOwners } from '../parts/sidecar.ts';
import { operatorsIn, serverWorkloads } from '../parts/workloads.ts';
import { serversOf } from '../server/server.ts';
import { ownNameOf, redisPort, redisWord, sentinelPort } from '../server/signs.ts';
import { type ClosureOptions, closureOf, isCalled } from './closure.ts';
import {
  type Core,
  followsRole,
  maySteerTraffic,
  routingResources,
  supportingWorkloads,
} from './supporting-workloads.ts';

export interface SelectOptions extends ClosureOptions {
  /** The plan's selector for the servers' pods. */
  readonly selector?: string | null | undefined;
  /** The plan's name of the servers' container. */
  readonly container?: string | null | undefined;
  /** Chooses among servers in several namespaces. */
  readonly namespace?: string | null;
  readonly ignoresNamespaces?: boolean;
}

export interface Selection {
  /** In the order of the source. Empty when it has no Redis. */
  readonly kept: readonly KubeObject[];
  readonly leftOut: readonly KubeObject[];
  /** The servers and Sentinels under test, or an operator's resources for them. */
  readonly servers: readonly KubeObject[];
  /** Each Service that would lead nowhere without an excluded workload, with that workload. */
  readonly steered: ReadonlyMap<KubeObject, KubeObject>;
  /** Why other workloads had to stay, and what applies to Redis but was left out; one line each. */
  readonly remarks: readonly string[];
}

/**
 * Splits a source into Redis with all that it depends on, and the rest. Pure; the objects need not
 * be valid.
 * @throws UsageError for an invalid selector
 */
export function selectRedis(
  objects: readonly KubeObject[],
  options: SelectOptions = {},
): Selection {
  const plain = objects.filter((object) => !isEncrypted(object));
  const given = ({ metadata }: KubeObject): string | null =>
    options.ignoresNamespaces ? null : metadata.namespace || null;
  const core = coreOf(indexSource(plain, given), plain, options);
  // An object without a namespace goes where the run works.
  const named = (some: readonly KubeObject[]): string[] => [
    ...new Set(some.flatMap((one) => given(one) ?? [])),
  ];
  const [only = '', ...more] = named(plain);
  const home = named(core.servers)[0] ?? options.namespace ?? (more.length === 0 ? only : '');
  const index = indexSource(plain, (object) =>
    options.ignoresNamespaces ? null : (given(object) ?? home),
  );
  const { exclude = [] } = options;
  const steered = new Map(
    index.workloads
      .filter((workload) => exclude.some((name) => isCalled(workload, name)))
      .flatMap((workload) => steeredServices(index, core, workload).map((one) => [one, workload])),
  );
  const { kept, remarks } = closureOf(index, objects, core, {
    ...options,
    exclude: [...exclude, ...steered.keys().map(({ metadata }) => `Service/${metadata.name}`)],
  });
  return {
    kept: objects.filter((object) => kept.has(object)),
    leftOut: objects.filter((object) => !kept.has(object)),
    servers: core.servers,
    steered,
    remarks: [...remarks, ...sidecarRemarks(index, core)],
  };
}

function sidecarRemarks(index: SourceIndex, { servers }: Core): readonly string[] {
  return index.workloads
    .filter((workload) => servers.includes(workload))
    .flatMap((workload) =>
      sidecarOwners(index.around(workload), workload).map(
        (name) =>
          `a test of Redis alone keeps container ${name} of ${objectName(workload)}, because Redis is its sidecar; the run needs its image and its Secrets`,
      ),
    );
}

/** These resources order a managed Redis from a cloud, and make no pods. */
const cloudGroup = /(cloud\.google\.com|upbound\.io|crossplane\.io|azure\.com|k8s\.aws)$/;

export function isRedisResource(object: KubeObject): boolean {
  if (!isCustomResource(object) || cloudGroup.test(groupOf(object))) return false;
  const { clusterDef, clusterDefinitionRef } = asMap(object.spec);
  return /redis|valkey/i.test(
    [object.kind, groupOf(object), clusterDef, clusterDefinitionRef].join(' '),
  );
}

/** Whether the objects have a Redis resource, and an operator that may create its pods. */
export function bringsOperator(objects: readonly KubeObject[]): boolean {
  return objects.some(isRedisResource) && operatorsIn(objects).length > 0;
}

function coreOf(index: SourceIndex, all: readonly KubeObject[], options: SelectOptions): Core {
  const { selector = null, container = null, namespace = null } = options;
  const find = (labels: string | null, named: string | null) => {
    // Each namespace has its own ConfigMaps, which decide what a script starts.
    const byNamespace = Map.groupBy(index.workloads, ({ metadata }) => metadata.namespace);
    const found = [...byNamespace.values()].flatMap(([first]) =>
      first ? serverWorkloads(index.around(first), labels, [], { container: named }) : [],
    );
    return {
      data: found.flatMap(({ redis }) => redis),
      sentinels: found.flatMap(({ sentinels }) => sentinels),
      ports: found.flatMap((one) => [...one.redisPorts.values(), ...one.sentinelPorts.values()]),
    };
  };
  const chosen = find(selector, container);
  const every = selector === null && container === null ? chosen : find(null, null);
  const resources = selector !== null && chosen.data.length > 0 ? [] : all.filter(isRedisResource);
  const candidates = [...chosen.data, ...resources];
  const isHere = ({ metadata }: KubeObject): boolean =>
    (metadata.namespace ?? namespace) === namespace;
  const data =
    candidates.some(isHere) && namespace !== null ? candidates.filter(isHere) : candidates;
  const sentinels = chosen.sentinels.filter((one) => data.some((near) => index.areNear(one, near)));
  const readable = new Set(index.objects);
  // Validation says what is wrong with a server that is too broken to be recognised.
  const broken = all.filter(
    (object) =>
      !readable.has(object) &&
      object.kind !== 'Service' &&
      (data.length === 0 || data.some((near) => index.areNear(object, near))) &&
      (redisWord.test(ownNameOf(object)) ||
        /"image":"([^"]*\/)?(redis|valkey)[\w-]*[:@"]/.test(JSON.stringify(object))),
  );
  const servers = [...new Set([...data, ...sentinels, ...broken])];
  return {
    servers,
    neighbours: [...every.data, ...every.sentinels].filter((one) => !servers.includes(one)),
    ports: [...chosen.ports, redisPort, sentinelPort],
  };
}

/** The Services that follow the servers' roles, if it may be this workload that moves them. */
function steeredServices(
  index: SourceIndex,
  core: Core,
  workload: KubeObject,
): readonly KubeObject[] {
  const steers =
    maySteerTraffic(index, workload) ||
    (mayWrite(index, workload, routingResources) &&
      supportingWorkloads(index, core).includes(workload));
  if (!steers) return [];
  const near = index.around(workload);
  const byRole = roleServices(near, serverWorkloads(near, null).selector);
  return near.filter(
    (one) =>
      one.kind === 'Service' && (byRole.has(one.metadata.name) || followsRole(index, one, core)),
  );
}

/** The workloads that the servers may need in order to form, such as a Job or an operator. */
export function supportersIn(objects: readonly KubeObject[]): readonly KubeObject[] {
  const servers = serversOf(objects).map(({ workload }) => workload);
  return supportingWorkloads(indexOf(objects), { servers, neighbours: [], ports: [] });
}
