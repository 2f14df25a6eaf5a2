import { execFile, spawnSync } from 'node:child_process';
import {
  copyFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { measureCheck } from '../../bench/check.ts';
import { compressReport, writeScaledReport } from '../../bench/scaled-report.ts';
import { buildApi, buildEntries, buildPod } from '../../scripts/build.ts';
import { licenceNotices } from '../../scripts/licence-notices.ts';
import { startAnsweringThread } from '../../src/platform/answering-thread.ts';
import { scriptRun } from '../unit/checker/script.ts';
import { refuse, scriptedApi } from '../unit/kube/client/scripted-api.ts';

/**
 * Goal: the bundles that the source makes are small, and run with Node alone. Method: build them,
 * and run copies far from any node_modules.
 */
const root = join(import.meta.dirname, '..', '..');
let dir: string;
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'rkc-dist-'));
  await Promise.all([buildPod(dir), buildEntries(dir), buildApi(dir)]);
}, 300_000);
afterAll(() => rmSync(dir, { recursive: true, force: true }));

// Every job that uses the Action downloads dist/, which holds about 9.1 MiB. The limit leaves room for
// the tool's own code to grow, and still catches a large package that is bundled whole by mistake.
test('the bundles hold no path of this machine and stay under 9.6 MiB', () => {
  let bytes = 0;
  for (const name of readdirSync(dir)) {
    bytes += statSync(join(dir, name)).size;
    expect(readFileSync(join(dir, name), 'utf8').includes(root), name).toBe(false);
  }
  expect(bytes).toBeLessThan(9.6 * 1024 * 1024);
});

describe('the licence notices', () => {
  const notices = () => readFileSync(join(dir, 'index.cjs.LICENSES.txt'), 'utf8');

  test.each([
    ['yaml', 'LICENSE'],
    ['@actions/core', 'LICENSE.md'],
    ['echarts', 'NOTICE'],
    ['echarts', 'licenses/LICENSE-d3'],
    ['zrender', 'LICENSE'], // only a dependency of a dependency
  ])('hold the text of %s/%s', (name, file) => {
    const read = (path: string) => readFileSync(join(root, 'node_modules', name, path), 'utf8');
    expect(notices()).toContain(`\n${name} ${JSON.parse(read('package.json')).version} (`);
    expect(notices()).toContain(read(file).replaceAll('\r\n', '\n').trim());
  });

  test('name no package that is not in the bundle', () => {
    expect(notices()).not.toMatch(/^(vitest|esbuild|@actions\/http-client) \d/m);
  });

  test('are refused for a package without a licence file', () => {
    const other = mkdtempSync(join(tmpdir(), 'rkc-notices-'));
    onTestFinished(() => rmSync(other, { recursive: true }));
    const folder = join(other, 'node_modules', 'a', 'node_modules', '@b', 'c');
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'package.json'), '{"name":"@b/c","version":"1.0.0"}');
    const noticesFor = (bytesInOutput: number) => {
      const inputs = { 'node_modules/a/node_modules/@b/c/lib/index.js': { bytesInOutput } };
      const outputs = { 'x.cjs': { inputs, bytes: 1, imports: [], exports: [] } };
      return licenceNotices('x.cjs', { inputs: {}, outputs }, other);
    };
    expect(() => noticesFor(1)).toThrow('@b/c 1.0.0 has no licence file');
    expect(noticesFor(0)).toBeNull();
  });
});

describe('without node_modules', () => {
  let place: string;
  beforeAll(() => {
    place = mkdtempSync(join(tmpdir(), 'rkc-elsewhere-'));
    cpSync(dir, join(place, 'dist'), { recursive: true });
    cpSync(join(root, 'manifests'), join(place, 'manifests'), { recursive: true });
    copyFileSync(join(root, 'package.json'), join(place, 'package.json'));
    return () => rmSync(place, { recursive: true, force: true });
  });
  const cli = (...args: string[]) =>
    spawnSync(process.execPath, [join(place, 'dist', 'cli.cjs'), ...args], {
      cwd: place,
      encoding: 'utf8',
    });

  test('--help names the tool', () => {
    const { status, stdout } = cli('--help');
    expect(status).toBe(0);
    expect(stdout).toContain('redis-k8s-chaos');
  });
  test('manifests, schema and plan print what they should', () => {
    expect(cli('manifests', 'cluster').stdout).toContain('kind: StatefulSet');
    expect(JSON.parse(cli('schema', 'report').stdout)).toHaveProperty('properties.verdict');
    expect(JSON.parse(cli('schema', 'plan').stdout)).toHaveProperty('properties');
    const plan = cli('plan', '--seed', '5', '--provider', 'kind');
    expect(plan.stderr).toBe('');
    expect(plan.stdout).toContain('seed: 5');
    expect(plan.stdout).toContain('StatefulSet/redis-cluster');
  });
  test('a request reaches the API server of a kubeconfig with its token', async () => {
    const api = await scriptedApi({
      answer: ({ headers }, response) =>
        refuse(response, 403, 'Forbidden', `signed in: ${headers.authorization !== undefined}`),
    });
    onTestFinished(api.close);
    const flags = ['--kubeconfig', api.kubeconfig, '--allow-context', 'scripted'];
    const args = [join(place, 'dist', 'cli.cjs'), 'run', '--provider', 'kubeconfig', ...flags];
    const printed = await new Promise((resolve) =>
      execFile(process.execPath, args, { cwd: place }, (_, out, err) => resolve(out + err)),
    );
    expect(printed).toContain('signed in: true');
  });
  test('check reads a large history, also one that only its worker thread can expand', () => {
    writeScaledReport(join(place, 'plain'), 200_000);
    compressReport(join(place, 'plain'), join(place, 'compressed'));
    const operations = { attempted: 200_000 };
    for (const folder of ['plain', 'compressed']) {
      const { report, maxRssMb } = measureCheck(
        join(place, 'dist', 'cli.cjs'),
        join(place, folder),
      );
      expect(report).toMatchObject({ verdict: 'pass', reasons: [], operations });
      expect(maxRssMb).toBeLessThan(600);
    }
  }, 120_000);
  test('an error of the API that nobody catches is short, and names its class and functions', () => {
    const script = "require('./dist/api.cjs').lint({ plan: 'missing.yaml' })";
    const { stderr } = spawnSync(process.execPath, ['-e', script], {
      cwd: place,
      encoding: 'utf8',
    });
    expect(stderr).toMatch(/^UsageError: cannot read the plan missing\.yaml/m);
    expect(stderr).toMatch(/^ +at (async )?readPlan /m);
    expect(stderr.length).toBeLessThan(2500);
  });
  test('bad input ends with 64', () => {
    expect(cli('run', '--nonsense').status).toBe(64);
  });
});

test("the judge's thread answers from the bundle", { timeout: 120_000 }, async () => {
  const { plan, topology, events } = scriptRun({ backMs: null });
  using thread = startAnsweringThread(join(dir, 'judge.cjs'), 100_000);
  for (const event of events) thread.tell(event);
  const question = { name: 'hasFailedForGood', args: [], plan, topology, nowUs: 0, columns: null };
  expect(await thread.ask(question, new AbortController().signal)).toBe(true);
});
