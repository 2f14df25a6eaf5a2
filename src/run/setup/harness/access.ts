import { randomBytes } from 'node:crypto';
import { textsByKey } from '../../../kube/resolved/objects.ts';
import { containersOf } from '../../../kube/resolved/pod.ts';
import { textOf } from '../../../kube/resolved/value.ts';
import { withSecret } from '../../../kube/secret.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { ProviderPlan } from '../../../model/plan.ts';
import { markedPart } from '../../../source/parts/redis-service.ts';
import type { Access } from '../../../source/setup.ts';
import { mayExpose } from './exposure.ts';

const secretName = 'rkc-token';
const observerKey = 'observer-token';

export function newAccess(
  runId: string,
  shipped: boolean,
  userObjects: readonly KubeObject[],
  provider: ProviderPlan,
): Access {
  const services = dialableServices(userObjects);
  const isOpen = mayExpose(provider, 'app');
  const page = shipped ? (isOpen ? 'public' : 'token') : 'none';
  return { token: newToken(), observerToken: newToken(), runId, page, services };
}

/** An ExternalName may lead out of the run. */
export function dialableServices(userObjects: readonly KubeObject[]): readonly string[] {
  return userObjects
    .filter(({ kind, spec }) => kind === 'Service' && asMap(spec).type !== 'ExternalName')
    .map(({ metadata }) => metadata.name);
}

/** Not derived from the seed or the run's id, because those are printed. */
function newToken(): string {
  return randomBytes(24).toString('hex');
}

/** Whether these objects have the built-in app of an earlier run, whose page needs that run's token. */
export function hasClosedPage(objects: readonly KubeObject[]): boolean {
  return objects
    .filter(({ kind, metadata }) => kind === 'Deployment' && metadata.name === 'hit-counter')
    .flatMap((object) => containersOf(objects, object))
    .flatMap(({ variables }) => variables.get('RKC_PAGE') ?? [])
    .some(({ value }) => textOf(value) !== 'public');
}

/**
 * Gives our own pods their tokens through a Secret, and their limits as plain variables. The observer
 * has the apps' token too, which it does not accept, because generators are copies of its pod.
 */
export function withAccess(objects: readonly KubeObject[], access: Access): KubeObject[] {
  const ofApps = { variable: 'RKC_TOKEN', key: 'token', value: access.token };
  const both = [
    ofApps,
    { variable: 'RKC_OBSERVER_TOKEN', key: observerKey, value: access.observerToken },
  ];
  const limits = [
    { name: 'RKC_RUN_ID', value: access.runId },
    { name: 'RKC_PAGE', value: access.page },
    { name: 'RKC_SERVICES', value: access.services.join(',') },
  ];
  const secret = withSecret([], secretName, both);
  const others = objects.flatMap((object) => {
    const held = markedPart(object) === 'observer' ? both : [ofApps];
    return withSecret([object], secretName, held, limits).slice(1);
  });
  return [...secret, ...others];
}

/** The token that the observer among the run's applied objects accepts. */
export function observerTokenIn(applied: readonly KubeObject[]): string {
  const [token] = applied
    // Beside an existing set-up the name ends with the run's id.
    .filter(({ kind, metadata }) => kind === 'Secret' && metadata.name.startsWith(secretName))
    .flatMap((secret) => textsByKey(secret).get(observerKey) ?? []);
  if (token === undefined) throw new InfrastructureError(`the set-up has no Secret ${secretName}`);
  return token;
}
