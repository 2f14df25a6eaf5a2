import { failingSeconds, fatalSilenceMs } from '../../expectations/liveness.ts';
import { containersIn, type DeclaredContainer } from '../../kube/resolved/containers.ts';
import { claimOf, mountAt, mountsOf } from '../../kube/resolved/mounts.ts';
import { bytesOf, memoryLimitBytes } from '../../kube/validation/quantity.ts';
import type { ContainerLimits, ProbeLimit } from '../../model/event/profile.ts';
import { asList, asMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { graceSecondsOf } from '../../model/kube/workload.ts';

/** A file that a ConfigMap or Secret gives the pod. */
interface Script {
  readonly key: string;
  readonly text: string;
}

/** Reads the limits from the running pod, so that those of an operator or a LimitRange count. Pure. */
export function containerLimits(
  pod: KubeObject,
  containerName: string,
  dataFolder: string | undefined,
  scripts: readonly Script[],
): Omit<ContainerLimits, 'simulated'> {
  const containers = containersIn(pod);
  const container = containers.find(({ name, role }) => role === 'main' && name === containerName);
  const { startupProbe, livenessProbe } = container?.spec ?? {};
  const mount = container && dataFolder && mountAt({ mounts: mountsOf(container) }, dataFolder);
  const dataClaim = mount ? claimOf(mount) : null;
  const owners = containers.filter((one) => one === container || one.role !== 'main');
  return {
    memoryLimitBytes: memoryLimitBytes(container?.spec) || null,
    graceMs: 1000 * graceSecondsOf(pod.spec),
    startupProbe: probeLimit(startupProbe, scripts),
    livenessProbe: probeLimit(livenessProbe, scripts),
    dataClaim,
    needsWritableClaim: dataClaim !== null && !owners.some((one) => canOwn(one, dataClaim)),
  };
}

/** The size of a claim's volume, which may be larger than what the claim requests. */
export function claimBytes({ spec, status }: KubeObject): number | null {
  const requested = asMap(asMap(asMap(spec).resources).requests).storage;
  return bytesOf(asMap(asMap(status).capacity).storage ?? requested) || null;
}

/** Whether a container can make a claim writable that belongs to root, as a new disk does. */
function canOwn(container: DeclaredContainer, claim: string): boolean {
  const shared = asMap(container.pod.securityContext);
  const { runAsUser, runAsNonRoot } = { ...shared, ...asMap(container.spec.securityContext) };
  const mayBeRoot = runAsUser === undefined ? runAsNonRoot !== true : runAsUser === 0;
  const mountsIt = mountsOf(container).some((mount) => claimOf(mount) === claim);
  return mountsIt && (mayBeRoot || shared.fsGroup !== undefined);
}

/** The defaults are those of core/v1 Probe. */
function probeLimit(value: unknown, scripts: readonly Script[]): ProbeLimit | null {
  if (value === undefined || value === null) return null;
  const probe = asMap(value);
  return {
    silenceMs: fatalSilenceMs(probe),
    delayMs: 1000 * (Number(probe.initialDelaySeconds) || 0),
    failingMs: 1000 * failingSeconds(probe),
    whileLoading: resultWhileLoading(probe, scripts),
  };
}

/** A loading server accepts connections, and redis-cli exits with 0 on an error reply without -e. */
function resultWhileLoading(
  probe: JsonMap,
  scripts: readonly Script[],
): ProbeLimit['whileLoading'] {
  if (probe.tcpSocket !== undefined) return 'passes';
  const command = asList(asMap(probe.exec).command).join(' ');
  const called = scripts.filter(({ key }) => command.includes(key));
  const text = [command, ...called.map((script) => script.text)].join('\n');
  if (text.includes('LOADING')) return 'passes';
  if (text.includes('PONG')) return 'fails';
  if (!/^((ba)?sh -c )?(redis|valkey)-cli [^|;&\n]*\bping\s*$/i.test(command)) return 'unknown';
  return / -e /.test(command) ? 'fails' : 'passes';
}
