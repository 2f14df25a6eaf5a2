import { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext } from 'node:tls';
import { describeError, UsageError } from '../model/errors.ts';

/** A client certificate and its private key, in PEM. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

/** The CAs that we trust and our own certificate, parsed once for all connections. */
export interface TlsIdentity {
  readonly context: SecureContext;
}

/**
 * Creates the identity from the CA that signed the servers' certificates (PEM, one or several) and
 * our own certificate, where the servers ask for one. No other CA is trusted.
 * @throws UsageError when one of them is not PEM, or the key does not belong to the certificate
 */
export function tlsIdentity(ca: string, client: KeyPair | null): TlsIdentity {
  const own = client === null ? {} : { cert: client.certificate, key: client.key };
  // OpenSSL silently accepts a text without any certificate, and then no server would be trusted.
  readable('the CA', () => new X509Certificate(ca));
  readable('our certificate', () => createSecureContext(own));
  return { context: createSecureContext({ ca, ...own }) };
}

function readable(name: string, read: () => unknown): void {
  try {
    read();
  } catch (error) {
    throw new UsageError(`${name} for TLS cannot be read: ${describeError(error)}`);
  }
}

/** Explains an error between a TLS client and a server; null when TLS is not to blame. */
export function tlsProblemOf(errorClass: string): string | null {
  return troubles.find(([pattern]) => pattern.test(errorClass))?.[1] ?? null;
}

/**
 * By the codes of Node and OpenSSL: first our trouble with the servers' certificate, then theirs
 * with ours.
 */
const troubles: readonly (readonly [RegExp, string])[] = [
  [
    /^ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED$/,
    'the servers ask for a client certificate, and the run has none; say where it is: --tls-client secret:NAME or --tls-client file:CERTIFICATE,KEY',
  ],
  [
    /ALERT_HANDSHAKE_FAILURE$/,
    'the servers end the handshake: with TLS 1.2 or older that means that the client has no certificate (--tls-client), or that no cipher fits',
  ],
  [
    /ALERT_CERTIFICATE_EXPIRED$/,
    'the client certificate of --tls-client has expired: create a new one',
  ],
  [
    /ALERT_(UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE_UNKNOWN|UNSUPPORTED_CERTIFICATE|DECRYPT_ERROR)$/,
    'the servers do not accept the client certificate of --tls-client: it is not signed by their tls-ca-cert-file',
  ],
  [
    /^CERT_HAS_EXPIRED$/,
    "the servers' certificate, or the CA of --tls, has expired: create a new one",
  ],
  [
    /^CERT_NOT_YET_VALID$/,
    "the servers' certificate, or the CA of --tls, is not valid yet: check the clocks",
  ],
  [
    /^(SELF_SIGNED_CERT_IN_CHAIN|DEPTH_ZERO_SELF_SIGNED_CERT|UNABLE_TO_.*|CERT_.*|INVALID_CA)$/,
    "the servers' certificate is not signed by the CA of --tls; give the one of their tls-ca-cert-file",
  ],
  [
    /^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$/,
    'the servers do not speak TLS on this port; leave --tls out',
  ],
  [/^ERR_SSL_/, 'the servers and this client have no TLS version or cipher in common'],
];
