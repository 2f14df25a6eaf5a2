import { InfrastructureError } from '../../model/errors.ts';
import type { LogRead, LogReadOptions } from '../../model/kube/log-read.ts';
import { systemClock } from '../../platform/clock.ts';
import type { KubeConnection } from './connection.ts';
import { KubeApiError } from './errors.ts';
import { type FetchLog, readLogSince } from './log-since.ts';
import { getObject, knownResource } from './read.ts';
import { resourcePath } from './resource.ts';

const readTimeoutMs = 10_000;
/** Right after a restart, a busy kubelet may not have the log of the instance before yet. */
const previousAgainMs = 500;

/** The log of a container with stdout and stderr; `''` when the container never started. */
export async function podLogs(
  connection: KubeConnection,
  at: { readonly namespace: string; readonly pod: string; readonly container: string },
  options: { readonly previous?: boolean },
  signal: AbortSignal,
): Promise<string> {
  try {
    return await connection.sendPersistently(
      {
        method: 'GET',
        path: `${resourcePath(knownResource('Pod'), at.namespace, at.pod)}/log`,
        query: { container: at.container, ...(options.previous ? { previous: 'true' } : {}) },
        what: `read the log of ${at.pod}/${at.container}`,
        timeoutMs: 60_000,
      },
      signal,
    );
  } catch (error) {
    if (error instanceof KubeApiError && neverStarted(error.detail)) return '';
    throw error;
  }
}

/** What is new in the log of the pod with this uid. The caller repeats a read that fails. */
export async function readPodLog(
  connection: KubeConnection,
  at: {
    readonly namespace: string;
    readonly pod: string;
    readonly uid: string;
    readonly container: string;
  },
  options: LogReadOptions,
  signal: AbortSignal,
): Promise<LogRead> {
  const fetchOnce: FetchLog = ({ previous, sinceTime }) =>
    connection
      .send(
        {
          method: 'GET',
          path: `${resourcePath(knownResource('Pod'), at.namespace, at.pod)}/log`,
          query: {
            container: at.container,
            timestamps: 'true',
            ...(previous && { previous: 'true' }),
            ...(sinceTime !== null && { sinceTime }),
          },
          what: `read the log of ${at.pod}/${at.container}`,
          timeoutMs: readTimeoutMs,
        },
        signal,
      )
      .catch((error: unknown) => {
        if (error instanceof KubeApiError && neverStarted(error.detail)) return '';
        throw error;
      });
  const read = await readLogSince(async (how) => {
    const text = await fetchOnce(how);
    if (text !== '' || !how.previous) return text;
    await systemClock.sleep(previousAgainMs, signal);
    return fetchOnce(how);
  }, options);
  const isContinued = options.after?.mark && read.parts.length === 1 && !read.missed;
  if (isContinued) return read;
  // A log is asked for by name, and a StatefulSet's next pod has the same one.
  const pod = await getObject(connection, at.namespace, knownResource('Pod'), at.pod, signal);
  if (pod?.metadata.uid === at.uid) return read;
  throw new InfrastructureError(`pod ${at.pod} (uid ${at.uid}) does not exist`);
}

/**
 * Recognises the kubelet's errors with status 400: waiting to start, no previous instance, image
 * not pulled, not scheduled yet. A kubelet that has not heard of its pod yet answers 404, which the API
 * server passes on as one of `pods/log`; a pod that does not exist is `pods "NAME" not found`.
 */
function neverStarted(detail: string): boolean {
  return /is waiting to start|not found in pod|previous terminated container|is not available|does not have a host assigned|PodInitializing|ContainerCreating|\( pods\/log /.test(
    detail,
  );
}
