import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { positionOf } from '../../../src/kube/manifest-source.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { UsageError } from '../../../src/model/errors.ts';
import { loadManifests } from '../../../src/source/render/manifests.ts';
import { configMap, folderOf } from './manifest-files.ts';

/** Goal: manifests are read as people save them, or refused with the cause and its position. */

async function load(content: string | Buffer) {
  const file = join(await folderOf({}), 'a.yaml');
  await writeFile(file, content);
  return loadManifests(file);
}

async function refusal(loading: Promise<unknown>): Promise<string> {
  const error = await loading.then(
    () => null,
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(UsageError);
  return (error as UsageError).message;
}

const first = configMap('a', 'data:\n  text: |\n    café\n    two\n');
const text = `# two objects\n${first}---\n${configMap('b')}`;
const objects = parseManifests(text, 'a.yaml');
const utf16 = (content: string) => Buffer.from(content, 'utf16le');

describe('reads the same objects from', () => {
  it.each([
    ['UTF-16 with CRLF, as PowerShell writes', utf16(`\ufeff${text.replaceAll('\n', '\r\n')}`)],
    ['UTF-16BE', utf16(`\ufeff${text}`).swap16()],
    ['UTF-16 without a byte order mark', utf16(text)],
    ['lines that end in CR', text.replaceAll('\n', '\r')],
    ['joined files with byte order marks', `\ufeff${first}---\n\ufeff${configMap('b')}`],
    ['a Latin-1 comment', Buffer.concat([Buffer.from('# é\n', 'latin1'), Buffer.from(text)])],
    ['a JSON stream', objects.map((one) => JSON.stringify(one, null, 2)).join('\n')],
    ['a JSON stream with tabs', objects.map((one) => JSON.stringify(one, null, '\t')).join('\n')],
    ['JSON objects with nothing between them', objects.map((one) => JSON.stringify(one)).join('')],
  ])('%s', async (_, content) => {
    const loaded = await load(content);
    expect(loaded).toEqual(objects);
    expect(loaded).toMatchObject([{ data: { text: 'café\ntwo\n' } }, { metadata: { name: 'b' } }]);
  });
});

it('keeps positions in a JSON stream', async () => {
  const loaded = await load(objects.map((one) => JSON.stringify(one)).join('\n\n'));
  expect(loaded.map((one) => positionOf(one, ['kind']))).toMatchObject([
    { line: 1, column: 27 },
    { line: 3, column: 27 },
  ]);
});

it('keeps no-break spaces and fences within values', async () => {
  const data = 'data:\n  a: Note:\u00a0x\n  b: |\n    ```\n    \u00a0y\n';
  const [loaded] = await load(configMap('a', data));
  expect(loaded).toMatchObject({ data: { a: 'Note:\u00a0x', b: '```\n\u00a0y\n' } });
});

const lines = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join('');

it('reads any number of aliases of a small value', async () => {
  const aliases = lines(5000, (index) => `  k${index}: *w`);
  const [loaded] = await load(configMap('a', `data:\n  first: &w word\n${aliases}`));
  expect(loaded).toMatchObject({ data: { k0: 'word', k4999: 'word' } });
});

it('takes the last of two equal keys among 50,000, as kubectl does', async () => {
  const data = `data:\n${lines(50_000, (index) => `  key${index}: v`)}  key0: last\n`;
  expect(await load(configMap('a', data))).toMatchObject([{ data: { key0: 'last' } }]);
});

const nested = (levels: number, inner = '') => `${'['.repeat(levels)}${inner}${']'.repeat(levels)}`;
const custom = 'apiVersion: example.test/v1\nkind: Thing\nmetadata: {name: a}\n';

it('reads nesting up to the limit', async () => {
  expect(await load(`${custom}spec: ${nested(199, 'x')}\n`)).toHaveLength(1);
});

describe('refuses', () => {
  const tooDeep = /a\.yaml:\d+:\d+: maps and lists are nested deeper than the limit of 200 levels/;
  it.each([
    ['one level beyond the limit', `${custom}spec: ${nested(200)}\n`, tooDeep],
    ['a million brackets', `a: ${nested(1_000_000)}`, tooDeep],
    ['deep block lists', '- '.repeat(100_000), tooDeep],
    ['nesting by aliases', `a: &a ${nested(150)}\nb: ${nested(150, '*a')}\n`, tooDeep],
    [
      'a List that contains itself',
      '&a {apiVersion: v1, kind: List, items: [*a]}\n',
      /a\.yaml:1:41: the alias \*a is inside the value that it names/,
    ],
    [
      'aliases that expand beyond the size of a file',
      `a: &a ${'x'.repeat(2 ** 20)}\nb:\n${lines(16, () => '- *a')}`,
      /a\.yaml:17:3: with its aliases expanded, the file exceeds the limit of .* 16 MiB/,
    ],
    [
      'a value in Latin-1',
      Buffer.from(text, 'latin1'),
      /a\.yaml:\d+:\d+: .*save the file as UTF-8/,
    ],
    ['a Markdown fence', `\`\`\`yaml\n${text}\`\`\`\n`, /a\.yaml:1:1: .*Markdown code block/],
    ['a no-break space after a key', text.replace('name: ', 'name:\u00a0'), /:5:3: .*no-break/],
    ['no-break spaces as indentation', text.replace('  name', '\u00a0 name'), /:5:1: .*no-break/],
    ...Object.entries({
      'a syntax error': 'a: "b',
      'an object without a name': 'apiVersion: v1\nkind: Secret',
      'an unknown field': configMap('b', 'date: {}'),
      "a fault below the template's own marker": '---\na: 1',
    }).map(([what, rendered]): [string, string, RegExp] => [
      `${what} in Helm's output, and names its template`,
      `---\n# Source: c/templates/a.yaml\n${first}---\n# Source: c/templates/b.yaml\n${rendered}`,
      /a\.yaml:\d+:\d+: from c\/templates\/b\.yaml: /,
    ]),
    [
      "an object after Helm's output, and names no template",
      `---\n# Source: c/templates/a.yaml\n${first}---\n${configMap('b', 'date: {}')}`,
      /a\.yaml:\d+:\d+: ConfigMap b/,
    ],
    ['a binary file', Buffer.from([31, 139, 8, 0, 0, 0]), /a\.yaml: it is not text/],
    ['an unrendered template', configMap('{{ .Values.name }}'), /a\.yaml:4:10: .*render it first/],
    [
      'a misspelt kind',
      configMap('a').replace('ConfigMap', 'Configmap'),
      /a\.yaml:2:7: Configmap a: v1 has no kind Configmap; did you mean ConfigMap\?/,
    ],
    [
      'a custom kind in v1',
      configMap('a').replace('ConfigMap', 'Redis'),
      /v1 has no kind Redis \(/,
    ],
  ])('%s', async (_, content, message) => {
    expect(await refusal(load(content))).toMatch(message);
  });

  it('an input without an end', async () => {
    expect(await refusal(loadManifests('/dev/zero'))).toContain('larger than the limit of 16 MiB');
  });

  it('a folder with Helm values, and says what to do', async () => {
    const folder = await folderOf({ 'a.yaml': text, 'values.yaml': 'replicas: 1\n' });
    expect(await refusal(loadManifests(folder))).toMatch(
      /values\.yaml:1:1: not a Kubernetes object.*move it out of the folder.*--manifests FILE/,
    );
  });
});

it.each([
  ['v1', 'LimitRange'],
  ['networking.k8s.io/v1', 'KindOfALaterRelease'],
  ['example.test/v1', 'Configmap'],
])('accepts %s %s, which has no field table', async (apiVersion, kind) => {
  expect(await load(JSON.stringify({ apiVersion, kind, metadata: { name: 'a' } }))).toHaveLength(1);
});

describe('several paths and globs', () => {
  const files = {
    'r2.yaml': configMap('r2'),
    'r1.yaml': configMap('r1'),
    'readme.md': 'no manifest',
    'sub/s.yml': configMap('s'),
    'odd/[x].yaml': configMap('odd'),
    'base/kustomization.yaml': 'resources: [b.yaml]\n',
    'base/b.yaml': configMap('b'),
  };
  const names = async (...paths: string[]) => {
    const folder = await folderOf(files);
    const loaded = await loadManifests(paths.map((path) => join(folder, path)).join('\n'));
    return loaded.map(({ metadata }) => metadata.name).join(' ');
  };

  it.each([
    [['r2.yaml', 'sub', 'r1.yaml'], 'r2 s r1'],
    [['r*'], 'r1 r2'],
    [['**/{r1,s}.y*ml'], 'r1 s'],
    [['r2.yaml', 'r?.yaml'], 'r2 r1'],
    [['odd/[x].yaml'], 'odd'],
  ])('%j reads %s', async (paths, expected) => {
    expect(await names(...paths)).toBe(expected);
  });

  it('refuses a glob without a match, also beside other paths', async () => {
    expect(await refusal(names('r1.yaml', 'z*.yaml'))).toContain('z*.yaml: matches no');
  });

  it('refuses a glob that would apply a kustomization and its resources', async () => {
    expect(await refusal(names('base/*.yaml'))).toContain('name a kustomization by its folder');
  });
});
