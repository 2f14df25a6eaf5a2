import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { buildHistory, type History } from '../../../src/checker/history.ts';
import { UsageError } from '../../../src/model/errors.ts';
import { inputLimits } from '../../../src/model/input-limits.ts';
import { type Operation, outcomes } from '../../../src/model/operation.ts';
import { readNdjson } from '../../../src/platform/ndjson/reader.ts';
import { scanChunk } from '../../../src/stored/history-lines.ts';
import { asOperation, readHistory } from '../../../src/stored/read-history.ts';
import { minThreadedBytes } from '../../../src/stored/thread-tasks.ts';

/**
 * Goal: the fast path, the threads and compression change nothing but the time. Method: the same bytes
 * go through JSON.parse line by line, which must give the same history or the same error.
 */
const dir = mkdtempSync(join(tmpdir(), 'rkc-read-history-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

function stored(content: string | Uint8Array, name = 'history.ndjson'): string {
  rmSync(join(dir, name), { force: true }); // ext4 flushes a file that is overwritten
  writeFileSync(join(dir, name), content);
  return join(dir, name);
}

function parsed(path: string): History {
  const builder = buildHistory(0);
  readNdjson(path, (value) => builder.add(asOperation(value)));
  return builder.finish();
}

/** In a form that compares quickly: each column as its bytes. */
function resultOf(read: (path: string) => History, path: string) {
  try {
    const { ids, generators, ...history } = read(path);
    const columns = Object.entries({ ...history, ...generators }).map(([name, column]) => [
      name,
      ArrayBuffer.isView(column)
        ? Buffer.from(column.buffer, column.byteOffset, column.byteLength).toString('latin1')
        : column,
    ]);
    const names = Array.from({ length: history.size }, (_, index) => ids.idOf(index));
    return { columns, ids: names.join('\n'), repeated: ids.repeated };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return error.message.replace('.gz', '');
  }
}

function operationAt(index: number): Operation {
  const isOk = index % 50 !== 7;
  return {
    id: `4fa9c:${index.toString(36)}`,
    key: `rkc:{${index % 3}}`,
    worker: index % 11,
    intendedUs: index * 100,
    startUs: index * 100 + ((index * 7919) % 900),
    endUs: index * 100 + 2000,
    outcome: isOk ? 'ok' : 'indeterminate',
    value: isOk ? index : null,
    error: isOk ? null : 'timeout',
    node: isOk ? `${'c0ffee'.repeat(6)}@10.0.0.${index % 3}:6379` : null,
  };
}

const lineOf = (operation: object) => `${JSON.stringify(operation)}\n`;
const linesOf = (count: number, change: (index: number) => object = () => ({})) =>
  Array.from({ length: count }, (_, index) => lineOf({ ...operationAt(index), ...change(index) }));

describe('the fast path', () => {
  test.each([
    ['the run', {}],
    ['a generator pod', { generator: 3, clockErrorUs: 150 }],
    ['an app with unusual names', { key: 'zähler "€"', error: 'a\\b\n' }],
  ])('takes every line of %s', (_, change) => {
    const { rows, rest } = scanChunk(Buffer.from(linesOf(200, () => change).join('')));
    expect([rows.count, rest.length]).toEqual([199, 0]);
  });

  const rarely = <T>(usual: fc.Arbitrary<T>, ...odd: T[]) =>
    fc.oneof({ weight: 25, arbitrary: usual }, { weight: 1, arbitrary: fc.constantFrom(...odd) });
  const number = rarely(
    fc.nat(10_000_000),
    ...[0, -1, 0.5, 2 ** 24 + 1, 2 ** 32, 10 ** 15 - 1, 2 ** 53 + 2, 1e21],
  );
  const name = rarely(fc.constantFrom('a', 'ab'), '', 'null', 'é€😀', '"', '\\', '\n', '\ud800');
  const id = rarely(
    fc.nat(50).map((index) => `r1:${index.toString(36)}`),
    ...['r1:', 'r1:01', 'r1:A', 'r1:zzzzzzzz', 'r1:100000000', 'r2:1', 'r1:1:1', ':1', 'é:1', '1'],
  );
  const plain = fc.record({
    id,
    key: name,
    worker: number,
    intendedUs: number,
    startUs: number,
    endUs: number,
    outcome: fc.constantFrom(...outcomes),
    value: fc.option(number),
    error: fc.option(name),
    node: fc.option(name),
  });
  const generator = fc.record({
    generator: rarely(fc.nat(3), 65_535, 65_536),
    clockErrorUs: number,
  });
  const operation = fc
    .tuple(plain, fc.option(generator, { freq: 2 }))
    .map(([fields, more]) => ({ ...fields, ...more }));
  const rewrite = rarely<(line: string) => string>(
    fc.constant((line) => line),
    (line) => line.replace('\n', '\r\n'),
    (line) => `\n${line}`,
    (line) => line.replaceAll(',"', ', "'),
    (line) => line.replace('"a', '"\\u0061'),
    (line) => line.replace('"ok"', '"\\u006fk"'),
    (line) => line.replace('"ok"', '"fine"'),
    (line) => line.replace('"startUs":', '"startUs":0'),
    (line) => line.replace('}\n', ',"key":"again"}\n'),
    (line) => line.replace(/"key":"\w*"/, '"key":null'),
    (line) => line.replace('"node":null', '"node":1234'),
    (line) => lineOf(Object.fromEntries(Object.entries(JSON.parse(line)).reverse())),
  );
  const text = fc
    .array(fc.tuple(operation, rewrite), { minLength: 2, maxLength: 8 })
    .map((lines) => Buffer.from(lines.map(([one, change]) => change(lineOf(one))).join('')));

  test('agrees with JSON.parse on seeded histories, complete or truncated', async () => {
    const seen = { fast: 0, histories: 0, errors: 0 };
    await fc.assert(
      fc.property(text, fc.option(fc.nat(), { freq: 2 }), (whole, cut) => {
        const bytes = cut === null ? whole : whole.subarray(0, cut % whole.length);
        const expected = resultOf(parsed, stored(bytes));
        expect(resultOf(readHistory, stored(bytes))).toEqual(expected);
        expect(resultOf(readHistory, stored(gzipSync(bytes), 'history.ndjson.gz'))).toEqual(
          expected,
        );
        seen.fast += scanChunk(bytes).rows.count;
        seen[typeof expected === 'string' ? 'errors' : 'histories']++;
      }),
      { seed: 37, numRuns: 1500 },
    );
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(400);
  });

  test('agrees with JSON.parse when any one byte of a line is replaced, added or removed', () => {
    // The line before it has taught the fast path its names.
    const line = lineOf({ ...operationAt(40), generator: 1, clockErrorUs: 20 });
    const bytes = Buffer.from(line.repeat(3));
    const others = [...Buffer.from('0a"\\\n ,.'), 0x00, 0xff].map((byte) => [byte]);
    for (let at = line.length * 2; at < bytes.length; at++) {
      const replacements = [[], ...others, ...others.map((added) => [...added, bytes[at] ?? 0])];
      for (const middle of replacements) {
        const parts = [bytes.subarray(0, at), Buffer.from(middle), bytes.subarray(at + 1)];
        const path = stored(Buffer.concat(parts));
        expect(resultOf(readHistory, path)).toEqual(resultOf(parsed, path));
      }
    }
  });

  test('names the line at which a history has too many keys', () => {
    const many = linesOf(65_530, (index) => ({ key: `k${index}` }));
    // The next chunk begins with few keys, so that the fast path meets the limit.
    const few = linesOf(6000, () => ({ key: 'k0' }));
    const path = stored([...many, ...few, ...linesOf(9, (at) => ({ key: `n${at}` }))].join(''));
    expect(resultOf(readHistory, path)).toMatch(/history.ndjson:71537:1: .* at most 65536 keys/);
  });
});

describe('a history that is large enough for threads', () => {
  const lines = linesOf(170_000).with(90_000, lineOf(operationAt(90_000)).replace('\n', '\r\n'));
  const both = (text: string) => [
    stored(text),
    stored(gzipSync(text, { level: 1 }), 'history.ndjson.gz'),
  ];

  test('is the same as line by line, compressed or not', () => {
    const text = lines.join('');
    expect(text.length).toBeGreaterThan(minThreadedBytes);
    const expected = JSON.stringify(resultOf(parsed, stored(text)));
    for (const path of both(text)) {
      expect(JSON.stringify(resultOf(readHistory, path)) === expected, path).toBe(true);
    }
  }, 60_000);

  test('is refused at its first damaged line', () => {
    for (const path of both(lines.with(150_000, '{"id":\n').with(160_000, '?\n').join(''))) {
      expect(() => readHistory(path)).toThrow(`${path}:150001:1: this version cannot read`);
    }
  }, 60_000);
});

describe('a compressed history', () => {
  const lines = linesOf(200);
  const [first, second] = [
    gzipSync(lines.slice(0, 100).join('')),
    gzipSync(lines.slice(100).join('')),
  ];
  const read = (...parts: Uint8Array[]) =>
    readHistory(stored(Buffer.concat(parts), 'history.ndjson.gz'));

  test('has the lines of all its members', () => {
    expect(
      [read(), read(gzipSync('')), read(first), read(first, second)].map(({ size }) => size),
    ).toEqual([0, 0, 100, 200]);
  });

  test.each([
    ['is cut in a header', second.subarray(0, 5), ':101:1: '],
    ['is cut in its checksum', second.subarray(0, -6), ':201:1: '],
    ['has zeros in place of a member', Buffer.concat([Buffer.alloc(9), second]), ':101:1: '],
    ['has a wrong checksum', second.with(-6, (second.at(-6) ?? 0) ^ 1), ':'],
    ['goes on as plain text', Buffer.from(lines[0] ?? ''), ':'],
  ])('is refused when it %s', (_, end, place) => {
    expect(() => read(first, end)).toThrow(
      expect.objectContaining({
        name: 'UsageError',
        message: expect.stringMatching(`history.ndjson.gz${place}.*cut off or damaged`),
      }),
    );
  });

  test('is refused long before its end when it expands absurdly', () => {
    const member = gzipSync((lines[0] ?? '').repeat(5000));
    expect(() => read(...Array(200).fill(member))).toThrow(
      `expands to more than ${inputLimits.expansion} times its size`,
    );
    expect(() => read(...Array(2000).fill(gzipSync('x'.repeat(2 ** 20))))).toThrow(
      'history.ndjson.gz:1:1: the line is longer than the limit',
    );
  }, 60_000);
});
