import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { everywhere, hidingAll } from '../../../src/redact/literals.ts';
import { matcher } from '../../../src/redact/matcher.ts';

const anywhere = (values: readonly string[]) =>
  values.map((value) => ({ value, place: everywhere }));

test('covers exactly the characters that a search for each value covers', async () => {
  const textOf = (maxLength: number) =>
    fc.string({ unit: fc.constantFrom('a', 'b', 'é'), minLength: 1, maxLength });
  const property = fc.property(fc.array(textOf(6)), textOf(60), (values, text) => {
    const [expected, found] = [new Uint8Array(text.length), new Uint8Array(text.length)];
    for (const value of values)
      for (let at = 0; at < text.length; at++)
        if (text.startsWith(value, at)) expected.fill(1, at, at + value.length);
    for (const { start, end } of matcher(anywhere(values))(text)) found.fill(1, start, end);
    expect(found).toEqual(expected);
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

test.each([
  [String.raw`a\tb%20`, String.raw`\302\247x\"y`, String.raw`\n&amp;`],
  ['%2522', '%25C2%25A7x%2522y', '%2522'],
  ['&lt;😀', '&sect;x&quot;y', '&gt;'],
])('the escapes in %s stay beside the hidden %s', (before, value, after) => {
  expect(hidingAll(anywhere(['§x"y']))(before + value + after)).toBe(`${before}******${after}`);
});

// Trying each value at each place would end at the test's timeout.
test('20,000 values that begin alike are found in a text that is full of their beginning', () => {
  const start = 'postgres://tenant_';
  const hide = hidingAll(anywhere(Array.from({ length: 20_000 }, (_, at) => `${start}${at}:pw`)));
  const text = start.repeat(100_000);
  expect(hide(`${text}${start}19999:pw`) === `${text}******`).toBe(true);
});
