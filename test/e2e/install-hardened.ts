import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../support/tool-program.ts';
import type { AuditedCluster } from './audited-cluster.ts';

export function shellOn({ kubeconfig }: AuditedCluster, dir: string, script: string): string {
  const env = { PATH: process.env.PATH, HOME: dir, KUBECONFIG: kubeconfig };
  const options = { cwd: dir, env, encoding: 'utf8', timeout: 800_000 } as const;
  return execFileSync('bash', ['-eo', 'pipefail', '-c', script], options).trim();
}

/** Runs the commands at the top of a hardened manifest, in a new namespace of its name. */
export function installHardened(cluster: AuditedCluster, dir: string, name: string): void {
  const text = readFileSync(join(root, 'manifests', `${name}.yaml`), 'utf8');
  installFile(cluster, dir, { name, text });
}

/** The same for any text with such commands. `first` runs before them. */
export function installFile(
  cluster: AuditedCluster,
  dir: string,
  { name, text, first = '' },
): void {
  const [header = ''] = text.split(/^[^#]/m);
  // A node without a registry has only the image that the other tests use.
  writeFileSync(join(dir, `${name}.yaml`), text.replaceAll(/image: .*/g, 'image: redis:8.0'));
  shellOn(
    cluster,
    dir,
    `kubectl create namespace ${name}
    kubectl label namespace ${name} pod-security.kubernetes.io/enforce=restricted
    kubectl config set-context --current --namespace ${name}
    ${first}
    ${header.match(/(?<=^# {3}).*/gm)?.join('\n')}`,
  );
}
