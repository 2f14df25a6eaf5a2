/** How to get into a server, from what its own pod names. Pure. */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { containersOf } from '../kube/resolved/pod.ts';
import { asList, asMap, changeAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { TlsIdentity } from '../redis/tls.ts';
import { aclUsers, candidatesOf } from '../source/login/candidates.ts';
import type { Passwords } from '../source/login/credentials.ts';
import { likelyNumber } from '../source/server/likely.ts';
import { type Server, serverIn } from '../source/server/server.ts';

export interface Login {
  /** Null for the default user. */
  readonly user: string | null;
  readonly password: string;
}

export interface Access {
  /** In the order in which to try them; null is plain TCP. */
  readonly transports: readonly (TlsIdentity | null)[];
  readonly logins: readonly Login[];
}

/** Each refused login is an entry in the server's ACL LOG. */
const maxLogins = 8;

export function accessTo(
  objects: readonly KubeObject[],
  pod: KubeObject,
  { name, kind, port }: { name: string; kind: Server['kind']; port: number },
  given: Passwords,
): Access {
  const server = serverIn(pod, containersOf(objects, pod), { name, kind });
  const isSecure = server !== null && likelyNumber(server, 'tls-port') === port;
  const files = [...(server?.container.files.values() ?? [])].map(({ text }) => text);
  const secure = identities(files, isSecure);
  const password = (kind === 'sentinel' ? given.sentinelPassword : null) ?? given.password;
  const users = new Set(kind === 'sentinel' ? [given.user, null] : [given.user]);
  return {
    transports: isSecure && secure.length > 0 ? secure : [null, ...secure],
    // Whoever names a restricted user must never get the pod's full login.
    logins:
      password === null
        ? ownLogins(objects, pod, name, kind)
        : [...users].map((user) => ({ user, password })),
  };
}

/** A sidecar's Secrets are for other things, such as a bucket, so only the server's own count. */
function ownLogins(
  objects: readonly KubeObject[],
  pod: KubeObject,
  container: string,
  kind: Server['kind'],
): Login[] {
  const own = changeAt(pod, ['spec', 'containers'], (all) =>
    asList(all).filter((one) => asMap(one).name === container),
  ) as KubeObject;
  const { passwords, users } = candidatesOf(objects, [own]);
  const named = aclUsers(objects, own).length > 0 ? users : [];
  // A Sentinel has its servers' password too. The order only spares the server a refused login.
  const isLikely = (place: string) => Number(/sentinel/i.test(place) === (kind === 'sentinel'));
  const ordered = passwords.toSorted((a, b) => isLikely(b.place) - isLikely(a.place));
  return [null, ...named]
    .flatMap((user) => ordered.map(({ value }) => ({ user, password: value })))
    .slice(0, maxLogins);
}

/** Trusts the mounted certificates, also without their root. Presents each that has a key, then none. */
function identities(files: readonly string[], isSecure: boolean): TlsIdentity[] {
  const certificates = files.filter((text) => attempt(() => new X509Certificate(text)));
  const pairs = files
    .filter((text) => text.includes('PRIVATE KEY-----'))
    .flatMap((key) =>
      certificates
        .filter((text) =>
          attempt(() => new X509Certificate(text).checkPrivateKey(createPrivateKey(key))),
        )
        .map((cert) => ({ cert, key })),
    );
  // Nearly every pod mounts the cluster's CA, so a certificate alone is no sign of TLS.
  if ((isSecure ? certificates : pairs).length === 0) return [];
  const trust = { ca: certificates, allowPartialTrustChain: true };
  return [...pairs, {}].flatMap(
    (own) => attempt(() => ({ context: createSecureContext({ ...trust, ...own }) })) ?? [],
  );
}

function attempt<T>(parse: () => T): T | null {
  try {
    return parse();
  } catch {
    return null;
  }
}
