/** Stand-ins for claims that only production has, such as one that an earlier release left. */

import { namedClaims } from '../../kube/claims.ts';
import { createdClaims } from '../../kube/declared-pods.ts';
import { withSourceOf } from '../../kube/manifest-source.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { StandIn } from '../../model/report.ts';

const kind = 'PersistentVolumeClaim';
const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };

/**
 * @param others what is deployed before the objects
 * @param previous the stand-ins among those
 */
export function withClaimStandIns(
  objects: readonly KubeObject[],
  others: readonly KubeObject[],
  previous: readonly StandIn[],
): { readonly objects: readonly KubeObject[]; readonly standIns: readonly StandIn[] } {
  const hadStandIn = (name: string): boolean =>
    previous.some((one) => one.kind === 'claim' && one.name === name);
  const created = [
    ...objects.flatMap((object) => createdClaims(object)),
    ...others.flatMap((object) => createdClaims(object)).filter((name) => !hadStandIn(name)),
  ];
  const mounted = new Set(objects.flatMap((one) => [...namedClaims(one).values()]));
  const missing = [...mounted].filter((name) => !created.includes(name));
  // An upgrade that declares the claim must not be refused for differing from our guess.
  const adopted = (one: KubeObject): KubeObject =>
    one.kind === kind && hadStandIn(one.metadata.name) ? withSourceOf({ ...one, spec }, one) : one;
  return {
    objects: [
      ...missing.map((name) => ({ apiVersion: 'v1', kind, metadata: { name }, spec })),
      ...objects.map(adopted),
    ],
    standIns: missing.map((name) => ({
      kind: 'claim',
      name,
      text: `${kind} ${name} starts as an empty volume, because no file declares it`,
    })),
  };
}
