import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { SetupPlan } from '../../model/plan.ts';
import { mountedFiles } from '../server/texts.ts';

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
