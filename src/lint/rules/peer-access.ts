/** The connections that servers and Sentinels need between each other. */
import { isCustomResource } from '../../kube/scope.ts';
import { admitPeers } from '../../remedy/network.ts';
import { blocksAmong } from '../../source/server-facts.ts';
import type { LintRule } from '../rule.ts';

export const peerAccessRule: LintRule = {
  id: 'policy-parts-servers',
  severity: 'warning',
  description:
    "the set-up's NetworkPolicies do not let its servers or Sentinels connect to each other",
  fix: {
    summary:
      'Allow these connections in a NetworkPolicy; if a policy elsewhere does, suppress this rule',
    remedy: admitPeers,
  },
  confirm: '--fault noop',
  of: 'data',
  check(server) {
    const { namespace, sentinels, isCluster } = server;
    const policies = namespace.objects.filter(({ kind }) => kind.endsWith('NetworkPolicy'));
    // A network plugin's own policy may allow what the standard ones do not.
    if (policies.length === 0 || policies.some(isCustomResource)) return null;
    if (!isCluster && sentinels.length === 0) return null;
    const peers = new Set([server, ...sentinels, ...sentinels.flatMap(({ watched }) => watched)]);
    // Only a run shows whether the servers need DNS.
    const block = blocksAmong([...peers], namespace.objects).find(
      ({ purpose }) => purpose !== 'lookup' && (purpose !== 'bus' || isCluster),
    );
    if (!block) return null;
    const { policy, direction, from, to, port } = block;
    return {
      origin: { object: policy, path: ['spec'] },
      message: `this policy isolates the pods, and none allows ${direction.toLowerCase()} from ${from.metadata.name} to ${to.metadata.name} on port ${port}`,
    };
  },
};
