import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openWorkspace, startTool } from '../../support/run-tool.ts';

/**
 * Goal: on an event with secrets, a repository's program starts only from its own unchanged commit.
 * Method: a mock event, and programs that note their start and fail, so that no run follows.
 */

const files = {
  'helmfile.yaml.gotmpl': 'releases:\n  - {name: {{ "kv" }}, chart: ./redis}\n',
  'helmfile-plan.yaml': 'setup: {chart: helmfile.yaml.gotmpl}\n',
  'render.yaml': 'setup:\n  render: {command: helmfile, watch: [render.yaml]}\n  assumes: []\n',
  'steps.yaml': 'setup:\n  manifests: redis.yaml\n  steps: [{command: helmfile}]\n',
  'cluster.yaml': 'provider: {name: kubeconfig, kubeconfig: config.yaml, allowContext: lab}\n',
  'variable.yaml': 'setup: {manifests: redis.yaml, auth: "env:HOME"}\n',
  'redis.yaml':
    '{apiVersion: v1, kind: Pod, metadata: {name: kv}, spec: {containers: [{name: redis, image: "redis:8"}]}}',
  '.gitignore': 'ignored\n',
};

/** A checkout of `head`, whose parent `main` is the default branch. */
function openJob() {
  const workspace = openWorkspace();
  onTestFinished(workspace[Symbol.dispose]);
  const [bin, dir] = [join(workspace.dir, 'bin'), join(workspace.dir, 'head')];
  const write = (name: string, text = 'text', mode = 0o644) => {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), text, { mode });
  };
  const git = (line: string) =>
    execFileSync('git', `-c user.name=a -c user.email=a@example.org ${line}`.split(' '), {
      cwd: dir,
      encoding: 'utf8',
      stdio: 'pipe',
    }).trim();
  for (const [name, text] of Object.entries(files)) write(name, text);
  const helmfile = (rest: string) => write('../bin/helmfile', `#!/bin/sh\n${rest}\n`, 0o755);
  helmfile(': > "$0.started"; exit 1');
  for (const name of ['docker', 'podman', 'kind'])
    write(`../bin/${name}`, `#!/bin/sh\n: > "${bin}/asked"; exit 1\n`, 0o755);
  for (const line of ['init', 'add .', 'commit -m main', 'commit --allow-empty -m head']) git(line);
  const [main, head] = [git('rev-parse HEAD^'), git('rev-parse HEAD')];
  async function run(event: string, owner: string, line: string, ref = 'refs/heads/main') {
    const repo = { full_name: `${owner}/shop` };
    const payloads: Record<string, object> = {
      pull_request_target: { pull_request: { head: { repo, sha: head } } },
      workflow_run: { workflow_run: { head_repository: repo, head_sha: head } },
    };
    const payload = { repository: { default_branch: 'main' }, ...payloads[event] };
    write('../event.json', JSON.stringify(payload));
    const env = {
      ...workspace.env,
      PATH: `${bin}:${process.env.PATH}`,
      GITHUB_EVENT_NAME: event,
      GITHUB_EVENT_PATH: join(workspace.dir, 'event.json'),
      GITHUB_REPOSITORY: 'own/shop',
      GITHUB_REF: ref,
      GITHUB_SHA: main,
    };
    const args = (line.startsWith('lint') ? line : `${line} --provider kind`).split(' ');
    const { exitCode, stdout, stderr } = await startTool({ ...workspace, dir, env }, args).result;
    const hasStarted = existsSync(join(bin, 'helmfile.started'));
    const wantsCluster = existsSync(join(bin, 'asked'));
    return { exitCode, said: stdout + stderr, hasStarted, wantsCluster };
  }
  return { write, helmfile, git, run };
}

type Job = ReturnType<typeof openJob>;

const started = { hasStarted: true };
const refused = (why: string) => ({
  exitCode: 64,
  hasStarted: false,
  wantsCluster: false,
  said: expect.stringMatching(`${why}. Use \`pull_request\``.replaceAll(' ', '\\s+')),
});

