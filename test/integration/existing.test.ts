import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { asGiven, existingKinds } from '../../src/kube/existing-objects.ts';
import { mapImages } from '../../src/kube/images.ts';
import type { Report } from '../../src/model/report.ts';
import { readPlanOptions } from '../../src/plan/plan-source.ts';
import { resolvePlan } from '../../src/plan/resolve.ts';
import { systemClock } from '../../src/platform/clock.ts';
import { waitFor } from '../../src/platform/wait.ts';
import { openEmbedded } from '../../src/provider/embedded/provider.ts';
import type { Provider } from '../../src/provider/provider.ts';
import { runPlan } from '../../src/run/run.ts';
import { loadManifests } from '../../src/source/render/manifests.ts';
import type { Concurrency } from '../support/machine/admission.ts';
import { starvation } from '../support/machine/run-for-verdict.ts';
import { takeRunSlot } from '../support/machine/run-slot.ts';
import { openWorkspace, readReport, redChecks } from '../support/run-tool.ts';

/**
 * Goal: a set-up that was there before the run is only observed: it passes when it is healthy, and fails its check when it
 * is not. Method: one that was deployed before on the embedded provider, which outlives both samples; what an API
 * server adds to it is in test/e2e.
 */
const signal = new AbortController().signal;
/** For a look, once it is its turn: how long that takes is the other tests' matter. */
const lookWithinMs = 170_000;
const folder = join(import.meta.dirname, '..', 'fixtures', 'field', 'assert-only');
const providers: Provider[] = [];
afterAll(() => Promise.all(providers.map((provider) => provider.dispose())));

async function deployed(file: string, replicas: number): Promise<Provider> {
  const provider = await openEmbedded({
    namespace: 'default',
    undo: { record: async () => 'undo', done: async () => {} },
    log: () => {},
    signal,
  });
  providers.push(provider);
  const manifests = await loadManifests(join(folder, file));
  const { objects } = mapImages(manifests, [{ from: 'redis:8.0', to: 'redis:7.0' }]);
  const scaled = objects.map((object) =>
    object.kind === 'StatefulSet'
      ? { ...object, spec: { ...(object.spec as object), replicas } }
      : object,
  );
  await provider.apply(scaled, signal);
  return provider;
}

async function ask(provider: Provider, pod: string, ...argv: readonly string[]): Promise<string> {
  const command = ['redis-cli', ...argv];
  const { stdout } = await provider.exec(pod, 'redis', command, { timeoutMs: 30_000 }, signal);
  return stdout.toString().trim();
}

/** Waits until what a server answers has this in it. */
const until = (provider: Provider, pod: string, argv: readonly string[], wanted: RegExp) =>
  waitFor(
    { what: `${pod} to answer ${wanted}`, timeoutMs: 90_000, everyMs: 100, signal },
    async () => {
      const seen = await ask(provider, pod, ...argv).catch(String);
      return wanted.test(seen) ? { done: true, value: seen } : { done: false, seen };
    },
  );

/** What is done to the set-up once it is this look's turn: a cluster repairs some of it in a minute. */
type Change = () => Promise<unknown>;
const noChange: Change = async () => {};

/** What a busy machine left inconclusive is run again with more headroom; a failure never is. */
async function look(provider: Provider, runId: string, change: Change = noChange): Promise<Report> {
  const first = await lookOnce(provider, runId, 'many', change);
  if (first.report.verdict !== 'inconclusive' || first.starved === null) return first.report;
  console.log(`undecided on a busy machine (${first.starved}): ${first.report.reasons.join('; ')}`);
  return (await lookOnce(provider, `${runId}b`, 'few', change)).report;
}

async function lookOnce(
  provider: Provider,
  runId: string,
  concurrency: Concurrency,
  change: Change,
  mode: 'assert-only' | 'existing' = 'assert-only',
) {
  using _slot = await takeRunSlot(concurrency);
  await change();
  using workspace = openWorkspace();
  const given = { [mode]: 'true', provider: 'kubeconfig', 'allow-context': 'here' };
  const ids = {
    'assert-only': 'assertOnly',
    existing: 'existing',
    provider: 'provider',
    'allow-context': 'allowContext',
  } as const;
  const options = Object.entries(given).map(([flag, text]) => ({
    id: ids[flag as keyof typeof ids],
    label: `--${flag}`,
    texts: [text],
  }));
  const plan = resolvePlan(null, readPlanOptions(options), {
    seed: 1,
    provider: 'auto',
    traits: {},
  });
  const lists = await Promise.all(existingKinds.map((kind) => provider.list(kind, null, signal)));
  const { report } = await runPlan({
    // reached by its Service: there is no API server to go through
    plan: {
      ...plan,
      provider: { ...plan.provider, name: 'embedded' },
      reportDir: workspace.reportDir,
    },
    runId,
    journalDir: join(workspace.dir, 'journal'),
    clock: systemClock,
    progress: { phase() {}, say() {}, status() {}, end() {} },
    signal: AbortSignal.timeout(lookWithinMs),
    where: { namespace: 'default', clusterScoped: 'allow', existing: asGiven(lists.flat()) },
    openProvider: async () => ({
      ...provider,
      dispose: () => provider.remove(`redis-k8s-chaos/run=${runId}`, signal),
    }),
  });
  return { report, starved: starvation(readReport(workspace.reportDir).events) };
}

