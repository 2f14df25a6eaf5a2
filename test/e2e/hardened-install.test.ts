import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openWorkspace, type Workspace } from '../support/run-tool.ts';
import { root } from '../support/tool-program.ts';
import { type AuditedCluster, openAuditedCluster } from './audited-cluster.ts';
import { findLab } from './lab.ts';

/** Goal: the commands at the top of each hardened manifest install it without the tool. Method: a shell runs them on kind. */
const lab = findLab();
const hasKubectl = spawnSync('kubectl', ['help'], { stdio: 'ignore' }).status === 0;

let workspace: Workspace;
let cluster: AuditedCluster;

function sh(script: string): string {
  const env = { PATH: process.env.PATH, HOME: workspace.dir, KUBECONFIG: cluster.kubeconfig };
  const options = { cwd: workspace.dir, env, encoding: 'utf8', timeout: 800_000 } as const;
  return execFileSync('bash', ['-eo', 'pipefail', '-c', script], options).trim();
}

function install(name: string): void {
  const text = readFileSync(join(root, 'manifests', `${name}.yaml`), 'utf8');
  const [header = ''] = text.split(/^[^#]/m);
  // A node without a registry has only the image that the other tests use.
  writeFileSync(
    join(workspace.dir, `${name}.yaml`),
    text.replaceAll(/image: .*/g, 'image: redis:8.0'),
  );
  sh(`kubectl create namespace ${name}
    kubectl label namespace ${name} pod-security.kubernetes.io/enforce=restricted
    kubectl config set-context --current --namespace ${name}
    ${header.match(/(?<=^# {3}).*/gm)?.join('\n')}`);
}

const answerOf = (pod: string, command: string) =>
  expect.poll(() => sh(`kubectl exec ${pod} -c redis -- ${command}`), {
    timeout: 60_000,
    interval: 1000,
  });

describe.skipIf(lab.missing !== null || !hasKubectl)('the header', { tags: 'nightly' }, () => {
  beforeAll(() => {
    workspace = openWorkspace();
    cluster = openAuditedCluster(lab.nodeImage, workspace.dir);
  });
  afterAll(() => {
    cluster?.close();
    workspace[Symbol.dispose]();
  });

  test('of sentinel-hardened installs a master with two replicas and a quorum', async () => {
    install('sentinel-hardened');
    await answerOf('redis-0', 'redis-cli set a 1').toBe('OK');
    for (const replica of ['redis-1', 'redis-2'])
      await answerOf(replica, 'redis-cli get a').toBe('1');
    await answerOf('redis-1', 'redis-cli -p 26379 sentinel ckquorum mymaster').toMatch(/^OK 3/);
    await answerOf('redis-0', 'env -u REDISCLI_AUTH redis-cli ping').toMatch(/NOAUTH/);
  });

  test('of cluster-hardened installs three masters with a replica each', async () => {
    install('cluster-hardened');
    const pod = 'redis-cluster-0';
    await answerOf(pod, 'redis-cli -c -h redis-cluster set a 1').toBe('OK');
    await answerOf(pod, 'redis-cli cluster nodes | grep -c slave').toBe('3');
    await answerOf(pod, 'env -u REDISCLI_AUTH redis-cli ping').toMatch(/NOAUTH/);
  });
});
