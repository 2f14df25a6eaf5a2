/** What production's Redis may depend on, and the input does not show. Pure. */

import { accountOf, rulesOf } from '../../kube/accounts.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { indexOf, podSpecOf } from '../../kube/resolved/objects.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { redisPartsOf } from '../../redact/redis-parts.ts';
import { separateSetups } from '../../source/parts/declared-setups.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import { apiCall } from '../../source/select/related-objects.ts';
import { podTexts } from '../../source/server/texts.ts';
import { ownersOf } from './declared-objects.ts';
import { exportersIn } from './runnable.ts';

/** Kubernetes' roles `view` and `edit` may not list Roles or their bindings. */
export function missingRoles(kept: readonly KubeObject[], input: readonly KubeObject[]): string[] {
  const index = indexOf(kept);
  const { containers: ofRedis } = redisPartsOf(kept);
  const showsBindings = input.some(({ kind }) => kind.endsWith('RoleBinding'));
  const mayCallApi = (workload: KubeObject): boolean => {
    if (apiCall.test(podTexts(index, workload).script)) return true;
    // Of a compiled program, only its account shows that it may need rights.
    const account = index.find(workload, 'ServiceAccount', accountOf(workload));
    const mountsToken =
      podSpecOf(workload).automountServiceAccountToken ?? account?.automountServiceAccountToken;
    const known = [...ofRedis, ...exportersIn(workload).map(({ spec }) => spec)];
    return (
      !showsBindings &&
      account !== undefined &&
      mountsToken !== false &&
      containersIn(workload).some(({ spec }) => !known.includes(spec))
    );
  };
  return index.workloads
    .filter((workload) => rulesOf(index, workload).length === 0 && mayCallApi(workload))
    .map(
      (workload) =>
        `no Role for the account ${accountOf(workload)}, with which ${objectName(workload)} may call the Kubernetes API`,
    );
}

/** Without Sentinels or a cluster, the owner of several servers may be what promotes a replica. */
export function missingOwners(
  kept: readonly KubeObject[],
  input: readonly KubeObject[],
  selector: string | null,
): string[] {
  const { redis, sentinels } = serverWorkloads(kept, selector);
  const setups = separateSetups(kept, redis);
  if (sentinels.length > 0 || setups.every((one) => one.isCluster || one.servers === 1)) return [];
  const owners = redis
    .flatMap((server) => indexOf(input).named(server, server.kind, server.metadata.name))
    .flatMap(ownersOf);
  return [...new Set(owners.map((owner) => `no ${objectName(owner)}, which owns the servers`))];
}
