import { resolvePod } from '../../kube/resolved/pod.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { addressesIn, clusterDomain, mentionOf } from '../routes/hosts.ts';
import { settingsOf } from '../routes/settings.ts';
import { indexWhole } from '../select/left-out.ts';

/**
 * The namespace in the full names by which the servers call their own Services. Manifests without a
 * namespace work only there. Null if the names have none, or several.
 */
export function addressedNamespace(
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
): string | null {
  const index = indexWhole({ objects });
  const services = objects.flatMap(({ kind, metadata }) =>
    kind === 'Service' ? metadata.name : [],
  );
  const named = servers
    .flatMap((one) => resolvePod(index, one))
    .flatMap((container) => settingsOf(index, container, mentionOf(services)))
    .filter(({ value, origin }) => value?.includes('.svc') && origin.object.kind !== 'Secret')
    .flatMap(addressesIn)
    .flatMap(({ hosts }) => hosts.filter(({ host }) => clusterDomain.test(host)))
    .flatMap(({ host }) => {
      const [namespace = '', service = ''] = host.replace(clusterDomain, '').split('.').reverse();
      return services.includes(service) && /^[a-z\d-]+$/.test(namespace) ? namespace : [];
    });
  const [only = null, another] = new Set(named);
  return another === undefined ? only : null;
}
