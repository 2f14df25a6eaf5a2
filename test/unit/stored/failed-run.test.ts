import { appendFileSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { digestEvidence } from '../../../src/stored/evidence-files.ts';
import {
  failedRunOf,
  inputsOf,
  openKeepingFailedRun,
  saveFailedRun,
} from '../../../src/stored/failed-run.ts';
import { openReportFolder } from '../../../src/stored/report-folder.ts';
import { faultListDigest } from '../../../src/stored/stored-fault-list.ts';
import { reportOf } from '../action/report.ts';

const { plan, environment } = reportOf();
const sourceWith = (password) => ({
  objects: [{ kind: 'Secret', metadata: { name: 'kv' }, stringData: { password } }],
});
const source = sourceWith('one');
const reported = [{ pod: 'kv-0' }];

function failedRun(changes = {}) {
  const root = mkdtempSync(join(tmpdir(), 'rkc-failed-run-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [stateDir, dir] = [join(root, 'state'), join(root, 'report')];
  const folder = openReportFolder(dir);
  folder.write('events.ndjson', '');
  const report = reportOf({ verdict: 'fail', ...changes });
  const evidence = [...digestEvidence(dir, report), faultListDigest(report.faultList)];
  folder.write('report.json', JSON.stringify({ ...report, evidence }));
  saveFailedRun(stateDir, dir, { inputs: inputsOf(plan, source), reported });
  const takeOver = (given = {}) => {
    openKeepingFailedRun(stateDir, dir).useReserve();
    const own = { ...plan, seed: 99, reportDir: join(dir, 'before'), ...given.plan };
    return failedRunOf(own, given.source ?? source, given.seed, { stateDir });
  };
  return { root, dir, takeOver };
}

test('the same run moves to before, and stays there for a later command', async () => {
  const { dir, takeOver } = failedRun();
  expect(await takeOver()).toMatchObject({ report: { run: { seed: 7 } }, reported });
  expect(readdirSync(dir).sort()).toEqual(['.redis-k8s-chaos', 'before']);
  expect(await takeOver({ seed: 7 })).not.toBeNull();
});

test.each([
  ['another secret', { source: sourceWith('two') }],
  ['a further object that is left out', { source: { ...source, leftOut: source.objects } }],
  ['another rate', { plan: { load: { ...plan.load, rate: 1 } } }],
  ['another seed', { seed: 8 }],
])('%s needs a new run', async (_, given) => {
  expect(await failedRun().takeOver(given)).toBeNull();
});

test('a run on another provider is not taken over', async () => {
  const { takeOver } = failedRun({ environment: { ...environment, provider: 'embedded' } });
  expect(await takeOver()).toBeNull();
});

test.each(['report.json', 'events.ndjson'])(
  'a run whose %s changed is not taken over',
  async (file) => {
    const { dir, takeOver } = failedRun();
    appendFileSync(join(dir, file), '\n');
    expect(await takeOver()).toBeNull();
  },
);

test.each([
  { provider: { ...plan.provider, loadImages: ['app:dev'] } },
  { setup: { ...plan.setup, images: [{ from: 'redis', to: '/opt/redis-server' }] } },
  { setup: { ...plan.setup, steps: [{ command: 'true' }] } },
])('no digest covers a local image or a command (%#)', (changes) => {
  expect(inputsOf({ ...plan, ...changes }, source)).toBeNull();
});

test('the digest covers the files and variables that the plan names', () => {
  const podPatch = join(failedRun().root, 'patch.yaml');
  const setup = { ...plan.setup, auth: { kind: 'env', variable: 'RKC_TEST_PASSWORD' } };
  const digest = () =>
    inputsOf({ ...plan, setup, provider: { ...plan.provider, podPatch } }, source);
  const first = digest();
  writeFileSync(podPatch, 'spec: {}');
  const second = digest();
  vi.stubEnv('RKC_TEST_PASSWORD', 'other');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(new Set([first, second, digest()]).size).toBe(3);
});
