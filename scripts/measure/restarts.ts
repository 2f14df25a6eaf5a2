/**
 * `npm run measure -- restarts` prints how long a kubelet takes to restart a container, for
 * `kubeletRestart` (src/expectations/kubelet-restart.ts) and docs/reference/measurements.md.
 * Each container is killed once, so no back-off applies, and no two are down together.
 */
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeObject } from '../../src/model/kube/kube-object.ts';
import { waitFor } from '../../src/platform/wait.ts';
import type { Provider } from '../../src/provider/provider.ts';
import { findLab, openLabCluster } from '../../test/e2e/lab.ts';

const podCount = 20;
/** The kubelet lists its containers once a second, so the kills are spread over that period. */
const relistMs = 1000;

/** The container notes both times itself, so the API's delays are not measured. */
const script = `
if [ -f /state/killed ]; then
  echo "restarted after $(($(date +%s%3N) - $(cat /state/killed)))"
  exec sleep 3600
fi
sleep 3600 &
echo $! > /state/pid
echo started
wait
date +%s%3N > /state/killed
exit 137`;

function podOf(name: string): KubeObject {
  const container = {
    name: 'main',
    image: 'redis:8.0',
    command: ['sh', '-c', script],
    volumeMounts: [{ name: 'state', mountPath: '/state' }],
  };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: { containers: [container], volumes: [{ name: 'state', emptyDir: {} }] },
  };
}

function awaitLog(
  provider: Provider,
  pod: string,
  line: RegExp,
  signal: AbortSignal,
): Promise<string> {
  const wait = { what: `${pod} to log ${line}`, timeoutMs: 180_000, everyMs: 250, signal };
  return waitFor(wait, async () => {
    const log = await provider.logs(pod, 'main', {}, signal).catch(String);
    const [value] = line.exec(log) ?? [];
    return value === undefined ? { done: false, seen: log } : { done: true, value };
  });
}

/** The shortest comes first. */
export async function restartTimesMs(
  provider: Provider,
  count: number,
  signal: AbortSignal,
): Promise<number[]> {
  const pods = Array.from({ length: count }, (_, index) => `restart-${index}`);
  await provider.apply(pods.map(podOf), signal);
  for (const pod of pods) await awaitLog(provider, pod, /^started$/m, signal);
  const timesMs: number[] = [];
  for (const pod of pods) {
    await sleep(Math.random() * relistMs, null, { signal });
    const kill = ['sh', '-c', 'kill -9 "$(cat /state/pid)"'];
    await provider.exec(pod, 'main', kill, { timeoutMs: 30_000 }, signal);
    timesMs.push(Number(await awaitLog(provider, pod, /(?<=restarted after )\d+/, signal)));
  }
  return timesMs.sort((a, b) => a - b);
}

export async function measureRestarts(): Promise<number> {
  const lab = findLab();
  if (lab.missing !== null) throw new Error(lab.missing);
  const stop = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => stop.abort());
  const signal = AbortSignal.any([stop.signal, AbortSignal.timeout(600_000)]);
  const { provider, close } = await openLabCluster(lab, { signal });
  try {
    const timesMs = await restartTimesMs(provider, podCount, signal);
    console.log(`restarts, ms: ${timesMs.join(' ')}`);
    console.log(
      `shortest ${timesMs[0]} ms, median ${timesMs[podCount / 2]} ms, longest ${timesMs.at(-1)} ms; load average ${loadavg()[0]}`,
    );
    return 0;
  } finally {
    await close();
  }
}
