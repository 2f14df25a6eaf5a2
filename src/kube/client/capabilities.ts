import type { KubeConnection } from './connection.ts';

interface GroupList {
  readonly groups?: readonly { readonly versions: readonly { readonly groupVersion: string }[] }[];
}
interface ResourceList {
  readonly resources?: readonly { readonly kind: string }[];
}

/**
 * Reads what `helm install` would tell a chart about this cluster: the version, and each API as
 * `GROUP/VERSION` and `GROUP/VERSION/KIND`. Every authenticated user may read discovery.
 */
export async function readCapabilities(
  connection: Pick<KubeConnection, 'send'>,
  signal: AbortSignal,
): Promise<Capabilities> {
  const get = async <T>(path: string) =>
    JSON.parse(await connection.send({ method: 'GET', path, what: `read ${path}` }, signal)) as T;
  const { gitVersion } = await get<{ readonly gitVersion?: string }>('/version');
  const { groups = [] } = await get<GroupList>('/apis');
  const names = groups.flatMap(({ versions }) => versions.map(({ groupVersion }) => groupVersion));
  const apis = await Promise.all(
    ['v1', ...names].map(async (name) => {
      // An aggregated API whose server is down must not hide the others.
      const { resources = [] } = await get<ResourceList>(
        name === 'v1' ? '/api/v1' : `/apis/${name}`,
      ).catch((): ResourceList => ({}));
      return [name, ...resources.map(({ kind }) => `${name}/${kind}`)];
    }),
  );
  signal.throwIfAborted();
  return { kubeVersion: gitVersion ?? null, apiVersions: [...new Set(apis.flat())] };
}

/** What a chart sees as `.Capabilities`. Without it, helm assumes the version it was built with. */
export interface Capabilities {
  readonly kubeVersion: string | null;
  /** Why the version is not known. */
  readonly unknown?: string;
  /** APIs besides helm's built-in list: `GROUP/VERSION` or `GROUP/VERSION/KIND`. */
  readonly apiVersions?: readonly string[];
}
