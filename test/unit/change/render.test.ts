import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import * as api from '../../../src/api.ts';
import { readChange } from '../../../src/change/compare/read-change.ts';
import { changeMarkdown } from '../../../src/change/result-markdown.ts';
import { lintText } from '../../../src/lint/text.ts';
import { allowingPrograms } from '../../../src/model/release-file.ts';
import { formatPlan } from '../../../src/plan/format.ts';
import { emptySource } from '../../../src/plan/plan-source.ts';
import { checkPlan } from '../../../src/run/check-plan.ts';
import { forReplay, replayRemarks } from '../../../src/run/evidence/conditions.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { scriptsOf } from '../../../src/source/render/command.ts';
import { upgradeFromBase } from '../../../src/trials/upgrade-from-base.ts';
import { openWorkspace } from '../../support/run-tool.ts';
import { commitAsMain } from '../../support/tutorial.ts';

/** Goal: a plan with `setup.render` tests what each side's command prints, and hides no gap. */

const login =
  '[{name: REDIS_HOST, value: kv}, {name: REDIS_PASSWORD, valueFrom: {secretKeyRef: {name: kv, key: password}}}]';
const workload = (kind: string, name: string, container: string) =>
  `{apiVersion: apps/v1, kind: ${kind}, metadata: {name: ${name}}, spec: {selector: {matchLabels: {app: ${name}}}, template: {metadata: {labels: {app: ${name}}}, spec: {containers: [{name: main, env: ${login}, ${container}}]}}}}`;
const web = workload('Deployment', 'web', "image: 'web:1'");
const manifests = [
  '{apiVersion: v1, kind: Secret, metadata: {name: kv}, stringData: {password: fixed-word}}',
  '{apiVersion: v1, kind: Service, metadata: {name: kv}, spec: {selector: {app: kv}, ports: [{port: 6379}]}}',
  workload(
    'StatefulSet',
    'kv',
    "image: 'redis:8', args: [--requirepass, $(REDIS_PASSWORD), --maxmemory, 100mb]",
  ),
  web,
].join('\n---\n');
const plan = `setup:
  render: {command: sh render.sh, watch: [kv.yaml, 'sizing/**']}
  assumes: ['<b>three</b> *pods*']
  onlyRedis: true
`;
const drawing = 'sed "s/fixed-word/drawn$$word/" kv.yaml';
const options = { plan: 'plan.yaml', flags: { 'run-render': true } };
const base = 'base';
const signal = new AbortController().signal;

beforeEach(() => {
  const [workspace, cwd] = [openWorkspace(), process.cwd()];
  process.chdir(workspace.dir);
  for (const root of ['.', base]) mkdirSync(join(root, 'sizing'), { recursive: true });
  both('kv.yaml', manifests);
  both('render.sh', 'cat kv.yaml');
  both('sizing/large.env', 'PODS=3');
  both('plan.yaml', plan);
  return () => {
    process.chdir(cwd);
    workspace[Symbol.dispose]();
  };
});

function both(file: string, text: string): void {
  for (const root of ['.', base]) writeFileSync(join(root, file), text);
}

function edit(file: string, from: string, to: string): void {
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
}

const check = (more = {}) => api.checkChange({ ...options, base, lintOnly: true, ...more });

async function change() {
  const head = allowingPrograms(await planFrom('plan.yaml', emptySource, 'kind'));
  const request = { base, planPath: 'plan.yaml', source: emptySource, defaultProvider: 'kind' };
  return readChange({ ...request, plan: head, permit: allowingPrograms, signal }, false);
}

test.each([
  ['a chart beside it', `${plan}  chart: redis\n`, /leave chart out/],
  ['no assumptions', plan.replace(/ {2}assumes.*\n/, ''), /list in setup.assumes/],
  ['no watch', plan.replace(/, watch.*]/, ''), /plan.yaml:2:.*expected watch/],
  ['a watch that matches nothing', plan.replace('sizing', 'sizes'), /sizes\/\*\* matches no file/],
  ['another folder', plan.replace('watch', 'folder: base, watch'), /unknown key folder/],
])('refuses a plan with %s', async (_, text, message) => {
  writeFileSync('plan.yaml', text);
  await expect(api.lint(options)).rejects.toThrow(message);
});

