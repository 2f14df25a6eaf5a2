import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { type PodState, workloadOf } from '../../../model/kube/pod.ts';
import { crlfScripts } from '../../../source/server/mistakes.ts';
import { SetupBroken } from '../../context.ts';

/**
 * Adds to a failed start that a container which is not ready runs a script with CRLF. Its log says
 * only "No such file or directory" about a file that exists.
 */
export function withScriptCause(
  error: SetupBroken,
  objects: readonly KubeObject[],
  pods: readonly PodState[],
): SetupBroken {
  const script = crlfScripts(objects).find(({ workload, container }) =>
    pods.some(
      (pod) =>
        workloadOf(pod) === workload &&
        pod.containers.some(({ name, ready }) => name === container && !ready),
    ),
  );
  if (script === undefined) return error;
  return new SetupBroken(`${error.message}; ${script.problem}`, {
    ...error,
    cause: error.cause,
    symptoms: [{ kind: 'crlf-script', script: script.name }, ...error.symptoms],
  });
}
