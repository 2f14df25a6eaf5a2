import { expect, test } from 'vitest';
import { unifiedDiff } from '../../../src/patch/diff.ts';
import { filterOf } from '../../../src/redact/filter.ts';
import { exceptOwnWords } from '../../../src/redact/own-words.ts';

/** A word that we wrote stays, and the same word is hidden where it is the secret. */

const filterWith = (password: string) => filterOf([], [password]);
const phrase = 'this is not a secret';

test.each(['own', 'foreign'] as const)('our sentence stays in %s text, also wrapped', (kind) => {
  for (const text of ['writes are not saved to /data', 'Writes are not\n    saved to /data'])
    for (const password of [phrase, 'saved', 'not saved'])
      expect(filterWith(password)[kind](text)).toBe(text);
});

test.each([
  ['++ is not a secret', '++ is ****** a secret'],
  ['sh: not: x', 'sh: ******: x'],
  [`["this","is","not"]`, `["******","is","******"]`],
  [`got ${phrase}.`, 'got ******.'],
])('a quoted %j hides the words of a passphrase', (text, shown) => {
  expect(filterWith(phrase).foreign(text)).toBe(shown);
});

test('a password that is a word of ours is hidden in a log, and in its position anywhere', () => {
  const { own, foreign } = filterWith('failover');
  expect(foreign('login with failover: 401')).toBe('login with ******: 401');
  expect(own('got requirepass failover')).toBe('got requirepass ******');
  expect(own('1 failover')).toBe('1 failover');
});

test.each([phrase, 'opensesame', 'not-saved-7'])('%s is hidden within our sentence', (password) => {
  expect(filterWith(password).own(`writes are not saved to ${password}`)).toBe(
    'writes are not saved to ******',
  );
});

test("a patch may add our word, but shows no line of the user's with it", () => {
  const { foreign } = filterWith('storage');
  const diff = (before: string, after: string) => unifiedDiff('a', [before, after], foreign);
  expect(diff('a: 1\n', 'a: 1\nstorage: 1Gi\n')).toContain('+storage: 1Gi');
  expect(diff('a: storage\n', 'a: 1\n')).toBeNull();
  expect(diff('a: 1\n', 'a: 1\nb: redis-server --requirepass storage\n')).toBeNull();
  expect(unifiedDiff('a', [null, `a: ${phrase}\n`], filterWith(phrase).foreign)).toBeNull();
});

test('a line of progress keeps our word, and no word of a whole passphrase', () => {
  const shown = exceptOwnWords(filterOf([], [phrase, 'twice', 'opensesame']).foreign);
  expect(shown('returned 1 twice with opensesame')).toBe('returned 1 twice with ******');
  expect(shown(`got ${phrase} opensesame`)).toBe('got ****** ******');
});
