import { withoutSidecars } from '../../../kube/no-sidecars.ts';
import { observerManifests } from '../../../kube/shipped.ts';
import { asMap, changeAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { type Credentials, withPassword, withTls } from '../../../source/login/credentials.ts';
import { withPartLabel } from '../../../source/parts/part.ts';
import type { Access } from '../../../source/setup.ts';
import { withAccess } from './access.ts';
import { standalonePod } from './existing-names.ts';

/**
 * Everything that we add to the servers, with the credentials that it needs: the app or the way to
 * the user's app, and the observer (with `alone`, for the user's cluster, its pod without a Service).
 */
export async function harnessObjects(
  app: readonly KubeObject[],
  credentials: Credentials,
  access: Access,
  { alone, withData }: { readonly alone: boolean; readonly withData: boolean },
): Promise<KubeObject[]> {
  const manifests = withoutDuplicates(await observerManifests(), app);
  const placed = alone ? manifests.flatMap(standalonePod).map(withoutNodeAffinity) : manifests;
  const observer = withData ? placed.map(withTimeToRemoveData) : placed;
  const ours = withAccess(
    [...withPartLabel(app, 'app'), ...withPartLabel(observer, 'observer')],
    access,
  );
  return withTls(withPassword(ours, credentials), credentials.tls).map(withoutSidecars);
}

/** Less than the minute that the provider waits for a pod to go. */
const removeDataSeconds = 45;

/** After an interruption the observer's own pod deletes the data set, and exits when that is done. */
function withTimeToRemoveData(object: KubeObject): KubeObject {
  if (object.kind !== 'Pod') return object;
  const spec = { ...asMap(object.spec), terminationGracePeriodSeconds: removeDataSeconds };
  return { ...object, spec };
}

/** Managed clusters such as GKE Autopilot refuse an affinity for the control plane's label. */
function withoutNodeAffinity(object: KubeObject): KubeObject {
  if (object.kind !== 'Pod') return object;
  return changeAt(object, ['spec', 'affinity'], (affinity) => {
    const { nodeAffinity: _, ...others } = asMap(affinity);
    return others;
  }) as KubeObject;
}

function withoutDuplicates(
  objects: readonly KubeObject[],
  present: readonly KubeObject[],
): KubeObject[] {
  const name = (object: KubeObject) => `${object.kind}/${object.metadata.name}`;
  const names = new Set(present.map(name));
  return objects.filter((object) => !names.has(name(object)));
}
