import { secretValueOf, withSecret } from '../../kube/secret.ts';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { SetupPlan } from '../../model/plan.ts';

/** Our own Secret that gives the app and the observer the servers' password. */
const secretName = 'rkc-redis-auth';

/**
 * The servers' password, from the place that `--auth` names: an environment variable of this
 * process or a Secret of the manifests. Null without `--auth`. It never gets into a log, a report
 * or an argument list.
 * @throws UsageError when it is not there
 */
export function passwordOf(
  auth: SetupPlan['auth'],
  objects: readonly KubeObject[],
  env: NodeJS.ProcessEnv,
  flag = '--auth',
): string | null {
  if (auth === null) return null;
  if (auth.kind === 'env') {
    const value = env[auth.variable];
    if (value) return value;
    throw new UsageError(
      `${flag} env:${auth.variable}: the environment variable is empty or not set`,
    );
  }
  return secretValueOf(objects, auth, flag);
}

/** The user and password for the servers, and the Sentinels' password where it differs. */
export interface Passwords {
  readonly user: string | null;
  readonly password: string | null;
  readonly sentinelPassword: string | null;
}

/**
 * The variables with which our pods follow an upgrade (pod/logins.ts). Where the servers had no
 * password, the new login is the only one from the start, so that a probe's image has it too.
 */
export function nextLoginVariables(
  now: Passwords,
  next: Passwords,
): Readonly<Record<string, string>> {
  const { user, password, sentinelPassword } = next;
  const ofServers = (value: string): Record<string, string> =>
    now.password === null
      ? { REDIS_PASSWORD: value, ...(user && { REDIS_USERNAME: user, REDIS_USER_IS_NEW: 'yes' }) }
      : { REDIS_NEXT_PASSWORD: value };
  return {
    ...(password && password !== now.password && ofServers(password)),
    ...(sentinelPassword &&
      sentinelPassword !== now.sentinelPassword && { SENTINEL_NEXT_PASSWORD: sentinelPassword }),
  };
}

/** Passes our own pods the login that an upgrade introduces. */
export function withNextPassword(
  objects: readonly KubeObject[],
  now: Passwords,
  next: Passwords,
): KubeObject[] {
  const variables = Object.entries(nextLoginVariables(now, next));
  const held = variables
    .filter(([variable]) => variable.endsWith('PASSWORD'))
    .map(([variable, value]) => {
      const key = variable.startsWith('SENTINEL') ? 'sentinel-password' : 'password';
      return { variable, key, value };
    });
  const plain = variables.flatMap(([name, value]) =>
    name.endsWith('PASSWORD') ? [] : { name, value },
  );
  return withSecret(objects, `${secretName}-next`, held, plain);
}

/** Passes the passwords, if any, to our own pods through a Secret. */
export function withPassword(
  objects: readonly KubeObject[],
  { user, password, sentinelPassword }: Passwords,
): KubeObject[] {
  const held = [
    { variable: 'REDIS_PASSWORD', key: 'password', value: password },
    { variable: 'SENTINEL_PASSWORD', key: 'sentinel-password', value: sentinelPassword },
  ].flatMap(({ value, ...place }) => (value === null ? [] : [{ ...place, value }]));
  const login = user === null ? [] : [{ name: 'REDIS_USERNAME', value: user }];
  return withSecret(objects, secretName, held, login);
}
