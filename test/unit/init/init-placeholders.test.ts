import { randomUUID } from 'node:crypto';
import { expect, test } from 'vitest';
import { findPlaceholders } from '../../../src/init/plan/placeholders.ts';
import { demandOf } from '../../../src/init/plan/required-values.ts';
import { UsageError } from '../../../src/model/errors.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { type Files, folderWith } from '../cli/searched-repository.ts';
import { objectsWith } from '../lint/build.ts';
import { chart } from './init-repository.ts';

type Values = Readonly<Record<string, string>>;

const templateError = (words: string) => `execution error at (shop/templates/a.yaml:1:2): ${words}`;
const sourceWith = (files: Files) => ({
  chart: folderWith({ 'Chart.yaml': chart('shop'), ...files }),
});

/** The placeholders for a chart that requires these keys, and whose Redis has this password. */
function placeholdersFor(
  required: readonly string[],
  password: (values: Values) => string = () => 'fixed',
  files: Files = {},
) {
  const refusal = (key = '') => new UsageError(templateError(`${key} is required`));
  return findPlaceholders(sourceWith(files), refusal(required[0]), async (assignments) => {
    const values: Values = Object.fromEntries(assignments.map((one) => one.split('=')));
    const missing = required.find((key) => values[key] === undefined);
    if (missing !== undefined) throw refusal(missing);
    const data = { password: Buffer.from(password(values)).toString('base64') };
    const secret: KubeObject = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'store' },
      data,
    };
    return { objects: [secret] };
  });
}

test('answers one demand after the other', async () => {
  const keys = ['mail.host', 'database.url'];
  expect(await placeholdersFor(keys)).toEqual({ keys, problem: null });
});

test('a generated password is not taken for the effect of a placeholder', async () => {
  expect(await placeholdersFor(['mail.host'], () => randomUUID())).toEqual({
    keys: ['mail.host'],
    problem: null,
  });
});

test.each([
  ['as it is', () => ''],
  ['beside a generated text', () => randomUUID()],
])('asks for a value that reaches Redis %s, and keeps the other placeholders', async (_, more) => {
  const { keys, problem } = await placeholdersFor(
    ['mail.host', 'auth.key'],
    (values) => `${values['auth.key']}${more()}`,
  );
  expect(keys).toEqual(['mail.host']);
  expect(problem).toMatch(
    /requires auth\.key, .* changes Secret store\nGive --set auth\.key=VALUE/,
  );
});

test.each([
  ['MAIL_HOST', null],
  ['REDIS_HOST', expect.stringContaining('changes the route of Deployment/web to Redis')],
])('a value that fills only %s of an app that is left out', async (name, problem) => {
  const refusal = new UsageError(templateError('peer.host is required'));
  const found = await findPlaceholders(sourceWith({}), refusal, async ([assignment = '']) => {
    const env = [{ name, value: assignment.split('=')[1] }];
    const spec = { template: { spec: { containers: [{ name: 'web', image: 'web:1', env }] } } };
    const web = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec };
    return { objects: objectsWith({}), leftOut: [web] };
  });
  expect(found.problem).toEqual(problem);
});

test("never makes up one of Redis's own values", async () => {
  const { keys, problem } = await placeholdersFor(['redis.host']);
  expect(keys).toEqual([]);
  expect(problem).toContain('--set redis.host=VALUE');
});

test('never replaces a value that the chart has', async () => {
  const { keys, problem } = await placeholdersFor(['mail.host'], undefined, {
    'values.yaml': 'mail: {host: relay}',
  });
  expect(keys).toEqual([]);
  expect(problem).toContain('mail.host is required');
});

test.each([
  ['{{ required "Give us a host" .Values.mail.host }}'],
  ['{{ if not .Values.mail.host }}\n{{ fail "Give us a host" }}\n{{ end }}'],
])('finds the key of a message that names none: %j', async (template) => {
  const source = sourceWith({ 'templates/a.yaml': template });
  expect(await demandOf(templateError('Give us a host'), source)).toEqual({
    keys: ['mail.host'],
    needs: 'any',
  });
});

test.each([
  "shop: - at '/mail': missing property 'host' - at '/size': got string, want number jobs: - at '/url': minLength: got 0, want 1",
  'shop: - mail: host is required - size: Invalid type. Expected: integer, given: string jobs: - url: String length must be greater than or equal to 1',
])("takes the missing values from a schema's violations: %s", async (violations) => {
  const source = sourceWith({ 'Chart.yaml': chart('shop', 'dependencies: [{name: jobs}]') });
  const message = `values don't meet the specifications of the schema(s) in the following chart(s): ${violations}`;
  expect(await demandOf(message, source)).toEqual({
    keys: ['mail.host', 'jobs.url'],
    needs: 'all',
  });
});

test('a broken template is no demand', async () => {
  expect(
    await demandOf('parse error at (shop/templates/a.yaml:1): unexpected EOF', sourceWith({})),
  ).toBeNull();
});

test('takes no API group for a value', async () => {
  const message =
    'execution error at (a/templates/a.yaml:1:1): db.acme.io/v1 is required, or set db.host';
  expect((await demandOf(message, {}))?.keys).toEqual(['db.host']);
});

test.each([
  ['global.vault.name', 'global.vault.name'],
  ['vault.name', 'pay.vault.name'],
])('names the flag for %s, which a subchart reads from a missing map', async (read, key) => {
  const file = 'shop/charts/pay/templates/a.yaml';
  const refusal = new UsageError(
    `helm template shop .: template: ${file}:9:2: executing "${file}" at <.Values.${read}>: nil pointer evaluating interface {}.name`,
  );
  expect(await findPlaceholders(sourceWith({}), refusal, async () => ({ objects: [] }))).toEqual({
    keys: [],
    problem: expect.stringContaining(`Give --set ${key}=VALUE`),
  });
});

test('answers one unset value in a pipe after the other', async () => {
  const keys = ['mail.token', 'mail.user'];
  const template = keys.map((key) => `a: {{ .Values.${key} | b64enc }}`).join('\n');
  const refusal = (line: number) =>
    new UsageError(
      `template: shop/templates/a.yaml:${line}:9: executing "shop/templates/a.yaml" at <b64enc>: invalid value; expected string`,
    );
  const found = await findPlaceholders(
    sourceWith({ 'templates/a.yaml': template }),
    refusal(1),
    async ({ length }) => {
      if (length < keys.length) throw refusal(length + 1);
      return { objects: [] };
    },
  );
  expect(found).toEqual({ keys, problem: null });
});
