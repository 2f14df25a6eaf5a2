import { fieldManager } from '../../../kube/client/apply.ts';
import type { KubeConnection } from '../../../kube/client/connection.ts';
import { KubeApiError } from '../../../kube/client/errors.ts';
import { knownResource } from '../../../kube/client/read.ts';
import { resourcePath } from '../../../kube/client/resource.ts';
import { podTemplatePath } from '../../../kube/pod-template.ts';
import { withoutRepeatedVariables } from '../../../kube/repeated-variables.ts';
import { asList, asMap, type JsonMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { systemClock } from '../../../platform/clock.ts';

/** What admission says of a pod. `unknown`: the request failed for another reason, such as rights. */
export type Answer =
  | { readonly kind: 'admitted'; readonly pod: JsonMap }
  | { readonly kind: 'refused'; readonly words: string }
  | { readonly kind: 'unknown' };

/** A new namespace gets its ServiceAccount, and a new quota its status, a moment later. */
const notYet = /serviceaccount "[^"]*" not found|status unknown for quota/;
const notYetAttempts = 20;
const notYetPauseMs = 250;
const byAdmission = /is forbidden|denied (the )?request/;
const byRights = /cannot \w+ resource/;

/** Creates one pod of this object in a dry run, which needs only the rights that the observer does. */
export async function dryRunPod(
  connection: KubeConnection,
  namespace: string,
  object: KubeObject,
  signal: AbortSignal,
): Promise<Answer> {
  const pod = podOf(withoutRepeatedVariables(object), namespace);
  const request = {
    method: 'PATCH',
    path: resourcePath(knownResource('Pod'), namespace, pod.metadata.name),
    query: { fieldManager, dryRun: 'All' },
    body: pod,
    contentType: 'application/apply-patch+yaml',
    what: `ask whether the pods of ${object.kind} ${object.metadata.name} are admitted`,
  } as const;
  for (let attempt = 0; attempt < notYetAttempts; attempt++) {
    try {
      const text = await connection.sendPersistently(request, signal);
      return { kind: 'admitted', pod: asMap(JSON.parse(text)) };
    } catch (error) {
      if (!(error instanceof KubeApiError)) throw error;
      const { status, detail } = error;
      if (!notYet.test(detail)) {
        const isRefusal = status < 500 && byAdmission.test(detail) && !byRights.test(detail);
        if (!isRefusal) break;
        return { kind: 'refused', words: detail.replace(/^pods "[^"]*" is forbidden: /, '') };
      }
    }
    await systemClock.sleep(notYetPauseMs, signal);
  }
  return { kind: 'unknown' };
}

/** The pod as its controller would create it, but for its ServiceAccount, which may not exist yet. */
function podOf(object: KubeObject, namespace: string): KubeObject {
  const template = asMap(valueAt(object, podTemplatePath(object) ?? []));
  const { serviceAccountName: _, ...spec } = asMap(template.spec);
  const name = `${object.metadata.name}-dry-run`;
  const claims = asList(asMap(object.spec).volumeClaimTemplates).map((claim) => {
    const volume = valueAt(claim, ['metadata', 'name']);
    return { name: volume, persistentVolumeClaim: { claimName: `${volume}-${name}` } };
  });
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...asMap(template.metadata), name, namespace },
    spec: { ...spec, volumes: [...asList(spec.volumes), ...claims] },
  };
}