test.concurrent('a master and its replica pass while healthy, and fail the matching check when broken', async () => {
  const provider = await deployed('monitored.yaml', 2);
  const isLinked = () => until(provider, 'kv-1', ['info', 'replication'], /master_link_status:up/);
  await isLinked();
  const healthy = await look(provider, 'r1');
  expect(healthy.verdict, healthy.reasons.join('\n')).toBe('pass');
  expect(healthy.checks.map(({ id }) => id)).toContain('single-master');
  expect(healthy.operations.attempted).toBe(0);

  const writes = async () =>
    /rdb_changes_since_last_save:\d+/.exec(await ask(provider, 'kv-0', 'info', 'persistence'))?.[0];
  const before = await writes();
  await expect(lookOnce(provider, 'r8', 'many', noChange, 'existing')).rejects.toThrow(
    /deleting kv-0 may destroy the only copy of its data: .* no Sentinel/,
  );
  expect(await writes()).toBe(before);

  const lost = await look(provider, 'r2', () => ask(provider, 'kv-1', 'replicaof', 'kv-0.kv', '1'));
  expect(redChecks(lost), lost.reasons.join('\n')).toEqual(['replication-restored']);

  const pods = await provider.list('Pod', null, signal);
  const { name = '', uid = '' } =
    pods.find(({ metadata }) => metadata.name === 'kv-1')?.metadata ?? {};
  const away = () => provider.deletePod({ name, uid }, { graceSeconds: 0, hold: true }, signal);
  const missing = await look(provider, 'r3', away);
  expect(redChecks(missing), missing.reasons.join('\n')).toContain('topology-formed');
});

test.concurrent('a cluster passes while healthy, and fails the matching check for each defect', {
  tags: 'nightly',
}, async () => {
  const provider = await deployed('lonely.yaml', 6);
  const pods = Array.from({ length: 6 }, (_, index) => `kv-${index}`);
  for (const pod of pods) await until(provider, pod, ['ping'], /PONG/);
  const listed = await provider.list('Pod', null, signal);
  const addresses = listed.map(({ status }) => `${(status as { podIP: string }).podIP}:6379`);
  const create = ['--cluster', 'create', ...addresses, '--cluster-replicas', '1', '--cluster-yes'];
  await ask(provider, 'kv-0', ...create);
  for (const pod of pods) await until(provider, pod, ['cluster', 'info'], /cluster_state:ok/);
  for (const pod of pods) {
    await until(provider, pod, ['info', 'replication'], /role:master|master_link_status:up/);
  }
  const healthy = await look(provider, 'r4');
  expect(healthy.verdict, healthy.reasons.join('\n')).toBe('pass');

  const failuresOf = async (runId: string, change: Change) => {
    const broken = await look(provider, runId, change);
    expect(broken.verdict, broken.reasons.join('\n')).toBe('fail');
    return redChecks(broken);
  };
  const copy = await Promise.all(pods.map((pod) => ask(provider, pod, 'role')));
  const replica = pods[copy.findIndex((role) => role.startsWith('slave'))] ?? '';
  const link = (state: string) =>
    until(provider, replica, ['info', 'replication'], new RegExp(`master_link_status:${state}`));
  const refused = async () => {
    await ask(provider, replica, 'config', 'set', 'masterauth', 'nobody asked for one');
    for (const pod of pods) await ask(provider, pod, 'client', 'kill', 'type', 'replica');
    await link('down');
  };
  expect(await failuresOf('r5', refused)).toContain('replication-restored');
  await ask(provider, replica, 'config', 'set', 'masterauth', '');
  await link('up');

  // slot 0 is the first pod's, by the order in which redis-cli gives them out
  const uncovered = () => ask(provider, 'kv-0', 'cluster', 'delslots', '0');
  expect(await failuresOf('r6', uncovered)).toContain('slots-covered');
  await ask(provider, 'kv-0', 'cluster', 'addslots', '0');
  for (const pod of pods) await until(provider, pod, ['cluster', 'info'], /cluster_state:ok/);

  // the last, because the others replace a master that they no longer reach
  const lying = () => ask(provider, 'kv-0', 'config', 'set', 'cluster-announce-ip', '10.9.9.9');
  expect(await failuresOf('r7', lying)).toContain('ip-rewrite');
});
