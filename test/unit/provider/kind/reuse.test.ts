import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { UsageError } from '../../../../src/model/errors.ts';
import { identify } from '../../../../src/platform/process-identity.ts';
import { undoKindCluster } from '../../../../src/provider/kind/cluster.ts';
import { lastingChange, obstacleToReuse } from '../../../../src/provider/kind/reuse.ts';
import { settleDeadRuns } from '../../../../src/run/setup/reused-cluster.ts';
import { findJournals, journalDir } from '../../../../src/run/undo/journal.ts';

const signal = new AbortController().signal;
const record = {
  ...({ kind: 'kind-cluster', name: 'rkc-dev', provider: 'docker' } as const),
  ...{ kubeconfig: '/does/not/exist', nodeId: 'a1' },
};
const node = { id: 'a1', name: 'rkc-dev-control-plane', running: true };
const state = { shape: 'one node', inventory: [], unfit: null };
const obstacle = (changed: Partial<Parameters<typeof obstacleToReuse>[0]>) =>
  obstacleToReuse(
    { record, nodes: [node], state, ...changed },
    { clusterName: 'rkc-dev', program: 'docker', nodes: 1, shape: 'one node' },
  );

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'rkc-reuse-'));
  vi.stubEnv('PATH', `${dir}:${process.env.PATH}`);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true });
});
const docker = (script: string) =>
  writeFileSync(join(dir, 'docker'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

test.each([
  [{}, null],
  [{ nodes: [] }, 'it does not exist'],
  [{ record: { ...record, nodeId: undefined }, state: null }, 'its creation was interrupted'],
  [{ state: { ...state, unfit: 'run r1 was killed' } }, 'run r1 was killed'],
  [{ nodes: [{ ...node, running: false }] }, '0 of its 1 nodes are running'],
])('a cluster with %j is made anew because: %s', (changed, reason) => {
  expect(obstacle(changed)).toBe(reason);
});

test.each([
  [{ record: undefined }, /did not create it/],
  [{ nodes: [{ ...node, id: 'b2' }] }, /did not create it/],
  [{ state: { ...state, shape: 'three nodes' } }, /has three nodes.*needs one node.*clean/],
  [{ record: { ...record, provider: 'podman' as const }, nodes: [] }, /runs on podman/],
])('a cluster with %j is refused', (changed, message) => {
  expect(() => obstacle(changed)).toThrow(UsageError);
  expect(() => obstacle(changed)).toThrow(message);
});

test('commands and objects in a system namespace leave a lasting change', () => {
  const run = { namespace: 'rkc-r1', runsCommands: false };
  const objectsIn = (namespace: string) => [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace } },
  ];
  expect(lastingChange({ ...run, applied: objectsIn('operators') })).toBeNull();
  expect(lastingChange({ ...run, applied: objectsIn('kube-system') })).toContain('kube-system');
  expect(lastingChange({ ...run, runsCommands: true })).toContain('ran a command');
});

test('`clean` leaves a cluster that somebody has created under the name of ours', async () => {
  docker(`[ "$1" = ps ] && echo b2 ${node.name} running || touch ${dir}/touched`);
  await undoKindCluster(record, signal);
  expect(existsSync(join(dir, 'touched'))).toBe(false);
});

test("a dead run's node timer is ended before the successor exists, and its other undos stay", async () => {
  docker('echo "No such container" >&2; exit 1');
  const timer = spawn('sleep', ['60'], { detached: true, stdio: 'ignore' });
  const ended = once(timer, 'exit');
  const power = { kind: 'node-power', provider: 'docker', timer: identify(timer.pid ?? 0) };
  const lines = [
    { run: 'r1', owner: { pid: process.pid, startTicks: 0 } },
    { id: 'u1', undo: { ...power, node: 'rkc-dev-worker2' } },
    { id: 'u2', undo: { ...power, node: 'rkc-dev-2-worker' } },
  ];
  mkdirSync(journalDir(dir));
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  writeFileSync(join(journalDir(dir), 'r1.ndjson'), text);
  await settleDeadRuns(dir, 'rkc-dev', signal);
  expect(await ended).toEqual([null, 'SIGKILL']);
  expect(findJournals(journalDir(dir))).toMatchObject([{ pending: [{ id: 'u2' }] }]);
});
