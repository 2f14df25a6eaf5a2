import { InfrastructureError } from '../../model/errors.ts';
import { type ContainerRuntime, kubectl, nodeContainers } from './container-runtime.ts';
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

const labelScript = '/etc/rkc-label-refusals.sh';
const labelUnit = 'rkc-label-refusals.service';
/** Kubernetes allows this delay, but it can fail a start script that asks its peers only once. */
export const policyDelayNote =
  "kind's network plugin learns a new pod's address late, so a NetworkPolicy can drop that pod's connections for its first second or two";

/** A service on the node waits for kindnet's rules, which come late after each start of the node. */
const installLabelling = String.raw`set -e
cat > ${labelScript} <<'SCRIPT'
until
  label=$(nft list table inet kindnet-network-policies 2>/dev/null |
    sed -nE 's/.*ct label ([0-9]+) .*accept$/\1/p' | head -n 1)
  [ -n "$label" ]
do sleep 1; done
nft -f - <<RULES
table inet rkc_refusals
delete table inet rkc_refusals
table inet rkc_refusals {
  chain output {
    type filter hook output priority 0;
    ct direction reply tcp flags & rst == rst ct label set $label
    ct direction reply icmp type destination-unreachable ct label set $label
  }
}
RULES
SCRIPT
cat > /etc/systemd/system/${labelUnit} <<'UNIT'
[Service]
ExecStart=/bin/sh ${labelScript}
Restart=on-failure
RestartSec=5
[Install]
WantedBy=multi-user.target
UNIT
systemctl enable --no-reload ${labelUnit}
systemctl restart ${labelUnit}
`;

/**
 * Under a NetworkPolicy, kindnet passes a reply only if the connection has its conntrack label. A
 * connection that the node refuses never gets that label, so the pod would hang. The label's number
 * is internal to kindnet, so each node reads it from the loaded rules, and sets none without them.
 */
export async function labelRefusals(
  program: ContainerRuntime['program'],
  clusterName: string,
  signal: AbortSignal,
): Promise<void> {
  const nodes = await nodeContainers(program, clusterName, signal);
  const results = await Promise.all(
    nodes.map(({ name }) => onNode(program, name, installLabelling, signal)),
  );
  const failed = results.find(({ exitCode }) => exitCode !== 0);
  if (!failed) return;
  throw new InfrastructureError(
    `cannot start ${labelUnit} on a node of ${clusterName}: ${saidBy(failed)}; use another --node-image`,
  );
}
