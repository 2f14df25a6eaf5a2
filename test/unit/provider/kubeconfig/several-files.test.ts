import { readFile, writeFile } from 'node:fs/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { onItsCluster } from '../../../../src/provider/kubeconfig/cluster-undo.ts';
import {
  openKubeconfig,
  undoKubeconfigRun,
} from '../../../../src/provider/kubeconfig/kubeconfig.ts';
import type { Undo } from '../../../../src/provider/provider.ts';
import { livePlan } from '../../../../src/run/find/live-plan.ts';
import { undoKeys } from '../../../../src/run/undo/redis-keys.ts';
import { scriptedApi } from '../../kube/client/scripted-api.ts';

/** Goal: with KUBECONFIG=prod:staging, nothing of a run reaches prod unless --context names it. */
const { signal } = new AbortController();

async function cluster(context: string, name: string) {
  const api = await scriptedApi({
    answer: (_, response) => response.end('{"metadata": {}, "status": {"allowed": false}}'),
  });
  onTestFinished(() => api.close());
  const text = await readFile(api.kubeconfig, 'utf8');
  await writeFile(
    api.kubeconfig,
    text.replaceAll('scripted', context).replaceAll('"c"', `"${name}"`),
  );
  return api;
}

async function twoClusters(firstContext = 'prod', firstCluster = 'prod') {
  const prod = await cluster(firstContext, firstCluster);
  const staging = await cluster('staging', 'staging');
  vi.stubEnv('KUBECONFIG', `${prod.kubeconfig}:${staging.kubeconfig}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  return { prod, staging };
}

async function run(context: string | null, allowContext: string) {
  const said: string[] = [];
  const journal: Undo[] = [];
  const provider = await openKubeconfig({
    kubeconfig: null,
    context,
    allowContext,
    namespace: 'ns',
    runId: 'r1',
    signal,
    undo: { record: async (undo) => String(journal.push(undo)), done: async () => {} },
    log: () => {},
    say: (line) => said.push(line),
  });
  return { said, journal, ofHelm: provider.releases?.target.context };
}

test('a run, its plan, its Helm and its undo keep the chosen context', async () => {
  const { prod, staging } = await twoClusters();
  const { journal, ofHelm } = await run('staging', 'staging');
  expect(ofHelm).toBe('staging');
  expect(journal).toMatchObject([{ context: 'staging' }]);
  await undoKubeconfigRun(journal[0] as Undo, signal);
  const plan = { provider: { kubeconfig: null, context: 'staging' } };
  await livePlan(plan as never, { namespace: 'ns' } as never, signal);
  expect(staging.seen).toContain('GET /version');
  expect(prod.seen).toEqual([]);
});

test('files with different current contexts are refused without --context', async () => {
  const { prod, staging } = await twoClusters();
  for (const allowed of ['prod', 'staging'])
    await expect(run(null, allowed)).rejects.toThrow(/contexts \(prod, staging\).* --context$/);
  expect(prod.seen).toEqual([]);
  expect(await run('prod', 'prod')).toMatchObject({ said: [], ofHelm: 'prod' });
  expect(staging.seen).toEqual([]);
});

test.each([
  ['context', 'staging', 'prod'],
  ['cluster', 'prod', 'staging'],
])('a %s whose name an earlier file also has is refused', async (_, context, name) => {
  const { prod, staging } = await twoClusters(context, name);
  const undo = {
    kind: 'kubeconfig-run',
    provider: 'kubeconfig',
    kubeconfig: null,
    context: 'staging',
    namespace: 'ns',
    runId: 'r1',
    prefix: 'rkc:r1:',
  } as const;
  for (const attempt of [
    () => run('staging', 'staging'),
    () => undoKubeconfigRun(undo, signal),
    () => undoKeys(undo, signal, () => {}),
    () => onItsCluster(undo, signal, async () => {}),
  ]) {
    await expect(attempt()).rejects.toThrow('several servers for context staging');
  }
  expect([prod.seen, staging.seen]).toEqual([[], []]);
});
