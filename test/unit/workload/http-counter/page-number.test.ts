import { describe, expect, test } from 'vitest';
import {
  countingNumbers,
  readPageNumber,
} from '../../../../src/workload/http-counter/page/page-number.ts';
import { pageText } from '../../../../src/workload/http-counter/page/page-text.ts';

describe('the number of a page that counts its hits', () => {
  const hit = (page: (n: number) => string, from = 41) => [0, 1, 2, 3].map((at) => page(from + at));
  const foundIn = (bodies: readonly string[]) => {
    const [first, ...others] = countingNumbers(bodies);
    for (const { values } of others) expect(values).toEqual(first?.values);
    return bodies.map((body) => readPageNumber(body, new RegExp(first?.pattern ?? 'none')));
  };

  const shown = (text: string) => pageText(Buffer.from(text), undefined);

  test.each<readonly [string, (n: number) => string]>([
    ['alone', (n) => `${n}\n`],
    ['in a sentence', (n) => `Number of visits is ${n}`],
    ['in a sentence that begins with it', (n) => `${n} people were here before you, on 3 servers`],
    [
      'in JSON beside a port and a clock that stands',
      (n) => `{"port":8080,"visits":${n},"t":1700}`,
    ],
    ['beside a number that falls', (n) => `left: ${1000 - n}\nvisits: ${n}\n`],
    ['shown twice', (n) => `<b>${n}</b> hits; you are visitor ${n}`],
    ['beside a clock that does not stand', (n) => `at ${n * 1717} ms: hit no. ${n} (v1.2.3)`],
    [
      'beside the name of a changing pod',
      (n) => `web-${n % 2 ? '7x' : '2c4'} says: seen ${n} times`,
    ],
  ])('%s', (_, page) => {
    expect(foundIn(hit(page))).toEqual([41, 42, 43, 44]);
  });

  test('one alone is no number of another page: an error that comes with 200 has some too', () => {
    const [number] = countingNumbers(hit((n) => `${n}\n`));
    const search = new RegExp(number?.pattern ?? 'none');
    expect(readPageNumber('error 500 at 12:30', search)).toBeNull();
    expect(readPageNumber('hello\n4711\n', search)).toBe(4711);
    expect(readPageNumber('1,234', search)).toBe(1234);
  });

  test('over a change of length and a thousands separator', () => {
    expect(foundIn(hit((n) => `seen ${n} times`, 98))).toEqual([98, 99, 100, 101]);
    expect(foundIn(hit((n) => `seen ${n.toLocaleString('en')} times`, 998))).toEqual([
      998, 999, 1000, 1001,
    ]);
  });

  test.each(['de', 'fr', 'de-CH', 'en-IN'])('as it is written in %s', (locale) => {
    const page = (n: number) => `seen ${n.toLocaleString(locale)} times`;
    expect(foundIn(hit(page, 998))).toEqual([998, 999, 1000, 1001]);
    expect(foundIn(hit(page, 1_234_567))).toEqual([1_234_567, 1_234_568, 1_234_569, 1_234_570]);
  });

  test.each(['fa-IR', 'ar-EG', 'bn-BD', 'mr-IN'])('in the digits of %s', (locale) => {
    const page = (n: number) => shown(`<b>${n.toLocaleString(locale)}</b>`);
    expect(foundIn(hit(page, 8))).toEqual([8, 9, 10, 11]);
    expect(foundIn(hit(page, 1998))).toEqual([1998, 1999, 2000, 2001]);
  });

  test('with an element for each digit', () => {
    const page = (n: number) => {
      const digits = [...String(n).padStart(6, '0')].map((digit) => `<i class="d">${digit}</i>`);
      return shown(`<p>${digits.join('\n')}</p>`);
    };
    expect(foundIn(hit(page, 98))).toEqual([98, 99, 100, 101]);
    expect(shown('<td>1</td><td>2</td><td>3</td>')).toContain('2');
  });

  test('before its ordinal, which changes with it', () => {
    const ending = (n: number) => ['th', 'st', 'nd', 'rd'][n % 10 < 4 ? n % 10 : 0] ?? '';
    expect(foundIn(hit((n) => `You are the ${n}${ending(n)} visitor`))).toEqual([41, 42, 43, 44]);
  });

  test('is preferred to a clock whose label has more words', () => {
    const page = (n: number) => `{"up":${n * 1.7},"visits":${n},"at":${1e9 + n * 77}}`;
    expect(foundIn(hit(page, 8))).toEqual([8, 9, 10, 11]);
  });

  test('one that an external client increments too still grows', () => {
    expect(foundIn(['seen 4', 'seen 7', 'seen 8', 'seen 10'])).toEqual([4, 7, 8, 10]);
  });

  test('none where nothing grows with every hit, several where two do', () => {
    expect(countingNumbers(['seen 4', 'seen 4', 'seen 4'])).toEqual([]);
    expect(countingNumbers(['seen 4', 'seen 5', 'seen 3'])).toEqual([]);
    expect(countingNumbers(['seen 4', 'an error'])).toEqual([]);
    expect(countingNumbers(['hello', 'hello'])).toEqual([]);
    expect(countingNumbers([])).toEqual([]);
    expect(countingNumbers(hit((n) => `hits: ${n}\nrequests: ${n + 7}\n`))).toHaveLength(2);
  });
});

test.each<readonly [string, string, number]>([
  ['(\\d+) visits', '1,234 visits', 1234],
  ['(\\d+) visits', '12 visits', 12],
  ['visitor no. (\\d+)', 'visitor no. 1.234.567!', 1_234_567],
  ['visitor no. (\\d+)', 'visitor no. 999, on 3 servers', 999],
  ['visitor no. (\\d+)', 'visitor no. 12.3456', 12],
  ['seen (\\d+)', 'seen 1234,567 times', 1234],
  ['\\[(\\d+)', '[12,345]', 12],
  ['from (\\d+)', 'from 10.244.0.5', 10],
])('a pattern that was written for few: %s of %s', (pattern, body, value) => {
  expect(readPageNumber(body, new RegExp(pattern))).toBe(value);
});
