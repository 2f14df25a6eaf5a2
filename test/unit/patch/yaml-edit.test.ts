import { describe, expect, test } from 'vitest';
import { editYaml, withDocumentBeside } from '../../../src/patch/yaml-edit.ts';

describe.each([
  ['LF', '\n'],
  ['CRLF', '\r\n'],
])('with %s', (_, eol) => {
  test.each<[string, string, string, unknown, string | null]>([
    ['a file of comments', '# mine\n', 'a.b', 'yes', '# mine\na:\n  b: "yes"\n'],
    ['an empty map as the file', '{}\n', 'a', 1, 'a: 1\n'],
    [
      'missing parents',
      'a:\n    x: 1 # x\n# z\nz: 1\n',
      'a.b.c',
      1,
      'a:\n    x: 1 # x\n    b:\n        c: 1\n# z\nz: 1\n',
    ],
    ['an empty map', 'a: {} # a\n  # b: 2\nz: 1\n', 'a.b', 1, 'a: # a\n  b: 1\n  # b: 2\nz: 1\n'],
    ['no value', 'a:\n\n# z\nz: 1\n', 'a.b', 1, 'a:\n  b: 1\n\n# z\nz: 1\n'],
    ['only a comment as the value', 'a: # a\nz: 1\n', 'a', 1, 'a: 1 # a\nz: 1\n'],
    ['a key after one without a value', 'a:\n  b:\nz: 1\n', 'a.c', 1, 'a:\n  b:\n  c: 1\nz: 1\n'],
    ['lines for an empty text', 'a: "" # a\n', 'a', 'x\ny\n', 'a: | # a\n  x\n  y\n'],
    [
      'two places of a block',
      'a: |\n   x\n\n   y\n',
      'a',
      'w\nx\n\nz\n',
      'a: |\n   w\n   x\n\n   z\n',
    ],
    [
      'a folded text',
      'a: >\n  run\n  --x no\n  --y\n',
      'a',
      'run --x yes --y\n',
      'a: >\n  run\n  --x yes\n  --y\n',
    ],
    ['a first item', 'a:\n- z # z\n', 'a', ['x', 'z'], 'a:\n- x\n- z # z\n'],
    [
      'the first key of an item',
      'a:\n- x: {}\n  k: 1\n',
      'a',
      [{ k: 1, z: 2 }],
      'a:\n- k: 1\n  z: 2\n',
    ],
    [
      'a script in a flow list',
      'a: [x] # a\n',
      'a',
      ['v\nw\n', 'x'],
      'a: # a\n  - |\n    v\n    w\n  - x\n',
    ],
    ['the only key', 'a:\n  b: 1\nz: 1\n', 'a.b', undefined, 'a: {}\nz: 1\n'],
    ['a key of a flow map', 'a: { b: 1, c: 2 }\n', 'a.c', undefined, 'a: { b: 1 }\n'],
    [
      'a merged key',
      'a: &a\n  b: 1\nz:\n  <<: *a\n',
      'z.b',
      2,
      'a: &a\n  b: 1\nz:\n  <<: *a\n  b: 2\n',
    ],
    ['a value that an alias shares', 'a: &a\n  b: 1\nz: *a\n', 'a.b', 2, null],
    ['a byte order mark', '\ufeffa: 1\n', 'b', 2, '\ufeffa: 1\nb: 2\n'],
  ])('%s', (_, before, path, value, after) => {
    expect(
      editYaml(before.replaceAll('\n', eol), { document: 0, path: path.split('.'), value }),
    ).toBe(after?.replaceAll('\n', eol) ?? null);
  });
});

test('an empty file gets its first value', () => {
  expect(editYaml('', { document: 0, path: ['a'], value: 1 })).toBe('a: 1\n');
});

test.each([0, 1])('a document beside number %i leaves the end of the file alone', (document) => {
  expect(withDocumentBeside('a: 1\n---\nz: |\n  x', document, { b: 2 })).toBe(
    'a: 1\n---\nb: 2\n---\nz: |\n  x',
  );
});
