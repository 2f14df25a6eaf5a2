import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { findPlan } from '../../../src/cli/find-plan.ts';
import { UsageError } from '../../../src/model/errors.ts';

const plan = '.github/redis-chaos.yaml';
let root: string;
let said: string;

function write(files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
}

beforeEach(() => {
  const cwd = process.cwd();
  root = realpathSync(mkdtempSync(join(tmpdir(), 'rkc-find-plan-')));
  write({
    '.git/HEAD': '',
    [plan]: 'setup: {manifests: deploy}',
    'deploy/redis.yaml': '',
    'app/own.yaml': '',
  });
  vi.stubEnv('GITHUB_ACTIONS', 'true');
  said = '';
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    said += text;
    return true;
  });
  return () => {
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
    process.chdir(cwd);
    rmSync(root, { recursive: true });
  };
});

/** The invocation, with the folder in which the command then works. */
async function found(line: string, folder = '.') {
  process.chdir(join(root, folder));
  const argv = line.split(' ');
  const given = parseArguments(argv) as Parameters<typeof findPlan>[1];
  const invocation = await findPlan(argv, given, new AbortController().signal);
  return { ...invocation, folder: relative(root, process.cwd()) };
}

describe('without a plan', () => {
  test.each([
    'run',
    'lint',
    'plan',
    'suite',
    'fix',
    'run --base main',
    'run --provider kind',
    'run --assert-only',
  ])('%s takes the only plan, also from a subfolder, and says so', async (line) => {
    expect(await found(line)).toMatchObject({ planPath: plan, folder: '' });
    expect(said).toBe(`using ${plan}, the repository's only plan\n`);
    expect(await found(line, 'app')).toMatchObject({ planPath: plan, folder: '' });
    expect(said).toContain(`only plan; paths start at ${root}\n`);
  });

  test.each([
    '--manifests own.yaml',
    '--chart own',
    '--topology cluster',
    '--existing',
    '--assert-only --provider kubeconfig',
  ])('%s is a source', async (flags) => {
    expect(await found(`run ${flags}`, 'app')).toMatchObject({ planPath: null, folder: 'app' });
  });

  test.each([
    'setup: {steps: [{command: make}]}',
    'faults: {toSteps: [{command: make}]}',
    "probes: ['Deployment/web: ./ping']",
    'setup: {render: {command: make, watch: [deploy]}, assumes: []}',
    'setup: {chart: helmfile.yaml}',
    'setup: {steps: [{chart: helmfile.yaml}]}',
    'faults: {toChart: helmfile.yaml}',
    'provider: {name: kubeconfig}',
    "setup: {manifests: deploy, auth: 'env:HOME'}",
  ])('a plan with %s must be named', async (text) => {
    write({ [plan]: text, 'helmfile.yaml': 'releases:\n  - {name: "{{ .x }}", chart: ./redis}\n' });
    await expect(found('run', 'app')).rejects.toThrow(`allow that: redis-k8s-chaos run ${plan}.`);
    expect(await found(`run ${plan}`)).toMatchObject({ planPath: plan });
  });

  test("the user's cluster gets neither an unnamed plan nor, beside it, the sample", async () => {
    await expect(found('run --provider kubeconfig')).rejects.toThrow('your own cluster');
    rmSync(join(root, plan));
    expect(await found('run --provider kubeconfig')).toMatchObject({ planPath: null });
  });

  test('several plans are bad input, with both ways out', async () => {
    write({ '.github/redis-chaos/other.yml': 'seed: 1' });
    const error = await found('lint').catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(UsageError);
    expect(String(error)).toMatch(/other\.yml.*redis-k8s-chaos lint \.github.*--topology cluster/);
  });

  test.each(['replica: {count: 2}', 'apiVersion: v1\nkind: Secret'])(
    'a file with %j is no second plan, but is refused as the only one',
    async (text) => {
      write({ '.github/redis-chaos/values.yaml': text });
      expect(await found('lint')).toMatchObject({ planPath: plan });
      rmSync(join(root, plan));
      await expect(found('lint')).rejects.toThrow(/unknown key replica|not a plan/);
    },
  );

  test.each(['setup: {chart: [', 'setup: {chrat: a}', 'seed: 1\nstup: {}', '# defaults'])(
    'a file with %j is a second plan',
    async (text) => {
      write({ '.github/redis-chaos/other.yaml': text });
      await expect(found('lint')).rejects.toThrow('several plans');
    },
  );

  test('a plain Helmfile and a URL as a probe need no consent', async () => {
    write({
      [plan]: "setup: {chart: helmfile.yaml}\nprobes: ['http://web/']",
      'helmfile.yaml': 'releases:\n  - {name: kv, chart: ./redis}\n',
    });
    expect(await found('run', 'app')).toMatchObject({ planPath: plan });
  });

  test.each([
    ['if there is none', () => rmSync(join(root, plan))],
    ['in npm start', () => vi.stubEnv('REDIS_K8S_CHAOS_NPM_START', 'true')],
    ['in a repository within the repository', () => write({ 'app/.git': '' })],
  ])('none is taken %s', async (_, arrange) => {
    arrange();
    expect(await found('run', 'app')).toMatchObject({ planPath: null, folder: 'app' });
  });

  test('an invalid plan is an error, and no reason to test the shipped manifests', async () => {
    write({ [plan]: 'sead: 1' });
    await expect(found('run')).rejects.toThrow(`${plan}:1:1: unknown key sead`);
  });
});

describe('from a subfolder', () => {
  test.each([plan, `../${plan}`])('%s works from the root', async (path) => {
    expect(await found(`lint ${path}`, 'app')).toMatchObject({ planPath: plan, folder: '' });
  });

  test('a plan whose paths exist there keeps them', async () => {
    write({ 'app/deploy/redis.yaml': '' });
    expect(await found(`run ../${plan}`, 'app')).toMatchObject({
      planPath: `../${plan}`,
      folder: 'app',
    });
    expect(said).toBe('');
  });

  test('a path that a flag overrides does not count', async () => {
    expect(await found(`run ../${plan} --manifests own.yaml`, 'app')).toMatchObject({
      folder: 'app',
    });
  });

  test('the paths of flags still lead where they did', async () => {
    const flags =
      '--values own.yaml --values https://example.com/v.yaml --set-file k=own.yaml --report-dir out';
    expect(await found(`run ${flags} --base main`, 'app')).toMatchObject({
      baseRef: 'main',
      flags: {
        values: {
          values: ['./app/own.yaml', 'https://example.com/v.yaml'],
          setFile: ['k=./app/own.yaml'],
          reportDir: './app/out',
        },
      },
    });
  });
});
