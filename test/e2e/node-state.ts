import { spawnSync } from 'node:child_process';

/**
 * Rules and queues in the pods' own networks (the node's change with every Service), our files, nodes that take no
 * pods, processes that stand still.
 */
const script = `for one in $(grep -lx pause /proc/[0-9]*/comm); do
  net="$(dirname "$one")/ns/net"
  [ "$net" -ef /proc/1/ns/net ] && continue
  nsenter --net="$net" nft -s list ruleset
  nsenter --net="$net" tc qdisc show | grep -v noqueue
done
ls /run | grep rkc-
[ ! -e /etc/kubernetes/admin.conf ] || kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes -o 'jsonpath={range .items[?(@.spec.unschedulable)]}unschedulable{end}'
# Without -q, grep fails when any process ends meanwhile, whatever it has found.
grep -qsE '^State:[[:space:]]T' /proc/[0-9]*/status && echo paused
true`;

/** What a disturbance changes on a kind node, as its container shows it; `off` where it does not run. */
export function nodeState(node: string): string {
  const shown = spawnSync('docker', ['exec', node, 'bash', '-c', script], { encoding: 'utf8' });
  return /is not running/.test(shown.stderr) ? 'off\n' : shown.stdout;
}
