import { randomBytes } from 'node:crypto';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube-object.ts';
import { withSecret } from './secret.ts';

/** Access control for the observer and the built-in app. */
export interface Access {
  readonly token: string;
  readonly runId: string;
  /** Whether the key `hits` is ours, so that `GET /` may count it for a browser. */
  readonly publicPage: boolean;
  /** The names of the Services to which the observer may connect. */
  readonly services: readonly string[];
}

export function newAccess(
  runId: string,
  shipped: boolean,
  userObjects: readonly KubeObject[],
): Access {
  const services = userObjects
    .filter(({ kind, spec }) => kind === 'Service' && asMap(spec).type !== 'ExternalName')
    .map(({ metadata }) => metadata.name);
  // Not derived from the seed or the run's id, because those are printed.
  return { token: randomBytes(24).toString('hex'), runId, publicPage: shipped, services };
}

/** Gives our own pods the token through a Secret, and their limits as plain variables. */
export function withAccess(objects: readonly KubeObject[], access: Access): KubeObject[] {
  return withSecret(
    objects,
    'rkc-token',
    [{ variable: 'RKC_TOKEN', key: 'token', value: access.token }],
    [
      { name: 'RKC_RUN_ID', value: access.runId },
      { name: 'RKC_PAGE', value: access.publicPage ? 'public' : 'none' },
      { name: 'RKC_SERVICES', value: access.services.join(',') },
    ],
  );
}
