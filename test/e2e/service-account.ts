import { readFileSync, writeFileSync } from 'node:fs';
import { parse, stringify } from 'yaml';
import type { KubeConnection } from '../../src/kube/client/connection.ts';

/** Writes a copy of a kind cluster's kubeconfig whose user is this ServiceAccount. */
export async function writeAccountKubeconfig(
  admin: KubeConnection,
  account: { readonly namespace: string; readonly name: string },
  files: { readonly from: string; readonly to: string },
  signal: AbortSignal,
): Promise<void> {
  const answer = await admin.send(
    {
      method: 'POST',
      path: `/api/v1/namespaces/${account.namespace}/serviceaccounts/${account.name}/token`,
      body: { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: {} },
      what: `request a token for ${account.name}`,
    },
    signal,
  );
  const { token } = (JSON.parse(answer) as { status: { token: string } }).status;
  const config = parse(readFileSync(files.from, 'utf8')) as { users: { name: string }[] };
  const users = config.users.map(({ name }) => ({ name, user: { token } }));
  writeFileSync(files.to, stringify({ ...config, users }), { mode: 0o600 });
}
