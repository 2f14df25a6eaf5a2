/** Finds the login that an upgrade introduces: the one that a fresh install accepted, or the only one. */

import { UsageError } from '../../../model/errors.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Plan, SetupPlan } from '../../../model/plan.ts';
import { asksForPassword } from '../../../model/server-facts.ts';
import { type Candidates, candidatesOf } from '../../../source/login/candidates.ts';
import type { Credentials } from '../../../source/login/credentials.ts';
import { markedPart, serversIn } from '../../../source/parts/redis-service.ts';
import { serversOf } from '../../../source/server/server.ts';

type FoundLogin = NonNullable<SetupPlan['foundLogin']>;

/** What the pods of the servers and the Sentinels are given. */
export function loginCandidates(objects: readonly KubeObject[]): Candidates {
  const sentinels = objects.filter((object) => markedPart(object) === 'sentinel');
  return candidatesOf(objects, [...serversIn(objects), ...sentinels]);
}

/** A login by its places, because stand-ins and charts draw other values in each run. */
export function placesOfLogin(
  found: Omit<Credentials, 'tls'>,
  { passwords }: Candidates,
): FoundLogin {
  const placeOf = (password: string | null): FoundLogin['servers'] => {
    const candidate = passwords.find(({ value }) => value === password);
    if (!candidate) return null;
    const { place } = candidate;
    return { place, index: passwords.filter((one) => one.place === place).indexOf(candidate) };
  };
  const { user, password, sentinelPassword, sentinelUser } = found;
  return {
    user,
    servers: placeOf(password),
    sentinels: placeOf(sentinelPassword),
    ...(sentinelUser && { sentinelUser }),
  };
}

/** @throws UsageError if the new Sentinels took another user, because our pods could not ask them */
export function refuseChangedSentinelUser({ faults }: Plan, first: Credentials): void {
  const next = faults.toLogin?.foundLogin;
  const hasOwnLogin = next !== undefined && (next.sentinels !== null || next.sentinelUser);
  if (!hasOwnLogin || next.sentinelUser === first.sentinelUser) return;
  throw new UsageError(
    `fault upgrade cannot follow the Sentinels from user ${first.sentinelUser ?? 'default'} to user ${next.sentinelUser ?? 'default'}; give both set-ups the same one`,
  );
}

interface NextSetup {
  /** What the plan names for it. */
  readonly given: Credentials;
  readonly objects: readonly KubeObject[];
  /** The objects of the first set-up. */
  readonly before: readonly KubeObject[];
}

/** The password that all new servers require, if the old ones had none and the manifests have just one. */
function onlyNewPassword(
  before: readonly KubeObject[],
  objects: readonly KubeObject[],
): string | null {
  if (loginCandidates(before).passwords.length > 0) return null;
  const [only, other] = loginCandidates(objects).passwords;
  const servers = serversOf(objects).filter(
    ({ kind, workload }) => kind === 'data' && markedPart(workload) === 'redis',
  );
  const isRequired = servers.length > 0 && servers.every((one) => asksForPassword(one.login()));
  return only && !other && isRequired ? only.value : null;
}

/**
 * Adds to the credentials after an upgrade the passwords that the first set-up does without.
 * @throws UsageError for a password that exists only once the new set-up runs
 */
export function withAddedLogin(
  { faults: { toLogin } }: Plan,
  followed: Credentials,
  { given, objects, before }: NextSetup,
): Credentials {
  if (!toLogin)
    return { ...followed, password: followed.password ?? onlyNewPassword(before, objects) };
  const { user = null, servers = null, sentinels = null } = toLogin.foundLogin ?? {};
  const valueAt = (where: FoundLogin['servers']): string | null => {
    if (where === null) return null;
    const there = loginCandidates(objects).passwords.filter(({ place }) => place === where.place);
    const value = there[where.index]?.value;
    if (value !== undefined) return value;
    throw new UsageError(
      `fault upgrade cannot follow the new password from ${where.place}, because the manifests do not have its value`,
    );
  };
  return {
    ...followed,
    ...(followed.password === null && {
      user: given.user ?? user,
      password: given.password ?? valueAt(servers),
    }),
    sentinelPassword: followed.sentinelPassword ?? given.sentinelPassword ?? valueAt(sentinels),
  };
}
