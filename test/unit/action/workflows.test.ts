import { execFileSync, type StdioOptions, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createLinter } from 'actionlint';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { tiers } from '../../../scripts/test/tiers.ts';
import { actionInputs } from '../../../src/action/input-table.ts';
import { actionOutputs } from '../../../src/action/outputs.ts';
import { nightlyText, requiredCheck, workflowText } from '../../../src/init/workflow-file.ts';
import { toolRepository } from '../../../src/model/repository.ts';

/**
 * Goal: the workflows that people copy, and our own, are right and safe. Method: actionlint, and what
 * it does not look at: pins, permissions, deadlines, and the inputs and outputs of this Action.
 */

const root = join(import.meta.dirname, '..', '..', '..');
const folders = ['workflows', '.github/workflows', 'test/fixtures/act'];
const files = folders.flatMap((folder) =>
  readdirSync(join(root, folder)).map((name) => `${folder}/${name}`),
);
const examples = ['single-job', 'nightly', 'version-matrix', 'bring-your-own', 'upgrade'];

interface Step {
  readonly name?: string;
  readonly uses?: string;
  readonly id?: string;
  readonly run?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly with?: Readonly<Record<string, unknown>>;
}
interface Job {
  readonly strategy?: { readonly matrix: Readonly<Record<string, readonly string[]>> };
  readonly 'timeout-minutes'?: number;
  readonly permissions?: object;
  readonly needs?: readonly string[];
  readonly steps: readonly Step[];
}
interface Workflow {
  readonly permissions?: Readonly<Record<string, string>>;
  readonly concurrency?: object;
  readonly jobs: Readonly<Record<string, Job>>;
}

let lint: Awaited<ReturnType<typeof createLinter>>;
// it keeps what it read, and ends with `unreachable` when its memory is full
beforeEach(async () => {
  lint = await createLinter();
});

/** What a job may do beyond reading, and why nothing less does. */
const writes: Readonly<Record<string, readonly string[]>> = {
  // a comment on the pull request; a signature
  'workflows/comment-and-attest.yml': ['pull-requests', 'id-token', 'attestations'],
  // the release and its tag, the image, their signatures
  '.github/workflows/release.yml': [
    'contents',
    'packages',
    'id-token',
    'attestations',
    'artifact-metadata',
  ],
};

/** What a job may read beyond the contents: the history is an artifact of an earlier run. */
const reads: Readonly<Record<string, readonly string[]>> = { 'workflows/nightly.yml': ['actions'] };

/** Scopes and runner labels that GitHub has and this actionlint does not know yet. */
const isTooNew = (message: string) =>
  /^unknown permission scope "(attestations|artifact-metadata)"|^label "ubuntu-2[46]\.04(-arm)?" is unknown/.test(
    message,
  );

/** Everything wrong with a workflow, one line each. */
function complaints(file: string, text: string): string[] {
  const workflow = parse(text) as Workflow;
  return [
    ...lint(text, file)
      .filter(({ message }) => !isTooNew(message))
      .map(({ line, message }) => `${line}: ${message}`),
    ...unpinned(text),
    ...permissionsOf(workflow, file),
    ...Object.entries(workflow.jobs).flatMap(([name, job]) => [
      ...(job['timeout-minutes'] === undefined ? [`job ${name} has no timeout-minutes`] : []),
      ...job.steps.flatMap(unknownInputs),
    ]),
    ...unknownOutputs(text),
  ];
}

