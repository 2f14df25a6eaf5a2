/** What cert-manager would put into the Secret of a Certificate, from one test CA. */

import { isIPv4 } from 'node:net';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import {
  type Authority,
  createAuthority,
  issueServingCertificate,
} from '../../platform/certificates.ts';

type Files = Readonly<Record<'ca.crt' | 'tls.crt' | 'tls.key', string>>;

/** A run prepares its set-up several times, and each time must come to the same files. */
const issued = new Map<string, Files>();
let authority: Authority | undefined;

export function certificateFiles({ spec }: KubeObject): Files {
  const { secretName, commonName, dnsNames, ipAddresses, usages, isCA } = asMap(spec);
  authority ??= createAuthority('redis-k8s-chaos test CA');
  const { ca, privateKey } = authority;
  if (isCA === true) {
    const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
    return { 'ca.crt': ca, 'tls.crt': ca, 'tls.key': key };
  }
  const hosts = asList(dnsNames).map(String);
  const names = [...new Set([String(commonName ?? hosts[0] ?? secretName), ...hosts])];
  const ips = asList(ipAddresses).map(String).filter(isIPv4);
  // A replica cannot log in with a certificate that is only for servers, here as in production.
  const peers = asList(usages).includes('client auth') || !asList(usages).includes('server auth');
  const id = JSON.stringify([secretName, names, ips, peers]);
  const known = issued.get(id);
  if (known) return known;
  const { certificate, key } = issueServingCertificate(names, ips, { authority, peers });
  const files = { 'ca.crt': ca, 'tls.crt': certificate, 'tls.key': key };
  issued.set(id, files);
  return files;
}
