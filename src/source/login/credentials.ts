import { shippedSecret, shippedTls } from '../../kube/shipped.ts';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isShipped, type SetupPlan } from '../../model/plan.ts';
import { type Passwords, passwordOf } from './password.ts';
import { type TlsFiles, tlsFilesOf } from './tls-files.ts';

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
