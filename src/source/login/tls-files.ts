import { secretValueOf, withSecret } from '../../kube/secret.ts';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { SetupPlan } from '../../model/plan.ts';
import { readTextOrNull } from '../../platform/files.ts';
import { type KeyPair, tlsIdentity } from '../../redis/tls.ts';

/** Our own Secret that gives the app and the observer the CA and a client certificate. */
const secretName = 'rkc-redis-tls';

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
  return withSecret(objects, secretName, [
    { variable: 'REDIS_TLS_CA', key: 'ca.crt', value: ca },
    ...(client === null
      ? []
      : [
          { variable: 'REDIS_TLS_CERT', key: 'tls.crt', value: client.certificate },
          { variable: 'REDIS_TLS_KEY', key: 'tls.key', value: client.key },
        ]),
  ]);
}
