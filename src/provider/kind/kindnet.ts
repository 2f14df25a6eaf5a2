import { InfrastructureError } from '../../model/errors.ts';
import { type ContainerRuntime, kubectl } from './container-runtime.ts';
import { onNode, saidBy } from './node-disturbance.ts';

const rolloutTimeoutSeconds = 120;
const patch = [{ op: 'remove', path: '/spec/template/spec/containers/0/resources/limits' }];
const script = `set -eu
system() { ${kubectl} --namespace kube-system "$@"; }
limits=$(system get daemonset kindnet --ignore-not-found -o 'jsonpath={.spec.template.spec.containers[0].resources.limits}')
[ -n "$limits" ] || exit 0
system patch daemonset kindnet --type json --patch '${JSON.stringify(patch)}'
system rollout status daemonset kindnet --timeout ${rolloutTimeoutSeconds}s
`;

/**
 * kindnet decides on each new connection under a NetworkPolicy. The node images of kind up to 0.32
 * limit its CPU and memory, so connections can stall, which would count as an outage of Redis
 * (kubernetes-sigs/kind#4222).
 * @returns whether it had limits
 */
export async function removeKindnetLimits(
  program: ContainerRuntime['program'],
  clusterName: string,
  signal: AbortSignal,
): Promise<boolean> {
  const timeoutMs = (rolloutTimeoutSeconds + 30) * 1000;
  const done = await onNode(program, `${clusterName}-control-plane`, script, signal, timeoutMs);
  if (done.exitCode === 0) return done.stdout.length > 0;
  throw new InfrastructureError(
    `cannot remove the resource limits of kindnet: ${saidBy(done)}; use a node image of kind 0.33 or later`,
  );
}
