import { expect, test } from 'vitest';
import { parseYaml } from '../../../src/model/yaml/document.ts';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { runProcess } from '../../../src/platform/process.ts';
import { folderOf } from '../kube/manifest-files.ts';

/** Goal: what Helm and kubectl accept has their meaning. Method: a table, which Helm confirms. */
const forms: readonly (readonly [name: string, text: string, value: unknown])[] = [
  ['a bar as far left as its key', 'a:\n  b:\n  |\n    x\n  c: 1', { a: { b: 'x\n', c: 1 } }],
  ['a bar as far left as its dash', 'a:\n-\n>-\n x\n y\n- z', { a: ['x y', 'z'] }],
  ['a step that counts from the key', 'a:\n  b:\n      |2\n     x', { a: { b: ' x\n' } }],
  ['a step in a list', 'a:\n- |1-\n  x\n- b: |+1\n    y\n\n', { a: [' x', { b: ' y\n\n' }] }],
  ['folded lines', 'a: >\n\n x\n y\n\n z\n  w\n v', { a: '\nx y\nz\n w\nv\n' }],
  ['an empty block', 'a: |\n      \nb: |+\n\nc: 1', { a: '', b: '\n', c: 1 }],
  ['a comment after a block', 'a: |#c\n    x\n    # y\n  # z\nb: 1', { a: 'x\n# y\n', b: 1 }],
  ['a list in brackets at the margin', 'a:\n  b: [\n1,\n2\n]\n  c: 3', { a: { b: [1, 2], c: 3 } }],
  ['JSON at the margin', 'a:\n  b: {\n"c":1,\n\t"d": [x\ny]}', { a: { b: { c: 1, d: ['x y'] } } }],
  [
    'pairs in brackets',
    'a: [b: 1, ? c, d:e, "f":2,]',
    { a: [{ b: 1 }, { c: null }, 'd:e', { f: 2 }] },
  ],
  ['a colon without a space', 'a: {b:, c:1, d: }', { a: { 'b:': null, 'c:1': null, d: null } }],
  ['double quotes at the margin', 'a:\n  b: "x\ny \\\n z\n\n# w"', { a: { b: 'x y z\n# w' } }],
  ['single quotes at the margin', "a:\n  b: 'it''s\nc: d\n'", { a: { b: "it's c: d " } }],
  ['escapes', String.raw`a: "\'\x41\u00e9\U0001F600\e\_\ \0"`, { a: "'Aé😀\x1b\xa0 \0" }],
  ['comments without a space', 'a: "x"#c\nb: [1]#c\nc: x#y', { a: 'x', b: [1], c: 'x#y' }],
  ['tabs', 'a:\t1\t# c\nb\t: x\ty\nc: |\n  z\n  \tw', { a: 1, b: 'x\ty', c: 'z\n\tw\n' }],
  ['a plain text of several lines', 'a: x\n - y\n\n "z"\nb: 1', { a: 'x - y\n"z"', b: 1 }],
  ['a repeated key', 'a: {x: 1}\nb: 2\na: {z: 3}', { a: { z: 3 }, b: 2 }],
  ['keys that are no texts', 'on: 1\n010: 2\n? x\n: 3', { true: 1, 8: 2, x: 3 }],
  ['unknown tags', 'a: !vault 1\nb: !set {c: !env on}\nd: !e', { a: '1', b: { c: 'on' }, d: '' }],
  ['known tags', 'a: [!!binary aGk=, !!str 1, !!int "2", !!float 3]', { a: ['hi', '1', 2, 3] }],
  [
    'numbers',
    'a: [0X1f, -0b11, 0_17, 09, 1e, 1e999, +1]',
    { a: [31, -3, 15, 9, '1e', '1e999', 1] },
  ],
  ['an alias as a key', 'a: &k b\n*k: 1', { a: 'b', b: 1 }],
  ['an anchor above a list', 'a: &l\n- 1\nb: *l', { a: [1], b: [1] }],
  ['a merge key after a key', 'a: {b: 1, <<: {b: 2}}', { a: { b: 2 } }],
  ['a list of merges', 'a: {<<: [{b: 1}, {b: 2, c: 2}], <<: {d: 3}}', { a: { b: 1, c: 2, d: 3 } }],
  ['a quoted merge key', '"<<": {a: 1}', { '<<': { a: 1 } }],
  ['text after the end marker', '--- # c\na: 1\n...\nb: 2', { a: 1 }],
  ['a key left of the first one', '  a: 1\nb: 2', { a: 1 }],
  ['dashes that are no marker', '---a: 1\nb: --- x', { '---a': 1, b: '--- x' }],
];

test.each(forms)('reads %s', (_, text, value) => {
  expect(parseYaml(text, 'f', 'kubernetes').map((document) => document.value)).toEqual([value]);
});

const helm = await findOnPath('helm', process.env);

test.skipIf(helm === null)('Helm reads each form in the same way', async ({ signal }) => {
  const folder = await folderOf({
    'Chart.yaml': 'apiVersion: v2\nname: forms\nversion: 1.0.0\n',
    'values.yaml': JSON.stringify({ texts: forms.map(([, text]) => text.replace(/\n?$/, '\n')) }),
    'templates/a.yaml': 'a:{{ range .Values.texts }}\n- {{ fromYaml . | toJson }}{{ end }}',
  });
  const { stdout } = await runProcess(helm ?? '', ['template', folder], {
    timeoutMs: 60_000,
    signal,
  });
  const lines = stdout.toString().match(/(?<=^- ).*/gm) ?? [];
  expect(lines.map((line) => JSON.parse(line))).toEqual(forms.map(([, , value]) => value));
});

test('under kustomize a merge key overrides nothing, and no key may be repeated', () => {
  expect(() => parseYaml('a: 1\na: 2', 'f', 'kustomize')).toThrow('f:2:1: not valid YAML');
  expect(parseYaml('b: 1\n<<: {b: 2, c: 2}', 'f', 'kustomize')[0]?.value).toEqual({ b: 1, c: 2 });
});

test('a document goes on after a marker with a comment, and after text that is ignored', () => {
  const documents = parseYaml('a: 1\n---# c\nb: 2\n...\n"\n---\nc: 3', 'f', 'kubernetes');
  expect(documents.map(({ value }) => value)).toEqual([{ a: 1 }, { b: 2 }, { c: 3 }]);
});

test('positions are those of the values that count', () => {
  const text = 'a: 1\nb:\n  c:\n  |\n    x\n    y\n  d: [\n"p\nq", r]\na: 2\n';
  const [document] = parseYaml(text, 'f', 'kubernetes');
  expect([
    document?.positionOf(['a']),
    document?.positionOf(['b', 'c'], 1),
    document?.positionOf(['b', 'd', 1]),
  ]).toMatchObject([{ line: 10, column: 4 }, { line: 6 }, { line: 9, column: 5 }]);
});

test.each(['a:\n  b:\n  |\n    x', 'a: 1\na: 2', 'a: !env X', 'a: "x"#c'])(
  'a plan may not have %j',
  (text) => {
    expect(() => parseYaml(text, 'f', 'core')).toThrow('not valid YAML');
  },
);
