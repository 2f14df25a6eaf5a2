import { stringify } from 'yaml';
import { UsageError } from '../../model/errors.ts';
import type { KubeConnection } from './connection.ts';

/**
 * Permission for one verb on one resource in a namespace, or on a single object where one is named.
 */
export interface Right {
  /** `''` for the core group. */
  readonly group: string;
  /** `pods`, `pods/exec`. */
  readonly resource: string;
  readonly verb: string;
}

/** The same rights for several verbs: `rights('apps', 'statefulsets', 'get', 'list')`. */
export function rights(
  group: string,
  resource: string,
  ...verbs: readonly string[]
): readonly Right[] {
  return verbs.map((verb) => ({ group, resource, verb }));
}

/**
 * The rights that we lack according to the API server (SelfSubjectAccessReview). Changes nothing.
 */
export async function missingRights(
  connection: KubeConnection,
  namespace: string,
  wanted: readonly Right[],
  signal: AbortSignal,
): Promise<readonly Right[]> {
  const answers = await Promise.all(
    wanted.map(async (right) => {
      const [resource, subresource] = right.resource.split('/');
      const text = await connection.sendPersistently(
        {
          method: 'POST',
          path: '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
          body: {
            apiVersion: 'authorization.k8s.io/v1',
            kind: 'SelfSubjectAccessReview',
            spec: {
              resourceAttributes: {
                namespace,
                group: right.group,
                resource,
                ...(subresource === undefined ? {} : { subresource }),
                verb: right.verb,
              },
            },
          },
          what: `ask whether we may ${right.verb} ${right.resource}`,
        },
        signal,
      );
      const { status } = JSON.parse(text) as { status?: { allowed?: boolean } };
      return status?.allowed === true ? [] : [right];
    }),
  );
  return answers.flat();
}

/** A Role with these rights as a manifest that users can copy. */
export function roleText(namespace: string, wanted: readonly Right[]): string {
  const byVerbs = new Map<string, { group: string; resources: string[]; verbs: string[] }>();
  const resources = new Map<string, Right[]>();
  for (const right of wanted) {
    const key = `${right.group} ${right.resource}`;
    resources.set(key, [...(resources.get(key) ?? []), right]);
  }
  for (const of of resources.values()) {
    const [{ group, resource } = { group: '', resource: '' }] = of;
    const verbs = [...new Set(of.map(({ verb }) => verb))];
    const key = [group, ...verbs].join(' ');
    const rule = byVerbs.get(key) ?? { group, resources: [], verbs };
    rule.resources.push(resource);
    byVerbs.set(key, rule);
  }
  return stringify({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'Role',
    metadata: { name: 'redis-k8s-chaos', namespace },
    rules: [...byVerbs.values()].map(({ group, ...rule }) => ({ apiGroups: [group], ...rule })),
  });
}

/**
 * @param optional rights that the Role grants too, although the run can do without them
 * @param waysOut by resource, what to say when a right to it is missing
 * @throws UsageError with a Role that grants what is missing
 */
export async function demandRights(
  connection: KubeConnection,
  namespace: string,
  wanted: readonly Right[],
  signal: AbortSignal,
  optional: readonly Right[] = [],
  waysOut: Readonly<Record<string, string>> = {},
): Promise<void> {
  const missing = await missingRights(connection, namespace, wanted, signal);
  if (missing.length === 0) return;
  const list = missing.map(({ verb, resource }) => `${verb} ${resource}`).join(', ');
  const advice = [...new Set(missing.flatMap(({ resource }) => waysOut[resource] ?? []))];
  throw new UsageError(
    `context ${connection.context} does not have the rights that the run needs in namespace ${namespace} (${list}); nothing was changed. ${[...advice, 'Bind this Role to its user'].join('. ')}:\n${roleText(namespace, [...wanted, ...optional])}`,
  );
}
