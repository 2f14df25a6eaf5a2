import { randomBytes } from 'node:crypto';
import { asList, asMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube-object.ts';
import type { ProviderPlan } from '../../../model/plan.ts';
import { mayExpose } from './exposure.ts';
import { withSecret } from './secret.ts';

/** Access control for the observer and the built-in app. */
export interface Access {
  readonly token: string;
  readonly runId: string;
  /** Who may request `GET /`. It is `none` where the key `hits` may be the user's. */
  readonly page: 'public' | 'token' | 'none';
  /** The names of the Services to which the observer may connect. */
  readonly services: readonly string[];
}

export function newAccess(
  runId: string,
  shipped: boolean,
  userObjects: readonly KubeObject[],
  provider: ProviderPlan,
): Access {
  const services = userObjects
    .filter(({ kind, spec }) => kind === 'Service' && asMap(spec).type !== 'ExternalName')
    .map(({ metadata }) => metadata.name);
  const isOpen = mayExpose(provider, 'app');
  const page = shipped ? (isOpen ? 'public' : 'token') : 'none';
  // Not derived from the seed or the run's id, because those are printed.
  return { token: randomBytes(24).toString('hex'), runId, page, services };
}

/** Whether these objects have the built-in app of an earlier run, whose page needs that run's token. */
export function hasClosedPage(objects: readonly KubeObject[]): boolean {
  return objects
    .filter(({ kind, metadata }) => kind === 'Deployment' && metadata.name === 'hit-counter')
    .flatMap((object) => asList(valueAt(object, ['spec', 'template', 'spec', 'containers'])))
    .flatMap((container) => asList(asMap(container).env).map(asMap))
    .some(({ name, value }) => name === 'RKC_PAGE' && value !== 'public');
}

/** Gives our own pods the token through a Secret, and their limits as plain variables. */
export function withAccess(objects: readonly KubeObject[], access: Access): KubeObject[] {
  return withSecret(
    objects,
    'rkc-token',
    [{ variable: 'RKC_TOKEN', key: 'token', value: access.token }],
    [
      { name: 'RKC_RUN_ID', value: access.runId },
      { name: 'RKC_PAGE', value: access.page },
      { name: 'RKC_SERVICES', value: access.services.join(',') },
    ],
  );
}
