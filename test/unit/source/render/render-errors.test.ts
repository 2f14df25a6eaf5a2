import { execFileSync } from 'node:child_process';
import { symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { parseManifests } from '../../../../src/kube/manifest-text.ts';
import { checkedObjects } from '../../../../src/kube/validate.ts';
import { UsageError } from '../../../../src/model/errors.ts';
import { parsePlan } from '../../../../src/plan/parse.ts';
import { findOnPath } from '../../../../src/platform/find-on-path.ts';
import { renderChart } from '../../../../src/source/render/chart.ts';
import { loadManifests } from '../../../../src/source/render/manifests.ts';
import { outsideReference } from '../../../../src/source/render/outside-references.ts';
import { configMap, folderOf } from '../../kube/manifest-files.ts';

const programs = ['helm', 'kustomize', 'git'].map((name) => findOnPath(name, process.env));
const hasPrograms = !(await Promise.all(programs)).includes(null);
const secret = 'Xq7Lm2Rt9Vw';
const chartYaml = 'apiVersion: v2\nname: cache\nversion: 1.0.0\n';

async function expectOnlyCause(attempt: () => unknown, cause: string): Promise<void> {
  const error = await Promise.try(attempt).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  expect(String(error)).toContain(cause);
  // The last two are the secret's start in base64 and as a list of bytes.
  expect(String(error).replaceAll('\0', '')).not.toMatch(/Xq7Lm|hunter|WHE3TG|88 (0 )?113/);
}

describe.runIf(hasPrograms)("Helm's error names its cause and no value", () => {
  const tpl = '{{ tpl (toYaml .Values.a) $ }}';
  const fail = '{{ fail (printf "bad %v" .Values.a) }}';
  it.each([
    ['tpl', tpl, `a: {n: '{{ .Values.global.name }}', b: hunter}`, '<.Values.global.name>: nil'],
    ['braces in tpl', tpl, `a: 'ab{{${secret}'`, 'not defined'],
    ['fail with a text', fail, 'a: "p@ss \\"hunter\\" §"', 'a.yaml:1:3): bad '],
    ['fail with a map', fail, 'a: {b: hunter}', 'bad map['],
    ['fail with base64', '{{ fail (b64enc .Values.a) }}', `a: ${secret}`, 'a.yaml:1:3'],
    ['a plain word as a key', '{{ fail .Values.apiKey }}', 'apiKey: hunter', 'a.yaml:1:3'],
    ['a default', '{{ fail .Values.own }}', '', 'a.yaml:1:3'],
    [
      'required',
      '{{ required "b is for replication" .Values.b }}',
      'a: replication',
      'b is for replication',
    ],
    ['a wrong type', '{{ range .Values.a }}{{ end }}', `a: ${secret}`, "range can't iterate"],
    ['a password that names the chart', fail, 'password: cache', 'cache/templates/a.yaml:1:3'],
    ['the schema', '', `short: ${secret}`, 'short'],
    ['an alias in the values', '', 'a: *hunter', 'unknown anchor'],
    ['a map as a key', '', 'a: {{hunter}}', 'invalid map key'],
    ['bad YAML in a template', 'a: {{ .Values.a }}', "a: '*hunter'", 'templates/a.yaml'],
    ['--set', '{{ fail .Values.given }}', '', 'a.yaml:1:3'],
  ])('%s', async (_, template, values, cause) => {
    const folder = await folderOf({
      'cache/Chart.yaml': chartYaml,
      'cache/values.yaml': 'own: own-hunter',
      'cache/values.schema.json': '{"properties": {"short": {"pattern": "^a$"}}}',
      'cache/templates/a.yaml': template,
      'prod.yaml': values,
    });
    const chart = { path: join(folder, 'cache'), values: [join(folder, 'prod.yaml')] };
    await expectOnlyCause(
      () => renderChart({ ...chart, set: ['given=set-hunter'], namespace: 'default' }),
      cause,
    );
  });
});

describe.runIf(hasPrograms)("kustomize's error names its cause and no value", () => {
  const generator = (field: string) => `secretGenerator:\n- name: a\n  ${field}`;
  const patch = (text: string) => `resources: [e]\npatches:\n- patch: ${JSON.stringify(text)}`;
  const login = (more = '') =>
    `apiVersion: v1\nkind: Secret\nmetadata: {name: login${more}}\nstringData: {a: good-hunter}`;
  const pod = (env: string) =>
    `apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {containers: [{name: a, env: [${env}]}]}`;
  it.each<[string, string, string | Buffer, string]>([
    [
      'a patch without a name',
      patch('kind: Secret\nstringData: {a: hunter}\n'),
      configMap('a'),
      'kustomization.yaml:3:',
    ],
    [
      'a patch without a target',
      patch('[{"op": "add", "path": "/a", "value": "hunter"}]'),
      configMap('a'),
      'must specify a target',
    ],
    ['a patch of a wrong type', patch(pod('A=b')), pod('A=hunter'), 'wrong node kind'],
    [
      'a literal without a key',
      generator('literals: [a=hunter, hunter-b]'),
      '',
      'kustomization.yaml:3:24',
    ],
    ['a value in place of a file', generator(`files: [a=${secret}]`), '', 'no such file'],
    ['a password in place of a file', generator('files: [a=hunter!Lilie8842]'), '', 'no such file'],
    [
      'an env file in Latin-1',
      generator('envs: [e]'),
      Buffer.from('A=hunter§', 'latin1'),
      'invalid utf8',
    ],
    [
      'an env file in UTF-16',
      generator('envs: [e]'),
      Buffer.from(`\ufeffA=${secret}`, 'utf16le'),
      'invalid utf8',
    ],
    [
      'two Secrets that get one name',
      'namespace: shop\nresources: [e]',
      ['a', 'b'].map((namespace) => login(`, namespace: ${namespace}`)).join('\n---\n'),
      '"kind":"Secret"',
    ],
    [
      'a generated Secret with the name of another',
      `namespace: shop\nsecretGenerator:\n${['a', 'b'].map((one) => `- {name: login, namespace: ${one}, envs: [e]}`).join('\n')}`,
      `A=${secret}`,
      '"name":"login"',
    ],
    [
      "a literal without a key in a generator's file",
      'generators: [e]',
      'apiVersion: builtin\nkind: SecretGenerator\nmetadata: {name: a}\nliterals: [a=hunter, "user:app"]',
      'expected key=value',
    ],
    [
      'a JSON patch that is no list',
      `${generator('literals: [a=b]')}\npatchesJson6902:\n- {path: e, target: {version: v1, kind: Secret, name: a}}`,
      'op: replace\npath: /stringData/a\nvalue: hunter',
      'cannot unmarshal object',
    ],
    [
      'a replacement beyond the end of a value',
      'resources: [e]\nreplacements:\n- source: {kind: Secret, fieldPath: stringData.a, options: {delimiter: ",", index: 2}}\n  targets: [{select: {kind: Secret}}]',
      login(),
      'out of bounds',
    ],
    [
      'an env file without keys',
      generator('envs: [e]'),
      'good hunter\ngood hunter\n',
      'repeats the key',
    ],
    ['an alias', 'resources: [e]', configMap('a', 'data: {a: *hunter}'), 'e:5:'],
    [
      'a duplicate',
      'resources: [e]',
      `${configMap('redis-6379')}---\n${configMap('redis-6379')}`,
      '/redis-6379',
    ],
  ])('%s', async (_, kustomization, content, cause) => {
    const folder = await folderOf({ 'kustomization.yaml': kustomization });
    await writeFile(join(folder, 'e'), content);
    await expectOnlyCause(() => loadManifests(folder), cause);
  });
});

describe('our own error names the place and the type, and no value', () => {
  const pod = (field: string) =>
    `apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {containers: [{name: a, image: a, ${field}}]}`;
  it.each([
    [pod('env: [A=hunter]'), 'env[0]: expected a map, got a text'],
    [pod('args: --requirepass hunter'), 'args: expected a list, got a text'],
    [configMap('a', 'binaryData: {a: hunter}'), 'is not base64'],
    [configMap('a', 'data:\n\ta: hunter'), 'f.yaml:6:'],
    [configMap('a', 'data: {A=hunter: b}').replace('ConfigMap', 'Secret'), 'is not a key'],
    [configMap('a', '  annotations: hunter'), 'must be a map, got a text'],
  ])('in the manifest %j', (text, cause) =>
    expectOnlyCause(() => checkedObjects(parseManifests(text, 'f.yaml')), cause),
  );

  it.each([
    ['setup: {steps: ["helm install --set a=hunter"]}', 'got a text'],
    ['setup: {steps: [{command: [login, hunter]}]}', 'got a list'],
    ['setup: {values: {a: hunter}}', 'got a map'],
    ['setup: {set: !hunter a}', 'Unresolved tag'],
  ])('in the plan %j', (text, cause) => expectOnlyCause(() => parsePlan(text, 'p.yaml'), cause));
});

describe.runIf(hasPrograms)("a chart's link", () => {
  async function linked(link: string, target: string, hasGit = true) {
    const top = await folderOf({
      'repo/.gitignore': '.env\n*.tgz\nChart.lock\n',
      'repo/kustomization.yaml': 'helmCharts: [{name: cache}]',
      'repo/charts/cache/Chart.yaml': chartYaml,
      'repo/charts/cache/values.yaml': '',
      'repo/charts/cache/templates/a.yaml': configMap('a'),
      'repo/charts/cache/charts/.keep': '',
      'repo/common/Chart.yaml': chartYaml.replace('cache', 'common'),
      'repo/leaf/Chart.yaml': chartYaml.replace('cache', 'leaf'),
      'repo/private/.env': secret,
      'repo/shared.txt': '',
      'outside.txt': secret,
    });
    const root = join(top, 'repo');
    const path = join(root, 'charts/cache');
    if (hasGit) execFileSync('git', ['init', '-q', root]);
    if (target.startsWith('common'))
      execFileSync('helm', ['package', 'leaf', '-d', 'common/charts'], { cwd: root });
    await symlink(join(root, target), join(path, link));
    const cwd = vi.spyOn(process, 'cwd').mockReturnValue(root);
    onTestFinished(() => cwd.mockRestore());
    return { root, render: () => renderChart({ path, namespace: 'default' }) };
  }

  it.each([
    ['a.txt', 'private/.env'],
    ['files', 'private'],
    ['charts/a.tgz', 'private/.env'],
  ])('%s may not lead to %s, of which Git ignores a file', async (link, target) => {
    const { root, render } = await linked(link, target);
    const refusal = `charts/cache/${link} leads to .env, which Git ignores; if you trust it, give the archive of helm package`;
    await expect(render()).rejects.toThrow(refusal);
    await expect(loadManifests(root)).rejects.toThrow(refusal);
    expect(await outsideReference(root, { manifests: '.' })).toBe(refusal);
  });

  it.each([
    ['a.txt', 'shared.txt', true],
    ['a.txt', 'shared.txt', false],
    ['charts/common', 'common', true],
    ['charts/leaf-1.0.0.tgz', 'common/charts/leaf-1.0.0.tgz', true],
  ])('%s may lead to %s (with Git: %s)', async (link, target, hasGit) => {
    const { render } = await linked(link, target, hasGit);
    expect((await render()).objects).toHaveLength(1);
  });

  it('may not leave the working folder without Git', async () => {
    const { render } = await linked('a.txt', '../outside.txt', false);
    await expect(render()).rejects.toThrow(/a\.txt leads outside .* helm package$/);
  });
});
