import { posix } from 'node:path';
import { failingSeconds, fatalSilenceMs } from '../../expectations/liveness.ts';
import { oneUnit, quantityOf } from '../../kube/validation/quantity.ts';
import type { ContainerLimits, ProbeLimit } from '../../model/event/profile.ts';
import { asList, asMap, asText, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';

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
  const spec = asMap(pod.spec);
  const container = asMap(asList(spec.containers).find((one) => asMap(one).name === containerName));
  const limit = quantityOf(asMap(asMap(container.resources).limits).memory);
  const volume = dataFolder === undefined ? {} : volumeAt(spec, container, dataFolder);
  const dataClaim = asText(asMap(volume.persistentVolumeClaim).claimName) ?? null;
  return {
    memoryLimitBytes: limit ? Number(limit / oneUnit) : null,
    graceMs: 1000 * numberOr(spec.terminationGracePeriodSeconds, 30),
    startupProbe: probeLimit(container.startupProbe, scripts),
    livenessProbe: probeLimit(container.livenessProbe, scripts),
    dataClaim,
    needsWritableClaim: dataClaim !== null && !canOwnVolume(spec, container, volume.name),
  };
}

/** The size of a claim's volume, which may be larger than what the claim requests. */
export function claimBytes({ spec, status }: KubeObject): number | null {
  const requested = asMap(asMap(asMap(spec).resources).requests).storage;
  const size = quantityOf(asMap(asMap(status).capacity).storage ?? requested);
  return size ? Number(size / oneUnit) : null;
}

function numberOr(value: unknown, fallback: number): number {
  return typeof value === 'number' ? value : fallback;
}

/** The innermost volume that is mounted at or above a folder. */
function volumeAt(spec: JsonMap, container: JsonMap, folder: string): JsonMap {
  const [mount] = asList(container.volumeMounts)
    .map(asMap)
    .filter(({ mountPath }) => `${folder}/`.startsWith(posix.join(String(mountPath), '/')))
    .toSorted((a, b) => String(b.mountPath).length - String(a.mountPath).length);
  return asMap(asList(spec.volumes).find((one) => mount && asMap(one).name === mount.name));
}

/** Whether something can make a volume writable that belongs to root, as a new disk does. */
function canOwnVolume(spec: JsonMap, container: JsonMap, volumeName: unknown): boolean {
  const shared = asMap(spec.securityContext);
  const mayBeRoot = ({ securityContext }: JsonMap) => {
    const { runAsUser, runAsNonRoot } = { ...shared, ...asMap(securityContext) };
    return runAsUser === undefined ? runAsNonRoot !== true : runAsUser === 0;
  };
  const mountsIt = ({ volumeMounts }: JsonMap) =>
    asList(volumeMounts).some((mount) => asMap(mount).name === volumeName);
  return (
    shared.fsGroup !== undefined ||
    [container, ...asList(spec.initContainers).map(asMap).filter(mountsIt)].some(mayBeRoot)
  );
}

/** The defaults are those of core/v1 Probe. */
function probeLimit(value: unknown, scripts: readonly Script[]): ProbeLimit | null {
  if (value === undefined || value === null) return null;
  const probe = asMap(value);
  return {
    silenceMs: fatalSilenceMs(probe),
    delayMs: 1000 * numberOr(probe.initialDelaySeconds, 0),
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