test.each([
  ['pull_request_target', 'run helmfile-plan.yaml'],
  ['pull_request_target', 'run helmfile-plan.yaml --base HEAD^'],
  ['pull_request_target', 'run steps.yaml'],
  ['pull_request_target', 'run cluster.yaml'],
  ['pull_request_target', 'run variable.yaml'],
  ['workflow_run', 'suite steps.yaml'],
  ['workflow_run', 'run render.yaml'],
  ['issue_comment', 'lint render.yaml --run-render'],
  ['an_unknown_event', 'run render.yaml'],
])("on %s, a fork's commit is refused by %s", async (event, line) => {
  const result = await openJob().run(event, 'fork', line);
  expect(result).toMatchObject(refused('is at another commit'));
});

test.each([
  ['pull_request', 'fork', 'run helmfile-plan.yaml'],
  ['pull_request_target', 'own', 'run helmfile-plan.yaml'],
  ['workflow_run', 'own', 'run render.yaml'],
])('on %s, a commit of %s/shop starts its program in %s', async (event, owner, line) => {
  expect(await openJob().run(event, owner, line)).toMatchObject(started);
});

test("a run with a step's command goes on to its cluster from an own commit", async () => {
  const result = await openJob().run('workflow_run', 'own', 'run steps.yaml --client none');
  expect(result).toMatchObject({ exitCode: 3, wantsCluster: true });
});

test.each([
  ['refs/heads/main', started],
  ['refs/pull/1/merge', refused('is at another commit')],
])("the event's own commit counts only on the default branch: %s", async (ref, expected) => {
  const job = openJob();
  job.git('checkout HEAD^');
  expect(await job.run('issue_comment', 'fork', 'run render.yaml', ref)).toMatchObject(expected);
});

test.each([
  ['redis.yaml', refused('redis.yaml is changed or added')],
  ['new/script.sh', refused('script.sh is changed or added')],
  ['ignored', refused('ignored is changed or added')],
  ['report/comment.md', started],
])('an own commit with a written file %s', async (name, expected) => {
  const job = openJob();
  job.write(name);
  const line = 'lint render.yaml --run-render';
  expect(await job.run('workflow_run', 'own', line)).toMatchObject(expected);
});

test('a second lint passes over the SARIF file of the first, while it is unchanged', async () => {
  const job = openJob();
  job.helmfile('cat redis.yaml');
  const lint = () =>
    job.run('workflow_run', 'own', 'lint render.yaml --run-render --sarif a.sarif');
  expect(await lint()).toMatchObject({ exitCode: 0 });
  expect(await lint()).toMatchObject({ exitCode: 0 });
  job.write('a.sarif');
  expect(await lint()).toMatchObject(refused('a.sarif is changed or added'));
});

test('an own commit may have the report of an earlier step in the folder of its flag', async () => {
  const job = openJob();
  job.write('out/comment.md');
  const line = 'run render.yaml --report-dir out';
  expect((await job.run('workflow_run', 'own', line)).said).not.toContain('changed or added');
  expect(await job.run('workflow_run', 'own', `${line}2`)).toMatchObject({
    exitCode: 64,
    said: expect.stringContaining('comment.md'),
  });
});

test('a plan from outside the own checkout is refused', async () => {
  const job = openJob();
  job.write('../download/plan.yaml', files['render.yaml']);
  const result = await job.run('workflow_run', 'own', 'run ../download/plan.yaml');
  expect(result).toMatchObject(refused('Git does not track \\S+plan.yaml'));
});

test.each<[string, boolean, (job: Job) => unknown]>([
  ['HEAD^', true, () => {}],
  ['base', true, ({ git }) => git('worktree add base HEAD^')],
  [
    '../base',
    false,
    ({ git }) => ['worktree add ../base', '-C ../base commit --allow-empty -m other'].map(git),
  ],
])('with an own head, the base %s is rendered: %s', async (base, isRendered, prepare) => {
  const job = openJob();
  prepare(job);
  // A file that the program adds must not stop its next start.
  job.helmfile(': > cache; cat redis.yaml; echo >> "$0.started"');
  const line = `lint render.yaml --run-render --base ${base}`;
  expect(await job.run('pull_request_target', 'own', line)).toMatchObject(
    isRendered
      ? { exitCode: 0, said: expect.stringContaining('Also in the base') }
      : refused('base is at another commit'),
  );
});
