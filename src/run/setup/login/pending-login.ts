import type { KubeObject } from '../../../model/kube-object.ts';
import { isShipped, type Plan, type SetupPlan } from '../../../model/plan.ts';
import type { Credentials, OpenQuestions } from '../harness/credentials.ts';
import { mountedCa } from '../servers/mounted-tls.ts';
import { aclUsers, candidatesOf, secretTexts } from './candidates.ts';
import { secretReferences } from './secret-references.ts';

/**
 * What to find out once the servers run; null when the credentials are final. Those of a chart
 * never are, because its installation generates other values than our rendering.
 */
export function openQuestions(
  setup: SetupPlan,
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
): OpenQuestions | null {
  if (isShipped(setup) || setup.existing) return null;
  const references = servers.flatMap(secretReferences);
  const isCreatedLater = references.some(
    ({ name }) => !objects.some((one) => one.kind === 'Secret' && one.metadata.name === name),
  );
  const password =
    setup.auth === null && (isCreatedLater || candidatesOf(objects, servers).passwords.length > 0);
  const user =
    (setup.authUser ?? null) === null &&
    (password ||
      (setup.auth !== null && servers.some((server) => aclUsers(objects, server).length > 0)));
  const ca =
    (setup.tls ?? null) === null &&
    (isCreatedLater || servers.some((server) => mountedCa(objects, server) !== null));
  const mayBeGenerated = setup.chart !== null && references.length > 0;
  return password || user || ca || mayBeGenerated ? { password, user, ca } : null;
}

/**
 * The credentials after an upgrade: what the new manifests have where the first have the present
 * ones. A value that is not in the first was generated at the installation, and stays.
 * @returns them, and the plan that names the passwords' Secrets
 */
export function upgradedCredentials(
  plan: Plan,
  credentials: Credentials,
  first: readonly KubeObject[],
  next: readonly KubeObject[],
): { readonly plan: Plan; readonly credentials: Credentials } {
  const placeOf = (value: string | null) => secretTexts(first).find((one) => one.value === value);
  const follow = (value: string | null) => {
    const place = placeOf(value);
    const found = secretTexts(next).find(
      ({ name, key, index }) => name === place?.name && key === place.key && index === place.index,
    );
    return found?.value ?? value;
  };
  const sourceOf = (value: string | null) => {
    const place = placeOf(value);
    return place ? ({ kind: 'secret', name: place.name, key: place.key } as const) : null;
  };
  const { user, password, sentinelPassword, tls } = credentials;
  const sources = { auth: sourceOf(password), sentinelAuth: sourceOf(sentinelPassword) };
  return {
    plan: { ...plan, setup: { ...plan.setup, ...sources } },
    credentials: {
      user,
      password: follow(password),
      sentinelPassword: follow(sentinelPassword),
      tls: tls && { ...tls, ca: follow(tls.ca) ?? tls.ca },
    },
  };
}
