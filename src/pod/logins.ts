import type { ConnectionOptions } from '../redis/connection.ts';
import { type TlsIdentity, tlsIdentity } from '../redis/tls.ts';
import type { Environment } from './environment.ts';

/** The credentials for a server, and whether it uses TLS. Without a password no AUTH is sent. */
export type Login = Pick<
  ConnectionOptions,
  'username' | 'password' | 'nextPassword' | 'tls' | 'borrowed'
>;

/** Data servers and Sentinels may have different credentials. */
export interface Logins {
  readonly data: Login;
  readonly sentinel: Login;
}

/**
 * Reads the credentials from the environment. `REDIS_USERNAME` and `REDIS_PASSWORD` are for data
 * servers; `SENTINEL_USERNAME` and `SENTINEL_PASSWORD` are for Sentinels, which otherwise get the
 * same as the data servers: one without a password accepts everybody, also where the servers have
 * users that it does not know. With `REDIS_TLS_CA`
 * (PEM) both use TLS; `REDIS_TLS_CERT` and `REDIS_TLS_KEY` (PEM) are for servers that ask for a
 * client certificate. `REDIS_NEXT_PASSWORD` and `SENTINEL_NEXT_PASSWORD` are those after an upgrade.
 * `REDIS_USER_IS_NEW` says that until the upgrade the servers lack the user and let everybody in.
 */
export function loginsOf(env: Environment): Logins {
  const tls = tlsOf(env);
  const login = (username?: string, password?: string, nextPassword?: string): Login => ({
    username: username || null,
    password: password || null,
    ...(nextPassword && { nextPassword }),
    tls,
  });
  const data = {
    ...login(env.REDIS_USERNAME, env.REDIS_PASSWORD, env.REDIS_NEXT_PASSWORD),
    ...(env.REDIS_USER_IS_NEW && { borrowed: true }),
  };
  // Sentinels that get their first own password had the servers' password, or none.
  const shared = env.SENTINEL_NEXT_PASSWORD
    ? login(undefined, env.SENTINEL_NEXT_PASSWORD, env.REDIS_PASSWORD)
    : data;
  const own = env.SENTINEL_PASSWORD !== undefined;
  const sentinel = own
    ? login(env.SENTINEL_USERNAME, env.SENTINEL_PASSWORD, env.SENTINEL_NEXT_PASSWORD)
    : { ...shared, borrowed: true };
  return { data, sentinel };
}

/** The same without the password, to see what the server tells unauthenticated clients. */
export function withoutPassword({ tls }: Login): Login {
  return { password: null, tls: tls ?? null };
}

function tlsOf(env: Environment): TlsIdentity | null {
  const { REDIS_TLS_CA: ca, REDIS_TLS_CERT: certificate, REDIS_TLS_KEY: key } = env;
  if (!ca) return null;
  return tlsIdentity(ca, certificate && key ? { certificate, key } : null);
}
