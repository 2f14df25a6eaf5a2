import type { KubeConnection } from './connection.ts';
import { KubeApiError } from './errors.ts';
import { knownResource } from './read.ts';
import { resourcePath } from './resource.ts';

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
