import { isRateLimited } from '../../expectations/start-timeouts.ts';
import type { KubeConnection } from '../../kube/client/connection.ts';
import { describeError } from '../../model/errors.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import { systemClock } from '../../platform/clock.ts';
import { runOrThrow, runProcess } from '../../platform/process.ts';
import type { ContainerRuntime } from './container-runtime.ts';
import type { KindProgram } from './kind-program.ts';
import { hasImage, loadImages } from './load-images.ts';

interface HostPulls {
  readonly connection: Pick<KubeConnection, 'sendPersistently'>;
  readonly runtime: ContainerRuntime;
  readonly kind: KindProgram;
  readonly clusterName: string;
  readonly log: (line: string) => void;
}

type Host = Pick<HostPulls, 'runtime' | 'kind' | 'clusterName'>;

/** An older kubelet shows the registry's answer only for the 10 s until its back-off. */
const pollMs = 3000;
const pullTimeoutMs = 300_000;

/**
 * Until it is disposed of, loads from the host each image that a registry refuses to a node with
 * HTTP 429. The nodes pull anonymously, while the host may have a login, a mirror or the image.
 * If that fails too, the kubelet keeps trying, and the run reports the kubelet's error.
 */
export function startHostPulls(options: HostPulls): AsyncDisposable {
  const stop = new AbortController();
  const { signal } = stop;
  const tried = new Set<string>();
  const watch = async () => {
    while (!signal.aborted) {
      // The run itself reports an API server that is down.
      const pods = await pendingPods(options, signal).catch(() => []);
      for (const image of pods.flatMap(rateLimitedImages)) {
        if (tried.has(image)) continue;
        tried.add(image);
        const say = (how: string) =>
          options.log(`warning: a node's pull of ${image} was rate-limited; ${how}`);
        await loadFromHost(options, image, say, signal).catch((error: unknown) => {
          if (!signal.aborted)
            options.log(`warning: ${image} was not loaded: ${describeError(error)}`);
        });
      }
      await systemClock.sleep(pollMs, signal).catch(() => {});
    }
  };
  const watching = watch();
  return {
    [Symbol.asyncDispose]() {
      stop.abort();
      return watching;
    },
  };
}

async function pendingPods(
  { connection }: HostPulls,
  signal: AbortSignal,
): Promise<readonly unknown[]> {
  const query = { fieldSelector: 'status.phase=Pending' };
  const request = {
    method: 'GET',
    path: '/api/v1/pods',
    query,
    what: 'list pending pods',
  } as const;
  return asList(asMap(JSON.parse(await connection.sendPersistently(request, signal))).items);
}

/** An archive keeps no digest. */
function isLoadable(image: string): boolean {
  return /^\w[\w.:/-]*$/.test(image);
}

/** The kubelet uses no loaded image under the policy Always. */
function rateLimitedImages(pod: unknown): readonly string[] {
  const listed = (part: string, ...fields: readonly string[]) =>
    fields.flatMap((field) => asList(valueAt(pod, [part, field]))).map(asMap);
  const refused = listed('status', 'initContainerStatuses', 'containerStatuses')
    .filter((status) => isRateLimited(String(valueAt(status, ['state', 'waiting', 'message']))))
    .map(({ name }) => name);
  return listed('spec', 'initContainers', 'containers')
    .filter(({ name, imagePullPolicy }) => refused.includes(name) && imagePullPolicy !== 'Always')
    .map(({ image }) => String(image))
    .filter(isLoadable);
}

/** Whether the host had the image or could pull it, so that the nodes have it now. */
export async function tryLoadFromHost(
  host: Host,
  image: string,
  signal: AbortSignal,
): Promise<boolean> {
  if (!isLoadable(image)) return false;
  const { program } = host.runtime;
  const options = { timeoutMs: pullTimeoutMs, signal };
  const isThere =
    (await hasImage(host.runtime, image, signal)) ||
    (await runProcess(program, ['pull', image], options)).exitCode === 0;
  if (isThere) await loadFromHost(host, image, () => {}, signal);
  return isThere;
}

async function loadFromHost(
  { runtime, kind, clusterName }: Host,
  image: string,
  say: (how: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const { program } = runtime;
  // A pull would move a tag of the user's.
  const isThere = await hasImage(runtime, image, signal);
  say(isThere ? `loading the copy that ${program} has` : `pulling it with ${program}`);
  if (!isThere) await runOrThrow(program, ['pull', image], { timeoutMs: pullTimeoutMs, signal });
  await loadImages(kind, runtime, clusterName, [image], () => {}, signal);
}
