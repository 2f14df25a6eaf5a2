import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { openWorkspace, readReport, startTool } from '../support/run-tool.ts';
import { findLab, openLabCluster } from './lab.ts';

/** A Redis in a container beside the cluster stands for production, and counts its connections. */

const lab = findLab();
const listener = `rkc-e2e-production-${process.pid}`;
const docker = (...args) => execFileSync('docker', args, { encoding: 'utf8' }).trim();
const ask = (...args) => docker('exec', listener, 'redis-cli', ...args);
/** Without the connection that asks. */
const arrived = () => Number(/total_connections_received:(\d+)/.exec(ask('info'))[1]) - 1;
let address = '';

/** The server dials production before each start, and a sidecar does so all the time. */
const manifests = ({
  afterDial = ';',
  service = '',
  hz = 10,
  init = 'true',
} = {}) => `apiVersion: v1
kind: Service
metadata: {name: redis}
spec: {selector: {app: redis}, ports: [{port: 6379}], ${service}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: redis}
spec:
  serviceName: redis
  selector: {matchLabels: {app: redis}}
  template:
    metadata: {labels: {app: redis}}
    spec:
      terminationGracePeriodSeconds: 3
      initContainers:
        - {name: fetch, image: 'redis:8.0', command: [sh, -c, 'redis-cli -h ${address} ping ${afterDial} ${init}']}
      containers:
        - name: redis
          image: redis:8.0
          command: [redis-server, --protected-mode, 'no', --dir, /data, --appendonly, 'yes', --hz, '${hz}']
          volumeMounts: [{name: data, mountPath: /data}]
        - {name: dial, image: 'redis:8.0', command: [sh, -c, 'while sleep 1; do redis-cli -h ${address} ping; done']}
  volumeClaimTemplates:
    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
`;

/** A confined plan does not name the field. */
function write(dir, confine, setup) {
  mkdirSync(dir, { recursive: true });
  writeFileSync(join(dir, 'redis.yaml'), manifests(setup));
  writeFileSync(
    join(dir, 'plan.yaml'),
    `provider: {name: kind${confine ? '' : ', confine: false'}}\nsetup: {manifests: redis.yaml}\nworkload: {rate: 60}\n`,
  );
}

async function tool(workspace, command, ...flags) {
  const args = [command, 'plan.yaml', ...flags];
  const { exitCode, stdout, stderr } = await startTool(workspace, args).result;
  return { exitCode, text: `${stderr}${stdout}`.replaceAll(/\s+/g, ' ') };
}

describe.skipIf(lab.missing !== null)('beside production', { tags: 'nightly' }, () => {
  beforeAll(async () => {
    // kind makes its network with its first cluster.
    if (!docker('network', 'ls', '--quiet', '--filter', 'name=^kind$'))
      await (await openLabCluster(lab)).close();
    docker('run', '--detach', '--name', listener, '--network', 'kind', 'redis:8.0');
    address = docker('inspect', '-f', '{{.NetworkSettings.Networks.kind.IPAddress}}', listener);
  });
  afterAll(() => void docker('rm', '--force', listener));
  beforeEach(() => expect.poll(() => ask('config', 'resetstat')).toBe('OK'));

  test('a plan with confine: false reaches it', async () => {
    using workspace = openWorkspace();
    write(workspace.dir, false);
    const { text } = await tool(workspace, 'run', '--assert-only');
    expect(arrived(), text).toBeGreaterThan(0);
    expect(text).not.toContain('confined');
    expect(readFileSync(join(workspace.reportDir, 'plan.yaml'), 'utf8')).toContain(
      'confine: false',
    );
  });

  test('with no setting, no pod reaches it', async () => {
    using workspace = openWorkspace();
    write(workspace.dir, true);
    const { exitCode, text } = await tool(workspace, 'run', '--assert-only');
    expect([exitCode, arrived()], text).toEqual([0, 0]);
    expect(text).toContain(`${address}:6379 from redis-0`);
  });

  test("a Service's own address leads to that Service, even with confine: false", async () => {
    using workspace = openWorkspace();
    write(workspace.dir, false, { service: `type: LoadBalancer, loadBalancerIP: ${address}` });
    const { exitCode, text } = await tool(workspace, 'run');
    expect([exitCode, arrived()], text).toEqual([0, 0]);
    expect(
      execFileSync('grep', ['-rh', 'PONG', join(workspace.reportDir, 'logs')]),
    ).not.toHaveLength(0);
  });

  test('a confined run lists what it refused, holds on a node that returns, and lets an empty Service refuse', async () => {
    using workspace = openWorkspace();
    const init = 'until timeout 3 redis-cli -h redis ping 2>&1 | grep refused; do sleep 1; done';
    write(workspace.dir, true, { init });
    const { exitCode, text } = await tool(workspace, 'run', '--fault', 'node-stop', '--nodes', '2');
    expect([exitCode, arrived()], text).toEqual([0, 0]);
    expect(text).toContain(`${address}:6379 from redis-0`);
    expect(readReport(workspace.reportDir).report.confinement).toEqual({
      confined: true,
      gaps: [],
      refused: [{ address: `${address}:6379`, pods: ['redis-0'] }],
    });
  });

  test('a pod that needs the refused connection leaves the run inconclusive', async () => {
    using workspace = openWorkspace();
    write(workspace.dir, true, { afterDial: '&&' });
    const { text } = await tool(workspace, 'run');
    expect([readReport(workspace.reportDir).report.verdict, arrived()], text).toEqual([
      'inconclusive',
      0,
    ]);
    expect(text).toContain(`provider.confine refused the connection of redis-0 to ${address}:6379`);
  });

  test('run --base is confined if only the base is', async () => {
    using workspace = openWorkspace();
    using base = openWorkspace();
    write(base.dir, true);
    write(workspace.dir, false, { hz: 20 });
    const { exitCode, text } = await tool(workspace, 'run', '--base', base.dir);
    expect([exitCode, arrived()], text).toEqual([0, 0]);
    expect(
      readReport(join(workspace.reportDir, 'upgrade')).report.confinement.refused,
    ).toHaveLength(1);
  });

  test('fix is confined', async () => {
    using workspace = openWorkspace();
    write(workspace.dir, true);
    const { exitCode, text } = await tool(workspace, 'fix');
    expect([exitCode, arrived()], text).toEqual([0, 0]);
    const search = ['-rl', '--include=report.json', `"${address}:6379"`, workspace.reportDir];
    expect(execFileSync('grep', search)).not.toHaveLength(0);
  });
});
