/**
 * `npm run bench -- tilt [MILLICORES...]`: which CPU limits throttle a Sentinel into TILT. One kind cluster runs a Sentinel
 * for each limit, with and without exec probes. It needs kind, Docker and an idle machine, and takes about three minutes.
 * KIND_NODE_IMAGE and REDIS_IMAGE choose the images. Exits with 1 if a Sentinel without a limit enters TILT, because
 * the machine then stalled.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const observedSeconds = 120;
const image = process.env.REDIS_IMAGE ?? 'redis:8.0';
const given = process.argv.slice(2).map(Number);
if (!given.every((one) => Number.isInteger(one) && one > 0))
  throw new Error('usage: npm run bench -- tilt [MILLICORES...]');
/** The limit 0 stands for none. */
const limits = [...new Set(given.length > 0 ? given : [10, 25, 50, 100, 200]), 0];
const sentinels = limits.flatMap((millicores) =>
  [false, true].map((hasProbes) => ({
    name: `sentinel-${millicores}-${hasProbes ? 'probed' : 'plain'}`,
    millicores,
    hasProbes,
  })),
);
type Sentinel = (typeof sentinels)[number];

const cluster = `rkc-bench-tilt-${process.pid}`;
const dir = mkdtempSync(join(tmpdir(), 'rkc-bench-tilt-'));
const run = (program: string, args: readonly string[], input = '') =>
  execFileSync(program, args, { input, encoding: 'utf8', timeout: 240_000 });
const kind = (...args: readonly string[]) =>
  run('kind', [...args, '--name', cluster, '--kubeconfig', join(dir, 'kubeconfig')]);
const inNode = ['exec', '-i', `${cluster}-control-plane`];
const kubectl = (args: readonly string[], input?: string) =>
  run('docker', [...inNode, 'kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', ...args], input);

function pod(name: string, container: object): object {
  const containers = [{ name: 'main', image, imagePullPolicy: 'IfNotPresent', ...container }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers } };
}

function start(items: readonly object[]): void {
  kubectl(['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  kubectl(['wait', 'pod', '--all', '--for=jsonpath={.status.phase}=Running', '--timeout=180s']);
}

function sentinelPod({ name, millicores, hasProbes }: Sentinel, masterIp: string): object {
  const script = `echo 'sentinel monitor main ${masterIp} 6379 2' > /tmp/sentinel.conf
exec redis-server /tmp/sentinel.conf --sentinel`;
  const probe = {
    exec: { command: ['sh', '-c', 'redis-cli -p 26379 ping | grep -q PONG'] },
    periodSeconds: 5,
    timeoutSeconds: 5,
    // A restart would discard the log.
    failureThreshold: 1000,
  };
  return pod(name, {
    command: ['sh', '-c', script],
    resources: {
      requests: { cpu: `${Math.min(millicores || 50, 50)}m` },
      ...(millicores > 0 && { limits: { cpu: `${millicores}m` } }),
    },
    ...(hasProbes && { livenessProbe: probe, readinessProbe: probe }),
  });
}

function tiltsOf({ name }: Sentinel): number {
  const log = kubectl(['logs', name]);
  if (!log.includes('+monitor')) throw new Error(`${name} did not start: ${log}`);
  return log.match(/\+tilt/g)?.length ?? 0;
}

/** The share of scheduler periods since the start in which the container used up its quota. */
function throttledPercent({ name }: Sentinel): number | null {
  const read = 'cat /sys/fs/cgroup/cpu.stat /sys/fs/cgroup/cpu/cpu.stat 2>/dev/null; true';
  const stat = kubectl(['exec', name, '--', 'sh', '-c', read]);
  const periods = Number(/nr_periods (\d+)/.exec(stat)?.[1]);
  const throttled = Number(/nr_throttled (\d+)/.exec(stat)?.[1]);
  return periods > 0 ? Math.round((100 * throttled) / periods) : null;
}

const interrupt = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => interrupt.abort());
try {
  const nodeImage = process.env.KIND_NODE_IMAGE;
  kind('create', 'cluster', '--wait', '120s', ...(nodeImage ? ['--image', nodeImage] : []));
  kubectl(['wait', '--for=create', 'serviceaccount/default', '--timeout=60s']);
  // A Sentinel's work grows with its peers, so each three have a master of their own.
  const masterOf = (index: number) => `master-${Math.floor(index / 3)}`;
  const masters = new Set(sentinels.map((_, index) => masterOf(index)));
  start(
    [...masters].map((name) => pod(name, { command: ['redis-server', '--protected-mode', 'no'] })),
  );
  const ipOf = (name: string) => kubectl(['get', 'pod', name, '-o', 'jsonpath={.status.podIP}']);
  start(sentinels.map((one, index) => sentinelPod(one, ipOf(masterOf(index)))));
  await sleep(observedSeconds * 1000, undefined, { signal: interrupt.signal });
  // The logs come first, because an exec uses the container's quota too.
  const tilts = sentinels.map(tiltsOf);
  console.log(`${image} for ${observedSeconds} s on ${cpus().length} x ${cpus()[0]?.model}`);
  console.table(
    sentinels.map((one, index) => ({
      limit: one.millicores > 0 ? `${one.millicores}m` : 'none',
      'exec probes': one.hasProbes,
      'TILT entries': tilts[index],
      'throttled periods (%)': throttledPercent(one),
    })),
  );
  if (sentinels.some(({ millicores }, index) => millicores === 0 && tilts[index] !== 0)) {
    console.error('A Sentinel without a limit entered TILT. Run this again on an idle machine.');
    process.exitCode = 1;
  }
} finally {
  kind('delete', 'cluster');
  rmSync(dir, { recursive: true });
}
