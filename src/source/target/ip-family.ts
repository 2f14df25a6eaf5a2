import { objectName } from '../../kube/manifest-source.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { isUsersCluster } from '../../model/provider-traits.ts';
import { notTestedPrefix } from '../../model/report.ts';

/** Names the Services that ask for IPv6 alone, which no cluster of ours has. */
export function untestedFamilies({ provider }: Plan, objects: readonly KubeObject[]): string[] {
  const services = objects.filter(({ kind, spec }) => {
    const { ipFamilies, ipFamilyPolicy } = asMap(spec);
    const isSingle = (ipFamilyPolicy ?? 'SingleStack') === 'SingleStack';
    return kind === 'Service' && isSingle && String(ipFamilies) === 'IPv6';
  });
  if (services.length === 0 || isUsersCluster(provider.name)) return [];
  const names = [...new Set(services.map(objectName))].join(', ');
  return [
    `${notTestedPrefix}IPv6, the only IP family of ${names}, because the test cluster has only IPv4`,
  ];
}
