/** The way from the pods that keep a Redis working to the Kubernetes API. */

import { mayWrite } from '../../kube/accounts.ts';
import { blockingApiServer } from '../../kube/blocking-policy.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { indexSource, podSpecOf } from '../../kube/resolved/objects.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { cachedByObject } from '../../model/collections.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { routingResources, supportingWorkloads } from '../../source/select/supporting-workloads.ts';
import { redisPort, sentinelPort } from '../../source/server/signs.ts';
import type { LintRule } from '../rule.ts';
import type { Namespace } from '../subject.ts';

interface CutOff {
  readonly workload: KubeObject;
  readonly policy: KubeObject;
}

const cutOffIn = cachedByObject(({ objects, servers: subjects }: Namespace): readonly CutOff[] => {
  const policies = objects.filter(({ kind }) => kind.endsWith('NetworkPolicy'));
  // A network plugin's own policy may allow what the standard ones do not.
  if (policies.length === 0 || policies.some(isCustomResource)) return [];
  const index = indexSource(objects, () => null);
  const servers = [...new Set(subjects.map(({ workload }) => workload))];
  const core = { servers, neighbours: [], ports: [redisPort, sentinelPort] };
  return [...servers, ...supportingWorkloads(index, core)].flatMap((workload) => {
    const needsApi =
      podSpecOf(workload).automountServiceAccountToken !== false &&
      mayWrite(index, workload, routingResources);
    const policy = needsApi && blockingApiServer(index, workload);
    return policy ? { workload, policy } : [];
  });
});

export const apiAccessRule: LintRule = {
  id: 'policy-may-block-api-server',
  severity: 'warning',
  isAdvisory: true,
  description:
    "a part of the set-up may change pods or Services, and its NetworkPolicy does not allow the API server's usual port",
  fix: {
    summary:
      'Allow egress to the address and port of the EndpointSlice kubernetes in the namespace default, or suppress this finding if the policy allows them',
  },
  confirm: '--provider kind --fault master-delete',
  of: 'data',
  check({ namespace, workload: own }) {
    const isOfOtherServer = ({ workload }: CutOff): boolean =>
      workload !== own &&
      namespace.servers.some((one) => one.kind === 'data' && one.workload === workload);
    const found = cutOffIn(namespace).find((one) => !isOfOtherServer(one));
    if (!found) return null;
    return {
      origin: { object: found.policy, path: ['spec', 'egress'] },
      message: `this policy may keep ${objectName(found.workload)} from the API server: it applies to the server's own port, which is 6443 in many clusters, and not to port 443 of its Service`,
    };
  },
};
