import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { printable, printableJson } from '../../../../src/model/text/printable.ts';
import { escapedCell } from '../../../../src/report/markdown.ts';

const pieces = [...'#[: \\a\n\r\t\u001b\u0007\u007f\u0085\u009b\u200b\u202e\u2028\u{e0041}', '##['];
const podText = fc.array(fc.constantFrom(...pieces)).map((parts) => parts.join(''));
const obeyed = /##\[|^\s*::|[^\t\n -~]/m;

test.each([
  ['so ##[error]x', 'so ##\\[error]x'],
  ['a\n  ::warning::x', 'a\n|   ::warning::x'],
  ['\u001b[2J\u0007 x\r::warning::y', '\\u001b[2J\\u0007 x\\u000d::warning::y'],
  ['one\r\ntwo', 'one\ntwo'],
  ['fd00::1\t→ größer [1] ## x', 'fd00::1\t→ größer [1] ## x'],
])('%j is printed as %j', (text, shown) => {
  expect(printable(text)).toBe(shown);
});

test('printed text has nothing that a terminal or the runner obeys', async () => {
  await fc.assert(fc.property(podText, (text) => !obeyed.test(printable(text))));
});

test('JSON is escaped too and keeps its value', async () => {
  await fc.assert(
    fc.property(podText, (text) => {
      const json = printableJson({ text });
      expect(json).not.toMatch(obeyed);
      expect(JSON.parse(json)).toEqual({ text });
    }),
  );
});

test('a summary cell is escaped too', async () => {
  await fc.assert(fc.property(podText, (text) => !obeyed.test(`| ${escapedCell(text)} |`)));
});
