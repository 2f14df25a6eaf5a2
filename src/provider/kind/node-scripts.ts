import { delayArguments, endDelayScript } from '../delay.ts';
import {
  type Cut,
  cutTable,
  type Delay,
  type Disturbance,
  tableOf,
  witnessTimeoutMs,
} from '../disturbance.ts';
import { kubectl } from './container-runtime.ts';
import { fillParts } from './disk-scripts.ts';
import type { PodOnNode } from './pod-on-node.ts';

/** The processes of an id, found by their cgroups (v1 and v2), the oldest first. */
const processesOf = 'pids_of() { grep -lsE "$1" /proc/[0-9]*/cgroup | cut -d/ -f3 | sort -n; }\n';
/**
 * The sandbox's own process, which keeps the network namespace even when containers restart. In
 * cgroups made by systemd, a pod's uid has underscores.
 */
const sandboxOf = `${processesOf}sandbox_of() {
  for pid in $(pids_of "$1|$(echo "$1" | tr - _)"); do
    [ "$(cat "/proc/$pid/comm" 2>/dev/null)" = pause ] && echo "$pid" && return 0
  done
  echo "no sandbox of pod $1 on this node" >&2; return 1
}
`;
/**
 * The script that heals a disturbance is a file, so that the timer, the release and `clean` do the
 * same. When the file is gone, it is healed.
 */
const fileOf = (name: string) => `/run/${name}.sh`;

/**
 * Sends the signal by process id from the node. The cgroup freezer would stop exec probes too, and
 * with cgroup v1 it does not allow a kill.
 */
export function killFirstScript(containerId: string, name: 'SIGKILL' | 'SIGTERM'): string {
  return `${processesOf}pid=$(pids_of ${containerId} | head -n 1)
[ -n "$pid" ] || { echo "container ${containerId} does not run" >&2; exit 1; }
kill -s ${name.slice(3)} "$pid"
`;
}

export function beginScript(
  name: string,
  target: string,
  disturbance: Disturbance,
  healAfterMs: number,
): string {
  return timedScript(name, partsOf(name, target, disturbance), healAfterMs);
}

/** First writes the healing script, then sets the timer that runs it, and then disturbs. */
export function timedScript(
  name: string,
  [find, heal, inject]: readonly [string, string, string],
  healAfterMs: number,
): string {
  const file = fileOf(name);
  return `set -e
${find}
[ ! -e ${file} ] || { echo "${name} is in force already" >&2; exit 1; }
cat > ${file} <<HEAL
${heal}
rm -f ${file} ${file}.pids
HEAL
systemd-run --quiet --collect --unit=${name} --on-active=${Math.ceil(healAfterMs / 1000)}s --timer-property=AccuracySec=100ms /bin/sh ${file}
${inject}
`;
}

/** The id of the target in the script: a container, a pod or a node. */
export function targetOf(pod: PodOnNode, disturbance: Disturbance): string {
  if (disturbance.how === 'pause') return pod.containerId(disturbance.container);
  return disturbance.how === 'cordon' ? pod.node : pod.uid;
}

/** The script's parts that find the target, heal it and disturb it. */
function partsOf(name: string, target: string, disturbance: Disturbance): [string, string, string] {
  if (disturbance.how === 'pause') return pauseParts(fileOf(name), target);
  if (disturbance.how === 'fill') return fillParts(name, disturbance.claim);
  if (disturbance.how === 'cut') return cutParts(name, target, disturbance);
  if (disturbance.how === 'slow') return delayParts(name, target, disturbance);
  return [
    `${kubectl} get node ${target} >/dev/null`,
    `${kubectl} uncordon ${target} >/dev/null || exit 1`,
    `${kubectl} cordon ${target} >/dev/null`,
  ];
}

export function cordonedScript(node: string): string {
  return `[ "$(${kubectl} get node ${node} -o 'jsonpath={.spec.unschedulable}')" = true ] || { echo "node ${node} takes pods"; exit 1; }
echo "node ${node} takes no new pods"
`;
}

function pauseParts(file: string, containerId: string): [string, string, string] {
  return [
    `${processesOf}pids=$(pids_of ${containerId} | tr '\\n' ' ')
[ -n "$pids" ] || { echo "container ${containerId} does not run" >&2; exit 1; }`,
    'kill -CONT $pids 2>/dev/null || true', // written out into the file: these processes and no later ones
    `echo $pids > ${file}.pids
kill -STOP $pids`,
  ];
}

function cutParts(name: string, uid: string, disturbance: Cut): [string, string, string] {
  const inside = 'nsenter --net=/proc/$pid/ns/net nft';
  return [
    `${sandboxOf}pid=$(sandbox_of ${uid})`,
    `[ ! -e /proc/$pid/ns/net ] || ! ${inside} list table inet ${tableOf(name)} >/dev/null 2>&1 || ${inside} delete table inet ${tableOf(name)} || exit 1`,
    `${inside} -f - <<'RULES'
${cutTable(name, disturbance)}RULES`,
  ];
}

function delayParts(name: string, uid: string, delay: Delay): [string, string, string] {
  return [
    `${sandboxOf}pid=$(sandbox_of ${uid})
[ ! /proc/$pid/ns/net -ef /proc/self/ns/net ] || { echo "it uses the network of its node" >&2; exit 1; }`,
    endDelayScript(name),
    `nsenter --net=/proc/$pid/ns/net perl ${delayArguments(name, 'ip', delay)
      .map((word) => `'${word.replaceAll("'", "'\\''")}'`)
      .join(' ')}`,
  ];
}

export function healScript(name: string): string {
  const file = fileOf(name);
  return `if [ -e ${file} ]; then /bin/sh ${file} && echo healed || exit 1; fi
systemctl stop ${name}.timer 2>/dev/null || true
`;
}

export function pausedScript(name: string): string {
  return `set -- $(cat ${fileOf(name)}.pids 2>/dev/null)
[ -n "$1" ] || { echo "it is healed already"; exit 1; }
state=$(sed -E 's/.*\\) (.).*/\\1/' "/proc/$1/stat" 2>/dev/null)
[ -n "$state" ] || { echo "process $1 is gone"; exit 1; }
more=$(($# - 1)); [ $more -gt 0 ] && others=" and $more more" || others=
echo "process $1$others in state $state"; [ "$state" = T ]
`;
}

export function countScript(uid: string, name: string): string {
  return `${sandboxOf}pid=$(sandbox_of ${uid}) || exit 1
nsenter --net=/proc/$pid/ns/net nft list counters table inet ${tableOf(name)}
`;
}

/** Runs a script of Bash in a pod's network. */
export function inSandboxScript(uid: string, script: string): string {
  return `${sandboxOf}pid=$(sandbox_of ${uid}) || exit 1
nsenter --net=/proc/$pid/ns/net bash -s <<'INSIDE'
${script}
INSIDE
`;
}

export function dialScript(uid: string, { witness: { ip, port } }: Cut): string {
  return `${sandboxOf}pid=$(sandbox_of ${uid}) || exit 3
nsenter --net=/proc/$pid/ns/net timeout ${witnessTimeoutMs / 1000} bash -c 'exec 3<>/dev/tcp/${ip}/${port}' 2>/dev/null
`;
}
