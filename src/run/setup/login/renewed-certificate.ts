import { X509Certificate } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { TlsFiles } from '../../../source/login/credentials.ts';

/**
 * Whether our pods can keep their certificates through an upgrade. Servers that accept a renewed
 * client certificate also accept the old one, if the same CA signed both.
 */
export function keepsTlsAccess(old: TlsFiles | null, next: TlsFiles | null): boolean {
  if (isDeepStrictEqual(old, next)) return true;
  if (!old?.client || !next?.client || old.ca !== next.ca) return false;
  const clients = [old.client, next.client].map((one) => new X509Certificate(one.certificate));
  const authorities = old.ca.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  return (authorities ?? []).some((pem) =>
    clients.every((client) => client.verify(new X509Certificate(pem).publicKey)),
  );
}
