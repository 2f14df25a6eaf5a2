import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { cleanCommand } from '../../../../src/cli/clean-command.ts';
import { UsageError } from '../../../../src/model/errors.ts';
import { identify } from '../../../../src/platform/process-identity.ts';
import { stateDir } from '../../../../src/platform/state-dir.ts';
import { undoKindCluster } from '../../../../src/provider/kind/cluster.ts';
import { lastingChange, obstacleToReuse } from '../../../../src/provider/kind/reuse.ts';
import { settleDeadRuns } from '../../../../src/run/setup/reused-cluster.ts';
import { claimJournal, findJournals, journalDir } from '../../../../src/run/undo/journal.ts';

const signal = new AbortController().signal;
const record = {
  ...({ kind: 'kind-cluster', name: 'rkc-dev', provider: 'docker' } as const),
  kubeconfig: '/does/not/exist',
  nodeId: 'a1',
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
  vi.stubEnv('XDG_STATE_HOME', dir);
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
])('a cluster with %j is recreated because: %s', (changed, reason) => {
  expect(obstacle(changed)).toBe(reason);
});

test.each([
  [{ record: undefined }, /did not create it/],
  [{ nodes: [{ ...node, id: 'b2' }] }, /did not create it/],
  [{ record: { ...record, nodeId: undefined, nodeIds: ['b2'] } }, /did not create it/],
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

test('a hostPath leaves a lasting change even if its pod is gone, and so does a Node', () => {
  const run = { namespace: 'rkc-r1', runsCommands: false };
  const job = (volume: object) => ({
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: 'seed' },
    spec: { template: { spec: { containers: [], volumes: [volume] } } },
  });
  expect(lastingChange({ ...run, released: [job({ emptyDir: {} })] })).toBeNull();
  expect(lastingChange({ ...run, released: [job({ hostPath: {} })] })).toContain('Job seed');
  const labelled = { apiVersion: 'v1', kind: 'Node', metadata: { name: node.name } };
  expect(lastingChange({ ...run, applied: [labelled] })).toContain(`Node ${node.name}`);
});

const deadOwner = { pid: process.pid, startTicks: 0 };
function writeJournal(state: string, name: string, lines: readonly object[]): void {
  mkdirSync(journalDir(state), { recursive: true });
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  writeFileSync(join(journalDir(state), `${name}.ndjson`), text);
}

/** Starts `clean`, which has read every journal when this returns. */
function cleanIdleClusters(...names: string[]): Promise<number> {
  docker(`echo "$@" >> ${dir}/calls`);
  for (const name of names) {
    const undo = { ...record, name };
    writeJournal(stateDir(), name, [
      { run: name, owner: deadOwner, claim: 'r1' },
      { id: 'r1-1', undo },
    ]);
  }
  return cleanCommand({ json: false, quiet: true }, signal);
}

test('`clean` leaves a cluster that a run takes while it removes another', async () => {
  const cleaned = cleanIdleClusters('rkc-a', 'rkc-dev');
  expect(claimJournal(journalDir(stateDir()), 'rkc-dev', 'r2')).not.toHaveProperty('heldBy');
  expect(await cleaned).toBe(0);
  expect(readFileSync(join(dir, 'calls'), 'utf8')).not.toContain('rkc-dev');
  expect(findJournals(journalDir(stateDir()))).toMatchObject([
    { runId: 'rkc-dev', ownerAlive: true, pending: [{ id: 'r1-1' }] },
  ]);
});

test('no run gets a cluster while `clean` removes it', async () => {
  const cleaned = cleanIdleClusters('rkc-dev');
  const claimed = claimJournal(journalDir(stateDir()), 'rkc-dev', 'r2');
  expect(await cleaned).toBe(0);
  expect(claimed).toEqual({ heldBy: expect.stringContaining('clean') });
  expect(findJournals(journalDir(stateDir()))).toEqual([]);
});

test('`clean` keeps a foreign cluster that has the same name as ours', async () => {
  docker(`[ "$1" = ps ] && echo b2 ${node.name} running || touch ${dir}/touched`);
  await undoKindCluster(record, signal);
  expect(existsSync(join(dir, 'touched'))).toBe(false);
});

test.each([
  ['its containers by id', { nodeIds: ['a1'] }, ['a1']],
  ['all containers of the name while it holds the lock', { lockId: 'mine' }, ['a1', 'b2']],
  ['nothing when another run got the lock', { lockId: 'lost' }, []],
  ['all containers of the name, from a journal without ids', {}, ['a1', 'b2']],
])('the undo of a cluster deletes %s', async (_, known, deleted) => {
  const [nodes, removed] = [join(dir, 'nodes'), join(dir, 'removed')];
  writeFileSync(nodes, `a1 ${node.name} running\nb2 rkc-dev-worker running\n`);
  writeFileSync(removed, '');
  docker(`case "$*" in
    ps*) cat ${nodes};;
    rm*) shift 3; for id; do echo $id >> ${removed}; left=$(grep -v "^$id " ${nodes}); echo "$left" > ${nodes}; done;;
    'volume ls'*=mine) echo rkc-dev-lock;;
  esac`);
  await undoKindCluster({ ...record, nodeId: undefined, ...known }, signal);
  expect(readFileSync(removed, 'utf8').split('\n').filter(Boolean)).toEqual(deleted);
});

test("a dead run's node timer is ended before the successor exists, and its other undos stay", async () => {
  docker('echo "No such container" >&2; exit 1');
  const timer = spawn('sleep', ['60'], { detached: true, stdio: 'ignore' });
  const ended = once(timer, 'exit');
  const power = { kind: 'node-power', provider: 'docker', timer: identify(timer.pid ?? 0) };
  const lines = [
    { run: 'r1', owner: deadOwner },
    { id: 'u1', undo: { ...power, node: 'rkc-dev-worker2' } },
    { id: 'u2', undo: { ...power, node: 'rkc-dev-2-worker' } },
  ];
  writeJournal(dir, 'r1', lines);
  await settleDeadRuns(dir, 'rkc-dev', signal);
  expect(await ended).toEqual([null, 'SIGKILL']);
  expect(findJournals(journalDir(dir))).toMatchObject([{ pending: [{ id: 'u2' }] }]);
});

test('the Action, whose state folder is its own, also settles a dead run of the command line', async () => {
  docker('echo "No such container" >&2; exit 1');
  const undo = { kind: 'node-power', provider: 'docker', node: 'rkc-dev-worker', timer: deadOwner };
  writeJournal(stateDir(), 'r1', [
    { run: 'r1', owner: deadOwner },
    { id: 'u1', undo },
  ]);
  await settleDeadRuns(join(dir, 'runner-temp'), 'rkc-dev', signal);
  expect(findJournals(journalDir(stateDir()))).toEqual([]);
});