function unpinned(text: string): string[] {
  return [...text.matchAll(/uses: (\S+)(.*)/g)]
    .filter(([, uses]) => uses !== './')
    .filter(([line]) => !/uses: [\w-]+\/[\w.-]+@[0-9a-f]{40} # v\d/.test(line))
    .map(([line]) => `not pinned to a commit: ${line}`);
}

function permissionsOf({ permissions, jobs }: Workflow, file: string): string[] {
  if (permissions === undefined) return ['no permissions at the top'];
  const ofJobs = Object.values(jobs)
    .flatMap((job) => Object.entries(job.permissions ?? {}))
    .filter(([name, access]) => !(access === 'write' ? writes : reads)[file]?.includes(name));
  return [...Object.entries(permissions), ...ofJobs]
    .filter(([name, access]) => name !== 'contents' || access !== 'read')
    .map(([name, access]) => `permission ${name}: ${access} is more than needed`);
}

function isOurs({ uses }: Step): boolean {
  return uses === './' || (uses ?? '').startsWith(`${toolRepository}@`);
}

function unknownInputs(step: Step): string[] {
  if (!isOurs(step)) return [];
  const names = actionInputs.map(({ name }) => name);
  return Object.keys(step.with ?? {})
    .filter((name) => !names.includes(name))
    .map((name) => `no such input: ${name}`);
}

function unknownOutputs(text: string): string[] {
  return [...text.matchAll(/steps\.(?:chaos|trend|parent)\.outputs\.([\w-]+)/g)]
    .map(([, name = '']) => name)
    .filter((name) => !Object.hasOwn(actionOutputs, name))
    .map((name) => `no such output: ${name}`);
}

const read = (file: string) => readFileSync(join(root, file), 'utf8');

test.each(files)('%s is right', (file) => {
  expect(complaints(file, read(file))).toEqual([]);
});

test.each(['redis-chaos.yml', 'redis-chaos-nightly.yml'])(
  "release 1.8.0's %s uses only inputs and outputs that still exist",
  (name) => {
    const text = read(`test/fixtures/released-init/4fc3ec93/${name}`);
    const others = complaints('workflows/nightly.yml', text).filter((one) => !/pinned/.test(one));
    expect(others).toEqual([]);
  },
);

describe('the check', () => {
  const [file = ''] = files;
  const broken: readonly (readonly [string, string, string, RegExp])[] = [
    ['an expression', 'steps.chaos.outputs', 'stepz.chaos.outputs', /undefined variable "stepz"/],
    ['a tag for a pin', '@3d3c42e5aac5ba805825da76410c181273ba90b1 #', '@v7 #', /not pinned/],
    ['a permission', 'contents: read', 'contents: write', /more than needed/],
    ['no deadline', '    timeout-minutes: 240\n', '', /no timeout-minutes/],
    ['an input', 'manifests: deploy', 'manifest: deploy', /no such input: manifest/],
    ['an output', 'outputs.report-dir', 'outputs.report', /no such output: report/],
  ];
  test.each(broken)('sees %s', (_, from, to, message) => {
    const example = 'workflows/pull-request.yml';
    const text = read(example).replaceAll(from, to);
    expect(text).not.toBe(read(example));
    expect(complaints(file, text).join('\n')).toMatch(message);
  });
});

test.each(examples)('%s.yml keeps the report whatever happens, and does not pile up', (name) => {
  const text = read(`workflows/${name}.yml`);
  const { jobs, concurrency } = parse(text) as Workflow;
  expect(concurrency).toBeDefined();
  const { trend: _, ...running } = jobs;
  for (const { steps } of Object.values(running)) {
    const last = steps.at(-1);
    expect(last).toMatchObject({
      if: 'always()',
      with: { path: expect.stringContaining('steps.chaos.outputs.report-dir') },
    });
    expect(last?.uses).toMatch(/^actions\/upload-artifact@/);
  }
});

test('a release never moves the tag of a version, and moves that of the major one', () => {
  const { jobs } = parse(read('.github/workflows/release.yml')) as Workflow;
  const runs = Object.values(jobs).flatMap(({ steps }) => steps.flatMap(({ run }) => run ?? []));
  const text = runs.join('\n');
  expect(text).toContain('gh release create "$TAG"');
  expect(text).toContain('--verify-tag');
  expect(text).toMatch(/git\/refs\/tags\/\$major" .*force=true/);
  expect(text).not.toMatch(/refs\/tags\/\$TAG|push .*--force|tag .*-f/);
});

// with a socket for its input, as Node's pipes are, Bash takes itself for a remote shell and runs ~/.bashrc
const stdio: StdioOptions = ['ignore', 'pipe', 'inherit'];

test('a release is refused in a repository that package.json does not name', () => {
  const { jobs } = parse(read('.github/workflows/release.yml')) as Workflow;
  const script = jobs.package?.steps.find(({ env }) => env?.REPOSITORY)?.run ?? '';
  const releaseIn = (REPOSITORY: string) => {
    const env = { PATH: process.env.PATH, REPOSITORY };
    return spawnSync('bash', ['-e', '-c', script], { cwd: root, env, stdio, encoding: 'utf8' });
  };
  expect(releaseIn(toolRepository.toUpperCase())).toMatchObject({ status: 0, stdout: '' });
  expect(releaseIn('some/fork')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('npm run rename -- some/fork'),
  });
});

test.each([
  ['a first run', '"release view"*', 'old', 0, /^release create .*\napi --method PATCH .*\n$/],
  ['a rerun', 'none', 'old', 0, /^api --method PATCH .*\n$/],
  ['a refused tag', '*--method*', 'old', 1, /git push origin \+new:refs\/tags\/v1'/],
  ['a rerun after the tag was pushed', '*--method*', 'new', 0, /^$/],
])('publishing a release: %s', (_name, failing, majorAt, status, output) => {
  const { jobs } = parse(read('.github/workflows/release.yml')) as Workflow;
  const gh = `gh() { case "$*" in ${failing}) return 1;; *--jq*) echo ${majorAt};; *) echo "$*";; esac; }`;
  const script = `${gh}\n${jobs.publish?.steps.at(-1)?.run}`;
  const env = { PATH: process.env.PATH, TAG: 'v1.2.3', COMMIT: 'new' };
  const ran = spawnSync('bash', ['-e', '-c', script], { env, stdio, encoding: 'utf8' });
  expect(ran).toMatchObject({ status, stdout: expect.stringMatching(output) });
});

const hasJq = spawnSync('jq', ['--version'], { stdio: 'ignore' }).status === 0;

describe.skipIf(!hasJq)('the comment on a pull request', () => {
  const { jobs } = parse(read('workflows/comment-and-attest.yml')) as Workflow;
  const step = jobs.comment?.steps.at(-1);
  const marker = step?.env?.MARKER ?? '';
  const body = `${marker}\n## Pass\n\n[The whole report, with its page](https://ci/1#artifacts)\n`;
  const bot = { login: 'github-actions[bot]' };
  const ofOthers = [
    { id: 1, user: { login: 'someone' }, body },
    { id: 2, user: bot, body: 'Coverage: 80 %' },
  ];
  const gh = `#!/bin/sh
if [ "$2" = --paginate ]; then cat pages.json; else echo "$4 $5 $7"; cat comment.md; fi
`;

  /** The request that the step makes, and its body, given these pages of comments. */
  function postedAfter(...pages: readonly (readonly object[])[]): string {
    const dir = mkdtempSync(join(tmpdir(), 'rkc-comment-'));
    try {
      mkdirSync(join(dir, 'report'));
      writeFileSync(join(dir, 'report/comment.md'), '## Pass\n');
      writeFileSync(join(dir, 'pages.json'), pages.map((page) => JSON.stringify(page)).join(''));
      writeFileSync(join(dir, 'gh'), gh, { mode: 0o755 });
      const env = {
        PATH: `${dir}:${process.env.PATH}`,
        ISSUES: 'issues',
        PULL_REQUEST: '7',
        MARKER: marker,
        RUN: 'https://ci/1',
      };
      const options = { cwd: dir, env, stdio, encoding: 'utf8' } as const;
      return execFileSync('bash', ['-e', '-c', step?.run ?? ''], options);
    } finally {
      rmSync(dir, { recursive: true, force: true });
    }
  }

  test('is new where there is none, or only those of other tools and people', () => {
    const created = `POST issues/7/comments body=@comment.md\n${body}`;
    expect(postedAfter([])).toBe(created);
    expect(postedAfter(ofOthers)).toBe(created);
  });

  test('replaces the one with its marker, on whichever page', () => {
    const posted = postedAfter(ofOthers, [{ id: 4_000_000_003, user: bot, body }], ofOthers);
    expect(posted).toBe(`PATCH issues/comments/4000000003 body=@comment.md\n${body}`);
  });
});

test('the cache is filled on main, where every pull request can read it', () => {
  const { on } = parse(read('workflows/cached.yml'));
  expect(on.push).toMatchObject({
    branches: ['main'],
    paths: expect.arrayContaining(['.github/workflows/cached.yml']), // which the key depends on
  });
});

test('our own gate waits for every job', () => {
  const { jobs, permissions } = parse(read('.github/workflows/ci.yml')) as Workflow;
  expect(permissions).toEqual({});
  const { 'all-passed': gate, ...others } = jobs;
  expect(gate).toMatchObject({ if: 'always()', needs: Object.keys(others) });
});

test('our own workflow runs npm test and every shard of the full tier, and a skip fails it', () => {
  const { jobs } = parse(read('.github/workflows/ci.yml')) as Workflow;
  const commands = Object.values(jobs)
    .flatMap(({ steps, strategy }) =>
      steps.flatMap(({ run = '' }) => {
        const [expression, key = ''] = /\$\{\{ matrix\.(\w+) \}\}/.exec(run) ?? [];
        if (expression === undefined) return run;
        return strategy?.matrix[key]?.map((value) => run.replace(expression, value)) ?? [];
      }),
    )
    .filter((run) => /npm (run )?test/.test(run));
  for (const command of commands) expect(command).toContain('--no-skip');
  expect(commands).toContainEqual(expect.stringContaining('npm test -- --no-skip'));
  for (const part of tiers.full) {
    const pattern = new RegExp(`test:full -- ${part} --shard (\\S+)`);
    const shards = commands.flatMap((command) => pattern.exec(command)?.[1] ?? []);
    expect(shards, part).not.toEqual([]);
    expect(shards, part).toEqual(shards.map((_, at) => `${at + 1}/${shards.length}`));
  }
});

test('the example in docs/reference/action.md is right too', () => {
  const [, text = ''] = /```yaml\n(name: [\s\S]*?)```/.exec(read('docs/reference/action.md')) ?? [];
  expect(text).toContain(`${toolRepository}@`);
  expect(complaints('example.yml', text)).toEqual([]);
});

describe('the workflow that init writes', () => {
  const action = `${toolRepository}@${'a'.repeat(40)}`;
  const plans = ['prod', '1.0'].map((name) => ({ name, path: `.github/redis-chaos/${name}.yaml` }));

  test.each([1, 2])('for %i plans takes the same steps in each job of a plan', (count) => {
    const some = plans.slice(0, count).map((plan, at) => ({
      ...plan,
      ...(at === 0 && { needsHelmfile: true, needsSubmodules: true }),
    }));
    const text = workflowText('./', some);
    expect(complaints('written.yml', text)).toEqual([]);
    const { [requiredCheck]: gate, ...jobs } = parse(text).jobs;
    const stepsOf = ({ steps }) =>
      steps.flatMap(
        ({ name, id, with: inputs }) => name ?? (id === 'chaos' ? inputs.plan : (id ?? [])),
      );
    expect(Object.values(jobs).map(stepsOf)).toEqual([
      ...Array(5).fill(['parent', 'Install helmfile', plans[0].path]),
      ...Array(5 * (count - 1)).fill([plans[1].path]),
    ]);
    const deciding = Object.keys(jobs).filter((id) => id.startsWith('decide'));
    expect([[gate.needs].flat(), gate.if]).toEqual([deciding, 'always()']);
    // An earlier job that fails or is cancelled must neither skip the decision nor stand in for it.
    for (const id of deciding) {
      expect(jobs[id].if).toMatch(/^\$\{\{ !cancelled\(\) \}\}$/);
      expect(JSON.stringify(jobs[id])).not.toMatch(/\.result|outputs\.parts/);
    }
    const passes = (...results) => {
      const RESULT = gate.steps[0].env.RESULT.replaceAll(/\$\{\{.*?\}\}/g, () => results.shift());
      return spawnSync('/bin/sh', ['-ec', gate.steps[0].run], { env: { RESULT } }).status === 0;
    };
    expect(passes('success', 'success')).toBe(true);
    for (const last of ['failure', 'cancelled', 'skipped'])
      expect(passes(...['success', last].slice(-count))).toBe(false);
  });

  test("gives no plan another's runs", () => {
    const { jobs } = parse(workflowText('./', plans));
    const inputsOf = (id, key) => jobs[id].steps.flatMap((step) => step.with?.[key] ?? []);
    expect(['decide-1', 'decide-2'].flatMap((id) => inputsOf(id, 'pattern'))).toEqual([
      'redis-chaos-1-part-*',
      'redis-chaos-2-part-*',
    ]);
    expect(inputsOf('deploy-more-2', 'name')[0]).toMatch(/^redis-chaos-2-part-second-/);
  });

  test('has a single job for a plan that needs one runner', () => {
    const { jobs } = parse(workflowText(action, [{ ...plans[0], needsOneRunner: true }]));
    expect(Object.keys(jobs)).toEqual([requiredCheck]);
  });

  test.each([1, 2])(
    'with single jobs for %i plans is valid, and always starts the required check',
    (count) => {
      const text = workflowText(action, plans.slice(0, count), true);
      const { on, jobs } = parse(text);
      expect(complaints('written.yml', text)).toEqual([`not pinned to a commit: uses: ${action}`]);
      expect(on).toEqual({ pull_request: null, merge_group: null });
      expect(jobs[requiredCheck].if).toBe(count === 1 ? undefined : 'always()');
    },
  );

  test.each([1, 2])(
    'for %i plans runs only installations and the gate, and shares no token',
    (count) => {
      const some = plans
        .slice(0, count)
        .map((plan) => ({ ...plan, needsHelmfile: true, needsSubmodules: true, renders: true }));
      const [check, nightly] = [workflowText('./', some, true), nightlyText(action, some)];
      expect(complaints('written.yml', check)).toEqual([]);
      const scripts = (text: string) =>
        Object.values((parse(text) as Workflow).jobs)
          .flatMap(({ steps }) => steps)
          .flatMap(({ run, name }) => (run ? name : []));
      expect(scripts(check)).toEqual(['Install helmfile', 'Every plan passed'].slice(0, count));
      expect(scripts(nightly)).toEqual(['Install helmfile']);
      const { suite, trend } = parse(nightly).jobs;
      expect(check + JSON.stringify(suite)).not.toMatch(/token/i);
      expect(trend.permissions).toEqual({ actions: 'read' });
      expect(parse(check).jobs[count === 1 ? requiredCheck : 'plan'].steps).toMatchObject([
        { with: { 'fetch-depth': 2, submodules: 'recursive' } },
        { id: 'parent', uses: './', with: { 'find-base': true } },
        {
          with: {
            ref: expect.stringContaining('parent.outputs.base-commit'),
            path: '.redis-chaos-base',
          },
        },
        { name: 'Install helmfile' },
        { id: 'chaos', with: { base: '.redis-chaos-base' } },
        { if: 'always()', 'continue-on-error': true },
      ]);
    },
  );

  test('installs helmfile only on the processor and from the archive of its checksum', () => {
    const text = workflowText(action, [{ name: 'a', path: 'a.yaml', needsHelmfile: true }], true);
    const { run, env } = parse(text).jobs[requiredCheck].steps.find((step: Step) => step.run);
    const dir = mkdtempSync(join(tmpdir(), 'rkc-helmfile-'));
    onTestFinished(() => rmSync(dir, { recursive: true }));
    writeFileSync(join(dir, 'helmfile'), 'program');
    const archive = execFileSync('tar', ['-czf', '-', 'helmfile'], { cwd: dir });
    writeFileSync(join(dir, 'archive'), archive);
    const curl = 'curl() { echo "download $*"; cp ../../archive helmfile.tar.gz; }';
    const install = (RUNNER_ARCH: string, SHA256: string) => {
      const runner = {
        RUNNER_ARCH,
        RUNNER_TEMP: join(dir, 'temp'),
        GITHUB_PATH: join(dir, 'path'),
      };
      return spawnSync('bash', ['-ec', `${curl}\n${run}`], {
        env: { PATH: process.env.PATH, ...env, ...runner, SHA256 },
        encoding: 'utf8',
      });
    };
    const checksum = createHash('sha256').update(archive).digest('hex');

    const arm = install('ARM64', checksum);
    expect(arm.status).toBe(1);
    expect(arm.stdout).toMatch(/^::error::.*no checksum of helmfile for ARM64.*\n$/);
    expect(install('X64', env.SHA256)).toMatchObject({
      status: 1,
      stdout: expect.stringContaining('FAILED'),
    });
    expect(readdirSync(dir)).not.toContain('path');
    expect(install('X64', checksum)).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('_linux_amd64'),
    });
    const folder = readFileSync(join(dir, 'path'), 'utf8').trim();
    expect(readFileSync(join(folder, 'helmfile'), 'utf8')).toBe('program');
  });

  test('runs each plan, and its gate fails unless all passed', () => {
    const { jobs } = parse(workflowText(action, plans, true));
    expect(jobs.plan.strategy.matrix.include).toEqual(
      plans.map(({ name, path }) => ({ name, plan: path })),
    );
    const { needs, steps } = jobs[requiredCheck];
    expect(needs).toBe('plan');
    const gate = (RESULT: string) => () =>
      execFileSync('/bin/sh', ['-ec', steps[0].run], { env: { RESULT } });
    expect(gate('success')).not.toThrow();
    for (const result of ['failure', 'cancelled', 'skipped']) expect(gate(result)).toThrow();
  });

  test.each([1, 2])('has a valid nightly with a suite for each of %i plans', (count) => {
    const some = plans
      .slice(0, count)
      .map((plan) => ({ ...plan, needsHelmfile: true, needsSubmodules: true }));
    const text = nightlyText(action, some);
    expect(complaints('workflows/nightly.yml', text)).toEqual(
      Array(2).fill(`not pinned to a commit: uses: ${action}`),
    );
    expect(parse(text).jobs.suite).toMatchObject({
      strategy: { matrix: { include: some.map(({ path }) => ({ plan: path })) } },
      steps: [
        { with: { submodules: 'recursive' } },
        { name: 'Install helmfile' },
        { with: { suite: true } },
        { if: 'always()' },
      ],
    });
  });

  test('checks out a local Action for the trend too', () => {
    const text = nightlyText('./', plans);
    expect(complaints('workflows/nightly.yml', text)).toEqual([]);
    const { permissions, steps } = parse(text).jobs.trend;
    expect(permissions.contents).toBe('read');
    expect(steps[0].uses).toMatch(/^actions\/checkout@/);
  });

  test('refuses a path that GitHub would evaluate', () => {
    const path = ['$', '{{ github.token }}.yaml'].join('');
    expect(() => workflowText(action, [{ name: 'a', path }])).toThrow(/cannot name the plan/);
  });
});
