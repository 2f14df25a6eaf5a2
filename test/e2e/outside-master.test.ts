import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { waitFor } from '../../src/platform/wait.ts';
import { openWorkspace, readReport, startTool } from '../support/run-tool.ts';
import { findLab, type LabCluster, openLabCluster } from './lab.ts';
import { startStandIn } from './stand-in.ts';

const lab = findLab();
const options = { tags: 'nightly', timeout: 400_000 };

/** Each container's hook leaves a key in the stand-in. */
function manifests(ip: string, redis: string, master: string) {
  const hook = `{preStop: {exec: {command: [redis-cli, -h, ${ip}, incr, hooks]}}}`;
  return `
apiVersion: v1
kind: Service
metadata: {name: store}
spec:
  clusterIP: None
  selector: {app: store}
  ports: [{name: redis, port: 6379}, {name: sentinel, port: 26379}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store}
spec:
  serviceName: store
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec:
      hostAliases: [{ip: ${ip}, hostnames: [store-0.production.test]}]
      containers:
        - name: redis
          image: redis:8.0
          ports: [{containerPort: 6379}]
          lifecycle: ${hook}
          command: [sh, -c, ${JSON.stringify(redis)}]
        - name: sentinel
          image: redis:8.0
          ports: [{containerPort: 26379}]
          lifecycle: ${hook}
          command: [sh, -c]
          args:
            - |
              printf 'sentinel resolve-hostnames yes\\nsentinel announce-hostnames yes\\nsentinel monitor main ${master} 6379 2\\n' > /tmp/sentinel.conf
              exec redis-server /tmp/sentinel.conf --sentinel
`;
}

async function expectStopped(flags: string[], redis: string, name?: string) {
  const { ip, ask, close } = startStandIn();
  onTestFinished(close);
  using workspace = openWorkspace();
  const [file, folder] = [join(workspace.dir, 'redis.yaml'), join(workspace.dir, 'report')];
  writeFileSync(file, manifests(ip, redis.replace('MASTER', ip), name ?? ip));
  const common = ['--rate', '60', '--client', 'none', '--keep', 'always', '--report-dir', folder];
  // No check is judged, so the run needs no idle processor.
  const tool = startTool(workspace, ['run', '--manifests', file, ...common, ...flags]);
  onTestFinished(() => void tool.child.kill());
  const result = await tool.result;

  const { report } = readReport(folder);
  expect(report.verdict, result.stderr).toBe('inconclusive');
  expect(report.outsideMasters).toEqual([`${name ?? ip}:6379`]);
  expect(report.reasons[1]).toContain('without their preStop hooks');
  const signal = AbortSignal.timeout(90_000);
  await waitFor({ what: 'no replica', timeoutMs: 80_000, everyMs: 500, signal }, () => {
    const seen = ask('info', 'replication');
    return seen.includes('connected_slaves:0') ? { done: true, value: 0 } : { done: false, seen };
  });
  expect(ask('keys', '*')).toBe('');
}

describe.skipIf(lab.missing !== null)('a master outside the cluster', () => {
  describe('on kubeconfig, where nothing cuts the network', () => {
    let cluster: LabCluster;
    beforeAll(async () => {
      cluster = await openLabCluster(lab);
    }, 300_000);
    afterAll(() => cluster?.close(), 120_000);
    const flags = () => [
      ...['--provider', 'kubeconfig', '--kubeconfig', cluster.kubeconfig],
      ...['--allow-context', cluster.context, '--confine=false'],
    ];

    test('ends the run, and no hook reaches it', options, () =>
      expectStopped(flags(), 'exec redis-server --replicaof MASTER 6379'),
    );

    test('is found although no server ever starts', options, () =>
      expectStopped(flags(), 'exec redis-server --no-such-setting 1'),
    );
  });

  test("is found on kind under a name that begins like a pod's", options, async () => {
    const clusters = () => execFileSync('kind', ['get', 'clusters']).toString();
    const before = clusters();
    const flags = ['--provider', 'kind', '--node-image', lab.nodeImage, '--confine=false'];
    await expectStopped(flags, 'exec redis-server', 'store-0.production.test');
    expect(clusters()).toBe(before);
  });
});
