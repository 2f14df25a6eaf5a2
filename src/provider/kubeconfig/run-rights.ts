import { type Right, rights } from '../../kube/client/access.ts';
import type { KubeConnection } from '../../kube/client/connection.ts';
import { findResource } from '../../kube/client/resource.ts';
import { hookEvents } from '../../kube/helm/chart-hooks.ts';
import { UsageError } from '../../model/errors.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { needsClaimList } from './takeover.ts';

const own = ['get', 'list', 'create', 'patch', 'delete'] as const;

export const generatorRights = rights('batch', 'jobs', ...own);
export const policyRights = rights('networking.k8s.io', 'networkpolicies', ...own);
export const withoutPolicies = {
  networkpolicies:
    'NetworkPolicies confine the pods of your set-up. Allow them, or set `confine: false`',
};
export const withoutGenerators = {
  jobs: 'The load comes from a Job. Allow Jobs, or pass `--expose app` (without --generators)',
};

/**
 * The rights that a run needs to create its set-up in the user's namespace: to create, change and
 * remove each kind of its objects, and to read pods, execute commands in them, forward ports to
 * them and delete them.
 */
export async function runRights(
  connection: KubeConnection,
  objects: readonly KubeObject[],
  signal: AbortSignal,
): Promise<readonly Right[]> {
  const all = [
    ...(await ownerRights(connection, objects, signal)),
    // A StatefulSet leaves its claims behind, so we delete them.
    ...(objects.some(hasClaimTemplates)
      ? rights('', 'persistentvolumeclaims', 'list', 'delete')
      : []),
    // To see that the set-up takes over no claim and no Service of others.
    ...(needsClaimList(objects) ? rights('', 'persistentvolumeclaims', 'list') : []),
    ...rights('', 'services', 'list'),
    ...rights('', 'serviceaccounts', 'get'), // no pod is admitted before `default` exists
    ...rights('', 'pods', ...own),
    ...rights('', 'pods/exec', 'get', 'create'),
    ...rights('', 'pods/portforward', 'get', 'create'),
    ...rights('', 'pods/log', 'get'),
    ...rights('discovery.k8s.io', 'endpointslices', 'list'),
  ];
  const text = ({ group, resource, verb }: Right) => `${group} ${resource} ${verb}`;
  return [...new Map(all.map((right) => [text(right), right])).values()];
}

/** What Helm needs for a release: it keeps its record in Secrets, and watches its hooks. */
export async function helmRights(
  connection: KubeConnection,
  objects: readonly KubeObject[],
  signal: AbortSignal,
): Promise<readonly Right[]> {
  const hooks = objects.filter((object) => hookEvents(object).length > 0);
  return [
    ...rights('', 'secrets', ...own, 'update'),
    ...(await rightsTo(connection, hooks, [...own, 'watch'], signal)),
  ];
}

/** The rights to create, change and remove each kind of these objects. */
export function ownerRights(
  connection: KubeConnection,
  objects: readonly KubeObject[],
  signal: AbortSignal,
): Promise<readonly Right[]> {
  return rightsTo(connection, objects, own, signal);
}

async function rightsTo(
  connection: KubeConnection,
  objects: readonly KubeObject[],
  verbs: readonly string[],
  signal: AbortSignal,
): Promise<readonly Right[]> {
  const kinds = new Map(objects.map((object) => [`${object.apiVersion} ${object.kind}`, object]));
  const made = await Promise.all(
    [...kinds.values()].map(async (object) => {
      const found = await findResource(connection, object, signal).catch((error: unknown) => {
        if (error instanceof UsageError) return null; // told with its object, when it is applied
        throw error;
      });
      const [group, version] = object.apiVersion.split('/');
      return found === null
        ? []
        : rights(version === undefined ? '' : (group ?? ''), found.plural, ...verbs);
    }),
  );
  return made.flat();
}

function hasClaimTemplates({ spec }: KubeObject): boolean {
  return asList(asMap(spec).volumeClaimTemplates).length > 0;
}

/**
 * Rights that the printed Role includes but a run does not demand: Events tell why a pod does not
 * start, and the reaper releases held pods if the run dies.
 */
export function optionalRights({ holds }: { readonly holds: boolean }): readonly Right[] {
  const reaper = [
    ...['serviceaccounts', 'configmaps'].flatMap((resource) => rights('', resource, ...own)),
    ...rights('coordination.k8s.io', 'leases', ...own),
    ...['roles', 'rolebindings'].flatMap((resource) =>
      rights('rbac.authorization.k8s.io', resource, ...own),
    ),
  ];
  return [...rights('', 'events', 'list'), ...(holds ? reaper : [])];
}
