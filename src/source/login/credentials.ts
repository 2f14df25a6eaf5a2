/** Reads the password and the certificates that the plan names, and gives them to our pods. */

import { secretValueOf, withSecret } from '../../kube/secret.ts';
import { shippedSecret, shippedTls } from '../../kube/shipped.ts';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isShipped, type SetupPlan } from '../../model/plan.ts';
import { readTextOrNull } from '../../platform/files.ts';
import { type KeyPair, tlsIdentity } from '../../redis/tls.ts';
import { mountedFiles } from '../server/texts.ts';

/** What we need to log in to the servers. */
export interface Credentials extends Passwords {
  /** Null when the servers do not use TLS. */
  readonly tls: TlsFiles | null;
}

/** What no flag says and the running set-up may. */
export interface OpenQuestions {
  readonly password: boolean;
  readonly user: boolean;
  readonly ca: boolean;
}

/**
 * The credentials from where the plan says; those of the shipped manifests are known.
 * @throws UsageError when they are not there
 */
export async function credentialsOf(
  setup: SetupPlan,
  userObjects: readonly KubeObject[],
): Promise<Credentials> {
  const shipped = isShipped(setup);
  const topology = setup.topology ?? 'cluster';
  const auth = setup.auth ?? (shipped ? shippedSecret(topology) : null);
  const password = passwordOf(auth, userObjects, process.env);
  if (shipped && (setup.tls ?? null) !== null) {
    throw new UsageError(
      '--tls is for manifests of your own; for the shipped cluster with TLS and generated certificates, use --topology cluster-tls',
    );
  }
  const tls = await tlsFilesOf(shipped ? shippedTls(topology) : setup, userObjects);
  const sentinelAuth = setup.sentinelAuth ?? null;
  if (shipped && sentinelAuth !== null) {
    throw new UsageError(
      '--sentinel-auth is for manifests of your own; the shipped Sentinels have the password of their servers (--auth)',
    );
  }
  const sentinelPassword = passwordOf(sentinelAuth, userObjects, process.env, '--sentinel-auth');
  return { user: setup.authUser ?? null, password, sentinelPassword, tls };
}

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

/** The user and password for the servers, and those for the Sentinels where they differ. */
export interface Passwords {
  readonly user: string | null;
  readonly password: string | null;
  readonly sentinelPassword: string | null;
  /** Left out for the default user. */
  readonly sentinelUser?: string | undefined;
}

/** The arguments of AUTH that come before a password. */
export function userWords(user: string | null | undefined): readonly string[] {
  return user ? [user] : [];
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
  { user, password, sentinelPassword, sentinelUser }: Passwords,
): KubeObject[] {
  const held = [
    { variable: 'REDIS_PASSWORD', key: 'password', value: password },
    { variable: 'SENTINEL_PASSWORD', key: 'sentinel-password', value: sentinelPassword },
  ].flatMap(({ value, ...place }) => (value === null ? [] : [{ ...place, value }]));
  const users = [
    { name: 'REDIS_USERNAME', value: user },
    { name: 'SENTINEL_USERNAME', value: sentinelUser },
  ].flatMap(({ name, value }) => (value ? [{ name, value }] : []));
  return withSecret(objects, secretName, held, users);
}

/** Our own Secret that gives the app and the observer the CA and a client certificate. */
const tlsSecretName = 'rkc-redis-tls';

/** What our own pods need for TLS, in PEM. */
export interface TlsFiles {
  readonly ca: string;
  /** Null when the servers ask for no client certificate. */
  readonly client: KeyPair | null;
}

/**
 * The certificates that `--tls` and `--tls-client` name, from files or from the manifests' Secrets;
 * null without `--tls`. The key never gets into a log, a report or an argument list.
 * @throws UsageError when one is missing or is not PEM
 */
export async function tlsFilesOf(
  { tls = null, tlsClient = null }: Pick<SetupPlan, 'tls' | 'tlsClient'>,
  objects: readonly KubeObject[],
): Promise<TlsFiles | null> {
  if (tls === null) return null;
  if (tls.kind === 'auto') {
    throw new UsageError(
      '--tls: found no ca.crt in a Secret of the manifests that the servers mount (on a running set-up only Secrets that you name are read); pass the CA certificate with --tls secret:NAME/KEY or --tls file:PATH',
    );
  }
  const ca =
    tls.kind === 'secret' ? secretValueOf(objects, tls, '--tls') : await read(tls.path, '--tls');
  const part = async (which: 'certificate' | 'key', source: NonNullable<typeof tlsClient>) =>
    source.kind === 'secret'
      ? secretValueOf(objects, { name: source.name, key: source[which] }, '--tls-client')
      : read(source[which], '--tls-client');
  const client =
    tlsClient === null
      ? null
      : { certificate: await part('certificate', tlsClient), key: await part('key', tlsClient) };
  tlsIdentity(ca, client);
  return { ca, client };
}

async function read(path: string, flag: string): Promise<string> {
  const text = await readTextOrNull(path);
  if (text) return text;
  throw new UsageError(`${flag}: ${path} ${text === null ? 'does not exist' : 'is empty'}`);
}

/** Gives our own pods the TLS files through a Secret; with null they stay as they are. */
export function withTls(objects: readonly KubeObject[], files: TlsFiles | null): KubeObject[] {
  if (files === null) return [...objects];
  const { ca, client } = files;
  return withSecret(objects, tlsSecretName, [
    { variable: 'REDIS_TLS_CA', key: 'ca.crt', value: ca },
    ...(client === null
      ? []
      : [
          { variable: 'REDIS_TLS_CERT', key: 'tls.crt', value: client.certificate },
          { variable: 'REDIS_TLS_KEY', key: 'tls.key', value: client.key },
        ]),
  ]);
}

/** The Secret and key of a CA that the server's pods mount; null when they mount none. */
export function mountedCa(
  objects: readonly KubeObject[],
  server: KubeObject,
): { readonly name: string; readonly key: string } | null {
  for (const {
    origin: { object },
    key,
  } of mountedFiles(objects, server)) {
    if (object.kind === 'Secret' && /^ca\b.*\.(crt|pem)$/.test(key)) {
      return { name: object.metadata.name, key };
    }
  }
  return null;
}

/**
 * Resolves `--tls` without a source to the CA that the servers mount; it stays as it is where they
 * mount none. A private key is never taken without being named (`--tls-client`).
 */
export function withMountedCa(
  setup: SetupPlan,
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
): SetupPlan {
  if (setup.tls?.kind !== 'auto') return setup;
  const [ca] = servers.flatMap((server) => mountedCa(objects, server) ?? []);
  return ca ? { ...setup, tls: { kind: 'secret', ...ca } } : setup;
}
