import { readCluster } from '../../live/read/read-cluster.ts';
import { UsageError } from '../../model/errors.ts';
import { originError, type PlanSource } from '../../plan/plan-source.ts';
import type { LiveResult } from '../result.ts';
import { judgeCluster } from './judge.ts';

const loginFields = ['auth', 'authUser', 'sentinelAuth'] as const;
const liveFields: readonly string[] = [
  'kubeconfig',
  'context',
  'namespace',
  'selector',
  ...loginFields,
];

/**
 * Reads every Redis of a context, and judges its state and its objects. Changes nothing.
 * @throws UsageError for a flag that does not apply, and when no Redis is found;
 * InfrastructureError when the cluster cannot be asked
 */
export async function lintLive(
  { values, origins }: PlanSource,
  signal: AbortSignal,
  { stateOnly = false }: { readonly stateOnly?: boolean | undefined } = {},
): Promise<LiveResult> {
  const { kubeconfig = null, context = null, namespace = null, selector = null } = values;
  for (const [id, origin] of Object.entries(origins)) {
    if (!liveFields.includes(id))
      throw originError(origin, 'lint --live reads only the cluster; leave this out');
    if (namespace === null && loginFields.some((one) => one === id)) {
      throw originError(origin, 'a login goes to the servers of one namespace; add --namespace');
    }
  }
  const { auth = null, authUser = null, sentinelAuth = null } = values;
  if (authUser !== null && auth === null) {
    throw new UsageError(
      '--auth-user needs its password; add --auth env:VARIABLE or --auth secret:NAME/KEY',
    );
  }
  const request = { kubeconfig, context, namespace, selector, auth, authUser, sentinelAuth };
  const cluster = await readCluster(request, signal);
  if (cluster.namespaces.length > 0) return judgeCluster(cluster, request, stateOnly);
  const where = namespace === null ? '' : `namespace ${namespace} of `;
  const matching = selector === null ? '' : ` whose pods match ${selector}`;
  const reasons = [...cluster.unread.map(({ reason }) => reason), ...cluster.notes];
  throw new UsageError(
    [`found no Redis${matching} in ${where}context ${cluster.context}`, ...reasons].join('\n  '),
  );
}
