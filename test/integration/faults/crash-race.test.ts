import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { restartTimesMs } from '../../../scripts/measure/restarts.ts';
import { openEmbedded } from '../../../src/provider/embedded/provider.ts';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { openWorkspace, readReport, runTool } from '../../support/run-tool.ts';

/** The shipped Sentinels with an append-only file, and servers that choose their role only once. */
const keepsRole = readFileSync(
  join(import.meta.dirname, '../../../manifests/sentinel.yaml'),
  'utf8',
)
  .replace('mymaster 5000', 'mymaster 3000')
  .replace('appendonly no', 'appendonly yes')
  .replace(/^ *min-replicas-to-write.*\n/m, '')
  .replace(
    /rm -rf \/data\/dump.*/,
    () => '[ ! -f /run/redis/own.conf ] || exec "$1" /conf/redis.conf',
  );

function commandFor(dir: string, faults: object, provider = 'embedded') {
  const [plan, manifests] = [join(dir, 'plan.yaml'), join(dir, 'redis.yaml')];
  writeFileSync(manifests, keepsRole);
  writeFileSync(plan, JSON.stringify({ apiVersion: 'redis-k8s-chaos/v1', faults }));
  return [
    'run',
    plan,
    '--manifests',
    manifests,
    '--only-redis',
    '--provider',
    provider,
    '--rate',
    '60',
    '--client',
    'none',
  ];
}

const kill = { fault: 'process-kill' };

test('three kills of one container meet no back-off, and the last outwaits the election', {
  tags: 'nightly',
}, async () => {
  using workspace = openWorkspace();
  const steps = [kill, kill, { ...kill, return: 'after-election' }];
  await runForVerdict(workspace, commandFor(workspace.dir, { crash: true, steps }));
  const { report, events } = readReport(workspace.reportDir);
  expect(report.faults.slice(0, 3).map((fault) => fault.return?.when)).toEqual([
    'before-election',
    'before-election',
    'after-election',
  ]);
  expect(JSON.stringify(events)).not.toContain('CrashLoopBackOff');
  expect(events.find((event) => event.keptDownMs)?.faultId).toBe('f3');
});

const timed = { ...kill, return: 'during-election' };

test('a return during the election loses writes despite an append-only file', {
  tags: 'nightly',
}, async () => {
  using workspace = openWorkspace();
  await runForVerdict(workspace, commandFor(workspace.dir, { steps: [timed] }));
  const { report } = readReport(workspace.reportDir);
  const lost = report.checks.find(({ id }) => id === 'counter-continuity');
  expect(report.faults[0]?.timeline.failedMs).not.toBeNull();
  // Some elections are over before a server can start.
  const isDuring = report.faults[0]?.return?.when === 'during-election';
  expect(lost?.cause?.id === 'returned-during-election').toBe(isDuring);
});

test.each([
  ['return: partition takes none', [{ ...timed, fault: 'partition' }], 'embedded'],
  [
    'steps that overlap take none',
    [{ fault: 'partition' }, { ...timed, overlap: true }],
    'embedded',
  ],
  ['the kind provider cannot time a restart', [timed], 'kind'],
])('refuses a step: %s', async (message, steps, provider) => {
  using workspace = openWorkspace();
  const result = await runTool(workspace, commandFor(workspace.dir, { steps }, provider));
  expect(result.stderr).toContain(message);
  expect(result.exitCode).toBe(64);
});

test('the measurement of restarts gives a time for each pod', async () => {
  const signal = AbortSignal.timeout(120_000);
  const undo = { record: async () => 'undo', done: async () => {} };
  const provider = await openEmbedded({ namespace: 'restarts', undo, log() {}, signal });
  onTestFinished(() => provider.dispose());
  expect((await restartTimesMs(provider, 2, signal)).map(Number.isInteger)).toEqual([true, true]);
});
