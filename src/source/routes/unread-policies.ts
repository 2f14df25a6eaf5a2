/** Finds the policies of a network plugin or a mesh that apply to a route. Their rules are not read. */

import { groupOf } from '../../kube/object-facts.ts';
import { maySelect } from '../../kube/pod-selectors.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { policyKind, selectorOf } from '../select/attached-objects.ts';
import type { Route, Routing } from './route.ts';

/** A plugin's own keys, as `k8s:app`, are on no pod's template, so they rule no pod out. */
const pluginKey = /:|^io\.(cilium|kubernetes)\./;

/** The ends of a route are its client, its proxy and all servers that it may be sent on to. */
export function unreadPolicies(
  { index, servers }: Pick<Routing, 'index' | 'servers'>,
  { container, addresses }: Route,
): readonly KubeObject[] {
  const ends = [
    container.origin.object,
    ...addresses.flatMap(({ proxy, reached }) => proxy ?? reached.map(({ workload }) => workload)),
    ...servers.flatMap(({ kind, workload }) => (kind === 'data' ? workload : [])),
  ];
  return index.objects
    .filter((one) => groupOf(one) !== 'networking.k8s.io' && policyKind.test(one.kind))
    .filter((policy) => {
      const { matchLabels, matchExpressions } = asMap(selectorOf(policy));
      const selector = {
        matchLabels: Object.fromEntries(
          Object.entries(asMap(matchLabels)).filter(([key]) => !pluginKey.test(key)),
        ),
        matchExpressions: asList(matchExpressions).filter(
          (one) => !pluginKey.test(String(asMap(one).key)),
        ),
      };
      return ends.some((end) => index.areNear(policy, end) && maySelect(selector, end));
    });
}
