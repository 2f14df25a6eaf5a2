import { podState } from '../../kube/pod-state.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { waitFor } from '../../platform/wait.ts';
import { clientLabel } from '../../source/parts/part.ts';
import type { RunContext } from '../context.ts';
import { startFailureOf } from '../setup/start/start-failure.ts';

/** The one pod of a client. */
export interface ClientPod {
  readonly service: string;
  /** Resolves when it listens. @throws InfrastructureError when it does not start */
  start(): Promise<void>;
  /** Resolves when its process has ended, so that it can write no more. */
  stop(signal?: AbortSignal): Promise<void>;
  /** Saves its log in the report folder; a log that cannot be read is left out. */
  saveLog(signal: AbortSignal): Promise<void>;
}

type PodContext = Pick<RunContext, 'provider' | 'clock' | 'signal' | 'folder' | 'redact'>;

const stopTimeoutMs = 30_000;
const everyMs = 200;

export function clientPod(context: PodContext, objects: readonly KubeObject[]): ClientPod {
  const { provider, clock, signal } = context;
  const deployments = objects.filter(({ kind }) => kind === 'Deployment');
  const name = deployments[0]?.metadata.name ?? '';
  const pods = async (until = signal) =>
    (await provider.list('Pod', `${clientLabel}=${name}`, until)).map(podState);
  const logOf = (pod: string, until: AbortSignal) =>
    provider.logs(pod, 'client', {}, until).then(context.redact, () => '');
  const saveLog = async (until: AbortSignal) => {
    for (const pod of await pods(until).catch(() => [])) {
      context.folder.write(`logs/${pod.name}.client.log`, await logOf(pod.name, until));
    }
  };
  let isApplied = false;
  return {
    service: name,
    saveLog,
    async start() {
      isApplied = true;
      await provider.apply(objects, signal);
      const timeoutMs = provider.traits.podStartMs;
      let failingSinceUs: number | null = null;
      await waitFor(
        { what: 'its pod to be ready', timeoutMs, everyMs, signal, clock },
        async () => {
          const pod = (await pods()).find(({ terminating }) => !terminating);
          if (pod?.ready) return { done: true, value: undefined };
          const failure = pod ? startFailureOf(pod, provider.name) : null;
          failingSinceUs = failure && (failingSinceUs ?? clock.nowUs());
          if (pod && failure && clock.nowUs() - (failingSinceUs ?? 0) >= failure.lastsMs * 1000) {
            const last = (await logOf(pod.name, signal)).trim().split('\n').at(-1);
            throw new InfrastructureError(
              `${failure.text}${failure.next}${last ? `: ${last}` : ''}`,
            );
          }
          return { done: false, seen: failure?.text ?? pod?.phase ?? 'no pod' };
        },
      );
    },
    async stop(until = signal) {
      if (!isApplied) return;
      await saveLog(until);
      const none = deployments.map((one) => ({
        ...one,
        spec: { ...asMap(one.spec), replicas: 0 },
      }));
      await provider.apply(none, until);
      const wait = {
        what: 'its pod to end',
        timeoutMs: stopTimeoutMs,
        everyMs,
        signal: until,
        clock,
      };
      await waitFor(wait, async () =>
        (await pods(until)).length === 0
          ? { done: true, value: undefined }
          : { done: false, seen: 'it is still there' },
      );
      isApplied = false;
    },
  };
}
