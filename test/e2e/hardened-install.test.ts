import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openWorkspace, type Workspace } from '../support/run-tool.ts';
import { type AuditedCluster, openAuditedCluster } from './audited-cluster.ts';
import { installHardened, shellOn } from './install-hardened.ts';
import { findLab } from './lab.ts';

/** Goal: the commands at the top of each hardened manifest install it without the tool. Method: a shell runs them on kind. */
const lab = findLab();
const hasKubectl = spawnSync('kubectl', ['help'], { stdio: 'ignore' }).status === 0;

let workspace: Workspace;
let cluster: AuditedCluster;

const sh = (script: string) => shellOn(cluster, workspace.dir, script);
const install = (name: string) => installHardened(cluster, workspace.dir, name);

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