test.each([
  ['cat kv.yaml; exit 3', /exited with 3/],
  ['true', /no Kubernetes objects/],
  ['tail -n 1 kv.yaml', /has no Redis/],
  ['yes', /more than 16 MiB/],
])('the command `%s` is an error, in either checkout', async (script, message) => {
  writeFileSync('render.sh', script);
  await expect(check()).rejects.toThrow(message);
  both('render.sh', `[ -d base ] && exec cat kv.yaml; ${script}`);
  await expect(check()).rejects.toThrow(/the base's set-up cannot be read/);
});

test('standard error reaches the log and no message', async () => {
  const log = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  writeFileSync('render.sh', 'echo hunter2 >&2; exit 1');
  await expect(api.lint(options)).rejects.toThrow(/^(?!.*hunter2).*exited with 1/);
  expect(log).toHaveBeenCalledWith('hunter2\n');
  log.mockRestore();
});

test("a traced command's password is hidden in the log", async () => {
  const log = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  writeFileSync('render.sh', 'set -x; false --set auth.password=hunter2');
  await expect(api.lint(options)).rejects.toThrow('exited with 1');
  expect(log.mock.calls.join()).toMatch(/^(?!.*hunter2).*\+ false \*+/s);
  log.mockRestore();
});

test.each(['the password is hunter2', 'password: *hunter2'])(
  'an error does not quote the output %j',
  async (line) => {
    writeFileSync('render.sh', `echo '${line}'; echo ---; cat kv.yaml`);
    writeFileSync('plan.yaml', plan.replace('onlyRedis: true', ''));
    await expect(api.lint(options)).rejects.toThrow(/^(?!.*hunter2).*line 1 of the command/);
  },
);

test("the command gets none of the Action's variables", async () => {
  vi.stubEnv('INPUT_SET', 'a');
  vi.stubEnv('ACTIONS_RUNTIME_TOKEN', 'b');
  writeFileSync('render.sh', '[ -z "$INPUT_SET$ACTIONS_RUNTIME_TOKEN" ] && cat kv.yaml');
  expect((await api.lint(options)).servers).toHaveLength(1);
});

test('lint names objects and no lines, and shows the assumptions', async () => {
  const result = await api.lint(options);
  expect(result.findings[0].fix.place).toEqual({ object: 'StatefulSet kv' });
  expect(lintText(result)).toContain('assumed: <b>three</b> *pods*');
});

test('the base is rendered from its own files, even through the workspace variable', async () => {
  vi.stubEnv('GITHUB_WORKSPACE', process.cwd());
  both('render.sh', 'cat "$GITHUB_WORKSPACE/kv.yaml"');
  edit('kv.yaml', '100mb', '200mb');
  const result = await check();
  expect(result.differences).toMatchObject([{ before: '100mb', after: '200mb' }]);
  expect(result.watchedChanges).toEqual(['kv.yaml']);
  expect(changeMarkdown(result, 'comment')).toContain(
    '- assumed: &lt;b&gt;three&lt;/b&gt; \\*pods\\*',
  );
});

test("the upgrade goes from the base's command to the head's", async () => {
  edit('plan.yaml', 'sh render.sh', 'sed s/100mb/200mb/ kv.yaml');
  edit('kv.yaml', 'redis:8', 'redis:8.2');
  const { head, base: old } = await change();
  const sides = { base, from: old.plan, to: head.plan, settings: head.settings };
  const upgrade = await upgradeFromBase(sides, signal);
  const { setup } = await checkPlan(upgrade.plan, signal);
  expect(JSON.stringify(setup.objects)).toMatch(/"redis:8".*100mb/);
  expect(JSON.stringify(setup.upgrade.objects)).toMatch(/"redis:8.2".*200mb/);
});

test('a file that only the base watches changes, and the rendering does not', async () => {
  expect((await check()).reason).toBe('Redis is unchanged');
  edit('plan.yaml', ", 'sizing/**'", '');
  edit('sizing/large.env', '3', '5');
  const gap = { title: 'not tested', text: expect.stringContaining('sizing/large.env') };
  expect((await check()).notes).toMatchObject([gap]);
  writeFileSync('plan.yaml', plan);
  expect(await check()).toMatchObject({
    blocks: false,
    reason: expect.stringMatching(/^not tested/),
    notes: [gap],
  });
  expect((await check({ failOn: 'warning' })).blocks).toBe(true);
});

test('a script finds the root of a revision with Git, and its ignored products are no change', async () => {
  writeFileSync('.gitignore', 'base\n*.tgz\n');
  writeFileSync(
    'render.sh',
    'cd "$(git rev-parse --show-toplevel)" && git log -1 >&2 && git ls-files --error-unmatch kv.yaml >&2 && echo $$ > sizing/chart.tgz && cat kv.yaml',
  );
  commitAsMain('.');
  expect((await check({ base: 'main' })).reason).toBe('Redis is unchanged');
  edit('kv.yaml', '100mb', '200mb');
  expect(await check({ base: 'main' })).toMatchObject({
    differences: [{ before: '100mb' }],
    watchedChanges: ['kv.yaml'],
  });
});

test('a drawn password starts no run and blocks nothing, but rules the upgrade out', async () => {
  both('render.sh', drawing);
  expect(await check()).toMatchObject({ blocks: false, reason: 'Redis is unchanged' });
  edit('kv.yaml', '100mb', '200mb');
  expect((await check()).blocks).toBe(false);
  expect((await change()).from).toMatchObject({
    level: 'warning',
    why: expect.stringContaining('Secret kv'),
  });
});

test('a fixed password that changes still blocks', async () => {
  edit('kv.yaml', 'fixed-word', 'other-word');
  expect((await check()).lint.findings).toContainEqual(
    expect.objectContaining({ id: 'password-changed-on-one-side', blocks: true }),
  );
});

test('a change may repair a script that fails in the base', async () => {
  writeFileSync('base/render.sh', 'exit 1');
  expect((await change()).from).toMatchObject({
    level: 'warning',
    why: expect.stringMatching(/^the upgrade is not tested/),
  });
  expect((await check()).notes[0]).toMatchObject({ level: 'warning', title: 'render command' });
});

test('the first pull request has no script in its base', async () => {
  for (const file of ['plan.yaml', 'render.sh']) rmSync(join(base, file));
  expect((await change()).from).toEqual({ level: 'notice', why: 'the base has no such set-up' });
});

test.each([
  ['render.sh', 'cat', 'sed s/100mb/200mb/', ['script:render.sh']],
  ['plan.yaml', 'sh render.sh', 'sed s/100mb/200mb/ kv.yaml', ['plan:setup.render']],
  ['kv.yaml', '\n---', ' # a comment\n---', []],
])('fix --base judges an edit of %s', async (file, from, to, names) => {
  edit(file, from, to);
  const { objections, assumes } = await api.judgeEdits({ ...options, base });
  expect(objections.map(({ name }) => name)).toEqual(names);
  expect(assumes).toHaveLength(1);
});

test.each([
  ['./render.sh sizing/large.env', ['render.sh']],
  ['ENV=prod bash -e "$PWD/render.sh" | cat', ['render.sh']],
  ['cd base && ./render.sh', ['base/render.sh']],
  ['helm template kv chart -f kv.yaml', []],
])('the scripts of `%s`', async (command, scripts) => {
  expect(await scriptsOf(command, '.')).toEqual(scripts);
});

test('a stored plan has no permission, and its replay notices other objects', async () => {
  writeFileSync('plan.yaml', plan.replace(/assumes.*/, 'assumes: []'));
  const first = allowingPrograms(await planFrom('plan.yaml', emptySource, 'kind'));
  const objects = [{ object: 'StatefulSet/kv', sha256: 'a' }];
  writeFileSync('stored.yaml', formatPlan(forReplay(first, objects)));
  const replay = await planFrom('stored.yaml', emptySource, 'kind');
  expect(replay.setup.runRender).toBeUndefined();
  expect(replayRemarks(replay, objects)).toEqual([]);
  expect(replayRemarks(replay, [{ ...objects[0], sha256: 'b' }])[0]).toContain('other objects');
});
